/**
 * A backend for BullMQ 6, with which an application's queues and workers run on Felix.
 *
 * @example
 * ```ts ignore
 * setDefaultBackendFactory(bullmqBackend(connect, { create: { retentionMs: 7 * DAY } }));
 * ```
 * @module
 */

import type { FelixClient } from "../client_types.ts";
import { checkTimeout } from "../call/call_guard.ts";
import { refuse } from "../internal/arguments.ts";
import { Backend } from "./bullmq/backend.ts";
import { ClientSource } from "./bullmq/client_source.ts";
import { SharedQueue } from "./bullmq/shared_queue.ts";

/** Options of `bullmqBackend`. */
export interface BullmqOptions {
  /** Creates missing queues, which retain finished and failed jobs for this long. */
  readonly create?: { readonly retentionMs: number; readonly deadRetentionMs?: number };
  /**
   * For queues with jobs of 0.5.0. It limits a queue to a few priorities: a list of names allows
   * 1 to 7, and an object gives up to seven values for each queue. Every process needs the same.
   */
  readonly priorities?: readonly string[] | Readonly<Record<string, readonly number[]>>;
  /** Time limit of a request, such as an add during an outage; default 5000. */
  readonly timeoutMs?: number;
}

/** What BullMQ calls for each `Queue`, `Worker`, `QueueEvents` and `FlowProducer`. */
export type BullmqFactory = <QueueBackend>(
  name: string,
  opts: object,
  role?: { blocking?: boolean; withBlockingConnection?: boolean },
) => QueueBackend;

const OPERATION = "bullmqBackend";
const LEVELS = [1, 2, 3, 4, 5, 6, 7];

/**
 * Creates the argument of BullMQ's `setDefaultBackendFactory`. Given a function such as `connect`,
 * the backend connects for its first queue, and closes that client with its last queue or worker.
 * `client` may also be a client or a namespace, or a promise of either, which the caller closes.
 */
export function bullmqBackend(
  client:
    | Pick<FelixClient, "queue">
    | PromiseLike<Pick<FelixClient, "queue">>
    | (() => Promise<Pick<FelixClient, "queue" | "close">>),
  options: BullmqOptions = {},
): BullmqFactory {
  const { create, priorities = [], timeoutMs = 5000, ...rest } = options;
  const isClient = typeof client === "function" ||
    ["queue", "then"].some((method) => typeof Object(client)[method] === "function");
  refuse(isClient ? null : "pass connect, a client or a promise of a client", OPERATION);
  for (const name in rest) {
    refuse(`the options are create, priorities and timeoutMs, not ${name}`, OPERATION);
  }
  checkTimeout(timeoutMs, OPERATION);
  const isBounded = create === undefined || create.retentionMs > 0;
  refuse(isBounded ? null : "create needs retentionMs, or finished jobs fill the disk", OPERATION);
  const levels = new Map<string, readonly number[]>(
    Array.isArray(priorities)
      ? priorities.map((name) => [name, LEVELS])
      : Object.entries(priorities),
  );
  for (const [name, values] of levels) {
    const isValid = Array.isArray(values) && values.length <= LEVELS.length &&
      values.every((value) => Number.isInteger(value) && value > 0);
    refuse(isValid ? null : `priorities.${name} must be up to 7 positive integers`, OPERATION);
  }
  const queues = new Map<string, SharedQueue>();
  const source = new ClientSource(client, () => queues.size > 0);
  const open = (...[name, opts, role]: Parameters<BullmqFactory>): Backend => {
    const { prefix = "bull" } = opts as { prefix?: string };
    const key = `${prefix}:${name}`;
    const priorities = levels.get(name)?.toSorted((one, other) => one - other);
    const queue = queues.get(key) ??
      new SharedQueue(source, prefix, name, { create, priorities, timeoutMs });
    const backend = new Backend(queue, opts, role?.blocking ?? false, open, () => {
      queues.delete(key);
      return source.closeIfUnused();
    });
    queues.set(key, queue);
    return backend;
  };
  return open as BullmqFactory;
}
