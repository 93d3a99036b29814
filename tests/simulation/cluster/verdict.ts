// Checks the history of a run against the guarantees of its configuration, given the faults that
// actually happened.

import { GROUP, OBJECTS, QUEUE } from "../../cluster/campaign/ground.ts";
import { MAX_ATTEMPTS, VISIBILITY_MS } from "../../cluster/campaign/queue_calls.ts";
import { violationsOf } from "../../history/checker.ts";
import type { Entry, History } from "../../history/entry.ts";
import { lineOf } from "../../history/text.ts";
import { RULES, type Violation } from "../../history/violation.ts";
import { STREAMS } from "./cluster.ts";
import { FAULTS } from "./faults.ts";
import type { Round } from "./nemesis.ts";
import type { Profile } from "./profile.ts";
import type { Period } from "./scheduler.ts";

/** How long an acknowledged write may be unreplicated or unsynced on a healthy cluster. */
const EXPOSURE_MS = 1000;
/** The history rules for acks, dead letters and cursors, which survive a leader change. */
const DURABLE_GROUP_RULES = ["Q4", "Q6", "Q7"];

/** The fault periods in which the cluster's settings allow acknowledged writes to be lost. */
export function lossPeriods(profile: Profile, rounds: readonly Round[]): Period[] {
  const { consistency, replicas, fsync } = profile;
  return rounds.flatMap(({ faults, startMs, endMs }) => {
    // A failed fsync drops unsynced data too, which matters only if no other replica has it.
    const losesUnsynced = (fsync === "periodic" || fsync === "none") &&
      faults.some((name) => FAULTS[name].cutsPower || name === "failing-disk" && replicas === 1);
    if (losesUnsynced && fsync === "none") return { startMs: 0, endMs };
    const isGraceful = faults.length === 1 && FAULTS[faults[0]!].isGraceful;
    const losesUnreplicated = consistency === "Leader" && replicas > 1 && !isGraceful;
    return losesUnsynced || losesUnreplicated ? { startMs: startMs - EXPOSURE_MS, endMs } : [];
  });
}

/**
 * Returns the first violation of each rule. `changes` lists when leaders may have changed, `losses`
 * comes from `lossPeriods`, and `isDrained` says whether the consumers emptied the queue.
 */
export function checkHistory(
  history: History,
  changes: readonly Period[],
  losses: readonly Period[],
  isDrained: boolean,
): string[] {
  const leaderships = STREAMS.flatMap((object) =>
    changes.map(({ startMs: assignedMs, endMs: openedMs }, generation): Entry => (
      { kind: "leadership", object, shard: 0, broker: "", generation, assignedMs, openedMs }
    ))
  );
  const group: Entry = {
    kind: "group",
    object: QUEUE,
    shard: 0,
    group: GROUP,
    start: 0,
    visibilityMs: VISIBILITY_MS,
    maxAttempts: MAX_ATTEMPTS,
    drained: isDrained,
  };
  const only = (rules: readonly string[], entries: History) =>
    violationsOf(entries).filter(({ rule }) => rules.includes(rule));
  if (losses.length === 0) {
    const ofQueue = history.filter(({ object }) => object === QUEUE);
    return describe([
      ...violationsOf([...history, ...leaderships, group]),
      ...only(DURABLE_GROUP_RULES, [...ofQueue, group]),
    ]);
  }
  // After a possible loss of writes, offsets may have been reused, so skip the rules that identify
  // a record by its offset. Records acknowledged outside the loss periods must still be in the log
  // and be delivered.
  const weak = OBJECTS.map((object): Entry => ({ kind: "leader only", object }));
  const unsubscribed = history.filter(({ kind }) => kind !== "handed");
  const promised = history.filter((entry) =>
    entry.kind !== "append" ||
    !losses.some(({ startMs, endMs }) => entry.completedMs >= startMs && entry.invokedMs <= endMs)
  );
  return describe([
    ...violationsOf([...unsubscribed, ...leaderships, ...weak]),
    ...only(["R1", "Q5"], [...promised, group]),
  ]);
}

function describe(violations: readonly Violation[]): string[] {
  return [...Map.groupBy(violations, ({ rule }) => rule).values()].map(([first]) => {
    const { rule, what, piece } = first!;
    return [`${rule} (${RULES[rule]}): ${what}`, ...piece.slice(0, 6).map(lineOf)].join("\n    ");
  });
}
