// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ConnectOptions, Connection, IncomingConnection,
  RenewableListener } from "../baf0b31/transport.ts";

export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate?: (cert: string, key: string, clientCa?: string) => void;
  stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type ListenOptions = Named<now.ListenOptions, { alpn?: ReadonlyArray<string>; cert: string;
  cipherSuites?: ReadonlyArray<string>; clientCa?: string; connectionWindowBytes?: number;
  hostname: string; http?: { prefix: string; serve: (connection: HttpConnection) => void };
  idleTimeoutMs?: number; keepAliveMs?: number; key: string; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; port: number; sendWindowBytes?: number;
  streamWindowBytes?: number; webSocket?: { onRefusedOrigin?: (origin: string) => void;
  origins: ReadonlyArray<string>; plaintext?: boolean; trustedProxies?: ReadonlyArray<string> } }>;
export type AcceptsListenOptions = Kept<ListenOptions, now.ListenOptions>;
export type HttpConnection = Named<now.HttpConnection, { admitsOrigin: (origin: string) => boolean;
  clientOf: (forwardedFor: string | undefined) => string; isProxy: boolean;
  received: Uint8Array<ArrayBufferLike>; socket: unknown;
  upgrade: (startLine: string, fields: ReadonlyMap<string, string>,
  rest: Uint8Array<ArrayBufferLike>) => void }>;
export type AcceptsHttpConnection = Kept<HttpConnection, now.HttpConnection>;
export type Transport = Named<now.Transport, { canCheckCipherSuites?: boolean; canReset: boolean;
  canVerifyClients: boolean; connect: (options: ConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>;
  name: "native" | "quiche" | "tcp" | "websocket" }>;
export type AcceptsTransport = Kept<Transport, now.Transport>;
export type RenewableTransport = Named<now.RenewableTransport, { canCheckCipherSuites?: boolean;
  canReset: boolean; canVerifyClients: boolean;
  connect: (options: ConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<RenewableListener>;
  name: "native" | "quiche" | "tcp" | "websocket" }>;
export type QuicTransport = Named<now.QuicTransport, { canCheckCipherSuites?: boolean;
  canReset: boolean; canVerifyClients: boolean;
  connect: (options: ConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>; name: "native" | "quiche" }>;
type ModuleValues = Kept<typeof now, {
  nativeTransport: RenewableTransport & QuicTransport;
  tcpTransport: RenewableTransport;
  webSocketTransport: RenewableTransport;
  quicheTransport: RenewableTransport & QuicTransport;
}>;
