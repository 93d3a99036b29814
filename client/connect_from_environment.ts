// Options from the environment and the file at `FELIX_CLIENT_CONFIG`. Precedence: code,
// environment, file. An unreadable or unknown setting is an error, never a silent default
// (spec/client.md §17).

import type { QuicTransport, RenewableTransport } from "@felix/transport/browser";
import { isLocal, parseAddresses } from "./internal/address.ts";
import { connect } from "./client.ts";
import type { FelixClient } from "./client_types.ts";
import { credentialOptions } from "./config/credential_options.ts";
import { readDevelopment, tokenInFile } from "./token/development_file.ts";
import type { Development } from "./token/development_file.ts";
import { InvalidArgumentError } from "./errors/classes.ts";
import { parseFlatYaml } from "./config/flat_yaml.ts";
import { shown } from "./config/shown.ts";
import type { ConnectOptions } from "./config/options.ts";
import { unsupported } from "./runtime/browser_fetch.ts";
import { environmentVariable, IS_BROWSER, readTextFileSync } from "./runtime/runtime.ts";
import type { OverflowPolicy } from "./subscribe/subscribe_options.ts";
import { tokenFile } from "./token/token_file.ts";

/** Maps each variable to its key in the configuration file, if any. */
const SETTINGS = {
  FELIX_BROKERS: null,
  FELIX_AUTH_TENANT: null,
  FELIX_NAMESPACE: null,
  FELIX_AUTH_TOKEN: null,
  FELIX_AUTH_TOKEN_FILE: null,
  FELIX_CREDENTIALS_FILE: null,
  FELIX_DEV_FILE: null,
  FELIX_CA_FILE: null,
  FELIX_CLIENT_CERT_FILE: null,
  FELIX_CLIENT_KEY_FILE: null,
  FELIX_SERVER_NAME: null,
  FELIX_EVENT_CONN_POOL: "event_conn_pool",
  FELIX_CACHE_CONN_POOL: "cache_conn_pool",
  FELIX_CACHE_STREAMS_PER_CONN: "cache_streams_per_conn",
  FELIX_PUB_CONN_POOL: "publish_conn_pool",
  FELIX_PUB_STREAMS_PER_CONN: "publish_streams_per_conn",
  FELIX_PUB_SHARDING: "publish_sharding",
  FELIX_PUB_SHARD_STREAMS: "publish_shard_streams",
  FELIX_CLUSTER_CONN_POOL: "cluster_conn_pool",
  FELIX_CLUSTER_STREAMS_PER_CONN: "cluster_streams_per_conn",
  FELIX_PUBLISH_QUEUE_DEPTH: "publish_queue_depth",
  FELIX_PUBLISH_INFLIGHT_BYTES: "publish_inflight_bytes",
  FELIX_PUBLISH_CHUNK_BYTES: "publish_chunk_bytes",
  FELIX_CLIENT_SUB_QUEUE_CAPACITY: "client_sub_queue_capacity",
  FELIX_CLIENT_SUB_QUEUE_POLICY: "client_sub_queue_policy",
  FELIX_EVENT_ROUTER_MAX_PENDING: "event_router_max_pending",
  FELIX_MAX_FRAME_BYTES: "max_frame_bytes",
  FELIX_QUIC_CONGESTION_CONTROL: "quic_congestion_control",
  FELIX_KEEPALIVE_MS: null,
  FELIX_MAX_IDLE_TIMEOUT_MS: null,
  FELIX_EVENT_CONN_RECV_WINDOW: "event_conn_recv_window",
  FELIX_EVENT_STREAM_RECV_WINDOW: "event_stream_recv_window",
  FELIX_EVENT_SEND_WINDOW: "event_send_window",
  FELIX_CACHE_CONN_RECV_WINDOW: "cache_conn_recv_window",
  FELIX_CACHE_STREAM_RECV_WINDOW: "cache_stream_recv_window",
  FELIX_CACHE_SEND_WINDOW: "cache_send_window",
  FELIX_BENCH_EMBED_TS: "bench_embed_ts",
} as const;

