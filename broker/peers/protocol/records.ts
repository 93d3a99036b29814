// Record batches sent between replicas (spec/replication.md §3.1). This is the replication hot
// path: payloads are copied once into the frame, decoded as views, and checksummed in one call
// because they are contiguous.

import { crc32, RecordKind, RecordRun } from "@felix/storage";
import type { Epoch } from "@felix/storage";
import type { ByteWriter } from "@felix/wire";
import type { BodyReader, ShardRef } from "./body_reader.ts";
import { writeBlob, writeLog, writeShard } from "./body_writer.ts";
import type { BodyCodec } from "./body_writer.ts";
import { Kind } from "./kinds.ts";
import type { LogName } from "./kinds.ts";
import { readMarks, writeMarks } from "./marks.ts";
import type { Publishers } from "./marks.ts";
import { beginPayloads, MAX_PAYLOADS } from "./payloads.ts";
import { malformed, ProtocolError } from "./protocol_error.ts";

/** Maximum entries of the log's generation history sent with a batch; the newest are sent. */
const MAX_LABELS = 512;

const NOTHING = new Uint8Array(0);
const NO_PUBLISHERS: Publishers = new Map();

/**
 * The layout of one message kind: which sections follow its payloads, and which log it is for
 * (`null` if the body names the log).
 */
interface Layout {
  readonly log: LogName | null;
  readonly hasMarks?: true;
  readonly hasLabels?: true;
  readonly hasTimes?: true;
  /** The message has each record's key and headers. Only such a message may hold trim records. */
  readonly hasExtensions?: true;
}

const LAYOUTS = {
  [Kind.replicateRecords]: { log: "stream" },
  [Kind.replicateCacheRecords]: { log: "cache" },
  [Kind.replicateGroupRecords]: { log: "group_cursors" },
  [Kind.replicateDeadLetterRecords]: { log: "group_dead_letters" },
  [Kind.replicateCounterRecords]: { log: "counters" },
  [Kind.replicateMarkedRecords]: { log: "stream", hasMarks: true },
  [Kind.replicateCommittedRecords]: { log: null, hasMarks: true },
  [Kind.replicateLabelledRecords]: { log: null, hasMarks: true, hasLabels: true },
  [Kind.replicateTimedRecords]: { log: null, hasMarks: true, hasLabels: true, hasTimes: true },
  [Kind.replicateExtendedRecords]: {
    log: null,
    hasMarks: true,
    hasLabels: true,
    hasTimes: true,
    hasExtensions: true,
  },
} satisfies Readonly<Record<number, Layout>>;

/** A batch of log records. This broker sends message kind 36 or 1005; other kinds omit fields. */
export interface ReplicateRecords {
  readonly kind: keyof typeof LAYOUTS;
  readonly shard: ShardRef;
  readonly log: LogName;
  /** Offset of the first record. */
  readonly first: number;
  readonly records: RecordRun;
  /** Absent if the sender did not record publishers. */
  readonly publishers?: Publishers;
  /** One past the last record known to be committed; `null` if not sent. */
  readonly commit: number | null;
  /** The generations that wrote the records, oldest first. */
  readonly epochs: readonly Epoch[];
}

