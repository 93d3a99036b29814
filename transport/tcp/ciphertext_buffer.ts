// Deno passes each TCP read to its TLS layer in a newly allocated buffer, which is costly to
// collect at high rates, and it keeps reading while the TLS socket is paused. No public option
// changes either, so this file uses the socket's internal handle.

import type { Socket } from "node:net";

interface TcpHandle {
  onread(bytes?: Uint8Array): void;
  useUserBuffer(bytes: Uint8Array): void;
  readStart(): number;
  readStop(): number;
}

/** Whether this is a runtime whose socket internals have been tested. */
export const IS_TESTED_RUNTIME: boolean = "Deno" in globalThis && Deno.build.os === "linux" &&
  Deno.version.deno.startsWith("2.9.");

/** One buffer serves all sockets: the TLS layer copies its contents before the next read starts. */
let shared: Uint8Array | undefined;

/** Makes an established TLS socket reuse one buffer for its ciphertext; returns whether it does. */
export function reuseCiphertextBuffer(socket: Socket): boolean {
  const tcp = IS_TESTED_RUNTIME ? tcpHandleOf(socket) : null;
  if (tcp === null) return false;
  const buffer = shared ??= new Uint8Array(65_536);
  const decrypt = tcp.onread;
  // Restart reading, because the handle looks up its callback only when reading starts.
  tcp.readStop();
  tcp.useUserBuffer(buffer);
  tcp.onread = (bytes = buffer) => decrypt.call(tcp, bytes);
  tcp.readStart();
  return true;
}

/** The TCP handle below a TLS socket; `null` if it is closed, or the runtime has none. */
export function tcpHandleOf(socket: Socket): TcpHandle | null {
  const tcp = (socket as { _handle?: { _parent?: Partial<TcpHandle> } | null })._handle?._parent;
  return isTcpHandle(tcp) ? tcp : null;
}

function isTcpHandle(handle: Partial<TcpHandle> | undefined): handle is TcpHandle {
  const methods = ["onread", "useUserBuffer", "readStart", "readStop"] as const;
  return methods.every((name) => typeof handle?.[name] === "function");
}
