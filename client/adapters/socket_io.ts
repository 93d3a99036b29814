/**
 * A Socket.IO adapter on a Felix stream, with connection state recovery.
 *
 * @example
 * ```ts ignore
 * import * as base from "socket.io-adapter";
 *
 * const sessions = client.cache("sockets");
 * io.adapter(await socketIoAdapter(base, client.stream("sockets"), { sessions }));
 * ```
 * @module
 */

import type { CacheHandle } from "../cache/cache_handle.ts";
import { microtask } from "../internal/microtask.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import { Hub } from "./socket_io/hub.ts";
import { adapterClass } from "./socket_io/namespace.ts";

/** Settings of `socketIoAdapter`. */
export interface SocketIoAdapterOptions {
  /** Holds the sessions of disconnected sockets; without it, no socket recovers. */
  readonly sessions?: CacheHandle;
  /** Receives the failures that Socket.IO hides; default: a warning of the process. */
  readonly onError?: (error: Error) => void;
}

/**
 * Subscribes to `stream`, and returns the argument for `io.adapter`. `base` is the
 * `socket.io-adapter` module. `io.close()` ends the subscription. A server without a port only
 * emits, and ends when its client is closed.
 * @throws {FelixError} the stream cannot be read
 */
export async function socketIoAdapter<Adapter extends object>(
  base: { readonly ClusterAdapterWithHeartbeat: { readonly prototype: Adapter } },
  stream: StreamHandle,
  options: SocketIoAdapterOptions = {},
): Promise<(namespace: object) => Adapter> {
  const { sessions, onError = warn } = options;
  const hub = new Hub(stream, sessions, (error) => microtask(() => onError(error as Error)));
  const FelixAdapter = adapterClass(base.ClusterAdapterWithHeartbeat as never, hub);
  await hub.log.open();
  // Not an arrow function: Socket.IO calls it with `new`.
  return function (namespace) {
    return new FelixAdapter(namespace) as Adapter;
  };
}

function warn(error: Error): void {
  (globalThis as { process?: { emitWarning(error: Error): void } }).process?.emitWarning(error);
}
