// A stream's output buffer: frames are appended in order and sent in as few writes as possible. An
// idle stream holds no buffer, because buffers are borrowed from a process-wide pool.

import { ByteWriter } from "@felix/wire";
import type { SendStream } from "@felix/transport";
import type { AnswerBudget } from "./answer_budget.ts";

/** A buffer that grew past this is not kept for reuse. */
const KEEP_BYTES = 256 * 1024;
const KEEP_WRITERS = 64;
/** A larger buffer is written in parts, which show that a slow reader is making progress. */
const PART_BYTES = 256 * 1024;

/** Write buffers that are not in use. */
export class WriterPool {
  readonly #free: ByteWriter[] = [];

  /** Takes an empty writer from the pool, or creates one. */
  borrow(): ByteWriter {
    return this.#free.pop() ?? new ByteWriter(4096);
  }

  /** Returns a writer to the pool. Its bytes must have been written. */
  give(writer: ByteWriter): void {
    if (writer.buffer.length > KEEP_BYTES || this.#free.length >= KEEP_WRITERS) return;
    writer.clear();
    this.#free.push(writer);
  }
}

/** What an outbox reports to its stream's session. */
export interface OutboxListener {
  /** The transport has taken bytes. */
  onProgress(): void;
  /** `queuedBytes` has changed. */
  onQueued(bytes: number): void;
}

/** The ordered output of one stream. */
export class Outbox {
  readonly #stream: SendStream;
  readonly #pool: WriterPool;
  readonly #budget: AnswerBudget;
  readonly #listener: OutboxListener | undefined;
  /** Bytes currently charged to the budget. */
  #counted = 0;
  #next: ByteWriter | null = null;
  #writing: ByteWriter | null = null;
  /** Bytes of `#writing` that have been passed to the transport. */
  #sentBytes = 0;
  #waiters: (() => void)[] | null = null;
  #broken = false;

  /** `budget` is shared by the streams of the connection. */
  constructor(
    stream: SendStream,
    pool: WriterPool,
    budget: AnswerBudget,
    listener?: OutboxListener,
  ) {
    this.#stream = stream;
    this.#pool = pool;
    this.#budget = budget;
    this.#listener = listener;
  }

  /** The buffer to append the next frame to. Call `flush` after the last frame of a batch. */
  get writer(): ByteWriter {
    return this.#next ??= this.#pool.borrow();
  }

  /** Bytes appended and not yet taken by the transport. */
  get queuedBytes(): number {
    return (this.#next?.length ?? 0) + (this.#writing?.length ?? 0);
  }

  /** Starts a write of all appended bytes, after the one in flight if there is one. */
  flush(): void {
    const out = this.#next;
    if (this.#writing !== null || out === null) return this.#account();
    this.#next = null;
    if (out.length === 0 || this.#broken) {
      this.#pool.give(out);
      this.#settled();
      return this.#account();
    }
    this.#writing = out;
    this.#sentBytes = 0;
    this.#account();
    this.#writePart(out);
  }

  /** Resolves once all queued bytes have been written, or dropped because the stream broke. */
  drained(): Promise<void> {
    this.flush();
    if (this.#writing === null) return Promise.resolve();
    return new Promise((resolve) => (this.#waiters ??= []).push(resolve));
  }

  /** Sends what is queued, then ends the stream cleanly. Never rejects. */
  async finish(): Promise<void> {
    await this.drained();
    if (this.#broken) return;
    await this.#stream.finish().catch(() => {
      this.#broken = true;
    });
  }

  #writePart(out: ByteWriter): void {
    const start = this.#sentBytes;
    this.#sentBytes = Math.min(out.length, start + PART_BYTES);
    const part = out.buffer.subarray(start, this.#sentBytes);
    this.#stream.write(part).then(this.#onWritten, this.#onBroken);
  }

  readonly #onWritten = (): void => {
    const out = this.#writing!;
    this.#listener?.onProgress();
    if (this.#sentBytes < out.length) return this.#writePart(out);
    this.#pool.give(out);
    this.#writing = null;
    if (this.#next !== null && this.#next.length > 0) this.flush();
    else this.#settled();
    this.#account();
  };

  readonly #onBroken = (): void => {
    this.#broken = true;
    this.#writing = null;
    this.#next = null;
    this.#settled();
    this.#account();
  };

  #account(): void {
    const queued = this.queuedBytes;
    if (queued === this.#counted) return;
    this.#budget.change(queued - this.#counted);
    this.#counted = queued;
    this.#listener?.onQueued(queued);
  }

  #settled(): void {
    const waiters = this.#waiters;
    if (waiters === null) return;
    this.#waiters = null;
    for (const resolve of waiters) resolve();
  }
}
