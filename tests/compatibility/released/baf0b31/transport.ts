// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { ByteStream, CloseInfo, ReceiveStream, SendStream, TransportError,
  TransportErrorCode } from "../a769997/transport.ts";
import type { CertificateMaker } from "../55b7a79/transport.ts";

export type Connection = Named<now.Connection, { isTcp?: boolean; remoteAddress: string;
  peerCertificate: Uint8Array | null; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void }>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate?: (cert: string, key: string) => void; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: readonly string[];
  keepAliveMs?: number; idleTimeoutMs?: number; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; connectionWindowBytes?: number; streamWindowBytes?: number;
  sendWindowBytes?: number }>;
export type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string;
  port: number; cert: string; key: string; clientCa?: string; cipherSuites?: readonly string[];
  webSocket?: { origins: readonly string[]; plaintext?: boolean;
  onRefusedOrigin?: (origin: string) => void } }>;
export type ConnectOptions = Named<now.ConnectOptions, CommonOptions & { hostname: string;
  port: number; localHostname?: string; serverName?: string; caCerts?: readonly string[];
  clientCertificate?: { cert: string; key: string }; webSocket?: { path?: string;
  plaintext?: boolean }; handshakeTimeoutMs?: number; signal?: AbortSignal }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche" | "tcp" | "websocket";
  canReset: boolean; canVerifyClients: boolean; canCheckCipherSuites?: boolean;
  listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type RenewableListener = Named<now.RenewableListener, Listener & {
  renewCertificate: (cert: string, key: string) => void }>;
export type RenewableTransport = Named<now.RenewableTransport, Transport & {
  listen: (options: ListenOptions) => Promise<RenewableListener> }>;
export type QuicTransport = Named<now.QuicTransport, Transport & { name: "native" | "quiche" }>;
export type OwnTransport = Kept<Transport, now.Transport>;
type ModuleValues = Kept<typeof now, {
  nativeTransport: RenewableTransport & QuicTransport;
  createCertificateAuthority: (CertificateMaker)["createCertificateAuthority"];
  ensureDevelopmentCertificates: (CertificateMaker)["ensureDevelopmentCertificates"];
  issueCertificate: (CertificateMaker)["issueCertificate"];
  tcpTransport: RenewableTransport;
  webSocketTransport: RenewableTransport;
  quicheTransport: RenewableTransport & QuicTransport;
  TransportError: (new (code: TransportErrorCode, message: string, applicationCode?: number,
    options?: ErrorOptions) => any) & object;
}>;