type Variable = keyof typeof SETTINGS;

const ALIASES: Partial<Record<Variable, string>> = {
  FELIX_EVENT_CONN_POOL: "FELIX_SUB_CONNS",
  FELIX_PUB_SHARDING: "FELIX_PUBLISH_SHARDING",
};

/**
 * Variables that are validated but ignored. The flow control windows that are set for event
 * connections apply to cache connections too.
 */
const WITHOUT_EFFECT: readonly Variable[] = [
  "FELIX_PUBLISH_CHUNK_BYTES",
  "FELIX_CACHE_CONN_RECV_WINDOW",
  "FELIX_CACHE_STREAM_RECV_WINDOW",
  "FELIX_CACHE_SEND_WINDOW",
];

function refuse(message: string): never {
  throw new InvalidArgumentError({ message, operation: "configure" });
}

/** Reads values by variable name, environment first. */
class Source {
  readonly #file: ReadonlyMap<string, string>;
  readonly #variable: (name: string) => string | undefined;

  constructor(variable: (name: string) => string | undefined) {
    this.#variable = variable;
    const path = variable("FELIX_CLIENT_CONFIG");
    this.#file = path === undefined || path === "" ? new Map() : readFile(path);
  }

  text(name: Variable): string | undefined {
    const alias = ALIASES[name];
    const key = SETTINGS[name];
    const value = this.#variable(name) ??
      (alias === undefined ? undefined : this.#variable(alias)) ??
      (key === null ? undefined : this.#file.get(key));
    return value === "" ? undefined : value;
  }

  count(name: Variable, least = 1): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const value = /^\d+$/.test(text) ? Number(text) : NaN;
    if (!Number.isSafeInteger(value) || value < least) {
      refuse(
        `${name} must be a whole number of at least ${least}, not ${this.#quoted(name, text)}`,
      );
    }
    return value;
  }

  word<T>(name: Variable, words: Readonly<Record<string, T>>): T | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (!Object.hasOwn(words, text)) {
      refuse(
        `${name} must be one of ${Object.keys(words).join(", ")}, not ${this.#quoted(name, text)}`,
      );
    }
    return words[text];
  }

  #quoted(name: Variable, text: string): string {
    const isFromFile = this.#file.get(SETTINGS[name] ?? "") === text;
    return isFromFile ? shown(text) : JSON.stringify(text);
  }
}

function readFile(path: string): Map<string, string> {
  const values = parseFlatYaml(readTextFileSync(path));
  const known: ReadonlySet<string | null> = new Set(Object.values(SETTINGS));
  for (const key of values.keys()) {
    if (!known.has(key)) refuse(`unknown key in ${path}: ${shown(key)}`);
  }
  return values;
}

/** Omits undefined members, because an option that is present must have a value. */
export function present<T extends object>(members: { [K in keyof T]: T[K] | undefined }): T {
  const entries = Object.entries(members).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as T;
}

function some<T extends object>(members: T): T | undefined {
  return Object.keys(members).length === 0 ? undefined : members;
}

function pools(source: Source): ConnectOptions["pools"] {
  // Upstream's clients read this setting. Publishes keep their order with either value.
  source.word("FELIX_PUB_SHARDING", { rr: null, hash_stream: null });
  return some(present<NonNullable<ConnectOptions["pools"]>>({
    topology: undefined,
    eager: undefined,
    event: some(present({ connections: source.count("FELIX_EVENT_CONN_POOL") })),
    cache: some(present({
      connections: source.count("FELIX_CACHE_CONN_POOL"),
      streamsPerConnection: source.count("FELIX_CACHE_STREAMS_PER_CONN"),
    })),
    publish: some(present({
      connections: source.count("FELIX_PUB_CONN_POOL"),
      streamsPerConnection: source.count("FELIX_PUB_STREAMS_PER_CONN"),
      shardStreams: source.count("FELIX_PUB_SHARD_STREAMS", 0),
    })),
    shared: some(present({
      maxConnections: source.count("FELIX_CLUSTER_CONN_POOL"),
      streamsPerConnection: source.count("FELIX_CLUSTER_STREAMS_PER_CONN"),
    })),
  }));
}

