// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/cli";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ServeConsole } from "../baf0b31/client_cli.ts";

export type Recovery = Named<now.Recovery, { lastWriteMs: number; oldMetadata: string;
  removedBrokers: ReadonlyArray<string>; shards: ReadonlyArray<{ kind: "cache" | "stream";
  knownOffset?: number; shard: string;
  state: "follower" | "leader" | "partial" | "unavailable" }> }>;
export type AcceptsRecovery = Kept<Recovery, now.Recovery>;
export type RecoveryRequest = Named<now.RecoveryRequest, { clusterId: string;
  commit?: (clusterId: string) => Promise<void>; credential: { secret: string; tenant: string };
  dataDirectory: string; keep: ReadonlyArray<string>; machines: ReadonlyArray<number>;
  member: { address: string; id: number } }>;
export type ServerRepairs = Named<now.ServerRepairs, { createAdministrator: (request: {
  addresses: ReadonlyArray<string>; clusterId: string; name: string; secret: string;
  tenant: string; tls: { ca: string; cert: string; key: string };
  token: string }) => Promise<void>;
  recoverDirectory: (request: RecoveryRequest) => Promise<Recovery> }>;
export type AcceptsServerRepairs = Kept<ServerRepairs, now.ServerRepairs>;
type ModuleValues = Kept<typeof now, {
  runFelix: (args: ReadonlyArray<string>, others?: {
    [key: string]: string }, serveConsole?: ServeConsole,
    loadRepairs?: () => Promise<ServerRepairs>) => Promise<number>;
}>;
