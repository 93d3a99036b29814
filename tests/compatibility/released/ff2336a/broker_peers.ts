// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AnswerForward, ForwardMessage, PeerOutcome } from "../8a08cea/broker_peers.ts";
import type { AnswerReplica, PrivateTcpSetup } from "../f3f60c3/broker_peers.ts";
import type { LogName } from "../55b7a79/broker_peers.ts";

export type Peers = Kept<now.Peers, { address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName,
  leadership: import("@felix/broker/replication").Leadership,
  request: import("@felix/broker/replication").LogRequest) =>
  Promise<import("@felix/broker/replication").LogAnswer | null>;
  batchBytes: (node: string) => number; close: () => Promise<void>; counters: now.PeerCounters;
  forward: (node: string, message: ForwardMessage, incarnation: null | number,
  timeoutMs: number) => Promise<PeerOutcome>; heldSinceMs: (node: string) => number;
  movedMs: (node: string) => number;
  noteProgress: (shard: import("@felix/broker/replication").ReplicatedShard) => void;
  ping: (node: string, timeoutMs?: number) => Promise<boolean>;
  renewCertificate: (cert: string, key: string, ca?: string) => void;
  send: (node: string, shard: import("@felix/storage").ShardKey, log: LogName,
  __3: import("@felix/broker/replication").Leadership,
  request: import("@felix/broker/replication").LogRequest,
  done: (answer: import("@felix/broker/replication").LogAnswer | null) => void) => void }>;
export type PeersOptions = Named<now.PeersOptions, { addressOf: (node: string) => null | string;
  answer: AnswerReplica; answerForward: AnswerForward; ca: string; cert: string; hostname: string;
  isCutOff: (node: string) => boolean; key: string;
  later: import("@felix/broker/replication").Later; localHostname?: string; node: string;
  nowMs: () => number; onForwardProgress?: () => void; port: number; random: () => number;
  settings?: { congestionControl?: "bbr" | "cubic"; handshakeTimeoutMs?: number;
  idleTimeoutMs?: number; maxInFlight?: number; maxInbound?: number; maxInboundPerSource?: number;
  reconnectBaseMs?: number; reconnectMaxMs?: number; requestTimeoutMs?: number;
  streamsPerConnection?: number; tcpRetryMs?: number }; tcp?: PrivateTcpSetup | undefined;
  transport: import("@felix/transport").Transport }>;
export type AcceptsPeersOptions = Kept<PeersOptions, now.PeersOptions>;
export type PeerSettings = Named<now.PeerSettings, { congestionControl?: "bbr" | "cubic";
  handshakeTimeoutMs: number; idleTimeoutMs: number; maxInFlight: number; maxInbound: number;
  maxInboundPerSource: number; reconnectBaseMs: number; reconnectMaxMs: number;
  requestTimeoutMs: number; streamsPerConnection: number; tcpRetryMs: number }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_PEER_SETTINGS: PeerSettings;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
}>;
