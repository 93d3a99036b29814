// What a worker keeps of the long jobs that it has parked, in case it gets them again
// (spec/jobs.md §8): their entries, and for the latest ones the run itself. It is only a cache.

import type { HeldClaim } from "../../groups/claim_types.ts";
import { backgroundTimeout, monotonicMs } from "../../runtime/runtime.ts";
import type { History } from "./step_store.ts";

/** A job with fewer entries costs little to load and replay. */
const FROM_ENTRIES = 9;
const MAX_BYTES = 64 * 1024 * 1024;
/**
 * A run continues only for so long after it began. It holds its handler's variables, which cannot
 * be counted in bytes, and which a replay would renew: a deadline, a token, a flag that was read.
 */
const RUN_MS = 1000;
const MAX_RUNS = 64;
/** What an entry costs besides its bytes. */
const ENTRY_BYTES = 512;

export interface ParkedJob<Run> {
  readonly history: History;
  /** The run that waits where the job was parked. */
  readonly run: Run | undefined;
}

/** `sinceMs` is the start of a run on the monotonic clock. */
export class ParkedJobs<Run extends { readonly sinceMs: number }> {
  /** By place, the oldest first. `#bytes` is the sum of `bytes`. */
  readonly #histories = new Map<string, { readonly history: History; readonly bytes: number }>();
  /** By place, the oldest first. Each is also in `#histories`. */
  readonly #runs = new Map<string, { readonly run: Run; stopTimer(): void }>();
  #bytes = 0;

  keep(claim: HeldClaim, { history, run }: ParkedJob<Run>): void {
    if (history.steps.length < FROM_ENTRIES) return;
    const place = placeOf(claim);
    // A run has decoded its entries, and its handler may hold their values.
    const bytes = (run ? 3 : 1) * history.bytes + ENTRY_BYTES * history.steps.length;
    this.#remove(place);
    this.#histories.set(place, { history, bytes });
    this.#bytes += bytes;
    if (run !== undefined && leftMsOf(run) > 0) {
      const stopTimer = backgroundTimeout(() => this.#takeRun(place), leftMsOf(run));
      this.#runs.set(place, { run, stopTimer });
    }
    if (this.#runs.size > MAX_RUNS) this.#takeRun(this.#runs.keys().next().value!);
    while (this.#bytes > MAX_BYTES) this.#remove(this.#histories.keys().next().value!);
  }

  take(claim: HeldClaim): ParkedJob<Run> | undefined {
    return this.#histories.size === 0 ? undefined : this.#remove(placeOf(claim));
  }

  clear(): void {
    for (const place of this.#histories.keys()) this.#remove(place);
  }

  #remove(place: string): ParkedJob<Run> | undefined {
    const kept = this.#histories.get(place);
    if (kept === undefined) return undefined;
    this.#histories.delete(place);
    this.#bytes -= kept.bytes;
    return { history: kept.history, run: this.#takeRun(place) };
  }

  #takeRun(place: string): Run | undefined {
    const { run, stopTimer } = this.#runs.get(place) ?? {};
    this.#runs.delete(place);
    stopTimer?.();
    return run && leftMsOf(run) > 0 ? run : undefined;
  }
}

function leftMsOf({ sinceMs }: { readonly sinceMs: number }): number {
  return sinceMs + RUN_MS - monotonicMs();
}

function placeOf({ shard, offset }: HeldClaim): string {
  return `${shard}/${offset}`;
}
