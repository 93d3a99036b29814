// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/cli";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { ServeConsole } from "../baf0b31/client_cli.ts";

export type Recovery = Named<now.Recovery, { removedBrokers: readonly string[];
  shards: readonly { shard: string; kind: "stream" | "cache";
  state: "leader" | "follower" | "partial" | "unavailable"; knownOffset?: number }[];
  lastWriteMs: number; oldMetadata: string }>;
export type RecoveryRequest = Named<now.RecoveryRequest, { dataDirectory: string;
  clusterId: string; member: { id: number; address: string }; machines: readonly number[];
  credential: { tenant: string; secret: string }; keep: readonly string[];
  commit?: (clusterId: string) => Promise<void> }>;
export type ServerRepairs = Named<now.ServerRepairs, {
  recoverDirectory: (request: RecoveryRequest) => Promise<Recovery>;
  createAdministrator: (request: { clusterId: string; token: string; tls: { cert: string;
  key: string; ca: string }; addresses: readonly string[]; tenant: string; name: string;
  secret: string }) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  runFelix: (args: readonly string[], others?: Readonly<Record<string, string>>,
    serveConsole?: ServeConsole, loadRepairs?: () => Promise<ServerRepairs>) => Promise<number>;
}>;
