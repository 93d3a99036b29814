// Recovers a single-member group from a stopped member's directory after quorum loss (spec/raft.md
// §13). Every log entry is applied, even one not known to be committed, because the lost members
// may have acknowledged it.

import type { Disk } from "@felix/storage";
import { randomBytes } from "node:crypto";
import { decodeConfiguration, membersOf, NO_CONFIGURATION } from "../core/configuration.ts";
import type { Member } from "../core/configuration.ts";
import { EntryKind } from "../core/entry.ts";
import { Journal } from "../journal/journal.ts";
import { ReplicatedState } from "../machine/replicated_state.ts";
import type { StateMachine } from "../machine/state_machine.ts";
import { RaftError } from "../raft_error.ts";
import { SnapshotBuilder } from "../snapshot/snapshot_builder.ts";
import { snapshotBody } from "../snapshot/format.ts";
import { importSnapshot } from "./import_snapshot.ts";

/** The state of a stopped member, whose directory is locked until this is disposed. */
export interface StoppedMember extends AsyncDisposable {
  /** The group that the directory belongs to. */
  readonly clusterId: string;
  /** The voters and learners in the member's latest membership. */
  readonly members: readonly Member[];
  /** Time of the newest command, in milliseconds since 1970. */
  readonly lastWriteMs: number;
  /** Writes the state machine's state to an empty `directory`, for a new single-member group. */
  foundGroup(directory: string, clusterId: string, member: Member): Promise<void>;
}

/**
 * Loads the directory of any member into `machine`. Errors: those of `Journal.open`;
 * `wrong_directory` if it holds no state; `unsupported` if the state needs a newer build.
 */
export async function openStoppedMember(
  disk: Disk,
  directory: string,
  machine: StateMachine,
): Promise<StoppedMember> {
  const newJournalId = (): string => randomBytes(16).toString("hex");
  const journal = await Journal.open({
    disk,
    directory,
    newJournalId,
    clusterId: "",
    memberId: 0,
    acceptsAnyOwner: true,
    nowMicros: () => Date.now() * 1000,
  });
  try {
    const { snapshot, entries } = journal.restored;
    const last = entries.at(-1) ?? snapshot;
    if (last === null) throw new RaftError("wrong_directory", `${directory} holds no metadata`);
    const state = new ReplicatedState(machine);
    const tooNew = new RaftError("unsupported", `${directory} needs a newer release than this one`);
    if (snapshot !== null && !state.restore(snapshotBody(snapshot))) throw tooNew;
    let configuration = snapshot?.configuration ?? NO_CONFIGURATION;
    for (const { index, kind, data } of entries) {
      if (index <= (snapshot?.index ?? 0)) continue;
      if (kind === EntryKind.configuration) configuration = decodeConfiguration(data);
      if (kind === EntryKind.command && state.apply(data, index) === null) throw tooNew;
    }
    return {
      clusterId: journal.clusterId,
      members: membersOf(configuration),
      lastWriteMs: state.clockMs,
      async foundGroup(directory, clusterId, member): Promise<void> {
        const builder = new SnapshotBuilder(last, configuration, state.save());
        let built = builder.proceed();
        while (built === null) built = builder.proceed();
        const group = { directory, clusterId, memberId: member.id, members: [member] };
        await importSnapshot(group, built.bytes, disk, newJournalId);
      },
      [Symbol.asyncDispose]: () => journal.close(),
    };
  } catch (error) {
    await journal.close();
    throw error;
  }
}
