// Validates `ConnectOptions` and applies defaults. Files are read, and invalid options rejected,
// before the first packet is sent.

import type { CommonOptions } from "@felix/transport/browser";
import { parseAddresses } from "../internal/address.ts";
import type { BrokerAddress } from "../internal/address.ts";
import { requireKey, requireName } from "../internal/bytes.ts";
import { InvalidArgumentError, UnsupportedError } from "../errors/classes.ts";
import { offerOf } from "./features.ts";
import type { Offer } from "./features.ts";
import type { ConnectOptions, PoolOptions } from "./options.ts";
import { resolvePolicy } from "../call/retry_policy.ts";
import type { ResolvedPolicy } from "../call/retry_policy.ts";
import type { Dialer } from "../runtime/fallback.ts";
import { dialerFor, IS_BROWSER, readTextFile } from "../runtime/runtime.ts";
import { currentRoots } from "../token/current_roots.ts";
import type { CurrentRoots } from "../token/current_roots.ts";
import type { AckMode } from "../types.ts";

/** Pool sizes with their defaults. */
export interface PoolSettings {
  readonly shared: boolean;
  readonly eventConnections: number;
  readonly cacheConnections: number;
  readonly cacheStreams: number;
  readonly publishConnections: number;
  readonly publishStreams: number;
  readonly shardStreams: number;
  readonly sharedConnections: number;
  readonly sharedStreams: number;
  readonly eager: boolean;
}

export interface Settings {
  readonly addresses: readonly BrokerAddress[];
  readonly tenant: string;
  readonly namespace: string;
  readonly serverName: string | undefined;
  readonly caCerts: CurrentRoots;
  readonly clientCert: { readonly cert: string; readonly key: string } | undefined;
  readonly alpn: readonly string[];
  readonly discovery: boolean;
  readonly pools: PoolSettings;
  readonly policy: ResolvedPolicy;
  readonly publishQueueDepth: number;
  readonly publishInflightBytes: number;
  readonly cacheInflight: number;
  readonly eventRouterMaxPending: number;
  readonly ack: AckMode | undefined;
  readonly tracing: boolean;
  readonly offer: Offer;
  readonly subscribe: NonNullable<ConnectOptions["subscribe"]> & {
    readonly resumeDeadlineMs: number;
  };
  readonly requestTimeoutMs: number;
  readonly dialTimeoutMs: number;
  readonly keepAliveMs: number;
  readonly idleTimeoutMs: number;
  readonly maxFrameBytes: number;
  readonly transport: Dialer;
  readonly webSocketUrl: ConnectOptions["webSocketUrl"];
  readonly mapAddress: ConnectOptions["mapAddress"];
  readonly windows: CommonOptions;
  /** Whether the options set a window. */
  readonly hasOwnWindows: boolean;
  readonly congestionControl: "cubic" | "bbr";
}

/** Size to which a stream's window grows over TCP, unless `windows.streamBytes` fixes it. */
const MAX_STREAM_WINDOW_BYTES = 64 * 1024 * 1024;

function refuse(message: string): never {
  throw new InvalidArgumentError({ message, operation: "connect" });
}

/** Validates that an option is an integer of at least `least`. @throws {InvalidArgumentError} */
function count(value: number | undefined, name: string, fallback: number, least = 1): number {
  if (value === undefined) return fallback;
  if (Number.isSafeInteger(value) && value >= least) return value;
  return refuse(`${name} must be a whole number of at least ${least}, not ${value}`);
}

function resolveTransport(transport: string | Dialer, hasUrls: boolean): Dialer {
  if (typeof transport === "object") return transport;
  if (transport === "websocket" || (transport === "auto" && hasUrls)) return dialerFor("websocket");
  if (transport === "auto" || transport === "quic" || transport === "tcp") {
    if (hasUrls) refuse(`WebSocket URLs need transport auto or websocket, not ${transport}`);
    return dialerFor(transport);
  }
  return refuse(`transport must be auto, quic, tcp or websocket, not ${JSON.stringify(transport)}`);
}

function resolveWindows(windows: ConnectOptions["windows"] = {}): CommonOptions {
  const resolved: { -readonly [Name in keyof CommonOptions]: CommonOptions[Name] } = {};
  for (const kind of ["connection", "stream", "send"] as const) {
    const bytes = count(windows[`${kind}Bytes`], `windows.${kind}Bytes`, 0);
    if (bytes > 0) resolved[`${kind}WindowBytes`] = bytes;
  }
  if (!IS_BROWSER && windows.streamBytes === undefined) {
    resolved.maxStreamWindowBytes = MAX_STREAM_WINDOW_BYTES;
  }
  return resolved;
}

function resumeDeadlineOf({ subscribe }: ConnectOptions): number {
  const { resumeDeadlineMs = IS_BROWSER ? Infinity : 30_000 } = subscribe ?? {};
  return resumeDeadlineMs >= 1
    ? resumeDeadlineMs
    : refuse("subscribe.resumeDeadlineMs must be at least 1");
}

