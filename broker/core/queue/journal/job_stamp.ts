// Encodes and decodes the "stamp", a metadata header that the broker puts first on each job record
// (spec/jobs.md §2). A new leader recovers job ids, producers and schedules from the stamps.
// Clients cannot forge one, because header names that start with `felix.` are reserved.

import { NO_BLOCK } from "../../stream/record_batch.ts";
import { FieldReader, FieldWriter } from "./fields.ts";
import { isWide, WIDE_BYTES, WIDE_MARKER } from "./job_priority.ts";

/**
 * What `Stamp.name` holds: the producer's name (for a job without an id), the job's id, or the name
 * of the schedule that added the job. A `published` record is no job: `name` is the digest of its
 * id, `request` counts the records after it in its batch, and `link` is its distance from the
 * first.
 */
export const StampKind = { producer: 0, id: 1, schedule: 2, published: 3 } as const;

/** The contents of a stamp: the header that holds a job record's metadata. */
export interface Stamp {
  readonly kind: number;
  readonly name: string;
  readonly priority: number;
  /** Maximum attempts for this job; 0 if the group's limit applies. */
  readonly attempts: number;
  /**
   * Identifies the request that added the job. For a job with an id, this is the request's hash.
   * For a job without one, it is the producer's sequence number. For a scheduled job, it is 0.
   */
  readonly request: number;
  /**
   * A Unix time. For a job with an id, it is the end of the id's deduplication window. For a
   * scheduled job, it is the time at which the job was due, or was added on demand. Otherwise it
   * is 0.
   */
  readonly timeMs: number;
  /**
   * For a job that was delayed, the version of the journal entry that held it, plus one. Recovery
   * uses this to tell which delayed job has fired. For a scheduled job, the Unix time at which the
   * schedule is next due. For any other job, 0.
   */
  readonly link: number;
  /** Unix time at which a delayed job was added. Needs version 4 of the journal. */
  readonly addedMs?: number | undefined;
  /**
   * The schedule that a producer ran on demand. It is stored after `name`, whose length takes the
   * place of `link`, so a broker that does not know it reads the stamp of an ordinary job.
   */
  readonly schedule?: string | undefined;
}

/** The stamp header's name, prefixed with its length. */
const NAME = new TextEncoder().encode("\0\x0efelix.deno.job");
/** Size of the fixed fields that precede `Stamp.name` in the header's value. */
const FIXED_BYTES = 20;
/** A flag in the header's `kind` byte. If set, six bytes of `addedMs` precede the name. */
const DATED = 0x80;

/** Returns a view of the key in a record's encoded key and headers (spec/wire.md §5.7). */
export function keyIn(block: Uint8Array): Uint8Array | null {
  return block[0] === 1 ? block.subarray(5, countAt(block)) : null;
}

/** An upper bound on the number of bytes that `writeStamped` writes. */
export function stampedBytes(block: Uint8Array, { name, schedule = "" }: Stamp): number {
  const nameBytes = 3 * (name.length + schedule.length);
  return 4 + Math.max(block.length, 5) + NAME.length + 4 + FIXED_BYTES + WIDE_BYTES + 6 + nameBytes;
}

/** Writes a record's key and headers (`block`), length-prefixed, with `stamp` as first header. */
export function writeStamped(out: FieldWriter, block: Uint8Array, stamp: Stamp): void {
  const at = countAt(block);
  const whole = out.open();
  if (block.length === 0) out.uint(1, 0).uint(4, 1);
  else out.bytes(block.subarray(0, at)).uint(4, new FieldReader(block, at).uint(4) + 1);
  const value = out.bytes(NAME).open();
  const { kind, priority, addedMs, name, schedule } = stamp;
  const link = schedule === undefined ? stamp.link : name.length;
  out.uint(1, addedMs === undefined ? kind : kind | DATED);
  out.uint(1, isWide(priority) ? WIDE_MARKER : priority);
  out.uint(2, stamp.attempts).uint(4, stamp.request).uint(6, stamp.timeMs).uint(6, link);
  if (isWide(priority)) out.uint(WIDE_BYTES, priority);
  if (addedMs !== undefined) out.uint(6, addedMs);
  out.text(schedule === undefined ? name : name + schedule).close(value);
  if (block.length > at + 4) out.bytes(block.subarray(at + 4));
  out.close(whole);
}

