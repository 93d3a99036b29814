// The settings of a broker that is a member of a cluster (spec/operations.md §3.2, §3.9). A row is
// the member of `BrokerSettings`, or of its `internal`, that it is called like.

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

/** What makes a broker a member. */
export const CLUSTER_SETTINGS = {
  nodeId: setting("FELIX_NODE_ID", TEXT, null, {
    key: "node.id",
    summary: "Stable identity in a cluster: the broker registers with the control plane, has its " +
      "catalog from there and serves the shards that it is given. Unset: it stands alone.",
  }),
  nodeAdvertiseAddr: setting("FELIX_NODE_ADVERTISE_ADDR", HOST_PORT, null, {
    key: "node.advertise_addr",
    summary: "`IP:port` at which the other brokers reach this one; no other may have it. Clients " +
      "are sent to the same IP, unless `FELIX_CLIENT_ADVERTISE_ADDR` says otherwise.",
  }),
  nodeZone: setting("FELIX_NODE_ZONE", TEXT, null, {
    key: "node.zone",
    summary: "What fails together with this broker; copies of a shard are spread over zones.",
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
    summary: "A file with that token, read again when it changes.",
  }),
  nodeRefreshTokenFile: setting("FELIX_NODE_REFRESH_TOKEN_FILE", PATH, null, {
    key: "node.refresh_token_file",
    summary: "A file with the refresh token that came with it: the broker renews its token by " +
      "itself and writes the next refresh token there, since each is good for one renewal.",
  }),
  controlplaneSyncIntervalMs: setting("FELIX_CONTROLPLANE_SYNC_INTERVAL_MS", MILLISECONDS, "2000", {
    key: "controlplane_sync_interval_ms",
    aliases: ["FELIX_CP_SYNC_INTERVAL_MS"],
    summary:
      "Milliseconds between two looks at the other brokers, and before a failed request to " +
      "the control plane is repeated.",
  }),
};

/** Where other brokers are listened to, who they may be, and the bounds of what they do. */
export const INTERNAL_SETTINGS = {
  bind: setting("FELIX_INTERNAL_BIND", ADDRESS, "0.0.0.0:5001", {
    key: "internal.bind",
    summary:
      "Listener for the other brokers. Unless it is set, the next free port will do as well.",
  }),
  tls: {
    cert: setting("FELIX_INTERNAL_TLS_CERT", PATH, null, {
      key: "internal.tls.cert",
      summary: "PEM file with this broker's certificate, for the DNS name that is its " +
        "`FELIX_NODE_ID`. It is read again when it changes. Unset: no streams are copied to or " +
        "from this broker.",
    }),
    key: setting("FELIX_INTERNAL_TLS_KEY", PATH, null, {
      key: "internal.tls.key",
      summary: "PEM file with its key.",
    }),
    ca: setting("FELIX_INTERNAL_TLS_CA", PATH, null, {
      key: "internal.tls.ca",
      summary: "PEM file with the authority that signs the certificates of all brokers.",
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
      summary: "Streams on which another broker is asked, beside the one for control.",
    }),
    maxInFlight: setting("FELIX_INTERNAL_MAX_INFLIGHT", COUNT, "1024", {
      summary: "Unanswered requests to one broker.",
    }),
    requestTimeoutMs: setting("FELIX_INTERNAL_REQUEST_TIMEOUT_MS", MILLISECONDS, "5000", {
      summary: "Wait for an answer.",
    }),
    handshakeTimeoutMs: setting("FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS", MILLISECONDS, "2000", {
      summary: "Wait until both ends of a new connection have proven who they are.",
    }),
    idleTimeoutMs: setting("FELIX_INTERNAL_IDLE_TIMEOUT_MS", MILLISECONDS, "60000", {
      summary: "After this a connection that nobody uses is closed.",
    }),
    reconnectBaseMs: setting("FELIX_INTERNAL_RECONNECT_BASE_MS", MILLISECONDS, "50", {
      summary: "Pause after the first failed attempt to connect; it doubles with each.",
    }),
    reconnectMaxMs: setting("FELIX_INTERNAL_RECONNECT_MAX_MS", MILLISECONDS, "5000", {
      summary: "The longest such pause.",
    }),
    maxInbound: setting("FELIX_INTERNAL_MAX_INBOUND_CONNECTIONS", COUNT, "512", {
      summary: "Connections of other brokers at once.",
    }),
    maxInboundPerSource: setting("FELIX_INTERNAL_MAX_INBOUND_PER_SOURCE", COUNT, "16", {
      summary: "The same from one address.",
    }),
  },
  suspectAfterMs: setting("FELIX_LEADER_SUSPECT_AFTER_MS", MILLISECONDS_OR_ZERO, "2000", {
    summary:
      "Silence of a shard's leader after which its followers name it to the control plane, " +
      "which has another one lead. `0`: only the control plane listens for it.",
  }),
  leasePolicy: setting("FELIX_LEASE_POLICY", choice("available", "strict"), "available", {
    summary:
      "What becomes of shards whose leader alone acknowledges (`consistency: Leader`, with " +
      "copies) while the control plane is not heard. `available`: they are served on as long " +
      "as a majority of the copies obeys their leader; `strict`: they are not.",
  }),
  copies: {
    maxRebuilds: setting("FELIX_REPLICATION_REBUILD_MAX_CONCURRENT", COUNT_OR_ZERO, "1", {
      summary:
        "Copies of its shards that a broker makes anew at a time because they cannot go on. " +
        "`0`: none.",
    }),
    rebuildBytesPerSecond: setting("FELIX_REPLICATION_REBUILD_BYTES_PER_SEC", BYTES_OR_ZERO, "0", {
      summary: "Bytes a second that each of them is sent; `0`: as fast as it goes.",
    }),
    moveBytesPerSecond: setting("FELIX_SHARD_MOVE_BYTES_PER_SEC", BYTES_OR_ZERO, "0", {
      summary: "The same for a broker that is to have a copy, until the shard waits for it.",
    }),
  },
  moveHoldMs: setting("FELIX_SHARD_MOVE_HOLD_MS", MILLISECONDS_OR_ZERO, "2000", {
    summary:
      "How long a request for a shard waits that is on its way to another broker; `0`: not " +
      "at all.",
  }),
  moveHoldMax: setting("FELIX_SHARD_MOVE_HOLD_MAX", COUNT_OR_ZERO, "1024", {
    summary: "Requests that wait for that at once.",
  }),
  quorumTimeoutMs: setting("FELIX_PUBLISH_QUORUM_TIMEOUT_MS", MILLISECONDS, "5000", {
    summary: "Wait until a majority has a record; then its publisher is told that nobody knows.",
  }),
};
