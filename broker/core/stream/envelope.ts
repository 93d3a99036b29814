// An envelope: the records of one append, with headroom in front, shared by the shard's buffer of
// recent records and every subscriber's queue. It is immutable once shared, and each of its frames
// is encoded at most once, on first use (spec/semantics.md §4.1).

import { BODY_HEADROOM_BYTES, bodyOf } from "@felix/storage";
import { invariant } from "../core_error.ts";
import type { ReadRecord } from "./event_of.ts";
import {
  blocksFrom,
  NO_BLOCK,
  RECORD_PREFIX_BYTES,
  recordBatchOf,
  skipRecords,
} from "./record_batch.ts";
import type { RecordBatch } from "./record_batch.ts";
import { OWN_BUFFER_BYTES, Slab } from "../slab.ts";

/**
 * Free bytes in front of an envelope's body, where an event frame's header is written in place. Log
 * reads leave the same headroom, so history needs no copy.
 */
export const HEADROOM_BYTES: number = BODY_HEADROOM_BYTES;

/** The two encodings of a batch's event frame: without or with its first record's offset. */
export type FrameShape = "plain" | "offsets";

/**
 * Encodes an event frame for a batch (envelope). For at most one of the two shapes, it may write
 * the frame header into the first `HEADROOM_BYTES` of `storage` and return a view. It never writes
 * to the records.
 */
export type FrameEncoder = (envelope: Envelope, shape: FrameShape) => Uint8Array;

/** Counts how often event frames are encoded and reused, to show that a batch is encoded once. */
export interface EncodeStats {
  encodes: number;
  /** Times that an encoded frame was reused (`felix_sub_shared_batch_handles_total`). */
  shares: number;
}

/** The part of an envelope that one subscriber receives: the records from index `from` on. */
export interface Delivery {
  /** The appended batch that holds the records. */
  readonly envelope: Envelope;
  /** Index of the first record in the envelope; 0 = the envelope as a whole. */
  readonly from: number;
  /** Position in `envelope.storage` of the first record's length prefix. */
  readonly bodyStart: number;
  /** Offset of the first record. */
  readonly base: number;
  readonly count: number;
  /** Total payload bytes of the delivered records, excluding their length prefixes. */
  readonly payloadBytes: number;
  /** The keys and headers of the delivered records, as in a `RecordBatch`. */
  readonly blocks: Uint8Array | null;
}

/** One append's records. */
export class Envelope implements Delivery {
  /** The number of entries in subscribers' queues that refer to it. */
  references = 0;
  /** The frames without and with offsets, once they have been encoded. */
  private plainFrame: Uint8Array | null = null;
  private offsetsFrame: Uint8Array | null = null;
  private extended: { readonly flags: number; readonly frame: Uint8Array } | null = null;

  /** `storage` holds `HEADROOM_BYTES` free bytes, followed by `count` records. */
  constructor(
    readonly base: number,
    readonly count: number,
    readonly payloadBytes: number,
    readonly storage: Uint8Array,
    private readonly stats: EncodeStats,
    /** When its records were appended to a log, microseconds since 1970; 0: unknown. */
    public timestampMicros = 0,
    readonly blocks: Uint8Array | null = null,
    /** The publisher of all its records; `null`: not recorded. */
    readonly publisher: string | null = null,
    /** The offset of each record if they are not consecutive, which only `select` causes. */
    readonly offsets: readonly number[] | null = null,
  ) {}

  /** Returns `this`, so that a whole batch can be used as a `Delivery`. */
  get envelope(): Envelope {
    return this;
  }

  /** The index of the first record to deliver: always 0, because this is a whole batch. */
  get from(): number {
    return 0;
  }

  get bodyStart(): number {
    return HEADROOM_BYTES;
  }

  /** Copies `count` records into a new envelope, starting at byte `bodyStart` and offset `base`. */
  part(bodyStart: number, base: number, count: number): Envelope {
    const end = skipRecords(this.storage, bodyStart, count);
    const storage = this.storage.slice(bodyStart - HEADROOM_BYTES, end);
    const payloadBytes = end - bodyStart - RECORD_PREFIX_BYTES * count;
    const { stats, timestampMicros: micros, publisher } = this;
    const blocks = blocksFrom(this.blocks, base - this.base, count);
    return new Envelope(base, count, payloadBytes, storage, stats, micros, blocks, publisher);
  }

