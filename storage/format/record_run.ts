// A batch of consecutive records to append (a run), from a publisher or another log. It is stored
// as one buffer of length-prefixed payloads (the body) plus a few arrays, instead of one object per
// record, and holds everything that a log stores about the records except their offsets.

import {
  BODY_PREFIX_BYTES,
  bodyOf,
  bodySize,
  encodeRecordHeader,
  EXTENDED,
  EXTENDED_VERSION,
  extensionSize,
  finishRecord,
  RECORD_HEADER_BYTES,
  RecordKind,
  TAG_BYTES,
  versionFor,
  writeExtension,
  writeTag,
} from "./record.ts";
import type { BatchTag, NewRecord } from "./record.ts";

/** The per-record attributes of a `RecordRun`, other than payloads and timestamps. */
export type RecordColumns = Pick<RecordRun, "kinds" | "tags" | "extensions">;

/** A batch of consecutive records that have no offsets assigned. */
export class RecordRun implements Iterable<NewRecord> {
  /** The length-prefixed payloads, split at record boundaries so that `join` need not copy them. */
  readonly pieces: readonly Uint8Array[];
  /** Total size of the payloads and their length prefixes. */
  readonly bodyBytes: number;
  /** The part of `size` taken by the records' keys, headers and publishers. */
  readonly extensionBytes: number;
  #body: Uint8Array | null;

  constructor(
    readonly length: number,
    body: Uint8Array | readonly Uint8Array[],
    /** Append time of each record in Unix microseconds; `null` if not given. */
    readonly times: Float64Array | null = null,
    /** Kind of each record; `null` if all are plain. */
    readonly kinds: readonly RecordKind[] | null = null,
    /** Producer id, sequence and length of each producer batch that starts here, in order. */
    readonly tags: readonly BatchTag[] = [],
    /** Each record's encoded key, headers and publisher; `null` if no record has any. */
    readonly extensions: readonly (Uint8Array | null)[] | null = null,
  ) {
    this.pieces = body instanceof Uint8Array ? [body] : body;
    this.bodyBytes = this.pieces.reduce((sum, { length }) => sum + length, 0);
    this.extensionBytes = extensions?.reduce((sum, each) => sum + extensionSize(each), 0) ?? 0;
    this.#body = this.pieces.length === 1 ? this.pieces[0]! : null;
  }

