// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ForwardMessage, PeerOutcome } from "../8a08cea/broker_peers.ts";
import type { LogName } from "../55b7a79/broker_peers.ts";
import type { PeersOptions } from "../ff2336a/broker_peers.ts";

export type Peers = Kept<now.Peers, { address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName,
  leadership: import("@felix/broker/replication").Leadership,
  request: import("@felix/broker/replication").LogRequest) =>
  Promise<import("@felix/broker/replication").LogAnswer | null>;
  batchBytes: (node: string) => number; close: () => Promise<void>;
  connectionsTo: (node: string) => number; counters: now.PeerCounters;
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
type ModuleValues = Kept<typeof now, {
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
}>;
