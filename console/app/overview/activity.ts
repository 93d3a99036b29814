// Computes rates and trends from samples of consumer groups. Pure. A large namespace is sampled in
// parts, so each stream's rate uses its own last two samples.

import type { GroupSummary } from "../queues/groups.ts";

/** Lag counts as growing if it rose across this many consecutive samples. */
const TREND_SAMPLES = 4;

/** A sample of one stream's consumer groups. */
export interface Sample {
  readonly atMs: number;
  readonly groups: readonly GroupSummary[];
}

/** Current totals of a namespace. The rate is `null` until some stream has two samples. */
export interface Totals {
  readonly finishedPerSecond: number | null;
  readonly backlog: number;
}

/** The recent samples of a namespace's streams. */
export class Activity {
  readonly #samples = new Map<string, readonly Sample[]>();

  get size(): number {
    return this.#samples.size;
  }

  /** Adds the newest sample of a stream. */
  record(stream: string, sample: Sample): void {
    this.#samples.set(stream, [...this.#samples.get(stream) ?? [], sample].slice(-TREND_SAMPLES));
  }

  /** Discards the samples of every stream whose name satisfies `isGone`. */
  forget(isGone: (stream: string) => boolean): void {
    for (const stream of this.#samples.keys()) if (isGone(stream)) this.#samples.delete(stream);
  }

  /** The latest sample of every group, and whether its lag is growing. */
  groups(): (GroupSummary & { readonly isLagGrowing: boolean })[] {
    return [...this.#samples.values()].flatMap((samples) =>
      samples.at(-1)!.groups.map((last) => {
        const lags = samples.map((sample) => groupIn(sample, last.group)?.lag ?? Infinity);
        const isRising = lags.every((lag, at) => at === 0 || lag > lags[at - 1]!);
        return { ...last, isLagGrowing: lags.length === TREND_SAMPLES && isRising };
      })
    );
  }

  /** Sums over all streams. */
  totals(): Totals {
    let finished: number | null = null;
    for (const samples of this.#samples.values()) {
      const before = samples.at(-2);
      const last = samples.at(-1)!;
      if (before === undefined || last.atMs <= before.atMs) continue;
      // Clamp at zero: a count decreases when a group seeks back or a stream is recreated.
      const rate = (from: number, to: number) =>
        Math.max(0, to - from) * 1000 / (last.atMs - before.atMs);
      finished ??= 0;
      for (const { group, finished: now, follows } of last.groups) {
        if (follows !== undefined) continue;
        finished += rate(groupIn(before, group)?.finished ?? now, now);
      }
    }
    const backlog = this.groups().reduce((sum, { lag }) => sum + lag, 0);
    return { finishedPerSecond: finished, backlog };
  }
}

function groupIn({ groups }: Sample, name: string): GroupSummary | undefined {
  return groups.find(({ group }) => group === name);
}
