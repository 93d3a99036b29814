/**
 * Streams for Felix, over QUIC or TLS and TCP: one small interface, three engines.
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
export { quicheTransport } from "./quiche/quiche_transport.ts";
