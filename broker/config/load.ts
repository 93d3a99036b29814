// Builds validated `BrokerSettings` from the command line, environment and file. Binds, opens and
// starts nothing; the caller supplies file access.

import {
  readSettingsFile,
  resolveSettings,
  TEST_ONLY_NAMES,
  unknownVariables,
  valuesOf,
} from "@felix/service";
import type { ResolvedSettings, UnknownVariable } from "@felix/service";
import { defaultBudget } from "../memory/budgets.ts";
import { parseArguments } from "./arguments.ts";
import type { Mode } from "./arguments.ts";
import { checkCombinations, combinationWarnings } from "./combinations.ts";
import type { BrokerSettings } from "./settings.ts";
import { SETTINGS } from "./table.ts";
import { CLUSTER_SETTINGS, INTERNAL_SETTINGS } from "./table_cluster.ts";
import { KAFKA_SETTINGS } from "./table_kafka.ts";
import { IDENTITY_SETTINGS, LIFECYCLE_SETTINGS, LISTENER_SETTINGS } from "./table_process.ts";
import { QUOTA_SETTINGS } from "./table_quotas.ts";
import { GROUP_SETTINGS, STORAGE_SETTINGS } from "./table_storage.ts";
import { DELIVERY_SETTINGS, LIMIT_SETTINGS, PUBLISH_SETTINGS } from "./table_traffic.ts";

/** The config file that is read by default, if it exists. */
export const DEFAULT_CONFIG_PATH = "/usr/local/felix/config.yml";

/** Obsolete file keys, accepted with a warning. */
const DEPRECATED_KEYS = ["cache_conn_recv_window", "cache_stream_recv_window"];

export interface LoadInput {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The text of a file, or `null` if there is none; other failures are thrown. */
  readFile(path: string): string | null;
}

/** Validated settings and their diagnostics. */
export interface LoadedConfig {
  readonly mode: Mode;
  readonly settings: BrokerSettings;
  /** Every setting with its source. */
  readonly resolved: ResolvedSettings;
  /** The file that was read; `null`: none. */
  readonly configPath: string | null;
  /** `FELIX_*` environment variables that match no setting. */
  readonly unknown: readonly UnknownVariable[];
  /** Warnings about the settings, other than unknown, ignored or unsupported ones. */
  readonly warnings: readonly string[];
  /** Settings that are set but ignored, because the Deno runtime has no such option. */
  readonly notApplied: readonly string[];
  /** Settings that are set and whose feature is not in this build. */
  readonly absent: readonly string[];
}

/** The loaded settings, or a request to print the help or version. */
export type LoadOutcome = LoadedConfig | { readonly mode: "help" | "version" };

/** Loads and validates the settings. @throws {ConfigError} for the first problem found */
export function loadConfig({ args, env, readFile }: LoadInput): LoadOutcome {
  const { mode, configPath: flag, sets } = parseArguments(args);
  if (mode === "help" || mode === "version") return { mode };
  const named = flag ?? (env["FELIX_BROKER_CONFIG"] || null);
  const source = flag === null ? "FELIX_BROKER_CONFIG" : "--config";
  const path = named ?? DEFAULT_CONFIG_PATH;
  const file = readSettingsFile(SETTINGS, path, named === null ? null : source, readFile);
  const resolved = resolveSettings(SETTINGS.all, { flags: sets, read: (name) => env[name], file });
  checkCombinations(resolved);
  const warnings = combinationWarnings(resolved);
  for (const { setting: { key } } of file.values.values()) {
    if (DEPRECATED_KEYS.includes(key!)) warnings.push(`${path}: ${key} is obsolete; remove it`);
  }
  for (const name of TEST_ONLY_NAMES) {
    if ((env[name] ?? "") !== "") warnings.push(`${name} is set, which only tests should do`);
  }
  return {
    mode,
    settings: toBrokerSettings(resolved, (name) => env[name] || null),
    resolved,
    configPath: file.path,
    unknown: unknownVariables(env),
    warnings,
    notApplied: [...withoutEffect(resolved, "accepted"), ...ignoredByEngine(resolved)],
    absent: withoutEffect(resolved, "absent"),
  };
}

