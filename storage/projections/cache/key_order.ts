// The order of a table's keys, sorted only as far as listings need it (an incremental quicksort).
// Sorting everything at once would stall the broker for seconds. Rows are in unsorted buckets with
// ascending bounds, and a listing halves the bucket that it reaches until that is small. Buckets
// are linked lists, so adding or removing a row takes constant time and compares no keys.

/** A bucket with fewer wanted rows is sorted instead of split. */
const SAMPLE_ROWS = 64;
/** Estimated heap bytes of a bucket, without the text of its bound. */
const BUCKET_BYTES = 96;
/** With more new rows than this, starting again is quicker than finding each row's bucket. */
const MAX_ADDED = { rows: 1024, share: 1 / 16 } as const;
const GROWTH = 1.25;
const END = -1;
/** The list of the rows that were added since the last listing. */
const UNPLACED = 0;

/** Rows 0 to `size - 1`, with distinct keys. */
interface Rows {
  readonly size: number;
  keyAt(row: number): string;
  isBefore(row: number, key: string): boolean;
}

/** The rows with keys from `low` up to the next bucket's `low`. */
interface Bucket {
  readonly low: string;
  readonly list: number;
}

export class KeyOrder {
  readonly #rows: Rows;
  readonly #buckets: Bucket[] = [{ low: "", list: 1 }];
  /** The first row of each list. */
  readonly #heads = [END, END];
  #next: Int32Array<ArrayBuffer>;
  /** For the first row of a list, the complement (`~`) of the list's number. */
  #previous: Int32Array<ArrayBuffer>;
  #bucketBytes = 0;
  #addedSinceListing = 0;

  constructor(rows: Rows) {
    this.#rows = rows;
    this.#next = new Int32Array(rows.size);
    this.#previous = new Int32Array(rows.size);
    for (let row = 0; row < rows.size; row++) this.#link(row, this.#buckets[0]!.list);
  }

  /** An upper estimate of the memory in use. It never falls. */
  get bytes(): number {
    return 2 * this.#next.byteLength + this.#bucketBytes;
  }

  /** Whether a new order would serve the next listing sooner. */
  get isOutdated(): boolean {
    return this.#addedSinceListing > MAX_ADDED.rows + MAX_ADDED.share * this.#rows.size;
  }

  /** Adds the table's new last row. */
  add(row: number): void {
    if (row === this.#next.length) {
      const bytes = 4 * Math.ceil(GROWTH * (row + 1));
      this.#next = new Int32Array(this.#next.buffer.transferToFixedLength(bytes));
      this.#previous = new Int32Array(this.#previous.buffer.transferToFixedLength(bytes));
    }
    this.#link(row, UNPLACED);
    this.#addedSinceListing++;
  }

  /** Removes `row`, whose number the table gives to its `last` row. */
  remove(row: number, last: number): void {
    this.#unlink(row);
    if (row === last) return;
    this.#join(this.#previous[last]!, row);
    this.#join(row, this.#next[last]!);
  }

  /** The keys of the wanted rows with `prefix` and above `after`, ascending. */
  *keys(
    prefix: string,
    after: string | undefined,
    isWanted: (row: number) => boolean,
  ): Generator<string> {
    this.#placeNewRows();
    const first = after === undefined || after < prefix ? prefix : `${after}\0`;
    for (let from: string | undefined = first; from?.startsWith(prefix);) {
      const start: string = from;
      const at = this.#search((low) => start < low);
      const { keys, isWhole } = this.#sample(this.#buckets[at]!, isWanted);
      if (isWhole) {
        yield* keys.filter((key) => key >= start && key.startsWith(prefix));
        this.#dropEmptyAfter(at);
        from = this.#buckets[at + 1]?.low;
      } else this.#split(at, keys[keys.length >> 1]!);
    }
  }

  #placeNewRows(): void {
    this.#addedSinceListing = 0;
    while (this.#heads[UNPLACED] !== END) {
      const row = this.#heads[UNPLACED]!;
      this.#unlink(row);
      this.#link(row, this.#buckets[this.#search((low) => this.#rows.isBefore(row, low))]!.list);
    }
  }

  /** The position of the bucket for a key, which `isBefore` compares with a bound. */
  #search(isBefore: (low: string) => boolean): number {
    let at = 0;
    for (let end = this.#buckets.length; end - at > 1;) {
      const middle = (at + end) >> 1;
      if (isBefore(this.#buckets[middle]!.low)) end = middle;
      else at = middle;
    }
    return at;
  }

  /** The sorted keys of a bucket's wanted rows, or of evenly spaced ones if there are many. */
  #sample(
    { list }: Bucket,
    isWanted: (row: number) => boolean,
  ): { keys: string[]; isWhole: boolean } {
    let rows: number[] = [];
    let stride = 1;
    for (let row = this.#heads[list]!, seen = 0; row !== END; row = this.#next[row]!) {
      if (!isWanted(row) || seen++ % stride !== 0 || rows.push(row) < SAMPLE_ROWS) continue;
      rows = rows.filter((_, index) => index % 2 === 0);
      stride *= 2;
    }
    return { keys: rows.map((row) => this.#rows.keyAt(row)).sort(), isWhole: stride === 1 };
  }

  /** Moves the keys from `low` on to a new bucket. */
  #split(at: number, low: string): void {
    const lower = this.#buckets[at]!.list;
    const upper = this.#heads.push(END) - 1;
    let row = this.#heads[lower]!;
    this.#heads[lower] = END;
    while (row !== END) {
      const next = this.#next[row]!;
      this.#link(row, this.#rows.isBefore(row, low) ? lower : upper);
      row = next;
    }
    this.#buckets.splice(at + 1, 0, { low, list: upper });
    this.#bucketBytes += BUCKET_BYTES + 2 * low.length;
  }

  #dropEmptyAfter(at: number): void {
    const buckets = this.#buckets;
    let end = at + 1;
    while (end < buckets.length && this.#heads[buckets[end]!.list] === END) end++;
    if (end > at + 1) buckets.splice(at + 1, end - at - 1);
  }

  #link(row: number, list: number): void {
    this.#join(row, this.#heads[list]!);
    this.#join(~list, row);
  }

  #unlink(row: number): void {
    this.#join(this.#previous[row]!, this.#next[row]!);
  }

  #join(previous: number, next: number): void {
    if (previous < 0) this.#heads[~previous] = next;
    else this.#next[previous] = next;
    if (next !== END) this.#previous[next] = previous;
  }
}
