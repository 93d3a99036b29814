// Every setting and combination that a broker rejects, with its error code and message.

import type { ConfigErrorCode } from "@felix/service";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { refusal } from "./testing/config_fixture.ts";
import type { LoadOptions } from "./testing/config_fixture.ts";

/** The cases: test name, settings, expected error code, and part of the expected message. */
const REFUSED: readonly [string, LoadOptions, ConfigErrorCode, string][] = [
  ["no key source", { bare: true }, "missing", "FELIX_CONTROLPLANE_URL must be set for auth"],
  ["bad number", { env: { FELIX_BROKER_PUB_QUEUE_DEPTH: "many" } }, "bad_value", "whole number"],
  ["out of range", { env: { FELIX_BROKER_PUB_QUEUE_DEPTH: "0" } }, "bad_value", "between 1"],
  ["bad boolean", { env: { FELIX_ACK_ON_COMMIT: "on" } }, "bad_value", "true or false"],
  ["bad choice", { env: { FELIX_SUB_QUEUE_POLICY: "drop" } }, "bad_value", "drop_new"],
  ["bad address", { env: { FELIX_QUIC_BIND: "localhost:5000" } }, "bad_value", "IP literal"],
  ["bad IPv4", { env: { FELIX_QUIC_BIND: "1.2.3.400:5000" } }, "bad_value", "IP literal"],
  ["bad port", { env: { FELIX_QUIC_BIND: "0.0.0.0:70000" } }, "bad_value", "IP literal"],
  ["bad URL", { env: { FELIX_JWKS_URL: "ftp://x" } }, "bad_value", "http or https"],
  ["bad filter", { env: { FELIX_LOG: "loud" } }, "bad_value", "level"],
  ["size unit outside the file", { env: { FELIX_MAX_FRAME_BYTES: "1 MiB" } }, "bad_value", "whole"],
  [
    "a bad value that a stronger source hides",
    { env: { FELIX_PUBLISH_QUEUE_WAIT_MS: "5" }, yaml: "publish_queue_wait_timeout_ms: x" },
    "bad_value",
    "line 1",
  ],
  ["unknown key", { yaml: "a: 1" }, "unknown_key", 'line 1: unknown key "a"'],
  [
    "unknown nested key",
    { yaml: "tls:\n  certt: x" },
    "unknown_key",
    'line 2: unknown key "tls.certt"',
  ],
  ["close key", { yaml: "pub_queue_dept: 1" }, "unknown_key", "did you mean pub_queue_depth"],
  ["not a map", { yaml: "- 1" }, "bad_file", "map of settings"],
  ["list as value", { yaml: "quic_bind: [1]" }, "bad_file", "one value"],
  ["value as section", { yaml: "tls: yes" }, "bad_file", "section"],
  ["key twice", { yaml: "publish_window: 1\npublish_window: 2" }, "bad_file", "line 2"],
  ["broken YAML", { yaml: "a: [" }, "bad_file", "config.yml line"],
  ["no file", { args: ["--config", "/none.yml"] }, "bad_file", "--config: there is no file"],
  [
    "no file by variable",
    { env: { FELIX_BROKER_CONFIG: "/n" } },
    "bad_file",
    "FELIX_BROKER_CONFIG",
  ],
  ["unknown argument", { args: ["--verbose"] }, "bad_argument", "--verbose"],
  ["argument without value", { args: ["--config"] }, "bad_argument", "argument missing"],
  ["set without =", { args: ["--set", "x"] }, "bad_argument", "KEY=VALUE"],
  ["set of an unknown key", { args: ["--set", "x=1"] }, "unknown_key", "unknown key"],
  ["secret as argument", { args: ["--set", "FELIX_NODE_TOKEN=1"] }, "bad_argument", "secret"],
  ["member without address", { env: { FELIX_NODE_ID: "b1" } }, "missing", "must be set"],
  ["Kafka in memory", { env: { FELIX_KAFKA_LISTEN: "0.0.0.0:9092" } }, "missing", "STORAGE_DIR"],
  [
    "Kafka in plain text beyond loopback",
    { env: { FELIX_KAFKA_LISTEN: "0.0.0.0:9092", FELIX_KAFKA_PLAINTEXT: "true" } },
    "conflict",
    "loopback",
  ],
  [
    "anonymous Kafka clients beyond loopback",
    { env: { FELIX_KAFKA_LISTEN: "[::]:9092", FELIX_KAFKA_ANONYMOUS_TOKEN: "abc" } },
    "conflict",
    "loopback",
  ],
  [
    "Kafka with workers",
    {
      env: { FELIX_KAFKA_LISTEN: "127.0.0.1:9092", FELIX_QUIC_BIND: "127.0.0.1:5000" },
      yaml: "workers: 2\nstorage:\n  dir: /data",
    },
    "conflict",
    "one worker",
  ],
  [
    "client CA without TCP",
    { env: { FELIX_TLS_CLIENT_CA: "/ca", FELIX_TCP_LISTENER: "off" } },
    "conflict",
    "certificates",
  ],
  ["any origin", { env: { FELIX_WEB_ORIGINS: "*" } }, "bad_value", "must list origins"],
  ["proxy by name", { env: { FELIX_WEB_TRUSTED_PROXIES: "nginx" } }, "bad_value", "addresses"],
  ["wide range", { env: { FELIX_WEB_TRUSTED_PROXIES: "10.0.0.0/33" } }, "bad_value", "addresses"],
  ["origin with a path", { env: { FELIX_WEB_ORIGINS: "https://a/b" } }, "bad_value", "origins"],
  [
    "origins without TCP",
    { env: { FELIX_WEB_ORIGINS: "https://app.example", FELIX_TCP_LISTENER: "off" } },
    "conflict",
    "needs the TCP listener",
  ],
  [
    "no listener",
    { env: { FELIX_QUIC_LISTENER: "off", FELIX_TCP_LISTENER: "off" } },
    "conflict",
    "both off",
  ],
  [
    "ALPN without QUIC",
    { env: { FELIX_QUIC_LISTENER: "off", FELIX_QUIC_ALPN_BIND: "127.0.0.1:5010" } },
    "conflict",
    "FELIX_QUIC_LISTENER is off",
  ],
  [
    "client CA with plaintext",
    { env: { FELIX_TLS_CLIENT_CA: "/ca", FELIX_WEB_PLAINTEXT: "true" } },
    "conflict",
    "bypass",
  ],
  [
    "client CA with an ALPN port",
    { env: { FELIX_TLS_CLIENT_CA: "/ca", FELIX_QUIC_ALPN_BIND: "127.0.0.1:0" } },
    "conflict",
    "certificates",
  ],
  [
    "certificate binding",
    { env: { FELIX_TLS_CLIENT_CERT_BIND_SUBJECT: "true" } },
    "not_available",
    "FELIX_TLS_CLIENT_CA",
  ],
  ["refresh token", { env: { FELIX_NODE_REFRESH_TOKEN: "t" } }, "not_available", "by value"],
  ["two key sources", { env: { FELIX_JWKS_URL: "http://x" } }, "conflict", "one of them"],
  ["half a TLS pair", { env: { FELIX_TLS_CERT: "/c" } }, "conflict", "without FELIX_TLS_KEY"],
  ["required certificate", { env: { FELIX_TLS_REQUIRE_CERT: "1" } }, "missing", "FELIX_TLS_CERT"],
  [
    "export with a certificate",
    { yaml: "tls: { cert: /c, key: /k, cert_export: /e }" },
    "conflict",
    "FELIX_TLS_CERT_EXPORT",
  ],
  [
    "CA for http",
    { bare: true, env: { FELIX_CP_URL: "http://cp", FELIX_CONTROLPLANE_CA: "/ca" } },
    "conflict",
    "https",
  ],
  [
    "batch over frame",
    { env: { FELIX_MAX_FRAME_BYTES: "32768" } },
    "conflict",
    "FELIX_EVENT_BATCH_MAX_BYTES 65536 is more than FELIX_MAX_FRAME_BYTES 32768",
  ],
  [
    "connection over process",
    { yaml: "pub_inflight_bytes: 1048576" },
    "conflict",
    "FELIX_BROKER_PUBLISH_CONN_INFLIGHT_BYTES",
  ],
  [
    "connection total under connection",
    { yaml: "pub_conn_total_inflight_bytes: 1024" },
    "conflict",
    "TOTAL",
  ],
  [
    "subscriptions",
    { yaml: "max_subscriptions_per_conn_total: 10" },
    "conflict",
    "FELIX_MAX_SUBSCRIPTIONS_PER_CONN 4096",
  ],
  ["window under frame", { yaml: "pub_conn_recv_window: 1 MiB" }, "conflict", "whole frame"],
  [
    "stream over connection window",
    { yaml: "pub_stream_recv_window: 32 MiB" },
    "conflict",
    "cannot exceed its connection's",
  ],
  [
    "listeners past the last port",
    { env: { FELIX_QUIC_BIND: "0.0.0.0:65535", FELIX_QUIC_LISTENERS: "2" } },
    "conflict",
    "65535",
  ],
  [
    "workers past the last port",
    { env: { FELIX_QUIC_BIND: "127.0.0.1:65535", FELIX_BROKER_WORKERS: "2" } },
    "conflict",
    "FELIX_BROKER_WORKERS 2 from port 65535",
  ],
  [
    "workers of a member",
    {
      env: {
        FELIX_BROKER_WORKERS: "2",
        FELIX_NODE_ID: "b1",
        FELIX_NODE_ADVERTISE_ADDR: "10.0.0.1:5000",
        FELIX_NODE_TOKEN: "token",
        FELIX_CONTROLPLANE_URL: "http://controlplane",
      },
    },
    "conflict",
    "run several brokers",
  ],
  [
    "workers past the last port that clients are told",
    { env: { FELIX_BROKER_WORKERS: "3", FELIX_CLIENT_ADVERTISE_ADDR: "broker:65534" } },
    "conflict",
    "FELIX_CLIENT_ADVERTISE_ADDR",
  ],
  [
    "workers without an address",
    { env: { FELIX_BROKER_WORKERS: "2" } },
    "missing",
    "FELIX_CLIENT_ADVERTISE_ADDR",
  ],
  [
    "workers with a second listener",
    {
      env: {
        FELIX_BROKER_WORKERS: "2",
        FELIX_QUIC_BIND: "127.0.0.1:5000",
        FELIX_QUIC_ALPN_BIND: "127.0.0.1:5009",
      },
    },
    "conflict",
    "FELIX_QUIC_ALPN_BIND",
  ],
  [
    "peer port in the range",
    { env: { FELIX_QUIC_LISTENERS: "2", FELIX_INTERNAL_BIND: "0.0.0.0:5001" } },
    "conflict",
    "FELIX_INTERNAL_BIND",
  ],
  [
    "partial peer TLS",
    { yaml: "internal: { tls: { cert: /c, key: /k } }" },
    "conflict",
    "without FELIX_INTERNAL_TLS_CA",
  ],
  [
    "a node that no certificate is for",
    {
      env: {
        FELIX_NODE_ID: "broker 1",
        FELIX_NODE_ADVERTISE_ADDR: "10.0.0.1:5000",
        FELIX_NODE_TOKEN: "token",
        FELIX_CONTROLPLANE_URL: "http://controlplane",
        FELIX_INTERNAL_TLS_CERT: "/c",
        FELIX_INTERNAL_TLS_KEY: "/k",
        FELIX_INTERNAL_TLS_CA: "/a",
      },
      bare: true,
    },
    "conflict",
    "not a DNS name",
  ],
  [
    "inbound per source",
    { env: { FELIX_INTERNAL_MAX_INBOUND_PER_SOURCE: "513" } },
    "conflict",
    "INBOUND",
  ],
  [
    "visibility",
    { yaml: "groups: { max_visibility_ms: 1000 }" },
    "conflict",
    "FELIX_GROUP_MAX_VISIBILITY_MS",
  ],
  [
    "QU23 no delivery at all",
    { env: { FELIX_GROUP_MAX_ATTEMPTS: "0" } },
    "bad_value",
    "FELIX_GROUP_MAX_ATTEMPTS",
  ],
  [
    "same port twice",
    { env: { FELIX_QUIC_ALPN_BIND: "0.0.0.0:5000" } },
    "conflict",
    "FELIX_QUIC_ALPN_BIND",
  ],
  [
    "ALPN twice",
    { env: { FELIX_QUIC_ALPN_BIND: "0.0.0.0:5001", FELIX_TLS_REQUIRE_ALPN: "1" } },
    "conflict",
    "FELIX_TLS_REQUIRE_ALPN",
  ],
];

for (const [name, options, code, part] of REFUSED) {
  Deno.test(`an invalid configuration is refused: ${name}`, () => {
    const error = refusal(options);
    assertEquals(error.code, code, error.message);
    assertStringIncludes(error.message, part);
  });
}
