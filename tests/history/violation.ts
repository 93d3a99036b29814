// A violated guarantee and its evidence. Checking the evidence alone reproduces the violation.

import type { Delivered, Entry, FinalRecord, Read, SeenRecord } from "./entry.ts";

/** The rules of spec/cluster-tests.md §4.3 to §4.8, and what each of them demands. */
export const RULES = {
  R1: "an acknowledged record is in the log",
  R2: "no record is duplicated in the log",
  R3: "all reads are consistent with a single log",
  R4: "a record acknowledged before another append began has a lower offset",
  R5: "a record that is read was appended to that stream before the read ended",
  R6: "a refused write never appears",
  R7: "reads and writes of a key are linearizable",
  R8: "an event and the state that it committed are seen together",
  R9: "a producer's records are stored in the order sent, without a gap",
  R10: "the offsets of a log are contiguous",
  R11: "a subscriber receives every record once, in order",
  counter: "a counter equals the sum of its additions",
  Q1: "a record is claimed by one consumer at a time",
  Q2: "only the leader answers for a group",
  Q3: "the attempt number increases with each delivery of a record",
  Q4: "an acknowledged record is not redelivered",
  Q5: "every record is delivered, then acknowledged or dead-lettered",
  Q6: "dead letters are exactly the records that ran out of attempts",
  Q7: "a group's cursor only advances, and only past finished records",
  Q8: "a single consumer receives records in order",
  malformed: "a value is written once, and no call ends before it begins",
} as const;

export type Rule = keyof typeof RULES;

export interface Violation {
  readonly rule: Rule;
  /** What went wrong with which record, key or offset. */
  readonly what: string;
  /** The evidence: the smallest part of the history that reproduces the violation. */
  readonly piece: readonly Entry[];
}

export type Observation = Read | Delivered;

export const placeOf = ({ shard, offset }: Pick<FinalRecord, "shard" | "offset">): string =>
  `${shard}/${offset}`;

/** A copy of a read or delivery that contains only `records`. */
export const only = (observation: Observation, ...records: SeenRecord[]): Observation => ({
  ...observation,
  records,
});

/** Builds a violation's evidence from history entries, dropping nulls and duplicates. */
export function pieceOf(...entries: (Entry | null | undefined)[]): Entry[] {
  return [...new Set(entries.filter((entry) => entry !== null && entry !== undefined))];
}
