// The commit rule: an entry of the leader's current term is committed once it is durable on a
// majority of voters; older entries commit with it (Raft §5.4.2, Figure 8; spec/raft.md §5.4).

import { reachedByMajority } from "./configuration.ts";
import type { MemberState } from "./state.ts";

/** Moves the leader's commit index as far as the rule allows. */
export function advanceCommit(state: MemberState): void {
  const { log, leadership, id: self, term } = state;
  const index = reachedByMajority(
    log.configuration,
    (id) => id === self ? log.durable : leadership!.peers.get(id)?.match ?? 0,
  );
  if (index > state.commit && log.termAt(index) === term) state.commit = index;
}

/** Whether the leader has committed an entry in its term, so that its commit index is current. */
export function knowsCommit({ log, commit, term }: MemberState): boolean {
  return log.termAt(commit) === term;
}
