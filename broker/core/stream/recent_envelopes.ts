// The newest appended batches (envelopes) of a shard, in memory for subscribers that start shortly
// before the tail. Bounded in records and in bytes.

import { EnvelopeTail, HEADROOM_BYTES } from "./envelope.ts";
import type { Delivery, Envelope } from "./envelope.ts";
import { recordsAt } from "./record_batch.ts";
import { Ring } from "../ring.ts";

/** Limits on the recent batches that a shard holds in memory. */
export interface RecentBounds {
  /** Maximum records; 1 or more. */
  readonly ringRecords: number;
  /** Maximum bytes of recent batches. */
  readonly ringBytes: number;
}

/** The records of one envelope. */
export interface RecentRecords {
  /** Offset of the first record. */
  readonly first: number;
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
  readonly #bounds: RecentBounds;
  readonly #ring = new Ring<Envelope>();

  constructor(bounds: RecentBounds) {
    this.#bounds = bounds;
  }

  /** Offset of the oldest record held; `tail`, where the shard ends, if there is none. */
  oldest(tail: number): number {
    const first = this.#ring.front;
    return first === undefined ? tail : Math.max(first.base, tail - this.#bounds.ringRecords);
  }

  /** Adds the newest batch and evicts those over the limits. `tail`: the shard's new end offset. */
  keep(envelope: Envelope, tail: number): void {
    const { ringRecords, ringBytes } = this.#bounds;
    const ring = this.#ring;
    ring.push(envelope);
    this.bytes += bytesOf(envelope);
    const oldest = tail - ringRecords;
    for (let first = ring.front; first !== undefined; first = ring.front) {
      if (first.base + first.count > oldest && this.bytes <= ringBytes) break;
      ring.shift();
      this.bytes -= bytesOf(first);
    }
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
    const payloads = recordsAt(storage, HEADROOM_BYTES, count);
    const blocks = envelope.blocks && recordsAt(envelope.blocks, 0, count);
    return { first, payloads, blocks, timestampMicros, publisher };
  }

  /** Calls `take` with the records from offset `first`, for each batch that starts below `end`. */
  replay(first: number, end: number, take: (delivery: Delivery) => void): void {
    for (let at = 0; at < this.#ring.length; at++) {
      const envelope = this.#ring.at(at)!;
      const skip = first - envelope.base;
      if (skip >= envelope.count) continue;
      if (envelope.base >= end) break;
      take(skip <= 0 ? envelope : new EnvelopeTail(envelope, skip));
    }
  }

  clear(): void {
    this.#ring.clear();
    this.bytes = 0;
  }
}

function bytesOf({ storage, blocks }: Envelope): number {
  return storage.length + (blocks?.length ?? 0);
}
