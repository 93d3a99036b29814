// Deno passes each TCP read to its TLS layer in a newly allocated buffer. At high rates these
// buffers are costly to collect. No public option avoids them, so this file uses the socket's
// internal handle, and only on the runtime that it is tested with.

import type { Socket } from "node:net";

interface TcpHandle {
  onread(bytes?: Uint8Array): void;
  useUserBuffer(bytes: Uint8Array): void;
  readStart(): number;
  readStop(): number;
}

const IS_TESTED_RUNTIME = "Deno" in globalThis && Deno.build.os === "linux" &&
  Deno.version.deno.startsWith("2.9.");

/** One for all sockets: the TLS layer has copied its contents before the next read starts. */
let shared: Uint8Array | undefined;

/** Makes an established TLS socket reuse one buffer for its ciphertext; returns whether it does. */
export function reuseCiphertextBuffer(socket: Socket): boolean {
  if (!IS_TESTED_RUNTIME) return false;
  const tcp = (socket as { _handle?: { _parent?: Partial<TcpHandle> } | null })._handle?._parent;
  if (!isTcpHandle(tcp)) return false;
  const buffer = shared ??= new Uint8Array(65_536);
  const decrypt = tcp.onread;
  // The handle looks its callback up when it starts to read.
  tcp.readStop();
  tcp.useUserBuffer(buffer);
  tcp.onread = (bytes = buffer) => decrypt.call(tcp, bytes);
  tcp.readStart();
  return true;
}

function isTcpHandle(handle: Partial<TcpHandle> | undefined): handle is TcpHandle {
  const methods = ["onread", "useUserBuffer", "readStart", "readStop"] as const;
  return methods.every((name) => typeof handle?.[name] === "function");
}
