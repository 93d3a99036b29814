// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Configuration, CoreOptions, CoreOutput, Entry, JournalRecord, Member, MemberId,
  MemberStatus, MembershipChange, Message, ReplicaOutput, Restored, Role, Snapshot, StateMachine,
  TransferRefusal, WriteResult } from "../a769997/raft.ts";
import type { MemberSettings, ReplicaOptions } from "../baf0b31/raft.ts";

export type ChangeRefusal = Grown<now.ChangeRefusal,
  "not_leader" | "not_ready" | "change_in_progress" | "unknown_member" | "already_member" |
  "removed_member" | "not_caught_up" | "last_voter" | "would_lose_quorum">;
export type ProposalRefusal = Grown<now.ProposalRefusal, "not_leader" | "transferring" | "busy">;
export type RaftCore = Kept<now.RaftCore, { state: Readonly<any>; role: Role; leader: MemberId;
  applicable: number; snapshot: Snapshot | null; commonLevel: number;
  entry: (index: number) => Entry; configurationAt: (index: number) => Configuration;
  tick: (nowMs: number) => void; receive: (message: Message, nowMs: number) => void;
  unreachable: (id: MemberId) => void; propose: (command: Uint8Array) => number | ProposalRefusal;
  read: (context: number) => void; changeMembership: (change: MembershipChange,
  force?: boolean) => number | ChangeRefusal;
  transfer: (to?: MemberId) => MemberId | TransferRefusal; resign: () => void;
  snapshotTaken: (snapshot: Snapshot, purgeTo: number) => void; take: () => CoreOutput;
  persisted: (sequence: number, nowMs: number) => void }>;
export type Journal = Kept<now.Journal, { clusterId: string; restored: Restored;
  dropRestored: () => void; store: (snapshot: Snapshot) => Promise<void>;
  write: (records: readonly JournalRecord[]) => Promise<void>; close: () => Promise<void> }>;
export type JournalOptions = Named<now.JournalOptions, { disk: import("@felix/storage").Disk;
  directory: string; clusterId: string; memberId: MemberId; acceptsAnyOwner?: boolean;
  nowMicros: () => number; newJournalId: () => string; segmentBytes?: number }>;
export type RaftMember = Kept<now.RaftMember, { port: number; loop: any | null;
  status: MemberStatus; metrics: string; notReady: string | null; isBehind: boolean;
  renewCertificates: (tls: any) => boolean;
  write: (command: Uint8Array, level?: number) => Promise<WriteResult>;
  barrier: () => Promise<void>; propose: (sealed: Uint8Array,
  mayForward?: boolean) => Promise<any | null>; export: () => Promise<Uint8Array>;
  changeMembership: (change: MembershipChange, force?: boolean) => number | ChangeRefusal;
  transfer: (to?: MemberId) => MemberId | TransferRefusal;
  request: (to: MemberId, route: string, body: Uint8Array) => Promise<any | null>;
  askLeader: (question: Uint8Array) => Promise<Uint8Array>;
  answerAsLeader: (question: Uint8Array) => Promise<Uint8Array> | null;
  close: () => Promise<void> }>;
export type StoppedMember = Named<now.StoppedMember, AsyncDisposable & { clusterId: string;
  members: readonly Member[]; lastWriteMs: number;
  foundGroup: (directory: string, clusterId: string, member: Member) => Promise<void> }>;
export type MemberOptions = Named<now.MemberOptions, { settings: MemberSettings;
  machine: StateMachine; disk: import("@felix/storage").Disk;
  tell: (event: string, details: Readonly<Record<string, unknown>>) => void;
  answer?: (question: Uint8Array) => Promise<Uint8Array>; wallMs?: () => number;
  isRemoved?: (id: MemberId) => boolean; failed: (error: unknown) => void }>;
export type GroupAccess = Named<now.GroupAccess, Pick<any, "clusterId" | "token"> & {
  tls: any | null }>;
export type Replica = Kept<now.Replica, { core: now.RaftCore; applied: number; halted: boolean;
  level: number; repeated: number; tick: (nowMs: number) => void;
  receive: (message: Message, nowMs: number) => void;
  persisted: (sequence: number, nowMs: number) => void; snapshotStored: (stored: boolean) => void;
  unreachable: (id: MemberId) => void;
  propose: (ticket: number, sealed: Uint8Array,
  wallMs: number) => ProposalRefusal | "upgrade_in_progress" | null;
  read: (ticket: number) => void; changeMembership: (change: MembershipChange,
  force?: boolean) => number | ChangeRefusal;
  transfer: (to?: MemberId) => MemberId | TransferRefusal; export: () => Uint8Array;
  resign: () => void; take: () => ReplicaOutput }>;
export type Refusal = Named<now.Refusal, object>;
type ModuleValues = Kept<typeof now, {
  RaftCore: (new (options: CoreOptions) => any) & object;
  Journal: { open: (options: JournalOptions) => Promise<now.Journal> };
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
  openStoppedMember: (disk: import("@felix/storage").Disk, directory: string,
    machine: StateMachine) => Promise<StoppedMember>;
  askMember: (argument0: GroupAccess, address: string, route: string, body?: Uint8Array,
    timeoutMs?: number) => Promise<any | null>;
  Replica: (new (options: ReplicaOptions) => any) & object;
}>;
