// Which log a new leader goes on from (spec/replication.md §9.2). Pure. Rule: the newest generation
// wins, then the longest log; a longer log of an older generation may be what nobody acknowledged.

import { majorityOf } from "./high_watermark.ts";

/** Where a log ends. */
export interface LogEnd {
  /** The generation that wrote its last record; 0 for an empty log, `null`: nobody knows. */
  readonly lastGeneration: number | null;
  /** Offset of the next record. */
  readonly end: number;
  /** One past the last record that it knows to be committed. */
  readonly commit: number;
  /** It may lack records that it once confirmed: it can win an election, but decides none. */
  readonly isUnverified?: boolean;
}

/** The log that is furthest, of those that can be compared. */
export function furthest<Log extends LogEnd>(logs: readonly Log[]): Log | undefined {
  const known = logs.filter(({ lastGeneration }) => lastGeneration !== null);
  return known.find((log) => !known.some((other) => isAhead(other, log)));
}

/**
 * Whether the furthest may lack what a log without a generation holds for a majority: one that has
 * just begun anew, or a damaged one in an even set, which may just have lost the other holder.
 */
export function isShort(logs: readonly LogEnd[], majority: number): boolean {
  const reached = furthest(logs)?.end ?? 0;
  const damaged = logs.filter(({ lastGeneration }) => lastGeneration === null);
  return logs.some(({ lastGeneration, commit }) => lastGeneration === 0 && commit > reached) ||
    logs.length - damaged.length < majority && damaged.some(({ end }) => end > reached);
}

function isAhead(one: LogEnd, other: LogEnd): boolean {
  const [newest, others] = [one.lastGeneration!, other.lastGeneration!];
  return newest > others || newest === others && one.end > other.end;
}

/** How many replicas have to answer before one can lead. */
export interface Needed {
  /** Promises: a majority, so that no older leader can acknowledge anything any more. */
  readonly promises: number;
  /** Logs that can be compared: one at least of every majority that may have acknowledged. */
  readonly logs: number;
}

/** What is needed of `voters` replicas, this one included. */
export function neededOf(voters: number): Needed {
  const promises = majorityOf(voters);
  return { promises, logs: voters - promises + 1 };
}
