// Checks for combinations of settings that are invalid or only deserve a warning
// (spec/operations.md §8). Where one limit must not exceed another, they may be equal. The first
// error is reported.

import { ConfigError, formatAddress } from "@felix/service";
import type { ResolvedSettings } from "@felix/service";
import { SUITE_OF_BROKERS, suitesToEnforce } from "./cipher_suites.ts";

/** No source of token verification keys is configured. */
export class NoKeySource extends ConfigError {
  /** `settings` are the resolved settings, in which no key source is configured. */
  constructor(readonly settings: ResolvedSettings) {
    super(
      "missing",
      "FELIX_CONTROLPLANE_URL must be set for auth; without a control plane set FELIX_JWKS_FILE " +
        "or FELIX_JWKS_URL to the public keys that verify client tokens, " +
        "or run `deno task dev` for a local broker, or first `deno task controlplane` here",
    );
  }
}

/** Rejects invalid combinations of settings. @throws {ConfigError} `conflict`, `missing` */
export function checkCombinations(settings: ResolvedSettings): void {
  checkKeySource(settings);
  checkWorkers(settings);
  checkMembership(settings);
  checkTls(settings);
  checkQuicListener(settings);
  checkClientCa(settings);
  checkCipherSuites(settings);
  checkWeb(settings);
  checkKafka(settings);
  checkSizes(settings);
  checkPorts(settings);
  atMost(
    settings,
    "FELIX_INTERNAL_MAX_INBOUND_PER_SOURCE",
    "FELIX_INTERNAL_MAX_INBOUND_CONNECTIONS",
    "the limit per address cannot exceed the total",
  );
  allOrNone(settings, [
    "FELIX_INTERNAL_TLS_CERT",
    "FELIX_INTERNAL_TLS_KEY",
    "FELIX_INTERNAL_TLS_CA",
  ]);
  if (settings.number("FELIX_GROUP_MAX_VISIBILITY_MS") < settings.number(VISIBILITY)) {
    throw conflict(`FELIX_GROUP_MAX_VISIBILITY_MS is below ${VISIBILITY}`);
  }
}

/** Returns a one-line warning for each combination that works but is probably a mistake. */
export function combinationWarnings(settings: ResolvedSettings): string[] {
  const warnings: string[] = [];
  const keepAlive = settings.number("FELIX_KEEPALIVE_MS");
  const idle = settings.number("FELIX_MAX_IDLE_TIMEOUT_MS");
  if (keepAlive * 2 >= idle) {
    warnings.push(
      `FELIX_KEEPALIVE_MS ${keepAlive} is not under half of FELIX_MAX_IDLE_TIMEOUT_MS ${idle}: ` +
        "one lost packet can end a connection",
    );
  }
  if (isTcpOnly(settings)) {
    warnings.push(`${NATIVE_CANNOT_VERIFY}: clients can connect over TCP only`);
  }
  if (restrictsSuites(settings)) {
    warnings.push(`${QUIC_CANNOT_ENFORCE}: clients can connect over TCP only`);
  }
  const hasBoth = settings.textOrNull("FELIX_QUIC_ENGINE") === "native" &&
    settings.textOrNull("FELIX_TCP_LISTENER") !== "off" && !isTcpOnly(settings) &&
    !restrictsSuites(settings);
  for (const name of ["FELIX_BROKER_PUB_CONN_RECV_WINDOW", "FELIX_BROKER_PUB_STREAM_RECV_WINDOW"]) {
    if (!hasBoth || !settings.isSet(name)) continue;
    warnings.push(`${name} applies to TCP clients only: the native QUIC engine has fixed windows`);
  }
  const erasure = "FELIX_DURABLE_ERASE_WITHIN_SECONDS";
  if ((settings.number(erasure) ?? Infinity) < 60) {
    warnings.push(
      `${erasure} is under 60: erasure has fixed delays of some seconds, and may be late`,
    );
  }
  const isAlone = settings.textOrNull("FELIX_NODE_ID") === null;
  if (isAlone && settings.textOrNull("FELIX_CATALOG_FILE") === null) {
    warnings.push(
      "FELIX_CATALOG_FILE is not set: no stream and no cache exists, every request is not_found",
    );
  }
  return warnings;
}