  /**
   * Copies some records into a new envelope. It has a buffer of its own, so that a queue of rare
   * matches retains no other records. `records` has three numbers for each: its offset, and its
   * positions in `storage` and in `blocks`. A large envelope that is selected whole is not copied.
   */
  select(records: readonly number[], blocks: Uint8Array): Envelope {
    const { storage, stats, timestampMicros: micros, publisher } = this;
    const count = records.length / 3;
    if (count === this.count && storage.length >= OWN_BUFFER_BYTES) return this;
    let bodyEnd = HEADROOM_BYTES;
    let blockBytes = 0;
    for (let at = 0; at < records.length; at += 3) {
      bodyEnd += skipRecords(storage, records[at + 1]!, 1) - records[at + 1]!;
      blockBytes += skipRecords(blocks, records[at + 2]!, 1) - records[at + 2]!;
    }
    const own = new Uint8Array(bodyEnd + blockBytes);
    for (let at = 0, bodyAt = HEADROOM_BYTES, blockAt = bodyEnd; at < records.length; at += 3) {
      bodyAt = copyRecord(storage, records[at + 1]!, own, bodyAt);
      blockAt = copyRecord(blocks, records[at + 2]!, own, blockAt);
    }
    const base = records[0]!;
    const isConsecutive = records[records.length - 3] === base + count - 1;
    const offsets = isConsecutive ? null : records.filter((_, at) => at % 3 === 0);
    const bytes = bodyEnd - HEADROOM_BYTES - RECORD_PREFIX_BYTES * count;
    const body = own.subarray(0, bodyEnd);
    const keys = own.subarray(bodyEnd);
    return new Envelope(base, count, bytes, body, stats, micros, keys, publisher, offsets);
  }

  /** Splits an envelope that has `offsets` into envelopes of consecutive records. */
  runs(): Envelope[] {
    const { storage, blocks, offsets } = this;
    const runs: number[][] = [];
    for (let index = 0, bodyAt = HEADROOM_BYTES, blockAt = 0; index < this.count; index++) {
      if (index === 0 || offsets![index] !== offsets![index - 1]! + 1) runs.push([]);
      runs.at(-1)!.push(offsets![index]!, bodyAt, blockAt);
      bodyAt = skipRecords(storage, bodyAt, 1);
      blockAt = skipRecords(blocks!, blockAt, 1);
    }
    return runs.map((run) => this.select(run, blocks!));
  }

  /**
   * Returns the event frame that includes keys and headers, encoding it on first use; `null` if it
   * was already encoded with different `flags`.
   */
  extendedFrame(
    flags: number,
    encoder: (envelope: Envelope, flags: number) => Uint8Array,
  ): Uint8Array | null {
    if (this.extended === null) {
      this.extended = { flags, frame: encoder(this, flags) };
      this.stats.encodes++;
    } else if (this.extended.flags === flags) this.stats.shares++;
    else return null;
    return this.extended.frame;
  }

  /** Whether the frame of `shape`, with or without offsets, has been encoded. */
  hasFrame(shape: FrameShape): boolean {
    return (shape === "plain" ? this.plainFrame : this.offsetsFrame) !== null;
  }

  /** Returns this batch's event frame in the given `shape`; each is encoded once and cached. */
  frame(shape: FrameShape, encoder: FrameEncoder): Uint8Array {
    const known = shape === "plain" ? this.plainFrame : this.offsetsFrame;
    if (known !== null) {
      this.stats.shares++;
      return known;
    }
    const frame = encoder(this, shape);
    this.stats.encodes++;
    if (shape === "plain") this.plainFrame = frame;
    else this.offsetsFrame = frame;
    return frame;
  }
}

/**
 * A reader's matches in one append, as one entry of its queue. Until it is sent, it refers to
 * records that other queues share.
 */
export class Deferred {
  readonly base: number = Infinity;
  readonly count: number = 0;
  readonly payloadBytes: number = 0;
  /** The size of the records' keys and headers. */
  readonly blocks = { length: 0 };

