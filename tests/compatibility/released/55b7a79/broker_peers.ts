// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type PeerCounters = Kept<now.PeerCounters, { attempts: { connected: number;
  handshake: number; unreachable: number }; dialled: number; forwardRetries: number;
  forwards: { exhausted: number; indeterminate: number; ok: number; refused: number };
  inbound: number; rejected: { handshake: number; per_source: number; total: number;
  unproven: number }; requests: { answered: number; disconnected: number; not_sendable: number;
  shed: number; timed_out: number; unreachable: number }; served: { error: number; ok: number;
  refused: number; unsupported_kind: number } }>;
export type PeerFailure = Grown<now.PeerFailure,
  "disconnected" | "not_sendable" | "shed" | "timed_out" | "unreachable">;
export type RequestOutcome = Grown<now.RequestOutcome, "answered" | PeerFailure>;
export type AnswerForward = Named<now.AnswerForward, (message: ForwardMessage,
  incarnation: null | number) => Promise<PeerMessage>>;
export type AcceptsAnswerForward = Kept<AnswerForward, now.AnswerForward>;
export type PrivatePayloadRun = { count: number;
  parts: ReadonlyArray<Uint8Array<ArrayBufferLike>> };
export type PrivateForwardPublish = { ack: "none" | "on_accept" | "on_commit";
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; credential: null | string;
  kind: 1 | 1004 | 22; payloads: PrivatePayloadRun; shard: ShardRef };
export type PrivateForwardCondition = "absent" | "none" | { version: bigint };
export type PrivateForwardCacheOp = { condition: PrivateForwardCondition;
  credential: null | string; key: string; kind: 11 | 23 | 34;
  operation: "counter_add" | "counter_get" | "delete" | "get" | "put"; shard: ShardRef;
  ttlMs: bigint; value: Uint8Array<ArrayBufferLike> };
export type ForwardMessage = Grown<now.ForwardMessage,
  PrivateForwardCacheOp | PrivateForwardPublish>;
export type AcceptsForwardMessage = Kept<ForwardMessage, now.ForwardMessage>;
export type AnswerReplica = Named<now.AnswerReplica,
  (from: import("@felix/broker/replication").Leadership, shard: import("@felix/storage").ShardKey,
  log: LogName, request: import("@felix/broker/replication").LogRequest) =>
  Promise<import("@felix/broker/replication").LogAnswer>>;
export type AcceptsAnswerReplica = Kept<AnswerReplica, now.AnswerReplica>;
export type LeaderWatch = Kept<now.LeaderWatch, { heard: (node: string, nowMs: number) => void;
  suspects: (nowMs: number) => Array<string>;
  watch: (leaders: Iterable<string, DeclaredAny, DeclaredAny>, nowMs: number) => void }>;
export type PeerOutcome = Grown<now.PeerOutcome, PeerFailure | PeerMessage>;
export type Peers = Kept<now.Peers, { address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName,
  leadership: import("@felix/broker/replication").Leadership,
  request: import("@felix/broker/replication").LogRequest) =>
  Promise<import("@felix/broker/replication").LogAnswer | null>; close: () => Promise<void>;
  counters: now.PeerCounters; forward: (node: string, message: ForwardMessage,
  incarnation: null | number, timeoutMs: number) => Promise<PeerOutcome>;
  ping: (node: string, timeoutMs?: number) => Promise<boolean>;
  renewCertificate: (cert: string, key: string) => void }>;
export type PeersOptions = Named<now.PeersOptions, { addressOf: (node: string) => null | string;
  answer: AnswerReplica; answerForward: AnswerForward; ca: string; cert: string; hostname: string;
  isCutOff: (node: string) => boolean; key: string;
  later: import("@felix/broker/replication").Later; localHostname?: string; node: string;
  nowMs: () => number; port: number; random: () => number;
  settings?: { handshakeTimeoutMs?: number; idleTimeoutMs?: number; maxInFlight?: number;
  maxInbound?: number; maxInboundPerSource?: number; reconnectBaseMs?: number;
  reconnectMaxMs?: number; requestTimeoutMs?: number; streamsPerConnection?: number };
  transport: import("@felix/transport").Transport }>;
export type AcceptsPeersOptions = Kept<PeersOptions, now.PeersOptions>;
export type Kind = Grown<now.Kind, 1 | 10 | 1000 | 1001 | 1002 | 1003 | 1004 | 1005 | 11 | 12 |
  13 | 14 | 15 | 16 | 17 | 18 | 19 | 2 | 20 | 21 | 22 | 23 | 24 | 25 | 26 | 27 | 28 | 29 | 3 | 30 |
  31 | 32 | 33 | 34 | 35 | 36 | 37 | 38 | 39 | 4 | 40 | 5 | 6 | 7 | 8 | 9>;
export type ErrorName = Grown<now.ErrorName,
  "fenced_epoch" | "log_conflict" | "log_gap" | "malformed" | "overload" | "protocol_version" |
  "stale_route" | "storage_failed" | "unauthorized" | "unavailable" | "unsupported_kind">;
export type AcceptsErrorName = Kept<ErrorName, now.ErrorName>;
export type LogName = Grown<now.LogName,
  "cache" | "counters" | "group_cursors" | "group_dead_letters" | "stream">;
export type AcceptsLogName = Kept<LogName, now.LogName>;
export type PrivateHello = { kind: 5 | 6; node: string };
export type PrivateHelloCapable = { bits: bigint; kind: 27; node: string };
export type PrivateHelloCapableOk = { bits: bigint; kind: 28; node: string;
  nodeIncarnation?: bigint | null; storageIdentity?: Uint8Array<ArrayBufferLike> };
