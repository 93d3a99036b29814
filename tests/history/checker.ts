// Checks a history against all rules of spec/cluster-tests.md §4. Pure, and O(n log n) in the
// history's size. An empty result means only that no violation was seen; `describeHistory` in
// `report.ts` shows how much was tested.

import { partialCommits } from "./commits.ts";
import { brokenCounters } from "./counters.ts";
import type { Entry, History } from "./entry.ts";
import { groupsOf } from "./groups.ts";
import * as claims from "./queue_claims.ts";
import * as ends from "./queue_ends.ts";
import { staleLeaders } from "./queue_leaders.ts";
import { brokenRegisters } from "./registers.ts";
import * as content from "./stream_content.ts";
import * as order from "./stream_order.ts";
import * as reads from "./stream_reads.ts";
import { streamsOf } from "./streams.ts";
import type { Violation } from "./violation.ts";

const STREAM_RULES = [
  content.lostRecords,
  content.doubledRecords,
  reads.disagreeingReads,
  order.disorderedRecords,
  content.phantomRecords,
  content.refusedRecords,
  partialCommits,
  order.disorderedProducers,
  order.holes,
  reads.brokenSessions,
];

const GROUP_RULES = [
  claims.sharedClaims,
  staleLeaders,
  claims.miscountedDeliveries,
  claims.returnedRecords,
  ends.unfinishedRecords,
  ends.wrongDeadLetters,
  ends.wrongCursors,
  claims.disorderedDeliveries,
];

/** Maximum violations reported per rule. */
const MAX_PER_RULE = 20;

/**
 * Maximum entries of a violation's evidence that `smallest` minimizes. Longer evidence lists a
 * counter's additions, which all matter.
 */
const MAX_TRIED = 20;

/** The violations in `history`, up to 20 per check. */
export function violationsOf(history: History): Violation[] {
  return find(history).map(smallest);
}

function find(history: History): Violation[] {
  const streams = streamsOf(history);
  const groups = groupsOf(history, streams.writers);
  return [
    malformed(history),
    ...STREAM_RULES.map((rule) => rule(streams)),
    brokenRegisters(history),
    brokenCounters(history),
    ...groups.flatMap((group) => GROUP_RULES.map((rule) => rule(group))),
  ].flatMap((found) => [...found.take(MAX_PER_RULE)]);
}

/** Minimizes a violation's evidence by dropping entries that are not needed to reproduce it. */
function smallest(violation: Violation): Violation {
  let { piece } = violation;
  if (piece.length > MAX_TRIED) return violation;
  for (const entry of piece) {
    const rest = piece.filter((other) => other !== entry);
    if (find(rest).some((found) => isSame(found, violation))) piece = rest;
  }
  return { ...violation, piece };
}

const isSame = (one: Violation, other: Violation): boolean =>
  one.rule === other.rule && one.what === other.what;

/** Finds impossible entries, which indicate a bug in the recording. */
function* malformed(history: History): Generator<Violation> {
  const written = { append: new Map<string, Entry>(), put: new Map<string, Entry>() };
  for (const entry of history) {
    if ("invokedMs" in entry && !(entry.invokedMs <= entry.completedMs)) {
      const what = `a call of ${entry.client} ends before it begins`;
      yield { rule: "malformed", what, piece: [entry] };
    }
    if (entry.kind !== "append" && entry.kind !== "put") continue;
    const values = written[entry.kind];
    const before = values.get(entry.value);
    if (before !== undefined) {
      const what = `${entry.client} wrote ${entry.value}, which had been written`;
      yield { rule: "malformed", what, piece: [before, entry] };
    }
    values.set(entry.value, entry);
  }
}
