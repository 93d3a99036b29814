// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type ReadVariable = Named<now.ReadVariable, (name: string) => string | undefined>;
export type AcceptsReadVariable = Kept<ReadVariable, now.ReadVariable>;
export type Configuration = Named<now.Configuration, { learners: ReadonlyArray<Member>;
  voters: ReadonlyArray<Member> }>;
export type AcceptsConfiguration = Kept<Configuration, now.Configuration>;
export type Member = Named<now.Member, { address: string; id: number }>;
export type AcceptsMember = Kept<Member, now.Member>;
export type EntryKind = Grown<now.EntryKind, 0 | 1 | 2>;
export type AcceptsEntryKind = Kept<EntryKind, now.EntryKind>;
export type Entry = Named<now.Entry, { data: Uint8Array<ArrayBufferLike>; index: number;
  kind: EntryKind; term: number }>;
export type AcceptsEntry = Kept<Entry, now.Entry>;
export type MemberId = Named<now.MemberId, number>;
export type AcceptsMemberId = Kept<MemberId, now.MemberId>;
export type Position = Named<now.Position, { index: number; term: number }>;
export type AcceptsPosition = Kept<Position, now.Position>;
export type JournalRecord = Grown<now.JournalRecord, { entry: Entry;
  kind: "entry" } | { from: number; kind: "truncate"; term: number } | { hash: string;
  kind: "genesis" } | { index: number; kind: "commit_hint" } | { kind: "hard_state"; term: number;
  vote: number } | { kind: "purge"; upTo: Position } | { kind: "snapshot";
  snapshot: Snapshot } | { kind: "vote_withheld"; withheld: boolean }>;
export type AcceptsJournalRecord = Kept<JournalRecord, now.JournalRecord>;
export type Restored = Named<now.Restored, { before: Position; commitHint: number;
  entries: ReadonlyArray<Entry>; genesis: null | string; journalId: string;
  snapshot: Snapshot | null; term: number; vote: number; voteWithheld: boolean }>;
export type AcceptsRestored = Kept<Restored, now.Restored>;
export type Snapshot = Named<now.Snapshot, { bytes: Uint8Array<ArrayBufferLike>;
  configuration: Configuration; index: number; term: number }>;
export type AcceptsSnapshot = Kept<Snapshot, now.Snapshot>;
export type ChangeRefusal = Grown<now.ChangeRefusal,
  "already_member" | "change_in_progress" | "last_voter" | "not_caught_up" | "not_leader" |
  "not_ready" | "unknown_member" | "would_lose_quorum">;
export type MembershipChange = Grown<now.MembershipChange, { id: number;
  kind: "demote" } | { id: number; kind: "promote" } | { id: number;
  kind: "remove" } | { kind: "add_learner"; member: Member } | { kind: "move"; member: Member }>;
export type AcceptsMembershipChange = Kept<MembershipChange, now.MembershipChange>;
export type PrivateVoteRequest = { kind: "vote_request"; lastIndex: number; lastTerm: number;
  pre: boolean; transfer: boolean };
export type PrivateVoteResponse = { granted: boolean; kind: "vote_response"; pre: boolean };
export type PrivateAppendRequest = { commit: number; entries: ReadonlyArray<Entry>;
  kind: "append_request"; prevIndex: number; prevTerm: number; round: number };
export type PrivateAppendResponse = { conflictIndex: number; conflictTerm: number;
  journalId: string; kind: "append_response"; level: number; matchIndex: number; ok: boolean;
  rejectedPrev: number; round: number };
export type PrivateSnapshotRequest = { data: Uint8Array<ArrayBufferLike>; index: number;
  indexTerm: number; kind: "snapshot_request"; offset: number; totalBytes: number };
export type PrivateSnapshotResponse = { done: boolean; index: number; journalId: string;
  kind: "snapshot_response"; nextOffset: number };
export type PrivateTimeoutNow = { kind: "timeout_now" };
export type PrivateReadRequest = { catchUp: boolean; context: number; journalId: string;
  kind: "read_request" };
