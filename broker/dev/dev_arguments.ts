// The command line of the development launcher.

import { ConfigError, readArguments } from "@felix/service";
import { KAFKA_PORT } from "./kafka.ts";

export type DevCommand =
  | { readonly kind: "run"; readonly options: DevOptions }
  | { readonly kind: "token"; readonly options: TokenOptions }
  | { readonly kind: "help" };

export interface DevOptions {
  readonly state: string;
  /** UDP and TCP port; `null`: not given. */
  readonly port: number | null;
  /** TCP port of metrics and probes; `null`: not given. */
  readonly metricsPort: number | null;
  /** Whether to store only keys and certificates on disk. */
  readonly memory: boolean;
  /** A catalog file with additional streams and caches; `null` if none. */
  readonly catalog: string | null;
  /** Three control planes and three brokers instead of one broker. */
  readonly cluster: boolean;
  /** TCP port of the Kafka listener; absent: there is none. */
  readonly kafkaPort?: number;
}

export interface TokenOptions {
  readonly state: string;
  readonly tenant: string;
  readonly principal: string;
  /** If empty, the token gets all permissions of the development token. */
  readonly permissions: readonly string[];
  readonly ttlSeconds: number;
}

export const DEV_USAGE = `deno task dev: a Felix broker for development, on this machine only

Usage: deno task dev [options]
       deno task dev token [--tenant T] [--principal P] [--perm ACTION:OBJECT]... [--ttl SECONDS]

  --state DIR          directory for certificates, keys, data and dev.json (default .felix)
  --port N             UDP and TCP port of the broker (default 5000; 0: any free one)
  --metrics-port N     TCP port of metrics and probes (default 8080; 0: any free one)
  --memory             keep everything in memory: nothing survives a restart
  --catalog FILE       YAML file with additional tenants, streams and caches
  --cluster            three control planes and three brokers, on ports counting up from N
  --kafka              also serve Kafka clients, without TLS or authentication
  --kafka-port N       the same, on this TCP port (default 9092; 0: any free one)
  --help               print this help

\`token\` prints a token signed with the key in the state directory. If the running brokers use a
control plane, it issues the token, for at most an hour. Settings in the environment
(FELIX_*) are passed to the broker; flags override FELIX_QUIC_BIND and FELIX_BROKER_METRICS_BIND.
`;

const DEFAULT_STATE = ".felix";
const DEFAULT_TTL_SECONDS = 7 * 24 * 3600;

const TEXT = { type: "string" } as const;
const FLAG = { type: "boolean" } as const;
const HELP = { type: "boolean", short: "h" } as const;

/** Parses the launcher's arguments. @throws {ConfigError} `bad_argument` */
export function parseDevArguments([first, ...rest]: readonly string[]): DevCommand {
  if (first === "token") return parseToken(rest);
  const { state = DEFAULT_STATE, memory = false, catalog = null, cluster = false, ...given } =
    readArguments(first === undefined ? [] : [first, ...rest], {
      "state": TEXT,
      "port": TEXT,
      "metrics-port": TEXT,
      "catalog": TEXT,
      "memory": FLAG,
      "cluster": FLAG,
      "kafka": FLAG,
      "kafka-port": TEXT,
      "help": HELP,
    });
  if (given.help) return { kind: "help" };
  if (cluster && catalog !== null) {
    throw new ConfigError(
      "bad_argument",
      "--catalog is for a single broker; a cluster has `deno task felix`",
    );
  }
  const port = wholeNumber("--port", given.port, 65535);
  const metricsPort = wholeNumber("--metrics-port", given["metrics-port"], 65535);
  const options = { state, port, metricsPort, memory, catalog, cluster };
  const kafkaPort = wholeNumber("--kafka-port", given["kafka-port"], 65535) ??
    (given.kafka ? KAFKA_PORT : null);
  if (kafkaPort === null) return { kind: "run", options };
  if (memory) throw new ConfigError("bad_argument", "--kafka needs durable streams: omit --memory");
  return { kind: "run", options: { ...options, kafkaPort } };
}

function parseToken(args: readonly string[]): DevCommand {
  const { state = DEFAULT_STATE, tenant = "t1", principal = "p:dev", perm = [], ttl, help } =
    readArguments(args, {
      state: TEXT,
      tenant: TEXT,
      principal: TEXT,
      perm: { type: "string", multiple: true },
      ttl: TEXT,
      help: HELP,
    });
  if (help) return { kind: "help" };
  const ttlSeconds = wholeNumber("--ttl", ttl, 2 ** 31) ?? DEFAULT_TTL_SECONDS;
  return { kind: "token", options: { state, tenant, principal, permissions: perm, ttlSeconds } };
}

function wholeNumber(flag: string, text: string | undefined, max: number): number | null {
  if (text === undefined) return null;
  if (/^[0-9]+$/.test(text) && Number(text) <= max) return Number(text);
  throw new ConfigError("bad_argument", `${flag} must be a whole number up to ${max}`);
}
