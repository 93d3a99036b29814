// Chooses where an interrupted subscription resumes (spec/client.md §7.3). Pure. Too early is
// harmless, as duplicates are discarded; too late loses records.

import type { StartPosition } from "../types.ts";

/** A subscription's state at the time of a resume. */
export interface ResumePoint {
  /** First offset not received; `null` when nothing with an offset was received. */
  readonly next: bigint | null;
  /** The originally requested start. */
  readonly start: StartPosition;
  /** The shard's tail when the subscription first opened; `null` on a stream without a log. */
  readonly liveOffset: bigint | null;
  /** After a move: the first offset that the old owner did not deliver. */
  readonly movedFrom: bigint | undefined;
  /** Whether events without offsets were received. */
  readonly receivedAny: boolean;
}

/** The start position to request when an interrupted subscription resumes. */
export function resumeStart(point: ResumePoint): StartPosition {
  const { next, movedFrom } = point;
  if (next !== null) return movedFrom !== undefined && movedFrom > next ? movedFrom : next;
  if (point.receivedAny) return "latest";
  if (movedFrom !== undefined) {
    return typeof point.start === "bigint" && point.start > movedFrom ? point.start : movedFrom;
  }
  if (point.start === "latest" && point.liveOffset !== null) return point.liveOffset;
  return point.start;
}
