// Process settings: listeners, identity, lifecycle (spec/operations.md §3.1, §3.2, §3.10). Each
// entry defines the property of the same name in `BrokerSettings`.

import {
  ADDRESS,
  BOOLEAN,
  choice,
  COUNT_OR_ZERO,
  HOST_PORT,
  integer,
  MILLISECONDS,
  MILLISECONDS_OR_ZERO,
  PATH,
  PROCESS_SETTINGS,
  setting,
  TEXT,
  URL_TEXT,
  URLS,
} from "@felix/service";
import type { Kind } from "@felix/service";
import { isIP } from "node:net";
import { CIPHER_SUITES } from "./cipher_suites.ts";
import { ORIGINS } from "./origins.ts";

const ADDRESS_RANGE = /^([^/%]+)(?:\/(\d{1,3}))?$/;

/**
 * IP addresses and CIDR ranges, separated by commas. Host names are refused: the listener compares
 * addresses and resolves nothing.
 */
const ADDRESS_RANGES: Kind<string> = {
  takes: "IP or CIDR range, ...",
  parse(text) {
    const ranges = text.split(",").map((item) => item.trim());
    for (const range of ranges) {
      const [, address = "", bits = "0"] = ADDRESS_RANGE.exec(range) ?? [];
      const family = isIP(address);
      if (family === 0 || Number(bits) > (family === 4 ? 32 : 128)) {
        const examples = "10.0.0.5 or 10.0.0.0/24";
        return { problem: `must list addresses such as ${examples}, not ${JSON.stringify(range)}` };
      }
    }
    return { value: ranges.join(",") };
  },
};

