// Converts stored records into bodies (length-prefixed payloads) for stream readers, in place in
// the read buffer, with no per-record object or copy. Input records must be verified and cannot be
// parsed again afterwards. A body never spans a gap in the visible offsets.

import { decodeCommitEvent } from "../format/commit_body.ts";
import { decodeExtension } from "../format/extension.ts";
import {
  BODY_HEADROOM_BYTES,
  BODY_PREFIX_BYTES,
  extractBody,
  holdsEvent,
  RECORD_HEADER_BYTES,
  RecordKind,
} from "../format/record.ts";
import type { BatchTag, RecordCursor } from "../format/record.ts";
import { RecordRun } from "../format/record_run.ts";
import type { FileWindow } from "../recovery/file_window.ts";
import { StorageError } from "../storage_error.ts";

/** Limits on each batch of length-prefixed payloads (body) that a read returns. */
export interface BodyShape {
  /** Maximum records; 1 or more. */
  readonly maxRecords: number;
  /** Maximum payload bytes; a single record may exceed it. */
  readonly maxBytes: number;
  /** If set, each body holds only records with the same append time, and reports that time. */
  readonly isTimed?: boolean;
}

/** Consecutive records of a log, as length-prefixed payloads in one buffer. */
export interface LogBody {
  /** Offset of the first record. */
  readonly first: number;
  /** Number of records; 1 or more. */
  readonly count: number;
  /** Total payload size. */
  readonly payloadBytes: number;
  /** Append time in Unix microseconds; 0 unless `isTimed` was set. */
  readonly timestampMicros: number;
  /**
   * `BODY_HEADROOM_BYTES` free bytes, then each record as a big-endian u32 length and its payload.
   * The caller owns this range; the underlying buffer is shared by all bodies of the page.
   */
  readonly storage: Uint8Array;
  /** The publisher of all the records; absent if not recorded. */
  readonly publisher?: string;
  /** Each record's key and headers, length-prefixed like the payloads; absent if none has any. */
  readonly blocks?: Uint8Array;
}

const NOTHING = new Uint8Array(0);
/** Up to this size, a byte loop copies faster than `set`, which needs a `subarray`. */
const SHORT_BYTES = 64;

/**
 * Packs records into bodies (buffers of length-prefixed payloads) within the `BodyShape` limits.
 */
export class BodyCollector {
  readonly bodies: LogBody[] = [];
  /** The pending records for the next body lie back to back in `#bytes`. */
  #bytes: Uint8Array = NOTHING;
  #view: DataView = new DataView(NOTHING.buffer);
  #start = 0;
  #first = 0;
  #count = 0;
  #payloadBytes = 0;
  #timestampMicros = 0;
  #publisher: string | null = null;
  /** Start and end position in `#bytes` of each pending record's key and headers, as pairs. */
  readonly #blockBounds: number[] = [];
  #blockBytes = 0;

  constructor(private readonly shape: BodyShape) {}

  /** Adds the record that `cursor` describes, which lies entirely in `window` at `position`. */
  take(cursor: RecordCursor, window: FileWindow, position: number): void {
    const { kind, offset } = cursor;
    if (!holdsEvent(kind)) return this.finish();
    const at = position - window.start;
    let { payloadBytes } = cursor;
    let publisher: string | null = null;
    let blockStart = 0;
    let blockEnd = 0;
    if (cursor.isExtended) {
      const start = at + cursor.size - payloadBytes + BODY_PREFIX_BYTES;
      const length = window.view.getUint32(start - BODY_PREFIX_BYTES);
      const publisherBytes = length === 0 ? 0 : window.bytes[start]!;
      payloadBytes -= BODY_PREFIX_BYTES + length;
      blockEnd = start + length;
      blockStart = Math.min(start + 1 + publisherBytes, blockEnd);
      if (publisherBytes > 0) {
        ({ publisher } = decodeExtension(window.bytes.subarray(start, blockEnd)));
      }
    }
    if (kind === RecordKind.commit || publisher !== this.#publisher) this.finish();
    this.#publisher = publisher;
    if (kind === RecordKind.commit) return this.#add(offset, eventOf(cursor, window, at));
    const { maxRecords, maxBytes } = this.shape;
    if (
      this.#bytes !== window.bytes || this.#count >= maxRecords ||
      offset !== this.#first + this.#count ||
      this.#payloadBytes + payloadBytes > maxBytes
    ) this.finish();
    if (this.#count === 0) {
      this.#bytes = window.bytes;
      this.#view = window.view;
      this.#start = at;
      this.#first = offset;
    }
    this.#blockBounds[2 * this.#count] = blockStart;
    this.#blockBounds[2 * this.#count + 1] = blockEnd;
    this.#blockBytes += blockEnd - blockStart;
    this.#count++;
    this.#payloadBytes += payloadBytes;
  }

  /** Adds the cursor's record to the output, starting a new body if its timestamp differs. */
  takeTimed(cursor: RecordCursor, window: FileWindow, position: number): void {
    if (cursor.timestampMicros !== this.#timestampMicros) {
      this.finish();
      this.#timestampMicros = cursor.timestampMicros;
    }
    this.take(cursor, window, position);
  }

  /** Packs the pending records into one buffer of length-prefixed payloads in the result. */
  finish(): void {
    const count = this.#count;
    if (count === 0) return;
    const bytes = this.#bytes;
    const blocks = this.#takeBlocks();
    const end = extractBody(bytes, this.#view, this.#start, count);
    this.#push({
      first: this.#first,
      count,
      payloadBytes: this.#payloadBytes,
      timestampMicros: this.#timestampMicros,
      storage: bytes.subarray(this.#start, end),
      ...blocks,
    });
    this.#count = 0;
    this.#payloadBytes = 0;
  }

  /** Adds a single payload to the result, in a length-prefixed buffer of its own. */
  #add(first: number, payload: Uint8Array): void {
    const storage = new Uint8Array(RECORD_HEADER_BYTES + payload.length);
    new DataView(storage.buffer).setUint32(BODY_HEADROOM_BYTES, payload.length);
    storage.set(payload, RECORD_HEADER_BYTES);
    const timestampMicros = this.#timestampMicros;
    const payloadBytes = payload.length;
    this.#push({ first, count: 1, payloadBytes, timestampMicros, storage });
  }

