// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { CommonOptions, ConnectOptions, Connection,
  IncomingConnection } from "../baf0b31/transport.ts";

export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate?: (cert: string, key: string, clientCa?: string) => void;
  stopAccepting: () => void; close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string;
  port: number; cert: string; key: string; clientCa?: string; cipherSuites?: readonly string[];
  webSocket?: { origins: readonly string[]; plaintext?: boolean;
  trustedProxies?: readonly string[]; onRefusedOrigin?: (origin: string) => void };
  http?: { prefix: string; serve: (connection: HttpConnection) => void } }>;
export type HttpConnection = Named<now.HttpConnection, { socket: unknown; received: Uint8Array;
  isProxy: boolean; clientOf: (forwardedFor: string | undefined) => string;
  admitsOrigin: (origin: string) => boolean;
  upgrade: (startLine: string, fields: ReadonlyMap<string, string>, rest: Uint8Array) => void }>;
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
  tcpTransport: RenewableTransport;
  webSocketTransport: RenewableTransport;
  quicheTransport: RenewableTransport & QuicTransport;
}>;
