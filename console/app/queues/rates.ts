// The rates of consumer groups, from two samples of each. Pure.

import type { GroupSummary } from "./groups.ts";

/** A group with its rates per second; they are `null` at its first sample, and for final runs. */
export interface RatedGroup extends GroupSummary {
  readonly addedPerSecond: number | null;
  readonly finishedPerSecond: number | null;
}

/** Remembers the previous sample of each group. */
export class GroupRates {
  #last = new Map<string, GroupSummary>();
  #lastMs = 0;

  /** Records the next sample and returns the groups with their rates. */
  of(groups: readonly GroupSummary[], atMs: number): RatedGroup[] {
    const keyOf = ({ stream, group }: GroupSummary) => JSON.stringify([stream, group]);
    const rated = groups.map((now) => {
      const last = now.follows === undefined ? this.#last.get(keyOf(now)) : undefined;
      // Clamp at zero: a count decreases when a group seeks back or a stream is recreated.
      const rate = (total: (group: GroupSummary) => number) =>
        last ? Math.max(0, total(now) - total(last)) * 1000 / (atMs - this.#lastMs) : null;
      return {
        ...now,
        addedPerSecond: rate(({ finished, lag }) => finished + lag),
        finishedPerSecond: rate(({ finished }) => finished),
      };
    });
    this.#last = new Map(groups.map((group) => [keyOf(group), group]));
    this.#lastMs = atMs;
    return rated;
  }
}
