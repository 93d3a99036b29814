// Lists the queues of a namespace. Each broker reports the queues on the shards that it leads, and
// the addresses of the other leaders. Counts come from `queue.counts()`, so they always cover all
// shards.

import type { QueueEntry } from "@felix/wire";
import { parseAdvertisedAddress } from "../internal/address.ts";
import { NotFoundError, ShardUnavailableError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { guardedRequest } from "../call/call_guard.ts";
import { withRetries } from "../connection/retrier.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { Queries } from "../routing/queries.ts";
import type { CallOptions } from "../types.ts";
import type { QueueStatus } from "./queue_status.ts";
import type { QueueSummary } from "./queue_types.ts";

/** Maximum queues whose counts are fetched concurrently. */
const COUNT_BATCH = 8;
/** The pause before brokers that disagree about the leaders are asked again. */
const ASK_AGAIN_MS = 100;

interface Parts {
  readonly core: ClientCore;
  readonly brokers: BrokerSet;
  readonly queries: Queries;
}

/** What the brokers have reported, over all rounds. */
interface Reports {
  readonly found: Map<string, QueueEntry>;
  /** By stream, why a broker cannot read its journal. */
  readonly unreadable: Map<string, string>;
}

/** A queue's names, or a stream whose journal a broker cannot read. */
type Listed = QueueEntry & { readonly error?: FelixError };

/** The names of the queues, by stream and then by group. @throws {UnsupportedError} */
export function findQueues(
  parts: Parts,
  namespace: string,
  options: CallOptions,
): Promise<Listed[]> {
  const { core } = parts;
  return guardedRequest(core, "queues", options, async (guard) => {
    const found = new Map<string, QueueEntry>();
    const unreadable = new Map<string, string>();
    const about = { operation: "queues", resource: namespace };
    const call = { ...about, guard };
    const askAll = () => askLeaders(parts, namespace, { found, unreadable });
    while (!await withRetries(core, call, askAll)) {
      const message = "the brokers disagree about the leaders, so a queue may be new or moving";
      guard.lastError = new ShardUnavailableError({ message, ...about });
      await guard.delay(ASK_AGAIN_MS);
    }
    const listed = new Map<string, Listed>(found);
    for (const [stream, message] of unreadable) {
      const resource = `${namespace}/${stream}`;
      const error = new FelixError("broker_error", { message, ...about, resource });
      const known = [...found.values()].filter((queue) => queue.stream === stream);
      for (const { group } of known.length > 0 ? known : [{ group: "" }]) {
        listed.set(`${stream}\0${group}`, { stream, group, error });
      }
    }
    return [...listed.keys()].sort().map((key) => listed.get(key)!);
  });
}

/**
 * Asks each leader once, and returns whether they agree about the leaders. If not, a shard may have
 * moved to a broker that had already answered.
 */
async function askLeaders(
  { brokers, queries }: Parts,
  namespace: string,
  { found, unreadable }: Reports,
): Promise<boolean> {
  const sums = new Set<bigint>();
  const toVisit = new Set([await brokers.reach()]);
  // The loop also visits the brokers that it adds.
  for (const broker of toVisit) {
    for (let after: string | undefined = ""; after !== undefined;) {
      const page = await queries.queues(broker, namespace, after);
      for (const queue of page.queues) found.set(`${queue.stream}\0${queue.group}`, queue);
      for (const { stream, message } of page.unreadable ?? []) unreadable.set(stream, message);
      for (const leader of page.leaders) {
        const address = parseAdvertisedAddress(leader);
        if (address !== null) toVisit.add(brokers.broker(address));
      }
      if (page.generation_sum !== undefined) sums.add(page.generation_sum);
      after = page.next;
    }
  }
  return sums.size <= 1;
}

/** Adds counts and hold to each name. A queue whose stream was deleted meanwhile is left out. */
export async function countQueues(
  names: readonly Listed[],
  statusOf: (name: QueueEntry) => Promise<QueueStatus>,
): Promise<QueueSummary[]> {
  const summarize = async (entry: Listed): Promise<QueueSummary[]> => {
    if (entry.error !== undefined) return [unreadableQueue(entry, entry.error)];
    try {
      const { counts, heldUntil } = await statusOf(entry);
      return [{ name: entry.stream, group: entry.group, counts, ...heldUntil && { heldUntil } }];
    } catch (error) {
      if (error instanceof NotFoundError) return [];
      throw error;
    }
  };
  const all: QueueSummary[] = [];
  for (let at = 0; at < names.length; at += COUNT_BATCH) {
    all.push(...(await Promise.all(names.slice(at, at + COUNT_BATCH).map(summarize))).flat());
  }
  return all;
}

/** Its `counts` throws, and is not enumerable, so that the list can still be printed. */
function unreadableQueue({ stream, group }: QueueEntry, error: FelixError): QueueSummary {
  const summary = {
    name: stream,
    group,
    error,
    get counts(): never {
      throw error;
    },
  };
  return Object.defineProperty(summary, "counts", { enumerable: false });
}
