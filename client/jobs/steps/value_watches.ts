// Learns of the values that are sent to a worker's running jobs (spec/jobs.md §8). Rules: the jobs
// of one shard share long polls. A job that cannot be watched checks for its values by polling.

import { JOB_LIMITS } from "@felix/wire";
import { outlast } from "../../call/call_guard.ts";
import { backgroundTimeout } from "../../runtime/runtime.ts";
import { pauseAfter, type QueueLink } from "../queue_link.ts";
import type { StepStore } from "./step_store.ts";

const WAIT_MS = 20_000;
/** Most jobs that wait are parked sooner than this, and so are never watched. */
const WATCH_AFTER_MS = 100;

interface Watched {
  readonly offset: bigint;
  readonly store: StepStore;
  /** Called once: the job may have a new value, or the broker has refused to watch it. */
  onEnded(isRefused: boolean): void;
}

/** The jobs of one long poll. */
interface Batch {
  readonly shard: number;
  readonly jobs: Set<Watched>;
  /** Makes the broker answer the poll in flight at once, so that the next has the current jobs. */
  restart: AbortController;
}

/** The long polls of one worker. */
export class ValueWatches {
  readonly #link: QueueLink;
  readonly #batches = new Set<Batch>();

  constructor(link: QueueLink) {
    this.#link = link;
  }

  /** Watches a job until its `onEnded` is called. Returns a function that stops earlier. */
  add(shard: number, job: Watched): () => void {
    const open = this.#batches.values()
      .find((each) => each.shard === shard && each.jobs.size < JOB_LIMITS.waitBatch);
    const batch = open ?? { shard, jobs: new Set(), restart: new AbortController() };
    batch.jobs.add(job);
    if (open === undefined) void this.#poll(batch);
    else batch.restart.abort(null);
    return () => {
      batch.jobs.delete(job);
      if (batch.jobs.size === 0) batch.restart.abort(null);
    };
  }

  async #poll(batch: Batch): Promise<void> {
    const { jobs } = batch;
    this.#batches.add(batch);
    try {
      while (jobs.size > 0) await outlast(null, () => this.#ask(batch), pauseAfter);
    } catch {
      // The check that follows reports the error, if it also concerns the job's other requests.
      for (const job of jobs) job.onEnded(true);
    } finally {
      this.#batches.delete(batch);
    }
  }

  async #ask(batch: Batch): Promise<void> {
    const sent = [...batch.jobs];
    if (sent.length === 0) return;
    batch.restart = new AbortController();
    const offsets = sent.map(({ offset }) => offset);
    const known = sent.map(({ store }) => store.knownEntries);
    const body = { offsets, entries: known, wait_ms: WAIT_MS };
    const { signal } = batch.restart;
    const { entries } = await this.#link.ask(batch.shard, "deno.job_watch", body, {}, signal);
    for (const [at, job] of sent.entries()) {
      // The job's own steps since the request are no news.
      if (entries[at]! > job.store.knownEntries && batch.jobs.delete(job)) job.onEnded(false);
    }
  }
}

/** The watch of one run. */
export class ValueWatch {
  readonly #watches: ValueWatches | undefined;
  readonly #store: StepStore;
  readonly #check: () => void;
  #isOver = false;
  #stop: (() => void) | undefined;

  /** `check` makes the run's waits look for their values. */
  constructor(watches: ValueWatches | undefined, store: StepStore, check: () => void) {
    this.#watches = watches;
    this.#store = store;
    this.#check = check;
  }

  /** Has `check` called when a value arrives. Returns false if the caller must poll instead. */
  start({ shard, offset }: { readonly shard: number; readonly offset: bigint }): boolean {
    const watches = this.#watches;
    const store = this.#store;
    if (watches === undefined || this.#isOver) return false;
    // A load for another purpose may bring a value, which the broker then does not report.
    store.onValue = this.#check;
    const onEnded = (isRefused: boolean): void => {
      this.#isOver ||= isRefused;
      this.#stop = undefined;
      this.#check();
    };
    this.#stop ??= backgroundTimeout(() => {
      this.#stop = watches.add(shard, { offset, store, onEnded });
    }, WATCH_AFTER_MS);
    return true;
  }

  /** Stops watching, because the run has ended. */
  end(): void {
    this.#isOver = true;
    this.#stop?.();
  }
}
