// Every setting of the control plane (spec/controlplane.md §15), the Raft group's aside: README.md
// lists what is here.

import {
  ADDRESS,
  BOOLEAN,
  COUNT,
  COUNT_OR_ZERO,
  MILLISECONDS,
  MILLISECONDS_OR_ZERO,
  PATH,
  PROCESS_SETTINGS,
  setting,
  TEXT,
} from "@felix/service";
import type { Kind } from "@felix/service";
import { isProviderAlgorithm } from "../auth/identity_provider.ts";
import type { ProviderPolicy } from "../auth/identity_provider.ts";

const ALGORITHMS: Kind<ProviderPolicy["algorithms"]> = {
  takes: "ES256, ...",
  parse(text) {
    const names = text.split(",").map((name) => name.trim());
    const value = names.filter(isProviderAlgorithm);
    return value.length < names.length ? { problem: "is a list of ES256, RS256, ..." } : { value };
  },
};

/** One way between two regions. */
export interface Bridge {
  readonly source: string;
  readonly destination: string;
}

const BRIDGES: Kind<Bridge[]> = {
  takes: "source>destination, ...",
  parse(text) {
    const pairs = text.split(",").map((pair) => pair.split(">").map((name) => name.trim()));
    const given = pairs.filter((names) => names.join("") !== "");
    if (given.some((names) => names.length !== 2 || names.includes(""))) {
      return { problem: "is source>destination, ..." };
    }
    return { value: given.map(([source, destination]) => ({ source, destination }) as Bridge) };
  },
};

