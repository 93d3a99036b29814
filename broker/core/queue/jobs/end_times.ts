// Remembers when jobs ended, for what stays a while after them: steps and tables. Times are on the
// monotonic clock. An end that was found afterwards counts from that finding until the wall clock
// is trusted, and then from its stored time, so that a new leader does not start a TTL again.

import type { GroupEnvironment } from "../shared/group_environment.ts";

/** Reads the Unix time at which a job ended; see `JobHistory.endedMsOf`. */
type ReadEnd = () => Promise<number>;

/** Maximum stored times that one call reads, so that a new leader's other upkeep continues. */
const MAX_DATED = 1024;

interface End<Item> {
  readonly item: Item;
  readonly bytes: number;
  endedMs: number;
}

/** Items of finished jobs, oldest end first. */
export class EndTimes<Key, Item> {
  readonly #environment: GroupEnvironment;
  #ends = new Map<Key, End<Item>>();
  readonly #undated = new Map<Key, ReadEnd>();
  readonly #bytesOf: (item: Item) => number;
  #bytes = 0;

  /** `bytesOf` estimates the memory that an item takes when its job ends. */
  constructor(environment: GroupEnvironment, bytesOf: (item: Item) => number) {
    this.#environment = environment;
    this.#bytesOf = bytesOf;
  }

  /** The memory that all items take. */
  get bytes(): number {
    return this.#bytes;
  }

  get all(): ReadonlyMap<Key, Readonly<End<Item>>> {
    return this.#ends;
  }

  /** Adds an item, unless it is known. Without `readEnd`, its job has just ended. */
  add(key: Key, item: Item, readEnd?: ReadEnd): void {
    if (this.#ends.has(key)) return;
    const bytes = this.#bytesOf(item);
    this.#bytes += bytes;
    this.#ends.set(key, { item, bytes, endedMs: this.#environment.nowMs() });
    if (readEnd !== undefined) this.#undated.set(key, readEnd);
  }

  delete(key: Key): void {
    this.#bytes -= this.#ends.get(key)?.bytes ?? 0;
    this.#ends.delete(key);
    this.#undated.delete(key);
  }

  clear(): void {
    this.#bytes = 0;
    this.#ends.clear();
    this.#undated.clear();
  }

  /** Gives the ends that were found afterwards their stored times. @throws {StorageError} */
  async date(): Promise<void> {
    const { nowMs, wallMs, isClockTrusted } = this.#environment;
    if (this.#undated.size === 0 || isClockTrusted?.() === false) return;
    const wallAheadMs = wallMs() - nowMs();
    for (const [key, readEnd] of this.#undated.entries().take(MAX_DATED)) {
      const storedMs = await readEnd();
      const end = this.#ends.get(key);
      if (end !== undefined) end.endedMs = Math.min(end.endedMs, storedMs - wallAheadMs);
      this.#undated.delete(key);
    }
    if (this.#undated.size > 0) return;
    this.#ends = new Map([...this.#ends].sort(([, one], [, other]) => one.endedMs - other.endedMs));
  }
}
