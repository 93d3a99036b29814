// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type PeerCounters = Kept<now.PeerCounters, { dialled: number; inbound: number;
  overTcp: number; attempts: { connected: number; unreachable: number; handshake: number };
  requests: Record<RequestOutcome, number>; forwards: { ok: number; refused: number;
  exhausted: number; indeterminate: number }; forwardRetries: number; served: { ok: number;
  refused: number; error: number; unsupported_kind: number }; rejected: { handshake: number;
  total: number; per_source: number; unproven: number } }>;
export type PeerFailure = Grown<now.PeerFailure,
  "shed" | "unreachable" | "not_sendable" | "disconnected" | "timed_out">;
export type RequestOutcome = Grown<now.RequestOutcome, "answered" | PeerFailure>;
export type AnswerForward = Named<now.AnswerForward, (message: ForwardMessage,
  incarnation: number | null) => Promise<PeerMessage>>;
export type ForwardMessage = Grown<now.ForwardMessage, any | any>;
export type AnswerReplica = Named<now.AnswerReplica, (from: any,
  shard: import("@felix/storage").ShardKey, log: LogName, request: any) => Promise<any>>;
export type LeaderWatch = Kept<now.LeaderWatch, {
  watch: (leaders: Iterable<string>, nowMs: number) => void;
  heard: (node: string, nowMs: number) => void; gone: (node: string) => void;
  suspects: (nowMs: number) => string[] }>;
export type PeerOutcome = Grown<now.PeerOutcome, PeerMessage | PeerFailure>;
export type Peers = Kept<now.Peers, { counters: now.PeerCounters; address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName, leadership: any,
  request: any) => Promise<any | null>;
  forward: (node: string, message: ForwardMessage, incarnation: number | null,
  timeoutMs: number) => Promise<PeerOutcome>;
  ping: (node: string, timeoutMs?: number) => Promise<boolean>;
  renewCertificate: (cert: string, key: string) => void; close: () => Promise<void> }>;
export type PeersOptions = Named<now.PeersOptions, Without<any,
  "settings" | "counters" | "clientCertificate"> & { hostname: string; port: number; cert: string;
  key: string; answer: AnswerReplica; answerForward: AnswerForward;
  settings?: Partial<PeerSettings> }>;
export type Kind = Named<now.Kind, (typeof now.Kind)[keyof typeof now.Kind]>;
export type ErrorName = Named<now.ErrorName, (any)[number]>;
export type LogName = Named<now.LogName, (any)[number]>;
export type PeerMessage = Grown<now.PeerMessage, any | any | any | any>;
export type ShardRef = Named<now.ShardRef, { tenant: string; namespace: string; name: string;
  shard: number; generation: number }>;
export type PeerSettings = Named<now.PeerSettings, { streamsPerConnection: number;
  maxInFlight: number; requestTimeoutMs: number; handshakeTimeoutMs: number; idleTimeoutMs: number;
  reconnectBaseMs: number; reconnectMaxMs: number; maxInbound: number;
  maxInboundPerSource: number }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_PEER_SETTINGS: PeerSettings;
  Kind: { forwardPublish: number; forwardPublishOk: number; forwardPublishError: number;
    notLeader: number; hello: number; helloOk: number; replicateRecords: number;
    replicateOk: number; replicateError: number; replicateBootstrap: number;
    forwardCacheOp: number; forwardCacheOk: number; forwardCacheError: number;
    replicateCacheRecords: number; replicateCacheBootstrap: number; replicateGroupRecords: number;
    replicateGroupBootstrap: number; replicateDeadLetterRecords: number;
    replicateDeadLetterBootstrap: number; replicateCounterRecords: number;
    replicateCounterBootstrap: number; authorizedForwardPublish: number;
    authorizedForwardCacheOp: number; replicateRebuild: number; replicateMarkedRecords: number;
    replicateCommittedRecords: number; helloCapable: number; helloCapableOk: number; fence: number;
    fenceOk: number; replicateFetch: number; replicateLabelledRecords: number;
    replicateLabelledFetch: number; conditionalForwardCacheOp: number;
    conditionalForwardCacheOk: number; replicateTimedRecords: number; replicateTimedFetch: number;
    ping: number; pong: number; incarnated: number; introduce: number; challenge: number;
    proof: number; proven: number; extendedForwardPublish: number;
    replicateExtendedRecords: number; inSync: number };
  PeerCounters: (new () => any) & object;
  forwardError: (to: ForwardMessage, code: ErrorName, detail: string) => any;
  LeaderWatch: (new (windowMs: number) => any) & object;
  partitionFile: (path: string | null) => (node: string) => boolean;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
}>;
