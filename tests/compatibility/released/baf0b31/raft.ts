// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Configuration, CoreOptions, EntryKind, Envelope, Journal, JournalOptions,
  KeyValueAnswer, KeyValueCommand, KeyValueMachine, Member, MemberId, Position, RaftCode, RaftCore,
  RaftError, ReadVariable, Replica, Snapshot, SnapshotPolicy, StateMachine,
  Timing } from "../a769997/raft.ts";
import type { RaftMember } from "../55b7a79/raft.ts";

export type MemberOptions = Named<now.MemberOptions, { settings: MemberSettings;
  machine: StateMachine; disk: import("@felix/storage").Disk;
  tell: (event: string, details: Readonly<Record<string, unknown>>) => void;
  answer?: (question: Uint8Array) => Promise<Uint8Array>; failed: (error: unknown) => void }>;
export type MemberSettings = Named<now.MemberSettings, { memberId: MemberId; clusterId: string;
  directory: string; members: readonly Member[]; hostname: string; port: number;
  token: string | null; tls: any | null; initialState: any; foundsWithAll?: boolean;
  joins?: boolean; timing: Timing; snapshots: SnapshotPolicy; writeTimeoutMs: number;
  readyMaxLag: number }>;
export type ReplicaOptions = Named<now.ReplicaOptions, Without<CoreOptions, "level"> & {
  machine: StateMachine; snapshots: SnapshotPolicy }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_TIMING: Timing; DEFAULT_SNAPSHOT_POLICY: SnapshotPolicy;
  EntryKind: { command: number; configuration: number; blank: number };
  readFlags: (args: readonly string[], read: ReadVariable) => ReadVariable;
  readMemberSettings: (read: ReadVariable, readFile: (path: string) => string) => MemberSettings;
  readTls: (read: ReadVariable, readFile: (path: string) => string) => any | null;
  decodeConfiguration: (bytes: Uint8Array) => Configuration;
  encodeConfiguration: (configuration: Configuration) => Uint8Array;
  RaftCore: (new (options: CoreOptions) => any) & object;
  Journal: { open: (options: JournalOptions) => Promise<now.Journal> };
  openEnvelope: (bytes: Uint8Array) => Envelope;
  sealEnvelope: (envelope: Envelope) => Uint8Array;
  decodeKeyValueAnswer: (answer: Uint8Array) => KeyValueAnswer;
  encodeKeyValueCommand: (command: KeyValueCommand) => Uint8Array;
  keyValueLevel: (argument0: KeyValueCommand) => number;
  KeyValueMachine: (new (level?: 1 | 2) => any) & object;
  RaftMember: { start: (options: MemberOptions) => Promise<now.RaftMember> };
  RaftError: (new (code: RaftCode, message: string, options?: ErrorOptions) => any) & object;
  Replica: (new (options: ReplicaOptions) => any) & object;
  decodeSnapshot: (bytes: Uint8Array) => Snapshot;
  encodeSnapshot: (argument0: Position, configuration: Configuration, body: Uint8Array) => Snapshot;
  snapshotBody: (argument0: Pick<Snapshot, "bytes">) => Uint8Array;
}>;