const DNS_NAME =
  /^(?=.{1,253}$)[a-z\d_]([a-z\d_-]{0,61}[a-z\d])?(\.[a-z\d]([a-z\d-]{0,61}[a-z\d])?)*$/i;

const VISIBILITY = "FELIX_GROUP_VISIBILITY_TIMEOUT_MS";

function checkKeySource(settings: ResolvedSettings): void {
  const url = settings.textOrNull("FELIX_CONTROLPLANE_URL");
  const file = settings.textOrNull("FELIX_JWKS_FILE");
  const jwksUrl = settings.textOrNull("FELIX_JWKS_URL");
  if (url === null && file === null && jwksUrl === null) throw new NoKeySource(settings);
  if (file !== null && jwksUrl !== null) {
    throw conflict("FELIX_JWKS_FILE and FELIX_JWKS_URL are both set; keys come from one of them");
  }
  if (settings.textOrNull("FELIX_CONTROLPLANE_CA") === null) return;
  const https = [jwksUrl ?? url].some((candidate) => candidate?.toLowerCase().startsWith("https:"));
  if (!https) {
    throw conflict("FELIX_CONTROLPLANE_CA is set, but keys are not fetched from an https URL");
  }
}

function checkMembership(settings: ResolvedSettings): void {
  const isSet = (name: string) => settings.textOrNull(name) !== null;
  if (!isSet("FELIX_NODE_ID")) return;
  const needs = (what: string): never => {
    throw new ConfigError("missing", `FELIX_NODE_ID makes this a member of a cluster, so ${what}`);
  };
  if (!isSet("FELIX_CONTROLPLANE_URL")) needs("FELIX_CONTROLPLANE_URL must be set");
  if (!isSet("FELIX_NODE_ADVERTISE_ADDR")) needs("FELIX_NODE_ADVERTISE_ADDR must be set");
  if (isSet("FELIX_NODE_CREDENTIALS_FILE")) {
    const other = ["FELIX_NODE_TOKEN", "FELIX_NODE_TOKEN_FILE", "FELIX_NODE_REFRESH_TOKEN_FILE"]
      .find(isSet);
    if (other) throw conflict(`FELIX_NODE_CREDENTIALS_FILE replaces ${other}: unset one of them`);
  } else if (!isSet("FELIX_NODE_TOKEN") && !isSet("FELIX_NODE_TOKEN_FILE")) {
    needs("FELIX_NODE_CREDENTIALS_FILE, FELIX_NODE_TOKEN or FELIX_NODE_TOKEN_FILE must be set");
  }
  if (isSet("FELIX_CATALOG_FILE")) {
    throw conflict(
      "FELIX_CATALOG_FILE is set, but a member gets its catalog from the control plane",
    );
  }
  const node = settings.textOrNull("FELIX_NODE_ID")!;
  if (isSet("FELIX_INTERNAL_TLS_CERT") && !DNS_NAME.test(node)) {
    throw conflict(
      `FELIX_NODE_ID ${JSON.stringify(node)} is not a DNS name, so the certificate in ` +
        "FELIX_INTERNAL_TLS_CERT cannot match it",
    );
  }
}

function checkTls(settings: ResolvedSettings): void {
  allOrNone(settings, ["FELIX_TLS_CERT", "FELIX_TLS_KEY"]);
  const cert = settings.textOrNull("FELIX_TLS_CERT");
  if (cert !== null && settings.textOrNull("FELIX_TLS_CERT_EXPORT") !== null) {
    throw conflict(
      "FELIX_TLS_CERT_EXPORT writes the generated certificate and FELIX_TLS_CERT replaces it; " +
        "unset one of them",
    );
  }
  if (cert === null && settings.boolean("FELIX_TLS_REQUIRE_CERT")) {
    throw new ConfigError(
      "missing",
      "FELIX_TLS_REQUIRE_CERT is set, so FELIX_TLS_CERT and FELIX_TLS_KEY must be set",
    );
  }
}

