/**
 * A Socket.IO adapter on a Felix stream, with connection state recovery.
 *
 * @example
 * ```ts ignore
 * import * as base from "socket.io-adapter";
 *
 * const stream = client.stream("sockets", { create: { retentionMs: 600_000 } });
 * const sessions = client.cache("sockets", { create: true });
 * io.adapter(await socketIoAdapter(base, stream, { sessions }));
 * ```
 * @module
 */

import { offeredCommand } from "@felix/wire/internal";
import type { CacheHandle } from "../cache/cache_handle.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import { microtask } from "../internal/microtask.ts";
import { checkOptions } from "../internal/option_names.ts";
import type { FelixStream, StreamHandle } from "../stream/stream_handle.ts";
import { Hub } from "./socket_io/hub.ts";
import { OPERATION } from "./socket_io/log.ts";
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
 * @throws {InvalidArgumentError} the stream is durable, unused so far, and has no retention
 * @throws {FelixError} the stream cannot be read
 */
export async function socketIoAdapter<Adapter extends object>(
  base: { readonly ClusterAdapterWithHeartbeat: { readonly prototype: Adapter } },
  stream: StreamHandle,
  options: SocketIoAdapterOptions = {},
): Promise<(namespace: object) => Adapter> {
  options = checkOptions(OPERATION, options, { sessions: true, onError: "function" });
  const { sessions, onError = warn } = options;
  await checkRetention(stream);
  const hub = new Hub(stream, sessions, (error) => microtask(() => onError(error as Error)));
  const FelixAdapter = adapterClass(base.ClusterAdapterWithHeartbeat as never, hub);
  await hub.log.open();
  // Not an arrow function: Socket.IO calls it with `new`.
  return function (namespace) {
    return new FelixAdapter(namespace) as Adapter;
  };
}

/** Refuses a stream that would grow for ever, unless servers already depend on it. */
async function checkRetention(
  stream: StreamHandle & Partial<Pick<FelixStream, "lacksRetention" | "tenant">>,
): Promise<void> {
  if (!await stream.lacksRetention?.()) return;
  const { tenant, namespace, name } = stream;
  const flags = { tenant, namespace, "max-age-seconds": 600 };
  const message = `the stream ${namespace}/${name} has no retention, so it would grow for ever. ` +
    `Run \`${offeredCommand(["stream", "update", name, flags])}\`, and ` +
    "write create: { retentionMs: 600_000 } for a new stream";
  const error = new InvalidArgumentError({ message, operation: OPERATION });
  const { records } = await stream.read({ shard: 0, last: 1 });
  if (records.length === 0) throw error;
  // Nothing has failed, so this is not for `onError`.
  warn(error);
}

function warn(error: Error): void {
  (globalThis as { process?: { emitWarning(error: Error): void } }).process?.emitWarning(error);
}
