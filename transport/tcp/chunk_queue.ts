// Spaces out the delivery of a socket's chunks. Deno delivers all buffered data, at times
// megabytes, before any promise continues, with a new buffer per chunk. If they were all passed on
// immediately, most would be copied through stream queues and load the garbage collector. Every
// chunk is still passed on, in order, within the same turn of the event loop.

/** Only a chunk of at least this size is followed by a pause and has its buffer freed. */
const LARGE_BYTES = 16_384;
/** Number of microtasks that a stream's reader gets to handle a chunk and read again. */
const READER_STEPS = 12;

/** Passes a socket's chunks on one at a time, and frees them. */
export class ChunkQueue {
  readonly #receive: (bytes: Uint8Array) => void;
  readonly #chunks: Uint8Array<ArrayBuffer>[] = [];
  #isPacing = false;

  /** `receive` must keep no reference to its argument. */
  constructor(receive: (bytes: Uint8Array) => void) {
    this.#receive = receive;
  }

  /** Queues or delivers a chunk. The queue takes ownership of its buffer. */
  push(chunk: Uint8Array<ArrayBuffer>): void {
    if (this.#isPacing) return void this.#chunks.push(chunk);
    const isLarge = chunk.length >= LARGE_BYTES;
    this.#pass(chunk);
    if (isLarge) void this.#throttle();
  }

  /** Passes on all queued chunks immediately. */
  flush(): void {
    for (const chunk of this.#chunks.splice(0)) this.#pass(chunk);
  }

  async #throttle(): Promise<void> {
    this.#isPacing = true;
    for (;;) {
      for (let step = 0; step < READER_STEPS; step++) await null;
      const chunk = this.#chunks.shift();
      if (chunk === undefined) break;
      this.#pass(chunk);
    }
    this.#isPacing = false;
  }

  #pass(chunk: Uint8Array<ArrayBuffer>): void {
    this.#receive(chunk);
    const { buffer, length } = chunk;
    if (length >= LARGE_BYTES && length === buffer.byteLength) buffer.transfer(0);
  }
}
