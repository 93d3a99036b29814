// How a BullMQ job is stored as a Felix job, and read back (spec/jobs.md §11). Any producer can
// write a header and any worker an error, so what is malformed counts as absent.

import { JOB_LIMITS, type JobEntry, POSITION_ID } from "@felix/wire";
import { fromUtf8, toBytes } from "../../internal/bytes.ts";
import { storedBlock } from "../../internal/stored_block.ts";
import { positionId } from "../../jobs/job_handle.ts";
import { META_HEADER, parseMeta } from "../../jobs/job_meta.ts";
import { decodeProgress, type ProgressEntry } from "../../jobs/step_format.ts";
import type { FailedFields, JobJson, JobOpts } from "./bullmq_types.ts";

export const HEADER = "felix-bullmq";
/** Jobs that wait for children are due at this Unix time, in the year 2920, or later. */
export const NEVER_MS = 30_000_000_000_000;
/** Starts the Felix id of a job with `deduplication`. */
export const DEDUPLICATED = "bullmq.de.";
/** Ids that the broker or the native client gives a meaning to. */
const RESERVED = /^(?:bullmq\.|felix\.child\.|\d{1,4}@~)/;
/** The last line of a failed attempt's text. */
const FAILED_LINE = /\n?\[BullMQ attempt (\d+)(?:, retry in (\d+) ms)?: (".*")\]$/;
/** The first line of the step entry with changed data. */
const DATA_HEAD = '{"kind":"data"}\n';
const MAX_REASON_LENGTH = 2000;

/** The value of `HEADER`. */
export interface Header {
  readonly name: string;
  readonly opts: JobOpts;
  readonly timestamp?: number | undefined;
  /** BullMQ's id, unless it is the Felix id or the job's position. */
  readonly id?: string | undefined;
  /** Unix time at which the `ttl` of its deduplication ends. */
  readonly until?: number | undefined;
  /** The id of the job scheduler that adds it. */
  readonly scheduler?: string | undefined;
  /** A random value that the jobs of one `FlowProducer` call share. */
  readonly flow?: string | undefined;
  /** Whether the parents of that call count their children in tables. */
  readonly tabled?: boolean | undefined;
  /** Of a child that was added after its parent: the name of the parent's table. */
  readonly parentTable?: string | undefined;
  /** With `parentTable`: the qualified name of its queue, which tells it from a restored copy. */
  readonly source?: string | undefined;
  /** Of a parent: its table has ended its wait, and so has all outcomes. */
  readonly isReleased?: boolean | undefined;
  /** Only of a parent: whether it waits for children. */
  readonly waits?: boolean | undefined;
  /** Of a child: its parent has so many that its worker takes the next job during the report. */
  readonly isOneOfMany?: boolean | undefined;
  /** Of a parent: its last child was removed, so Redis ignores its delay and priority. */
  readonly isUrgent?: boolean | undefined;
  /** The reason with which a parent fails at its first start. */
  readonly failure?: string | undefined;
  /** Of a parent: the progress entry that it got while it was a timer. */
  readonly notes?: string | undefined;
}

/** A progress entry, with what else may change about a job. */
export interface Notes extends ProgressEntry {
  /** The data of the last `updateData`, as JSON. */
  data?: string;
  /** Without `data`: the data is in a step entry. Each such change gets a new value. */
  dataId?: string;
  /** Starts that no failed attempt, stall or outcome accounts for. */
  starts?: number;
  stalls?: number;
  /** Whether the job has been given children, although no `FlowProducer` made it a parent. */
  isParent?: boolean;
  /** Attempts that failed up to this Unix time no longer count. */
  resetMs?: number;
  /** Like the header's, for the start that follows the failed attempt at `afterMs`. */
  failure?: { readonly reason: string; readonly afterMs: number };
}

/** What a poll or a lookup tells of a job. */
export type Entry = { readonly [Name in keyof JobEntry]?: JobEntry[Name] | undefined };

