// One page of records from several shards, merged by time. Rule: brokers send only whole records,
// so the batch size adapts to the record size, and a page ends after `PAGE_BYTES`.

import type { FelixEvent, StreamHandle, SubscribeOptions } from "@felix/client";
import { payloadIncludes } from "../ui/format.ts";
import { MAX_SCANNED, PAGE_BYTES, PAGE_ROWS } from "../ui/page_size.ts";
import { boundsOf } from "./offsets.ts";

/** A search by subject, which the brokers do, covers at most this many offsets for one page. */
const MAX_OFFSETS = 100_000;

/**
 * Where a page of records lies: it ends `before` the given offsets (one per shard), or starts
 * `from` the given offsets or time. `null` means the newest records.
 */
export type Position =
  | { readonly before: readonly bigint[] }
  | { readonly from: readonly bigint[] | Date }
  | null;

/** A page, and the positions of its neighbours if there are any. */
export interface RecordPage {
  /** The page's records, newest first. */
  readonly records: readonly FelixEvent[];
  /** Number of records examined. */
  readonly scanned: number;
  readonly newer: Position | undefined;
  readonly older: Position | undefined;
  /** The retained offsets of each shard. */
  readonly bounds: readonly { readonly oldest: bigint; readonly tail: bigint }[];
}

/**
 * Reads a page of records at `position` whose payload or key contains `filter`, and whose subject
 * matches one of `subjects`.
 */
export async function readPage(
  stream: StreamHandle,
  shards: readonly number[],
  position: Position,
  filter: string,
  subjects?: readonly string[],
): Promise<RecordPage> {
  const isForward = position !== null && "from" in position;
  const wanted = isForward ? position.from : position?.before;
  const readers = await Promise.all(shards.map(async (shard, at) => {
    const { oldest, tail } = await boundsOf(stream, shard);
    const offset = wanted instanceof Date ? await stream.offsetAt(wanted, { shard }) : wanted?.[at];
    const origin = clamp(offset ?? tail, oldest, tail);
    const reach = subjects ? BigInt(Math.ceil(MAX_OFFSETS / shards.length)) : tail;
    const limit = clamp(isForward ? origin + reach : origin - reach, oldest, tail);
    const rest = walk(stream, { shard, subjects }, origin, limit, shards.length);
    const head: FelixEvent | undefined = (await rest.next()).value;
    return { oldest, tail, origin, limit, rest, head };
  }));
  const records: FelixEvent[] = [];
  const rank = ({ head }: typeof readers[number]) =>
    head === undefined ? -Infinity : Number(head.time ?? 0) * (isForward ? -1 : 1);
  let scanned = 0;
  for (let bytes = 0; records.length < PAGE_ROWS && bytes < PAGE_BYTES && scanned < MAX_SCANNED;) {
    const reader = readers.reduce((best, each) => rank(each) > rank(best) ? each : best);
    const { head } = reader;
    if (head === undefined) break;
    scanned++;
    bytes += head.payload.length;
    if (filter === "" || matches(head, filter)) records.push(head);
    reader.head = (await reader.rest.next()).value;
  }
  const origins = readers.map(({ origin }) => origin);
  const reached = readers.map(({ head, limit }) =>
    head ? head.offset! + (isForward ? 0n : 1n) : limit
  );
  const [before, from] = isForward ? [origins, reached] : [reached, origins];
  return {
    records: isForward ? records.reverse() : records,
    scanned: subjects ? from.reduce((sum, to, at) => sum + Number(to - before[at]!), 0) : scanned,
    newer: readers.some(({ tail }, at) => from[at]! < tail) ? { from } : undefined,
    older: readers.some(({ oldest }, at) => before[at]! > oldest) ? { before } : undefined,
    bounds: readers.map(({ oldest, tail }) => ({ oldest, tail })),
  };
}

/** Yields a shard's records from offset `origin` towards offset `limit`, forwards or backwards. */
async function* walk(
  stream: StreamHandle,
  selection: Pick<SubscribeOptions, "shard" | "subjects">,
  origin: bigint,
  limit: bigint,
  shards: number,
): AsyncGenerator<FelixEvent> {
  for (let [at, size] = [origin, 1]; at !== limit;) {
    const next = clamp(limit, at - BigInt(size), at + BigInt(size));
    const [start, end] = next > at ? [at, next] : [next, at];
    // Subscribe instead of reading, because only a subscription returns record keys and headers.
    const batch = await Array.fromAsync(await stream.subscribe({ ...selection, start, end }));
    yield* next > at ? batch : batch.reverse();
    const largest = Math.max(1, ...batch.map(({ payload }) => payload.length));
    size = Math.ceil(Math.min(size * 5, MAX_SCANNED / shards, PAGE_BYTES / 2 / shards / largest));
    at = next;
  }
}

function clamp(offset: bigint, least: bigint, max: bigint): bigint {
  return offset < least ? least : offset > max ? max : offset;
}

function matches({ payload, recordKey }: FelixEvent, filter: string): boolean {
  return payloadIncludes(payload, filter) || payloadIncludes(recordKey, filter);
}
