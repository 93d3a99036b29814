// Turns a page of the source into the copies for one shard of the target (spec/mirror.md §2). Pure.
// Payloads are passed on as they are, and all keys and headers are written into one buffer.

import {
  ByteWriter,
  decodeRecordBlock,
  JOB_STAMP_HEADER,
  RESERVED_HEADER_PREFIX,
  shardForKey,
} from "@felix/wire";
import type { RecordBlock, RecordHeader } from "@felix/wire";
import { KAFKA_STAMP, writeRecordBlock } from "@felix/wire/internal";
import { fromUtf8 } from "@felix/client/internal";
import type { Batch, Page } from "./cluster.ts";
import { ORIGIN_HEADER, type Original, originIn, originText } from "./origin.ts";
import type { Definition } from "./state.ts";
import { type MirrorStoppedError, STOPS } from "./stop.ts";

/** In the first byte of a job's stamp: the kind that marks a published id (spec/jobs.md §2). */
const PUBLISHED_KIND = 3;
const KIND_MASK = 0x7f;
const DOT = 0x2e;
/** The usual size of a block that has only the origin header. */
const BLOCK_BYTES = 80;
const NO_BLOCK: RecordBlock = { headers: [] };
const EMPTY_ORIGIN: RecordHeader = { name: ORIGIN_HEADER, value: new Uint8Array(0) };

/** Where copies are written. */
export interface Destination {
  readonly definition: Definition;
  readonly shard: number;
  /** The offset of the first copy. */
  readonly offset: number;
  /** Whether the target has `LogAppendTime`. */
  readonly hasAppendTime: boolean;
}

/** The copies of a page's records, up to the first record that cannot be copied. */
export interface Copies extends Batch {
  /** The offset of the source after the records that were copied or left out. */
  readonly next: number;
  /** The last of those records. */
  readonly last: Original | null;
  /** Why the record at `next` cannot be copied. */
  readonly stop: MirrorStoppedError | null;
}

export function copiesOf({ records, logId, next }: Page, to: Destination): Copies {
  const without = to.definition.without.map((filter) => filter.split("."));
  const out = new ByteWriter(BLOCK_BYTES * records.length);
  const payloads: Uint8Array[] = [];
  const ends: number[] = [];
  let last: Original | null = null;
  let stop: MirrorStoppedError | null = null;
  for (const record of records) {
    const offset = Number(record.offset);
    const { key, headers } = record.block ? decodeRecordBlock(record.block) : NO_BLOCK;
    const shard = isLeftOut(key, without) ? "none" : shardOf(key, headers, to);
    if (shard === "job" || shard === "otherKey") {
      stop = STOPS[shard](offset);
      next = offset;
      break;
    }
    const origin = { offset, micros: Number(record.timestamp_micros), logId };
    last = origin;
    if (shard !== to.shard) continue;
    writeRecordBlock(out, key, copiedHeaders(headers, origin, to.hasAppendTime));
    // The origin header is last, so its value can be written in place.
    const start = out.length;
    out.u32At(start - 4, out.utf8(originText(origin, to.offset + payloads.length)));
    payloads.push(record.payload);
    ends.push(out.length);
  }
  const blocks = ends.map((end, index) => out.buffer.subarray(ends[index - 1] ?? 0, end));
  return { payloads, blocks, next, last, stop };
}

function isLeftOut(key: Uint8Array | undefined, filters: readonly string[][]): boolean {
  if (key === undefined || filters.length === 0) return false;
  const tokens = fromUtf8(key).split(".");
  return filters.some((filter) => {
    const isOpen = filter.at(-1) === ">";
    if (isOpen ? tokens.length < filter.length : tokens.length !== filter.length) return false;
    return filter.every((part, at) => part === ">" || part === "*" || part === tokens[at]);
  });
}

/** The shard of the target that a record belongs in, or why it cannot be copied. */
function shardOf(
  key: Uint8Array | undefined,
  [first]: readonly RecordHeader[],
  { definition: { shards, sourceShards, keyToken }, shard }: Destination,
): number | "job" | "otherKey" {
  const isStamped = first?.name === JOB_STAMP_HEADER;
  if (isStamped && ((first.value[0] ?? 0) & KIND_MASK) !== PUBLISHED_KIND) return "job";
  if (shards === sourceShards) return shard;
  const routingKey = key === undefined ? null : tokenOf(key, keyToken);
  if (shardForKey(routingKey, sourceShards) !== shard % sourceShards) return "otherKey";
  return shardForKey(routingKey, shards);
}

/** The token of a subject with this number, from 1; the whole subject if it has no such token. */
function tokenOf(subject: Uint8Array, wanted: number): Uint8Array {
  let start = 0;
  for (let number = 1; number <= wanted; number++) {
    const dot = subject.indexOf(DOT, start);
    if (number === wanted) return subject.subarray(start, dot < 0 ? subject.length : dot);
    if (dot < 0) break;
    start = dot + 1;
  }
  return subject;
}

/** The headers of a copy. The last is the origin header, still without its value. */
function copiedHeaders(
  headers: readonly RecordHeader[],
  original: Original,
  hasAppendTime: boolean,
): RecordHeader[] {
  // Rule 11: the other reserved headers refer to the source's journal, and are dropped.
  const copied = headers.filter(({ name }) => !name.startsWith(RESERVED_HEADER_PREFIX));
  // Rule 3: a second hop replaces the header. One that an application forwarded is its data.
  if (originIn(copied.at(-1), original.offset) !== null) copied.pop();
  copied.push(EMPTY_ORIGIN);
  const [first] = headers;
  if (first?.name !== KAFKA_STAMP.name) return copied;
  const value = copiedStamp(first.value, copied.length, original.micros, hasAppendTime);
  return [{ name: KAFKA_STAMP.name, value }, ...copied];
}

/** A Kafka record's stamp as a producer would have caused it in the target (rule 11). */
function copiedStamp(
  stamp: Uint8Array,
  headerCount: number,
  micros: number,
  hasAppendTime: boolean,
): Uint8Array {
  // The bitmap of null headers has a bit for the origin header too.
  const bitmapBytes = stamp.length > KAFKA_STAMP.bytes ? Math.ceil(headerCount / 8) : 0;
  const copy = new Uint8Array(KAFKA_STAMP.bytes + bitmapBytes);
  copy.set(stamp.subarray(0, copy.length));
  const flags = stamp[0] ?? 0;
  copy[0] = (flags & KAFKA_STAMP.nullValue) | (hasAppendTime ? KAFKA_STAMP.appendTime : 0);
  if ((flags & KAFKA_STAMP.appendTime) !== 0) {
    // Consumers of the source saw the original's append time, and the copy has another.
    new DataView(copy.buffer).setBigInt64(1, BigInt(Math.floor(micros / 1000)));
  }
  return copy;
}
