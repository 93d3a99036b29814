// All control plane settings except Raft's (spec/controlplane.md §15). README.md mirrors this
// table.

import {
  ADDRESS,
  BOOLEAN,
  BYTES_OR_ZERO,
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
import { isProviderAlgorithm } from "../auth/providers/identity_provider.ts";
import type { ProviderPolicy } from "../auth/providers/identity_provider.ts";
import type { Bridge } from "../state/command.ts";

const ALGORITHMS: Kind<ProviderPolicy["algorithms"]> = {
  takes: "ES256, ...",
  parse(text) {
    const names = text.split(",").map((name) => name.trim());
    const value = names.filter(isProviderAlgorithm);
    return value.length < names.length ? { problem: "is a list of ES256, RS256, ..." } : { value };
  },
};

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

/** Setting definitions, keyed by their field in `ControlPlaneSettings`. */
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
    summary: "certificate chain of the API, PEM; required beyond loopback",
  }),
  tlsKey: setting("FELIX_CONTROLPLANE_TLS_KEY", PATH, null, {
    key: "tls_key",
    summary: "private key of that certificate, PEM",
  }),
  plaintext: setting("FELIX_CONTROLPLANE_PLAINTEXT", BOOLEAN, "false", {
    key: "plaintext",
    summary: "let the API and the bootstrap listener serve plain HTTP beyond loopback",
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
  defaultReplicationFactor: setting("FELIX_DEFAULT_REPLICATION_FACTOR", COUNT, "3", {
    key: "default_replication_factor",
    summary: "replicas of a durable stream or cache that is created without a number; 1 to 9",
  }),
  heartbeatIntervalMs: setting("FELIX_NODE_HEARTBEAT_INTERVAL_MS", MILLISECONDS, "5000", {
    key: "node_liveness.heartbeat_interval_ms",
    summary: "interval between broker heartbeats",
  }),
  expiryTimeoutMs: setting("FELIX_NODE_EXPIRY_TIMEOUT_MS", MILLISECONDS, "15000", {
    key: "node_liveness.expiry_timeout_ms",
    summary: "time without a heartbeat after which a broker is considered down",
  }),
  regrantMarginMs: setting("FELIX_NODE_REGRANT_MARGIN_MS", MILLISECONDS_OR_ZERO, null, {
    key: "node_liveness.regrant_margin_ms",
    summary: "additional wait before its shards are reassigned; default and minimum: a quarter " +
      "of the expiry timeout",
  }),
  sweepIntervalMs: setting("FELIX_NODE_EXPIRY_SWEEP_INTERVAL_MS", MILLISECONDS, "2000", {
    key: "node_liveness.sweep_interval_ms",
    summary: "how often the leader checks for expired brokers",
  }),
  reconcileIntervalMs: setting("FELIX_SHARD_RECONCILE_INTERVAL_MS", MILLISECONDS, "5000", {
    key: "node_liveness.shard_reconcile_interval_ms",
    summary: "how often placement runs when nothing has changed",
  }),
  maxConcurrentMoves: setting("FELIX_SHARD_MOVES_MAX_CONCURRENT", COUNT_OR_ZERO, "1", {
    key: "max_concurrent_shard_moves",
    summary: "maximum concurrent copies of shards; repairs and drains do not wait for balancing",
  }),
  maxMovesPerNode: setting("FELIX_SHARD_MOVES_MAX_PER_NODE", COUNT_OR_ZERO, "0", {
    key: "max_shard_moves_per_node",
    summary: "maximum concurrent moves per broker; 0: no limit",
  }),
  fenceMaxLagRecords: setting("FELIX_SHARD_MOVE_FENCE_MAX_LAG_RECORDS", COUNT_OR_ZERO, "1000", {
    key: "shard_move_fence_max_lag_records",
    summary: "lag in records at which a move fences its shard; one second of writes if more",
  }),
  moveTimeoutMs: setting("FELIX_SHARD_MOVE_TIMEOUT_MS", MILLISECONDS_OR_ZERO, "1800000", {
    key: "shard_move_timeout_ms",
    summary: "a move that makes no progress is abandoned after this time; 0: never",
  }),
  restoreAfterMs: setting("FELIX_SHARD_RESTORE_AFTER_MS", MILLISECONDS_OR_ZERO, "300000", {
    key: "shard_restore_after_ms",
    summary: "a missing replica is replaced after this time; 0: never",
  }),
  restoreStallMs: setting("FELIX_SHARD_RESTORE_STALL_MS", MILLISECONDS_OR_ZERO, "120000", {
    key: "shard_restore_stall_ms",
    summary: "a new replica that makes no progress is abandoned after this time",
  }),
  restoreBudgetBytes: setting("FELIX_SHARD_RESTORE_BUDGET_BYTES", BYTES_OR_ZERO, "67108864", {
    key: "shard_restore_budget_bytes",
    summary: "total size of the replicas that are rebuilt at once without a move slot",
  }),
  promoteRequireReport: setting("FELIX_PROMOTE_REQUIRE_REPORT", BOOLEAN, "false", {
    key: "promote_require_report",
    summary: "on failover, promote only a replica that a recent replica report lists",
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
    summary: "how long an instance keeps serving at shutdown after readiness starts to fail",
  }),
  drainMs: setting("FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS", MILLISECONDS_OR_ZERO, "25000", {
    key: "shutdown_drain_timeout_ms",
    summary: "how long in-flight requests may then take to finish",
  }),
  accessTtlSeconds: setting("FELIX_EXCHANGE_TOKEN_TTL_SECONDS", COUNT, "900", {
    key: "exchange_token_ttl_seconds",
    summary: "lifetime of an access token",
  }),
  refreshTtlSeconds: setting("FELIX_REFRESH_TOKEN_TTL_SECONDS", COUNT, "2592000", {
    key: "refresh_token_ttl_seconds",
    summary: "lifetime of a refresh token",
  }),
  refreshReuseGraceSeconds: setting("FELIX_REFRESH_REUSE_GRACE_SECONDS", COUNT_OR_ZERO, "30", {
    key: "refresh_reuse_grace_seconds",
    summary: "how long a used refresh token is still accepted, for a client that lost the " +
      "response; 0: never",
  }),
  oidcAlgorithms: setting("FELIX_CONTROLPLANE_OIDC_ALLOWED_ALGORITHMS", ALGORITHMS, "ES256,RS256", {
    key: "oidc_allowed_algorithms",
    summary: "signature algorithms accepted from identity providers",
  }),
  oidcAllowInsecureHttp: setting("FELIX_CONTROLPLANE_OIDC_ALLOW_INSECURE_HTTP", BOOLEAN, "false", {
    key: "oidc_allow_insecure_http",
    summary: "allow identity providers over plain HTTP",
  }),
  oidcAllowPrivateIdp: setting("FELIX_CONTROLPLANE_OIDC_ALLOW_PRIVATE_IDP", BOOLEAN, "false", {
    key: "oidc_allow_private_idp",
    summary: "allow identity providers with private addresses",
  }),
  acceptBrokerAudience: setting("FELIX_CONTROLPLANE_ACCEPT_BROKER_AUDIENCE", BOOLEAN, "false", {
    key: "accept_broker_audience",
    summary: "also accept tokens issued for brokers; for migration only",
  }),
  unscopedGroups: setting("FELIX_CONTROLPLANE_LEGACY_UNSCOPED_GROUPS", BOOLEAN, "false", {
    key: "legacy_unscoped_groups",
    summary: "policies may name a group without its provider; insecure",
  }),
  delegateUnbound: setting("FELIX_CONTROLPLANE_DELEGATE_UNBOUND_TOKENS", BOOLEAN, "false", {
    key: "delegate_unbound_tokens",
    summary: "gateways may use delegation with tokens that name no actor; for migration only",
  }),
  bootstrapEnabled: setting("FELIX_BOOTSTRAP_ENABLED", BOOLEAN, "false", {
    key: "bootstrap.enabled",
    summary: "enable the bootstrap listener, which creates a tenant's first administrators",
  }),
  bootstrapBind: setting("FELIX_BOOTSTRAP_BIND_ADDR", ADDRESS, "127.0.0.1:9095", {
    key: "bootstrap.bind_addr",
    summary: "`IP:port` of the bootstrap listener",
  }),
  bootstrapToken: setting("FELIX_BOOTSTRAP_TOKEN", TEXT, null, {
    key: "bootstrap.token",
    secret: true,
    summary: "token that the bootstrap listener requires",
  }),
  bootstrapTokenFile: setting("FELIX_BOOTSTRAP_TOKEN_FILE", PATH, null, {
    key: "bootstrap.token_file",
    summary: "file with the bootstrap token",
  }),
  bootstrapTokenPrevious: setting("FELIX_BOOTSTRAP_TOKEN_PREVIOUS", TEXT, null, {
    key: "bootstrap.token_previous",
    secret: true,
    summary: "previous bootstrap token, still accepted during rotation",
  }),
  bootstrapTlsCert: setting("FELIX_BOOTSTRAP_TLS_CERT", PATH, null, {
    key: "bootstrap.tls_cert",
    summary: "certificate chain of the bootstrap listener, PEM; requires the next two settings",
  }),
  bootstrapTlsKey: setting("FELIX_BOOTSTRAP_TLS_KEY", PATH, null, {
    key: "bootstrap.tls_key",
    summary: "private key of that certificate, PEM",
  }),
  bootstrapTlsClientCa: setting("FELIX_BOOTSTRAP_TLS_CLIENT_CA", PATH, null, {
    key: "bootstrap.tls_client_ca",
    summary: "CA of the client certificates that the bootstrap listener requires",
  }),
  bootstrapDevTokens: setting("FELIX_BOOTSTRAP_DEV_TOKENS", BOOLEAN, "false", {
    key: "bootstrap.dev_tokens",
    summary:
      "the bootstrap listener also issues tokens without an identity provider; loopback only",
  }),
  auditLogFile: setting("FELIX_AUDIT_LOG_FILE", PATH, null, {
    key: "audit_log_file",
    summary: "file for the audit log; unset: standard output",
  }),
  ...PROCESS_SETTINGS,
};