/** `name` if `isValid`, or else a name of at most 128 characters that no other gets. */
async function validName(name: string, isValid: boolean, start: string): Promise<string> {
  if (isValid) return name;
  // JSON escapes unpaired surrogates, which UTF-8 would make all alike.
  const bytes = new TextEncoder().encode(JSON.stringify(name));
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes), 0, 12);
  const digits = Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return `${start}${name.replace(/[^\w.-]/g, "_").slice(0, 64)}.${digits}`;
}

/** The stream of a BullMQ queue. */
export function streamName(prefix: string, name: string): Promise<string> {
  const isValid = prefix === "bull" && /^[a-z\d][\w.-]{0,127}$/i.test(name);
  return validName(isValid ? name : `${prefix}:${name}`, isValid, "bullmq.");
}

/** The Felix id of a `jobId`, or the schedule of a job scheduler. */
export function felixId(id: string): Promise<string> {
  const isValid = id.length <= JOB_LIMITS.nameLength && id.isWellFormed() && id !== "";
  return validName(id, isValid && !RESERVED.test(id) && !POSITION_ID.test(id), "bullmq.id.");
}

/** The Felix id that the jobs with one deduplication id share. */
export function deduplicatedId(id: string): Promise<string> {
  return validName(DEDUPLICATED + id, id.length <= 100 && id.isWellFormed(), DEDUPLICATED);
}

/** A job's header. A native job gets one with its name, and without a timestamp. */
export function headerOf(block: Uint8Array | undefined): Header & { readonly isNative?: true } {
  const { headers } = storedBlock(block);
  const textOf = (wanted: string): string | undefined => {
    const found = headers.findLast(({ name }) => name === wanted);
    return found && fromUtf8(found.value);
  };
  try {
    const header = JSON.parse(textOf(HEADER) ?? "{}");
    const isValid = Object(header.opts) === header.opts && typeof (header.id ?? "") === "string";
    if (isValid) return header;
  } catch {
    // The job counts as a native one.
  }
  return { name: parseMeta(textOf(META_HEADER)).name ?? "", opts: {}, isNative: true };
}

/** BullMQ's id of the job that a scheduler adds at `tickMs`. */
export function repeatId(scheduler: string, tickMs: number | bigint): string {
  return `repeat:${scheduler}:${tickMs}`;
}

/** The parts of a `repeatId`; `null` for any other id. */
export function tickOf(id: string): { scheduler: string; tickMs: number } | null {
  const [, scheduler, digits] = /^repeat:(.+):(\d{1,15})$/s.exec(id) ?? [];
  return scheduler === undefined ? null : { scheduler, tickMs: Number(digits) };
}

/** BullMQ's id of a job. One whose Felix id names a newer job is known by its position. */
export function idOf(entry: Entry, header: Header = headerOf(entry.block)): string {
  const { id, offset, origin, superseded, has_tick_id, tick_ms } = entry;
  if (has_tick_id && tick_ms && header.scheduler) return repeatId(header.scheduler, tick_ms);
  const own = header.id ?? (id?.startsWith(DEDUPLICATED) ? undefined : id);
  if (offset === undefined) return own ?? id!;
  return own === undefined || superseded ? positionId(0, offset, origin) : own;
}

/** Whether BullMQ calls a job `prioritized` while it waits. */
export function isPrioritized({ wide_priority = 0n, block }: Entry): boolean {
  const { opts, isUrgent } = headerOf(block);
  return wide_priority < 0 || (opts.priority! > 0 && !isUrgent);
}

