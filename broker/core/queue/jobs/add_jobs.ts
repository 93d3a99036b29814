// Decides what one `add` request writes (spec/jobs.md §3). A refused request writes nothing. A
// retried request writes only what is missing, and gets the same response.

import { crc32 } from "@felix/storage";
import { CommitUnknownError, NotReadyError } from "../../committer.ts";
import type { WriteSource } from "../../publish/publish_job.ts";
import { GroupRefused, invalid } from "../shared/group_refused.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { CHARGES, SHARES } from "../shared/job_memory.ts";
import type { ArchivedId } from "../journal/id_block.ts";
import type { StampedJob } from "./job_appender.ts";
import {
  decodeTimer,
  type IdEntry,
  type JobBody,
  PREFIX,
  revisionOf,
  type Timer,
} from "../journal/job_format.ts";
import type { JobLedger } from "./job_ledger.ts";
import { StampKind } from "../journal/job_stamp.ts";
import { type EarlyValue, earlyValuesIn, withEarlyValues } from "../journal/job_terms.ts";
import { CHILD_ID_PREFIX } from "../journal/stored_steps.ts";
import { allEnded } from "./key_locks.ts";

/** A job to add. */
export interface NewJob extends JobBody {
  readonly id: string | null;
  readonly dedupeMs: number;
  /** Unix time at which the job is due; `null` for no delay. A delayed job must have an id. */
  readonly dueMs: number | null;
  /**
   * Whether to add the job even if its id is in use. A delayed job with that id is replaced,
   * also one in the delay of a restart, and hands on its values. Requires `dueMs`.
   */
  readonly replace: boolean;
  /**
   * With `replace`: stands in for the request's hash, so that another request can repeat this job.
   */
  readonly nonce?: number | undefined;
  /** With `replace`: the job is a duplicate unless its id has a timer with this `revisionOf`. */
  readonly ifRevision?: string | undefined;
  /** The schedule that this job is an extra run of. Such a job has no id. */
  readonly schedule?: string | undefined;
}

/** See `JobActions.supersede`. */
export type Supersede = (
  offset: number,
  take: (values: readonly EarlyValue[]) => void,
) => Promise<void>;

export interface AddRequest {
  readonly producer: string;
  readonly sequence: number;
  readonly jobs: readonly NewJob[];
  readonly source: WriteSource;
}

export interface AddedJob {
  /** The job's offset; `null` if it is not in the stream, as for a delayed job. */
  readonly offset: number | null;
  readonly isDuplicate: boolean;
  /**
   * The hash of the request that added the job, which tells apart jobs that have had the same id.
   * Set if the job is not in the stream (`offset` is `null`).
   */
  readonly request?: number;
}

/** Maximum size of a delayed job with its values; `JOB_LIMITS.jobBytes` of `@felix/wire`. */
const MAX_JOB_BYTES = 8_000_000;
const encoder = new TextEncoder();

/**
 * Adds the jobs of one request, and resolves when they are committed.
 * @throws {GroupRefused | StorageError | CommitUnknownError | NotReadyError}
 */
