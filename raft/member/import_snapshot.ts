// Restores a new group from a snapshot after a permanent loss of quorum (spec/raft.md §13). Every
// member imports the same file into an empty directory and then starts as an existing member.

import type { Disk } from "@felix/storage";
import type { Position } from "../core/entry.ts";
import { Journal } from "../journal/journal.ts";
import { RaftError } from "../raft_error.ts";
import { decodeSnapshot, encodeSnapshot, snapshotBody } from "../snapshot/format.ts";
import { genesisHash } from "./formation.ts";
import type { MemberSettings } from "./settings.ts";

/**
 * Writes the state in `file` into the directory of `settings`, whose members form the new group.
 * Throws `corrupt` for a damaged file, and `wrong_directory` if the directory already has state.
 */
export async function importSnapshot(
  { directory, clusterId, memberId, members }: Pick<
    MemberSettings,
    "directory" | "clusterId" | "memberId" | "members"
  >,
  file: Uint8Array,
  disk: Disk,
  newJournalId: () => string,
): Promise<Position> {
  const { index, term, ...old } = decodeSnapshot(file);
  const nowMicros = () => Date.now() * 1000;
  const options = { disk, directory, clusterId, memberId, nowMicros, newJournalId };
  const journal = await Journal.open(options);
  try {
    if (journal.restored.term > 0) {
      throw new RaftError("wrong_directory", `${directory} holds the state of a member already`);
    }
    const configuration = { voters: members, learners: [] };
    const snapshot = encodeSnapshot({ index, term }, configuration, snapshotBody(old));
    await journal.write([
      { kind: "genesis", hash: genesisHash(clusterId, members) },
      { kind: "hard_state", term: term + 1, vote: 0 },
      { kind: "snapshot", snapshot },
      { kind: "commit_hint", index },
      { kind: "vote_withheld", withheld: false },
    ]);
  } finally {
    await journal.close();
  }
  return { index, term };
}
