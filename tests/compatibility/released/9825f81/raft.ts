// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ChangeRefusal, ProposalRefusal } from "../8a08cea/raft.ts";
import type { Configuration, CoreOptions, CoreOutput, Entry, MembershipChange, Message,
  PrivateMessageLimits, ReadOutcome, Role, Snapshot, Timing,
  TransferRefusal } from "../a769997/raft.ts";

export type RaftCore = Kept<now.RaftCore, { applicable: number;
  arriving: (id: number, nowMs: number) => void;
  changeMembership: (change: MembershipChange, force?: boolean) => ChangeRefusal | number;
  commonLevel: number; configurationAt: (index: number) => Configuration; diskLagMs: number;
  entry: (index: number) => Entry; leader: number;
  persisted: (sequence: number, nowMs: number) => void;
  propose: (command: Uint8Array<ArrayBufferLike>) => ProposalRefusal | number;
  read: (context: number) => void; receive: (message: Message, nowMs: number) => void;
  resign: () => void; role: Role; snapshot: Snapshot | null;
  snapshotTaken: (snapshot: Snapshot, purgeTo: number) => void;
  state: { candidacy: Unexported<"Candidacy"> | null; commit: number; electionDueMs: number;
  id: number; incoming: Unexported<"IncomingSnapshot"> | null; journalId: string; leader: number;
  leaderCommit: number; leaderHeardMs: number; leadership: Unexported<"Leadership"> | null;
  level: number; limits: PrivateMessageLimits; log: Unexported<"MemberLog">; nowMs: number;
  outbox: Unexported<"Outbox">; random: () => number; readOutcomes: Array<ReadOutcome>;
  rejoin: Unexported<"Rejoin"> | null; remoteReads: Array<Unexported<"RemoteRead">>; role: Role;
  term: number; timing: Timing; vote: number }; take: () => CoreOutput;
  tick: (nowMs: number) => void; transfer: (to?: number) => TransferRefusal | number;
  unreachable: (id: number) => void }>;
type ModuleValues = Kept<typeof now, {
  RaftCore: new (options: CoreOptions) => now.RaftCore;
}>;
