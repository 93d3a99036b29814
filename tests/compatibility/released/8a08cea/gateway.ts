// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type Gateway = Kept<now.Gateway, {
  serve: (connection: import("@felix/transport").HttpConnection) => void;
  drain: () => Promise<void>; close: () => Promise<void> }>;
export type GatewayCounters = Named<now.GatewayCounters, { connections: number;
  responses: Map<number, number> }>;
export type GatewayOptions = Named<now.GatewayOptions, { version: string; address: string;
  needsClientCertificate: boolean; controlPlane: { urls: readonly string[];
  fetch: typeof fetch } | null; maxBodyBytes: number; maxConnectionsPerIp: number;
  counters: GatewayCounters; connectLocally: (clientAddress: string) =>
  import("@felix/transport").Connection; certificate: () => { cert: string; key: string };
  caCerts: () => readonly string[]; onFault: (error: unknown) => void }>;
type ModuleValues = Kept<typeof now, {
  Gateway: (new (options: GatewayOptions) => any) & object;
  openApiDocument: (version: string) => object;
}>;
