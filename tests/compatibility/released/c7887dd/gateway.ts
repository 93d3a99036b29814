// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Gateway, GatewayCounters } from "../8a08cea/gateway.ts";

export type CallerRules = Named<now.CallerRules, {
  largePageBytes?: (namespace: string, stream: string, page: PageStart) => Promise<null | number>;
  publishRefusal: (namespace: string, stream: string,
  keys: ReadonlyArray<string | undefined>) => null | string;
  takeConnection: () => (() => void) | string;
  valueBytes?: (namespace: string, cache: string, key: string) => null | number }>;
export type AcceptsCallerRules = Kept<CallerRules, now.CallerRules>;
export type ConnectionMemory = Named<now.ConnectionMemory, {
  admit: (bytes: null | number, fetch: (limitBytes: number) => Promise<boolean>) =>
  Promise<boolean>; charge: (bytes: number) => void; close: () => void;
  isNearExhaustion: boolean }>;
export type AcceptsConnectionMemory = Kept<ConnectionMemory, now.ConnectionMemory>;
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
  openMemory?: () => ConnectionMemory;
  rulesOf?: (tenant: string, token: string) => Promise<CallerRules | null>; version: string }>;
export type AcceptsGatewayOptions = Kept<GatewayOptions, now.GatewayOptions>;
export type PageStart = Named<now.PageStart, { from: number | undefined; shard: number }>;
type ModuleValues = Kept<typeof now, {
  Gateway: new (options: GatewayOptions) => now.Gateway;
}>;