function limits(source: Source): ConnectOptions["limits"] {
  return some(present({
    publishQueueDepth: source.count("FELIX_PUBLISH_QUEUE_DEPTH"),
    publishInflightBytes: source.count("FELIX_PUBLISH_INFLIGHT_BYTES"),
    eventRouterMaxPending: source.count("FELIX_EVENT_ROUTER_MAX_PENDING"),
  }));
}

/** Reads the flow control windows; a value of 0 selects the default. */
function windows(source: Source): ConnectOptions["windows"] {
  return some(present({
    connectionBytes: source.count("FELIX_EVENT_CONN_RECV_WINDOW", 0) || undefined,
    streamBytes: source.count("FELIX_EVENT_STREAM_RECV_WINDOW", 0) || undefined,
    sendBytes: source.count("FELIX_EVENT_SEND_WINDOW", 0) || undefined,
  }));
}

function subscribe(source: Source): ConnectOptions["subscribe"] {
  const overflow = source.word<OverflowPolicy>("FELIX_CLIENT_SUB_QUEUE_POLICY", {
    block: "block",
    drop_new: "dropNew",
    drop_old: "dropOld",
  });
  const maxEvents = source.count("FELIX_CLIENT_SUB_QUEUE_CAPACITY");
  const buffer = some(present({ overflow, maxEvents }));
  return buffer === undefined ? undefined : { buffer };
}

function tls(source: Source): ConnectOptions["tls"] {
  const certFile = source.text("FELIX_CLIENT_CERT_FILE");
  const keyFile = source.text("FELIX_CLIENT_KEY_FILE");
  if ((certFile === undefined) !== (keyFile === undefined)) {
    refuse("FELIX_CLIENT_CERT_FILE and FELIX_CLIENT_KEY_FILE must be set together");
  }
  return some(present<NonNullable<ConnectOptions["tls"]>>({
    caCerts: undefined,
    offerAlpn: undefined,
    caFile: source.text("FELIX_CA_FILE"),
    clientCert: certFile === undefined || keyFile === undefined
      ? undefined
      : { cert: readTextFileSync(certFile), key: readTextFileSync(keyFile) },
  }));
}

/**
 * Options from the environment (`FELIX_BROKERS`, `FELIX_AUTH_TENANT`, …) and the flat YAML file at
 * `FELIX_CLIENT_CONFIG`; members that neither sets are left out. Needs `--allow-env` unless `env`
 * is given, and `--allow-read` for the files named.
 *
 * @example
 * ```ts
 * import { configFromEnv } from "@felix/client";
 *
 * const options = configFromEnv({ FELIX_BROKERS: "localhost:5000", FELIX_AUTH_TENANT: "t1" });
 * ```
 * @throws {InvalidArgumentError} an unknown key in the file, or an invalid value
 */
export function configFromEnv(
  env?: Readonly<Record<string, string | undefined>>,
): Partial<Omit<ConnectOptions, "transport">> & {
  readonly transport?: RenewableTransport & QuicTransport;
} {
  const source = new Source(env === undefined ? environmentVariable : (name) => env[name]);
  for (const name of WITHOUT_EFFECT) source.count(name, 0);
  source.word("FELIX_BENCH_EMBED_TS", { true: true, false: false, "1": true, "0": false });
  const file = source.text("FELIX_AUTH_TOKEN_FILE");
  const given = present<Partial<Omit<ConnectOptions, "transport">>>(
    {
      addresses: source.text("FELIX_BROKERS"),
      tenant: source.text("FELIX_AUTH_TENANT"),
      namespace: source.text("FELIX_NAMESPACE"),
      token: source.text("FELIX_AUTH_TOKEN") ?? (file === undefined ? undefined : tokenFile(file)),
      serverName: source.text("FELIX_SERVER_NAME"),
      tls: tls(source),
      pools: pools(source),
      limits: limits(source),
      windows: windows(source),
      congestionControl: source.word("FELIX_QUIC_CONGESTION_CONTROL", {
        cubic: "cubic",
        bbr: "bbr",
      }),
      subscribe: subscribe(source),
      maxFrameBytes: source.count("FELIX_MAX_FRAME_BYTES", 1024),
      keepAliveMs: source.count("FELIX_KEEPALIVE_MS", 0),
      idleTimeoutMs: source.count("FELIX_MAX_IDLE_TIMEOUT_MS"),
    } as { [K in keyof Partial<ConnectOptions>]: Partial<ConnectOptions>[K] | undefined },
  );
  const credentials = source.text("FELIX_CREDENTIALS_FILE");
  if (credentials !== undefined) return under(given, credentialOptions(credentials));
  const devFile = source.text("FELIX_DEV_FILE");
  if (devFile === undefined || given.addresses !== undefined) return given;
  const development = readDevelopment(devFile) ??
    refuse(`FELIX_DEV_FILE: ${devFile} does not exist: start \`felix dev\``);
  return under(given, developmentOptions(development));
}

