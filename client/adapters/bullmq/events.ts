// Turns a queue's state changes into the events of BullMQ's `QueueEvents`. The broker reports only
// states, so names, results and errors are looked up. Rule: after a gap in the changes, the jobs
// that are awaited or were seen unfinished are looked up, so that no `waitUntilFinished` hangs.

import type { JobChange, JobEntry } from "@felix/wire";
import { guarded, outlast } from "../../call/call_guard.ts";
import { pauseAfter } from "../../jobs/queue_link.ts";
import type { JobJson } from "./bullmq_types.ts";
import { headerOf, isPrioritized, jsonOf, notesIn, notesOf, stateOf } from "./job_format.ts";
import { type WholeEntry, withResult } from "./results.ts";
import { mapBounded, referenceOf, type SharedQueue } from "./shared_queue.ts";

/** Maximum unfinished jobs whose last state is remembered. */
const MAX_SEEN = 100_000;
/** Maximum finished jobs whose last state is remembered. */
const MAX_ENDED = 1000;
/** How long to wait for the result of a job that is reported as completed. */
const RESULT_MS = 1000;
const MAX_WAIT_MS = 10_000;

/** An event's name and members. */
type Event = readonly [name: string, members?: Record<string, unknown>];
/** An event as Redis returns it: its id, and names and values in turn. */
export type RawEvent = [id: string, fields: string[]];

type Change = Pick<JobChange, "state" | "at_ms" | "lapsed">;

interface Seen {
  readonly state: string;
  /** Its last progress, as JSON. */
  readonly progress?: string | undefined;
  readonly dueMs: bigint | undefined;
  /** Tells the job from a later one with its id. */
  readonly timestamp: number;
}

export class Events {
  readonly #queue: SharedQueue;
  readonly #stop = new AbortController();
  readonly #seen = new Map<string, Seen>();
  readonly #ended = new Map<string, Seen>();
  /** By Felix id, BullMQ's id of a delayed job if they differ. Its cancel deletes its header. */
  readonly #timers = new Map<string, string>();
  #cursor: Promise<string> | undefined;
  #count = 0;
  readonly #startMs = Date.now();

  constructor(queue: SharedQueue) {
    this.#queue = queue;
  }

  /** Resolves once no later change can be missed. */
  start(): Promise<string> {
    return this.#cursor ??= this.#queue.ask("deno.queue_events", { wait_ms: 0 })
      .then(({ next }) => next, (error) => {
        this.#cursor = undefined;
        throw error;
      });
  }

  stop(): void {
    this.#stop.abort();
  }

  /** The next events; none after `waitMs`, or once it has stopped. */
  async read(waitMs: number): Promise<RawEvent[]> {
    const { signal } = this.#stop;
    try {
      const read = () =>
        this.#read(Math.min(Math.ceil(waitMs) || MAX_WAIT_MS, MAX_WAIT_MS), signal);
      const events = await guarded(
        "queue.events",
        { signal },
        Infinity,
        (guard) => outlast(guard, read, pauseAfter),
      );
      return events.map(([event, members]) => [
        `${Date.now()}-${this.#count++}`,
        Object.entries({ event, ...members }).flatMap(([name, value]) =>
          value === undefined ? [] : [name, `${value}`]
        ),
      ]);
    } catch (error) {
      if (signal.aborted) return [];
      throw error;
    }
  }

