// Tells the operator when the disk is too slow for elections (spec/raft.md §4). A vote counts for
// one election timeout, which must cover the voter's fsync. The timeouts cannot adapt,
// because the quiet period of a rejoining member relies on a bound that all members know.

import type { JournalRecord } from "../core/journal_record.ts";
import type { Timing } from "../core/timing.ts";
import type { MemberOptions } from "./settings.ts";

/** Minimum interval between two log lines. */
const REPEAT_MS = 60_000;

/** Watches the journal writes of one member. */
export class SlowVotes {
  readonly #timing: Timing;
  readonly #tell: MemberOptions["tell"];
  #toldMs = -Infinity;

  constructor(timing: Timing, tell: MemberOptions["tell"]) {
    this.#timing = timing;
    this.#tell = tell;
  }

  /** Reports that the write and fsync of `records` lasted from `startMs` to `endMs`. */
  written(records: readonly JournalRecord[], startMs: number, endMs: number): void {
    const fsyncMs = Math.round(endMs - startMs);
    if (fsyncMs < this.#timing.electionMinMs || endMs - this.#toldMs < REPEAT_MS) return;
    if (!records.some(({ kind }) => kind === "hard_state")) return;
    this.#toldMs = endMs;
    // A vote may have to wait for another write first.
    const minMs = 2 * fsyncMs;
    const maxMs = Math.max(2 * minMs, this.#timing.electionMaxMs);
    const hint = "if elections fail, use a faster disk, or set " +
      `FELIX_RAFT_ELECTION_TIMEOUT_MIN_MS=${minMs} and ` +
      `FELIX_RAFT_ELECTION_TIMEOUT_MAX_MS=${maxMs} on all members`;
    this.#tell("disk_too_slow_for_elections", { fsyncMs, hint });
  }
}