function resolvePools(pools: PoolOptions = {}): PoolSettings {
  const { event, cache, publish, shared } = pools;
  const topology = pools.topology ?? (IS_BROWSER ? "shared" : "perWorkload");
  if (topology !== "perWorkload" && topology !== "shared") refuse(`no such topology: ${topology}`);
  return {
    shared: topology === "shared",
    eventConnections: count(event?.connections, "pools.event.connections", 8),
    cacheConnections: count(cache?.connections, "pools.cache.connections", 8),
    cacheStreams: count(cache?.streamsPerConnection, "pools.cache.streamsPerConnection", 4),
    publishConnections: count(publish?.connections, "pools.publish.connections", 4),
    publishStreams: count(publish?.streamsPerConnection, "pools.publish.streamsPerConnection", 2),
    shardStreams: count(publish?.shardStreams, "pools.publish.shardStreams", 16, 0),
    sharedConnections: count(
      shared?.maxConnections,
      "pools.shared.maxConnections",
      IS_BROWSER ? 1 : 8,
    ),
    sharedStreams: count(shared?.streamsPerConnection, "pools.shared.streamsPerConnection", 1024),
    eager: pools.eager ?? false,
  };
}

async function resolveRoots(options: ConnectOptions): Promise<string[]> {
  const roots = [...options.tls?.caCerts ?? []];
  if (options.tls?.caFile !== undefined) roots.push(await readTextFile(options.tls.caFile));
  return roots;
}

function checkPolicy(options: ConnectOptions): ResolvedPolicy {
  const given = options.reconnect ?? {};
  count(given.attempts, "reconnect.attempts", 5);
  for (const name of ["backoffMs", "maxBackoffMs", "deadlineMs"] as const) {
    const value = given[name];
    if (value !== undefined && !(value >= 0)) refuse(`reconnect.${name} must not be negative`);
  }
  return resolvePolicy(given);
}

/** An older runtime would connect, and fail later with errors that name no cause. */
function requireCurrentRuntime(): void {
  if ("toBase64" in Uint8Array.prototype) return;
  throw new UnsupportedError({
    message: "this runtime is too old for Felix: use Node 26, or update Deno, Bun or the browser",
    operation: "connect",
    feature: "Uint8Array.prototype.toBase64",
  }, "runtime_unsupported");
}

/**
 * Checks options and fills in defaults.
 * @throws {InvalidArgumentError} an option is invalid; thrown before any connection attempt
 * @throws {UnsupportedError} `runtime_unsupported`
 */
export async function resolveSettings(options: ConnectOptions): Promise<Settings> {
  requireCurrentRuntime();
  if (options.addresses === undefined) {
    refuse("addresses is missing; only connect() without options reads the environment");
  }
  const addresses = parseAddresses(options.addresses);
  const tenant = requireName(options.tenant, "tenant", "connect");
  const namespace = requireName(options.namespace ?? "default", "namespace", "connect");
  if (typeof options.token === "string") requireKey(options.token, "token", "connect");
  else if (options.token === undefined) refuse("token is missing");
  const ack = options.publish?.ack;
  if (ack !== undefined && !["none", "perMessage", "perBatch"].includes(ack)) {
    refuse(`no such ack mode: ${ack}`);
  }
  const { congestionControl = "cubic" } = options;
  if (congestionControl !== "cubic" && congestionControl !== "bbr") {
    refuse(`congestionControl must be cubic or bbr, not ${congestionControl}`);
  }
  const limits = options.limits ?? {};
  const checked = {
    pools: resolvePools(options.pools),
    policy: checkPolicy(options),
    publishQueueDepth: count(limits.publishQueueDepth, "limits.publishQueueDepth", 64),
    publishInflightBytes: count(
      limits.publishInflightBytes,
      "limits.publishInflightBytes",
      (IS_BROWSER ? 4 : 16) * 1024 * 1024,
    ),
    cacheInflight: count(limits.cacheInflight, "limits.cacheInflight", 1024),
    eventRouterMaxPending: count(
      limits.eventRouterMaxPending,
      "limits.eventRouterMaxPending",
      16384,
    ),
    requestTimeoutMs: count(options.requestTimeoutMs, "requestTimeoutMs", 30_000),
    dialTimeoutMs: count(options.dialTimeoutMs, "dialTimeoutMs", 5000),
    keepAliveMs: count(options.keepAliveMs, "keepAliveMs", IS_BROWSER ? 10_000 : 1100, 0),
    idleTimeoutMs: count(options.idleTimeoutMs, "idleTimeoutMs", IS_BROWSER ? 30_000 : 3500),
    maxFrameBytes: count(options.maxFrameBytes, "maxFrameBytes", 16 * 1024 * 1024, 1024),
  };
  const { webSocketUrl } = options;
  const hasUrls = webSocketUrl !== undefined || addresses.some(({ webSocket }) => webSocket);
  const transport = resolveTransport(options.transport ?? "auto", hasUrls);
  return {
    ...checked,
    addresses,
    tenant,
    namespace,
    serverName: options.serverName,
    caCerts: currentRoots(await resolveRoots(options), options.token),
    clientCert: options.tls?.clientCert,
    alpn: options.tls?.offerAlpn === true ? ["felix/1"] : [],
    discovery: options.discovery ?? true,
    ack,
    tracing: options.tracing ?? true,
    offer: offerOf({
      ackOnCommit: options.publish?.ackOnCommit ?? false,
      publishers: options.publishers ?? false,
      times: options.times ?? false,
    }),
    subscribe: { ...options.subscribe, resumeDeadlineMs: resumeDeadlineOf(options) },
    transport,
    webSocketUrl,
    mapAddress: options.mapAddress,
    hasOwnWindows: Object.values(options.windows ?? {}).some((bytes) => bytes !== undefined),
    congestionControl,
    windows: resolveWindows(options.windows),
  };
}
