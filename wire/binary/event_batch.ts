// Event batches, broker to client (spec/wire.md §5.6). A broker usually has the records in place
// already and only writes the header in front of them (`writeEventHeader`).

import {
  blocksToWrite,
  checkExtensionWord,
  EXTENSION_WORD_BYTES,
  splitRecords,
} from "./block_layout.ts";
import type { ByteWriter } from "../byte_writer.ts";
import {
  EXTENSION_RECORD_HEADERS,
  FLAG_BINARY_EVENT_BATCH,
  FLAG_BINARY_EVENT_BATCH_SHARED,
  FLAG_EVENT_BATCH_OFFSETS,
  FLAG_EVENT_BATCH_PUBLISHER,
  FLAG_EVENT_BATCH_SKIPPED,
  FLAG_EVENT_BATCH_TIMESTAMPS,
  FLAG_EXTENDED,
} from "../flags.ts";
import { abandonFrame, beginFrame, endFrame, HEADER_BYTES, MAGIC, VERSION } from "../frame.ts";
import { recordViews } from "./publish.ts";
import { WireError } from "../wire_error.ts";

const SERVED_FLAGS = FLAG_BINARY_EVENT_BATCH | FLAG_BINARY_EVENT_BATCH_SHARED |
  FLAG_EVENT_BATCH_OFFSETS | FLAG_EVENT_BATCH_SKIPPED | FLAG_EVENT_BATCH_PUBLISHER |
  FLAG_EVENT_BATCH_TIMESTAMPS | FLAG_EXTENDED;

/** Maximum bytes that `writeEventHeader` needs in front of the records in their buffer. */
export const EVENT_HEADROOM_BYTES = 24;

/** A batch of events to encode. */
export interface EventBatchInput {
  /** The events. */
  readonly payloads: readonly Uint8Array[];
  /** Offset of the first event. */
  readonly baseOffset?: bigint;
  /** Number of offsets just below `baseOffset` that hold no event; omitted if 0. */
  readonly skippedBefore?: bigint;
  /** The byte that says why. Set it exactly if `EXTENSION_PUBLISH_SHARD` was negotiated. */
  readonly skipReason?: number;
  /** Publishing principal, at most 255 bytes. */
  readonly publisher?: string;
  /** Append time of every event, microseconds since the Unix epoch. */
  readonly timestamps?: readonly bigint[];
  /** One `encodeRecordBlock` result per payload. If all are empty, a plain frame is written. */
  readonly blocks?: readonly Uint8Array[] | undefined;
  /** If set, encodes the older, per-subscription frame with this id instead of a shared batch. */
  readonly subscriptionId?: bigint;
}

/** The header fields of an event batch. */
export interface EventBatchHead {
  /** The subscription id, in the older frame form that names one. */
  readonly subscriptionId?: bigint;
  /** Offset of the first event; event i lies at `baseOffset + i`. */
  readonly baseOffset?: bigint;
  /** Number of offsets just below `baseOffset` that hold no event. */
  readonly skippedBefore: bigint;
  /** Why they hold none, if sent: 0 removed, 1 lost in a recovery, 2 skipped by one. */
  readonly skipReason?: number;
  /** Publishing principal. */
  readonly publisher?: string;
  /** Events in the batch. */
  readonly count: number;
}

/** A decoded event batch; payloads are views of the frame. */
export interface EventBatch extends EventBatchHead {
  /** The events, as views. */
  readonly payloads: Uint8Array[];
  /** Append time of every event, microseconds since the Unix epoch. */
  readonly timestamps?: bigint[];
  /** Each event's key-and-headers block, possibly empty; absent if no event has one. */
  readonly blocks?: Uint8Array[];
}

/** A validated event batch whose events are still in one buffer. */
export interface EventRecords extends EventBatchHead {
  /** The events back to back, each after a prefix of `prefixBytes` that ends in its u32 length. */
  readonly records: Uint8Array;
  /** Size of each event's prefix: 4 (its length), or 12 (its append time and length). */
  readonly prefixBytes: 4 | 12;
  /** Total payload size, excluding prefixes. */
  readonly payloadBytes: number;
  /** The events' key-and-headers blocks, each after its u32 length; absent if no event has one. */
  readonly blocks?: Uint8Array;
}

/**
 * Appends one event batch.
 * @throws {RangeError} skipped offsets without a base offset, a publisher over 255 bytes, or
 * timestamps or blocks that are not one per payload
 */
