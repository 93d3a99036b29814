// The readers of jobs' output in one client (spec/jobs.md §14). Those of a shard share one long
// poll, which is sent again when a reader joins. Rule: a reader asks for more only once it has
// passed on what it has, so a slow one holds one response at most.

import { JOB_LIMITS, type OutputPart } from "@felix/wire";
import { startTimeout } from "../../internal/timeout.ts";
import { monotonicMs, nextTurn } from "../../runtime/runtime.ts";
import type { CallOptions } from "../../types.ts";
import type { QueueLink } from "../queue_link.ts";
import type { Mark } from "./output_format.ts";

const WAIT_MS = 5000;
/** A poll costs by its jobs, so one with many is followed by a pause. */
const JOBS_PER_MS = 10;

/** Where a job is in its queue's stream. */
export interface JobPosition {
  readonly shard: number;
  readonly offset: bigint;
  readonly origin?: string | undefined;
}

interface Reader extends Mark {
  readonly offset: bigint;
  resolve(part: OutputPart): void;
  reject(error: unknown): void;
}

/** Up to `JOB_LIMITS.batch` readers of one shard, and their request. */
interface SharedPoll {
  readonly readers: Set<Reader>;
  /** Ends the request in flight. */
  interrupt: AbortController | null;
}

/** The polls of each client, by group and shard. */
const POLLS = new WeakMap<QueueLink["jobs"], Map<string, Set<SharedPoll>>>();

/** Resolves once the job has output after `mark`, or has ended. It never settles after `signal`. */
export function awaitOutput(
  link: QueueLink,
  job: JobPosition,
  mark: Mark,
  signal: AbortSignal,
): Promise<OutputPart> {
  const byShard = POLLS.get(link.jobs) ?? new Map<string, Set<SharedPoll>>();
  POLLS.set(link.jobs, byShard);
  const { route, group } = link.scope;
  const key = JSON.stringify([route.namespace, route.name, group, job.shard, job.origin]);
  const polls = byShard.get(key) ?? new Set();
  byShard.set(key, polls);
  const known = polls.values().find(({ readers }) => readers.size < JOB_LIMITS.batch);
  const poll = known ?? { readers: new Set(), interrupt: null };
  const { promise, resolve, reject } = Promise.withResolvers<OutputPart>();
  const reader = {
    offset: job.offset,
    position: mark.position,
    hash: mark.hash,
    resolve,
    reject,
  };
  const leave = (): void => {
    poll.readers.delete(reader);
    if (poll.readers.size === 0) poll.interrupt?.abort(null);
  };
  poll.readers.add(reader);
  poll.interrupt?.abort(null);
  signal.addEventListener("abort", leave);
  if (known === undefined) {
    polls.add(poll);
    void serve(link, job, poll, () => {
      polls.delete(poll);
      if (polls.size === 0) byShard.delete(key);
    });
  }
  return promise.finally(() => signal.removeEventListener("abort", leave));
}

/** Reads what follows `mark` now; `undefined` if nothing does, and the job has not ended. */
export async function readStored(
  link: QueueLink,
  { shard, offset, origin }: JobPosition,
  { position, hash }: Mark,
  options: CallOptions,
): Promise<OutputPart | undefined> {
  const lists = { offsets: [offset], positions: [position], hashes: [hash] };
  const body = { ...lists, wait_ms: 0, ...origin !== undefined && { origin } };
  return (await link.ask(shard, "deno.output_read", body, options)).parts[0];
}

/** Polls until no reader is left, and then calls `end`. Never rejects. */
async function serve(
  link: QueueLink,
  { shard, origin }: JobPosition,
  poll: SharedPoll,
  end: () => void,
): Promise<void> {
  for (let nextMs = 0;;) {
    // The readers that were just answered ask again meanwhile.
    const pauseMs = nextMs - monotonicMs();
    await new Promise<void>((resume) =>
      pauseMs >= 1 ? startTimeout(resume, pauseMs) : nextTurn(resume)
    );
    const sent = [...poll.readers];
    if (sent.length === 0) return end();
    nextMs = monotonicMs() + sent.length / JOBS_PER_MS;
    const body = {
      offsets: sent.map(({ offset }) => offset),
      positions: sent.map(({ position }) => position),
      hashes: sent.map(({ hash }) => hash),
      wait_ms: WAIT_MS,
      ...origin !== undefined && { origin },
    };
    poll.interrupt = new AbortController();
    try {
      const { parts } = await link.ask(shard, "deno.output_read", body, {}, poll.interrupt.signal);
      for (const part of parts) {
        const reader = sent[part.index];
        if (reader !== undefined && poll.readers.delete(reader)) reader.resolve(part);
      }
    } catch (error) {
      for (const reader of sent) if (poll.readers.delete(reader)) reader.reject(error);
    }
    poll.interrupt = null;
  }
}
