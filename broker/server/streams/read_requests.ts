// Stream reads: pages of records, offsets by time, and committed state (spec/wire.md §4.8, §4.9).
// Leadership is confirmed before responding, so a result is never stale. Reads have no effects, so
// any refusal may be retried.

import { FEATURE_HI_HEAD_TRIM } from "@felix/wire";
import type {
  Message,
  OffsetForTimeMessage,
  StateGetMessage,
  StreamReadMessage,
  StreamRecord,
  StreamRecordsMessage,
} from "@felix/wire";
import { objectPath } from "../../auth/object_path.ts";
import { bodyBytes, MAX_PAGE_BYTES, offsetForTime, readPage } from "../../core/mod.ts";
import type { PageResult, ReadRecord, StreamShard } from "../../core/mod.ts";
import { LARGE_BYTES, SMALL_BYTES } from "../../memory/send_memory.ts";
import { confirmed } from "../confirmed.ts";
import type { BrokerContext } from "../context.ts";
import { LogIdentity } from "../log_identity.ts";
import { offersHigh } from "../negotiation.ts";
import type { ClientInfo } from "../negotiation.ts";
import type { LogCall } from "../request_types.ts";
import { findShard } from "./find_shard.ts";

export type ReadRequest = StreamReadMessage | OffsetForTimeMessage | StateGetMessage;

/** A backward read answers after this long, so that its client sees the progress of a search. */
const SEARCH_MS = 1000;
/** What a record adds to a response, besides its payload, key and headers. */
const RECORD_BYTES = 64;
/** A backward read of at most so many records is no search. */
const TAIL_RECORDS = 100;

/** The most payload bytes in the response. */
export function readBytes(request: ReadRequest): number {
  if (request.type === "state_get") return MAX_PAGE_BYTES;
  return request.type === "stream_read" ? maxBytesOf(request) : 0;
}

/**
 * Answers a request to a durable shard that is served here. The response is returned without a
 * promise if it needs neither the disk nor the followers.
 * @throws {StorageError} @throws {CommitUnknownError} another broker may lead the shard by now
 */
export function answerRead(
  request: ReadRequest,
  { context, shard, client }: Pick<LogCall, "context" | "shard" | "client">,
): Message | Promise<Message> {
  const reading = readUnconfirmed(context, shard, client, request);
  return shard.log?.isShared ? confirmed(shard, Promise.resolve(reading)) : reading;
}

function readUnconfirmed(
  context: BrokerContext,
  shard: StreamShard,
  client: ClientInfo,
  request: ReadRequest,
): Message | Promise<Message> {
  if (request.type !== "stream_read") return lookUp(shard, request);
  if (!isScan(shard, request)) return read(shard, request, client);
  const dueMs = context.nowMs() + SEARCH_MS;
  const isOverdue = (): boolean => context.nowMs() >= dueMs;
  return context.scans.run(async () => await read(shard, request, client, isOverdue));
}

/** A page that has been read. */
export interface SmallPage {
  readonly bytes: number;
  /** Settles once leadership is confirmed, which the next read need not wait for. */
  readonly response: Promise<Message>;
}

/**
 * The whole response to a read, if it is small (spec/operations.md §3.15). Otherwise `null`, also
 * for a read that is refused or fails: it must then be served like any other.
 */
export async function readSmallPage(
  context: BrokerContext,
  client: ClientInfo,
  request: StreamReadMessage,
): Promise<SmallPage | null> {
  const shard = findShard(context, client, "stream.read", request);
  if ("code" in shard || shard.log === null) return null;
  // A lower limit would not make a scan read less.
  const isLimited = !isScan(shard, request) && maxBytesOf(request) > SMALL_BYTES;
  const asked = isLimited ? { ...request, max_bytes: BigInt(SMALL_BYTES) } : request;
  const end = Math.min(Number(request.end ?? Infinity), shard.end);
  const reading = Promise.resolve(readUnconfirmed(context, shard, client, asked));
  const response = confirmed(shard, reading);
  // Nothing else handles the failure of a page that is not used.
  response.catch(() => {});
  const page = await reading.catch(() => null);
  if (page === null) return null;
  if (page.type !== "stream_records") return { bytes: 0, response };
  const isWhole = page.next_offset >= end || page.records.length === request.max_records;
  if (isLimited && !isWhole) return null;
  let bytes = 0;
  for (const { payload, block } of page.records) {
    bytes += RECORD_BYTES + payload.length + (block?.length ?? 0);
  }
  return bytes <= SMALL_BYTES ? { bytes, response } : null;
}