const NATIVE_CANNOT_VERIFY =
  "FELIX_TLS_CLIENT_CA is set, and the native QUIC engine cannot verify client certificates";

function isTcpOnly(settings: ResolvedSettings): boolean {
  return settings.textOrNull("FELIX_TLS_CLIENT_CA") !== null &&
    settings.textOrNull("FELIX_QUIC_ENGINE") === "native";
}

function checkQuicListener(settings: ResolvedSettings): void {
  if (settings.textOrNull("FELIX_QUIC_LISTENER") !== "off") return;
  if (settings.textOrNull("FELIX_TCP_LISTENER") === "off") {
    throw conflict("FELIX_QUIC_LISTENER and FELIX_TCP_LISTENER are both off: unset one of them");
  }
  if (settings.addressOrNull("FELIX_QUIC_ALPN_BIND") !== null) {
    throw conflict(
      "FELIX_QUIC_ALPN_BIND is set, and FELIX_QUIC_LISTENER is off: unset one of them",
    );
  }
}

function checkClientCa(settings: ResolvedSettings): void {
  if (!isTcpOnly(settings)) return;
  const refuse = (name: string): never => {
    throw conflict(`${NATIVE_CANNOT_VERIFY}: unset ${name}, or set FELIX_QUIC_ENGINE=quiche`);
  };
  if (settings.textOrNull("FELIX_TCP_LISTENER") === "off") refuse("FELIX_TCP_LISTENER");
  if (settings.addressOrNull("FELIX_QUIC_ALPN_BIND") !== null) refuse("FELIX_QUIC_ALPN_BIND");
}

const QUIC_CANNOT_ENFORCE = "FELIX_TLS_CIPHER_SUITES excludes a suite, which QUIC cannot enforce";

function restrictsSuites(settings: ResolvedSettings): boolean {
  return suitesToEnforce(settings.textOrNull("FELIX_TLS_CIPHER_SUITES")) !== null;
}

function checkCipherSuites(settings: ResolvedSettings): void {
  if (!restrictsSuites(settings)) return;
  if (settings.boolean("FELIX_WEB_PLAINTEXT")) {
    throw conflict("FELIX_WEB_PLAINTEXT would bypass FELIX_TLS_CIPHER_SUITES: unset one of them");
  }
  const needsQuic = {
    "FELIX_TCP_LISTENER=off": settings.textOrNull("FELIX_TCP_LISTENER") === "off",
    "FELIX_QUIC_ENGINE=quiche": settings.textOrNull("FELIX_QUIC_ENGINE") === "quiche",
    FELIX_QUIC_ALPN_BIND: settings.addressOrNull("FELIX_QUIC_ALPN_BIND") !== null,
  };
  for (const [name, isSet] of Object.entries(needsQuic)) {
    if (!isSet) continue;
    throw conflict(`${QUIC_CANNOT_ENFORCE}, and ${name} needs a QUIC listener: unset one of them`);
  }
  if (settings.textOrNull("FELIX_INTERNAL_TLS_CERT") === null) return;
  if (settings.textOrNull("FELIX_INTERNAL_TRANSPORT") !== "tcp") {
    throw conflict(
      `${QUIC_CANNOT_ENFORCE}, and FELIX_INTERNAL_TLS_CERT opens a QUIC listener for brokers: ` +
        "set FELIX_INTERNAL_TRANSPORT=tcp on every broker first",
    );
  }
  if (!settings.textOrNull("FELIX_TLS_CIPHER_SUITES")!.includes(SUITE_OF_BROKERS)) {
    throw conflict(
      `brokers connect to each other with ${SUITE_OF_BROKERS}: add it to FELIX_TLS_CIPHER_SUITES`,
    );
  }
}