const records: BodyCodec<ReplicateRecords> = {
  read(body, kind) {
    const layout: Layout = LAYOUTS[kind as ReplicateRecords["kind"]];
    const shard = body.shard();
    const first = body.u64();
    const checksum = body.u64();
    const count = body.count(MAX_PAYLOADS, 4);
    const { at } = body;
    for (let left = count; left > 0; left--) body.skip(body.u32());
    const payloads = body.bytes.subarray(at, body.at);
    let sum = crc32(body.bytes, at, body.at);
    const marksAt = body.at;
    const marks = layout.hasMarks ? readMarks(body, count) : null;
    const isMarked = marks !== null && (marks.kinds !== null || marks.publishers.size > 0);
    if (isMarked) sum = crc32(body.bytes, marksAt, body.at, sum);
    const log = layout.log ?? body.log();
    const commit = layout.log === null ? readCommit(body, layout) : null;
    const epochs = layout.hasLabels ? readLabels(body) : [];
    const times = layout.hasTimes ? readTimes(body, count) : null;
    const extensionsAt = body.at;
    const extensions = layout.hasExtensions ? readExtensions(body, count) : null;
    if (layout.hasExtensions) sum = crc32(body.bytes, extensionsAt, body.at, sum);
    else if (marks?.kinds?.includes(RecordKind.trim)) {
      throw malformed(`message kind ${kind} cannot carry a trim`);
    }
    if (sum !== checksum) {
      throw new ProtocolError("checksum", "record checksum mismatch");
    }
    return {
      kind: kind as ReplicateRecords["kind"],
      shard,
      log,
      first,
      records: new RecordRun(count, payloads, times, marks?.kinds, marks?.tags, extensions),
      ...(marks === null || marks.publishers.size === 0 ? {} : { publishers: marks.publishers }),
      commit,
      epochs,
    };
  },
  write(out, { kind, shard, log, first, records, publishers = NO_PUBLISHERS, commit, epochs }) {
    const layout: Layout = LAYOUTS[kind];
    const { length: count, bodyBytes, pieces, kinds, tags, times } = records;
    writeShard(out, shard);
    out.u64n(first);
    out.u32(0);
    const checksumAt = out.length;
    out.u32(0);
    beginPayloads(out, count, bodyBytes + (layout.hasTimes ? 9 : 1) * count);
    const start = out.length;
    for (const piece of pieces) out.bytes(piece);
    let sum = crc32(out.buffer, start, out.length);
    const marksAt = out.length;
    const isMarked = layout.hasMarks && writeMarks(out, count, { kinds, tags, publishers });
    if (isMarked) sum = crc32(out.buffer, marksAt, out.length, sum);
    if (layout.log === null) {
      writeLog(out, log);
      if (layout.hasLabels) out.u8(commit === null ? 0 : 1);
      out.u64n(commit ?? 0);
    }
    if (layout.hasLabels) writeLabels(out, epochs);
    if (layout.hasTimes) writeTimes(out, count, times);
    if (layout.hasExtensions) {
      const extensionsAt = out.length;
      for (let at = 0; at < count; at++) writeBlob(out, records.extensions?.[at] ?? NOTHING);
      sum = crc32(out.buffer, extensionsAt, out.length, sum);
    }
    out.u32At(checksumAt, sum);
  },
};

function readExtensions(body: BodyReader, count: number): RecordRun["extensions"] {
  const extensions: (Uint8Array | null)[] = [];
  for (let left = count; left > 0; left--) {
    const extension = body.blob();
    extensions.push(extension.length === 0 ? null : extension);
  }
  return extensions.some((extension) => extension !== null) ? extensions : null;
}

function readTimes(body: BodyReader, count: number): Float64Array {
  const times = new Float64Array(count);
  for (let at = 0; at < count; at++) times[at] = body.u64();
  return times;
}

function writeTimes(out: ByteWriter, count: number, times: Float64Array | null): void {
  out.ensure(8 * count);
  const view = new DataView(out.buffer.buffer, out.length, 8 * count);
  for (let at = 0; at < count; at++) {
    const time = times === null ? 0 : times[at]!;
    view.setUint32(8 * at, time / 2 ** 32);
    view.setUint32(8 * at + 4, time);
  }
  out.length += 8 * count;
}

function readCommit(body: BodyReader, { hasLabels }: Layout): number | null {
  const isKnown = !hasLabels || body.flag();
  const commit = body.u64();
  if (isKnown) return commit;
  if (commit !== 0) throw malformed("a commit offset is set but flagged as absent");
  return null;
}

function readLabels(body: BodyReader): Epoch[] {
  const epochs: Epoch[] = [];
  for (let left = body.count(MAX_LABELS, 16); left > 0; left--) {
    const epoch = { generation: body.u64(), start: body.u64() };
    const before = epochs.at(-1);
    if (before !== undefined && before.generation >= epoch.generation) {
      throw malformed("generations are out of order");
    }
    epochs.push(epoch);
  }
  return epochs;
}

function writeLabels(out: ByteWriter, epochs: readonly Epoch[]): void {
  const newest = epochs.slice(-MAX_LABELS);
  out.u32(newest.length);
  for (const { generation, start } of newest) {
    out.u64n(generation);
    out.u64n(start);
  }
}

export const RECORDS: readonly (readonly [Kind, BodyCodec<ReplicateRecords>])[] = Object.keys(
  LAYOUTS,
).map((kind) => [Number(kind) as Kind, records]);