export function stampIn(block: Uint8Array): Stamp | null {
  const fields = fieldsOf(block);
  if (fields === null) return null;
  const length = fields.uint(4);
  const kind = fields.uint(1);
  const narrow = fields.uint(1);
  const nameBytes = length - FIXED_BYTES - (narrow === WIDE_MARKER ? WIDE_BYTES : 0);
  const stamp = {
    kind: kind & ~DATED,
    attempts: fields.uint(2),
    request: fields.uint(4),
    timeMs: fields.uint(6),
    link: fields.uint(6),
    priority: narrow === WIDE_MARKER ? fields.uint(WIDE_BYTES) | 0 : narrow,
    ...kind & DATED ? { addedMs: fields.uint(6) } : {},
    name: fields.text(kind & DATED ? nameBytes - 6 : nameBytes),
  };
  const { name, link } = stamp;
  if (stamp.kind !== StampKind.producer || link === 0) return stamp;
  return { ...stamp, name: name.slice(0, link), schedule: name.slice(link), link: 0 };
}

/** Whether a record's job has an id or belongs to a schedule; reads only its kind and time. */
export function isNamedIn(block: Uint8Array): boolean {
  return (fieldsOf(block)?.skip(12).uint(6) ?? 0) > 0 && kindIn(block) !== StampKind.published;
}

/** Reads only `kind` from a record's job metadata header; `producer` if there is no such header. */
export function kindIn(block: Uint8Array): number {
  return (fieldsOf(block)?.skip(4).uint(1) ?? StampKind.producer) & ~DATED;
}

/** Reads only the priority from a record's job metadata header; 0 if there is no such header. */
export function priorityIn(block: Uint8Array): number {
  const fields = fieldsOf(block);
  const narrow = fields?.skip(5).uint(1) ?? 0;
  return narrow === WIDE_MARKER ? fields!.skip(FIXED_BYTES - 2).uint(WIDE_BYTES) | 0 : narrow;
}

/** Reads only the attempt limit from a record's job metadata header; 0 if it has none. */
export function attemptsIn(block: Uint8Array): number {
  return fieldsOf(block)?.skip(6).uint(2) ?? 0;
}

/** A record's key and headers as the client sent them, without the job metadata header. */
export function withoutStamp(block: Uint8Array): Uint8Array {
  return withoutFirst(block, NAME);
}

/** A record's key and headers without the first header, if that has the length-prefixed `name`. */
export function withoutFirst(block: Uint8Array, name: Uint8Array): Uint8Array {
  const at = countAt(block);
  const fields = headerAt(block, at + 4, name);
  if (fields === null) return block;
  const headers = new FieldReader(block, at).uint(4) - 1;
  if (at === 1 && headers === 0) return NO_BLOCK;
  const rest = fields.skip(fields.uint(4)).rest();
  const out = new FieldWriter(at + 4 + rest.length);
  return out.bytes(block.subarray(0, at)).uint(4, headers).bytes(rest).written;
}

/** The byte position of the header count in a record's encoded key and headers. */
export function countAt(block: Uint8Array): number {
  if (block[0] !== 1) return 1;
  return 5 + ((block[1]! << 24 | block[2]! << 16 | block[3]! << 8 | block[4]!) >>> 0);
}

/**
 * Finds the job metadata header in `block`, and returns a reader positioned at the length prefix of
 * its value. Returns `null` if there is no such header.
 */
function fieldsOf(block: Uint8Array): FieldReader | null {
  return headerAt(block, countAt(block) + 4, NAME);
}

/** The byte position of a record's first header that is not a stamp. */
export function afterStamp(block: Uint8Array): number {
  const start = countAt(block) + 4;
  const fields = headerAt(block, start, NAME);
  return fields === null ? start : start + NAME.length + 4 + fields.uint(4);
}

/** Like `fieldsOf`, for the header at `start` if it has the length-prefixed `name`. */
export function headerAt(block: Uint8Array, start: number, name: Uint8Array): FieldReader | null {
  if (block.length < start + name.length + 4) return null;
  for (let at = 0; at < name.length; at++) if (block[start + at] !== name[at]) return null;
  return new FieldReader(block, start + name.length);
}

/** The schedule whose tick or run has added a job, if any. */
export function scheduleOf({ kind, name, schedule }: Stamp): string | undefined {
  return kind === StampKind.schedule ? name : schedule;
}

/** The id under which the job of a tick or run is found (spec/jobs.md §3). */
export function tickId(schedule: string, tickMs: number): string {
  return `felix.tick.${tickMs}.${schedule}`;
}
