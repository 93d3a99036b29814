// What a job's entries say about its waits and values (spec/jobs.md §8). It is kept for the long
// jobs that were last sent a value, so that the next value reads only the entries since then.

import { headOf } from "../journal/step_entries.ts";

/** A job with fewer bytes of entries is read again instead. */
const KEPT_FROM_BYTES = 16 * 1024;
/** The most waits of all kept jobs. A job counts as one more. */
const MAX_WAITS = 8192;

/** One name that a job waits for, or has been sent. */
interface Wait {
  /** Unix time at which the wait times out. */
  untilMs?: number;
  /** What a further value would be; absent while the wait has no outcome. */
  outcome?: "late" | "duplicate";
}

/** A summary of the first `entries` entries of one job. */
export class JobWaits {
  readonly byName: Map<unknown, Wait> = new Map();
  /** The number and size of the entries that end a wait. */
  readonly values = { count: 0, bytes: 0 };
  entries = 0;
  bytes = 0;

  add(entry: Uint8Array): void {
    const { kind, name, until, timedOut } = headOf(entry);
    this.entries++;
    this.bytes += entry.length;
    if (kind !== "wait" && kind !== "received") return;
    const wait = this.byName.get(name) ?? {};
    this.byName.set(name, wait);
    if (kind === "wait") {
      wait.untilMs ??= typeof until === "number" ? until : Infinity;
      return;
    }
    wait.outcome ??= timedOut ? "late" : "duplicate";
    this.values.count++;
    this.values.bytes += entry.length;
  }
}

/** Summaries by the id of their job's history, the least recently used first. */
export class KeptWaits {
  readonly #all = new Map<string, JobWaits>();
  /** The sum of the weights of `#all`, none of which changes while it is kept. */
  #weight = 0;

  /** Removes and returns the summary of a history, if there is one. */
  take(history: string): JobWaits | undefined {
    const waits = this.#all.get(history);
    if (this.#all.delete(history)) this.#weight -= 1 + waits!.byName.size;
    return waits;
  }

  keep(history: string, waits: JobWaits): void {
    if (waits.bytes < KEPT_FROM_BYTES) return;
    this.take(history);
    this.#all.set(history, waits);
    this.#weight += 1 + waits.byName.size;
    while (this.#weight > MAX_WAITS) this.take(this.#all.keys().next().value!);
  }
}