export function encodeEventBatch(out: ByteWriter, batch: EventBatchInput): void {
  const { payloads, baseOffset, publisher, timestamps, subscriptionId } = batch;
  const skipped = batch.skippedBefore ?? 0n;
  if (skipped > 0n && baseOffset === undefined) throw new RangeError("skipped without an offset");
  if (timestamps !== undefined && timestamps.length !== payloads.length) {
    throw new RangeError("one timestamp per payload");
  }
  const blocks = blocksToWrite(batch.blocks, payloads.length);
  const start = beginFrame(
    out,
    (subscriptionId === undefined ? FLAG_BINARY_EVENT_BATCH_SHARED : FLAG_BINARY_EVENT_BATCH) |
      (baseOffset === undefined ? 0 : FLAG_EVENT_BATCH_OFFSETS) |
      (skipped === 0n ? 0 : FLAG_EVENT_BATCH_SKIPPED) |
      (publisher === undefined ? 0 : FLAG_EVENT_BATCH_PUBLISHER) |
      (timestamps === undefined ? 0 : FLAG_EVENT_BATCH_TIMESTAMPS) |
      (blocks === undefined ? 0 : FLAG_EXTENDED),
  );
  if (blocks !== undefined) out.u32(EXTENSION_RECORD_HEADERS);
  if (subscriptionId !== undefined) out.u64(subscriptionId);
  if (baseOffset !== undefined) out.u64(baseOffset);
  if (skipped > 0n) out.u64(skipped);
  if (skipped > 0n && batch.skipReason !== undefined) out.u8(batch.skipReason);
  if (publisher !== undefined) {
    const at = out.length;
    out.u8(0);
    const bytes = out.utf8(publisher);
    if (bytes > 0xff) {
      abandonFrame(out, start);
      throw new RangeError("a publisher is longer than 255 bytes");
    }
    out.buffer[at] = bytes;
  }
  out.u32(payloads.length);
  for (let index = 0; index < payloads.length; index++) {
    const payload = payloads[index]!;
    if (timestamps !== undefined) out.u64(timestamps[index]!);
    if (blocks !== undefined) {
      out.u32(blocks[index]!.length);
      out.bytes(blocks[index]!);
    }
    out.u32(payload.length);
    out.bytes(payload);
  }
  endFrame(out, start);
}

/**
 * Writes the header of a shared event batch directly before the `bodyBytes` of records at
 * `bodyStart` (each a u32 length and its payload, as in a publish). Returns the frame's start; it
 * ends where the body does.
 */
export function writeEventHeader(
  buffer: Uint8Array,
  bodyStart: number,
  bodyBytes: number,
  count: number,
  baseOffset?: number,
): number {
  const prefixBytes = baseOffset === undefined ? 4 : 12;
  const start = bodyStart - prefixBytes - HEADER_BYTES;
  const offsets = baseOffset === undefined ? 0 : FLAG_EVENT_BATCH_OFFSETS;
  write32(buffer, start, MAGIC);
  write32(buffer, start + 4, (VERSION << 16) | FLAG_BINARY_EVENT_BATCH_SHARED | offsets);
  write32(buffer, start + 8, prefixBytes + bodyBytes);
  if (baseOffset !== undefined) {
    write32(buffer, start + 12, Math.floor(baseOffset / 0x1_0000_0000));
    write32(buffer, start + 16, baseOffset >>> 0);
  }
  write32(buffer, bodyStart - 4, count);
  return start;
}

/**
 * Decodes an event batch and checks every length, without splitting it into events. Only the events
 * of an extended frame are copied, into the plain layout, in memory from `allocate` if it is given.
 * `hasSkipReason`: a byte follows a count of skipped offsets, which no flag announces.
 * @throws {WireError} `incomplete`, `malformed`, `unknown_flags` (skipped without an offset)
 */
