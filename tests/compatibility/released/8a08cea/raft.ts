// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Configuration, CoreOptions, CoreOutput, Entry, JournalRecord, Member, MemberStatus,
  MembershipChange, Message, PrivateMessageLimits, PrivatePeerTls, ReadOutcome, ReplicaOptions,
  ReplicaOutput, Restored, Role, Snapshot, StateMachine, Timing, TransferRefusal,
  WriteResult } from "../a769997/raft.ts";
import type { MemberSettings } from "../baf0b31/raft.ts";

export type ChangeRefusal = Grown<now.ChangeRefusal,
  "already_member" | "change_in_progress" | "last_voter" | "not_caught_up" | "not_leader" |
  "not_ready" | "removed_member" | "unknown_member" | "would_lose_quorum">;
export type ProposalRefusal = Grown<now.ProposalRefusal, "busy" | "not_leader" | "transferring">;
export type RaftCore = Kept<now.RaftCore, { applicable: number;
  changeMembership: (change: MembershipChange, force?: boolean) => ChangeRefusal | number;
  commonLevel: number; configurationAt: (index: number) => Configuration;
  entry: (index: number) => Entry; leader: number;
  persisted: (sequence: number, nowMs: number) => void;
  propose: (command: Uint8Array<ArrayBufferLike>) => ProposalRefusal | number;
  read: (context: number) => void; receive: (message: Message, nowMs: number) => void;
  resign: () => void; role: Role; snapshot: Snapshot | null;
  snapshotTaken: (snapshot: Snapshot, purgeTo: number) => void;
  state: { candidacy: Unexported<"Candidacy"> | null; commit: number; electionDueMs: number;
  id: number; incoming: Unexported<"IncomingSnapshot"> | null; journalId: string; leader: number;
  leaderCommit: null | number; leaderHeardMs: number; leadership: Unexported<"Leadership"> | null;
  level: number; limits: PrivateMessageLimits; log: Unexported<"MemberLog">; nowMs: number;
  outbox: Unexported<"Outbox">; random: () => number; readOutcomes: Array<ReadOutcome>;
  rejoin: Unexported<"Rejoin"> | null; remoteReads: Array<Unexported<"RemoteRead">>; role: Role;
  term: number; timing: Timing; vote: number }; take: () => CoreOutput;
  tick: (nowMs: number) => void; transfer: (to?: number) => TransferRefusal | number;
  unreachable: (id: number) => void }>;
export type Journal = Kept<now.Journal, { close: () => Promise<void>; clusterId: string;
  dropRestored: () => void; restored: Restored; store: (snapshot: Snapshot) => Promise<void>;
  write: (records: ReadonlyArray<JournalRecord>) => Promise<void> }>;
export type JournalOptions = Named<now.JournalOptions, { acceptsAnyOwner?: boolean;
  clusterId: string; directory: string; disk: import("@felix/storage").Disk; memberId: number;
  newJournalId: () => string; nowMicros: () => number; segmentBytes?: number }>;
export type AcceptsJournalOptions = Kept<JournalOptions, now.JournalOptions>;
export type RaftMember = Kept<now.RaftMember, {
  answerAsLeader: (question: Uint8Array<ArrayBufferLike>) =>
  Promise<Uint8Array<ArrayBufferLike>> | null;
  askLeader: (question: Uint8Array<ArrayBufferLike>) => Promise<Uint8Array<ArrayBufferLike>>;
  barrier: () => Promise<void>; changeMembership: (change: MembershipChange,
  force?: boolean) => ChangeRefusal | number; close: () => Promise<void>;
  export: () => Promise<Uint8Array<ArrayBufferLike>>; isBehind: boolean;
  loop: Unexported<"ReplicaLoop"> | null; metrics: string; notReady: null | string; port: number;
  propose: (sealed: Uint8Array<ArrayBufferLike>,
  mayForward?: boolean) => Promise<Unexported<"ProposalResult"> | null>;
  renewCertificates: (tls: PrivatePeerTls) => boolean;
  request: (to: number, route: string,
  body: Uint8Array<ArrayBufferLike>) => Promise<Unexported<"PeerAnswer"> | null>;
  status: MemberStatus; transfer: (to?: number) => TransferRefusal | number;
  write: (command: Uint8Array<ArrayBufferLike>, level?: number) => Promise<WriteResult> }>;
export type StoppedMember = Named<now.StoppedMember, {
  [Symbol.asyncDispose]: () => PromiseLike<void>; clusterId: string;
  foundGroup: (directory: string, clusterId: string, member: Member) => Promise<void>;
  lastWriteMs: number; members: ReadonlyArray<Member> }>;
export type MemberOptions = Named<now.MemberOptions, {
  answer?: (question: Uint8Array<ArrayBufferLike>) => Promise<Uint8Array<ArrayBufferLike>>;
  disk: import("@felix/storage").Disk; failed: (error: unknown) => void;
  isRemoved?: (id: number) => boolean; machine: StateMachine; settings: MemberSettings;
  tell: (event: string, details: { [key: string]: unknown }) => void; wallMs?: () => number }>;
export type AcceptsMemberOptions = Kept<MemberOptions, now.MemberOptions>;
export type GroupAccess = Named<now.GroupAccess, { clusterId: string; tls: PrivatePeerTls | null;
  token: null | string }>;
export type AcceptsGroupAccess = Kept<GroupAccess, now.GroupAccess>;
export type Replica = Kept<now.Replica, { applied: number;
  changeMembership: (change: MembershipChange, force?: boolean) => ChangeRefusal | number;
  core: now.RaftCore; export: () => Uint8Array<ArrayBufferLike>; halted: boolean; level: number;
  persisted: (sequence: number, nowMs: number) => void;
  propose: (ticket: number, sealed: Uint8Array<ArrayBufferLike>,
  wallMs: number) => "upgrade_in_progress" | ProposalRefusal | null;
  read: (ticket: number) => void; receive: (message: Message, nowMs: number) => void;
  repeated: number; resign: () => void; snapshotStored: (stored: boolean) => void;
  take: () => ReplicaOutput; tick: (nowMs: number) => void;
  transfer: (to?: number) => TransferRefusal | number; unreachable: (id: number) => void }>;
type ModuleValues = Kept<typeof now, {
  RaftCore: new (options: CoreOptions) => now.RaftCore;
  Journal: { open: (options: JournalOptions) => Promise<now.Journal> };
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
  openStoppedMember: (disk: import("@felix/storage").Disk, directory: string,
    machine: StateMachine) => Promise<StoppedMember>;
  askMember: (__0: GroupAccess, address: string, route: string, body?: Uint8Array<ArrayBufferLike>,
    timeoutMs?: number) => Promise<Unexported<"PeerAnswer"> | null>;
  Replica: new (options: ReplicaOptions) => now.Replica;
}>;
