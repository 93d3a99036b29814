// Checks counters (spec/cluster-tests.md §4.7): a sum includes every addition acknowledged before
// the read began, and none that began after the read ended. Sums never decrease, and no two
// additions return the same sum.

import type { Add, Count, History } from "./entry.ts";
import { countBelow, countUpTo, groupBy, inversions } from "./real_time.ts";
import type { Violation } from "./violation.ts";

/** A sum returned to a client. */
interface ObservedSum {
  readonly sum: number;
  readonly call: Add | Count;
  readonly invokedMs: number;
  readonly completedMs: number;
}

/** Violations of the rule `counter`. */
export function* brokenCounters(history: History): Generator<Violation> {
  const weak = new Set<string>();
  const calls: (Add | Count)[] = [];
  for (const entry of history) {
    if (entry.kind === "leader only") weak.add(entry.object);
    else if (entry.kind === "add" || entry.kind === "count") calls.push(entry);
  }
  for (const ofKey of groupBy(calls, ({ object, key }) => `${object} ${key}`).values()) {
    if (weak.has(ofKey[0]!.object)) continue;
    // Order equal sums by start time, so that they are never reported as a decrease.
    const sums = ofKey.flatMap(sumsOf)
      .sort((a, b) => a.sum - b.sum || a.invokedMs - b.invokedMs);
    yield* outOfBounds(ofKey.filter((call) => call.kind === "add"), sums);
    yield* falling(sums);
  }
}

function sumsOf(call: Add | Count): ObservedSum[] {
  const { invokedMs, completedMs, outcome, sum } = call;
  if (outcome !== "ok" || sum === undefined) return [];
  return [{ sum: sum ?? 0, call, invokedMs, completedMs }];
}

function* outOfBounds(adds: readonly Add[], sums: readonly ObservedSum[]): Generator<Violation> {
  const begun = adds.filter(({ outcome }) => outcome !== "fail")
    .map(({ invokedMs }) => invokedMs).sort((a, b) => a - b);
  const acked = adds.filter(({ outcome }) => outcome === "ok")
    .sort((a, b) => a.completedMs - b.completedMs);
  const ends = acked.map(({ completedMs }) => completedMs);
  for (const { sum, call, invokedMs, completedMs } of sums) {
    const own = call.kind === "add" ? 1 : 0;
    const lowerBound = countBelow(ends, invokedMs) + own;
    const upperBound = countUpTo(begun, completedMs);
    const what = `${call.client} read ${sum} for ${call.key} of ${call.object}`;
    if (sum < lowerBound) {
      const piece = [...acked.slice(0, sum + 1 - own), call];
      yield { rule: "counter", what: `${what}, below the acknowledged additions`, piece };
    } else if (sum > upperBound) {
      yield { rule: "counter", what: `${what}, above the attempted additions`, piece: [call] };
    }
  }
}

/** Finds sums that decrease over time. `sums` is sorted by sum. */
function* falling(sums: readonly ObservedSum[]): Generator<Violation> {
  const report = (what: string, before: ObservedSum, after: ObservedSum): Violation => ({
    rule: "counter",
    what: `${before.call.key} of ${before.call.object} ${what}`,
    piece: [before.call, after.call],
  });
  for (const [late, early] of inversions(sums)) {
    yield report(`fell from ${early.sum} to ${late.sum}`, early, late);
  }
  for (const [sum, same] of groupBy(sums, ({ sum }) => sum)) {
    const adds = same.filter(({ call }) => call.kind === "add");
    if (adds.length > 1) yield report(`had two additions with sum ${sum}`, adds[0]!, adds[1]!);
  }
}
