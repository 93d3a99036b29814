// Reads and validates every file that the settings name, before anything is bound. `--check` and
// `--print-config` run exactly this; a normal start continues with the result.

import { ConfigError, readFileOrNull, readPem } from "@felix/service";
import type { KeyPair } from "@felix/service";
import type { CatalogFile } from "../catalog/catalog_file.ts";
import { parseKeySet } from "../auth/key_set.ts";
import type { KeySourceConfig } from "../auth/token_verifier.ts";
import type { BrokerSettings } from "../config/settings.ts";
import { parseCredentialSecret } from "../cluster/control_plane/exchanged_credential.ts";
import { claimsOf } from "../cluster/control_plane/node_credential.ts";
import { readPeerFiles, readTlsFiles } from "./certificates.ts";
import type { PeerIdentity } from "./certificates.ts";
import { replaceSecret } from "./files.ts";

export interface Prepared {
  /** The configured certificate and key; `null` if the broker must generate them. */
  readonly tls: KeyPair | null;
  /** CA of client certificates, in PEM; absent or `null`: none are required. */
  readonly clientCa?: string | null;
  /** The peer TLS identity; `null` disables the peer listener. */
  readonly peerTls: PeerIdentity | null;
  readonly keySource: KeySourceConfig;
  /** Additional CAs for fetching keys, in PEM; `null` if none. */
  readonly keyServerCa: string | null;
  /** The catalog; `null`: none is configured. */
  readonly catalog: CatalogFile | null;
}

/**
 * Reads and validates the configured files. `isStart` is set for a real start, as opposed to a
 * check. @throws {ConfigError} `bad_file`
 */
export async function prepare(settings: BrokerSettings, isStart = false): Promise<Prepared> {
  const tls = readTlsFiles(settings);
  if (settings.devInfo !== null) parseDevInfo(settings.devInfo);
  await checkNodeToken(settings, isStart);
  const { nodeId, internal, tlsClientCa } = settings;
  return {
    tls,
    clientCa: tlsClientCa === null ? null : readPem("FELIX_TLS_CLIENT_CA", tlsClientCa),
    peerTls: nodeId === null || internal.tls === null ? null : readPeerFiles(nodeId, internal.tls),
    keySource: await keySourceOf(settings),
    keyServerCa: settings.controlplaneCa === null
      ? null
      : readPem("FELIX_CONTROLPLANE_CA", settings.controlplaneCa),
    catalog: settings.catalogFile === null ? null : await checkedCatalog(settings),
  };
}

/**
 * Checks that the node token can be renewed. Otherwise the broker would drop out of its cluster a
 * few minutes after starting.
 */
async function checkNodeToken(settings: BrokerSettings, isStart: boolean): Promise<void> {
  const { nodeId, nodeToken, nodeTokenFile, nodeRefreshTokenFile: refreshFile } = settings;
  if (nodeId === null) return;
  const path = settings.nodeCredentialsFile;
  if (path !== null) {
    parseCredentialSecret(path, readText("FELIX_NODE_CREDENTIALS_FILE", path));
    return;
  }
  if (refreshFile === null) {
    if (nodeTokenFile !== null || claimsOf(nodeToken!).expiresMs === Infinity) return;
    throw new ConfigError(
      "missing",
      "FELIX_NODE_TOKEN expires: set FELIX_NODE_REFRESH_TOKEN_FILE, or FELIX_NODE_TOKEN_FILE and " +
        "replace the file in time",
    );
  }
  const name = "FELIX_NODE_REFRESH_TOKEN_FILE";
  const text = readText(name, refreshFile);
  if (text.trim() === "") throw new ConfigError("bad_file", `${name}: ${refreshFile} is empty`);
  // `--check` and `--print-config` stop here without rewriting the refresh token file, which a
  // running broker may be using.
  if (!isStart) return;
  try {
    await replaceSecret(refreshFile, text);
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new ConfigError(
      "bad_file",
      `${name}: ${refreshFile} cannot be replaced, and each token in it is single-use: ` +
        why,
      { cause },
    );
  }
}

/** Reads the catalog, and fails at startup if a durable stream has no storage directory. */
async function checkedCatalog(
  { catalogFile, durableStorageDir, kafka }: BrokerSettings,
): Promise<CatalogFile> {
  const file = await readCatalog(catalogFile!, durableStorageDir !== null);
  const durable = file.streams.find((stream) => stream.durable);
  if (durable !== undefined && durableStorageDir === null) {
    const name = `${durable.tenant}/${durable.namespace}/${durable.stream}`;
    throw new ConfigError(
      "conflict",
      `FELIX_CATALOG_FILE: ${catalogFile}: stream ${name} is durable and ` +
        "FELIX_DURABLE_STORAGE_DIR is not set",
    );
  }
  return kafka.listen === null ? file : { ...file, enablesKafka: true };
}

/** The catalog in `path`, for a broker with or without storage. @throws {ConfigError} `bad_file` */
export async function readCatalog(path: string, hasStorage: boolean): Promise<CatalogFile> {
  // Imported lazily: the parser's library takes 7 MiB.
  const { parseCatalog } = await import("../catalog/parse_catalog.ts");
  const text = readText("FELIX_CATALOG_FILE", path);
  try {
    return parseCatalog(text, hasStorage);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConfigError("bad_file", `FELIX_CATALOG_FILE: ${path}: ${reason}`, { cause: error });
  }
}

/** Parses `FELIX_DEV_INFO`. @throws {ConfigError} `bad_value` */
export function parseDevInfo(text: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null && !Array.isArray(value)) {
      return value as Record<string, unknown>;
    }
  } catch {
    // Invalid JSON is reported below.
  }
  throw new ConfigError("bad_value", "FELIX_DEV_INFO: must be a JSON object");
}

async function keySourceOf(settings: BrokerSettings): Promise<KeySourceConfig> {
  const staleMaxSeconds = settings.jwksStaleMaxSeconds;
  const { jwksFile, jwksUrl, controlplaneUrl } = settings;
  if (jwksFile !== null) {
    await checkKeyFile(jwksFile);
    return { kind: "file", path: jwksFile };
  }
  if (jwksUrl !== null) return { kind: "url", url: jwksUrl, staleMaxSeconds };
  if (controlplaneUrl !== null) {
    return { kind: "controlplane", url: controlplaneUrl.split(",")[0]!, staleMaxSeconds };
  }
  throw new ConfigError("missing", "FELIX_CONTROLPLANE_URL must be set for auth");
}

async function checkKeyFile(path: string): Promise<void> {
  const text = readText("FELIX_JWKS_FILE", path);
  let usable: number;
  try {
    usable = (await parseKeySet(text)).keys.length;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConfigError("bad_file", `FELIX_JWKS_FILE: ${path}: ${reason}`, { cause: error });
  }
  if (usable === 0) {
    throw new ConfigError("bad_file", `FELIX_JWKS_FILE: ${path} holds no usable Ed25519 key`);
  }
}

function readText(variable: string, path: string): string {
  let text: string | null;
  try {
    text = readFileOrNull(path);
  } catch (error) {
    throw new ConfigError("bad_file", `${variable}: ${path} cannot be read`, { cause: error });
  }
  if (text === null) throw new ConfigError("bad_file", `${variable}: there is no file ${path}`);
  return text;
}
