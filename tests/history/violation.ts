// A violated guarantee and its evidence. Checking the evidence alone reproduces the violation.

import type { Delivered, Entry, FinalRecord, Read, SeenRecord } from "./entry.ts";

/** The rules of spec/cluster-tests.md §4.3 to §4.8, and what each of them demands. */
export const RULES = {
  R1: "an acknowledged record is in the log",
  R2: "a record is in the log once",
  R3: "all reads show one log",
  R4: "what was acknowledged before another call began lies before it",
  R5: "what is read was written there, and before",
  R6: "what was refused is nowhere",
  R7: "reads and writes of a key happen one after the other",
  R8: "an event and the state that it committed are seen together",
  R9: "records of a producer lie in its order, without a gap",
  R10: "offsets of a log have no holes",
  R11: "a subscriber is handed every record once, in order",
  counter: "a counter holds what was added",
  Q1: "a record is with one consumer at a time",
  Q2: "only the leader answers for a group",
  Q3: "deliveries of a record are counted",
  Q4: "an acknowledged record does not come back",
  Q5: "every record is delivered and finished",
  Q6: "dead letters are the records that failed too often",
  Q7: "a cursor only rises, and over finished records",
  Q8: "a lone consumer gets records in order",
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

/** A read or a delivery. */
export type Observation = Read | Delivered;

/** Formats a record's shard and offset. */
export const placeOf = ({ shard, offset }: Pick<FinalRecord, "shard" | "offset">): string =>
  `${shard}/${offset}`;

/** A copy of a read or delivery that contains only `records`. */
export const only = (observation: Observation, ...records: SeenRecord[]): Observation => ({
  ...observation,
  records,
});

/** The given entries, without nulls or duplicates. */
export function pieceOf(...entries: (Entry | null | undefined)[]): Entry[] {
  return [...new Set(entries.filter((entry) => entry !== null && entry !== undefined))];
}
