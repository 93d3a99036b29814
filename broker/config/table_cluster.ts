// Settings of a cluster member (spec/operations.md §3.2, §3.9). Each entry defines the property of
// the same name in `BrokerSettings` or its `internal`.

import {
  ADDRESS,
  BYTES_OR_ZERO,
  choice,
  COUNT,
  COUNT_OR_ZERO,
  HOST_PORT,
  MILLISECONDS,
  MILLISECONDS_OR_ZERO,
  PATH,
  setting,
  TEXT,
} from "@felix/service";

export const CLUSTER_SETTINGS = {
  nodeId: setting("FELIX_NODE_ID", TEXT, null, {
    key: "node.id",
    summary: "Stable identity in a cluster. The broker registers with the control plane, gets " +
      "its catalog from it and serves the shards assigned to it. Unset: a standalone broker.",
  }),
  nodeAdvertiseAddr: setting("FELIX_NODE_ADVERTISE_ADDR", HOST_PORT, null, {
    key: "node.advertise_addr",
    summary: "`IP:port` at which other brokers reach this one; must be unique. Clients are " +
      "directed to the same IP unless `FELIX_CLIENT_ADVERTISE_ADDR` is set.",
  }),
  nodeZone: setting("FELIX_NODE_ZONE", TEXT, null, {
    key: "node.zone",
    summary: "Failure domain of this broker; the replicas of a shard are spread across zones.",
  }),
  nodeCredentialsFile: setting("FELIX_NODE_CREDENTIALS_FILE", PATH, null, {
    key: "node.credentials_file",
    summary: "A file from `felix credential create NAME --node ID`, whose secret the broker " +
      "exchanges for tokens. It replaces the three token settings and is never written.",
  }),
  nodeToken: setting("FELIX_NODE_TOKEN", TEXT, null, {
    secret: true,
    summary: "Token for the control plane: `node.manage` for this node and `node.view`.",
  }),
  nodeTokenFile: setting("FELIX_NODE_TOKEN_FILE", PATH, null, {
    key: "node.token_file",
    summary: "File with the node token; reloaded when it changes.",
  }),
  nodeRefreshTokenFile: setting("FELIX_NODE_REFRESH_TOKEN_FILE", PATH, null, {
    key: "node.refresh_token_file",
    summary: "File with the node token's refresh token. The broker renews its token and writes " +
      "the next refresh token to this file, because each is single-use.",
  }),
  controlplaneSyncIntervalMs: setting("FELIX_CONTROLPLANE_SYNC_INTERVAL_MS", MILLISECONDS, "2000", {
    key: "controlplane_sync_interval_ms",
    aliases: ["FELIX_CP_SYNC_INTERVAL_MS"],
    summary:
      "Interval in milliseconds for refreshing the list of brokers, and for retrying a failed " +
      "control plane request.",
  }),
};