  #push(body: LogBody): void {
    const publisher = this.#publisher;
    this.bodies.push(publisher === null ? body : { ...body, publisher });
  }

  /** Copies the pending records' keys and headers, which `extractBody` overwrites. */
  #takeBlocks(): Pick<LogBody, "blocks"> | null {
    if (this.#blockBytes === 0) return null;
    const bytes = this.#bytes;
    const blocks = new Uint8Array(BODY_PREFIX_BYTES * this.#count + this.#blockBytes);
    this.#blockBytes = 0;
    for (let index = 0, at = 0; index < this.#count; index++) {
      const start = this.#blockBounds[2 * index]!;
      const length = this.#blockBounds[2 * index + 1]! - start;
      // Without a `DataView`, a short array needs no buffer of its own.
      for (let shift = 24; shift >= 0; shift -= 8) blocks[at++] = length >>> shift;
      if (length > SHORT_BYTES) blocks.set(bytes.subarray(start, start + length), at);
      else for (let byte = 0; byte < length; byte++) blocks[at + byte] = bytes[start + byte]!;
      at += length;
    }
    return { blocks };
  }
}

/** Collects the records of one read buffer into a `RecordRun`, for appending to another log. */
export class RunCollector {
  #window: FileWindow | null = null;
  #start = 0;
  readonly #times: number[] = [];
  readonly #kinds: RecordKind[] = [];
  readonly #tags: BatchTag[] = [];
  /** Copies of the records' keys, headers and publishers, by record index. */
  readonly #extensions: Uint8Array[] = [];

  /** Adds the record that `cursor` describes, which lies entirely in `window` at `position`. */
  take(cursor: RecordCursor, window: FileWindow, position: number): void {
    const at = position - window.start;
    if (this.#window === null) {
      this.#window = window;
      this.#start = at;
    }
    const extension = cursor.extension(window.bytes, window.view, at);
    if (extension !== null) this.#extensions[this.#times.length] = extension.slice();
    this.#times.push(cursor.timestampMicros);
    this.#kinds.push(cursor.kind);
    const tag = cursor.tag(window.view, at);
    if (tag !== null) this.#tags.push(tag);
  }

  /** Returns the collected records. The caller owns their memory. */
  finish(): RecordRun {
    const count = this.#times.length;
    if (this.#window === null) return new RecordRun(0, NOTHING);
    const { bytes, view } = this.#window;
    const end = extractBody(bytes, view, this.#start, count);
    const body = bytes.subarray(this.#start + BODY_HEADROOM_BYTES, end);
    const isPlain = this.#kinds.every((kind) => kind === RecordKind.plain);
    const times = Float64Array.from(this.#times);
    const some = this.#extensions;
    const extensions = some.length === 0 ? null : this.#times.map((_, at) => some[at] ?? null);
    return new RecordRun(count, body, times, isPlain ? null : this.#kinds, this.#tags, extensions);
  }
}

/** The event of a commit record, the only part that readers see (spec/storage.md §3.3). */
function eventOf(cursor: RecordCursor, window: FileWindow, at: number): Uint8Array {
  const { offset, payload } = cursor.record(window.bytes, window.view, at);
  const event = decodeCommitEvent(payload);
  if (typeof event !== "string") return event;
  throw new StorageError("corruption", `offset ${offset} is not a valid commit: ${event}`);
}
