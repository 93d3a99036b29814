// Makes a TLS socket read into a reused buffer. By default it allocates a `Buffer` per read and
// passes it through a `Readable`. The `onread` option avoids both, but a server cannot set it on
// accepted sockets, so this file sets the internal fields that the option would have set.

import type { Socket } from "node:net";
import { IS_TESTED_RUNTIME, tcpHandleOf } from "./ciphertext_buffer.ts";

interface TlsInternals {
  readonly _handle: { useUserBuffer(bytes: Uint8Array): void };
  [field: symbol]: unknown;
}

/** One buffer serves all sockets: each read is processed before the next one starts. */
let shared: Uint8Array | undefined;

/**
 * Passes a TLS socket's further reads to `receive` instead of emitting `data`; returns whether it
 * does. The socket must have no unread data, and `receive` must keep no reference to its argument.
 */
export function reusePlaintextBuffer(
  socket: Socket,
  receive: (bytes: Uint8Array) => void,
): boolean {
  if (!IS_TESTED_RUNTIME || tcpHandleOf(socket) === null) return false;
  const fields = Object.getOwnPropertySymbols(socket);
  const bufferField = fields.find(({ description }) => description === "kBuffer");
  const callbackField = fields.find(({ description }) => description === "kBufferCb");
  const internals = socket as unknown as TlsInternals;
  if (!bufferField || !callbackField || internals[bufferField]) return false;
  const buffer = shared ??= new Uint8Array(65_536);
  internals[bufferField] = buffer;
  internals[callbackField] = (length: number): boolean => {
    receive(buffer.subarray(0, length));
    return true;
  };
  internals._handle.useUserBuffer(buffer);
  return true;
}
