// Leadership transfer, which avoids waiting for an election timeout (dissertation §3.10;
// spec/raft.md §5.6). The target has the whole log before it is asked to campaign.

import { isVoter } from "./configuration.ts";
import type { MemberId } from "./entry.ts";
import { stand } from "./election.ts";
import { mayStand } from "./roles.ts";
import type { MemberState } from "./state.ts";
import { send } from "./state.ts";

/** Why a leadership transfer was refused. */
export type TransferRefusal = "not_leader" | "no_candidate";

/** Starts a transfer to `to` or the most up-to-date voter; returns the target or a refusal. */
export function transfer(state: MemberState, to?: MemberId): MemberId | TransferRefusal {
  const { leadership, nowMs, timing } = state;
  if (leadership === null) return "not_leader";
  const chosen = to ?? mostAdvanced(state);
  const peer = leadership.peers.get(chosen);
  const eligible = peer !== undefined && isVoter(state.log.configuration, chosen) &&
    nowMs - peer.heardMs < timing.electionMaxMs;
  if (!eligible) return "no_candidate";
  leadership.transfer = { to: chosen, untilMs: nowMs + timing.electionMaxMs, asked: false };
  return chosen;
}

/** The other voter with the highest match index; 0 if there is none. */
export function mostAdvanced({ log, leadership }: MemberState): MemberId {
  let best = 0;
  let match = -1;
  for (const [id, peer] of leadership!.peers) {
    if (peer.match <= match || !isVoter(log.configuration, id)) continue;
    best = id;
    match = peer.match;
  }
  return best;
}

/** Sends `timeout_now` once the target has caught up; abandons the transfer at its deadline. */
export function settleTransfer(state: MemberState): void {
  const leadership = state.leadership!;
  const { transfer, peers } = leadership;
  if (transfer === null) return;
  if (state.nowMs >= transfer.untilMs) leadership.transfer = null;
  else if (!transfer.asked && peers.get(transfer.to)?.match === state.log.last) {
    transfer.asked = true;
    send(state, transfer.to, { kind: "timeout_now" });
  }
}

/** Starts an election immediately, at the leader's request. */
export function onTimeoutNow(state: MemberState): void {
  if (state.role !== "leader" && mayStand(state)) stand(state, true);
}