function checkWeb(settings: ResolvedSettings): void {
  const isPlaintext = settings.boolean("FELIX_WEB_PLAINTEXT");
  if (isPlaintext && settings.textOrNull("FELIX_TLS_CLIENT_CA") !== null) {
    throw conflict("FELIX_WEB_PLAINTEXT would bypass FELIX_TLS_CLIENT_CA: unset one of them");
  }
  if (settings.textOrNull("FELIX_TCP_LISTENER") !== "off") return;
  if (!isPlaintext && settings.textOrNull("FELIX_WEB_ORIGINS") === null) return;
  const name = isPlaintext ? "FELIX_WEB_PLAINTEXT" : "FELIX_WEB_ORIGINS";
  throw conflict(
    `${name} needs the TCP listener, and FELIX_TCP_LISTENER is off: unset one of them`,
  );
}

function checkKafka(settings: ResolvedSettings): void {
  const name = "FELIX_KAFKA_LISTEN";
  const listen = settings.addressOrNull(name);
  const isPlaintext = settings.boolean("FELIX_KAFKA_PLAINTEXT");
  const isAnonymous = settings.textOrNull("FELIX_KAFKA_ANONYMOUS_TOKEN") !== null;
  const isLoopback = /^(127\.|::1$)/.test(listen?.hostname ?? "");
  if ((isPlaintext || isAnonymous) && !isLoopback) {
    const unsafe = isPlaintext ? "FELIX_KAFKA_PLAINTEXT" : "FELIX_KAFKA_ANONYMOUS_TOKEN";
    throw conflict(`${unsafe} needs a loopback address in ${name}, such as 127.0.0.1:9092`);
  }
  if (listen === null) return;
  if (settings.textOrNull("FELIX_DURABLE_STORAGE_DIR") === null) {
    throw new ConfigError("missing", `${name} is set, so FELIX_DURABLE_STORAGE_DIR must be set`);
  }
  if (settings.number("FELIX_BROKER_WORKERS") > 1) {
    throw conflict(
      `${name} supports only one worker: unset FELIX_BROKER_WORKERS, or use felix server --workers`,
    );
  }
  if (isPlaintext && settings.textOrNull("FELIX_TLS_CLIENT_CA") !== null) {
    throw conflict("FELIX_KAFKA_PLAINTEXT would bypass FELIX_TLS_CLIENT_CA: unset one of them");
  }
}

function checkSizes(settings: ResolvedSettings): void {
  const frame = "FELIX_MAX_FRAME_BYTES";
  const perConnection = "FELIX_BROKER_PUBLISH_CONN_INFLIGHT_BYTES";
  const inflight = "FELIX_BROKER_PUBLISH_INFLIGHT_BYTES";
  atMost(settings, "FELIX_EVENT_BATCH_MAX_BYTES", frame, "clients would refuse such frames");
  atMost(settings, perConnection, inflight, "the limit per connection could never apply");
  const total = "FELIX_BROKER_PUBLISH_CONN_TOTAL_INFLIGHT_BYTES";
  if (settings.isSet(total)) {
    atMost(settings, perConnection, total, "the limit per identity cannot exceed the total");
    atMost(settings, total, inflight, "the limit per connection could never apply");
  }
  const subscriptions = "FELIX_MAX_SUBSCRIPTIONS_PER_CONN_TOTAL";
  if (settings.isSet(subscriptions)) {
    atMost(
      settings,
      "FELIX_MAX_SUBSCRIPTIONS_PER_CONN",
      subscriptions,
      "the limit per identity cannot exceed the total",
    );
  }
  const connectionWindow = "FELIX_BROKER_PUB_CONN_RECV_WINDOW";
  const streamWindow = "FELIX_BROKER_PUB_STREAM_RECV_WINDOW";
  atMost(settings, frame, connectionWindow, "the window must hold a whole frame");
  atMost(settings, frame, streamWindow, "the window must hold a whole frame");
  atMost(
    settings,
    streamWindow,
    connectionWindow,
    "a stream's window cannot exceed its connection's",
  );
}