export type PrivateReadResponse = { context: number; index: null | number; kind: "read_response" };
export type Message = Grown<now.Message, (PrivateAppendRequest & { from: number; term: number;
  to: number }) | (PrivateAppendResponse & { from: number; term: number;
  to: number }) | (PrivateReadRequest & { from: number; term: number;
  to: number }) | (PrivateReadResponse & { from: number; term: number;
  to: number }) | (PrivateSnapshotRequest & { from: number; term: number;
  to: number }) | (PrivateSnapshotResponse & { from: number; term: number;
  to: number }) | (PrivateTimeoutNow & { from: number; term: number;
  to: number }) | (PrivateVoteRequest & { from: number; term: number;
  to: number }) | (PrivateVoteResponse & { from: number; term: number; to: number })>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type Write = Named<now.Write, { records: ReadonlyArray<JournalRecord>; sequence: number }>;
export type Refusal = Grown<now.Refusal, "busy" | "not_leader" | "transferring">;
export type PrivateMessageLimits = { bytes: number; entries: number; pieceBytes: number };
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
  leaderHeardMs: number; leadership: Unexported<"Leadership"> | null; level: number;
  limits: PrivateMessageLimits; log: Unexported<"MemberLog">; nowMs: number;
  outbox: Unexported<"Outbox">; random: () => number; readOutcomes: Array<ReadOutcome>;
  rejoin: Unexported<"Rejoin"> | null; remoteReads: Array<Unexported<"RemoteRead">>; role: Role;
  term: number; timing: Timing; vote: number }; take: () => CoreOutput;
  tick: (nowMs: number) => void; transfer: (to?: number) => TransferRefusal | number;
  unreachable: (id: number) => void }>;
export type CoreOptions = Named<now.CoreOptions, { id: number; level: number;
  limits?: PrivateMessageLimits; nowMs: number; random: () => number; restored: Restored;
  timing: Timing }>;
export type AcceptsCoreOptions = Kept<CoreOptions, now.CoreOptions>;
export type CoreOutput = Named<now.CoreOutput, { messages: ReadonlyArray<Message>;
  reads: ReadonlyArray<ReadOutcome>; write: Write | null }>;
export type ReadOutcome = Named<now.ReadOutcome, { context: number; index: null | number }>;
export type Role = Grown<now.Role, "candidate" | "follower" | "leader" | "pre_candidate">;
export type Timing = Named<now.Timing, { electionMaxMs: number; electionMinMs: number;
  heartbeatMs: number }>;
export type AcceptsTiming = Kept<Timing, now.Timing>;
export type TransferRefusal = Grown<now.TransferRefusal, "no_candidate" | "not_leader">;
export type Journal = Kept<now.Journal, { close: () => Promise<void>; dropRestored: () => void;
  restored: Restored; store: (snapshot: Snapshot) => Promise<void>;
  write: (records: ReadonlyArray<JournalRecord>) => Promise<void> }>;
export type JournalOptions = Named<now.JournalOptions, { clusterId: string; directory: string;
  disk: import("@felix/storage").Disk; memberId: number; newJournalId: () => string;
  nowMicros: () => number; segmentBytes?: number }>;
export type AcceptsJournalOptions = Kept<JournalOptions, now.JournalOptions>;
export type ClientId = Named<now.ClientId, { born: number; member: number; start: number }>;
export type AcceptsClientId = Kept<ClientId, now.ClientId>;
export type Envelope = Named<now.Envelope, { client: ClientId;
  command: Uint8Array<ArrayBufferLike>; done: number; kind: "command" | "raise_level";
  level: number; nowMs: number; sequence: number }>;
export type AcceptsEnvelope = Kept<Envelope, now.Envelope>;
export type KeyValueMachine = Kept<now.KeyValueMachine, {
  apply: (command: Uint8Array<ArrayBufferLike>,
  __1: CommandContext) => Uint8Array<ArrayBufferLike>; get: (key: string) => null | string;
  level: 1 | 2; restore: (state: Uint8Array<ArrayBufferLike>) => void;
  save: () => Iterable<Uint8Array<ArrayBufferLike>, DeclaredAny, DeclaredAny> }>;
