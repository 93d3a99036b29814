// Received bytes that the application has not read yet. They are copied into pages: a view would
// let a peer pin a whole socket buffer with each byte of credit.

const MIN_PAGE_BYTES = 256;
const PAGE_BYTES = 16_384;
const MAX_SPARE_PAGES = 64;

export class ByteQueue {
  readonly #spare: Uint8Array[];
  #pages: Uint8Array[] = [];
  /** Bytes already read from the first page. */
  #start = 0;
  /** Unused bytes at the end of the last buffer (page) in the queue. */
  #free = 0;
  #length = 0;

  /** `spare` holds reusable pages and is shared by the queues of a connection. */
  constructor(spare: Uint8Array[]) {
    this.#spare = spare;
  }

  get length(): number {
    return this.#length;
  }

  /** Appends a copy of `bytes`. */
  push(bytes: Uint8Array): void {
    this.#length += bytes.length;
    for (let at = 0; at < bytes.length;) {
      if (this.#free === 0) this.#addPage();
      const page = this.#pages.at(-1)!;
      const count = Math.min(this.#free, bytes.length - at);
      page.set(bytes.subarray(at, at + count), page.length - this.#free);
      this.#free -= count;
      at += count;
    }
  }

  /** Moves as many bytes as fit to `into` and returns their count. */
  shift(into: Uint8Array): number {
    const total = Math.min(into.length, this.#length);
    for (let at = 0; at < total;) {
      const page = this.#pages[0]!;
      const count = Math.min(page.length - this.#start, total - at);
      into.set(page.subarray(this.#start, this.#start + count), at);
      at += count;
      this.#start += count;
      this.#length -= count;
      if (this.#start < page.length && this.#length > 0) break;
      this.#pages.shift();
      this.#start = 0;
      if (page.length === PAGE_BYTES && this.#spare.length < MAX_SPARE_PAGES) {
        this.#spare.push(page);
      }
    }
    if (this.#length === 0) this.#free = 0;
    return total;
  }

  /** Discards all queued bytes. */
  clear(): void {
    this.#pages = [];
    this.#start = this.#free = this.#length = 0;
  }

  #addPage(): void {
    const size = Math.min(PAGE_BYTES, Math.max(MIN_PAGE_BYTES, 2 * this.#length));
    const page = this.#spare.pop() ?? new Uint8Array(size);
    this.#pages.push(page);
    this.#free = page.length;
  }
}
