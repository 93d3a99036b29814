/**
 * Streams for Felix, over QUIC, TLS and TCP, or WebSocket: one small interface, four engines.
 * @module
 */
export * from "./transport.ts";
export { nativeTransport } from "./native/native_transport.ts";
export {
  createCertificateAuthority,
  ensureDevelopmentCertificates,
  issueCertificate,
} from "./certificates/by_name.ts";
export type { CertificateRequest, KeyedCertificate } from "./certificates/issue.ts";
export type { DevelopmentCertificates } from "./certificates/development.ts";
export type { CertificateMaker } from "./certificates/maker.ts";
export { tcpTransport } from "./tcp/tcp_transport.ts";
export { webSocketTransport } from "./websocket/websocket_transport.ts";
export { quicheTransport } from "./quiche/quiche_transport.ts";
