// Lists the queues of a namespace. Each broker reports the queues on the shards that it leads, and
// the addresses of the other leaders. Counts come from `queue.counts()`, so they always cover all
// shards.

import type { QueueEntry } from "@felix/wire";
import { parseAdvertisedAddress } from "../internal/address.ts";
import { NotFoundError } from "../errors/classes.ts";
import { guardedRequest } from "../call/call_guard.ts";
import { withRetries } from "../connection/retrier.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { Queries } from "../routing/queries.ts";
import type { CallOptions } from "../types.ts";
import type { QueueHandle, QueueSummary } from "./queue_types.ts";

/** Maximum queues whose counts are fetched concurrently. */
const COUNT_BATCH = 8;
/** The longest wait for brokers to agree about the leaders, and the pause between two rounds. */
const AGREE_MS = 1000;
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

/**
 * The names of the queues, by stream and then by group. A stream whose journal a broker cannot read
 * is left out, with a warning.
 * @throws {UnsupportedError}
 */
export function findQueues(
  parts: Parts,
  namespace: string,
  options: CallOptions,
): Promise<QueueEntry[]> {
  const { core } = parts;
  return guardedRequest(core, "queues", options, async (guard) => {
    const found = new Map<string, QueueEntry>();
    const unreadable = new Map<string, string>();
    const call = { operation: "queues", resource: namespace, guard };
    const askAll = () => askLeaders(parts, namespace, { found, unreadable });
    let endMs: number | undefined;
    while (!await withRetries(core, call, askAll)) {
      // A caller with a short time limit gets what has been found.
      const leftMs = guard.deadlineMs - guard.startedMs - guard.elapsedMs;
      endMs ??= guard.elapsedMs + Math.min(AGREE_MS, leftMs / 3);
      if (guard.elapsedMs + ASK_AGAIN_MS > endMs) {
        core.hooks.warn("queues() may leave out a queue that is new or moving; call it again");
        break;
      }
      await guard.delay(ASK_AGAIN_MS);
    }
    for (const [stream, message] of unreadable) {
      core.hooks.warn(`queues() leaves out ${stream}: ${message}`);
    }
    const names = [...found.keys()].sort().map((key) => found.get(key)!);
    return names.filter(({ stream }) => !unreadable.has(stream));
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

/** Adds the counts to each name. A queue whose stream was deleted meanwhile is left out. */
export async function countQueues(
  names: readonly QueueEntry[],
  open: (name: QueueEntry) => Pick<QueueHandle, "counts">,
  options: CallOptions,
): Promise<QueueSummary[]> {
  const summarize = async (entry: QueueEntry): Promise<QueueSummary[]> => {
    try {
      return [{
        name: entry.stream,
        group: entry.group,
        counts: await open(entry).counts(options),
      }];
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
