// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ChangeRefusal, ProposalRefusal, RaftMember } from "../8a08cea/raft.ts";
import type { Configuration, CoreOptions, CoreOutput, Entry, Member, MembershipChange, Message,
  PrivateInitialState, PrivateMessageLimits, PrivatePeerTls, ReadOutcome, ReadVariable,
  ReplicaOptions, ReplicaOutput, Role, Snapshot, SnapshotPolicy, StateMachine, Timing,
  TransferRefusal } from "../a769997/raft.ts";

export type RaftCore = Kept<now.RaftCore, { applicable: number;
  arriving: (id: number, nowMs: number) => void;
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
  leaderCommit: number; leaderHeardMs: number; leadership: Unexported<"Leadership"> | null;
  level: number; limits: PrivateMessageLimits; log: Unexported<"MemberLog">; nowMs: number;
  outbox: Unexported<"Outbox">; random: () => number; readOutcomes: Array<ReadOutcome>;
  rejoin: Unexported<"Rejoin"> | null; remoteReads: Array<Unexported<"RemoteRead">>; role: Role;
  term: number; timing: Timing; vote: number }; take: () => CoreOutput;
  tick: (nowMs: number) => void; transfer: (to?: number) => TransferRefusal | number;
  unreachable: (id: number) => void }>;
export type MemberOptions = Named<now.MemberOptions, {
  answer?: (question: Uint8Array<ArrayBufferLike>) => Promise<Uint8Array<ArrayBufferLike>>;
  disk: import("@felix/storage").Disk; failed: (error: unknown) => void;
  isRemoved?: (id: number) => boolean; machine: StateMachine; settings: MemberSettings;
  tell: (event: string, details: { [key: string]: unknown }) => void; wallMs?: () => number }>;
export type AcceptsMemberOptions = Kept<MemberOptions, now.MemberOptions>;
export type MemberSettings = Named<now.MemberSettings, { clusterId: string; directory: string;
  fallback?: undefined | { hostname: string; port: number }; foundsWithAll?: boolean;
  hostname: string; initialState: PrivateInitialState; joins?: boolean; memberId: number;
  members: ReadonlyArray<Member>; port: number; readyMaxLag: number; snapshots: SnapshotPolicy;
  timing: Timing; tls: PrivatePeerTls | null; token: null | string; writeTimeoutMs: number }>;
export type AcceptsMemberSettings = Kept<MemberSettings, now.MemberSettings>;
export type Replica = Kept<now.Replica, { applied: number;
  arriving: (id: number, nowMs: number) => void;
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
  readMemberSettings: (read: ReadVariable, readFile: (path: string) => string) => MemberSettings;
  RaftCore: new (options: CoreOptions) => now.RaftCore;
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
  Replica: new (options: ReplicaOptions) => now.Replica;
}>;
