// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type ReadVariable = Named<now.ReadVariable, (name: string) => string | undefined>;
export type Configuration = Named<now.Configuration, { voters: readonly Member[];
  learners: readonly Member[] }>;
export type Member = Named<now.Member, { id: MemberId; address: string }>;
export type EntryKind = Named<now.EntryKind, (typeof now.EntryKind)[keyof typeof now.EntryKind]>;
export type Entry = Named<now.Entry, Position & { kind: EntryKind; data: Uint8Array }>;
export type MemberId = Named<now.MemberId, number>;
export type Position = Named<now.Position, { index: number; term: number }>;
export type JournalRecord = Grown<now.JournalRecord, { kind: "entry";
  entry: Entry } | { kind: "truncate"; from: number; term: number } | { kind: "hard_state";
  term: number; vote: MemberId } | { kind: "commit_hint"; index: number } | { kind: "snapshot";
  snapshot: Snapshot } | { kind: "purge"; upTo: Position } | { kind: "genesis";
  hash: string } | { kind: "vote_withheld"; withheld: boolean }>;
export type Restored = Named<now.Restored, { journalId: string; genesis: string | null;
  term: number; vote: MemberId; voteWithheld: boolean; commitHint: number;
  snapshot: Snapshot | null; before: Position; entries: readonly Entry[] }>;
export type Snapshot = Named<now.Snapshot, Position & { configuration: Configuration;
  bytes: Uint8Array }>;
export type ChangeRefusal = Grown<now.ChangeRefusal,
  "not_leader" | "not_ready" | "change_in_progress" | "unknown_member" | "already_member" |
  "not_caught_up" | "last_voter" | "would_lose_quorum">;
export type MembershipChange = Grown<now.MembershipChange, { kind: "add_learner";
  member: Member } | { kind: "promote"; id: MemberId } | { kind: "demote";
  id: MemberId } | { kind: "remove"; id: MemberId } | { kind: "move"; member: Member }>;
export type Message = Named<now.Message, any & { from: MemberId; to: MemberId; term: number }>;
export type Write = Named<now.Write, { sequence: number; records: readonly JournalRecord[] }>;
export type Refusal = Grown<now.Refusal, "not_leader" | "transferring" | "busy">;
export type RaftCore = Kept<now.RaftCore, { state: Readonly<any>; role: Role; leader: MemberId;
  applicable: number; snapshot: Snapshot | null; commonLevel: number;
  entry: (index: number) => Entry; configurationAt: (index: number) => Configuration;
  tick: (nowMs: number) => void; receive: (message: Message, nowMs: number) => void;
  unreachable: (id: MemberId) => void; propose: (command: Uint8Array) => number | Refusal;
  read: (context: number) => void; changeMembership: (change: MembershipChange,
  force?: boolean) => number | ChangeRefusal;
  transfer: (to?: MemberId) => MemberId | TransferRefusal; resign: () => void;
  snapshotTaken: (snapshot: Snapshot, purgeTo: number) => void; take: () => CoreOutput;
  persisted: (sequence: number, nowMs: number) => void }>;
export type CoreOptions = Named<now.CoreOptions, { id: MemberId; timing: Timing;
  random: () => number; restored: Restored; nowMs: number; level: number; limits?: any }>;
export type CoreOutput = Named<now.CoreOutput, { write: Write | null; messages: readonly Message[];
  reads: readonly ReadOutcome[] }>;
export type ReadOutcome = Named<now.ReadOutcome, { context: number; index: number | null }>;
export type Role = Grown<now.Role, "follower" | "pre_candidate" | "candidate" | "leader">;
export type Timing = Named<now.Timing, { heartbeatMs: number; electionMinMs: number;
  electionMaxMs: number }>;
export type TransferRefusal = Grown<now.TransferRefusal, "not_leader" | "no_candidate">;
export type Journal = Kept<now.Journal, { restored: Restored; dropRestored: () => void;
  store: (snapshot: Snapshot) => Promise<void>;
  write: (records: readonly JournalRecord[]) => Promise<void>; close: () => Promise<void> }>;
export type JournalOptions = Named<now.JournalOptions, { disk: import("@felix/storage").Disk;
  directory: string; clusterId: string; memberId: MemberId; nowMicros: () => number;
  newJournalId: () => string; segmentBytes?: number }>;
export type ClientId = Named<now.ClientId, { member: MemberId; start: number; born: number }>;
export type Envelope = Named<now.Envelope, { kind: "command" | "raise_level"; level: number;
  client: ClientId; sequence: number; done: number; nowMs: number; command: Uint8Array }>;
export type KeyValueMachine = Kept<now.KeyValueMachine, { level: 1 | 2;
  get: (key: string) => string | null;
  apply: (command: Uint8Array, argument1: CommandContext) => Uint8Array;
  save: () => Iterable<Uint8Array>; restore: (state: Uint8Array) => void }>;
export type KeyValueAnswer = Grown<now.KeyValueAnswer, { value: string | null } | {
  error: "conflict" | "invalid" }>;
export type KeyValueCommand = Grown<now.KeyValueCommand, { op: "put"; key: string;
  value: string } | { op: "delete"; key: string } | { op: "compare_and_set"; key: string;
  expected: string | null; value: string } | { op: "increment"; key: string; by: number }>;
export type Remembered = Grown<now.Remembered, { kind: "answer";
  answer: Uint8Array } | { kind: "applied" } | { kind: "expired" }>;
export type CommandContext = Named<now.CommandContext, { index: number; nowMs: number;
  level: number }>;
export type StateMachine = Named<now.StateMachine, { level: number;
  apply: (command: Uint8Array, context: CommandContext) => Uint8Array;
  save: () => Iterable<Uint8Array>; restore: (state: Uint8Array) => void }>;