export function decodeEventRecords(
  flags: number,
  payload: Uint8Array,
  allocate?: (bytes: number) => Uint8Array,
  hasSkipReason = false,
): EventRecords {
  const has = (flag: number): boolean => (flags & flag) !== 0;
  const legacy = has(FLAG_BINARY_EVENT_BATCH);
  if (legacy === has(FLAG_BINARY_EVENT_BATCH_SHARED) || has(~SERVED_FLAGS)) {
    throw new WireError("malformed", "not an event batch");
  }
  if (has(FLAG_EVENT_BATCH_SKIPPED) && !has(FLAG_EVENT_BATCH_OFFSETS)) {
    throw new WireError("unknown_flags", "skipped offsets without a base offset");
  }
  const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength);
  const extended = has(FLAG_EXTENDED);
  if (extended) checkExtensionWord(payload);
  let at = extended ? EXTENSION_WORD_BYTES : 0;
  const take = (bytes: number): number => {
    const from = at;
    at += bytes;
    if (at > payload.length) throw new WireError("incomplete", "the batch is truncated");
    return from;
  };
  const subscriptionId = legacy ? view.getBigUint64(take(8)) : undefined;
  const baseOffset = has(FLAG_EVENT_BATCH_OFFSETS) ? view.getBigUint64(take(8)) : undefined;
  const skippedBefore = has(FLAG_EVENT_BATCH_SKIPPED) ? view.getBigUint64(take(8)) : 0n;
  const isExplained = hasSkipReason && has(FLAG_EVENT_BATCH_SKIPPED);
  const skipReason = isExplained ? view.getUint8(take(1)) : undefined;
  let publisher: string | undefined;
  if (has(FLAG_EVENT_BATCH_PUBLISHER)) {
    const length = view.getUint8(take(1));
    const from = take(length);
    publisher = decodePublisher(payload.subarray(from, from + length));
  }
  const count = view.getUint32(take(4));
  if (count > (payload.length - at) / 4) {
    throw new WireError("incomplete", "more events than bytes");
  }
  const timed = has(FLAG_EVENT_BATCH_TIMESTAMPS);
  const prefixBytes = timed ? 12 : 4;
  const apart = extended ? splitRecords(payload, at, count, timed ? 8 : 0, allocate) : undefined;
  const records = apart?.records ?? payload.subarray(at, endOfEvents(view, at, count, prefixBytes));
  const payloadBytes = records.length - count * prefixBytes;
  // Assign the optional members, because spreading them costs more than decoding a small batch.
  const batch: { -readonly [Name in keyof EventRecords]: EventRecords[Name] } = {
    skippedBefore,
    count,
    records,
    prefixBytes,
    payloadBytes,
  };
  if (subscriptionId !== undefined) batch.subscriptionId = subscriptionId;
  if (baseOffset !== undefined) batch.baseOffset = baseOffset;
  if (skipReason !== undefined) batch.skipReason = skipReason;
  if (publisher !== undefined) batch.publisher = publisher;
  if (apart?.blocks) batch.blocks = apart.blocks;
  return batch;
}

function endOfEvents(view: DataView, at: number, count: number, prefixBytes: number): number {
  const { byteLength } = view;
  for (let left = count; left > 0; left--) {
    at += prefixBytes;
    if (at > byteLength) throw new WireError("incomplete", "the batch is truncated");
    at += view.getUint32(at - 4);
  }
  if (at > byteLength) throw new WireError("incomplete", "the batch is truncated");
  return at;
}

/**
 * Decodes an event batch, with or without a subscription id. Pass `hasSkipReason` exactly if
 * `EXTENSION_PUBLISH_SHARD` was negotiated.
 * @throws {WireError} `incomplete`, `malformed`, `unknown_flags` (skipped without an offset)
 */
export function decodeEventBatch(
  flags: number,
  payload: Uint8Array,
  hasSkipReason = false,
): EventBatch {
  const decoded = decodeEventRecords(flags, payload, undefined, hasSkipReason);
  const { records, blocks, prefixBytes, payloadBytes: _, ...batch } = decoded;
  const view = new DataView(records.buffer, records.byteOffset, records.byteLength);
  const payloads: Uint8Array[] = [];
  const timestamps: bigint[] = [];
  for (let at = 0; at < records.length;) {
    if (prefixBytes === 12) timestamps.push(view.getBigUint64(at));
    const from = at + prefixBytes;
    at = from + view.getUint32(from - 4);
    payloads.push(records.subarray(from, at));
  }
  return {
    ...batch,
    payloads,
    ...(prefixBytes === 12 ? { timestamps } : {}),
    ...(blocks === undefined ? {} : { blocks: recordViews(blocks, batch.count) }),
  };
}

const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function decodePublisher(bytes: Uint8Array): string {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    throw new WireError("malformed", "the publisher is not UTF-8");
  }
}

function write32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}
