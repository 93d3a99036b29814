// Supplies defaults for the settings, catalog members and grants that embedding programs written
// for earlier releases do not provide. An absent member behaves as it did in those releases.

import type { Grants as AllGrants, TokenVerifier as VerifierOfAllGrants } from "./auth/grants.ts";
import { TokenGrants } from "./auth/permissions.ts";
import type { Catalog as WholeCatalog } from "./catalog/catalog.ts";
import { NO_POLICY } from "./catalog/served_shards.ts";
import { defaultSettings } from "./config/load.ts";
import type * as complete from "./config/settings.ts";
import { startBroker as start } from "./server/server.ts";
import type { BrokerOptions as AllOptions, RunningBroker } from "./server/server.ts";

type WithOptional<T, Later extends keyof T> = Omit<T, Later> & Partial<Pick<T, Later>>;

/** The settings of the first release, which programs may read without checking for `undefined`. */
// deno-fmt-ignore
type FirstSetting =
  | "quicBind" | "quicAlpnBind" | "quicEngine" | "tlsCert" | "tlsKey" | "tlsRequireCert"
  | "tlsCertExport" | "tlsRequireAlpn" | "metricsBind" | "keepaliveMs" | "maxIdleTimeoutMs"
  | "controlplaneUrl" | "controlplaneCa" | "jwksFile" | "jwksUrl" | "jwksStaleMaxSeconds"
  | "catalogFile" | "clientAdvertiseAddr" | "regionId" | "pubWorkersPerConn" | "pubQueueDepth"
  | "publishInflightBytes" | "publishConnInflightBytes" | "publishWindow" | "pubIngressWait"
  | "publishQueueWaitMs" | "ackOnCommit" | "ackWaitTimeoutMs" | "maxFrameBytes"
  | "pubConnRecvWindow" | "pubStreamRecvWindow" | "preauthMaxFrameBytes"
  | "preauthMaxStreamsPerConn" | "authTimeoutMs" | "maxClientConnections" | "maxConnectionsPerIp"
  | "maxSubscriptionsPerConn" | "tenantMetricsMax" | "eventBatchMaxEvents" | "eventBatchMaxBytes"
  | "eventBatchMaxDelayUs" | "subscriberQueueCapacity" | "subscriberQueueCapacityMax"
  | "subscriberQueueBytes" | "subQueuePolicy" | "subFlushMaxItems" | "subMaxBytesPerWrite"
  | "streamRingRecords" | "streamRingBytes" | "cacheMemoryBytes" | "shutdownDrainTimeoutMs"
  | "shutdownPredrainMs" | "devFile" | "devInfo" | "log" | "logFormat" | "stopWithStdin";

/**
 * Settings that one release required and another did not. Only an optional `any` can be both left
 * out and read without a check for `undefined`.
 */
type WithOmissible<T, Names extends keyof T> =
  & Omit<T, Names>
  // deno-lint-ignore no-explicit-any
  & { readonly [Name in Names]?: any };

/** How the brokers of a cluster reach each other. `cacheReadMode` is `"lease"` or `"round"`. */
export type InternalSettings = WithOmissible<complete.InternalSettings, "cacheReadMode">;

/** The settings of the Kafka listener, which is off while `listen` is `null`. */
export type KafkaSettings = WithOmissible<
  complete.KafkaSettings,
  "maxConnections" | "maxConnectionsPerIp" | "authTimeoutMs"
>;

interface AllSettings extends Omit<complete.BrokerSettings, "kafka" | "internal"> {
  readonly kafka: KafkaSettings;
  readonly internal: InternalSettings;
}

/** Every setting of `docs/configuration.md`. Those added since the first release are optional. */
export type BrokerSettings = WithOptional<AllSettings, Exclude<keyof AllSettings, FirstSetting>>;

/** What one broker serves; without `groups` it has no consumer groups. */
export type Catalog = WithOptional<WholeCatalog, "groups" | "shards">;

