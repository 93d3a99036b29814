// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/browser";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ByteStream, CloseInfo, ReceiveStream,
  SendStream } from "../baf0b31/transport_browser.ts";
import type { HttpConnection } from "../8a08cea/transport_browser.ts";

export type Connection = Named<now.Connection, {
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void; closed: Promise<CloseInfo>;
  hasFixedWindows?: boolean; isTcp?: boolean; openBidirectional: () => Promise<ByteStream>;
  openUnidirectional: () => Promise<SendStream>;
  peerCertificate: Uint8Array<ArrayBufferLike> | null; remoteAddress: string }>;
export type AcceptsConnection = Kept<Connection, now.Connection>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type AcceptsIncomingConnection = Kept<IncomingConnection, now.IncomingConnection>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate?: (cert: string, key: string, clientCa?: string) => void;
  stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: ReadonlyArray<string>;
  congestionControl?: "bbr" | "cubic"; connectionWindowBytes?: number; idleTimeoutMs?: number;
  keepAliveMs?: number; maxBidirectionalStreams?: number; maxStreamWindowBytes?: number;
  maxUnidirectionalStreams?: number; sendWindowBytes?: number; streamWindowBytes?: number }>;
export type ListenOptions = Named<now.ListenOptions, { alpn?: ReadonlyArray<string>; cert: string;
  cipherSuites?: ReadonlyArray<string>; clientCa?: string; congestionControl?: "bbr" | "cubic";
  connectionWindowBytes?: number; hostname: string; http?: { prefix: string;
  serve: (connection: HttpConnection) => void }; idleTimeoutMs?: number; keepAliveMs?: number;
  key: string; maxBidirectionalStreams?: number; maxStreamWindowBytes?: number;
  maxUnidirectionalStreams?: number; port: number; sendWindowBytes?: number;
  streamWindowBytes?: number; webSocket?: { onRefusedOrigin?: (origin: string) => void;
  origins: ReadonlyArray<string>; plaintext?: boolean; trustedProxies?: ReadonlyArray<string> } }>;
export type AcceptsListenOptions = Kept<ListenOptions, now.ListenOptions>;
export type ConnectOptions = Named<now.ConnectOptions, { alpn?: ReadonlyArray<string>;
  caCerts?: ReadonlyArray<string>; clientCertificate?: { cert: string; key: string };
  congestionControl?: "bbr" | "cubic"; connectionWindowBytes?: number; handshakeTimeoutMs?: number;
  hostname: string; idleTimeoutMs?: number; keepAliveMs?: number; localHostname?: string;
  maxBidirectionalStreams?: number; maxStreamWindowBytes?: number;
  maxUnidirectionalStreams?: number; port: number; sendWindowBytes?: number; serverName?: string;
  signal?: AbortSignal; streamWindowBytes?: number; webSocket?: { path?: string;
  plaintext?: boolean } }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type Transport = Named<now.Transport, { canCheckCipherSuites?: boolean; canReset: boolean;
  canVerifyClients: boolean; connect: (options: ConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>;
  name: "native" | "quiche" | "tcp" | "websocket" }>;
export type AcceptsTransport = Kept<Transport, now.Transport>;
export type RenewableListener = Named<now.RenewableListener, {
  accept: () => Promise<IncomingConnection | null>; address: string;
  close: (applicationCode?: number, reason?: string) => Promise<void>; port: number;
  renewCertificate: (cert: string, key: string) => void; stopAccepting: () => void }>;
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
  browserDialer: () => { connect: (options: ConnectOptions) => Promise<Connection> };
}>;