export type KeyValueAnswer = Grown<now.KeyValueAnswer, { error: "conflict" | "invalid" } | {
  value: null | string }>;
export type KeyValueCommand = Grown<now.KeyValueCommand, { by: number; key: string;
  op: "increment" } | { expected: null | string; key: string; op: "compare_and_set";
  value: string } | { key: string; op: "delete" } | { key: string; op: "put"; value: string }>;
export type AcceptsKeyValueCommand = Kept<KeyValueCommand, now.KeyValueCommand>;
export type Remembered = Grown<now.Remembered, { answer: Uint8Array<ArrayBufferLike>;
  kind: "answer" } | { kind: "applied" } | { kind: "expired" }>;
export type CommandContext = Named<now.CommandContext, { index: number; level: number;
  nowMs: number }>;
export type AcceptsCommandContext = Kept<CommandContext, now.CommandContext>;
export type StateMachine = Named<now.StateMachine, {
  apply: (command: Uint8Array<ArrayBufferLike>,
  context: CommandContext) => Uint8Array<ArrayBufferLike>; level: number;
  restore: (state: Uint8Array<ArrayBufferLike>) => void;
  save: () => Iterable<Uint8Array<ArrayBufferLike>, DeclaredAny, DeclaredAny> }>;
export type AcceptsStateMachine = Kept<StateMachine, now.StateMachine>;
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
  request: (to: number, route: string,
  body: Uint8Array<ArrayBufferLike>) => Promise<Unexported<"PeerAnswer"> | null>;
  status: MemberStatus; transfer: (to?: number) => TransferRefusal | number;
  write: (command: Uint8Array<ArrayBufferLike>, level?: number) => Promise<WriteResult> }>;
export type MemberOptions = Named<now.MemberOptions, {
  answer?: (question: Uint8Array<ArrayBufferLike>) => Promise<Uint8Array<ArrayBufferLike>>;
  disk: import("@felix/storage").Disk; failed: (error: unknown) => void; machine: StateMachine;
  settings: MemberSettings; tell: (event: string, details: { [key: string]: unknown }) => void }>;
export type AcceptsMemberOptions = Kept<MemberOptions, now.MemberOptions>;
export type PrivatePeerTls = { ca: string; cert: string; key: string };
export type PrivateInitialState = "existing" | "new";
export type MemberSettings = Named<now.MemberSettings, { clusterId: string; directory: string;
  hostname: string; initialState: PrivateInitialState; memberId: number;
  members: ReadonlyArray<Member>; port: number; readyMaxLag: number; snapshots: SnapshotPolicy;
  timing: Timing; tls: PrivatePeerTls | null; token: null | string; writeTimeoutMs: number }>;
export type AcceptsMemberSettings = Kept<MemberSettings, now.MemberSettings>;
export type MemberStatus = Named<now.MemberStatus, { applied: number; commit: number;
  firstIndex: number; followers: ReadonlyArray<Unexported<"FollowerStatus">>; id: number;
  journalId: string; lastIndex: number; leader: number; learners: ReadonlyArray<Member>;
  level: number; repeated: number; role: "waiting" | Role; snapshotIndex: number; term: number;
  voteWithheld: boolean; voters: ReadonlyArray<Member> }>;
export type WriteResult = Grown<now.WriteResult, ({ answer: Uint8Array<ArrayBufferLike>;
  kind: "answer" } & { index: number }) | ({ kind: "applied" } & { index: number })>;
export type RaftError = Kept<now.RaftError, { code: RaftCode; name: "RaftError" }>;
export type RaftCode = Grown<now.RaftCode,
  "corrupt" | "expired" | "invalid_config" | "journal_failed" | "log_matching" | "lost_records" |
  "no_quorum" | "out_of_range" | "too_large" | "unsupported" | "upgrade_in_progress" |
  "wrong_directory">;
