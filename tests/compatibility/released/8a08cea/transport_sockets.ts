// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/sockets";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type ByteSocket = Named<now.ByteSocket, { close: () => void; localHost: string;
  remoteHost: string; setPaused: (isPaused: boolean) => void;
  write: (chunks: ReadonlyArray<Uint8Array<ArrayBufferLike>>, done: () => void) => void }>;
export type SocketListener = Named<now.SocketListener, { close: () => void; port: number;
  renewCertificate: (cert: string, key: string) => void }>;
export type SocketListenOptions = Named<now.SocketListenOptions, {
  admit: (remoteHost: string) => (() => void) | null; hostname: string;
  onHandshakeFailed: (remoteHost: string, reason: string) => void; port: number;
  serve: (socket: ByteSocket) => SocketReceiver; tls: null | ({ cert: string;
  key: string } & PeerRequirements) }>;
export type AcceptsSocketListenOptions = Kept<SocketListenOptions, now.SocketListenOptions>;
export type SocketReceiver = Named<now.SocketReceiver, { end: () => void;
  receive: (bytes: Uint8Array<ArrayBufferLike>) => void }>;
export type AcceptsSocketReceiver = Kept<SocketReceiver, now.SocketReceiver>;
export type PeerRequirements = Named<now.PeerRequirements, {
  cipherSuites?: ReadonlyArray<string> | undefined; clientCa?: string | undefined }>;
export type AcceptsPeerRequirements = Kept<PeerRequirements, now.PeerRequirements>;
type ModuleValues = Kept<typeof now, {
  listenToSockets: (options: SocketListenOptions) => Promise<SocketListener>;
}>;
