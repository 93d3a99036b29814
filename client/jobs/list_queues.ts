// Lists the queues of a namespace. Each broker reports the queues on the shards that it leads, and
// the addresses of the other leaders. Counts come from `queue.counts()`, so they always cover all
// shards.

import type { QueueEntry } from "@felix/wire";
import { parseAdvertisedAddress } from "../internal/address.ts";
import { NotFoundError } from "../errors/classes.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { Queries } from "../routing/queries.ts";
import type { CallOptions } from "../types.ts";
import type { QueueHandle, QueueSummary } from "./queue_types.ts";

/** Maximum queues whose counts are fetched concurrently. */
const COUNT_BATCH = 8;

/**
 * The names of the queues, by stream and then by group. A stream whose journal a broker cannot read
 * is left out, with a warning.
 * @throws {UnsupportedError}
 */
export async function findQueues(
  brokers: BrokerSet,
  queries: Queries,
  namespace: string,
  warn: (message: string) => void,
): Promise<QueueEntry[]> {
  const unreadable = new Map<string, string>();
  const found = new Map<string, QueueEntry>();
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
      after = page.next;
    }
  }
  for (const [stream, message] of unreadable) warn(`queues() leaves out ${stream}: ${message}`);
  const names = [...found.keys()].sort().map((key) => found.get(key)!);
  return names.filter(({ stream }) => !unreadable.has(stream));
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