export type PrivateIntroduce = { kind: 1000; node: string; ticket: Uint8Array<ArrayBufferLike> };
export type PrivateChallenge = { challenge: Uint8Array<ArrayBufferLike>; kind: 1001;
  ticket: Uint8Array<ArrayBufferLike> };
export type PrivateProof = { kind: 1002; proof: Uint8Array<ArrayBufferLike> };
export type PrivateSignal = { kind: 1003 | 38 | 39 };
export type PrivateIntroduction = PrivateChallenge | PrivateHello | PrivateHelloCapable |
  PrivateHelloCapableOk | PrivateIntroduce | PrivateProof | PrivateSignal;
export type PrivateForwardPublishOk = { first: number; kind: 2; last: number };
export type PrivateForwardError = { code: ErrorName; detail: string; kind: 13 | 3 };
export type PrivateNotLeader = { address: string; generation: number; kind: 4; node: string };
export type PrivateForwardCacheOk = { kind: 12; value: Uint8Array<ArrayBufferLike> | null };
export type PrivateConditionalForwardCacheOk = { applied: boolean; kind: 35;
  value: Uint8Array<ArrayBufferLike> | null; version: bigint | null };
export type PrivateForward = PrivateConditionalForwardCacheOk | PrivateForwardCacheOk |
  PrivateForwardCacheOp | PrivateForwardError | PrivateForwardPublish | PrivateForwardPublishOk |
  PrivateNotLeader;
export type PrivateReplicateBootstrap = { base: number; kind: 10 | 15 | 17 | 19 | 21;
  shard: ShardRef };
export type PrivateReplicateRebuild = { base: number; kind: 24; log: LogName; shard: ShardRef };
export type PrivateFence = { kind: 29; log: LogName; shard: ShardRef };
export type PrivateReplicateFetch = { from: number; kind: 31 | 33 | 37; log: LogName;
  maxBytes: number; shard: ShardRef };
export type PrivateReplicateOk = { durable: number; kind: 8 };
export type PrivateReplicateError = { code: ErrorName; detail: string; expected: number; kind: 9 };
export type PrivateFenceOk = { commit: number; end: number; kind: 30; lastGeneration: number };
export type PrivateCopy = PrivateFence | PrivateFenceOk | PrivateReplicateBootstrap |
  PrivateReplicateError | PrivateReplicateFetch | PrivateReplicateOk | PrivateReplicateRebuild;
export type PrivateReplicateRecords = { commit: null | number;
  epochs: ReadonlyArray<import("@felix/storage").Epoch>; first: number;
  kind: 1005 | 14 | 16 | 18 | 20 | 25 | 26 | 32 | 36 | 7; log: LogName;
  publishers?: ReadonlyMap<number, Uint8Array<ArrayBufferLike>>;
  records: import("@felix/storage").RecordRun; shard: ShardRef };
export type PeerMessage = Grown<now.PeerMessage,
  PrivateCopy | PrivateForward | PrivateIntroduction | PrivateReplicateRecords>;
export type AcceptsPeerMessage = Kept<PeerMessage, now.PeerMessage>;
export type ShardRef = Named<now.ShardRef, { generation: number; name: string; namespace: string;
  shard: number; tenant: string }>;
export type AcceptsShardRef = Kept<ShardRef, now.ShardRef>;
export type PeerSettings = Named<now.PeerSettings, { handshakeTimeoutMs: number;
  idleTimeoutMs: number; maxInFlight: number; maxInbound: number; maxInboundPerSource: number;
  reconnectBaseMs: number; reconnectMaxMs: number; requestTimeoutMs: number;
  streamsPerConnection: number }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_PEER_SETTINGS: PeerSettings;
  PeerCounters: new () => now.PeerCounters;
  forwardError: (to: ForwardMessage, code: ErrorName, detail: string) => PrivateForwardError;
  LeaderWatch: new (windowMs: number) => now.LeaderWatch;
  partitionFile: (path: null | string) => (node: string) => boolean;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
  Kind: { authorizedForwardCacheOp: 23; authorizedForwardPublish: 22; challenge: 1001;
    conditionalForwardCacheOk: 35; conditionalForwardCacheOp: 34; extendedForwardPublish: 1004;
    fence: 29; fenceOk: 30; forwardCacheError: 13; forwardCacheOk: 12; forwardCacheOp: 11;
    forwardPublish: 1; forwardPublishError: 3; forwardPublishOk: 2; hello: 5; helloCapable: 27;
    helloCapableOk: 28; helloOk: 6; incarnated: 40; introduce: 1000; notLeader: 4; ping: 38;
    pong: 39; proof: 1002; proven: 1003; replicateBootstrap: 10; replicateCacheBootstrap: 15;
    replicateCacheRecords: 14; replicateCommittedRecords: 26; replicateCounterBootstrap: 21;
    replicateCounterRecords: 20; replicateDeadLetterBootstrap: 19; replicateDeadLetterRecords: 18;
    replicateError: 9; replicateExtendedRecords: 1005; replicateFetch: 31;
    replicateGroupBootstrap: 17; replicateGroupRecords: 16; replicateLabelledFetch: 33;
    replicateLabelledRecords: 32; replicateMarkedRecords: 25; replicateOk: 8; replicateRebuild: 24;
    replicateRecords: 7; replicateTimedFetch: 37; replicateTimedRecords: 36 };
}>;
