// A member's status and readiness, for operators and load balancers (spec/raft.md §11). Computed
// from local state only, without contacting peers.

import type { Configuration } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";
import type { Role } from "../core/state.ts";
import type { Peers } from "../peers/peers.ts";
import type { ReplicaLoop } from "./replica_loop.ts";
import type { MemberSettings } from "./settings.ts";

/** A follower's replication progress, as its leader sees it. */
export interface FollowerStatus {
  readonly id: MemberId;
  readonly match: number;
  readonly state: "probe" | "replicate" | "snapshot";
  /** Milliseconds since the follower's last response. */
  readonly silentMs: number;
}

/** The current status of a member. */
export interface MemberStatus extends Configuration {
  readonly id: MemberId;
  readonly role: Role | "waiting";
  readonly term: number;
  /** The leader's id; 0 if unknown. */
  readonly leader: MemberId;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly commit: number;
  readonly applied: number;
  readonly snapshotIndex: number;
  readonly journalId: string;
  readonly voteWithheld: boolean;
  readonly level: number;
  /** Number of duplicate commands that were not reapplied. */
  readonly repeated: number;
  /** Empty unless this member is the leader. */
  readonly followers: readonly FollowerStatus[];
}

/** The status of a member; `loop` is `null` until it belongs to a group. */
export function statusOf(
  { memberId: id }: MemberSettings,
  journalId: string,
  loop: ReplicaLoop | null,
): MemberStatus {
  if (loop === null) {
    const nothing = { firstIndex: 0, lastIndex: 0, commit: 0, applied: 0, snapshotIndex: 0 };
    const nobody = {
      voters: [],
      learners: [],
      followers: [],
      leader: 0,
      term: 0,
      level: 1,
      repeated: 0,
    };
    return { id, role: "waiting", ...nothing, ...nobody, journalId, voteWithheld: true };
  }
  const { replica } = loop;
  const { role, term, leader, commit, log, leadership, rejoin, nowMs } = replica.core.state;
  const followers = [...leadership?.peers ?? []].map(([peer, { match, state, heardMs }]) => ({
    id: peer,
    match,
    state,
    silentMs: Math.round(nowMs - heardMs),
  }));
  return {
    id,
    role,
    term,
    leader,
    firstIndex: log.before.index + 1,
    lastIndex: log.last,
    commit,
    applied: replica.applied,
    snapshotIndex: log.snapshot?.index ?? 0,
    journalId,
    voteWithheld: rejoin !== null,
    level: replica.level,
    repeated: replica.repeated,
    ...log.configuration,
    followers,
  };
}

/** Why a member is not ready; `null` if it is. */
export function whyNotReady(
  { readyMaxLag, timing, memberId }: MemberSettings,
  loop: ReplicaLoop | null,
  peers: Peers,
): string | null {
  if (loop === null) return "the member does not know its group yet";
  const { replica, diskIsFull } = loop;
  const { leader, commit, leaderCommit, log, rejoin, role } = replica.core.state;
  const { voters, learners } = log.configuration;
  if (diskIsFull) return "the disk is full";
  if (replica.core.diskLagMs > 2 * timing.electionMaxMs) return "the disk does not respond";
  if (replica.halted) return "a command needs a newer build";
  if (rejoin !== null) return "the member lost its volume and is catching up";
  if (leader === 0) return "no leader is known";
  if (!peers.canAddress(leader)) {
    return `the address of the leader is unknown: add member ${leader} to FELIX_RAFT_PEERS`;
  }
  if (![...voters, ...learners].some(({ id }) => id === memberId)) return "removed from the group";
  const committed = role === "leader" ? commit : Math.max(commit, leaderCommit);
  if (committed - replica.applied > readyMaxLag) return "the member lags behind";
  if (role !== "leader" && !hearsLeader(timing, loop)) return "the leader is not responding";
  return null;
}

/** Whether the group has a live leader whose writes this member does not keep up with. */
export function isBehindLeader(
  settings: MemberSettings,
  loop: ReplicaLoop | null,
  peers: Peers,
): boolean {
  return loop !== null && hearsLeader(settings.timing, loop) &&
    whyNotReady(settings, loop, peers) !== null;
}

function hearsLeader({ electionMaxMs }: MemberSettings["timing"], loop: ReplicaLoop): boolean {
  const { role, leader, nowMs, leaderHeardMs } = loop.replica.core.state;
  return role !== "leader" && leader !== 0 && nowMs - leaderHeardMs <= 2 * electionMaxMs;
}