/** BullMQ's state of a job; `unknown` if it was removed. */
export function stateOf(entry: Entry | undefined): string {
  const state = entry?.state ?? "expired";
  if (state === "completed" || state === "dead") {
    // The worker may have stopped before it could remove the job.
    const { removeOnComplete, removeOnFail } = headerOf(entry!.block).opts;
    if ((state === "dead" ? removeOnFail : removeOnComplete) === true) return "unknown";
  }
  if (state === "cancelled" || state === "expired") return "unknown";
  if (state === "delayed" && headerOf(entry!.block).waits) return "waiting-children";
  if (entry!.parked && entry!.due_ms! >= NEVER_MS) return "waiting-children";
  if (state === "waiting" && isPrioritized(entry!)) return "prioritized";
  return state === "dead" ? "failed" : state === "retrying" ? "delayed" : state;
}

/** The stored text of a job's `attempt`th failure: its stack, and a line with the rest. */
export function failureText(
  attempt: number,
  { failedReason, stacktrace }: FailedFields,
  delayMs: number | null,
): string {
  let reason = String(failedReason ?? "").slice(0, MAX_REASON_LENGTH);
  while (JSON.stringify(reason).length > 1.5 * MAX_REASON_LENGTH) reason = reason.slice(0, -200);
  const quoted = JSON.stringify(reason).replace(/[\u2028\u2029]/g, " ");
  const line = `[BullMQ attempt ${attempt}${delayMs ? `, retry in ${delayMs} ms` : ""}: ${quoted}]`;
  const stack = String(JSON.parse(stacktrace ?? "[]").at(-1) ?? "");
  const head = stack.slice(0, JOB_LIMITS.errorLength - line.length - 1).toWellFormed();
  return head === "" ? line : `${head}\n${line}`;
}

function failureOf({ attempt, at_ms, text }: NonNullable<JobEntry["errors"]>[number]) {
  const [line, number, delay = "0", quoted] = FAILED_LINE.exec(text) ?? [];
  const atMs = Number(at_ms);
  try {
    const reason: string = JSON.parse(quoted!);
    return {
      attempt: Number(number),
      atMs,
      delayMs: Number(delay),
      reason,
      stack: text.slice(0, -line!.length),
    };
  } catch {
    return { attempt, atMs, delayMs: 0, reason: text.split("\n", 1)[0]!, stack: text };
  }
}

/** Unix time of a job's last failed attempt, or 0. */
export function lastFailedMs({ errors }: Entry): number {
  return Number(errors?.findLast(({ lapsed }) => !lapsed)?.at_ms ?? 0);
}

/** Whether a job that has been removed had failed, with no attempt to follow. */
export function hasFailedLast({ errors, block }: Entry): boolean {
  const last = errors?.at(-1);
  if (last === undefined || last.lapsed) return false;
  const { attempt, stack } = failureOf(last);
  return attempt >= (headerOf(block).opts.attempts ?? 0) || stack.startsWith("UnrecoverableError");
}

/** The reason with which BullMQ fails a parent instead of running it. */
export function parentFailure(entry: Entry, header: Header): string | undefined {
  const { failure } = notesOf(entry.progress);
  const failedMs = lastFailedMs(entry);
  if (failure?.afterMs === failedMs) return failure.reason;
  if (failedMs > 0) return undefined;
  return header.waits ? "the job was promoted before its children finished" : header.failure;
}

export const STALLED = "job stalled more than allowable limit";

export function notesOf(progress: Uint8Array | undefined): Notes {
  return decodeProgress(progress);
}

/** A job's progress entry, or else the one in its header. */
export function notesIn({ progress, block }: Entry, header?: Header): Notes {
  if (progress?.length) return notesOf(progress);
  const { notes } = header ?? headerOf(block);
  return notesOf(typeof notes === "string" ? toBytes(notes, "job.report") : undefined);
}

/** See `Notes.isParent`. */
export function hasLateChildren({ progress }: Entry): boolean {
  return progress !== undefined && notesOf(progress).isParent === true;
}

