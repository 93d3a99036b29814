// How a member that remembers nothing finds out what it belongs to (spec/raft.md §10.2, §10.3).
// Rule: a group is founded once: as soon as anybody has more than the first entry, an empty member
// joins.

import { createHash } from "node:crypto";
import { encodeConfiguration } from "../core/configuration.ts";
import type { Member } from "../core/configuration.ts";
import { EntryKind } from "../core/entry.ts";
import type { MemberId } from "../core/entry.ts";
import type { JournalRecord } from "../core/journal_record.ts";

/** What a member says about itself when another one asks. */
export interface Standing {
  /** `null`: it remembers nothing either. */
  readonly lastIndex: number | null;
  readonly leader: MemberId;
}

/**
 * `new`: this group may be founded now. `existing`: it was, and a member without memory joins it.
 */
export type InitialState = "new" | "existing";

/**
 * What an empty member does next; `standings` holds what the others said, `null` for no answer. A
 * `patient` one founds with everybody, so that nobody has to join right after; else a majority is
 * enough.
 */
export function classifyMembers(
  standings: readonly (Standing | null)[],
  initial: InitialState,
  patient: boolean,
): "join" | "found" | "wait" {
  const answers = standings.filter((standing) => standing !== null);
  const lives = ({ lastIndex, leader }: Standing) =>
    lastIndex !== null && (lastIndex >= 2 || leader !== 0);
  if (answers.some(lives)) return "join";
  const members = standings.length + 1;
  const enough = patient ? members : (members >> 1) + 1;
  return initial === "new" && answers.length + 1 >= enough ? "found" : "wait";
}

/** Tells groups apart that were founded under one name: a hash of name and first members. */
export function genesisHash(clusterId: string, members: readonly Member[]): string {
  const data = encodeConfiguration({ voters: members, learners: [] });
  return createHash("sha256").update(clusterId).update("\n").update(data).digest("hex");
}

/** What every founding member writes first, the same on each of them. */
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
