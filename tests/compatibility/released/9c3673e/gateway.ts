// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Gateway, GatewayCounters } from "../8a08cea/gateway.ts";

export type CallerRules = Named<now.CallerRules, {
  publishRefusal: (namespace: string, stream: string,
  keys: ReadonlyArray<string | undefined>) => null | string;
  takeConnection: () => (() => void) | string }>;
export type AcceptsCallerRules = Kept<CallerRules, now.CallerRules>;
export type GatewayOptions = Named<now.GatewayOptions, { address: string;
  adminApi?: null | { fetch: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); urls: ReadonlyArray<string> };
  caCerts: () => ReadonlyArray<string>; certificate: () => { cert: string; key: string };
  connectLocally: (clientAddress: string) => import("@felix/transport").Connection;
  controlPlane: null | { fetch: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); urls: ReadonlyArray<string> };
  counters: GatewayCounters; hasJobTerms?: () => boolean; maxBodyBytes: number;
  maxConnectionsPerIp: number; maxSubscriptions?: number; namesLogs?: () => boolean;
  needsClientCertificate: boolean; onFault: (error: unknown) => void;
  rulesOf?: (tenant: string, token: string) => Promise<CallerRules | null>; version: string }>;
export type AcceptsGatewayOptions = Kept<GatewayOptions, now.GatewayOptions>;
type ModuleValues = Kept<typeof now, {
  Gateway: new (options: GatewayOptions) => now.Gateway;
}>;