/**
 * The permissions of one verified token. Without `allowsGroup`, `stream.subscribe` allows consuming
 * a stream's groups and `stream.manage` managing them. Without `sees`, every resource is visible.
 */
export type Grants = WithOptional<AllGrants, "allowsGroup" | "sees">;

/** Turns a tenant and a token into grants. */
export interface TokenVerifier {
  /** Verifies a token. @throws {AuthRefused} and never any other error */
  verify(tenant: string, token: string): Promise<Grants>;
}

/** The parts of a broker. */
export interface BrokerOptions
  extends Omit<AllOptions, "settings" | "catalog" | "tokens" | "cluster"> {
  readonly settings: BrokerSettings;
  readonly catalog: Catalog;
  readonly tokens: TokenVerifier;
  /** The placement of shards; `null` or absent: this broker serves everything. */
  readonly cluster?: AllOptions["cluster"];
}

/** The parts of a broker, with only those settings that differ from the defaults. */
export interface PartialBrokerOptions extends Omit<BrokerOptions, "settings"> {
  /** Omitted settings take the defaults listed in `docs/configuration.md`. */
  readonly settings?: Partial<BrokerSettings>;
}

/** Starts serving. @throws {TransportError} `bind_failed`, `bad_certificate` */
export function startBroker(options: PartialBrokerOptions): Promise<RunningBroker> {
  return start({
    cluster: null,
    ...options,
    settings: allSettings(options.settings),
    catalog: wholeCatalog(options.catalog),
    tokens: verifierOfAllGrants(options.tokens),
  });
}

function allSettings(given: Partial<BrokerSettings> = {}): complete.BrokerSettings {
  const defaults = defaultSettings();
  return {
    ...defaults,
    ...given,
    kafka: { ...defaults.kafka, ...given.kafka },
    internal: { ...defaults.internal, ...given.internal },
  };
}

function wholeCatalog(catalog: Catalog): WholeCatalog {
  return {
    get tenants() {
      return catalog.tenants;
    },
    streams: catalog.streams,
    caches: catalog.caches,
    groups: catalog.groups ?? null,
    shards: catalog.shards ?? { policyOf: () => NO_POLICY },
  };
}

function verifierOfAllGrants(tokens: TokenVerifier): VerifierOfAllGrants {
  return { verify: async (tenant, token) => allGrants(await tokens.verify(tenant, token)) };
}

const ON_STREAM = { "group.consume": "stream.subscribe", "group.manage": "stream.manage" } as const;

const BROADER: Readonly<Record<string, string>> = {
  "stream.read": "stream.subscribe",
  "stream.append": "stream.publish",
  "stream.create": "stream.manage",
};

/** `grants`, with defaults for the methods that it lacks. */
export function allGrants(grants: Grants): AllGrants {
  const { tenant, subject, expiresAtSeconds } = grants;
  return {
    tenant,
    subject,
    expiresAtSeconds,
    credentialIds: grants.credentialIds,
    viewsCluster: grants.viewsCluster ?? false,
    managesCluster: grants.managesCluster ?? false,
    // Ask an embedder's own grants about the broader action, such as `stream.publish` for
    // `stream.append`. They may predate the narrower actions, and might allow any action that they
    // do not know.
    allows: (action, object) =>
      grants.allows(grants instanceof TokenGrants ? action : BROADER[action] ?? action, object),
    allowsGroup: (action, stream, group) =>
      grants.allowsGroup?.(action, stream, group) ??
        grants.allows(ON_STREAM[action], `stream:${stream}`),
    readsGroup: (stream, group) => grants.readsGroup?.(stream, group) ?? false,
    keysOf: (action, cache) => grants.keysOf?.(action, cache) ?? [],
    subjectsOf: (action, stream) => grants.subjectsOf?.(action, stream) ?? [],
    filtersOf: (action, stream) => grants.filtersOf?.(action, stream) ?? [],
    onlyCreates: (stream) => grants.onlyCreates?.(stream) ?? false,
    sees: (kind, name) => grants.sees?.(kind, name) ?? true,
  };
}
