// Tracks how long a replica has made no progress, if it is being added to a shard or is the
// destination of a move. The state is in memory; a new control plane leader restarts the timers,
// which only lengthens the wait.

import { lastOffset } from "./evidence.ts";
import type { JoinPosition, PlacementInput } from "./input.ts";
import { keyText } from "./shard.ts";

/** Tracks, per shard, the furthest position of the replica being copied, and when it got there. */
export function trackJoins(
  before: ReadonlyMap<string, JoinPosition>,
  input: Pick<PlacementInput, "assignments" | "reports" | "nowMillis">,
): Map<string, JoinPosition> {
  const reports = new Map(input.reports.map((report) => [keyText(report.key), report]));
  const positions = new Map<string, JoinPosition>();
  for (const { joining, successor, state, generation, ...key } of input.assignments) {
    const replica = successor ?? joining;
    if (replica === undefined) continue;
    const text = keyText(key);
    const report = reports.get(text);
    // If a move has stopped writes, start timing its destination's lack of progress only once the
    // shard's leader has sent a report for the current generation.
    if (state === "draining" && report?.generation !== generation) continue;
    const current = report?.generation === generation ? report : undefined;
    const offset = current?.copy_position ?? lastOffset(current, replica);
    const known = before.get(text);
    const standsStill = known?.generation === generation && offset <= known.offset;
    positions.set(
      text,
      standsStill ? known : { generation, offset, since_millis: input.nowMillis },
    );
  }
  return positions;
}
