// Remembers which keys were changed in each span of a cache's log, so that the watches that replay
// the same records read them only once, and then skip the spans without a key of theirs
// (spec/semantics.md §6.4). Rule: it may call a span a match that is none, but never the reverse.

/** How many offsets a span covers. */
const SPAN_OFFSETS = 256;
const BUDGET_BYTES = 4 * 1024 * 1024;
/** What a remembered key costs besides its text. */
const KEY_BYTES = 32;

/** Which keys are watched. */
export type KeyFilter = { readonly key: string } | { readonly prefix: string };

/** The committed changes of a cache. */
export interface ChangeSource {
  /** Offset after the newest visible change. */
  readonly frontier: number;
  /** The oldest offset from which all changes can be replayed. */
  readonly base: number;
  changes(
    from: number,
    until: number,
  ): Promise<{ readonly changes: readonly { readonly key: string }[]; readonly next: number }>;
}

interface Span {
  /** The offset up to which `keys` is complete. */
  readonly until: number;
  /** Sorted; `null` if the records could not be read. */
  readonly keys: Promise<readonly string[] | null>;
  bytes: number;
}

export class ChangedKeys {
  readonly #source: ChangeSource;
  /** By index, oldest use first. */
  readonly #spans = new Map<number, Span>();
  #bytes = 0;
  #isUsed = false;

  constructor(source: ChangeSource) {
    this.#source = source;
  }

  /** The end of the span that has `from`, at most `until`, and whether it may have a match. */
  async look(
    filter: KeyFilter,
    from: number,
    until: number,
  ): Promise<{ readonly next: number; readonly mayMatch: boolean }> {
    const index = Math.floor(from / SPAN_OFFSETS);
    const next = Math.min(until, (index + 1) * SPAN_OFFSETS);
    // Records that are trimmed must be reported by the read.
    if (from < this.#source.base) return { next, mayMatch: true };
    const known = this.#spans.get(index);
    const keys = await (known !== undefined && known.until >= next ? known : this.#scan(index))
      .keys;
    this.#isUsed = true;
    return { next, mayMatch: keys === null || hasMatch(keys, filter) };
  }

  /** Frees everything, unless it was used since the last call. */
  sweep(): void {
    if (!this.#isUsed) { for (const index of this.#spans.keys()) this.#forget(index); }
    this.#isUsed = false;
  }

  #scan(index: number): Span {
    const from = Math.max(index * SPAN_OFFSETS, this.#source.base);
    const until = Math.min((index + 1) * SPAN_OFFSETS, this.#source.frontier);
    const keys = this.#keysIn(from, until).then((found) => {
      if (this.#spans.get(index) === span) this.#charge(span, found);
      return found;
    }, () => null);
    const span: Span = { until, keys, bytes: 0 };
    this.#forget(index);
    this.#spans.set(index, span);
    return span;
  }

  async #keysIn(from: number, until: number): Promise<string[]> {
    const keys = new Set<string>();
    while (from < until) {
      const { changes, next } = await this.#source.changes(from, until);
      for (const { key } of changes) keys.add(key);
      from = next;
    }
    return [...keys].sort();
  }

  #charge(span: Span, keys: readonly string[]): void {
    span.bytes = keys.reduce((sum, key) => sum + KEY_BYTES + 2 * key.length, KEY_BYTES);
    this.#bytes += span.bytes;
    for (const index of this.#spans.keys()) {
      if (this.#bytes <= BUDGET_BYTES) return;
      this.#forget(index);
    }
  }

  #forget(index: number): void {
    this.#bytes -= this.#spans.get(index)?.bytes ?? 0;
    this.#spans.delete(index);
  }
}

function hasMatch(sorted: readonly string[], filter: KeyFilter): boolean {
  const wanted = "key" in filter ? filter.key : filter.prefix;
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < wanted) low = middle + 1;
    else high = middle;
  }
  return "key" in filter ? sorted[low] === wanted : sorted[low]?.startsWith(wanted) === true;
}