/** Checks that clients can reach each worker's address, as they are redirected between workers. */
function checkWorkers(settings: ResolvedSettings): void {
  const name = "FELIX_BROKER_WORKERS";
  const workers = settings.number(name);
  if (workers === 1) return;
  if (settings.textOrNull("FELIX_NODE_ID") !== null) {
    throw conflict(
      `${name} is ${workers}, but a member of a cluster has one worker: run several brokers on ` +
        "this machine with felix server --workers, which keeps their replicas apart",
    );
  }
  if (settings.addressOrNull("FELIX_QUIC_ALPN_BIND") !== null) {
    throw conflict(
      `${name} is ${workers}, and FELIX_QUIC_ALPN_BIND supports only one worker; ` +
        "unset one of them",
    );
  }
  const { hostname } = settings.address("FELIX_QUIC_BIND");
  const isWildcard = hostname === "0.0.0.0" || hostname === "::";
  const advertised = settings.textOrNull("FELIX_CLIENT_ADVERTISE_ADDR");
  if (advertised !== null && Number(/\d+$/.exec(advertised)) + workers - 1 > 65535) {
    throw conflict(`${name} ${workers} needs ports above 65535 in FELIX_CLIENT_ADVERTISE_ADDR`);
  }
  if (isWildcard && advertised === null) {
    throw new ConfigError(
      "missing",
      `${name} is ${workers}, so clients need the address of each worker: set ` +
        "FELIX_CLIENT_ADVERTISE_ADDR to the host and port at which they reach the first one",
    );
  }
}

function checkPorts(settings: ResolvedSettings): void {
  const bind = settings.address("FELIX_QUIC_BIND");
  const several = ["FELIX_BROKER_WORKERS", "FELIX_QUIC_LISTENERS"];
  for (const name of several) {
    if (bind.port + settings.number(name) - 1 <= 65535) continue;
    throw conflict(
      `${name} ${settings.number(name)} from port ${bind.port} needs ports above 65535`,
    );
  }
  const last = bind.port + Math.max(...several.map((name) => settings.number(name))) - 1;
  const internal = settings.address("FELIX_INTERNAL_BIND");
  // Port 0 selects any free port, so it cannot conflict.
  const isGiven = settings.isSet("FELIX_INTERNAL_BIND") && internal.port !== 0;
  if (isGiven && internal.port >= bind.port && internal.port <= last) {
    throw conflict(
      `FELIX_INTERNAL_BIND ${formatAddress(internal)} is inside the client listener range`,
    );
  }
  const alpn = settings.addressOrNull("FELIX_QUIC_ALPN_BIND");
  if (alpn === null) return;
  if (settings.boolean("FELIX_TLS_REQUIRE_ALPN")) {
    throw conflict(
      "FELIX_QUIC_ALPN_BIND and FELIX_TLS_REQUIRE_ALPN are both set: the second listener would " +
        "duplicate the first",
    );
  }
  if (alpn.port !== 0 && alpn.port >= bind.port && alpn.port <= last) {
    throw conflict(`FELIX_QUIC_ALPN_BIND has the port of FELIX_QUIC_BIND, ${alpn.port}`);
  }
}

function atMost(settings: ResolvedSettings, smaller: string, larger: string, why: string): void {
  const low = settings.number(smaller);
  const high = settings.number(larger);
  if (low <= high) return;
  throw conflict(`${smaller} ${low} is more than ${larger} ${high}: ${why}`);
}

function allOrNone(settings: ResolvedSettings, names: readonly string[]): void {
  const missing = names.filter((name) => settings.textOrNull(name) === null);
  if (missing.length === 0 || missing.length === names.length) return;
  const set = names.filter((name) => !missing.includes(name));
  throw conflict(`${set.join(" and ")} is set without ${missing.join(" and ")}`);
}

function conflict(message: string): ConfigError {
  return new ConfigError("conflict", message);
}
