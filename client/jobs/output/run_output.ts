// The output of one run of a handler (spec/jobs.md §14). Rule: chunks are stored before the result
// of their step, and before the job's outcome.

import { outlast } from "../../call/call_guard.ts";
import { StaleClaimError } from "../../errors/classes.ts";
import type { Delivery } from "../../groups/settle_request.ts";
import type { WorkerJob } from "../../groups/worker/worker_job.ts";
import { pauseAfter, type QueueLink } from "../queue_link.ts";
import type { Frame } from "./output_format.ts";
import { OutputSender } from "./output_sender.ts";
import type { Append, OutputSink, SentOutput } from "./output_sink.ts";
import { OutputWriter } from "./output_writer.ts";
import type { RunOrder } from "./run_order.ts";

/** A `pipe` reads no further chunk while this much is not stored. */
const BUFFER_BYTES = 256 * 1024;

export class RunOutput implements SentOutput {
  readonly #writer: OutputWriter;
  readonly #job: WorkerJob;
  readonly #sender: OutputSink;
  /** The pending `flush` calls, each with the length that it waits for. */
  #flushes: (PromiseWithResolvers<void> & { readonly length: number })[] = [];
  #failure: { readonly error: unknown } | undefined;

  constructor(link: QueueLink, job: WorkerJob) {
    this.#writer = new OutputWriter(link.codec);
    this.#job = job;
    this.#sender = link.outputSinks[job.claim.shard] ??= new OutputSender(link);
  }

  get claim(): Delivery {
    return this.#job.claim;
  }

  get order(): RunOrder {
    return this.#writer.chunks.order;
  }

  /** Whether a source of chunks should wait for `flush`. */
  get isFull(): boolean {
    return this.#writer.length - this.#writer.storedBytes > BUFFER_BYTES;
  }

  /** Reads what earlier runs have written. Call it before the handler. @throws {FelixError} */
  async load(link: QueueLink): Promise<void> {
    const pause = (error: unknown) => this.#isOver ? null : pauseAfter(error);
    await outlast(null, () => this.#writer.load(link, this.claim, {}), pause);
    this.#writer.chunks.start("");
  }

  /** See `ChunkList.start`. */
  start(step: string): void {
    this.#writer.chunks.start(step);
  }

  /** @throws {FelixError} the output is too large, or the broker has refused it */
  write(step: string, data: Uint8Array): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#change(this.#writer.chunks.write({ step, data }));
  }

  /** See `ChunkList.end`. @throws {FelixError} */
  end(step: string): void {
    this.#change(this.#writer.chunks.end(step));
  }

  /** See `ChunkList.sort`. An output without room for it stays as it is: its job has succeeded. */
  sort(outerOf: (step: string) => string | undefined): void {
    const frames = this.#writer.chunks.sort(outerOf);
    if (this.#writer.fits(frames)) this.#change(frames);
  }

  /** See `ChunkList.drop`. @throws {FelixError} */
  drop(step: string): void {
    this.#change(this.#writer.chunks.drop(step));
  }

  /** Resolves once the changes so far are stored. @throws {FelixError} */
  flush(): Promise<void> {
    const { length, storedBytes } = this.#writer;
    if (this.#failure !== undefined) return Promise.reject(this.#failure.error);
    if (storedBytes === length) return Promise.resolve();
    const flush = { ...Promise.withResolvers<void>(), length };
    this.#flushes.push(flush);
    this.#sender.add(this, true);
    return flush.promise;
  }

  nextAppend(): Append | null {
    if (this.#isOver) this.fail(this.#job.interruption ?? new RangeError("the run has ended"));
    return this.#failure === undefined ? this.#writer.nextAppend() : null;
  }

  confirm(): void {
    this.#writer.confirm();
    const { length, storedBytes } = this.#writer;
    for (const flush of this.#flushes) if (flush.length <= storedBytes) flush.resolve();
    this.#flushes = this.#flushes.filter((flush) => flush.length > storedBytes);
    if (storedBytes < length) this.#sender.add(this, this.#flushes.length > 0);
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    for (const { reject } of this.#flushes.splice(0)) reject(error);
    if (error instanceof StaleClaimError) this.#job.abort(error);
  }

  get #isOver(): boolean {
    return this.#job.state !== "running" || this.#job.interruption !== undefined;
  }

  #change(frames: readonly Frame[]): void {
    this.#writer.change(frames);
    if (frames.length > 0) this.#sender.add(this, false);
  }
}

/** Passes each chunk of `source` to `write`, and returns them all. `signal` also ends a stall. */
export async function pipeChunks<Chunk>(
  source: AsyncIterable<Chunk> | Iterable<Chunk>,
  write: (chunk: Chunk) => Promise<void> | void,
  signal: AbortSignal,
): Promise<Chunk[]> {
  signal.throwIfAborted();
  const chunks: Chunk[] = [];
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  const copy = async (): Promise<void> => {
    for await (const chunk of source) {
      signal.throwIfAborted();
      await write(chunk);
      chunks.push(chunk);
    }
  };
  signal.addEventListener("abort", abort);
  try {
    await Promise.race([copy(), aborted]);
    return chunks;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
