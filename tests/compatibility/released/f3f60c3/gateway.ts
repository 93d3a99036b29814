// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Gateway, GatewayCounters } from "../8a08cea/gateway.ts";

export type GatewayOptions = Named<now.GatewayOptions, { version: string; address: string;
  needsClientCertificate: boolean; controlPlane: { urls: readonly string[];
  fetch: typeof fetch } | null; adminApi?: (GatewayOptions)["controlPlane"]; maxBodyBytes: number;
  maxConnectionsPerIp: number; maxSubscriptions?: number; counters: GatewayCounters;
  connectLocally: (clientAddress: string) => import("@felix/transport").Connection;
  certificate: () => { cert: string; key: string }; caCerts: () => readonly string[];
  namesLogs?: () => boolean; onFault: (error: unknown) => void }>;
type ModuleValues = Kept<typeof now, {
  Gateway: (new (options: GatewayOptions) => any) & object;
}>;