  /**
   * `parts` returns envelopes with the same records as `like`, which is only measured. `retained`
   * are the envelopes that `parts` keeps in memory.
   */
  constructor(
    like: readonly Envelope[],
    private readonly parts: () => readonly Envelope[],
    readonly retained: readonly Envelope[] = like,
  ) {
    for (const { base, count, payloadBytes, blocks } of like) {
      this.base = Math.min(this.base, base);
      this.count += count;
      this.payloadBytes += payloadBytes;
      this.blocks.length += blocks!.length;
    }
  }

  /** The records, in offset order. */
  envelopes(): readonly Envelope[] {
    const parts = this.parts();
    if (parts.length === 1) return parts;
    return parts.flatMap((part) => part.offsets ? part.runs() : part)
      .sort((one, other) => one.base - other.base);
  }
}

/** Copies the length-prefixed record at `start` to `at`, and returns the position after it. */
function copyRecord(from: Uint8Array, start: number, to: Uint8Array, at: number): number {
  const end = skipRecords(from, start, 1);
  to.set(from.subarray(start, end), at);
  return at + end - start;
}

/** A view of a batch without its first records, for a replay that starts inside the batch. */
export class EnvelopeTail implements Delivery {
  readonly bodyStart: number;
  readonly base: number;
  readonly count: number;
  readonly payloadBytes: number;
  readonly blocks: Uint8Array | null;

  /** Creates a view of the batch `envelope` that skips its first `from` records (1 or more). */
  constructor(readonly envelope: Envelope, readonly from: number) {
    const { storage } = envelope;
    this.bodyStart = skipRecords(storage, HEADROOM_BYTES, from);
    this.base = envelope.base + from;
    this.count = envelope.count - from;
    this.payloadBytes = storage.length - this.bodyStart - 4 * this.count;
    this.blocks = blocksFrom(envelope.blocks, from, this.count);
  }
}

/**
 * Copies the first `length` batches into one envelope. They must have one publisher and at least
 * one record, and either all or none must have keys and headers.
 */
export function envelopeOf(
  batches: readonly RecordBatch[],
  length: number,
  base: number,
  slab: Slab,
  stats: EncodeStats,
): Envelope {
  let count = 0;
  let payloadBytes = 0;
  let blockBytes = 0;
  for (let at = 0; at < length; at++) {
    const batch = batches[at]!;
    count += batch.count;
    payloadBytes += batch.payloadBytes;
    blockBytes += batch.blocks?.length ?? 0;
  }
  invariant(count > 0, "B1: an append holds a record or more");
  const storage = slab.allocate(HEADROOM_BYTES + payloadBytes + RECORD_PREFIX_BYTES * count);
  const blocks = blockBytes === 0 ? null : slab.allocate(blockBytes);
  let end = HEADROOM_BYTES;
  for (let at = 0, blocksEnd = 0; at < length; at++) {
    const batch = batches[at]!;
    storage.set(batch.body, end);
    end += batch.body.length;
    if (blocks === null) continue;
    blocks.set(batch.blocks!, blocksEnd);
    blocksEnd += batch.blocks!.length;
  }
  invariant(end === storage.length, "B2: a body is its payloads and their lengths");
  return new Envelope(base, count, payloadBytes, storage, stats, 0, blocks, batches[0]!.publisher);
}

/** Copies events into envelopes: one for each run of offsets with the same time and publisher. */
export function envelopesOf(events: readonly ReadRecord[], stats: EncodeStats): Envelope[] {
  const slab = new Slab();
  const envelopes: Envelope[] = [];
  for (let start = 0, end = 1; start < events.length; start = end, end++) {
    const { offset, timestampMicros, publisher } = events[start]!;
    const continues = (event: ReadRecord | undefined): boolean =>
      event?.offset === offset + end - start && event.timestampMicros === timestampMicros &&
      event.publisher === publisher;
    while (continues(events[end])) end++;
    const run = events.slice(start, end);
    const hasBlocks = run.some(({ block }) => block !== undefined);
    const blocks = hasBlocks ? bodyOf(run.map(({ block }) => block ?? NO_BLOCK)) : null;
    const batch = { ...recordBatchOf(run.map(({ payload }) => payload)), blocks, publisher };
    const envelope = envelopeOf([batch], 1, offset, slab, stats);
    envelope.timestampMicros = timestampMicros;
    envelopes.push(envelope);
  }
  return envelopes;
}
