// Removing the head of a log: by offset, or by a stream's retention (spec/storage.md §12). Rules:
// whole sealed segments, oldest first, each unlink made durable, so a crash leaves a longer log
// without a gap; readers lose a segment before its file goes; the active segment stays until it has
// been left for a new one, which a policy asks for long before the segment is full.

import { moveRecordedBase } from "./metadata/base_marker.ts";
import { removeSegment } from "./cut.ts";
import type { LogState } from "./log_state.ts";
import type { Segment } from "./segment.ts";

/** How much of a log is kept; a bound that is absent does not bound. */
export interface RetentionPolicy {
  /** Most bytes of a log's segments; 1 or more. */
  readonly maxBytes?: number;
  /** Most age of a segment's newest record, microseconds; 1 or more. */
  readonly maxAgeMicros?: number;
}

/**
 * Asked before records below `until` are removed; answers the lowest offset that is still needed.
 * `hasHeaders`: some of those records may have keys or headers.
 */
export type RetentionGuard = (until: number, hasHeaders: boolean) => Promise<number>;

/**
 * Segments that a log within its bounds has, about: so much of what is to be kept may go with the
 * oldest one.
 */
const PARTS = 8;
/** No segment is left for its size alone below this: making one costs some flushes. */
const MIN_PART_BYTES = 64 * 1024;

/** Size at which a segment is left for a new one, which is `segmentBytes` at most. */
export function partBytes({ maxBytes }: RetentionPolicy, segmentBytes: number): number {
  if (maxBytes === undefined) return segmentBytes;
  return Math.min(segmentBytes, Math.max(MIN_PART_BYTES, Math.ceil(maxBytes / PARTS)));
}

/** Whether the active segment has to be left for a new one; `sinceMicros`: of its first record. */
export function isRollDue(
  activeBytes: number,
  sinceMicros: number,
  policy: RetentionPolicy,
  nowMicros: number,
): boolean {
  const { maxBytes, maxAgeMicros = Infinity } = policy;
  if (maxBytes !== undefined && activeBytes > partBytes(policy, Infinity)) return true;
  return sinceMicros > 0 && nowMicros - sinceMicros > maxAgeMicros / PARTS;
}

/** What retention needs to know of a segment. */
export type RetainedSegment = Pick<Segment, "bytes" | "newestTimestampMicros">;

/** How many of `sealed`, oldest first, have to go; `activeBytes` counts and stays. */
export function countExpired(
  sealed: readonly RetainedSegment[],
  activeBytes: number,
  policy: RetentionPolicy,
  nowMicros: number,
): number {
  let bytes = activeBytes;
  for (const segment of sealed) bytes += segment.bytes;
  let count = 0;
  for (const segment of sealed) {
    const tooMany = policy.maxBytes !== undefined && bytes > policy.maxBytes;
    const age = nowMicros - segment.newestTimestampMicros;
    const tooOld = policy.maxAgeMicros !== undefined && age > policy.maxAgeMicros;
    // A time that is not known is no reason to delete.
    if (!tooMany && !(tooOld && segment.newestTimestampMicros > 0)) break;
    bytes -= segment.bytes;
    count++;
  }
  return count;
}

/**
 * Takes the `count` oldest sealed segments from readers and puts them up for removal, but for those
 * that hold records which are not committed yet, or which a snapshot has yet to read.
 */
export function condemn(state: LogState, count: number): number {
  const unread = Array.from(state.readers, ({ position }) => position);
  const going = Math.min(count, countBelow(state, Math.min(state.generations.floor, ...unread)));
  state.condemned.push(...state.sealed.splice(0, going));
  return going;
}

/** How many sealed segments hold nothing but records below `offset`. */
export function countBelow(state: LogState, offset: number): number {
  let count = 0;
  while (count < state.sealed.length && state.sealed[count]!.next <= offset) count++;
  return count;
}

/** Unlinks what was put up for removal; what fails stays up for the next time. */
export async function removeCondemned(state: LogState): Promise<number> {
  let bytes = 0;
  let recorded = -1;
  while (state.condemned.length > 0) {
    const segment = state.condemned[0]!;
    if (recorded < state.base) {
      recorded = state.base;
      await moveRecordedBase(state.environment.disk, state.directory, recorded);
    }
    await removeSegment(state, segment);
    // A cut may have taken it meanwhile.
    state.condemned = state.condemned.filter((other) => other !== segment);
    bytes += segment.bytes;
  }
  return bytes;
}
