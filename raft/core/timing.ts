// Protocol timeouts (spec/raft.md §4), in milliseconds on a monotonic clock. The election timeout
// is randomized on every reset to avoid split votes.

/** Protocol timeouts, in milliseconds. */
export interface Timing {
  /** The leader's heartbeat interval. */
  readonly heartbeatMs: number;
  /** Minimum election timeout. */
  readonly electionMinMs: number;
  /** Maximum election timeout (exclusive). A leader without a quorum steps down after this long. */
  readonly electionMaxMs: number;
}

/** Defaults of the `FELIX_RAFT_*` timing variables. */
export const DEFAULT_TIMING: Timing = { heartbeatMs: 150, electionMinMs: 600, electionMaxMs: 1200 };

/** Picks an election timeout; `random` is in [0, 1). */
export function drawElectionWait(timing: Timing, random: number): number {
  return timing.electionMinMs + random * (timing.electionMaxMs - timing.electionMinMs);
}
