// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AnswerForward, ForwardMessage, PeerOutcome } from "../8a08cea/broker_peers.ts";
import type { LogName } from "../55b7a79/broker_peers.ts";

export type PrivateRespond = (from: import("@felix/broker/replication").Leadership,
  shard: import("@felix/storage").ShardKey, log: LogName,
  request: import("@felix/broker/replication").LogRequest,
  done: (answer: import("@felix/broker/replication").LogAnswer) => void,
  fail: (error: unknown) => void) => void;
export type AnswerReplica = Named<now.AnswerReplica,
  ((from: import("@felix/broker/replication").Leadership, shard: import("@felix/storage").ShardKey,
  log: LogName, request: import("@felix/broker/replication").LogRequest) =>
  Promise<import("@felix/broker/replication").LogAnswer>) & { respond?: PrivateRespond }>;
export type AcceptsAnswerReplica = Kept<AnswerReplica, now.AnswerReplica>;
export type LeaderWatch = Kept<now.LeaderWatch, { excuse: (deafMs: number, nowMs: number) => void;
  gone: (node: string) => void; heard: (node: string, nowMs: number) => void;
  suspects: (nowMs: number) => Array<string>;
  watch: (leaders: Iterable<string, DeclaredAny, DeclaredAny>, nowMs: number) => void }>;
export type Peers = Kept<now.Peers, { address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName,
  leadership: import("@felix/broker/replication").Leadership,
  request: import("@felix/broker/replication").LogRequest) =>
  Promise<import("@felix/broker/replication").LogAnswer | null>; close: () => Promise<void>;
  counters: now.PeerCounters; forward: (node: string, message: ForwardMessage,
  incarnation: null | number, timeoutMs: number) => Promise<PeerOutcome>;
  ping: (node: string, timeoutMs?: number) => Promise<boolean>;
  renewCertificate: (cert: string, key: string, ca?: string) => void;
  send: (node: string, shard: import("@felix/storage").ShardKey, log: LogName,
  __3: import("@felix/broker/replication").Leadership,
  request: import("@felix/broker/replication").LogRequest,
  done: (answer: import("@felix/broker/replication").LogAnswer | null) => void) => void }>;
export type PrivateTcpSetup = { cipherSuites?: ReadonlyArray<string> | undefined;
  onFallback: (node: string, reason: string) => void; onGone?: (node: string) => void;
  transport: import("@felix/transport").Transport };
export type PeersOptions = Named<now.PeersOptions, { addressOf: (node: string) => null | string;
  answer: AnswerReplica; answerForward: AnswerForward; ca: string; cert: string; hostname: string;
  isCutOff: (node: string) => boolean; key: string;
  later: import("@felix/broker/replication").Later; localHostname?: string; node: string;
  nowMs: () => number; port: number; random: () => number;
  settings?: { handshakeTimeoutMs?: number; idleTimeoutMs?: number; maxInFlight?: number;
  maxInbound?: number; maxInboundPerSource?: number; reconnectBaseMs?: number;
  reconnectMaxMs?: number; requestTimeoutMs?: number; streamsPerConnection?: number;
  tcpRetryMs?: number }; tcp?: PrivateTcpSetup | undefined;
  transport: import("@felix/transport").Transport }>;
export type AcceptsPeersOptions = Kept<PeersOptions, now.PeersOptions>;
type ModuleValues = Kept<typeof now, {
  LeaderWatch: new (windowMs: number) => now.LeaderWatch;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
}>;
