// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/raft";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { ChangeRefusal, Configuration, CoreOptions, EntryKind, Envelope, Journal,
  JournalOptions, KeyValueAnswer, KeyValueCommand, KeyValueMachine, MemberId, MemberOptions,
  MemberSettings, MemberStatus, MembershipChange, Position, RaftCode, RaftCore, RaftError,
  ReadVariable, Replica, ReplicaOptions, Snapshot, SnapshotPolicy, Timing, TransferRefusal,
  WriteResult } from "../a769997/raft.ts";

export type RaftMember = Kept<now.RaftMember, { port: number; loop: any | null;
  status: MemberStatus; metrics: string; notReady: string | null;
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
export type Values = Kept<typeof now, { EntryKind: { command: number; configuration: number;
  blank: number }; DEFAULT_TIMING: Timing; DEFAULT_SNAPSHOT_POLICY: SnapshotPolicy;
  readFlags: (args: readonly string[], read: ReadVariable) => ReadVariable;
  readMemberSettings: (read: ReadVariable, readFile: (path: string) => string) => MemberSettings;
  readTls: (read: ReadVariable, readFile: (path: string) => string) => any | null;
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
