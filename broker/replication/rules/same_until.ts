// Finds the common prefix of two logs from their generation histories (spec/replication.md §7.1).
// Pure. A generation has one leader, which writes each offset once. So two logs with the same
// generation at an offset are equal up to it (log matching, Raft §5.3).

import type { Epoch } from "@felix/storage";

/**
 * One past the last record that both logs certainly share; 0 if their histories have nothing in
 * common. `ends` are the logs' end offsets; a history is complete from its first entry on.
 */
export function sameUntil(
  one: readonly Epoch[],
  other: readonly Epoch[],
  ends: readonly [number, number],
): number {
  for (const [at, { generation, start }] of [...one.entries()].reverse()) {
    const match = other.findIndex((epoch) => epoch.generation === generation);
    if (match < 0 || other[match]!.start !== start) continue;
    return Math.min(one[at + 1]?.start ?? ends[0], other[match + 1]?.start ?? ends[1]);
  }
  return 0;
}
