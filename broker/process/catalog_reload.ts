// Applies the catalog file at startup and on SIGHUP, and logs the result. An invalid file leaves
// the catalog unchanged.

import type { Logger } from "@felix/service";
import type { ListedCatalog } from "../catalog/catalog.ts";
import type { CatalogFile } from "../catalog/catalog_file.ts";
import type { RefusedChange } from "../catalog/list_change.ts";
import type { BrokerSettings } from "../config/settings.ts";
import { readCatalog } from "./prepare.ts";

/** Applies `file` and returns the refused changes. `path` is `null` if it is not from a file. */
export async function applyCatalog(
  catalog: ListedCatalog,
  file: CatalogFile,
  path: string | null,
  log: Logger,
): Promise<readonly RefusedChange[]> {
  const { added, removed, refused } = await catalog.apply(file);
  for (const { name, error } of refused) {
    log.warn("catalog change refused", { name, error, code: "definition_refused" });
  }
  const warning = path === null ? null : emptyCatalog(path, file);
  if (warning !== null) log.warn(warning, { code: "empty_catalog" });
  log.info("catalog synced", {
    tenants: file.tenants.length,
    streams: catalog.streams.list().length,
    caches: catalog.caches.list().length,
    added: added.length,
    removed: removed.length,
    refused: refused.length,
  });
  return refused;
}

/** The warning for a catalog file without streams or caches; otherwise `null`. */
export function emptyCatalog(path: string, { streams, caches }: CatalogFile): string | null {
  if (streams.length + caches.length > 0) return null;
  return `${path} lists no stream and no cache: every request for one is not_found`;
}

/** Reads the catalog file again and applies it. Never rejects. */
export async function reloadCatalog(
  { catalogFile: path, durableStorageDir }: Pick<
    BrokerSettings,
    "catalogFile" | "durableStorageDir"
  >,
  catalog: ListedCatalog,
  log: Logger,
): Promise<void> {
  if (path === null) {
    log.warn("nothing to reload", { reason: "FELIX_CATALOG_FILE is not set" });
    return;
  }
  try {
    const file = await readCatalog(path, durableStorageDir !== null);
    const { length } = [...catalog.streams.list(), ...catalog.caches.list()];
    if (file.isBlank && length > 0) {
      const hint = "`tenants: []` in it removes every stream and cache";
      return log.error("the catalog file is empty; the catalog stays as it is", {
        path,
        code: "empty_catalog",
        hint,
      });
    }
    await applyCatalog(catalog, file, path, log);
  } catch (error) {
    log.error("catalog reload failed; the catalog stays as it is", { error, code: "bad_catalog" });
  }
}
