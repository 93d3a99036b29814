// Decides whether an empty member creates a group or joins one (spec/raft.md §10.2, §10.3). A group
// is created only once: if any peer has more than the first entry, an empty member joins.

import { createHash } from "node:crypto";
import { encodeConfiguration } from "../core/configuration.ts";
import type { Member } from "../core/configuration.ts";
import { EntryKind } from "../core/entry.ts";
import type { MemberId } from "../core/entry.ts";
import type { JournalRecord } from "../core/journal_record.ts";

/** The status that a member reports to a peer while the group is being formed. */
export interface MemberCondition {
  /** The last log index; `null` if that member is empty too. */
  readonly lastIndex: number | null;
  readonly leader: MemberId;
}

/** `new`: the group may be created now. `existing`: an empty member may only join. */
export type InitialState = "new" | "existing";

/**
 * Decides an empty member's next step. `conditions` holds the peers' responses, `null` for none.
 * With `waitsForAll`, creating the group requires all members, so that none has to join right
 * afterwards; otherwise a majority is enough.
 */
export function classifyMembers(
  conditions: readonly (MemberCondition | null)[],
  initial: InitialState,
  waitsForAll: boolean,
): "join" | "found" | "wait" {
  const answers = conditions.filter((condition) => condition !== null);
  const lives = ({ lastIndex, leader }: MemberCondition) =>
    lastIndex !== null && (lastIndex >= 2 || leader !== 0);
  if (answers.some(lives)) return "join";
  const members = conditions.length + 1;
  const enough = waitsForAll ? members : (members >> 1) + 1;
  return initial === "new" && answers.length + 1 >= enough ? "found" : "wait";
}

/** Hashes the cluster id and initial members, to distinguish groups created under one id. */
export function genesisHash(clusterId: string, members: readonly Member[]): string {
  const data = encodeConfiguration({ voters: members, learners: [] });
  return createHash("sha256").update(clusterId).update("\n").update(data).digest("hex");
}

/** The initial journal records, identical on every founding member. */
export function foundingRecords(clusterId: string, members: readonly Member[]): JournalRecord[] {
  const data = encodeConfiguration({ voters: members, learners: [] });
  return [
    { kind: "genesis", hash: genesisHash(clusterId, members) },
    { kind: "hard_state", term: 1, vote: 0 },
    { kind: "entry", entry: { index: 1, term: 1, kind: EntryKind.configuration, data } },
    { kind: "commit_hint", index: 1 },
    { kind: "vote_withheld", withheld: false },
  ];
}
