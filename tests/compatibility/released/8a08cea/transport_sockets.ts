// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/sockets";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type ByteSocket = Named<now.ByteSocket, { remoteHost: string; localHost: string;
  setPaused: (isPaused: boolean) => void;
  write: (chunks: readonly Uint8Array[], done: () => void) => void; close: () => void }>;
export type SocketListener = Named<now.SocketListener, { port: number;
  renewCertificate: (cert: string, key: string) => void; close: () => void }>;
export type SocketListenOptions = Named<now.SocketListenOptions, { hostname: string; port: number;
  tls: ({ cert: string; key: string } & PeerRequirements) | null;
  admit: (remoteHost: string) => ((() => void)) | null;
  serve: (socket: ByteSocket) => SocketReceiver;
  onHandshakeFailed: (remoteHost: string, reason: string) => void }>;
export type SocketReceiver = Named<now.SocketReceiver, { receive: (bytes: Uint8Array) => void;
  end: () => void }>;
export type PeerRequirements = Named<now.PeerRequirements, { clientCa?: string | undefined;
  cipherSuites?: (readonly string[]) | undefined }>;
type ModuleValues = Kept<typeof now, {
  listenToSockets: (options: SocketListenOptions) => Promise<SocketListener>;
}>;