export type RaftMember = Kept<now.RaftMember, { port: number; loop: any | null;
  status: MemberStatus; metrics: string; notReady: string | null;
  write: (command: Uint8Array, level?: number) => Promise<WriteResult>;
  barrier: () => Promise<void>; propose: (sealed: Uint8Array,
  mayForward?: boolean) => Promise<any | null>; export: () => Promise<Uint8Array>;
  changeMembership: (change: MembershipChange, force?: boolean) => number | ChangeRefusal;
  transfer: (to?: MemberId) => MemberId | TransferRefusal;
  request: (to: MemberId, route: string, body: Uint8Array) => Promise<any | null>;
  askLeader: (question: Uint8Array) => Promise<Uint8Array>;
  answerAsLeader: (question: Uint8Array) => Promise<Uint8Array> | null;
  close: () => Promise<void> }>;
export type MemberOptions = Named<now.MemberOptions, { settings: MemberSettings;
  machine: StateMachine; disk: import("@felix/storage").Disk;
  tell: (event: string, details: Readonly<Record<string, unknown>>) => void;
  answer?: (question: Uint8Array) => Promise<Uint8Array>; failed: (error: unknown) => void }>;
export type MemberSettings = Named<now.MemberSettings, { memberId: MemberId; clusterId: string;
  directory: string; members: readonly Member[]; hostname: string; port: number;
  token: string | null; tls: any | null; initialState: any; timing: Timing;
  snapshots: SnapshotPolicy; writeTimeoutMs: number; readyMaxLag: number }>;
export type MemberStatus = Named<now.MemberStatus, Configuration & { id: MemberId;
  role: Role | "waiting"; term: number; leader: MemberId; firstIndex: number; lastIndex: number;
  commit: number; applied: number; snapshotIndex: number; journalId: string; voteWithheld: boolean;
  level: number; repeated: number; followers: readonly any[] }>;
export type WriteResult = Named<now.WriteResult, Exclude<any, { kind: "expired" }>>;
export type RaftError = Kept<now.RaftError, Error & { name: string; code: RaftCode }>;
export type RaftCode = Grown<now.RaftCode,
  "corrupt" | "log_matching" | "wrong_directory" | "lost_records" | "unsupported" | "too_large" |
  "upgrade_in_progress" | "no_quorum" | "expired" | "invalid_config" | "out_of_range" |
  "journal_failed">;
export type Replica = Kept<now.Replica, { core: now.RaftCore; applied: number; halted: boolean;
  level: number; repeated: number; tick: (nowMs: number) => void;
  receive: (message: Message, nowMs: number) => void;
  persisted: (sequence: number, nowMs: number) => void; snapshotStored: (stored: boolean) => void;
  unreachable: (id: MemberId) => void;
  propose: (ticket: number, sealed: Uint8Array,
  wallMs: number) => Refusal | "upgrade_in_progress" | null; read: (ticket: number) => void;
  changeMembership: (change: MembershipChange, force?: boolean) => number | ChangeRefusal;
  transfer: (to?: MemberId) => MemberId | TransferRefusal; export: () => Uint8Array;
  resign: () => void; take: () => ReplicaOutput }>;
export type Outcome = Grown<now.Outcome, ({ kind: "applied"; ticket: number;
  index: number } & { result: Remembered }) | { kind: "unknown";
  ticket: number } | { kind: "readable"; ticket: number } | { kind: "unreadable"; ticket: number }>;
export type ReplicaOptions = Named<now.ReplicaOptions, Omit<CoreOptions, "level"> & {
  machine: StateMachine; snapshots: SnapshotPolicy }>;
export type ReplicaOutput = Named<now.ReplicaOutput, { write: Write | null;
  messages: readonly Message[]; outcomes: readonly Outcome[]; snapshot: Snapshot | null;
  more: boolean }>;
export type SnapshotPolicy = Named<now.SnapshotPolicy, { everyEntries: number; everyBytes: number;
  keptEntries: number }>;
export type Values = Kept<typeof now, { EntryKind: { command: number; configuration: number;
  blank: number }; DEFAULT_TIMING: Timing; DEFAULT_SNAPSHOT_POLICY: SnapshotPolicy;
  readFlags: (args: readonly string[], read: ReadVariable) => ReadVariable;
  readMemberSettings: (read: ReadVariable, readFile: (path: string) => string) => MemberSettings;
  decodeConfiguration: (bytes: Uint8Array) => Configuration;
  encodeConfiguration: (configuration: Configuration) => Uint8Array;
  RaftCore: (new (options: CoreOptions) => any) & object;
  Journal: { open: (options: JournalOptions) => Promise<now.Journal> };
  openEnvelope: (bytes: Uint8Array) => Envelope; sealEnvelope: (envelope: Envelope) => Uint8Array;
  decodeKeyValueAnswer: (answer: Uint8Array) => KeyValueAnswer;
  encodeKeyValueCommand: (command: KeyValueCommand) => Uint8Array;
  keyValueLevel: (argument0: KeyValueCommand) => number;
  KeyValueMachine: (new (level?: 1 | 2) => any) & object;
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
  RaftError: (new (code: RaftCode, message: string, options?: ErrorOptions) => any) & object;
  Replica: (new (options: ReplicaOptions) => any) & object;
  decodeSnapshot: (bytes: Uint8Array) => Snapshot;
  encodeSnapshot: (argument0: Position, configuration: Configuration,
  body: Uint8Array) => Snapshot; snapshotBody: (argument0: Pick<Snapshot, "bytes">) => Uint8Array;
  }>;
