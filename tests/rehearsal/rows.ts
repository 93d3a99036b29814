// The rows of the rehearsal: every program under every condition, and the bursts at a distance.

import { BURSTS } from "./application/bursts.ts";
import { PROGRAMS } from "./application/programs.ts";
import { CONDITIONS } from "./conditions.ts";

export interface Row {
  /** `CONDITION: PROGRAM`. */
  readonly name: string;
  readonly condition: string;
  readonly program: string;
}

export const ROWS: readonly Row[] = Object.keys(CONDITIONS).flatMap((condition) =>
  Object.keys({ ...PROGRAMS, ...condition === "distance" && BURSTS })
    .map((program) => ({ name: `${condition}: ${program}`, condition, program }))
);

/** The rows of a run without `--full`. */
export const QUICK: readonly RegExp[] = [
  /^distance: [^+]+$/,
  /^distance: (put \+ (delete|entry)|counter add \+ counter get|publish \+ add),/,
  /^(busy client: reports|slowed link: jobs|upgrade: pages)$/,
];

/** Rows that are known to be worse than a release. They are reported, and do not fail the run. */
export const KNOWN: readonly RegExp[] = [];
