// One shard's account for the ids of published records (spec/semantics.md §5.4). Ids are charged to
// the job memory while half of that is free, and beyond that to a reserve that jobs do not see.
// Rule: no stream takes the whole reserve, so one stream's ids never stop those of all others.

import type { IdUsage, JobEnvironment } from "./job_environment.ts";
import type { JobMemory } from "./job_memory.ts";

/** Parts of the job memory's budget. */
const SHARES = {
  /** Ids are charged to the job memory up to this use, at which any job still fits. */
  withJobs: 0.5,
  reserve: 0.05,
  reserveOfStream: 0.01,
} as const;

/** The shard's account in the job memory. */
type JobAccount = Pick<JobMemory, "advice" | "charge" | "warn">;

export class IdMemory {
  readonly #stream: string;
  readonly #jobs: JobEnvironment;
  readonly #memory: JobAccount;
  readonly #own: IdUsage = { bytes: 0, reservedBytes: 0 };
  #isClosed = false;

  /** The shards of a stream pass the same `stream`, and share its part of the reserve. */
  constructor(stream: string, jobs: JobEnvironment, memory: JobAccount) {
    this.#stream = stream;
    this.#jobs = jobs;
    this.#memory = memory;
  }

  /** Why `count` more ids of `bytes` each do not fit, and what to do; `null` if they fit. */
  refusal(count: number, bytes: number): string | null {
    const fitting = Math.floor(this.#sharedLeftBytes / bytes);
    if (count <= fitting || (count - fitting) * bytes <= this.#reserveLeftBytes) return null;
    const message = `new ids are refused, because ${this.#cause} ${this.#memory.advice}`;
    this.#memory.warn(message);
    return message;
  }

  /** Counts an id. A stored id that fits nowhere, as after a failover, counts against jobs. */
  charge(bytes: number): void {
    const isReserved = bytes > this.#sharedLeftBytes && bytes <= this.#reserveLeftBytes;
    this.#change(bytes, isReserved ? bytes : 0);
  }

  /** Releases the bytes of ids, first those in the reserve. */
  release(bytes: number): void {
    this.#change(-bytes, -Math.min(bytes, this.#own.reservedBytes));
  }

  close(): void {
    this.release(this.#own.bytes);
    this.#isClosed = true;
  }

  get #sharedLeftBytes(): number {
    return Math.max(0, SHARES.withJobs * this.#jobs.budgetBytes - this.#jobs.usedBytes);
  }

  get #reserveLeftBytes(): number {
    const { budgetBytes, ids, idsByStream } = this.#jobs;
    const ofStream = idsByStream.get(this.#stream)?.reservedBytes ?? 0;
    return Math.min(
      SHARES.reserve * budgetBytes - ids.reservedBytes,
      SHARES.reserveOfStream * budgetBytes - ofStream,
    );
  }

  /** What holds the most memory, and its remedy. It names no stream: that may be another's. */
  get #cause(): string {
    const { usedBytes, ids, idsByStream } = this.#jobs;
    const ofStream = idsByStream.get(this.#stream)?.bytes ?? 0;
    const ofOthers = ids.bytes - ofStream;
    const ofJobs = usedBytes - (ids.bytes - ids.reservedBytes);
    if (ofJobs > Math.max(ofStream, ofOthers)) {
      return "delayed, retrying and dead jobs fill the broker's job memory; remove some, or";
    }
    return ofOthers > ofStream
      ? "the ids of other streams fill the broker's memory for ids; shorten their dedupeMs, or"
      : "this stream's ids fill the broker's memory for ids; shorten dedupeMs, or";
  }

  #change(bytes: number, reservedBytes: number): void {
    if (this.#isClosed) return;
    const { ids, idsByStream } = this.#jobs;
    const ofStream = idsByStream.get(this.#stream) ?? { bytes: 0, reservedBytes: 0 };
    add(this.#own, bytes, reservedBytes);
    add(ofStream, bytes, reservedBytes);
    add(ids, bytes, reservedBytes);
    if (ofStream.bytes === 0) idsByStream.delete(this.#stream);
    else idsByStream.set(this.#stream, ofStream);
    this.#memory.charge(bytes - reservedBytes);
  }
}

function add(usage: IdUsage, bytes: number, reservedBytes: number): void {
  usage.bytes += bytes;
  usage.reservedBytes += reservedBytes;
}
