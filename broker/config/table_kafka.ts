// Settings of the Kafka listener. Each entry defines the property of the same name in
// `BrokerSettings.kafka`.

import {
  ADDRESS,
  BOOLEAN,
  COUNT_OR_ZERO,
  HOST_PORT,
  integer,
  MILLISECONDS_OR_ZERO,
  setting,
  TEXT,
} from "@felix/service";

export const KAFKA_SETTINGS = {
  listen: setting("FELIX_KAFKA_LISTEN", ADDRESS, null, {
    key: "kafka.listen",
    summary: "TCP listener for Kafka clients, with the certificate of `FELIX_TLS_CERT`. Needs " +
      "`FELIX_DURABLE_STORAGE_DIR`. Unset: there is none.",
  }),
  advertiseAddr: setting("FELIX_KAFKA_ADVERTISE_ADDR", HOST_PORT, null, {
    key: "kafka.advertise_addr",
    summary: "`host:port` at which Kafka clients reach this broker. Unset: the host advertised " +
      "to other clients, with the port of `FELIX_KAFKA_LISTEN`.",
  }),
  defaultNamespace: setting("FELIX_KAFKA_DEFAULT_NAMESPACE", TEXT, "default", {
    key: "kafka.default_namespace",
    summary: "Namespace of the Kafka clients whose SASL user name is only a tenant.",
  }),
  plaintext: setting("FELIX_KAFKA_PLAINTEXT", BOOLEAN, "false", {
    key: "kafka.plaintext",
    summary: "Serve Kafka clients without TLS. Needs a loopback address in `FELIX_KAFKA_LISTEN`.",
  }),
  anonymousToken: setting("FELIX_KAFKA_ANONYMOUS_TOKEN", TEXT, null, {
    secret: true,
    summary: "Token that Kafka connections without SASL act with. Needs a loopback address in " +
      "`FELIX_KAFKA_LISTEN`. Unset: every client must authenticate.",
  }),
  maxConnections: setting("FELIX_KAFKA_MAX_CONNECTIONS", COUNT_OR_ZERO, "0", {
    key: "kafka.max_connections",
    summary: "Open Kafka connections, within `FELIX_MAX_CLIENT_CONNECTIONS`. 0: only that limit.",
  }),
  maxConnectionsPerIp: setting("FELIX_KAFKA_MAX_CONNECTIONS_PER_IP", COUNT_OR_ZERO, "0", {
    key: "kafka.max_connections_per_ip",
    summary: "Open Kafka connections from one address, within `FELIX_MAX_CONNECTIONS_PER_IP`. 0: " +
      "only that limit.",
  }),
  authTimeoutMs: setting("FELIX_KAFKA_AUTH_TIMEOUT_MS", MILLISECONDS_OR_ZERO, null, {
    key: "kafka.auth_timeout_ms",
    summary:
      "Time for a Kafka client to authenticate; 0: no limit. Unset: `FELIX_AUTH_TIMEOUT_MS`.",
  }),
  autoCreateTopics: setting("FELIX_KAFKA_AUTO_CREATE_TOPICS", BOOLEAN, "false", {
    key: "kafka.auto_create_topics",
    summary: "Create a topic on first use, if the client asks for that and may create it.",
  }),
  defaultPartitions: setting("FELIX_KAFKA_DEFAULT_PARTITIONS", integer(1, 1024), "1", {
    key: "kafka.default_partitions",
    summary: "Partitions of a topic that is created without a count.",
  }),
  groupInitialRebalanceDelayMs: setting(
    "FELIX_KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS",
    MILLISECONDS_OR_ZERO,
    "3000",
    {
      key: "kafka.group_initial_rebalance_delay_ms",
      summary: "How long an empty Kafka group waits for more members before its first rebalance.",
    },
  ),
};