/** By the member of the settings object that a row is. */
export const TABLE = {
  bind: setting("FELIX_CONTROLPLANE_BIND", ADDRESS, "0.0.0.0:8443", {
    key: "bind_addr",
    summary: "`IP:port` of the API",
  }),
  metricsBind: setting("FELIX_CONTROLPLANE_METRICS_BIND", ADDRESS, "0.0.0.0:8081", {
    key: "metrics_bind",
    summary: "`IP:port` of `/metrics`, `/ready` and `/live`",
  }),
  tlsCert: setting("FELIX_CONTROLPLANE_TLS_CERT", PATH, null, {
    key: "tls_cert",
    summary: "certificate chain of the API, PEM; without one tokens travel in the clear",
  }),
  tlsKey: setting("FELIX_CONTROLPLANE_TLS_KEY", PATH, null, {
    key: "tls_key",
    summary: "its key",
  }),
  regionId: setting("FELIX_REGION_ID", TEXT, "local", {
    key: "region_id",
    summary: "region of this control plane",
  }),
  regionBridges: setting("FELIX_REGION_BRIDGES", BRIDGES, "", {
    key: "region_bridges",
    derive: () => [],
    summary: "`source>destination,...`: regions whose streams may use each other's brokers",
  }),
  seedFile: setting("FELIX_CONTROLPLANE_SEED_FILE", PATH, null, {
    key: "seed_file",
    summary: "first tenant, namespace and credentials of a cluster that never had a tenant",
  }),
  initialBrokers: setting("FELIX_INITIAL_BROKERS", COUNT_OR_ZERO, "0", {
    key: "initial_brokers",
    summary: "brokers that must have registered before a cluster's first stream or cache",
  }),
  defaultReplicationFactor: setting("FELIX_DEFAULT_REPLICATION_FACTOR", COUNT, "1", {
    key: "default_replication_factor",
    summary: "replicas of a durable stream or cache that is created without a number; 1 to 9",
  }),
  heartbeatIntervalMs: setting("FELIX_NODE_HEARTBEAT_INTERVAL_MS", MILLISECONDS, "5000", {
    key: "node_liveness.heartbeat_interval_ms",
    summary: "how often brokers say that they are there",
  }),
  expiryTimeoutMs: setting("FELIX_NODE_EXPIRY_TIMEOUT_MS", MILLISECONDS, "15000", {
    key: "node_liveness.expiry_timeout_ms",
    summary: "silence after which a broker is not counted on",
  }),
  regrantMarginMs: setting("FELIX_NODE_REGRANT_MARGIN_MS", MILLISECONDS_OR_ZERO, null, {
    key: "node_liveness.regrant_margin_ms",
    summary: "further silence before its shards go elsewhere; a quarter of the expiry if unset, " +
      "never less",
  }),
  sweepIntervalMs: setting("FELIX_NODE_EXPIRY_SWEEP_INTERVAL_MS", MILLISECONDS, "2000", {
    key: "node_liveness.sweep_interval_ms",
    summary: "how often the leader looks for silent brokers",
  }),
  reconcileIntervalMs: setting("FELIX_SHARD_RECONCILE_INTERVAL_MS", MILLISECONDS, "5000", {
    key: "node_liveness.shard_reconcile_interval_ms",
    summary: "how often placement runs without news",
  }),
  maxConcurrentMoves: setting("FELIX_SHARD_MOVES_MAX_CONCURRENT", COUNT_OR_ZERO, "1", {
    key: "max_concurrent_shard_moves",
    summary: "shards on disk that may move at a time",
  }),
  maxMovesPerNode: setting("FELIX_SHARD_MOVES_MAX_PER_NODE", COUNT_OR_ZERO, "0", {
    key: "max_shard_moves_per_node",
    summary: "the same for one broker; 0: no limit",
  }),
  fenceMaxLagRecords: setting("FELIX_SHARD_MOVE_FENCE_MAX_LAG_RECORDS", COUNT_OR_ZERO, "1000", {
    key: "shard_move_fence_max_lag_records",
    summary: "records that a new copy may lack when a shard is stopped for its move",
  }),
  moveTimeoutMs: setting("FELIX_SHARD_MOVE_TIMEOUT_MS", MILLISECONDS_OR_ZERO, "1800000", {
    key: "shard_move_timeout_ms",
    summary: "a move is given up after this; 0: never",
  }),
  restoreAfterMs: setting("FELIX_SHARD_RESTORE_AFTER_MS", MILLISECONDS_OR_ZERO, "300000", {
    key: "shard_restore_after_ms",
    summary: "a missing copy is replaced after this; 0: never",
  }),
  restoreStallMs: setting("FELIX_SHARD_RESTORE_STALL_MS", MILLISECONDS_OR_ZERO, "120000", {
    key: "shard_restore_stall_ms",
    summary: "a new copy that stands still is given up after this",
  }),
  promoteRequireReport: setting("FELIX_PROMOTE_REQUIRE_REPORT", BOOLEAN, "false", {
    key: "promote_require_report",
    summary: "only a copy that a fresh report names may lead a shard that was stopped",
  }),
  readinessTimeoutMs: setting("FELIX_READINESS_TIMEOUT_MS", MILLISECONDS, null, {
    key: "readiness_timeout_ms",
    summary: "if set, readiness also needs a read through the Raft leader within this time",
  }),
  readinessCacheTtlMs: setting("FELIX_READINESS_CACHE_TTL_MS", MILLISECONDS_OR_ZERO, "1000", {
    key: "readiness_cache_ttl_ms",
    summary: "how long the result of that read is reused",
  }),
  predrainMs: setting("FELIX_SHUTDOWN_PREDRAIN_MS", MILLISECONDS_OR_ZERO, "5000", {
    key: "shutdown_predrain_ms",
    summary: "how long an instance serves on after it said that it goes",
  }),
  drainMs: setting("FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS", MILLISECONDS_OR_ZERO, "25000", {
    key: "shutdown_drain_timeout_ms",
    summary: "how long running requests may take after that",
  }),
  accessTtlSeconds: setting("FELIX_EXCHANGE_TOKEN_TTL_SECONDS", COUNT, "900", {
    key: "exchange_token_ttl_seconds",
    summary: "life of an access token",
  }),
  refreshTtlSeconds: setting("FELIX_REFRESH_TOKEN_TTL_SECONDS", COUNT, "2592000", {
    key: "refresh_token_ttl_seconds",
    summary: "life of a refresh token",
  }),
  refreshReuseGraceSeconds: setting("FELIX_REFRESH_REUSE_GRACE_SECONDS", COUNT_OR_ZERO, "30", {
    key: "refresh_reuse_grace_seconds",
    summary: "how long a spent refresh token may come again, from a client that lost the answer; " +
      "0: never",
  }),
  oidcAlgorithms: setting("FELIX_CONTROLPLANE_OIDC_ALLOWED_ALGORITHMS", ALGORITHMS, "ES256,RS256", {
    key: "oidc_allowed_algorithms",
    summary: "what identity providers may sign with",
  }),
  oidcAllowInsecureHttp: setting("FELIX_CONTROLPLANE_OIDC_ALLOW_INSECURE_HTTP", BOOLEAN, "false", {
    key: "oidc_allow_insecure_http",
    summary: "identity providers over plain HTTP",
  }),
  oidcAllowPrivateIdp: setting("FELIX_CONTROLPLANE_OIDC_ALLOW_PRIVATE_IDP", BOOLEAN, "false", {
    key: "oidc_allow_private_idp",
    summary: "identity providers with private addresses",
  }),
  acceptBrokerAudience: setting("FELIX_CONTROLPLANE_ACCEPT_BROKER_AUDIENCE", BOOLEAN, "false", {
    key: "accept_broker_audience",
    summary: "takes tokens for brokers as well; for a migration only",
  }),
  unscopedGroups: setting("FELIX_CONTROLPLANE_LEGACY_UNSCOPED_GROUPS", BOOLEAN, "false", {
    key: "legacy_unscoped_groups",
    summary: "policies may name a group without its provider; insecure",
  }),
  delegateUnbound: setting("FELIX_CONTROLPLANE_DELEGATE_UNBOUND_TOKENS", BOOLEAN, "false", {
    key: "delegate_unbound_tokens",
    summary: "gateways may act with tokens that name nobody; for a migration only",
  }),
  bootstrapEnabled: setting("FELIX_BOOTSTRAP_ENABLED", BOOLEAN, "false", {
    key: "bootstrap.enabled",
    summary: "opens the listener on which a tenant gets its first administrators",
  }),
  bootstrapBind: setting("FELIX_BOOTSTRAP_BIND_ADDR", ADDRESS, "127.0.0.1:9095", {
    key: "bootstrap.bind_addr",
    summary: "its `IP:port`",
  }),
  bootstrapToken: setting("FELIX_BOOTSTRAP_TOKEN", TEXT, null, {
    key: "bootstrap.token",
    secret: true,
    summary: "what it asks for",
  }),
  bootstrapTokenFile: setting("FELIX_BOOTSTRAP_TOKEN_FILE", PATH, null, {
    key: "bootstrap.token_file",
    summary: "a file with it instead",
  }),
  bootstrapTokenPrevious: setting("FELIX_BOOTSTRAP_TOKEN_PREVIOUS", TEXT, null, {
    key: "bootstrap.token_previous",
    secret: true,
    summary: "the one before, while it is replaced",
  }),
  bootstrapTlsCert: setting("FELIX_BOOTSTRAP_TLS_CERT", PATH, null, {
    key: "bootstrap.tls_cert",
    summary: "certificate chain of that listener, PEM; needs the next two",
  }),
  bootstrapTlsKey: setting("FELIX_BOOTSTRAP_TLS_KEY", PATH, null, {
    key: "bootstrap.tls_key",
    summary: "its key",
  }),
  bootstrapTlsClientCa: setting("FELIX_BOOTSTRAP_TLS_CLIENT_CA", PATH, null, {
    key: "bootstrap.tls_client_ca",
    summary: "authority of the certificates that callers have to show there",
  }),
  bootstrapDevTokens: setting("FELIX_BOOTSTRAP_DEV_TOKENS", BOOLEAN, "false", {
    key: "bootstrap.dev_tokens",
    summary: "it also hands out tokens without an identity provider; on loopback only",
  }),
  auditLogFile: setting("FELIX_AUDIT_LOG_FILE", PATH, null, {
    key: "audit_log_file",
    summary: "file for the audit log; unset: standard output",
  }),
  ...PROCESS_SETTINGS,
};
