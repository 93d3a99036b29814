// Counts the bytes of a backup or restore, throttles them, and reports progress.

import type { Call } from "../call.ts";
import { usageError } from "../flags.ts";
import { duration, size } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";

const MIB = 1024 * 1024;
const REPORT_MS = 5000;

/** How a follower stops a copy, and receives its notes. */
export interface Listener {
  readonly signal: AbortSignal;
  note(text: string): void;
}

export class Progress {
  bytes = 0;
  shardsDone = 0;
  shards = 0;
  readonly #call: Call;
  readonly #listener: Listener | undefined;
  readonly #bytesPerMs: number;
  readonly #startedMs = performance.now();
  #reportedMs = this.#startedMs;
  /** The earliest time at which the bytes counted so far are within the rate limit. */
  #dueMs = 0;

  /** @throws {InvalidArgumentError} `--mib-per-second` is 0 */
  constructor(call: Call, listener?: Listener) {
    this.#call = call;
    this.#listener = listener;
    this.#bytesPerMs = (call.flags.count("mib-per-second") ?? Infinity) * MIB / 1000;
    if (this.#bytesPerMs === 0) usageError("--mib-per-second is 1 or more");
  }

  get isThrottled(): boolean {
    return this.#bytesPerMs < Infinity;
  }

  /** Bytes and elapsed time, such as `1.5 GiB in 12s`. */
  get summary(): string {
    return `${size(this.bytes)} in ${duration(performance.now() - this.#startedMs)}`;
  }

  /** Counts bytes, and waits if they came too fast. Throws once the listener has stopped. */
  async add(bytes: number): Promise<void> {
    this.#listener?.signal.throwIfAborted();
    const nowMs = performance.now();
    this.bytes += bytes;
    if (nowMs - this.#reportedMs >= REPORT_MS) {
      this.#reportedMs = nowMs;
      this.#print(`${this.shardsDone} of ${this.shards} shards, ${this.summary}`);
    }
    // Idle time allows a burst of at most 100 ms.
    this.#dueMs = Math.max(this.#dueMs, nowMs - 100) + bytes / this.#bytesPerMs;
    if (this.#dueMs > nowMs) await new Promise((done) => setTimeout(done, this.#dueMs - nowMs));
  }

  /** Passes a line to the listener, or else prints it. */
  note(text: string): void {
    if (this.#listener === undefined) this.#print(text);
    else this.#listener.note(text);
  }

  /** Prints a line on standard error, unless the output is JSON. */
  #print(text: string): void {
    if (!this.#call.json) this.#call.host.err(`${visible(text)}\n`);
  }
}
