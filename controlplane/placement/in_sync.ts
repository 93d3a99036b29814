// Decides which followers are in sync with their leader (spec/controlplane.md §9.8). Pure. Rule:
// lag is measured in time as well as in records. A follower of a busy shard is in sync while it
// keeps up; an unreachable follower never is, even if the shard is idle.

import { currentReport, isNear, isRelocating, lastOffset, MAX_SAMPLE_AGE_MS } from "./evidence.ts";
import type { Reported } from "./evidence.ts";
import type { Handover, PlacementInput, PlannedStep, RecentTails } from "./input.ts";
import { keyText } from "./shard.ts";

/** Minimum time between two samples of a leader's tail. */
const SAMPLE_MS = 5000;
/** After a step of a move, how long the leader has to confirm the replicas that were in sync. */
const HANDOVER_MS = 10_000;

/** Why a follower is not in sync. `unreported`: the leader is new or has no current report. */
export type SyncFault = "unreachable" | "lagging" | "unreported";

/** Samples each shard's log end from its leader's report, to judge whether followers keep up. */
export function trackTails(
  { reports, recentTails, nowMillis }: PlacementInput,
): Map<string, RecentTails> {
  const tails = new Map<string, RecentTails>();
  for (const { key, generation, leader_offset: offset, reported_at_millis } of reports) {
    if (offset === undefined) continue;
    const text = keyText(key);
    const known = recentTails?.get(text);
    const newer = { offset, atMillis: nowMillis, reportedAtMillis: reported_at_millis };
    if (known?.generation !== generation) tails.set(text, { generation, older: newer, newer });
    else if (nowMillis - known.newer.atMillis < SAMPLE_MS) tails.set(text, known);
    else tails.set(text, { generation, older: known.newer, newer });
  }
  return tails;
}

/** Notes which replicas are in sync before the moves among `steps` begin a new generation. */
export function trackHandovers(
  input: PlacementInput,
  steps: readonly PlannedStep[],
): Map<string, Handover> {
  const { nowMillis: atMillis, assignments, reports } = input;
  const handovers = new Map(
    [...input.handovers ?? []].filter(([, known]) => atMillis - known.atMillis <= HANDOVER_MS),
  );
  if (steps.every(({ assignment }) => assignment === undefined)) return handovers;
  const assignmentOf = new Map(assignments.map((each) => [keyText(each), each]));
  const reportOf = new Map(reports.map((each) => [keyText(each.key), each]));
  for (const { key, action, assignment: next } of steps) {
    const text = keyText(key);
    const assignment = assignmentOf.get(text);
    if (assignment === undefined || next === undefined) continue;
    const isPlanned = ["stage", "fence", "cut_over"].includes(action) ||
      (["reseat", "admit", "seat"].includes(action) && [assignment, next].some(isRelocating));
    if (!isPlanned) continue;
    const shard = { key, assignment, report: reportOf.get(text) };
    const inSync = [assignment.leader, ...assignment.replicas].filter((id) =>
      syncFaultOf(input, shard, id) === null
    );
    handovers.set(text, { generation: next.generation, atMillis, inSync });
  }
  return handovers;
}

/** Why the follower `id` is not known to be in sync; `null`: it is. */
export function syncFaultOf(input: PlacementInput, shard: Reported, id: string): SyncFault | null {
  const fault = reportedFaultOf(input, shard, id);
  if (fault !== "unreported") return fault;
  const handover = input.handovers?.get(keyText(shard.key));
  const wasInSync = handover !== undefined && handover.inSync.includes(id) &&
    handover.generation === shard.assignment?.generation &&
    input.nowMillis - handover.atMillis <= HANDOVER_MS;
  return wasInSync ? null : fault;
}

function reportedFaultOf(input: PlacementInput, shard: Reported, id: string): SyncFault | null {
  const report = currentReport(input, shard);
  if (report?.leader_offset === undefined) return "unreported";
  if (id === shard.assignment?.leader) return null;
  if (isNear(input, shard, id)) return null;
  const offset = lastOffset(report, id);
  const known = input.recentTails?.get(keyText(shard.key));
  const tails = known?.generation === report.generation ? known : undefined;
  // With at most one sample of the leader's tail offset, the generation has just begun, so a
  // follower that has no reported offset may simply not have answered yet.
  const isNew = tails === undefined || tails.older === tails.newer;
  if (offset < 0) return isNew ? "unreported" : "unreachable";
  const keepsUp = tails !== undefined && offset >= tails.older.offset &&
    input.nowMillis - tails.older.atMillis <= MAX_SAMPLE_AGE_MS;
  return keepsUp ? null : "lagging";
}
