// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/transport gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/transport";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type CertificateRequest = Named<now.CertificateRequest, { names: readonly string[];
  validFrom?: Date; validUntil?: Date }>;
type KeyedCertificate = Named<now.KeyedCertificate, { cert: string; key: string }>;
type DevelopmentCertificates = Named<now.DevelopmentCertificates, { caFile: string;
  certFile: string; keyFile: string; ca: string; cert: string; key: string }>;
type CertificateMaker = Named<now.CertificateMaker, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: readonly string[]) => Promise<DevelopmentCertificates> }>;
type ReceiveStream = Named<now.ReceiveStream, {
  read: (into: Uint8Array<ArrayBuffer>) => Promise<Uint8Array<ArrayBuffer> | null>;
  cancel: () => void }>;
type SendStream = Named<now.SendStream, { write: (bytes: Uint8Array) => Promise<void>;
  finish: () => Promise<void>; reset: (applicationCode: number) => void }>;
type ByteStream = Named<now.ByteStream, ReceiveStream & SendStream & object>;
type CloseInfo = Named<now.CloseInfo, { by: "local" | "peer" | "lost"; applicationCode: number;
  reason: string }>;
type Connection = Named<now.Connection, { isTcp?: boolean; remoteAddress: string;
  peerCertificate: Uint8Array | null; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void }>;
type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate?: (cert: string, key: string) => void; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
type CommonOptions = Named<now.CommonOptions, { alpn?: readonly string[]; keepAliveMs?: number;
  idleTimeoutMs?: number; maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number;
  connectionWindowBytes?: number; streamWindowBytes?: number; sendWindowBytes?: number }>;
type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string; port: number;
  cert: string; key: string; clientCa?: string; cipherSuites?: readonly string[];
  webSocket?: { origins: readonly string[]; plaintext?: boolean;
  onRefusedOrigin?: (origin: string) => void } }>;
type ConnectOptions = Named<now.ConnectOptions, CommonOptions & { hostname: string; port: number;
  localHostname?: string; serverName?: string; caCerts?: readonly string[];
  clientCertificate?: { cert: string; key: string }; webSocket?: { path?: string;
  plaintext?: boolean }; handshakeTimeoutMs?: number; signal?: AbortSignal }>;
type Transport = Named<now.Transport, { name: "native" | "quiche" | "tcp" | "websocket";
  canReset: boolean; canVerifyClients: boolean; canCheckCipherSuites?: boolean;
  listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
type RenewableListener = Named<now.RenewableListener, Listener & {
  renewCertificate: (cert: string, key: string) => void }>;
type RenewableTransport = Named<now.RenewableTransport, Transport & {
  listen: (options: ListenOptions) => Promise<RenewableListener> }>;
type QuicTransport = Named<now.QuicTransport, Transport & { name: "native" | "quiche" }>;
type TransportErrorCode = Grown<now.TransportErrorCode,
  "bad_certificate" | "bind_failed" | "connection_closed" | "connection_lost" | "dial_failed" |
  "handshake_failed" | "stream_closed" | "stream_reset" | "stream_stopped" | "timeout" |
  "unsupported">;
type TransportError = Kept<now.TransportError, Error & { name: string; code: TransportErrorCode;
  applicationCode: number }>;
type ModuleValues = Kept<typeof now, {
  nativeTransport: RenewableTransport & QuicTransport;
    createCertificateAuthority: (CertificateMaker)["createCertificateAuthority"];
    ensureDevelopmentCertificates: (CertificateMaker)["ensureDevelopmentCertificates"];
    issueCertificate: (CertificateMaker)["issueCertificate"]; tcpTransport: RenewableTransport;
    webSocketTransport: RenewableTransport; quicheTransport: RenewableTransport & QuicTransport;
  TransportError: (new (code: TransportErrorCode, message: string, applicationCode?: number,
    options?: ErrorOptions) => any) & object;
}>;
type OwnTransport = Kept<Transport, now.Transport>;