/** The peer listener, peer authentication and replication limits. */
export const INTERNAL_SETTINGS = {
  bind: setting("FELIX_INTERNAL_BIND", ADDRESS, "0.0.0.0:5001", {
    key: "internal.bind",
    summary:
      "Listener for other brokers. When unset and the default port is in use, the next free port " +
      "is used.",
  }),
  tls: {
    cert: setting("FELIX_INTERNAL_TLS_CERT", PATH, null, {
      key: "internal.tls.cert",
      summary: "PEM file with this broker's certificate, issued for `FELIX_NODE_ID` as a DNS " +
        "name; reloaded when it changes. Unset: no streams are replicated to or from this " +
        "broker.",
    }),
    key: setting("FELIX_INTERNAL_TLS_KEY", PATH, null, {
      key: "internal.tls.key",
      summary: "PEM file with the private key of `FELIX_INTERNAL_TLS_CERT`.",
    }),
    ca: setting("FELIX_INTERNAL_TLS_CA", PATH, null, {
      key: "internal.tls.ca",
      summary: "PEM file with the CA that signs the certificates of all brokers.",
    }),
  },
  transport: setting("FELIX_INTERNAL_TRANSPORT", choice("quic", "tcp"), "quic", {
    key: "internal.transport",
    summary: "Transport to other brokers. With `tcp` the broker also listens on the TCP port of " +
      "`FELIX_INTERNAL_BIND`, with mutual TLS, and uses QUIC only with brokers that it cannot " +
      "reach over TCP. Brokers can be switched one at a time.",
  }),
  peers: {
    streamsPerConnection: setting("FELIX_INTERNAL_STREAMS_PER_CONN", COUNT, "4", {
      summary: "Request streams per connection to another broker, besides the control stream.",
    }),
    maxInFlight: setting("FELIX_INTERNAL_MAX_INFLIGHT", COUNT, "1024", {
      summary: "Maximum in-flight requests to one broker.",
    }),
    requestTimeoutMs: setting("FELIX_INTERNAL_REQUEST_TIMEOUT_MS", MILLISECONDS, "5000", {
      summary: "Timeout of a request to another broker.",
    }),
    handshakeTimeoutMs: setting("FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS", MILLISECONDS, "2000", {
      summary: "Timeout for mutual authentication on a new connection.",
    }),
    idleTimeoutMs: setting("FELIX_INTERNAL_IDLE_TIMEOUT_MS", MILLISECONDS, "60000", {
      summary: "Idle time after which a connection to another broker is closed.",
    }),
    reconnectBaseMs: setting("FELIX_INTERNAL_RECONNECT_BASE_MS", MILLISECONDS, "50", {
      summary: "Initial reconnect backoff; doubles after each failed attempt.",
    }),
    reconnectMaxMs: setting("FELIX_INTERNAL_RECONNECT_MAX_MS", MILLISECONDS, "5000", {
      summary: "Maximum reconnect backoff.",
    }),
    maxInbound: setting("FELIX_INTERNAL_MAX_INBOUND_CONNECTIONS", COUNT, "512", {
      summary: "Maximum inbound connections from other brokers.",
    }),
    maxInboundPerSource: setting("FELIX_INTERNAL_MAX_INBOUND_PER_SOURCE", COUNT, "16", {
      summary: "Maximum inbound broker connections from one address.",
    }),
  },
  suspectAfterMs: setting("FELIX_LEADER_SUSPECT_AFTER_MS", MILLISECONDS_OR_ZERO, "2000", {
    summary:
      "Time without contact after which followers report a shard's leader to the control plane, " +
      "which starts a failover. `0`: only the control plane detects failures.",
  }),
  leasePolicy: setting("FELIX_LEASE_POLICY", choice("available", "strict"), "available", {
    summary:
      "Behaviour of replicated shards with `consistency: Leader` while the control plane is " +
      "unreachable. `available`: they are served as long as a majority of the replicas " +
      "follows the leader; `strict`: they become unavailable.",
  }),
  cacheReadMode: setting("FELIX_CACHE_READ_MODE", choice("lease", "round"), "lease", {
    summary:
      "How the leader of a cache with `consistency: Quorum` keeps reads linearizable. `lease`: " +
      "it answers locally under a lease from its followers, which requires every broker's clock " +
      "to run within 10 % of real time; `round`: every read waits for a majority, and no clock " +
      "matters.",
  }),
  copies: {
    maxRebuilds: setting("FELIX_REPLICATION_REBUILD_MAX_CONCURRENT", COUNT_OR_ZERO, "1", {
      summary:
        "Maximum concurrent rebuilds of halted replicas of the shards that this broker leads. " +
        "`0`: never rebuild.",
    }),
    rebuildBytesPerSecond: setting("FELIX_REPLICATION_REBUILD_BYTES_PER_SEC", BYTES_OR_ZERO, "0", {
      summary: "Throttle for each replica rebuild, in bytes per second; `0`: unlimited.",
    }),
    moveBytesPerSecond: setting("FELIX_SHARD_MOVE_BYTES_PER_SEC", BYTES_OR_ZERO, "0", {
      summary: "Throttle for each destination of a shard move, in bytes per second, until the " +
        "shard has to wait for that replica; `0`: unlimited.",
    }),
  },
  moveHoldMs: setting("FELIX_SHARD_MOVE_HOLD_MS", MILLISECONDS_OR_ZERO, "2000", {
    summary:
      "Maximum time a request is held while its shard moves to another broker; `0`: requests are " +
      "not held.",
  }),
  moveHoldMax: setting("FELIX_SHARD_MOVE_HOLD_MAX", COUNT_OR_ZERO, "1024", {
    summary: "Maximum requests held for shard moves.",
  }),
  quorumTimeoutMs: setting("FELIX_PUBLISH_QUORUM_TIMEOUT_MS", MILLISECONDS, "5000", {
    summary: "Maximum wait for a quorum. On timeout the outcome of the publish is unknown.",
  }),
};