/** Listeners and TLS (spec/operations.md §3.1). */
export const LISTENER_SETTINGS = {
  quicBind: setting("FELIX_QUIC_BIND", ADDRESS, "0.0.0.0:5000", {
    key: "quic_bind",
    summary: "Client listener: QUIC on this UDP port, and TLS on the TCP port of the same number.",
  }),
  workers: setting("FELIX_BROKER_WORKERS", integer(1, 64), "1", {
    key: "workers",
    summary:
      "Number of workers. Each uses up to one core, listens on its own port (counting up from " +
      "that of `FELIX_QUIC_BIND`) and serves a share of the shards. Limits and budgets apply " +
      "per worker; the memory and the compaction rate are divided among the workers.",
  }),
  quicAlpnBind: setting("FELIX_QUIC_ALPN_BIND", ADDRESS, null, {
    key: "quic_alpn_bind",
    summary: "Second client listener, for clients that offer ALPN `felix/1`.",
  }),
  quicEngine: setting("FELIX_QUIC_ENGINE", choice("native", "quiche"), "native", {
    key: "quic_engine",
    summary:
      "QUIC engine of the client listeners. `quiche` needs `--allow-ffi`, and clients must " +
      "offer ALPN `felix/1`, which published clients do not by default.",
  }),
  quicListener: setting("FELIX_QUIC_LISTENER", choice("auto", "on", "off"), "on", {
    key: "quic_listener",
    summary: "Whether clients can connect over QUIC. If that listener cannot start, `on` fails " +
      "to start, and `auto` logs a warning and serves TCP only. `off` is for networks without UDP.",
  }),
  tcpListener: setting("FELIX_TCP_LISTENER", choice("auto", "on", "off"), "auto", {
    key: "tcp_listener",
    summary: "Whether clients can also connect over TCP, at the address of `FELIX_QUIC_BIND`. " +
      "If the TCP port is taken, `auto` logs a warning and `on` fails to start.",
  }),
  tcpIdleTimeoutMs: setting("FELIX_TCP_IDLE_TIMEOUT_MS", MILLISECONDS, "60000", {
    key: "tcp_idle_timeout_ms",
    summary: "Idle timeout of TCP clients, in milliseconds. A client process that exits is " +
      "noticed immediately.",
  }),
  httpApi: setting("FELIX_HTTP_API", BOOLEAN, "true", {
    key: "web.http_api",
    summary: "Serve the [HTTP API](../http.md) below `/v1/` on the TCP port.",
  }),
  webOrigins: setting("FELIX_WEB_ORIGINS", ORIGINS, null, {
    key: "web.origins",
    summary: "Origins of the web pages that may use WebSocket or the HTTP API; " +
      "`http://localhost:*` stands for any port. Unset: browsers are refused.",
  }),
  webPlaintext: setting("FELIX_WEB_PLAINTEXT", BOOLEAN, "false", {
    key: "web.plaintext",
    summary: "Also accept `ws://` and `http://` from loopback addresses: for development, or " +
      "a proxy on the same host.",
  }),
  webTrustedProxies: setting("FELIX_WEB_TRUSTED_PROXIES", ADDRESS_RANGES, null, {
    key: "web.trusted_proxies",
    summary: "Proxies whose `X-Forwarded-For` header gives the address of a WebSocket client, " +
      "for `FELIX_MAX_CONNECTIONS_PER_IP` and the log. Unset: the header is ignored.",
  }),
  tlsClientCa: setting("FELIX_TLS_CLIENT_CA", PATH, null, {
    key: "tls.client_ca",
    summary: "PEM file with the CA whose certificates clients must present, read at start. " +
      "The native QUIC engine cannot verify them, so with it the broker listens on TCP only.",
  }),
  tlsCipherSuites: setting("FELIX_TLS_CIPHER_SUITES", CIPHER_SUITES, null, {
    key: "tls.cipher_suites",
    summary: "TLS 1.3 cipher suites that clients may use, by IANA name. A client that prefers " +
      "another one is disconnected. Only TCP can enforce it: with a suite excluded the broker " +
      "listens on TCP only, and refuses to start if it needs QUIC. In a cluster, every broker " +
      "needs `FELIX_INTERNAL_TRANSPORT=tcp`, and the list needs `TLS_AES_256_GCM_SHA384`.",
  }),
  tlsCert: setting("FELIX_TLS_CERT", PATH, null, {
    key: "tls.cert",
    summary: "PEM file with the server certificate chain; reloaded when it changes. Unset: a " +
      "certificate is generated at every start.",
  }),
  tlsKey: setting("FELIX_TLS_KEY", PATH, null, {
    key: "tls.key",
    summary: "PEM file with the key of `FELIX_TLS_CERT`.",
  }),
  tlsRequireCert: setting("FELIX_TLS_REQUIRE_CERT", BOOLEAN, "false", {
    key: "tls.require_cert",
    summary: "Refuse to start with a generated certificate.",
  }),
  tlsCertExport: setting("FELIX_TLS_CERT_EXPORT", PATH, null, {
    key: "tls.cert_export",
    summary: "File to write the CA of generated certificates to, for clients to trust.",
  }),
  tlsRequireAlpn: setting("FELIX_TLS_REQUIRE_ALPN", BOOLEAN, "false", {
    key: "tls.require_alpn",
    summary:
      "Require ALPN `felix/1` on `FELIX_QUIC_BIND`; published clients offer none by default.",
  }),
  metricsBind: setting("FELIX_BROKER_METRICS_BIND", ADDRESS, "`0.0.0.0:8080`", {
    key: "metrics_bind",
    derive: (settings) => {
      const isForDevelopment = settings.isSet("FELIX_DEV_FILE");
      return { hostname: isForDevelopment ? "127.0.0.1" : "0.0.0.0", port: 8080 };
    },
    summary: "Metrics and probes, in plain HTTP. The default is 127.0.0.1:8080 " +
      "while `FELIX_DEV_FILE` is set.",
  }),
  metricsTokenOnLoopback: setting("FELIX_METRICS_TOKEN_ON_LOOPBACK", BOOLEAN, "false", {
    summary:
      "Require a token for [metrics with names](../metrics.md#scrape-with-prometheus) even " +
      "if the broker listens only on loopback, as behind a proxy. `felix server` sets it.",
  }),
  quicCongestionControl: setting("FELIX_QUIC_CONGESTION_CONTROL", choice("cubic", "bbr"), "cubic", {
    summary: "Congestion control of what the broker sends over QUIC, to clients and to other " +
      "brokers. `bbr` is faster on links that lose packets.",
  }),
  keepaliveMs: setting("FELIX_KEEPALIVE_MS", MILLISECONDS, "2000", {
    summary: "Milliseconds between keep-alive packets; keep it under half the idle timeout.",
  }),
  maxIdleTimeoutMs: setting("FELIX_MAX_IDLE_TIMEOUT_MS", MILLISECONDS, "6000", {
    summary: "Idle timeout of QUIC connections, in milliseconds.",
  }),
};

