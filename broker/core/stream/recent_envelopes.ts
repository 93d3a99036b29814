// The newest appended batches (envelopes) of a shard, in memory for readers that start shortly
// before the tail. Bounded in records and in bytes. On a durable stream they are only a cache of
// the log, which all shards share one budget for, and which an idle shard gives up.

import { EnvelopeTail, HEADROOM_BYTES } from "./envelope.ts";
import type { Delivery, Envelope } from "./envelope.ts";
import { recordsAt } from "./record_batch.ts";
import { Ring } from "../ring.ts";
import { Slab } from "../slab.ts";

/** Estimated heap bytes of a batch, apart from its records. */
const ENVELOPE_BYTES = 300;

/** The memory of a broker's recent batches. */
export class RecentMemory {
  /** The bytes of durable streams, which `budgetBytes` limits, and of in-memory streams. */
  readonly usedBytes = { durable: 0, memory: 0 };
  /** The durable shards that hold batches, in the order in which they began to. */
  readonly caches: Set<RecentEnvelopes> = new Set();

  constructor(public budgetBytes: number = Infinity) {}

  /** The bytes that count against the budget. */
  get bytes(): number {
    return this.usedBytes.durable;
  }

  /** Changes the budget, and empties caches until the others fit it. */
  resize(budgetBytes: number): void {
    this.budgetBytes = budgetBytes;
    this.makeRoom();
  }

  /** Empties the caches that have had no append since the previous call. */
  dropIdle(): void {
    for (const cache of this.caches) {
      if (cache.isIdle) cache.clear();
      cache.isIdle = true;
    }
  }

  /** Empties caches until the others fit the budget. */
  makeRoom(): void {
    while (this.usedBytes.durable > this.budgetBytes) this.caches.values().next().value!.clear();
  }
}

/** Limits on the recent batches that a shard holds in memory. */
export interface RecentBounds {
  /** Maximum records; 1 or more. */
  readonly ringRecords: number;
  /** Maximum bytes of recent batches. */
  readonly ringBytes: number;
  readonly recentMemory: RecentMemory;
}

/** The records of one envelope. */
export interface RecentRecords {
  /** Offset of the first record. */
  readonly first: number;
  readonly bytes: number;
  readonly payloads: Uint8Array[];
  /** Key and headers of each record; `null` if no record has them. */
  readonly blocks: Uint8Array[] | null;
  /** When they were appended, microseconds since 1970. */
  readonly timestampMicros: number;
  readonly publisher: string | null;
}

/** The newest appended batches of a shard, oldest first. */
export class RecentEnvelopes {
  bytes = 0;
  /** Whether there has been no append since the last `RecentMemory.dropIdle`. */
  isIdle = false;
  /** The memory for the shard's next batches. */
  slab: Slab = new Slab();
  readonly #bounds: RecentBounds;
  readonly #kind: "durable" | "memory";
  readonly #ring = new Ring<Envelope>();
  /** The last result of `at`. */
  #split: RecentRecords | null = null;

  constructor(bounds: RecentBounds, isDurable: boolean) {
    this.#bounds = bounds;
    this.#kind = isDurable ? "durable" : "memory";
  }

  /** Offset of the oldest record held; `tail`, where the shard ends, if there is none. */
  oldest(tail: number): number {
    const first = this.#ring.front;
    return first === undefined ? tail : Math.max(first.base, tail - this.#bounds.ringRecords);
  }

  /** Adds the newest batch and evicts those over the limits. `tail`: the shard's new end offset. */
  keep(envelope: Envelope, tail: number): void {
    const { ringRecords, ringBytes, recentMemory } = this.#bounds;
    const ring = this.#ring;
    const before = this.#chargedBytes;
    if (ring.length === 0 && this.#kind === "durable") recentMemory.caches.add(this);
    this.isIdle = false;
    ring.push(envelope);
    this.bytes += bytesOf(envelope);
    const oldest = tail - ringRecords;
    for (let first = ring.front; first !== undefined; first = ring.front) {
      if (first.base + first.count > oldest && this.bytes <= ringBytes) break;
      ring.shift();
      this.bytes -= bytesOf(first);
      if (this.#split?.first === first.base) this.#split = null;
    }
    recentMemory.usedBytes[this.#kind] += this.#chargedBytes - before;
    recentMemory.makeRoom();
  }

  /**
   * Replaces the batches with `envelopes`, which must have every event from their first up to
   * `tail`. Does nothing if another shard would have to give up its batches for them.
   */
  refill(envelopes: readonly Envelope[], tail: number): void {
    const { recentMemory } = this.#bounds;
    const bytes = envelopes.reduce((sum, each) => sum + bytesOf(each) + ENVELOPE_BYTES, 0);
    if (recentMemory.bytes - this.#chargedBytes + bytes > recentMemory.budgetBytes) return;
    this.clear();
    for (const envelope of envelopes) this.keep(envelope, tail);
  }

  /** The offset of the oldest of the newest `count` records; `null` if fewer are held. */
  startOfNewest(count: number): number | null {
    let missing = count;
    for (let at = this.#ring.length - 1; at >= 0; at--) {
      const envelope = this.#ring.at(at)!;
      missing -= envelope.count;
      if (missing <= 0) return envelope.base - missing;
    }
    return null;
  }

  /** The records of the batch that contains `offset` (at least `oldest`); `null` if none does. */
  at(offset: number): RecentRecords | null {
    let low = 0;
    for (let high = this.#ring.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      if (this.#ring.at(middle)!.base <= offset) low = middle;
      else high = middle - 1;
    }
    const envelope = this.#ring.at(low)!;
    const { base: first, count, storage, timestampMicros, publisher } = envelope;
    // An offset between two batches holds a generation-start or trim record, which is only in the
    // log.
    if (offset >= first + count) return null;
    if (this.#split?.first === first) return this.#split;
    const payloads = recordsAt(storage, HEADROOM_BYTES, count);
    const blocks = envelope.blocks && recordsAt(envelope.blocks, 0, count);
    const bytes = bytesOf(envelope);
    this.#split = { first, bytes, payloads, blocks, timestampMicros, publisher };
    return this.#split;
  }

  /** Calls `take` with the records from offset `first`, for each batch that starts below `end`. */
  replay(first: number, end: number, take: (delivery: Delivery) => void): void {
    // Most readers want the newest records.
    let start = Math.max(0, this.#ring.length - 1);
    while (start > 0 && this.#ring.at(start)!.base > first) start--;
    for (let at = start; at < this.#ring.length; at++) {
      const envelope = this.#ring.at(at)!;
      const skip = first - envelope.base;
      if (skip >= envelope.count) continue;
      if (envelope.base >= end) break;
      take(skip <= 0 ? envelope : new EnvelopeTail(envelope, skip));
    }
  }

  clear(): void {
    const { recentMemory } = this.#bounds;
    recentMemory.usedBytes[this.#kind] -= this.#chargedBytes;
    recentMemory.caches.delete(this);
    this.#ring.clear();
    this.#split = null;
    this.slab = new Slab();
    this.bytes = 0;
  }

  get #chargedBytes(): number {
    return this.bytes + this.#ring.length * ENVELOPE_BYTES;
  }
}

function bytesOf({ storage, blocks }: Envelope): number {
  return storage.length + (blocks?.length ?? 0);
}
