// Refuses a batch whose records select different shards (spec/client.md §7.7). Rule: a batch is
// stored in one shard, so none of its records may belong in another.

import type { ClientCore } from "../connection/client_core.ts";
import { InvalidArgumentError, ShardUnavailableError } from "../errors/classes.ts";
import { routingKey } from "../internal/bytes.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import { askRouting, refreshRouting } from "../routing/stream_routing.ts";
import type { PublishRequest } from "./publish_call.ts";
import { type KeyedRecord, selectorOf } from "./record_blocks.ts";

interface Context {
  readonly core: ClientCore;
  readonly queries: Queries;
}

/** A batch whose call has neither `key` nor `shard`. */
export interface RoutedBatch {
  readonly records: readonly KeyedRecord[];
  /** The subject of the records that have none of their own. */
  readonly subject: string | undefined;
  readonly operation: string;
}

function selectorsOf({ records, subject }: RoutedBatch): Set<ReturnType<typeof selectorOf>> {
  const selectors = new Set(records.map((record) => selectorOf(record) ?? subject));
  selectors.delete(undefined);
  return selectors;
}

/** Whether `selectorsOf` has more than one, found without looking at every record. */
function hasSeveralSelectors({ records, subject }: RoutedBatch): boolean {
  let first: ReturnType<typeof selectorOf>;
  for (const record of records) {
    const selector = selectorOf(record) ?? subject;
    if (selector !== undefined && selector !== (first ??= selector)) return true;
  }
  return false;
}

/** Whether the records select different shards; false while the shard count is unknown. */
export function spansShards(route: Route, batch: RoutedBatch): boolean {
  if ((route.shardCount ?? 1) === 1) return false;
  const { operation } = batch;
  const selectors = selectorsOf(batch);
  if (selectors.size <= 1) return false;
  const shards = Array.from(selectors, (each) => route.shardOf(routingKey(each, operation)));
  return shards.some((shard) => shard !== shards[0]);
}

/** The refusal of a batch that spans shards. */
export function splitBatchError(route: Route, operation: string): InvalidArgumentError {
  const { resource, shardCount } = route;
  const message = `${resource} has ${shardCount} shards, and a batch is stored in one, but its ` +
    "records select several: use publishMany, or pass key or shard for the whole batch";
  return new InvalidArgumentError({ message, operation, resource });
}

/** @throws {InvalidArgumentError} the records select different shards */
export function checkBatchShard(context: Context, route: Route, batch: RoutedBatch): void {
  if (!spansShards(route, batch)) return;
  // Refused batches reach no broker, so nothing else would correct an outdated shard count.
  refreshRouting(context, route);
  throw splitBatchError(route, batch.operation);
}

/**
 * Publishes a batch through `send`, which keeps it in call order while the shard count is fetched,
 * and fails it unsent if `staysTogether` then returns false.
 * @throws {InvalidArgumentError} the records select different shards
 */
export function publishTogether<Result>(
  context: Context,
  route: Route,
  batch: RoutedBatch,
  send: (together: Pick<PublishRequest, "staysTogether" | "lookUp" | "isMixed">) => Promise<Result>,
): Promise<Result> {
  checkBatchShard(context, route, batch);
  const checkedCount = route.shardCount;
  // The caller may reuse its array as soon as the call has returned.
  const own = { ...batch, records: [...batch.records] };
  let isSplit = false;
  const sent = send({
    isMixed: hasSeveralSelectors(own),
    lookUp: () =>
      route.shardCount === null && hasSeveralSelectors(own) ? askRouting(context, route) : null,
    staysTogether: () => {
      isSplit = route.shardCount !== checkedCount && spansShards(route, own);
      return !isSplit;
    },
  });
  // If a known count changes, the publisher's own error says so.
  if (checkedCount !== null) return sent;
  return sent.catch((error) => {
    const isRefused = isSplit && error instanceof ShardUnavailableError && !error.outcomeUnknown;
    throw isRefused ? splitBatchError(route, batch.operation) : error;
  });
}
