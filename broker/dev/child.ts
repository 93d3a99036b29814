// Settings and permissions of the broker process that the development launcher runs. It may access
// only its state directory and `FELIX_*` variables, and load native code only if the QUIC engine
// needs it.

import { existsSync } from "node:fs";
import { dirname, resolve } from "@std/path";
import type { AdminAccess } from "./admin_server.ts";
import type { DevOptions } from "./dev_arguments.ts";
import { fsyncModeOf, NAMESPACE, TENANT } from "./state.ts";
import type { DevelopmentState } from "./state.ts";
import { heapVariables } from "../memory/heap_size.ts";
import { codeDirectory, programArguments } from "../process/program.ts";

/** How the broker is started. */
export interface ChildPlan {
  /** Arguments of the `deno` executable. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Environment variables that the broker's libraries read. The broker is allowed to read them,
 * although they are unset, because a denied read throws.
 */
const LIBRARY_VARIABLES = ["LOG_STREAM", "LOG_TOKENS"];
/**
 * If the user sets any of these variables, the launcher adds no second QUIC listener for ALPN
 * clients, which would conflict with some of their values.
 */
const LISTENER_VARIABLES = [
  "FELIX_QUIC_ALPN_BIND",
  "FELIX_QUIC_ENGINE",
  "FELIX_QUIC_LISTENER",
  "FELIX_TLS_CIPHER_SUITES",
  "FELIX_TLS_CLIENT_CA",
  "FELIX_TLS_REQUIRE_ALPN",
  "FELIX_BROKER_WORKERS",
];
const LOOPBACK_ORIGINS = "http://localhost:*,http://127.0.0.1:*,http://[::1]:*";
/** Linux refuses to start a process with a variable of 128 KiB or more. */
const MAX_NAMES_BYTES = 120 * 1024;
const FIRST_NAMES = 100;
const DEFAULT_CONFIG = "/usr/local/felix/config.yml";
const PASSED_VARIABLES = ["RUST_LOG", "HOSTNAME", "HOME", "PATH", "TMPDIR", "TZ", "NO_COLOR"];
/** On Windows a process cannot open a socket without this variable, whose case varies. */
const SYSTEM_ROOT = /^SystemRoot$/i;

/** Plans the broker process; `env` is the launcher's environment. */
export function planChild(
  options: DevOptions,
  state: DevelopmentState,
  env: Readonly<Record<string, string>>,
  alpnPort = 0,
  admin?: AdminAccess,
): ChildPlan {
  const own = ownSettings(options, state, env, alpnPort, admin);
  const passed = Object.entries(env).filter(([name]) =>
    name.startsWith("FELIX_") || name.startsWith("DENO_") || PASSED_VARIABLES.includes(name) ||
    SYSTEM_ROOT.test(name)
  );
  const settings = { ...Object.fromEntries(passed), ...own };
  const config = configDirectories(settings);
  const quiche = settings["FELIX_QUIC_ENGINE"] === "quiche";
  // Additional workers load their own code, so they need to read it.
  const several = ![undefined, "", "1"].includes(settings["FELIX_BROKER_WORKERS"]);
  const code = several ? [codeDirectory()] : [];
  const clientCa = settings["FELIX_TLS_CLIENT_CA"];
  const directories = [state.directory, ...config, ...code, ...(clientCa ? [clientCa] : [])];
  return {
    env: { ...settings, ...heapVariables(settings) },
    args: brokerArguments(directories, [state.directory], quiche ? ["--allow-ffi"] : []),
  };
}

/** The `deno` arguments for a broker that may access only these directories. */
export function brokerArguments(
  read: readonly string[],
  write: readonly string[],
  more: readonly string[] = [],
): string[] {
  return [
    "run",
    "--quiet",
    "--no-prompt",
    "--unstable-net",
    "--allow-net",
    `--allow-read=${read.map(grantable).join(",")}`,
    `--allow-write=${write.map(grantable).join(",")}`,
    `--allow-env=FELIX_*,RUST_LOG,${LIBRARY_VARIABLES.join(",")}`,
    "--allow-sys=statfs,systemMemoryInfo",
    ...more,
    ...programArguments("broker"),
  ];
}

/** The path or its nearest parent without a comma, which a permission flag cannot escape. */
function grantable(path: string): string {
  return path.includes(",") ? grantable(dirname(path)) : path;
}

function ownSettings(
  options: DevOptions,
  state: DevelopmentState,
  env: Readonly<Record<string, string>>,
  alpnPort: number,
  admin: AdminAccess | undefined,
): Record<string, string> {
  const own: Record<string, string> = {
    FELIX_TLS_CERT: state.certFile,
    FELIX_TLS_KEY: state.keyFile,
    FELIX_JWKS_FILE: state.jwksFile,
    FELIX_CATALOG_FILE: state.catalogFile,
    FELIX_STOP_WITH_STDIN: "true",
    FELIX_DEV_FILE: state.devFile,
    FELIX_DURABLE_STORAGE_DIR: state.dataDirectory ?? "",
    FELIX_DEV_INFO: JSON.stringify({
      caFile: state.caFile,
      tokenFile: state.tokenFile,
      tenant: TENANT,
      namespace: NAMESPACE,
      ...listedNames(state),
      ...admin,
    }),
  };
  if (options.port !== null || !env["FELIX_QUIC_BIND"]) {
    own["FELIX_QUIC_BIND"] = `127.0.0.1:${options.port ?? 5000}`;
  }
  if (options.metricsPort !== null || !env["FELIX_BROKER_METRICS_BIND"]) {
    own["FELIX_BROKER_METRICS_BIND"] = `127.0.0.1:${options.metricsPort ?? 8080}`;
  }
  const alpn = alpnSettings(alpnPort, (name) => Boolean(env[name] || env["FELIX_BROKER_CONFIG"]));
  return { ...own, ...alpn, ...listenerSettings(env), ...fsyncSettings(state.directory, env) };
}

/** The setting of a listener for ALPN clients, unless a setting of the user may conflict. */
export function alpnSettings(
  port: number,
  isSet: (variable: string) => boolean,
): Record<string, string> {
  const mayConflict = LISTENER_VARIABLES.some(isSet) || existsSync(DEFAULT_CONFIG);
  return mayConflict ? {} : { FELIX_QUIC_ALPN_BIND: `127.0.0.1:${port}` };
}

/** The fsync mode of a state directory, unless `env` or a configuration file may set one. */
export function fsyncSettings(
  directory: string,
  env: Readonly<Record<string, string>>,
): Record<string, string> {
  const mayBeSet = env["FELIX_DURABLE_FSYNC_MODE"] || env["FELIX_BROKER_CONFIG"] ||
    existsSync(DEFAULT_CONFIG);
  const mode = !mayBeSet && fsyncModeOf(directory);
  return mode ? { FELIX_DURABLE_FSYNC_MODE: mode } : {};
}

/**
 * The stream and cache names for `dev.json`: all of them, or only the first `FIRST_NAMES` of each
 * if they do not fit into one environment variable.
 */
function listedNames({ streams, caches }: DevelopmentState): object {
  const bytes = new TextEncoder().encode(JSON.stringify([streams, caches])).length;
  const count = bytes > MAX_NAMES_BYTES ? FIRST_NAMES : Infinity;
  return { streams: streams.slice(0, count), caches: caches.slice(0, count) };
}

/**
 * Settings that let local web pages connect without TLS, and the broker run without UDP, unless
 * `env` may conflict with them.
 */
export function listenerSettings(env: Readonly<Record<string, string>>): Record<string, string> {
  const mayConflict = env["FELIX_TLS_CLIENT_CA"] || env["FELIX_TCP_LISTENER"] === "off" ||
    env["FELIX_TLS_CIPHER_SUITES"] || env["FELIX_BROKER_CONFIG"] || existsSync(DEFAULT_CONFIG);
  return mayConflict ? {} : {
    FELIX_QUIC_LISTENER: env["FELIX_QUIC_LISTENER"] || "auto",
    FELIX_WEB_ORIGINS: env["FELIX_WEB_ORIGINS"] || LOOPBACK_ORIGINS,
    FELIX_WEB_PLAINTEXT: env["FELIX_WEB_PLAINTEXT"] || "true",
  };
}

/** Directories of configuration files outside the state directory. */
export function configDirectories(settings: Readonly<Record<string, string>>): string[] {
  const paths = [settings["FELIX_BROKER_CONFIG"] || DEFAULT_CONFIG];
  return paths.map((path) => dirname(resolve(path)));
}
