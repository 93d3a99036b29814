// Counts replication requests by outcome (spec/replication.md §18).

import type { LogAnswer, LogRequest } from "./messages.ts";

/** Outcomes of the requests that this broker sent as a leader; `unreachable`: no response. */
export type ShippedOutcome =
  | "ok"
  | "bootstrapped"
  | "resumed"
  | "refused"
  | "diverged"
  | "needs_bootstrap"
  | "fenced"
  | "unreachable";

/** Outcomes of the requests that this broker answered as a follower. */
export type ReplicatedOutcome =
  | "ok"
  | "bootstrapped"
  | "rebuilt"
  | "fence_taken"
  | "gap"
  | "conflict"
  | "fenced"
  | "refused"
  | "error";

/** Counters of one broker. */
export class ReplicationCounters {
  readonly shipped: Record<ShippedOutcome, number> = {
    ok: 0,
    bootstrapped: 0,
    resumed: 0,
    refused: 0,
    diverged: 0,
    needs_bootstrap: 0,
    fenced: 0,
    unreachable: 0,
  };
  readonly replicated: Record<ReplicatedOutcome, number> = {
    ok: 0,
    bootstrapped: 0,
    rebuilt: 0,
    fence_taken: 0,
    gap: 0,
    conflict: 0,
    fenced: 0,
    refused: 0,
    error: 0,
  };

  /** Counts a follower's response; `null`: there was none. */
  countShipped({ kind }: LogRequest, answer: LogAnswer | null): void {
    if (kind === "fence" || kind === "fetch" || kind === "in_sync") return;
    this.shipped[answer === null ? "unreachable" : shippedOutcome(kind, answer)]++;
  }

  /** Counts this broker's response to a leader. */
  countReplicated({ kind }: LogRequest, answer: LogAnswer): void {
    if (kind === "fetch" || kind === "in_sync") return;
    this.replicated[answer.kind === "refused" ? REFUSED[answer.code] : DONE[kind]]++;
  }
}

const DONE = {
  records: "ok",
  bootstrap: "bootstrapped",
  rebuild: "rebuilt",
  fence: "fence_taken",
} as const;

const REFUSED = {
  log_gap: "gap",
  log_conflict: "conflict",
  fenced_epoch: "fenced",
  storage_failed: "error",
  malformed: "error",
  stale_route: "refused",
  unavailable: "refused",
  unauthorized: "refused",
  overload: "refused",
} as const;

function shippedOutcome(kind: LogRequest["kind"], answer: LogAnswer): ShippedOutcome {
  if (answer.kind !== "refused") return kind === "records" ? "ok" : "bootstrapped";
  switch (answer.code) {
    case "log_gap":
      return "resumed";
    case "log_conflict":
      return kind === "bootstrap" ? "needs_bootstrap" : "diverged";
    case "fenced_epoch":
      return "fenced";
    default:
      return "refused";
  }
}