/** Identity, keys and catalog (spec/operations.md §3.2, spec/auth.md §9.2, plus additions). */
export const IDENTITY_SETTINGS = {
  controlplaneUrl: setting("FELIX_CONTROLPLANE_URL", URLS, null, {
    key: "controlplane_url",
    aliases: ["FELIX_CP_URL"],
    summary: "Base URL of the control plane whose tenant keys verify client tokens; list all " +
      "instances, separated by commas. One of this, `FELIX_JWKS_FILE` and `FELIX_JWKS_URL` is " +
      "required.",
  }),
  controlplaneCa: setting("FELIX_CONTROLPLANE_CA", PATH, null, {
    key: "controlplane_ca",
    summary: "PEM file with additional CA certificates for an https control plane or JWKS URL.",
  }),
  jwksFile: setting("FELIX_JWKS_FILE", PATH, null, {
    key: "jwks_file",
    summary: "JWKS file with the keys that verify tokens of every tenant; re-read when it changes.",
  }),
  jwksUrl: setting("FELIX_JWKS_URL", URL_TEXT, null, {
    key: "jwks_url",
    summary: "JWKS URL; `{tenant}` in it is replaced by the percent-encoded tenant id.",
  }),
  jwksStaleMaxSeconds: setting("FELIX_JWKS_STALE_MAX_SECONDS", COUNT_OR_ZERO, "86400", {
    key: "jwks_stale_max_seconds",
    summary: "Seconds that cached keys stay in use after their one-hour lifetime while they " +
      "cannot be refreshed.",
  }),
  catalogFile: setting("FELIX_CATALOG_FILE", PATH, null, {
    key: "catalog_file",
    summary: "YAML file that lists tenants, namespaces, streams and caches; re-read on SIGHUP.",
  }),
  clientAdvertiseAddr: setting("FELIX_CLIENT_ADVERTISE_ADDR", HOST_PORT, null, {
    key: "node.client_advertise_addr",
    summary: "`host:port` advertised to clients in discovery responses.",
  }),
  regionId: setting("FELIX_REGION_ID", TEXT, "local", {
    key: "node.region",
    summary: "Region that this broker reports.",
  }),
};

/** Lifecycle and logs (spec/operations.md §3.10). */
export const LIFECYCLE_SETTINGS = {
  shutdownDrainTimeoutMs: setting("FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS", MILLISECONDS, "25000", {
    key: "shutdown_drain_timeout_ms",
    summary: "Total timeout of a graceful shutdown, in milliseconds.",
  }),
  shutdownPredrainMs: setting("FELIX_SHUTDOWN_PREDRAIN_MS", MILLISECONDS_OR_ZERO, "0", {
    key: "shutdown_predrain_ms",
    summary:
      "Milliseconds that the broker keeps serving at shutdown after `/ready` starts to fail.",
  }),
  readinessCatchUpMs: setting("FELIX_READINESS_CATCH_UP_MS", MILLISECONDS_OR_ZERO, "0", {
    key: "readiness_catch_up_ms",
    summary: "Maximum time after a start for which a cluster member's `/ready` fails while its " +
      "replicas are behind, so that a rolling restart waits for them. It serves meanwhile.",
  }),
  devFile: setting("FELIX_DEV_FILE", PATH, null, {
    summary: "Development: JSON file to write the broker's addresses to; removed at shutdown.",
  }),
  devInfo: setting("FELIX_DEV_INFO", TEXT, null, {
    summary: "Development: JSON object whose members are added to `FELIX_DEV_FILE`.",
  }),
  ...PROCESS_SETTINGS,
};