  /** Each record's big-endian u32 length and payload, back to back. */
  get body(): Uint8Array {
    if (this.#body !== null) return this.#body;
    const body = new Uint8Array(this.bodyBytes);
    let at = 0;
    for (const piece of this.pieces) {
      body.set(piece, at);
      at += piece.length;
    }
    this.#body = body;
    return this.#body;
  }

  /** Builds a run. `nowMicros`, if given, is the timestamp for records that have none. */
  static of(records: readonly NewRecord[], nowMicros?: number): RecordRun {
    const body = bodyOf(records.map(({ payload }) => payload));
    const isTimed = nowMicros !== undefined ||
      records.some(({ timestampMicros }) => timestampMicros !== undefined);
    const times = isTimed ? new Float64Array(records.length) : null;
    for (let at = 0; times !== null && at < times.length; at++) {
      times[at] = records[at]!.timestampMicros ?? nowMicros ?? 0;
    }
    const kinds = records.map(({ kind, tag }) =>
      tag === undefined ? kind ?? RecordKind.plain : RecordKind.batchStart
    );
    return new RecordRun(
      records.length,
      body,
      times,
      kinds.some((kind) => kind !== RecordKind.plain) ? kinds : null,
      records.flatMap(({ tag }) => tag ?? []),
      unlessNone(records.map(({ extension }) => extension ?? null)),
    );
  }

  /** Concatenates runs. Either all or none of them must have timestamps. */
  static join(runs: readonly RecordRun[]): RecordRun {
    if (runs.length === 1) return runs[0]!;
    const times = new Float64Array(runs.reduce((sum, { length }) => sum + length, 0));
    const pieces: Uint8Array[] = [];
    let count = 0;
    for (const run of runs) {
      for (const piece of run.pieces) pieces.push(piece);
      if (run.times !== null) times.set(run.times, count);
      count += run.length;
    }
    const extensionsOf = ({ extensions, length }: RecordRun) =>
      extensions ?? new Array<null>(length).fill(null);
    const kindsOf = ({ kinds, length }: RecordRun) =>
      kinds ?? new Array<RecordKind>(length).fill(RecordKind.plain);
    return new RecordRun(
      count,
      pieces,
      runs.every((run) => run.times === null) ? null : times,
      runs.every(({ kinds }) => kinds === null) ? null : concat(runs.map(kindsOf)),
      runs.flatMap(({ tags }) => tags),
      runs.every(({ extensions }) => extensions === null) ? null : concat(runs.map(extensionsOf)),
    );
  }

  /** Size of the records in a segment, in bytes. */
  get size(): number {
    return bodySize(this.bodyBytes, this.length) + TAG_BYTES * this.tags.length +
      this.extensionBytes;
  }

  /** Oldest segment version that can hold these records. */
  get version(): number {
    if (this.extensions !== null) return EXTENDED_VERSION;
    let version = versionFor(RecordKind.plain);
    const kinds = this.kinds ?? [];
    for (let at = 0; at < kinds.length; at++) {
      if (at === 0 || kinds[at] !== kinds[at - 1]) {
        version = Math.max(version, versionFor(kinds[at]!));
      }
    }
    return version;
  }

  /** Each record, with its payload as a view. */
  *[Symbol.iterator](): Generator<NewRecord, void, void> {
    const { body, times, kinds, tags } = this;
    const view = new DataView(body.buffer, body.byteOffset, body.length);
    let at = 0;
    let opened = 0;
    for (let index = 0; index < this.length; index++) {
      const start = at + BODY_PREFIX_BYTES;
      at = start + view.getUint32(at);
      const kind = kinds?.[index] ?? RecordKind.plain;
      const extension = this.extensions?.[index] ?? null;
      yield {
        payload: body.subarray(start, at),
        ...(kind === RecordKind.batchStart ? { tag: tags[opened++]! } : { kind }),
        ...(times === null ? {} : { timestampMicros: times[index]! }),
        ...(extension === null ? {} : { extension }),
      };
    }
  }

  /** A `RecordRun` with these records except the first `count`. */
  without(count: number): RecordRun {
    if (count === 0) return this;
    const { body, times, kinds, tags } = this;
    const view = new DataView(body.buffer, body.byteOffset, body.length);
    let at = 0;
    for (let left = count; left > 0; left--) at += BODY_PREFIX_BYTES + view.getUint32(at);
    const opened = kinds?.slice(0, count).filter((kind) => kind === RecordKind.batchStart).length;
    return new RecordRun(
      this.length - count,
      body.subarray(at),
      times?.subarray(count) ?? null,
      kinds?.slice(count) ?? null,
      tags.slice(opened ?? 0),
      unlessNone(this.extensions?.slice(count) ?? []),
    );
  }

  /**
   * Encodes the records at the start of `bytes`, which must be large enough, with offsets from
   * `first`; `view` covers the same bytes. Records without a timestamp get `nowMicros`. Returns the
   * last timestamp.
   */
  encode(bytes: Uint8Array, view: DataView, first: number, nowMicros: number): number {
    const { body, times, kinds, tags, extensions } = this;
    const lengths = new DataView(body.buffer, body.byteOffset, body.length);
    let from = 0;
    let at = 0;
    let opened = 0;
    let time = nowMicros;
    for (let index = 0; index < this.length; index++) {
      const length = lengths.getUint32(from);
      const payload = body.subarray(from += BODY_PREFIX_BYTES, from += length);
      const kind = kinds === null ? RecordKind.plain : kinds[index]!;
      if (times !== null) time = times[index]!;
      const extension = extensions === null ? null : extensions[index]!;
      const content = extension === null ? length : (length + extensionSize(extension)) | EXTENDED;
      const word = (content | kind) >>> 0;
      const headerSum = encodeRecordHeader(bytes, view, at, word, first + index, time);
      let end = at + RECORD_HEADER_BYTES;
      if (kind === RecordKind.batchStart) {
        writeTag(view, end, tags[opened++]!);
        end += TAG_BYTES;
      }
      if (extension !== null) end = writeExtension(bytes, view, end, extension);
      at = finishRecord(bytes, view, at, end, payload, headerSum);
    }
    return time;
  }
}

/** Concatenates arrays. Many times faster than `flat` for long arrays. */
function concat<Item>(arrays: readonly (readonly Item[])[]): Item[] {
  const all: Item[] = [];
  for (const array of arrays) for (const item of array) all.push(item);
  return all;
}

function unlessNone(extensions: (Uint8Array | null)[]): (Uint8Array | null)[] | null {
  return extensions.some((extension) => extension !== null) ? extensions : null;
}
