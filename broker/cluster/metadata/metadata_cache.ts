// Caches the cluster map and the token verification keys, so that a broker can start while the
// control plane is down. It is best effort: an unreadable file counts as empty, and after a failed
// write the data stays in memory.

import type { SavedMap } from "./cluster_map.ts";

/** The body of a JWKS response, and the Unix time in milliseconds at which it was fetched. */
interface SavedKeys {
  readonly text: string;
  readonly atMs: number;
}

/** Unchanged token keys are saved this often, so that their fetch time survives a restart. */
const REWRITE_KEYS_MS = 60_000;
/** Limits the writes for keys between two flushes, since a first start fetches every tenant's. */
const MAX_KEY_WRITES = 8;

interface Contents {
  readonly map: SavedMap | null;
  readonly keys: Readonly<Record<string, SavedKeys>>;
}

/** The cache's file. Neither method throws. */
export interface CacheFile {
  /** Returns the file's text, or `null` if there is no file yet. */
  read(): string | null;
  /** Replaces the file atomically. */
  write(text: string): void;
}

export class MetadataCache {
  /** The map that was in the file at startup. */
  readonly map: SavedMap | null;
  readonly #file: CacheFile | null;
  readonly #keys: Map<string, SavedKeys>;
  #map: SavedMap | null;
  #keysWrittenMs = -Infinity;
  /** Writes that keys have requested since the last flush. */
  #keyWrites = 0;

  /** Reads the file. With `null`, nothing is persisted. */
  constructor(file: CacheFile | null) {
    this.#file = file;
    const contents = parse(file?.read() ?? null);
    this.map = this.#map = contents.map;
    this.#keys = new Map(Object.entries(contents.keys));
  }

  saveMap(map: SavedMap): void {
    this.#map = map;
    this.#write();
  }

  keysOf(path: string): SavedKeys | undefined {
    return this.#keys.get(path);
  }

  /** Caches keys. Changed keys are written at once or, in a burst, by the next `flushKeys`. */
  saveKeys(path: string, keys: SavedKeys): void {
    const isNew = this.#keys.get(path)?.text !== keys.text;
    this.#keys.set(path, keys);
    if (!isNew && Math.abs(keys.atMs - this.#keysWrittenMs) < REWRITE_KEYS_MS) return;
    this.#keysWrittenMs = keys.atMs;
    if (++this.#keyWrites <= MAX_KEY_WRITES) this.#write();
  }

  /** Writes the keys that a burst has left unwritten. */
  flushKeys(): void {
    if (this.#keyWrites > MAX_KEY_WRITES) this.#write();
    this.#keyWrites = 0;
  }

  /** Drops the keys of all other paths; the next write removes them from the file. */
  retainKeys(paths: ReadonlySet<string>): void {
    for (const path of this.#keys.keys()) if (!paths.has(path)) this.#keys.delete(path);
  }

  #write(): void {
    if (this.#file === null) return;
    this.#file.write(JSON.stringify({ map: this.#map, keys: Object.fromEntries(this.#keys) }));
  }
}

/** A file that a crash truncated is not valid JSON, and counts as empty. */
function parse(text: string | null): Contents {
  const nothing = { map: null, keys: {} };
  if (text === null) return nothing;
  try {
    return { ...nothing, ...JSON.parse(text) as Contents };
  } catch {
    return nothing;
  }
}
