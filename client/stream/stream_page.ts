// Paged reads of a stream and offset lookup by time. Neither holds anything open; use a
// subscription to follow new records.

import type { StreamRecord as WireRecord } from "@felix/wire";
import { subjectProblem } from "@felix/wire/internal";
import { fromUtf8, timeOf, toBytes } from "../internal/bytes.ts";
import { storedBlock } from "../internal/stored_block.ts";
import { CursorError, InvalidArgumentError } from "../errors/classes.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import { namedShard } from "../routing/shard_choice.ts";
import { shardOfKey } from "../routing/stream_routing.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { checkedFilters } from "../subscribe/subjects.ts";
import type { CallOptions, Offset } from "../types.ts";

type ReadContext = LeaderContext & { readonly queries: Queries };

/** Options of `StreamHandle.read`. */
export interface ReadOptions extends CallOptions {
  /**
   * The shard to read; default 0. With `subjects`, the default is the shard that they all select,
   * and a wildcard on a stream with several shards needs this option.
   */
  readonly shard?: number;
  /**
   * Only records whose subject matches one of these filters, as in `subscribe`. The log is scanned
   * until a record matches, the log ends, or half of the call's timeout has passed.
   */
  readonly subjects?: readonly string[] | undefined;
  /** First offset to read; default: the oldest record. */
  readonly from?: Offset;
  /**
   * The `logId` of the page that `from` is from. The read then fails with `NotFoundError` if the
   * stream was recreated, and with `CursorError` if a failover lost records before `from`.
   */
  readonly logId?: string | undefined;
  /** End offset, exclusive. */
  readonly end?: Offset;
  /** Maximum number of records; default: as many as the broker puts into a page. */
  readonly maxRecords?: number;
  /**
   * Maximum bytes of payloads, keys and headers; the first record is returned whatever its size.
   */
  readonly maxBytes?: number;
}

/** A record of a stream. */
export interface StoredRecord {
  /** The record's position in the shard's log. */
  readonly offset: Offset;
  /** The record's payload. */
  readonly payload: Uint8Array;
  /** When the record was appended, if the broker knows. */
  readonly time?: Date | undefined;
  /** The timestamp that a Kafka producer set on the record. */
  readonly producerTime?: Date | undefined;
  /** Whether a Kafka producer sent a null value, in which case `payload` is empty. */
  readonly isNull?: boolean | undefined;
  /** The publisher's identity, if the broker stored it. */
  readonly publisher?: string;
  /** The record key as text, which filters match. */
  readonly subject?: string | undefined;
  /**
   * The key stored with the record. Brokers before 0.3.0 return neither keys nor headers in pages.
   */
  readonly recordKey: Uint8Array | undefined;
  /** The record's headers in order, in a form that `publish` accepts; a name may repeat. */
  readonly headers: readonly (readonly [name: string, value: Uint8Array])[];
  /** The last header of that name as UTF-8 text. */
  header(name: string): string | undefined;
  /** The payload as UTF-8 text. */
  text(): string;
  /** The payload as JSON. @throws {SyntaxError} it is not valid JSON */
  json<T = unknown>(): T;
}

/** A page of consecutive records. */
export interface StreamPage {
  /** The page's records; empty at the end of the log. */
  readonly records: readonly StoredRecord[];
  /** Where the next page begins. */
  readonly next: Offset;
  /** Only with `subjects`: the shard that was read. */
  readonly shard?: number;
  /** Only with `subjects`: whether the scan has reached the end. If not, a page can be empty. */
  readonly isEnd?: boolean;
  /** Names the log that the offsets belong to; absent from brokers up to 0.3.0. */
  readonly logId?: string;
}

/**
 * Reads a page.
 * @throws {CursorError} `from` is no longer, or not yet, in the log
 */
export async function readPage(
  context: ReadContext,
  route: Route,
  options: ReadOptions,
): Promise<StreamPage> {
  const subjects = checkedFilters(options.subjects, "read");
  if (subjects === undefined) return await readFirst(context, route, options);
  const timeoutMs = options.timeoutMs ?? context.core.settings.requestTimeoutMs;
  const startedMs = monotonicMs();
  const shard = options.shard ?? await shardOfFilters(context, route, subjects, options);
  const scan = { ...options, subjects, shard };
  let page = await readFirst(context, route, scan);
  while (page.records.length === 0 && !page.isEnd) {
    const leftMs = timeoutMs - (monotonicMs() - startedMs);
    if (leftMs < timeoutMs / 2) break;
    const rest = { ...scan, logId: page.logId, timeoutMs: leftMs };
    page = await readFrom(context, route, page.next, rest);
  }
  return { ...page, shard };
}

