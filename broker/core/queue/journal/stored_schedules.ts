// A shard's schedules, ordered by name and by next tick, so that neither a page of them nor a tick
// examines all. Flat arrays suffice, because a shard's number of schedules is limited.

import type { Schedule } from "./job_format.ts";

export type KeyedSchedule = readonly [key: string, schedule: Schedule];

/** Schedules by journal key. */
export class StoredSchedules {
  /** The keys of the schedules that have a pending run. */
  readonly pending: Set<string> = new Set();
  readonly #byKey = new Map<string, Schedule>();
  readonly #byName: KeyedSchedule[] = [];
  readonly #byTick: KeyedSchedule[] = [];

  get size(): number {
    return this.#byKey.size;
  }

  /** The time of the earliest tick. */
  get nextMs(): number {
    return this.#byTick[0]?.[1].nextMs ?? Infinity;
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  get(key: string): Schedule | undefined {
    return this.#byKey.get(key);
  }

  values(): IteratorObject<Schedule> {
    return this.#byKey.values();
  }

  set(key: string, schedule: Schedule): void {
    const before = this.#byKey.get(key);
    const item = [key, schedule] as const;
    if (before !== undefined) this.#byTick.splice(this.#tickRank(key, before), 1);
    this.#byTick.splice(this.#tickRank(key, schedule), 0, item);
    this.#byName.splice(this.#nameRank(key), before === undefined ? 0 : 1, item);
    this.#byKey.set(key, schedule);
    if (schedule.pending === undefined) this.pending.delete(key);
    else this.pending.add(key);
  }

  delete(key: string): void {
    const before = this.#byKey.get(key);
    if (before === undefined) return;
    this.#byTick.splice(this.#tickRank(key, before), 1);
    this.#byName.splice(this.#nameRank(key), 1);
    this.#byKey.delete(key);
    this.pending.delete(key);
  }

  /** Up to `max` of the schedules with a key above `afterKey`, without the first `skip`. */
  page(
    order: "name" | "soonest" | "latest",
    max: number,
    skip = 0,
    afterKey = "",
  ): KeyedSchedule[] {
    const first = this.#nameRank(afterKey) + Number(this.has(afterKey));
    if (order === "name") return this.#byName.slice(first + skip, first + skip + max);
    const all = first === 0 ? this.#byTick : this.#byTick.filter(([key]) => key > afterKey);
    if (order === "soonest") return all.slice(skip, skip + max);
    const end = Math.max(0, all.length - skip);
    return all.slice(Math.max(0, end - max), end).reverse();
  }

  #nameRank(key: string): number {
    return rankIn(this.#byName, ([other]) => other < key);
  }

  #tickRank(key: string, { nextMs }: Schedule): number {
    return rankIn(
      this.#byTick,
      ([other, { nextMs: otherMs }]) => otherMs === nextMs ? other < key : otherMs < nextMs,
    );
  }
}

/** The number of leading items for which `isBefore` holds. */
function rankIn(all: readonly KeyedSchedule[], isBefore: (item: KeyedSchedule) => boolean): number {
  let low = 0;
  for (let high = all.length; low < high;) {
    const middle = (low + high) >> 1;
    if (isBefore(all[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
