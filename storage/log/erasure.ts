// The erasure deadline of one log (spec/storage.md §14.5): when removed records must leave its
// files, and by how much that is late. Pure. It only decides; compaction and retention remove the
// records, so erasure has no way of its own to lose one.

/**
 * The parts of the deadline. A compacted log takes `compaction`, then `shortening` on a follower
 * and two `pass`es; job results take `merging` before that. The rest is left for the copying.
 */
export const DEADLINE_SHARES = {
  /** The age of its first record at which a log with removed records is compacted. */
  compaction: 1 / 2,
  /** The longest that a record stays expired before it is cut off a segment that stays. */
  expiry: 1 / 2,
  /** The least time between two shortenings of a log, each of which copies a segment. */
  shortening: 1 / 8,
  /** The longest span of time that one journal entry with job results may cover. */
  merging: 1 / 8,
  /** The longest time between two retention passes. */
  pass: 1 / 16,
} as const;

/** The most sightings that are remembered; together they cover twice the deadline. */
const MAX_SIGHTINGS = 2 / DEADLINE_SHARES.pass;

/** From `sinceMs` on, the files were known to hold removed records below the offset `below`. */
interface Sighting {
  readonly sinceMs: number;
  below: number;
}

/** What a log has yet to erase, and since when. */
export class Erasure {
  #obsoleteBelow = 0;
  /** From a compacted log's projection: an offset above all its removed records, or 0. */
  #garbageBelow: (() => number) | null = null;
  /** When retention last shortened a segment to erase records, by the wall clock. */
  #shortenedMicros = -Infinity;
  /** Oldest first; both `sinceMs` and `below` ascend. */
  #sightings: Sighting[] = [];

  /** `withinMicros` is the deadline, and `nowMicros` the wall clock. */
  constructor(readonly withinMicros: number, readonly nowMicros: () => number) {}

  /**
   * On a follower of a compacted log: the leader's base. The records below it are replaced by
   * copies that this log has fsynced.
   */
  get obsoleteBelow(): number {
    return this.#obsoleteBelow;
  }

  /** Notes the leader's base, once this log has fsynced the copies of the records below it. */
  noteLeaderBase(base: number): void {
    this.#obsoleteBelow = base;
  }

  /** Forgets the leader's base, because the log is about to lose the copies. */
  forgetLeaderBase(): void {
    this.#obsoleteBelow = 0;
  }

  /**
   * Takes a compacted log's garbage from `garbageBelow`, which returns an offset above all removed
   * records, or 0. Returns a function that ends this, unless a later call has done so.
   */
  watchGarbage(garbageBelow: () => number): () => void {
    this.#garbageBelow = garbageBelow;
    return () => {
      if (this.#garbageBelow === garbageBelow) this.#garbageBelow = null;
    };
  }

  /** Whether enough time has passed since a segment was last shortened to erase records. */
  isShorteningDue(): boolean {
    return this.isDue("shortening", this.#shortenedMicros);
  }

  /** Notes that a segment was shortened to erase records. */
  noteShortened(): void {
    this.#shortenedMicros = this.nowMicros();
  }

  /**
   * Whether a step's share of the deadline has passed since `sinceMicros`. A time in the future
   * counts too, or a clock that was set back would postpone the step.
   */
  isDue(step: "compaction" | "shortening", sinceMicros: number): boolean {
    const waitedMicros = this.nowMicros() - sinceMicros;
    return waitedMicros < 0 || waitedMicros >= DEADLINE_SHARES[step] * this.withinMicros;
  }

  /**
   * Notes that the files begin at the offset `first`, and that the records below `removedBelow`
   * are trimmed or overdue. Returns how long ago the deadline passed for the removed records that
   * were seen first and are still there; 0 if it has not. `nowMs` is a monotonic time.
   */
  observe(first: number, removedBelow: number, nowMs: number): number {
    const below = Math.max(removedBelow, this.#obsoleteBelow, this.#garbageBelow?.() ?? 0);
    if (below <= first) {
      this.#sightings.length = 0;
      return 0;
    }
    const withinMs = this.withinMicros / 1000;
    const sightings = this.#sightings = this.#sightings.filter((each) => each.below > first);
    const newest = sightings.at(-1);
    const joinsNewest = newest !== undefined && (
      below <= newest.below || sightings.length >= MAX_SIGHTINGS ||
      nowMs - newest.sinceMs < DEADLINE_SHARES.pass * withinMs
    );
    if (joinsNewest) newest.below = Math.max(newest.below, below);
    else sightings.push({ sinceMs: nowMs, below });
    return Math.max(0, nowMs - sightings[0]!.sinceMs - withinMs);
  }
}
