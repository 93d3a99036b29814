// A development broker's state directory: certificates, signing key and key set, catalog and token.
// Secrets have mode 0600. Valid existing files are reused, so that clients of an earlier run keep
// working.

import { readText } from "@felix/service";
import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import type { DevelopmentCertificates } from "@felix/transport/certificates";
import { existsSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "@std/path";
import { stringify } from "yaml";
import { CatalogError } from "../catalog/catalog_file.ts";
import { catalogOf, parseCatalog, readYaml } from "../catalog/parse_catalog.ts";
import type { CatalogFile } from "../catalog/catalog_file.ts";
import { ensureDevelopmentKey, signDevelopmentToken, writeWhole } from "./development_token.ts";

export const TENANT = "t1";
export const NAMESPACE = "default";
const PRINCIPAL = "p:dev";
const CATALOG = "catalog.yml";
/** Holds the fsync mode of a state directory; those of earlier releases have none. */
const FSYNC_MODE = "fsync_mode";
/** The tokens in a state directory last as long as its certificate. Each start renews them. */
export const TOKEN_TTL_SECONDS = 90 * 24 * 3600;

export function builtInCatalog(durable: boolean) {
  return {
    streams: [{ name: "events", shards: 1, durable }, { name: "wide", shards: 8, durable }],
    caches: [{ name: "sessions", shards: 1 }, { name: "wide", shards: 8 }],
  };
}

/** The built-in catalog as a document; with `memory`, no stream is durable. */
function builtIn(memory: boolean) {
  const namespaces = [{ name: NAMESPACE, ...builtInCatalog(!memory) }];
  return { tenants: [{ id: TENANT, namespaces }] };
}

/** Files of a state directory, absolute paths. */
export interface DevelopmentState {
  readonly directory: string;
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly jwksFile: string;
  readonly catalogFile: string;
  readonly tokenFile: string;
  /** Directory of durable streams; `null` if they are in memory. */
  readonly dataDirectory: string | null;
  /** The file that a serving broker writes. */
  readonly devFile: string;
  /** Streams of tenant `t1`, namespace `default`. */
  readonly streams: readonly string[];
  /** Caches of tenant `t1`, namespace `default`. */
  readonly caches: readonly string[];
}

/** The development token's permissions on all resources of `tenant`. */
export function developmentPermissions(tenant: string): string[] {
  const streams = ["stream.publish", "stream.subscribe", "stream.manage"];
  const groups = ["group.consume", "group.manage"];
  return [
    ...streams.map((action) => `${action}:stream:${tenant}/*/*`),
    ...["cache.read", "cache.write"].map((action) => `${action}:cache:${tenant}/*/*`),
    ...groups.map((action) => `${action}:group:${tenant}/*/*/*`),
    "node.view:cluster:*",
    "rbac.policy.manage:cluster:*",
  ];
}

/** Creates a state directory. It is git-ignored unless it existed and may hold the user's files. */
export async function makeStateDirectory(directory: string): Promise<void> {
  const isOurs = !existsSync(directory) || basename(resolve(directory)) === ".felix";
  await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
  const ignore = join(directory, ".gitignore");
  if (isOurs && !existsSync(ignore)) await Deno.writeTextFile(ignore, "*\n");
  const isNew = !["data", "cluster", FSYNC_MODE].some((name) => existsSync(join(directory, name)));
  if (isNew) await Deno.writeTextFile(join(directory, FSYNC_MODE), "shared\n");
}

/** The fsync mode of a state directory; `undefined` if it names none. */
export function fsyncModeOf(directory: string): string | undefined {
  const path = join(directory, FSYNC_MODE);
  return existsSync(path) ? readFileSync(path, "utf8").trim() : undefined;
}

type CertificateFiles = Pick<DevelopmentCertificates, "caFile" | "certFile" | "keyFile">;

/**
 * Creates or completes the state directory. `extraCatalog` is a catalog file to add, `certify`
 * writes the certificates, and `created` holds the entries added through the admin API.
 * @throws {CatalogError} if `extraCatalog` is unusable
 */
export async function prepareState(
  directory: string,
  extraCatalog: string | null,
  memory: boolean,
  certify: (directory: string) => Promise<CertificateFiles> = ensureDevelopmentCertificates,
  created: Named = {},
): Promise<DevelopmentState> {
  const root = resolve(directory);
  await makeStateDirectory(root);
  const file = await writeCatalog(root, extraCatalog, memory, created);
  const certificates = await certify(root);
  const key = await ensureDevelopmentKey(root);
  const tokenFile = join(root, "token");
  const token = await signDevelopmentToken(key, {
    tenant: TENANT,
    principal: PRINCIPAL,
    permissions: developmentPermissions(TENANT),
    ttlSeconds: TOKEN_TTL_SECONDS,
  });
  await writeWhole(tokenFile, `${token}\n`, 0o600);
  const here = (definition: { tenant: string; namespace: string }): boolean =>
    definition.tenant === TENANT && definition.namespace === NAMESPACE;
  return {
    directory: root,
    caFile: certificates.caFile,
    certFile: certificates.certFile,
    keyFile: certificates.keyFile,
    jwksFile: key.jwksFile,
    catalogFile: join(root, CATALOG),
    tokenFile,
    dataDirectory: memory ? null : join(root, "data"),
    devFile: join(root, "dev.json"),
    streams: file.streams.filter(here).map((definition) => definition.stream),
    caches: file.caches.filter(here).map((definition) => definition.cache),
  };
}

/**
 * Writes the catalog file of a state directory, merging the built-in one, `created` and `extra`.
 * @throws {CatalogError} if `extra` is unusable
 */
export async function writeCatalog(
  directory: string,
  extra: string | null,
  memory: boolean,
  created: Named = {},
): Promise<CatalogFile> {
  const text = mergedCatalog(extra, merge(builtIn(memory), created));
  const file = parseCatalog(text, !memory);
  await writeWhole(join(resolve(directory), CATALOG), text, 0o644);
  return file;
}

/** The built-in catalog with a parsed document added; touches no file. @throws {CatalogError} */
export function developmentCatalog(extra: object, memory: boolean): CatalogFile {
  return catalogOf(merge(builtIn(memory), extra as Named), !memory);
}

/** The text of `base` with another catalog's tenants, namespaces, streams and caches added. */
function mergedCatalog(extra: string | null, base: Named): string {
  let merged = base;
  if (extra !== null) {
    const text = readExtra(extra);
    try {
      parseCatalog(text);
      merged = merge(base, readYaml(text) as Named ?? {});
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new CatalogError(`--catalog ${extra}: ${reason}`, { cause: error });
    }
  }
  return stringify(merged);
}

function readExtra(path: string): string {
  try {
    return readText(path);
  } catch (error) {
    throw new CatalogError(`--catalog ${path}: cannot be read`, { cause: error });
  }
}

type Named = Record<string, unknown>;

/** Merges documents, matching list entries by name recursively; `extra` wins on conflicts. */
function merge(base: Named, extra: Named): Named {
  const merged: Named = { ...base, ...extra };
  for (const [key, value] of Object.entries(base)) {
    if (!Array.isArray(value)) continue;
    const added = extra[key];
    merged[key] = Array.isArray(added) ? mergeLists(value, added) : value;
  }
  return merged;
}

function mergeLists(base: readonly Named[], extra: readonly Named[]): Named[] {
  const merged = new Map(base.map((entry) => [nameOf(entry), entry]));
  for (const entry of extra) {
    const known = merged.get(nameOf(entry));
    merged.set(nameOf(entry), known === undefined ? entry : merge(known, entry));
  }
  return [...merged.values()];
}

function nameOf(entry: Named): string {
  return String(entry["id"] ?? entry["name"]);
}
