// The marks section, which follows the payloads and gives each record's kind (spec/replication.md
// §3.1). The common case of no marks takes a fast path without per-record decoding.

import { RecordKind } from "@felix/storage";
import type { BatchTag, RecordRun } from "@felix/storage";
import type { ByteWriter } from "@felix/wire";
import type { BodyReader } from "./body_reader.ts";
import { malformed } from "./protocol_error.ts";

/** Publishers by record index, if the sender recorded them; this implementation never does. */
export type Publishers = ReadonlyMap<number, Uint8Array>;

/** The decoded marks section of a batch: record kinds, producer tags and publishers. */
export interface Marks extends Pick<RecordRun, "kinds" | "tags"> {
  readonly publishers: Publishers;
}

/** The wire code, an index into `KINDS`, of the record kind that starts a producer's batch. */
const OPENS = 1;
/** The code of most marked records, which is not worth a search. */
const CONTINUES = 2;
const HAS_PUBLISHER = 0x80;
const KINDS = [
  RecordKind.plain,
  RecordKind.batchStart,
  RecordKind.batchContinuation,
  RecordKind.generationStart,
  RecordKind.commit,
  undefined, // Reserved by another implementation.
  RecordKind.trim,
];
const NO_PUBLISHERS: Publishers = new Map();
const NO_MARKS: Marks = { kinds: null, tags: [], publishers: NO_PUBLISHERS };

/** Reads the kinds of `count` records; if all are plain, `kinds` is `null`, `publishers` empty. */
export function readMarks(body: BodyReader, count: number): Marks {
  const { at, bytes } = body;
  let zeros = 0;
  while (zeros < count && bytes[at + zeros] === 0) zeros++;
  if (zeros === count) {
    body.skip(count);
    return NO_MARKS;
  }
  const kinds: RecordKind[] = [];
  const tags: BatchTag[] = [];
  const publishers = new Map<number, Uint8Array>();
  for (let record = 0; record < count; record++) {
    const mark = body.u8();
    const kind = KINDS[mark & ~HAS_PUBLISHER];
    if (kind === undefined) throw malformed(`unknown record mark ${mark}`);
    kinds.push(kind);
    if (kind === RecordKind.batchStart) {
      tags.push({ producerId: body.u64Big(), sequence: body.u64Big(), length: body.u32() });
    }
    if (mark & HAS_PUBLISHER) publishers.set(record, body.raw(body.u8()));
  }
  const isPlain = kinds.every((kind) => kind === RecordKind.plain);
  return { kinds: isPlain ? null : kinds, tags, publishers };
}

/** Writes the kinds (marks) of `count` records; returns whether any is not a plain record. */
export function writeMarks(
  out: ByteWriter,
  count: number,
  { kinds, tags, publishers }: Marks,
): boolean {
  out.ensure(count);
  if (kinds === null && publishers.size === 0) {
    out.buffer.fill(0, out.length, out.length + count);
    out.length += count;
    return false;
  }
  let opened = 0;
  for (let record = 0; record < count; record++) {
    const kind = kinds?.[record] ?? RecordKind.plain;
    const mark = kind === RecordKind.batchContinuation ? CONTINUES : KINDS.indexOf(kind);
    const publisher = publishers.size === 0 ? undefined : publishers.get(record);
    out.u8(publisher === undefined ? mark : mark | HAS_PUBLISHER);
    if (mark === OPENS) {
      const tag = tags[opened++]!;
      out.u64(tag.producerId);
      out.u64(tag.sequence);
      out.u32(tag.length);
    }
    if (publisher !== undefined) {
      out.u8(publisher.length);
      out.bytes(publisher);
    }
  }
  return true;
}