function under<Given extends Partial<ConnectOptions>>(
  given: Given,
  { transport: _, ...defaults }: Partial<ConnectOptions>,
): Given {
  return { ...defaults, ...given, tls: { ...defaults.tls, ...given.tls } };
}

/** Options from a development file; empty if the brokers are on other machines. */
export function developmentOptions(
  { broker, tenant, namespace, caFile, admin, ...file }: Development,
  addresses: ConnectOptions["addresses"] = broker,
): Partial<ConnectOptions> {
  if (!parseAddresses(addresses).every(({ host }) => isLocal(host))) return {};
  return {
    addresses: broker,
    tenant,
    namespace,
    token: tokenFile(file.tokenFile),
    tls: { caFile },
    ...admin && { controlPlane: { url: admin.urls, token: tokenInFile(admin.tokenFile) } },
  };
}

/** The options of a `connect` that names no broker. @throws {InvalidArgumentError} */
export function ambientOptions(overrides: Partial<ConnectOptions> = {}): ConnectOptions {
  // A page has no environment and no development file. Failing here lets bundlers drop the rest.
  if (IS_BROWSER) throw unsupported("files");
  const mayRead = mayReadEnvironment();
  const given: Partial<ConnectOptions> = mayRead ? configFromEnv() : {};
  const isGiven = given.addresses !== undefined || given.controlPlane !== undefined;
  const development = isGiven ? null : readDevelopment();
  const found = development === null ? given : under(given, developmentOptions(development));
  const options = under(present(overrides), found);
  const variables = ` or FELIX_CREDENTIALS_FILE${mayRead ? "" : " and pass --allow-env"}`;
  return complete(options, `${variables}, or run \`felix dev\` in this directory or one above it`);
}

/** Whether environment variables can be read; false in Deno without `--allow-env`. */
function mayReadEnvironment(): boolean {
  try {
    environmentVariable("FELIX_BROKERS");
    return true;
  } catch {
    return false;
  }
}

function complete(options: Partial<ConnectOptions>, advice = ""): ConnectOptions {
  const { addresses, tenant, token } = options;
  if (addresses === undefined) refuse(`no addresses: pass them, or set FELIX_BROKERS${advice}`);
  if (tenant === undefined) refuse("no tenant: set FELIX_AUTH_TENANT");
  if (token === undefined) refuse("no token: set FELIX_AUTH_TOKEN or FELIX_AUTH_TOKEN_FILE");
  return { ...options, addresses, tenant, token };
}

/**
 * Connects with the options of `configFromEnv`; `overrides` take precedence.
 * @throws {InvalidArgumentError} the addresses, tenant or token are missing
 */
export async function connectFromEnv(
  overrides: Partial<ConnectOptions> = {},
): Promise<FelixClient> {
  const options = { ...configFromEnv(), ...overrides };
  const source = new Source(environmentVariable);
  const idle = WITHOUT_EFFECT.filter((name) => source.text(name) !== undefined);
  if (idle.length > 0) {
    overrides.logger?.info("settings without effect", { reason: idle.join(", ") });
  }
  return await connect(complete(options));
}
