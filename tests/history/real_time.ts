// Real-time order of calls: one precedes another only if it ended before the other began.

export interface Interval {
  readonly invokedMs: number;
  readonly completedMs: number;
}

/**
 * Pairs that violate real-time order: the second comes after the first in `ordered`, but ended
 * before the first began. One pass, tracking the latest start so far.
 */
export function* inversions<Item extends Interval>(
  ordered: Iterable<Item>,
  hasEnded: (item: Item) => boolean = () => true,
): Generator<readonly [Item, Item]> {
  let latest: Item | null = null;
  for (const item of ordered) {
    if (latest !== null && hasEnded(item) && item.completedMs < latest.invokedMs) {
      yield [latest, item];
    }
    if (latest === null || latest.invokedMs < item.invokedMs) latest = item;
  }
}

/** The interval in which a call may have taken effect; open-ended if its outcome is unknown. */
export function whenInEffect(
  { invokedMs, completedMs, outcome }: Interval & { readonly outcome: string },
): Interval {
  return { invokedMs, completedMs: outcome === "unknown" ? Infinity : completedMs };
}

/** How many of the ascending `sorted` are below `limit`. */
export function countBelow(sorted: readonly number[], limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** How many of the ascending `sorted` are at most `limit`. */
export function countUpTo(sorted: readonly number[], limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Numbers the periods between events such as leader changes; some rules hold only within one. */
export class Epochs {
  readonly #begun: readonly number[];
  readonly #done: readonly number[];

  /** Divides time into periods at `changes`, each known only to lie within an interval. */
  constructor(changes: readonly Interval[]) {
    this.#begun = changes.map(({ invokedMs }) => invokedMs).sort((a, b) => a - b);
    this.#done = changes.map(({ completedMs }) => completedMs).sort((a, b) => a - b);
  }

  /** The number of the period that contains the interval; `null` if it may span two periods. */
  of({ invokedMs, completedMs }: Interval): number | null {
    const before = countBelow(this.#done, invokedMs);
    return before === countUpTo(this.#begun, completedMs) ? before : null;
  }

  /** Whether the time from the start of `first` to the end of `second` lies in one epoch. */
  joins(first: Interval, second: Interval): boolean {
    const { invokedMs } = first;
    return this.of({ invokedMs, completedMs: second.completedMs }) !== null;
  }
}

/** Groups items by key; groups are ordered by their first item. */
export function groupBy<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}