/** The settings of a process without any configuration. */
export function defaultSettings(): BrokerSettings {
  const file = readSettingsFile(SETTINGS, DEFAULT_CONFIG_PATH, null, () => null);
  const sources = { flags: parseArguments([]).sets, read: () => undefined, file };
  return toBrokerSettings(resolveSettings(SETTINGS.all, sources), () => null);
}

function withoutEffect(resolved: ResolvedSettings, effect: "accepted" | "absent"): string[] {
  return [...resolved.all.values()]
    .filter(({ setting, source }) => setting.effect === effect && source !== "default")
    .map(({ setting }) => setting.name);
}

/**
 * Names of the receive-window settings that are set but have no effect, because only the native
 * QUIC engine is in use and its windows are fixed.
 */
function ignoredByEngine(resolved: ResolvedSettings): string[] {
  if (resolved.textOrNull("FELIX_QUIC_ENGINE") === "quiche") return [];
  if (resolved.textOrNull("FELIX_TCP_LISTENER") !== "off") return [];
  const { pubConnRecvWindow, pubStreamRecvWindow } = PUBLISH_SETTINGS;
  return [pubConnRecvWindow.name, pubStreamRecvWindow.name].filter((name) => resolved.isSet(name));
}

/** The memory budgets that have their default size, as they do in a printed configuration. */
function sharedBudgets(resolved: ResolvedSettings): NonNullable<BrokerSettings["sharedBudgets"]> {
  const budgets = [
    ["jobs", GROUP_SETTINGS.jobMemoryBytes],
    ["keys", DELIVERY_SETTINGS.keyMemoryBytes],
    ["caches", DELIVERY_SETTINGS.cacheMemoryBytes],
    ["streams", DELIVERY_SETTINGS.streamMemoryBytes],
  ] as const;
  return budgets.filter(([budget, { name }]) =>
    resolved.number(name) === defaultBudget(budget, resolved)
  ).map(([budget]) => budget);
}

/** Builds the typed settings object. `ofTests` reads a test-only environment variable. */
function toBrokerSettings(
  resolved: ResolvedSettings,
  ofTests: (variable: string) => string | null,
): BrokerSettings {
  const { tls: { cert, key, ca }, leasePolicy, transport, ...internal } = valuesOf(
    INTERNAL_SETTINGS,
    resolved,
  );
  const { fsyncMode, ...storage } = valuesOf(STORAGE_SETTINGS, resolved);
  return {
    ...valuesOf(LISTENER_SETTINGS, resolved),
    ...valuesOf(IDENTITY_SETTINGS, resolved),
    ...valuesOf(CLUSTER_SETTINGS, resolved),
    ...storage,
    ...fsyncMode === "shared" ? { fsyncMode: "on_commit", sharesFsync: true } : { fsyncMode },
    ...valuesOf(GROUP_SETTINGS, resolved),
    ...valuesOf(PUBLISH_SETTINGS, resolved),
    ...valuesOf(LIMIT_SETTINGS, resolved),
    ...valuesOf(QUOTA_SETTINGS, resolved),
    ...valuesOf(DELIVERY_SETTINGS, resolved),
    ...valuesOf(LIFECYCLE_SETTINGS, resolved),
    sharedBudgets: sharedBudgets(resolved),
    kafka: valuesOf(KAFKA_SETTINGS, resolved),
    internalTransport: transport,
    internal: {
      ...internal,
      tls: cert === null || key === null || ca === null ? null : { cert, key, ca },
      isLeaseStrict: leasePolicy === "strict",
      partitionFile: ofTests("FELIX_PEER_PARTITION_FILE"),
      dialBind: ofTests("FELIX_INTERNAL_DIAL_BIND"),
    },
    storageFaultFile: ofTests("FELIX_STORAGE_FAULT_FILE"),
  };
}
