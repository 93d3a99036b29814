// A member's counters: plain numbers incremented in place, and read by `metrics.ts`.

import type { MemberId } from "../core/entry.ts";
import type { AccessReason } from "../peers/access.ts";

/** Count and total duration of an operation. */
export interface Durations {
  count: number;
  seconds: number;
}

/** Counts since the process began. */
export class MemberCounters {
  /** Rejected requests and connections, by reason. */
  readonly peersRefused: Record<AccessReason, number> = {
    cluster_id: 0,
    token: 0,
    proto: 0,
    from: 0,
    target: 0,
    genesis: 0,
  };
  /** Delivery failures, by peer. */
  readonly unreachable: Map<MemberId, number> = new Map();
  /** Commands forwarded to the leader. */
  forwarded = 0;
  /** Writes and reads that timed out waiting for a quorum. */
  timeouts = 0;
  /** Leader changes, including re-elections of the same member. */
  leaderChanges = 0;
  electionsWon = 0;
  /** Write latency, from call to response. */
  readonly writes: Durations = { count: 0, seconds: 0 };
  /** Journal append latency, including fsync. */
  readonly syncs: Durations = { count: 0, seconds: 0 };
  /** Entries appended to the journal. */
  entriesWritten = 0;
  /** Delay of the latest tick, in milliseconds. */
  loopLagMs = 0;
}

/** Runs `work` and adds its duration to `durations`. */
export async function timed<Result>(
  durations: Durations,
  work: () => Promise<Result>,
): Promise<Result> {
  const begun = performance.now();
  try {
    return await work();
  } finally {
    durations.count++;
    durations.seconds += (performance.now() - begun) / 1000;
  }
}
