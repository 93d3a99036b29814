// What a worker keeps of the long jobs that it has parked, in case it gets them again
// (spec/jobs.md §8): their entries, and for the latest ones the run itself. It is only a cache.

import type { HeldClaim } from "../../groups/claim_types.ts";
import type { History } from "./step_store.ts";

/** A job with fewer entries costs little to load and replay. */
const FROM_ENTRIES = 9;
const MAX_BYTES = 64 * 1024 * 1024;
/** A run also holds whatever its handler does, which cannot be counted in bytes. */
const MAX_RUNS = 100;
/** What an entry costs besides its bytes. */
const ENTRY_BYTES = 512;

export interface ParkedJob<Run> {
  readonly history: History;
  /** The run that waits where the job was parked. */
  readonly run: Run | undefined;
}

export class ParkedJobs<Run> {
  /** By place, the oldest first. `#bytes` is the sum of `bytes`. */
  readonly #histories = new Map<string, { readonly history: History; readonly bytes: number }>();
  /** By place, the oldest first. Each is also in `#histories`. */
  readonly #runs = new Map<string, Run>();
  #bytes = 0;

  keep(claim: HeldClaim, { history, run }: ParkedJob<Run>): void {
    if (history.steps.length < FROM_ENTRIES) return;
    const place = placeOf(claim);
    // A run has decoded its entries, and its handler may hold their values.
    const bytes = (run ? 3 : 1) * history.bytes + ENTRY_BYTES * history.steps.length;
    this.#remove(place);
    this.#histories.set(place, { history, bytes });
    this.#bytes += bytes;
    if (run !== undefined) this.#runs.set(place, run);
    if (this.#runs.size > MAX_RUNS) this.#runs.delete(this.#runs.keys().next().value!);
    while (this.#bytes > MAX_BYTES) this.#remove(this.#histories.keys().next().value!);
  }

  take(claim: HeldClaim): ParkedJob<Run> | undefined {
    return this.#histories.size === 0 ? undefined : this.#remove(placeOf(claim));
  }

  #remove(place: string): ParkedJob<Run> | undefined {
    const [kept, run] = [this.#histories.get(place), this.#runs.get(place)];
    if (kept === undefined) return undefined;
    this.#histories.delete(place);
    this.#runs.delete(place);
    this.#bytes -= kept.bytes;
    return { history: kept.history, run };
  }
}

function placeOf({ shard, offset }: HeldClaim): string {
  return `${shard}/${offset}`;
}
