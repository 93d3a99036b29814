// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { CertificateRequest, Connection, DevelopmentCertificates, IncomingConnection,
  KeyedCertificate, ListenOptions } from "../a769997/transport.ts";

export type CertificateMaker = Named<now.CertificateMaker, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: ReadonlyArray<string>) => Promise<DevelopmentCertificates>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate> }>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate: (cert: string, key: string) => void; stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type ConnectOptions = Named<now.ConnectOptions, { alpn?: ReadonlyArray<string>;
  caCerts?: ReadonlyArray<string>; clientCertificate?: { cert: string; key: string };
  connectionWindowBytes?: number; handshakeTimeoutMs?: number; hostname: string;
  idleTimeoutMs?: number; keepAliveMs?: number; localHostname?: string;
  maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number; port: number;
  serverName?: string; signal?: AbortSignal; streamWindowBytes?: number }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type Transport = Named<now.Transport, { canReset: boolean; canVerifyClients: boolean;
  connect: (options: ConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>; name: "native" | "quiche" }>;
export type AcceptsTransport = Kept<Transport, now.Transport>;
type ModuleValues = Kept<typeof now, {
  nativeTransport: Transport;
  quicheTransport: Transport;
}>;
