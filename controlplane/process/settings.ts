// Reads an instance's settings: the environment first, then the file FELIX_CONTROLPLANE_CONFIG,
// then defaults. An invalid value fails startup with its name; there is no silent fallback.

import {
  ConfigError,
  formatAddress,
  readSettingsFile,
  resolveSettings,
  settingsIn,
  SettingsTable,
  valuesOf,
} from "@felix/service";
import type { Values } from "@felix/service";
import { TABLE } from "./settings_table.ts";

/** An instance's settings, except those of Raft. */
export type ControlPlaneSettings = Values<typeof TABLE>;

/** Every setting, in the order of the documentation. */
export const SETTINGS: SettingsTable = new SettingsTable(settingsIn(TABLE));

/** Reads and checks the settings; `readFile` returns `null` if absent. @throws {ConfigError} */
export function readSettings(
  read: (variable: string) => string | undefined,
  readFile: (path: string) => string | null,
): ControlPlaneSettings {
  const path = read("FELIX_CONTROLPLANE_CONFIG") ?? "";
  const sources = path === ""
    ? { read }
    : { read, file: readSettingsFile(SETTINGS, path, "FELIX_CONTROLPLANE_CONFIG", readFile) };
  const settings = valuesOf(TABLE, resolveSettings(SETTINGS.all, sources));
  const { bootstrapToken, bootstrapTokenFile: secretFile } = settings;
  const isInFile = bootstrapToken === null && secretFile !== null;
  const whole = isInFile
    ? { ...settings, bootstrapToken: secretIn(secretFile, readFile) }
    : settings;
  checkTogether(whole);
  checkEncrypted(whole);
  return whole;
}

/** Variables of upstream's control plane that have no effect in this one. */
const INEFFECTIVE = /^FELIX_CONTROLPLANE_(POSTGRES_|CHANGES?_|STORAGE_BACKEND$)/;

/** The control plane variables in `env` that have no effect in this implementation. */
export function ineffectiveVariables(env: Readonly<Record<string, string>>): string[] {
  return Object.keys(env).filter((name) => env[name] !== "" && INEFFECTIVE.test(name)).sort();
}

/**
 * Refuses to create an empty store if the operator expects metadata from PostgreSQL. `hasStore` is
 * whether this member has run before. @throws {ConfigError} `conflict`
 */
export function checkBackend(read: (name: string) => string | undefined, hasStore: boolean): void {
  const backend = "FELIX_CONTROLPLANE_STORAGE_BACKEND";
  const url = "FELIX_CONTROLPLANE_POSTGRES_URL";
  const chosen = read(backend)?.trim() || (read(url) ? "postgres" : "");
  if (hasStore || !/^postgres/i.test(chosen)) return;
  throw new ConfigError(
    "conflict",
    "this control plane cannot use PostgreSQL, and would start without the metadata stored " +
      `there: unset ${backend} and ${url} to use the built-in store`,
  );
}

function secretIn(path: string, readFile: (path: string) => string | null): string {
  let secret: string | null;
  try {
    secret = readFile(path);
  } catch (error) {
    throw new ConfigError("bad_file", `${path} cannot be read: ${error}`, { cause: error });
  }
  if (secret === null) throw new ConfigError("bad_file", `there is no file ${path}`);
  if (secret.trim() === "") throw new ConfigError("bad_file", `${path} is empty`);
  return secret.trim();
}

function checkTogether(settings: ControlPlaneSettings): void {
  const refuse = (why: string): never => {
    throw new ConfigError("conflict", why);
  };
  const { heartbeatIntervalMs, expiryTimeoutMs, regrantMarginMs } = settings;
  if (expiryTimeoutMs <= heartbeatIntervalMs) {
    refuse("FELIX_NODE_EXPIRY_TIMEOUT_MS has to be more than the heartbeat interval");
  }
  if (regrantMarginMs !== null && regrantMarginMs < expiryTimeoutMs / 4) {
    refuse("FELIX_NODE_REGRANT_MARGIN_MS has to be a quarter of the expiry timeout or more");
  }
  if (settings.defaultReplicationFactor > 9) refuse("FELIX_DEFAULT_REPLICATION_FACTOR is 1 to 9");
  if ((settings.tlsCert === null) !== (settings.tlsKey === null)) {
    refuse("FELIX_CONTROLPLANE_TLS_CERT and FELIX_CONTROLPLANE_TLS_KEY must be set together");
  }
  if (settings.bootstrapToken === null && settings.bootstrapTokenPrevious !== null) {
    refuse("FELIX_BOOTSTRAP_TOKEN_PREVIOUS needs FELIX_BOOTSTRAP_TOKEN");
  }
  if (settings.bootstrapEnabled && settings.bootstrapToken === null) {
    refuse("FELIX_BOOTSTRAP_ENABLED needs FELIX_BOOTSTRAP_TOKEN");
  }
  const { bootstrapTlsCert, bootstrapTlsKey, bootstrapTlsClientCa } = settings;
  const ofTls = [bootstrapTlsCert, bootstrapTlsKey, bootstrapTlsClientCa];
  if (new Set(ofTls.map((path) => path === null)).size > 1) {
    refuse("FELIX_BOOTSTRAP_TLS_CERT, _KEY and _CLIENT_CA must be set together");
  }
  if (
    settings.bootstrapDevTokens &&
    !(settings.bootstrapEnabled && isLoopback(settings.bootstrapBind))
  ) {
    refuse("FELIX_BOOTSTRAP_DEV_TOKENS needs the bootstrap listener on a loopback address");
  }
}

/** Refuses a listener that would take secrets from other machines in plain HTTP unasked. */
function checkEncrypted(settings: ControlPlaneSettings): void {
  if (settings.plaintext) return;
  const refuse = (name: string, address: Address, certificates: string): never => {
    throw new ConfigError(
      "conflict",
      `${name} is ${formatAddress(address)}, where secrets would travel unencrypted: ` +
        `set ${certificates}, or use a loopback address, or set ` +
        "FELIX_CONTROLPLANE_PLAINTEXT=true if the network encrypts the traffic",
    );
  };
  const { bind, tlsCert, bootstrapEnabled, bootstrapBind, bootstrapTlsCert } = settings;
  if (tlsCert === null && !isLoopback(bind)) {
    refuse("FELIX_CONTROLPLANE_BIND", bind, "FELIX_CONTROLPLANE_TLS_CERT and _KEY");
  }
  if (bootstrapEnabled && bootstrapTlsCert === null && !isLoopback(bootstrapBind)) {
    const certificates = "FELIX_BOOTSTRAP_TLS_CERT, _KEY and _CLIENT_CA";
    refuse("FELIX_BOOTSTRAP_BIND_ADDR", bootstrapBind, certificates);
  }
}

type Address = ControlPlaneSettings["bind"];

function isLoopback({ hostname }: Address): boolean {
  return hostname === "::1" || hostname.startsWith("127.");
}
