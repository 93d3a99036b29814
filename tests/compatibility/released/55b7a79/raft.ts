// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ChangeRefusal, Configuration, CoreOptions, CoreOutput, Entry, MemberOptions,
  MemberStatus, MembershipChange, Message, PrivateMessageLimits, PrivatePeerTls, ReadOutcome,
  ReadVariable, Refusal, Role, Snapshot, Timing, TransferRefusal,
  WriteResult } from "../a769997/raft.ts";

export type RaftCore = Kept<now.RaftCore, { applicable: number;
  changeMembership: (change: MembershipChange, force?: boolean) => ChangeRefusal | number;
  commonLevel: number; configurationAt: (index: number) => Configuration;
  entry: (index: number) => Entry; leader: number;
  persisted: (sequence: number, nowMs: number) => void;
  propose: (command: Uint8Array<ArrayBufferLike>) => Refusal | number;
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
export type RaftMember = Kept<now.RaftMember, {
  answerAsLeader: (question: Uint8Array<ArrayBufferLike>) =>
  Promise<Uint8Array<ArrayBufferLike>> | null;
  askLeader: (question: Uint8Array<ArrayBufferLike>) => Promise<Uint8Array<ArrayBufferLike>>;
  barrier: () => Promise<void>; changeMembership: (change: MembershipChange,
  force?: boolean) => ChangeRefusal | number; close: () => Promise<void>;
  export: () => Promise<Uint8Array<ArrayBufferLike>>; loop: Unexported<"ReplicaLoop"> | null;
  metrics: string; notReady: null | string; port: number;
  propose: (sealed: Uint8Array<ArrayBufferLike>,
  mayForward?: boolean) => Promise<Unexported<"ProposalResult"> | null>;
  renewCertificates: (tls: PrivatePeerTls) => boolean;
  request: (to: number, route: string,
  body: Uint8Array<ArrayBufferLike>) => Promise<Unexported<"PeerAnswer"> | null>;
  status: MemberStatus; transfer: (to?: number) => TransferRefusal | number;
  write: (command: Uint8Array<ArrayBufferLike>, level?: number) => Promise<WriteResult> }>;
type ModuleValues = Kept<typeof now, {
  readTls: (read: ReadVariable, readFile: (path: string) => string) => PrivatePeerTls | null;
  RaftCore: new (options: CoreOptions) => now.RaftCore;
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
}>;