export function addJobs(
  on: GroupShard,
  ledger: JobLedger,
  supersede: Supersede,
  add: AddRequest,
): Promise<AddedJob[]> {
  const { producer, sequence, jobs } = add;
  const { journal, environment: { wallMs, jobs: { counters } } } = on;
  const { entries } = journal.jobs;
  const producerKey = PREFIX.producer + producer;
  // `join` makes a flat string; a concatenation would keep both its parts in memory.
  const keys = jobs.map(({ id }) => id === null ? producerKey : [PREFIX.id, id].join(""));
  const request = jobs.some(({ id }) => id !== null) ? hashOf(add) : 0;

  /**
   * If this request is a retry, the offsets at which its jobs without an id were already appended.
   */
  const plainOffsets = (): number[] => {
    const entry = entries.get(producerKey);
    if (entry?.type !== "producer" || entry.sequence < sequence) return [];
    if (entry.sequence > sequence) throw invalid("the producer has sent a newer request");
    const offsets: number[] = [];
    for (const [from, to] of entry.runs) for (let at = from; at < to; at++) offsets.push(at);
    return offsets;
  };

  const locked = [producerKey, ...keys];
  for (const { schedule } of jobs) if (schedule) locked.push(PREFIX.schedule + schedule);

  return ledger.locks.run(locked, async () => {
    if (ledger.appender.failure !== null) throw ledger.appender.failure;
    const delayed = keys.filter((key) => key !== producerKey && ledger.hasTimer(key));
    const values = delayed.length === 0 ? null : await journal.cache.valuesOf(delayed);
    /** The jobs of this request that an earlier one has added with their nonce, by index. */
    const earlier = new Map<number, AddedJob>();
    for (let at = 0; at < jobs.length; at++) {
      const { id, nonce, dedupeMs } = jobs[at]!;
      if (nonce === undefined) continue;
      const value = values?.get(keys[at]!);
      const newest = value ? decodeTimer(value) : entries.get(keys[at]!) as IdEntry | undefined;
      const found = newest?.request === nonce
        ? newest
        : await ledger.archive.find(id!, nonce, wallMs() - dedupeMs);
      if (found === undefined) continue;
      const isPlaced = "type" in found && found.type === "placed";
      const place = isPlaced ? { offset: found.offset } : { offset: null, request: nonce };
      earlier.set(at, { ...place, isDuplicate: true });
    }
    const nowMs = wallMs();
    const addedMs = journal.stores("added_times") ? Math.floor(nowMs) : undefined;
    const appends: StampedJob[] = [];
    const timers = new Map<string, Timer>();
    const seen = new Set<string>();
    /** The keys of the conditional replacements so far. */
    const conditional = new Set<string>();
    /** The offsets of the jobs that may be replaced in the delay of a restart, by key. */
    const restarts = new Map<string, number>();
    const replaced: ArchivedId[] = [];
    /**
     * For each job id in this request that is already in use, the hash of the request that first
     * added it.
     */
    const requests = new Map<string, number>();
    let present = plainOffsets().length;
    let newBytes = 0;

    const duplicates = jobs.map((body, at): boolean => {
      const { id, dueMs, dedupeMs, priority, attempts, schedule } = body;
      const key = keys[at]!;
      const append = (kind: number, name: string, request: number, timeMs: number): void => {
        const stamp = { kind, name, priority, attempts, request, timeMs, link: 0, schedule };
        appends.push({ key, body, stamp });
      };
      if (id === null) {
        const timeMs = schedule === undefined ? 0 : Math.floor(nowMs);
        if (present-- <= 0) append(StampKind.producer, producer, sequence, timeMs);
        return false;
      }
      if (earlier.has(at)) return true;
      if (seen.has(key) && !(body.replace && timers.has(key))) return true;
      const [entry, value] = [entries.get(key), values?.get(key)];
      const owner = value === undefined ? entry : decodeTimer(value);
      const isRepeated = owner !== undefined && "request" in owner && owner.request === request;
      if (body.ifRevision !== undefined) {
        // Only an id's first job can match, so that a repeated request knows which job it added.
        const isFirst = !seen.has(key) && !conditional.has(key);
        conditional.add(key);
        const matches = value !== undefined && revisionOf(owner as Timer) === body.ifRevision;
        if (!isFirst || !(matches || isRepeated)) return true;
      }
      const isTaken = value !== undefined ||
        entry?.type === "placed" && (nowMs < entry.takenUntilMs || journal.isOpen(entry.offset));
      if (!isRepeated && isTaken && !body.replace) {
        requests.set(key, (owner as Timer | IdEntry).request);
        return true;
      }
      seen.add(key);
      if (isRepeated) return false;
      const own = timers.get(key);
      if (own !== undefined && own.request !== request) replaced.push(cancelled(id, own));
      else if (value !== undefined) replaced.push(cancelled(id, owner as Timer));
      // A cancel has freed its job's id, and passes nothing on.
      const mayRestart = body.replace && entry?.type === "placed" &&
        (entry.takenUntilMs > 0 || journal.isOpen(entry.offset));
      if (mayRestart && journal.jobs.steps.delays.size > 0) restarts.set(key, entry.offset);
      if (owner === undefined) newBytes += dueMs === null ? CHARGES.entry : CHARGES.timer;
      if (dueMs === null) append(StampKind.id, id, request, nowMs + dedupeMs);
      else {
        const timer = { dueMs, request: body.nonce ?? request, dedupeMs, addedMs, body };
        const before = own ?? (value && owner as Timer);
        timers.set(key, before ? withValues(timer, earlyValuesIn(before.body.block)) : timer);
      }
      return false;
    });

    // Check free disk space here, because delayed jobs go to the journal, whose writes skip that
    // check.
    if (timers.size > 0) {
      on.log.checkSpace(jobs.reduce((sum, { payload }) => sum + payload.length, 0));
    }
    const areChildren = newBytes > 0 && jobs.every(({ id }) => id?.startsWith(CHILD_ID_PREFIX));
    if (areChildren) on.memory.admitToFinish(newBytes, SHARES.children);
    else {
      on.memory.admit(newBytes);
      if (!entries.has(producerKey)) on.memory.admit(CHARGES.entry, SHARES.plainJobs);
      if (appends.length > 0 && plainOffsets().length === 0) on.memory.admitPlainJobs();
    }
    if (restarts.size > 0) {
      // Cancel first, so that no crash leaves two jobs under one id.
      await allEnded(
        [...restarts].map(([key, offset]) =>
          supersede(offset, (sent) => timers.set(key, withValues(timers.get(key)!, sent)))
        ),
      );
    }
    const archiving = timers.size > 0 ? ledger.archiveIds(timers.keys()) : null;
    if (archiving !== null) await archiving;
    if (replaced.length > 0 && jobs.some(({ nonce }) => nonce !== undefined)) {
      // Only the archive recognizes a repeat of a replaced job, so it must be committed first.
      for (const id of replaced.splice(0)) ledger.archive.add(id);
      await ledger.archive.flush(wallMs());
    }
    const writes: Promise<void>[] = [];
    timers.forEach((timer, key) => writes.push(ledger.putTimer(key, timer, !!values?.has(key))));
    if (appends.length > 0) writes.push(ledger.appender.append(appends, add.source));
    try {
      await (writes.length === 1 ? writes[0] : allEnded(writes));
    } catch (error) {
      // A refusal would claim that nothing was written, but the delayed jobs may have been.
      const isPartial = error instanceof NotReadyError && timers.size > 0;
      throw isPartial ? new CommitUnknownError("quorum_timeout") : error;
    }
    for (const id of replaced) ledger.archive.add(id);
    if (on.log.isSynced && timers.size + delayed.length > 0) await journal.durableAsPublish();
    counters.added += appends.length + timers.size;

    const offsets = plainOffsets().reverse();
    return duplicates.map((isDuplicate, at) => {
      if (isDuplicate) counters.duplicates++;
      if (keys[at] === producerKey) return { offset: offsets.pop()!, isDuplicate };
      if (earlier.has(at)) return earlier.get(at)!;
      const entry = entries.get(keys[at]!);
      if (entry?.type === "placed") return { offset: entry.offset, isDuplicate };
      const nonce = requests.get(keys[at]!) ?? timers.get(keys[at]!)?.request ?? request;
      return { offset: null, isDuplicate, request: nonce };
    });
  });
}

/** A delayed job with `values` in place of those that it had. @throws {GroupRefused} */
export function withValues(timer: Timer, values: readonly EarlyValue[]): Timer {
  if (values.length === 0) return timer;
  const block = withEarlyValues(timer.body.block, values);
  if (block.length + timer.body.payload.length > MAX_JOB_BYTES) {
    const message = `a delayed job has at most ${MAX_JOB_BYTES} bytes with its values`;
    throw new GroupRefused("limit_exceeded", "fatal", message, "value_limit");
  }
  return { ...timer, body: { ...timer.body, block } };
}

function cancelled(id: string, { request }: Timer): ArchivedId {
  return { type: "cancelled", id, offset: 0, request };
}

/** The hash that identifies a request in the entries of its job ids. */
function hashOf({ producer, sequence }: AddRequest): number {
  const identity = encoder.encode(`${producer} ${sequence}`);
  return crc32(identity, 0, identity.length);
}
