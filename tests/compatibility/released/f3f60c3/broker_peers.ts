// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AnswerForward, ForwardMessage, LogName,
  PeerOutcome } from "../baf0b31/broker_peers.ts";
import type { PeerSettings } from "../8a08cea/broker_peers.ts";

export type AnswerReplica = Named<now.AnswerReplica, { respond?: any;
  (from: any, shard: import("@felix/storage").ShardKey, log: LogName, request: any): any }>;
export type LeaderWatch = Kept<now.LeaderWatch, {
  watch: (leaders: Iterable<string>, nowMs: number) => void;
  excuse: (deafMs: number, nowMs: number) => void; heard: (node: string, nowMs: number) => void;
  gone: (node: string) => void; suspects: (nowMs: number) => string[] }>;
export type Peers = Kept<now.Peers, { counters: now.PeerCounters; address: string;
  ask: (node: string, shard: import("@felix/storage").ShardKey, log: LogName, leadership: any,
  request: any) => Promise<any | null>;
  send: (node: string, shard: import("@felix/storage").ShardKey, log: LogName, argument3: any,
  request: any, done: (answer: any | null) => void) => void;
  forward: (node: string, message: ForwardMessage, incarnation: number | null,
  timeoutMs: number) => Promise<PeerOutcome>;
  ping: (node: string, timeoutMs?: number) => Promise<boolean>;
  renewCertificate: (cert: string, key: string, ca?: string) => void; close: () => Promise<void> }>;
export type PeersOptions = Named<now.PeersOptions, Without<any,
  "settings" | "counters" | "clientCertificate"> & { hostname: string; port: number; cert: string;
  key: string; answer: AnswerReplica; answerForward: AnswerForward;
  settings?: Partial<PeerSettings> }>;
type ModuleValues = Kept<typeof now, {
  LeaderWatch: (new (windowMs: number) => any) & object;
  Peers: { open: (options: PeersOptions) => Promise<now.Peers> };
}>;