export type AcceptsRaftCode = Kept<RaftCode, now.RaftCode>;
export type Replica = Kept<now.Replica, { applied: number;
  changeMembership: (change: MembershipChange, force?: boolean) => ChangeRefusal | number;
  core: now.RaftCore; export: () => Uint8Array<ArrayBufferLike>; halted: boolean; level: number;
  persisted: (sequence: number, nowMs: number) => void;
  propose: (ticket: number, sealed: Uint8Array<ArrayBufferLike>,
  wallMs: number) => "upgrade_in_progress" | Refusal | null; read: (ticket: number) => void;
  receive: (message: Message, nowMs: number) => void; repeated: number; resign: () => void;
  snapshotStored: (stored: boolean) => void; take: () => ReplicaOutput;
  tick: (nowMs: number) => void; transfer: (to?: number) => TransferRefusal | number;
  unreachable: (id: number) => void }>;
export type Outcome = Grown<now.Outcome, ({ index: number; kind: "applied";
  ticket: number } & { result: Remembered }) | { kind: "readable";
  ticket: number } | { kind: "unknown"; ticket: number } | { kind: "unreadable"; ticket: number }>;
export type ReplicaOptions = Named<now.ReplicaOptions, { id: number; limits?: PrivateMessageLimits;
  machine: StateMachine; nowMs: number; random: () => number; restored: Restored;
  snapshots: SnapshotPolicy; timing: Timing }>;
export type AcceptsReplicaOptions = Kept<ReplicaOptions, now.ReplicaOptions>;
export type ReplicaOutput = Named<now.ReplicaOutput, { messages: ReadonlyArray<Message>;
  more: boolean; outcomes: ReadonlyArray<Outcome>; snapshot: Snapshot | null;
  write: Write | null }>;
export type SnapshotPolicy = Named<now.SnapshotPolicy, { everyBytes: number; everyEntries: number;
  keptEntries: number }>;
export type AcceptsSnapshotPolicy = Kept<SnapshotPolicy, now.SnapshotPolicy>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_TIMING: Timing; DEFAULT_SNAPSHOT_POLICY: SnapshotPolicy;
  readFlags: (args: ReadonlyArray<string>, read: ReadVariable) => ReadVariable;
  readMemberSettings: (read: ReadVariable, readFile: (path: string) => string) => MemberSettings;
  decodeConfiguration: (bytes: Uint8Array<ArrayBufferLike>) => Configuration;
  encodeConfiguration: (configuration: Configuration) => Uint8Array<ArrayBufferLike>;
  EntryKind: { blank: 2; command: 0; configuration: 1 };
  RaftCore: new (options: CoreOptions) => now.RaftCore;
  Journal: { open: (options: JournalOptions) => Promise<now.Journal> };
  openEnvelope: (bytes: Uint8Array<ArrayBufferLike>) => Envelope;
  sealEnvelope: (envelope: Envelope) => Uint8Array<ArrayBufferLike>;
  decodeKeyValueAnswer: (answer: Uint8Array<ArrayBufferLike>) => KeyValueAnswer;
  encodeKeyValueCommand: (command: KeyValueCommand) => Uint8Array<ArrayBufferLike>;
  keyValueLevel: (__0: KeyValueCommand) => number;
  KeyValueMachine: new (level?: 1 | 2) => now.KeyValueMachine;
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
  RaftError: new (code: RaftCode, message: string, options?: ErrorOptions) => now.RaftError;
  Replica: new (options: ReplicaOptions) => now.Replica;
  decodeSnapshot: (bytes: Uint8Array<ArrayBufferLike>) => Snapshot;
  encodeSnapshot: (__0: Position, configuration: Configuration,
    body: Uint8Array<ArrayBufferLike>) => Snapshot;
  snapshotBody: (__0: { bytes: Uint8Array<ArrayBufferLike> }) => Uint8Array<ArrayBufferLike>;
}>;
