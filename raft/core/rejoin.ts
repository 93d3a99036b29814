// Rejoining after a lost volume (spec/raft.md §10.3). The member may have forgotten its vote and
// entries that it had acknowledged. It therefore acknowledges nothing while that vote could still
// count, and votes again only once it has every entry that it may have had.

import type { Message, ReadResponse } from "./messages.ts";
import { send } from "./state.ts";
import type { MemberState, Rejoin } from "./state.ts";
import type { Timing } from "./timing.ts";

/** Starts a rejoin; `nowMs` is the process start time. */
export function beginRejoin(nowMs: number, { electionMaxMs }: Timing): Rejoin {
  const quietUntilMs = nowMs + 2 * electionMaxMs;
  return { quietUntilMs, askDueMs: quietUntilMs, target: null };
}

/** Whether a member that lost its volume must stay silent: its forgotten vote may still count. */
export function mustBeQuiet({ rejoin, nowMs }: MemberState): boolean {
  return rejoin !== null && nowMs < rejoin.quietUntilMs;
}

/**
 * The level for an append response: 0 while the vote is withheld. An acknowledgement waits for
 * all saved records, so one with a higher level shows that the member may vote even after a crash.
 */
export function reportedLevel({ rejoin, level }: MemberState): number {
  return rejoin === null ? level : 0;
}

/** Asks the leader for its last index, periodically because the leader may change. */
export function askForTarget(state: MemberState): void {
  const { rejoin, leader, journalId, nowMs, timing } = state;
  if (rejoin === null || leader === 0 || nowMs < rejoin.askDueMs) return;
  rejoin.askDueMs = nowMs + timing.electionMaxMs;
  send(state, leader, { kind: "read_request", context: 0, catchUp: true, journalId });
}

/** Records the leader's last index, which a rejoining member must reach before it votes. */
export function onTarget({ rejoin }: MemberState, { index }: Message & ReadResponse): void {
  if (rejoin !== null && index !== null) rejoin.target = index;
}

/**
 * Lets a member that lost its volume vote again once its log is durable and committed up to the
 * leader's last index (`target`).
 */
export function settleRejoin(state: MemberState): void {
  const target = state.rejoin?.target ?? null;
  if (target === null || state.commit < target || state.log.durable < target) return;
  state.rejoin = null;
  state.outbox.save({ kind: "vote_withheld", withheld: false });
}