/** The shard to which `publish` sends every subject that the filters match. */
async function shardOfFilters(
  context: ReadContext,
  route: Route,
  filters: readonly string[],
  options: CallOptions,
): Promise<number> {
  const operation = "read";
  const shard = await shardOfKey(context, route, toBytes(filters[0]!, operation), options);
  const isThere = (filter: string) =>
    subjectProblem(filter) === null && route.shardOf(toBytes(filter, operation)) === shard;
  if (route.shardCount === 1 || filters.every(isThere)) return shard;
  const message = `the subjects can be in several of the ${route.shardCount} shards: ` +
    "read each with the option shard, or subscribe";
  throw new InvalidArgumentError({ message, operation, resource: route.resource });
}

async function readFirst(
  context: LeaderContext,
  route: Route,
  options: ReadOptions,
): Promise<StreamPage> {
  const { from } = options;
  try {
    return await readFrom(context, route, from ?? 0n, options);
  } catch (error) {
    const isTrimmed = error instanceof CursorError && error.code === "cursor_too_old";
    if (from !== undefined || !isTrimmed) throw error;
    return await readFrom(context, route, error.available, options);
  }
}

async function readFrom(
  context: LeaderContext,
  route: Route,
  from: Offset,
  options: ReadOptions,
): Promise<StreamPage> {
  const operation = "read";
  const { end, subjects, maxRecords = 0, maxBytes = 0 } = options;
  for (const [name, value] of Object.entries({ maxRecords, maxBytes })) {
    if (Number.isSafeInteger(value) && value >= 0 && value < 2 ** 32) continue;
    throw new InvalidArgumentError({ message: `${name} must not be ${value}`, operation });
  }
  const { answer } = await askShard(context, route, namedShard(options, operation), {
    operation,
    feature: "streamRead",
    answers: ["stream_records"],
    effect: "read",
    message: (fields) => ({
      type: "stream_read",
      ...fields,
      from,
      ...(end === undefined ? {} : { end }),
      max_records: maxRecords,
      max_bytes: BigInt(maxBytes),
      with_blocks: true,
      log_id: options.logId ?? "",
      ...subjects && { subjects },
    }),
  }, options);
  const { records, next_offset: next, log_id: logId, is_end: isEnd } = answer;
  return {
    records: records.map(recordOf),
    next,
    ...isEnd !== undefined && { isEnd },
    ...logId !== undefined && { logId },
  };
}

function recordOf(
  { offset, payload, publisher, timestamp_micros, block }: WireRecord,
): StoredRecord {
  const { key, headers, ...kafka } = storedBlock(block);
  return {
    offset,
    payload,
    ...key && { subject: fromUtf8(key) },
    recordKey: key,
    headers: headers.map(({ name, value }) => [name, value]),
    header(wanted) {
      const found = headers.findLast(({ name }) => name === wanted);
      return found && fromUtf8(found.value);
    },
    time: timeOf(timestamp_micros),
    ...kafka,
    ...(publisher === undefined ? {} : { publisher }),
    text: () => fromUtf8(payload),
    json: <T>() => JSON.parse(fromUtf8(payload)) as T,
  };
}

/** The first record that was appended at `time` or later; `null`: there is none yet. */
export async function offsetAt(
  context: LeaderContext,
  route: Route,
  time: Date,
  options: CallOptions & { readonly shard?: number },
): Promise<Offset | null> {
  const operation = "offsetAt";
  const ms = time.getTime();
  if (!(ms >= 0)) throw new InvalidArgumentError({ message: `no such time: ${time}`, operation });
  const { answer } = await askShard(context, route, namedShard(options, operation), {
    operation,
    feature: "recordTimes",
    answers: ["offset_value"],
    effect: "read",
    message: (fields) => ({ type: "offset_for_time", ...fields, at_micros: BigInt(ms) * 1000n }),
  }, options);
  return answer.offset ?? null;
}
