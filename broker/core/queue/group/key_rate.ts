// Limits the deliveries per key with an exact sliding window (spec/jobs.md §4). Pure: time is an
// argument. A key is represented by its hash.

import { FieldReader, FieldWriter } from "../journal/fields.ts";
import { Ring } from "../../ring.ts";

/** Maximum deliveries tracked per window. At this bound, the group waits for old ones to expire. */
const MAX_DELIVERIES = 500_000;
/** For windows up to this length, a new leader ignores its clock and assumes no time has passed. */
const UNTRUSTED_MS = 60_000;
const TIME_BYTES = 6;
const KEY_BYTES = 8;

/** The deliveries of one group within the last `perMs`. */
export class KeyRate {
  /** Time and key of each delivery, oldest first, in two rings of equal length. */
  readonly #times = new Ring<number>();
  readonly #keys = new Ring<number>();
  readonly #counts = new Map<number, number>();
  /** Number of keys that have reached `max`. */
  #spent = 0;
  #nowMs = 0;
  /** Deliveries that `takeEntry` has not returned yet. */
  #unstored: number[] = [];

  constructor(readonly max: number, readonly perMs: number) {}

  /** Deliveries that the memory bound allows now. */
  get allowance(): number {
    return MAX_DELIVERIES - this.#keys.length;
  }

  /**
   * The earliest time at which a throttled key may be allowed again; `Infinity` if none is
   * throttled.
   */
  get opensMs(): number {
    return this.#spent > 0 || this.allowance <= 0 ? this.#times.front! + this.perMs : Infinity;
  }

  isSpent(key: number): boolean {
    return (this.#counts.get(key) ?? 0) >= this.max;
  }

  /** Moves the window, and calls `reopened` for each key that is allowed again. */
  advance(nowMs: number, reopened: (key: number) => void): void {
    this.#nowMs = nowMs;
    while (this.#times.length > 0 && this.#times.front! + this.perMs <= nowMs) {
      this.#times.shift();
      const key = this.#keys.shift()!;
      const count = this.#counts.get(key)!;
      if (count === 1) this.#counts.delete(key);
      else this.#counts.set(key, count - 1);
      if (count !== this.max) continue;
      this.#spent--;
      reopened(key);
    }
  }

  /** Counts a delivery at the time of the last `advance`. */
  spend(key: number): void {
    this.#add(key, this.#nowMs);
    this.#unstored.push(key);
  }

  /** A journal entry with the deliveries since the last call; `null`: there were none. */
  takeEntry(wallMs: number): Uint8Array | null {
    if (this.#unstored.length === 0) return null;
    const out = new FieldWriter(TIME_BYTES + KEY_BYTES * this.#unstored.length);
    out.uint(TIME_BYTES, Math.ceil(wallMs));
    for (const key of this.#unstored) out.uint(4, Math.floor(key / 2 ** 32)).uint(4, key % 2 ** 32);
    this.#unstored = [];
    return out.written;
  }

  /** Counts the deliveries of stored entries, in any order. Call it before `spend`. */
  restore(entries: readonly Uint8Array[], nowMs: number, wallMs: number): void {
    const timeOf = (entry: Uint8Array): number => new FieldReader(entry).uint(TIME_BYTES);
    const sorted = entries.toSorted((one, other) => timeOf(one) - timeOf(other));
    for (const entry of sorted) {
      const newestMs = timeOf(sorted.at(-1)!);
      const presentMs = this.perMs > UNTRUSTED_MS ? Math.max(wallMs, newestMs) : newestMs;
      const fields = new FieldReader(entry, TIME_BYTES);
      for (let at = TIME_BYTES; at < entry.length; at += KEY_BYTES) {
        this.#add(fields.uint(4) * 2 ** 32 + fields.uint(4), nowMs - presentMs + timeOf(entry));
      }
    }
  }

  #add(key: number, atMs: number): void {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    if (count === this.max) this.#spent++;
    this.#times.push(atMs);
    this.#keys.push(key);
  }
}
