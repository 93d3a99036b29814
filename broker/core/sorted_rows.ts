// An ordered index for millions of small rows of numbers. The rows lie in chunks of flat arrays, so
// a row takes eight bytes for each column and no object. A change moves at most one chunk's rows,
// and reading a page costs no more than that page.

const CHUNK_ROWS = 256;

/** Rows that are unique and ordered by their key: the first column, or the first two. */
export class SortedRows<Row extends readonly [number, ...number[]]> {
  #size = 0;
  /** Never holds an empty chunk. */
  #chunks: number[][] = [];
  readonly #width: number;
  readonly #hasSecondKey: boolean;
  readonly #chunkLength: number;

  constructor(width: Row["length"], keyWidth: 1 | 2 = 1, chunkRows: number = CHUNK_ROWS) {
    this.#width = width;
    this.#hasSecondKey = keyWidth === 2;
    this.#chunkLength = chunkRows * width;
  }

  get size(): number {
    return this.#size;
  }

  /** The first column of the first row. */
  get lowest(): number | undefined {
    return this.#chunks[0]?.[0];
  }

  has(key: number): boolean {
    if (this.#size === 0) return false;
    const chunk = this.#chunks[this.#chunkOf(key, 0)]!;
    return this.#compare(chunk, this.#placeIn(chunk, key, 0), key, 0) === 0;
  }

  get(key: number): Row | undefined {
    if (this.#size === 0) return undefined;
    const chunk = this.#chunks[this.#chunkOf(key, 0)]!;
    const at = this.#placeIn(chunk, key, 0);
    return this.#compare(chunk, at, key, 0) === 0 ? this.#rowAt(chunk, at) : undefined;
  }

  /** Adds a row, or replaces the row with its key. */
  set(row: Row): void {
    const [key, second = 0] = row;
    if (this.#size === 0) this.#chunks.push([]);
    const index = this.#chunkOf(key, second);
    const chunk = this.#chunks[index]!;
    const at = this.#placeIn(chunk, key, second);
    const isNew = this.#compare(chunk, at, key, second) !== 0;
    if (at === chunk.length) chunk.push(...row);
    else chunk.splice(at, isNew ? 0 : this.#width, ...row);
    if (isNew) this.#size++;
    if (chunk.length <= this.#chunkLength) return;
    const half = Math.floor(chunk.length / this.#width / 2) * this.#width;
    this.#chunks.splice(index, 1, chunk.slice(0, half), chunk.slice(half));
  }

  /** Removes the row with this key, and returns it. */
  delete(key: number, second = 0): Row | undefined {
    if (this.#size === 0) return undefined;
    const index = this.#chunkOf(key, second);
    const chunk = this.#chunks[index]!;
    const at = this.#placeIn(chunk, key, second);
    return this.#compare(chunk, at, key, second) === 0 ? this.#remove(index, at) : undefined;
  }

  /** Removes the first row, and returns it. */
  shift(): Row | undefined {
    return this.#size === 0 ? undefined : this.#remove(0, 0);
  }

  /** Removes the rows for which `isWanted` is false. */
  retain(isWanted: (row: Row) => boolean): void {
    this.#chunks = this.#chunks.map((chunk) => {
      const wanted: number[] = [];
      for (let at = 0; at < chunk.length; at += this.#width) {
        const row = this.#rowAt(chunk, at);
        if (isWanted(row)) wanted.push(...row);
        else this.#size--;
      }
      return wanted.length === chunk.length ? chunk : wanted.slice();
    }).filter(({ length }) => length > 0);
  }

  /** The number of rows with a lower key. */
  rankOf(key: number, second = -Infinity): number {
    if (this.#size === 0) return 0;
    const index = this.#chunkOf(key, second);
    let length = this.#placeIn(this.#chunks[index]!, key, second);
    for (let before = 0; before < index; before++) length += this.#chunks[before]!.length;
    return length / this.#width;
  }

  /**
   * The rows from this key on, in either direction, without the first `skip`. The index must not
   * change during the iteration.
   */
  *from(key: number, second = 0, isDescending = false, skip = 0): Generator<Row, undefined> {
    if (this.#size === 0) return;
    const step = isDescending ? -this.#width : this.#width;
    let index = this.#chunkOf(key, second);
    let chunk: number[] | undefined = this.#chunks[index]!;
    let at = this.#placeIn(chunk, key, second);
    if (isDescending && this.#compare(chunk, at, key, second) !== 0) at += step;
    for (at += skip * step; chunk !== undefined;) {
      for (; at >= 0 && at < chunk.length; at += step) yield this.#rowAt(chunk, at);
      if (!isDescending) at -= chunk.length;
      chunk = this.#chunks[index += Math.sign(step)];
      if (isDescending) at += chunk?.length ?? 0;
    }
  }

  /** The first column of the rows that `from` yields, in an index with one key column. */
  keys(from = 0, isDescending = false): IteratorObject<number, undefined> {
    return this.from(from, 0, isDescending).map((row) => row[0]);
  }

  /** The ranges of consecutive integer keys within [from, to), in an index with one key column. */
  runs(from = 0, to = Infinity): [from: number, to: number][] {
    const runs: [number, number][] = [];
    const add = (first: number, last: number): void => {
      const start = Math.max(first, from);
      const end = Math.min(last + 1, to);
      if (start >= end) return;
      if (runs.at(-1)?.[1] === start) runs.at(-1)![1] = end;
      else runs.push([start, end]);
    };
    for (let index = this.#chunkOf(from, 0); (this.#chunks[index]?.[0] ?? to) < to; index++) {
      const chunk = this.#chunks[index]!;
      const last = chunk.at(-this.#width)!;
      if (last - chunk[0]! + 1 === chunk.length / this.#width) add(chunk[0]!, last);
      else {
        const end = this.#placeIn(chunk, to, 0);
        for (let at = this.#placeIn(chunk, from, 0); at < end; at += this.#width) {
          add(chunk[at]!, chunk[at]!);
        }
      }
    }
    return runs;
  }

  #remove(index: number, at: number): Row {
    const chunk = this.#chunks[index]!;
    const row = chunk.splice(at, this.#width) as unknown as Row;
    this.#size--;
    if (chunk.length === 0) this.#chunks.splice(index, 1);
    // An array keeps its capacity when it shrinks, and a copy does not.
    else if (16 * chunk.length === this.#chunkLength) this.#chunks[index] = chunk.slice();
    return row;
  }

  #rowAt(chunk: number[], at: number): Row {
    return chunk.slice(at, at + this.#width) as unknown as Row;
  }

  /** Negative if the row at `at` has a lower key; positive also past the chunk's end. */
  #compare(chunk: number[], at: number, key: number, second: number): number {
    if (at === chunk.length) return 1;
    if (chunk[at] !== key) return chunk[at]! - key;
    return this.#hasSecondKey ? chunk[at + 1]! - second : 0;
  }

  /** The last chunk that begins at or below the key; otherwise the first. */
  #chunkOf(key: number, second: number): number {
    let low = 0;
    for (let high = this.#chunks.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      if (this.#compare(this.#chunks[middle]!, 0, key, second) <= 0) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Where the first row begins whose key is not lower. */
  #placeIn(chunk: number[], key: number, second: number): number {
    let low = 0;
    for (let high = chunk.length / this.#width; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#compare(chunk, middle * this.#width, key, second) < 0) low = middle + 1;
      else high = middle;
    }
    return low * this.#width;
  }
}

/** The part of `SortedRows` that changes nothing. */
export type SortedView<Row extends readonly [number, ...number[]]> = Omit<
  SortedRows<Row>,
  "set" | "delete" | "shift" | "retain"
>;
