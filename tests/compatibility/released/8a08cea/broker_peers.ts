// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AnswerForward, AnswerReplica, ForwardMessage, Kind, LogName,
  PeerOutcome } from "../baf0b31/broker_peers.ts";

export type Peers = Kept<now.Peers, { counters: now.PeerCounters; address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName, leadership: any,
  request: any) => Promise<any | null>;
  forward: (node: string, message: ForwardMessage, incarnation: number | null,
  timeoutMs: number) => Promise<PeerOutcome>;
  ping: (node: string, timeoutMs?: number) => Promise<boolean>;
  renewCertificate: (cert: string, key: string, ca?: string) => void; close: () => Promise<void> }>;
export type PeersOptions = Named<now.PeersOptions, Without<any,
  "settings" | "counters" | "clientCertificate"> & { hostname: string; port: number; cert: string;
  key: string; answer: AnswerReplica; answerForward: AnswerForward;
  settings?: Partial<PeerSettings> }>;
export type PeerSettings = Named<now.PeerSettings, { streamsPerConnection: number;
  maxInFlight: number; requestTimeoutMs: number; handshakeTimeoutMs: number; idleTimeoutMs: number;
  reconnectBaseMs: number; reconnectMaxMs: number; tcpRetryMs: number; maxInbound: number;
  maxInboundPerSource: number }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_PEER_SETTINGS: PeerSettings;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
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
    replicateExtendedRecords: number; inSync: number; leaseRequest: number; leaseGranted: number;
    leaseRelease: number };
}>;
