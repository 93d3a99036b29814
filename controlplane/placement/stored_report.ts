// What becomes of a leader's report when it is taken (spec/controlplane.md §8). Rule: a copy that
// could not go on stays marked until a report shows that it does, also across changes of the set;
// else it would be chosen again before its leader had a word to say.

import type { HaltedCopy, ReplicaReport, ShardAssignment } from "../model/records.ts";
import { noteSettled } from "./settled.ts";

/**
 * The report to keep in place of `held`, of the shard as it is assigned. Whatever it says of them,
 * copies in `lost` are in a directory that their broker came without.
 */
export function keepReport(
  held: ReplicaReport | undefined,
  said: ReplicaReport,
  assignment: ShardAssignment,
  lost: readonly string[] = [],
): ReplicaReport {
  const report = lost.reduce(withoutWord, said);
  const halted: Record<string, HaltedCopy> = {};
  for (const [id, copy] of Object.entries(held?.halted ?? {})) {
    const isWell = report.caught_up.includes(id) || Object.hasOwn(report.offsets, id);
    if (!isWell) halted[id] = copy;
  }
  for (const [id, copy] of Object.entries(report.halted)) {
    halted[id] = { ...copy, since_millis: halted[id]?.since_millis ?? copy.since_millis };
  }
  return noteSettled(held, { ...report, halted }, assignment);
}

/** A report that says nothing good of a copy. */
function withoutWord(report: ReplicaReport, nodeId: string): ReplicaReport {
  const { [nodeId]: _, ...offsets } = report.offsets;
  return { ...report, caught_up: report.caught_up.filter((id) => id !== nodeId), offsets };
}

/**
 * The report to keep of a shard when a broker that leads or follows it registers with another
 * volume than before: its copy is gone, whatever its leader said.
 */
export function markLostReplica(
  held: ReplicaReport | undefined,
  assignment: ShardAssignment,
  nodeId: string,
  nowMillis: number,
): ReplicaReport {
  const { tenant_id, namespace, stream, shard, kind, generation } = assignment;
  const none: ReplicaReport = {
    key: { tenant_id, namespace, stream, shard, kind },
    generation,
    caught_up: [],
    offsets: {},
    drained: false,
    halted: {},
    // Nobody has reported: what is this old is not believed.
    reported_at_millis: 0,
  };
  const { halted, ...rest } = withoutWord(held ?? none, nodeId);
  const lost: HaltedCopy = { reason: "needs_bootstrap", generation, since_millis: nowMillis };
  return {
    ...rest,
    halted: { ...halted, [nodeId]: lost },
  };
}