  async #read(wait_ms: number, signal: AbortSignal): Promise<Event[]> {
    const queue = this.#queue;
    const after = await this.start();
    const page = await queue.ask("deno.queue_events", { after, wait_ms }, { signal });
    const keyOf = ({ offset, id }: JobChange) => offset ?? id;
    const jobs = [...new Map(page.events.map((change) => [keyOf(change), change])).values()];
    const done = new Set(page.events.filter(({ state }) => state === "completed").map(keyOf));
    const lookUp = async (job: JobChange) =>
      [keyOf(job), await this.#lookUp(job, done.has(keyOf(job)))] as const;
    const someEnded = page.events.some(({ state }) => state === "completed" || state === "dead");
    const [found, missed, counts] = await Promise.all([
      mapBounded(jobs, lookUp),
      page.gap ? this.#missed() : [],
      someEnded ? queue.ask("deno.queue_describe", {}) : null,
    ]);
    const entries = new Map(found);
    // Nothing changes before here, so a read that fails can be repeated.
    this.#cursor = Promise.resolve(page.next);
    if (page.gap) this.#seen.clear();
    const events = [
      ...missed,
      ...page.events.map((change) => [change, entries.get(keyOf(change))] as const),
    ]
      .flatMap(([change, job]) => job === undefined ? [] : this.#eventsOf(change, job));
    // The counts may be ahead of the events, whose last one then brings its own `drained`.
    const isDrained = counts?.waiting === 0n && counts.active === 0n &&
      [...this.#seen.values()].every(({ state }) =>
        state === "delayed" || state === "waiting-children"
      );
    return isDrained ? [...events, ["drained"]] : events;
  }

  async #lookUp(job: JobChange, isCompleted: boolean): Promise<Job | undefined> {
    const { offset, id, origin } = job;
    const reference = referenceOf({ offset, id, origin } as JobEntry);
    let entry = await this.#queue.entry(reference);
    if (isCompleted && entry?.state === "active") {
      // A retried job shows its result only once its dead letter has been deleted.
      await this.#queue.ask("deno.job_get", { ...reference, wait_ms: RESULT_MS });
      entry = await this.#queue.entry(reference);
    }
    if (isCompleted) entry = await withResult(this.#queue, entry);
    return entry && jobOf({ ...id !== undefined && { id }, ...entry });
  }

  /** The ends of the jobs that may have finished in a gap. */
  async #missed(): Promise<(readonly [Change, Job])[]> {
    const active = [...this.#seen].filter(([, { state }]) => state === "active").map(([id]) => id);
    const ids = [...new Set([...this.#queue.awaited, ...active])];
    const entries = await mapBounded(
      ids,
      async (id) => withResult(this.#queue, await this.#queue.find(id)),
    );
    return entries.flatMap((entry) => {
      const state = entry?.removed ? "completed" : entry?.state;
      const hasFailed = state === "dead" || (state === "cancelled" && entry!.errors !== undefined);
      if (state !== "completed" && !hasFailed) return [];
      return [[{ state: hasFailed ? "dead" : "completed", at_ms: 0n }, jobOf(entry!)] as const];
    });
  }

  #eventsOf({ state, at_ms, lapsed }: Change, job: Job): Event[] {
    const { name, attemptsMade, failedReason = "", returnvalue = "null" } = job.json;
    const { dueMs, felixId, json: { id, timestamp, opts } } = job;
    const timer = this.#timers.get(felixId);
    const jobId = id === felixId ? timer ?? id : id;
    const ended = this.#ended.get(jobId);
    const seen = this.#seen.get(jobId) ?? (ended?.timestamp === timestamp ? ended : undefined);
    const prev = seen?.state;
    const see = (state: string, progress = seen?.progress): void => {
      if (this.#seen.size === MAX_SEEN) {
        this.#seen.clear();
        this.#timers.clear();
      }
      const jobs = hasEnded(state) ? this.#ended : this.#seen;
      jobs.set(jobId, { state, progress, dueMs, timestamp });
      if (this.#ended.size > MAX_ENDED) this.#ended.delete(this.#ended.keys().next().value!);
    };
    const isNew = seen === undefined && !(job.firstFailedMs <= at_ms);
    const added: Event[] = isNew ? [["added", { jobId, name }]] : [];
    if (timer === jobId && state !== "delayed") this.#timers.delete(felixId);
    switch (state) {
      case "waiting":
        see(state);
        if (lapsed) return [[state, { jobId, prev: "active" }], ["stalled", { jobId }]];
        if (isNew && !opts.delay) return [...added, [state, { jobId }]];
        return [[state, { jobId, prev: prev ?? (isNew ? "delayed" : "failed") }]];
      case "delayed": {
        if (job.waits !== undefined && (isNew || job.waits || !opts.delay)) {
          // A parent may be written again while it waits, and is a timer for a moment afterwards.
          const data = job.timerProgress;
          see("waiting-children", data);
          const isAdded = isNew && timestamp >= this.#startMs;
          const progress: Event[] = data && data !== seen?.progress
            ? [["progress", { jobId, data }]]
            : [];
          return isAdded ? [...added, ["waiting-children", { jobId }], ...progress] : progress;
        }
        if (jobId !== felixId) this.#timers.set(felixId, jobId);
        const removed: Event[] = timer !== jobId && this.#seen.delete(timer!)
          ? [["removed", { jobId: timer, prev: state }]]
          : [];
        // A job without a delay is a timer for a moment if it replaces another.
        if (opts.deduplication && isNew && !opts.delay) return removed;
        see(state);
        // The broker also reports a promotion, and the replacement that changes a job's data.
        if (prev === state && (!(dueMs! > at_ms) || dueMs === seen!.dueMs)) return [];
        return [...removed, ...added, [state, { jobId, delay: dueMs ?? at_ms }]];
      }
      case "retrying":
      case "parked":
        if (state === "parked" && !job.isNative) {
          see("waiting-children");
          return [["waiting-children", { jobId, prev: "active" }]];
        }
        see("delayed");
        return [["delayed", { jobId, delay: dueMs ?? at_ms }]];
      case "active":
        see(state);
        // The broker does not report the end of a back-off.
        return [
          ...prev === "delayed" ? [["waiting", { jobId, prev }] as const] : [],
          [state, { jobId, prev: "waiting" }],
        ];
      case "progress": {
        const data = job.progress;
        see(prev ?? job.state, data);
        return data === seen?.progress ? [] : [[state, { jobId, data }]];
      }
    }
    this.#seen.delete(jobId);
    this.#queue.awaited.delete(jobId);
    if (state !== "completed" && state !== "dead") {
      this.#ended.delete(jobId);
      if (prev === undefined ? job.hasEnded : hasEnded(prev)) return [];
      return [["removed", { jobId, prev: prev === "waiting" ? job.waitsIn : prev }]];
    }
    see(state === "dead" ? "failed" : state);
    if (state === "completed") {
      const completed: Event = [state, { jobId, returnvalue, prev: "active" }];
      if (job.lostReason === undefined) return [completed];
      // Only `waitUntilFinished` listens to this name, and rejects.
      return [[`failed:${jobId}`, { failedReason: job.lostReason }], completed];
    }
    const isExhausted = attemptsMade >= (opts.attempts ?? 0);
    return [
      ["failed", { jobId, failedReason, prev: "active" }],
      ...isExhausted ? [["retries-exhausted", { jobId, attemptsMade }] as const] : [],
    ];
  }
}

function hasEnded(state: string): boolean {
  return state === "completed" || state === "failed" || state === "unknown";
}

/** What events say of a job. */
interface Job {
  readonly json: JobJson;
  /** Why its result cannot be read. */
  readonly lostReason: string | undefined;
  /** BullMQ's state of it when it was looked up. */
  readonly state: string;
  readonly dueMs: bigint | undefined;
  readonly felixId: string;
  /** As in its header. */
  readonly waits: boolean | undefined;
  readonly isNative: boolean;
  /** The key in which Redis would hold it while it waits. */
  readonly waitsIn: "wait" | "prioritized";
  /** Its progress as JSON, if it has reported any. */
  readonly progress: string | undefined;
  /** Likewise, of a parent before its start. */
  readonly timerProgress: string | undefined;
  readonly firstFailedMs: number;
  /** Whether a rule may have removed it, which BullMQ does not report. */
  readonly hasEnded: boolean;
}

function jobOf(entry: WholeEntry): Job {
  const header = headerOf(entry.block);
  // An id that a newer job has since taken was this job's when the event happened.
  const json = jsonOf({ ...entry, payload: undefined, superseded: false }, header);
  const { removeOnFail, attempts = 0 } = json.opts;
  const hasFailed = json.attemptsMade > 0 && (!!removeOnFail || json.attemptsMade >= attempts);
  return {
    json,
    lostReason: entry.lost?.message,
    state: entry.removed ? "completed" : stateOf(entry),
    dueMs: entry.due_ms,
    felixId: entry.id ?? json.id,
    waits: header.waits,
    isNative: header.isNative === true,
    waitsIn: isPrioritized(entry) ? "prioritized" : "wait",
    progress: JSON.stringify(notesOf(entry.progress).progress),
    timerProgress: JSON.stringify(notesIn({}, header).progress),
    firstFailedMs: Number(entry.errors?.[0]?.at_ms ?? Infinity),
    hasEnded: entry.removed === true || hasFailed,
  };
}