/** The delay of a job that waits: as it was asked for if that is known, or else what is left. */
function delayOf(
  { state, due_ms }: Entry,
  { opts, waits }: Header,
  last?: { atMs: number; delayMs: number },
): number {
  if (waits) return opts.delay ?? 0;
  if (due_ms! >= NEVER_MS) return 0;
  const isBackoff = last !== undefined && Math.abs(Number(due_ms) - last.atMs - last.delayMs) < 100;
  const asked = state === "delayed" ? opts.delay : isBackoff ? last.delayMs : undefined;
  return asked ?? Math.max(0, Number(due_ms) - Date.now());
}

/** The data in a job's step entry, or else as it was added. */
function storedData({ steps, payload = new Uint8Array(0) }: Entry, header: Header): string {
  const changed = steps?.find((step) => fromUtf8(step.subarray(0, DATA_HEAD.length)) === DATA_HEAD);
  const text = fromUtf8(changed?.subarray(DATA_HEAD.length) ?? payload);
  return header.waits === undefined ? text : text.split("\n", 1)[0]!;
}

export function parentKeyOf({ parent }: JobOpts): string | undefined {
  return parent ? `${parent.queue}:${parent.id}` : undefined;
}

/** A job for BullMQ. */
export function jsonOf(entry: Entry, header: Header = headerOf(entry.block)): JobJson {
  const { state, errors = [], attempts = 0, result, started_ms, finished_ms } = entry;
  const {
    name,
    opts,
    scheduler,
    timestamp = Number((entry.has_tick_id ? entry.tick_ms : entry.added_ms) ?? Date.now()),
  } = header;
  const { data, progress = 0, starts = 0, stalls = 0, resetMs = 0 } = notesIn(entry, header);
  const failures = errors.filter(({ lapsed }) => !lapsed).map(failureOf);
  const last = failures.at(-1);
  const isDead = state === "dead";
  const isDone = state === "completed" || entry.removed === true;
  const hasStalledOut = isDead && errors.at(-1)?.lapsed === true;
  const failed = last !== undefined && last.atMs > resetMs ? last.attempt : 0;
  const attemptsMade = failed + Number(isDone || hasStalledOut);
  const stalledCounter = Math.max(stalls + Number(hasStalledOut), errors.length - failures.length);
  const isRunning = state === "active";
  // Retrying a dead job resets its delivery count.
  const hasFailed = attempts > Number(isRunning || isDone) || (state === "cancelled" && !isDone);
  const stacks = failures.map(({ stack }) => stack).filter((stack) => stack !== "");
  const id = idOf(entry, header);
  const prevMillis = Number(entry.tick_ms ?? timestamp);
  return {
    id,
    name,
    data: typeof data === "string" ? data : storedData(entry, header),
    opts: scheduler === undefined ? opts : { ...opts, jobId: id, prevMillis, delay: 0 },
    timestamp,
    delay: state === "delayed" || state === "retrying" ? delayOf(entry, header, last) : 0,
    priority: opts.priority ?? 0,
    progress,
    attemptsMade,
    attemptsStarted: Math.max(0, failed + stalledCounter + starts + Number(isRunning || isDone)),
    stalledCounter,
    stacktrace: JSON.stringify(opts.stackTraceLimit ? stacks.slice(-opts.stackTraceLimit) : stacks),
    failedReason: hasStalledOut ? STALLED : hasFailed ? last?.reason ?? entry.reason : undefined,
    returnvalue: result?.length ? fromUtf8(result) : undefined,
    processedOn: attempts > 0 ? Number(started_ms) || undefined : undefined,
    finishedOn: Number(finished_ms) || undefined,
    repeatJobKey: scheduler,
    deduplicationId: opts.deduplication?.id,
    parentKey: parentKeyOf(opts),
    parent: opts.parent &&
      {
        id: opts.parent.id,
        queueKey: opts.parent.queue,
        ...opts.failParentOnFailure && { fpof: true },
        ...opts.continueParentOnFailure && { cpof: true },
        ...opts.ignoreDependencyOnFailure && { idof: true },
        ...opts.removeDependencyOnFailure && { rdof: true },
      },
  };
}
