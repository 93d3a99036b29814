// The journal entries that hold the history of jobs (spec/jobs.md §5). Each entry, called a *part*,
// has events of one group within one page, a range of 1,024 offsets. Pure.

import { PAGE_OFFSETS, SEPARATOR } from "./journal_format.ts";
import { FieldReader, FieldWriter } from "./fields.ts";
import { PREFIX } from "./job_format.ts";

/**
 * The kinds of job event, as bit flags. `withoutResult` includes the `completed` bit; its data
 * explains why the job has no result. `discarded` includes the `cancelled` bit, and needs journal
 * version 7: for the final run of a dead job, it has the time of death as `startedMs`, and the
 * reason as its data.
 */
export const EventKind = {
  completed: 1,
  cancelled: 2,
  failed: 4,
  withoutResult: 9,
  discarded: 10,
} as const;
/** Bit mask of the event kinds that finish a job. */
export const OUTCOMES: number = EventKind.completed | EventKind.cancelled;

/** An event in a job's history: a failed attempt, a completion or a cancellation. */
export interface JobEvent {
  readonly kind: number;
  readonly offset: number;
  readonly attempts: number;
  /** Unix time at which the job was delivered; 0 if it was not, or the time is unknown. */
  readonly startedMs: number;
  readonly endedMs: number;
  /** The job's result; or in UTF-8 its error message, or why the broker cancelled it. */
  readonly data: Uint8Array;
}

/** The in-memory summary of one journal entry of job history (a part). */
export interface Part {
  readonly key: string;
  /** The order in which history entries were written. A higher number means newer events. */
  readonly sequence: number;
  readonly kinds: number;
  /** The lowest offset that has an event in this history entry; `to` is one past the highest. */
  readonly from: number;
  readonly to: number;
  readonly newestMs: number;
  readonly bytes: number;
  /** Offsets of the jobs whose events kept this history entry from expiring at the last check. */
  pinnedBy: readonly number[] | null;
}

/** The empty `data` of an event that has no result or error text. */
export const NO_DATA: Uint8Array = new Uint8Array(0);

const HEADER_BYTES = 15;
const RUN_BYTES = 23;

/**
 * Builds the journal key prefix of a group's job history. `created` is the epoch in which the group
 * was created, which distinguishes it from a deleted group with the same name.
 */
export function ownerKey(group: string, created: number): string {
  return PREFIX.history + group + SEPARATOR + created;
}

/** Extracts the group name and its creation epoch from a key prefix built by `ownerKey`. */
export function parseOwner(owner: string): { group: string; created: number } {
  const [group, created] = owner.slice(PREFIX.history.length).split(SEPARATOR);
  return { group: group!, created: Number(created) };
}

/**
 * Encodes the events of one history entry, oldest first. Equal events of consecutive jobs are
 * run-length encoded.
 */
export function encodePart(events: readonly JobEvent[]): Uint8Array {
  let kinds = 0;
  let from = Infinity;
  let to = 0;
  let newestMs = 0;
  let bytes = HEADER_BYTES;
  const starts: number[] = [];
  events.forEach((event, at) => {
    kinds |= event.kind;
    from = Math.min(from, event.offset);
    to = Math.max(to, event.offset + 1);
    newestMs = Math.max(newestMs, event.endedMs);
    if (at > 0 && continues(events[at - 1]!, event)) return;
    starts.push(at);
    bytes += RUN_BYTES + event.data.length;
  });
  const out = new FieldWriter(bytes).uint(1, kinds).uint(6, from).uint(2, to - from);
  out.uint(6, newestMs);
  starts.forEach((start, run) => {
    const { kind, offset, attempts, startedMs, endedMs, data } = events[start]!;
    out.uint(1, kind).uint(2, offset - from).uint(2, (starts[run + 1] ?? events.length) - start);
    out.uint(2, Math.min(attempts, 0xffff)).uint(6, startedMs).uint(6, endedMs);
    out.uint(4, data.length).bytes(data);
  });
  return out.written;
}

/** Summarizes a stored history entry from its header alone. @throws {SyntaxError} */
export function describePart(key: string, sequence: number, value: Uint8Array): Part {
  const fields = new FieldReader(value);
  const kinds = fields.uint(1);
  const from = fields.uint(6);
  const count = fields.uint(2);
  const isValid = value.length >= HEADER_BYTES + RUN_BYTES && kinds < 16 && count <= PAGE_OFFSETS;
  if (!isValid) throw new SyntaxError("not a part of a job history");
  const newestMs = fields.uint(6);
  const bytes = value.length;
  return { key, sequence, kinds, from, to: from + count, newestMs, bytes, pinnedBy: null };
}

/** Decodes the events of a history entry, oldest first; their `data` are views of `value`. */
export function decodePart(value: Uint8Array): JobEvent[] {
  const fields = new FieldReader(value, 1);
  const from = fields.uint(6);
  fields.skip(8);
  const events: JobEvent[] = [];
  for (let at = HEADER_BYTES; at < value.length;) {
    const kind = fields.uint(1);
    const first = from + fields.uint(2);
    const count = fields.uint(2);
    const attempts = fields.uint(2);
    const startedMs = fields.uint(6);
    const endedMs = fields.uint(6);
    const data = fields.bytes(fields.uint(4));
    for (let offset = first; offset < first + count; offset++) {
      events.push({ kind, offset, attempts, startedMs, endedMs, data });
    }
    at += RUN_BYTES + data.length;
  }
  return events;
}

function continues(before: JobEvent, event: JobEvent): boolean {
  return event.offset === before.offset + 1 && event.kind === before.kind &&
    event.attempts === before.attempts && event.startedMs === before.startedMs &&
    event.endedMs === before.endedMs && event.data.length + before.data.length === 0;
}
