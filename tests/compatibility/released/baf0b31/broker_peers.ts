// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AnswerReplica, ForwardMessage, LogName, PeerFailure, PrivateFenceOk, PrivateForward,
  PrivateIntroduction, PrivateReplicateBootstrap, PrivateReplicateError, PrivateReplicateFetch,
  PrivateReplicateOk, PrivateReplicateRebuild, PrivateReplicateRecords,
  ShardRef } from "../55b7a79/broker_peers.ts";

export type PeerCounters = Kept<now.PeerCounters, { attempts: { connected: number;
  handshake: number; unreachable: number }; dialled: number; forwardRetries: number;
  forwards: { exhausted: number; indeterminate: number; ok: number; refused: number };
  inbound: number; overTcp: number; rejected: { handshake: number; per_source: number;
  total: number; unproven: number }; requests: { answered: number; disconnected: number;
  not_sendable: number; shed: number; timed_out: number; unreachable: number };
  served: { error: number; ok: number; refused: number; unsupported_kind: number } }>;
export type AnswerForward = Named<now.AnswerForward, (message: ForwardMessage,
  incarnation: null | number) => Promise<PeerMessage>>;
export type AcceptsAnswerForward = Kept<AnswerForward, now.AnswerForward>;
export type LeaderWatch = Kept<now.LeaderWatch, { gone: (node: string) => void;
  heard: (node: string, nowMs: number) => void; suspects: (nowMs: number) => Array<string>;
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
export type PrivateTcpSetup = { onFallback: (node: string, reason: string) => void;
  onGone?: (node: string) => void; transport: import("@felix/transport").Transport };
export type PeersOptions = Named<now.PeersOptions, { addressOf: (node: string) => null | string;
  answer: AnswerReplica; answerForward: AnswerForward; ca: string; cert: string; hostname: string;
  isCutOff: (node: string) => boolean; key: string;
  later: import("@felix/broker/replication").Later; localHostname?: string; node: string;
  nowMs: () => number; port: number; random: () => number;
  settings?: { handshakeTimeoutMs?: number; idleTimeoutMs?: number; maxInFlight?: number;
  maxInbound?: number; maxInboundPerSource?: number; reconnectBaseMs?: number;
  reconnectMaxMs?: number; requestTimeoutMs?: number; streamsPerConnection?: number };
  tcp?: PrivateTcpSetup | undefined; transport: import("@felix/transport").Transport }>;
export type AcceptsPeersOptions = Kept<PeersOptions, now.PeersOptions>;
export type Kind = Grown<now.Kind, 1 | 10 | 1000 | 1001 | 1002 | 1003 | 1004 | 1005 | 1006 | 11 |
  12 | 13 | 14 | 15 | 16 | 17 | 18 | 19 | 2 | 20 | 21 | 22 | 23 | 24 | 25 | 26 | 27 | 28 | 29 | 3 |
  30 | 31 | 32 | 33 | 34 | 35 | 36 | 37 | 38 | 39 | 4 | 40 | 5 | 6 | 7 | 8 | 9>;
export type PrivateFence = { kind: 1006 | 29; log: LogName; shard: ShardRef };
export type PrivateCopy = PrivateFence | PrivateFenceOk | PrivateReplicateBootstrap |
  PrivateReplicateError | PrivateReplicateFetch | PrivateReplicateOk | PrivateReplicateRebuild;
export type PeerMessage = Grown<now.PeerMessage,
  PrivateCopy | PrivateForward | PrivateIntroduction | PrivateReplicateRecords>;
export type AcceptsPeerMessage = Kept<PeerMessage, now.PeerMessage>;
type ModuleValues = Kept<typeof now, {
  PeerCounters: new () => now.PeerCounters;
  LeaderWatch: new (windowMs: number) => now.LeaderWatch;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
  Kind: { authorizedForwardCacheOp: 23; authorizedForwardPublish: 22; challenge: 1001;
    conditionalForwardCacheOk: 35; conditionalForwardCacheOp: 34; extendedForwardPublish: 1004;
    fence: 29; fenceOk: 30; forwardCacheError: 13; forwardCacheOk: 12; forwardCacheOp: 11;
    forwardPublish: 1; forwardPublishError: 3; forwardPublishOk: 2; hello: 5; helloCapable: 27;
    helloCapableOk: 28; helloOk: 6; inSync: 1006; incarnated: 40; introduce: 1000; notLeader: 4;
    ping: 38; pong: 39; proof: 1002; proven: 1003; replicateBootstrap: 10;
    replicateCacheBootstrap: 15; replicateCacheRecords: 14; replicateCommittedRecords: 26;
    replicateCounterBootstrap: 21; replicateCounterRecords: 20; replicateDeadLetterBootstrap: 19;
    replicateDeadLetterRecords: 18; replicateError: 9; replicateExtendedRecords: 1005;
    replicateFetch: 31; replicateGroupBootstrap: 17; replicateGroupRecords: 16;
    replicateLabelledFetch: 33; replicateLabelledRecords: 32; replicateMarkedRecords: 25;
    replicateOk: 8; replicateRebuild: 24; replicateRecords: 7; replicateTimedFetch: 37;
    replicateTimedRecords: 36 };
}>;
