// Formats check results: the history's size, and each violation with its evidence in the saved
// history format.

import type { History } from "./entry.ts";
import { lineOf } from "./text.ts";
import { RULES, type Violation } from "./violation.ts";

/** Maximum lines of evidence printed; only a counter's additions exceed it. */
const MAX_LINES = 20;

/** Formats the number of entries by kind and outcome, one line per kind. */
export function describeHistory(history: History): string {
  const counts = new Map<string, Map<string, number>>();
  for (const entry of history) {
    const outcomes = counts.get(entry.kind) ?? new Map<string, number>();
    const outcome = "outcome" in entry ? entry.outcome : "noted";
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    counts.set(entry.kind, outcomes);
  }
  return [...counts].map(([kind, outcomes]) =>
    `${kind}: ${[...outcomes].map(([outcome, count]) => `${count} ${outcome}`).join(", ")}`
  ).join("\n");
}

/** The number of violations, and the evidence for each. */
export function describeViolations(violations: readonly Violation[]): string {
  return [
    violations.length === 1 ? "1 violation" : `${violations.length} violations`,
    ...violations.flatMap(({ rule, what, piece }) => [
      `${rule}, ${RULES[rule]}: ${what}`,
      ...piece.slice(0, MAX_LINES).map((entry) => `  ${lineOf(entry)}`),
      ...piece.length > MAX_LINES ? [`  and ${piece.length - MAX_LINES} more`] : [],
    ]),
  ].join("\n");
}
