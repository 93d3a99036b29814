// Chooses the log that a new leader continues (spec/replication.md §9.2). Pure. Rule: the newest
// generation wins, then the longest log; a longer log of an older generation may end in
// unacknowledged records.

import type { LogHead } from "../messages.ts";
import { majorityOf } from "./high_watermark.ts";

/** The end of one replica's log, as compared in an election. */
export interface LogEnd {
  /** The last record's generation; 0 for an empty log, `null` if the history is damaged. */
  readonly lastGeneration: number | null;
  /** The offset after the last record in the replica's log. */
  readonly end: number;
  /** One past the last record that the replica knows to be committed. */
  readonly commit: number;
  /**
   * Whether the replica may have lost records that it acknowledged. Its log can still be chosen in
   * an election, but it does not count towards the majority.
   */
  readonly isUnverified?: boolean;
  readonly head?: LogHead;
}

/** The most advanced log, ignoring those whose history is damaged. */
export function furthest<Log extends LogEnd>(logs: readonly Log[]): Log | undefined {
  const known = logs.filter(({ lastGeneration }) => lastGeneration !== null);
  return known.find((log) => !known.some((other) => isAhead(other, log)));
}

/**
 * Whether even the most advanced of these logs may lack committed records, so that no leader may be
 * elected. That is so if an empty log reports a commit offset past the most advanced log's end. It
 * is also so if a log with a damaged generation history is longer, and the undamaged logs are not a
 * majority.
 */
export function isShort(logs: readonly LogEnd[], majority: number): boolean {
  const reached = furthest(logs)?.end ?? 0;
  const damaged = logs.filter(({ lastGeneration }) => lastGeneration === null);
  return logs.some(({ lastGeneration, commit }) => lastGeneration === 0 && commit > reached) ||
    (logs.length - damaged.length < majority && damaged.some(({ end }) => end > reached));
}

/**
 * The base that a new leader takes over from its predecessors. A base counts only as far as it is
 * committed, and only from a log of the newest generation: a later leader that did not know of it
 * may have promised to keep those records.
 */
export function inheritedBase(logs: readonly LogEnd[]): number {
  const newest = furthest(logs)?.lastGeneration;
  const current = logs.filter(({ lastGeneration }) => lastGeneration === newest);
  return Math.max(0, ...current.map(({ head, commit }) => Math.min(head?.leaderBase ?? 0, commit)));
}

function isAhead(one: LogEnd, other: LogEnd): boolean {
  const newest = one.lastGeneration!;
  const others = other.lastGeneration!;
  return newest > others || (newest === others && one.end > other.end);
}

/** How many replicas must respond to an election before the candidate may lead. */
export interface Needed {
  /**
   * Replicas that must promise to reject older leaders: a majority, so that no older leader can
   * commit any more.
   */
  readonly promises: number;
  /**
   * How many replicas' logs an election must compare: enough to overlap every majority that may
   * have acknowledged a write.
   */
  readonly logs: number;
}

/** The number of replicas needed out of `voters`, this one included. */
export function neededOf(voters: number): Needed {
  const promises = majorityOf(voters);
  return { promises, logs: voters - promises + 1 };
}