function isScan(shard: StreamShard, request: StreamReadMessage): boolean {
  return "subjects" in request || ("newest" in request && shortTailBytes(shard, request) === null);
}

/**
 * The size of the response to a read of a shard's last records, if those are in memory, few and
 * small; otherwise `null`.
 */
export function shortTailBytes(shard: StreamShard, request: StreamReadMessage): number | null {
  const { newest, subjects, end, max_records: count } = request;
  if (!newest || subjects || end !== undefined || count < 1 || count > TAIL_RECORDS) return null;
  const bytes = shard.newest(count)?.reduce((sum, batch) => sum + bodyBytes(batch), 0) ?? Infinity;
  return bytes < LARGE_BYTES ? bytes + count * RECORD_BYTES : null;
}

async function lookUp(
  shard: StreamShard,
  request: OffsetForTimeMessage | StateGetMessage,
): Promise<Message> {
  const { request_id } = request;
  if (request.type === "state_get") {
    const { value, version, asOf } = await shard.log!.stateOf(request.key, shard.tail);
    return {
      type: "state_value",
      value,
      ...(version === null ? {} : { version: BigInt(version) }),
      ...(asOf === null ? {} : { as_of: BigInt(asOf) }),
      request_id,
    };
  }
  const offset = await offsetForTime(shard, Number(request.at_micros));
  return {
    type: "offset_value",
    ...(offset === null ? {} : { offset: BigInt(offset) }),
    request_id,
  };
}

function read(
  shard: StreamShard,
  request: StreamReadMessage,
  client: ClientInfo,
  isOverdue?: () => boolean,
): Message | Promise<Message> {
  const { from, end, max_records, log_id, subjects, newest, request_id } = request;
  const identity = log_id === undefined ? undefined : LogIdentity.of(shard);
  const otherLog = identity?.refusal(log_id!, newest ? end : from, client.readsCodes);
  if (otherLog) return otherLog;
  const until = Math.min(end === undefined ? Infinity : Number(end), shard.end);
  const reading = readPage(shard, {
    from: Number(from),
    end: until,
    maxRecords: max_records || Infinity,
    maxBytes: maxBytesOf(request),
    withBlocks: request.with_blocks ?? false,
    subjects,
    isNewest: newest,
    isOverdue,
  });
  const respond = (result: PageResult): Message => {
    if (result.kind !== "page") return cursorError(result, shard, client);
    // Avoid object spreads, which would cost more than reading a short page.
    return {
      type: "stream_records",
      records: result.records.map(recordMessage),
      next_offset: BigInt(result.next),
      request_id,
      log_id: identity?.id,
      is_end: subjects || newest ? result.isEnd : undefined,
      end: newest ? BigInt(until) : undefined,
      shards: newest ? shard.stream.definition.shards : undefined,
    } as StreamRecordsMessage;
  };
  return reading instanceof Promise ? reading.then(respond) : respond(reading);
}

function maxBytesOf({ max_bytes }: StreamReadMessage): number {
  return max_bytes === 0n ? MAX_PAGE_BYTES : Math.min(Number(max_bytes), MAX_PAGE_BYTES);
}

/** The response to a start offset outside the shard's range. */
export function cursorError(
  { kind, requested, available }: Exclude<PageResult, { kind: "page" }>,
  { log, stream: { definition: { tenant, namespace, stream } } }: StreamShard,
  client: ClientInfo,
): Message {
  // A trim's headers have no subject, so a permission on subjects does not cover them.
  const headers = kind === "too_old" && offersHigh(client, FEATURE_HI_HEAD_TRIM) &&
    client.grants.allows("stream.read", `stream:${objectPath(tenant, namespace, stream)}`) &&
    log?.trimHeaders;
  return {
    type: "subscribe_cursor_error",
    reason: kind,
    requested: BigInt(requested),
    available: BigInt(available),
    ...(headers ? { trim_headers: headers } : {}),
  };
}

/** Avoids object spreads for usual records, since they would cost more than the encoding. */
function recordMessage(read: ReadRecord): StreamRecord {
  const { payload, publisher, block } = read;
  const offset = BigInt(read.offset);
  const timestamp_micros = BigInt(read.timestampMicros);
  const record = block
    ? { offset, payload, timestamp_micros, block }
    : { offset, payload, timestamp_micros };
  return publisher === null ? record : { ...record, publisher };
}
