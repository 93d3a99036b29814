// What a broker remembers of its cluster for a start while the control plane is down: the map, and
// the keys that verify tokens. Rule: it is a convenience: what cannot be read was never there, and
// what cannot be written is remembered while the broker runs.

import type { SavedMap } from "./cluster_map.ts";

/** An answer with keys, and when it came, in milliseconds since 1970. */
interface SavedKeys {
  readonly text: string;
  readonly atMs: number;
}

/** Unchanged keys are written this often, so that their age is right after a restart. */
const REWRITE_KEYS_MS = 60_000;

interface Contents {
  readonly map: SavedMap | null;
  readonly keys: Readonly<Record<string, SavedKeys>>;
}

/** Where it is kept. Neither call throws. */
export interface MemoryFile {
  /** `null`: there is nothing yet. */
  read(): string | null;
  /** Replaces it in one step. */
  write(text: string): void;
}

/** The memory of one broker. */
export class ClusterMemory {
  /** The map as it was last remembered. */
  readonly map: SavedMap | null;
  readonly #file: MemoryFile | null;
  readonly #keys: Map<string, SavedKeys>;
  #map: SavedMap | null;
  #keysWrittenMs = -Infinity;

  /** Reads what is there. `null`: it remembers only while it runs. */
  constructor(file: MemoryFile | null) {
    this.#file = file;
    const contents = parse(file?.read() ?? null);
    this.map = this.#map = contents.map;
    this.#keys = new Map(Object.entries(contents.keys));
  }

  /** Remembers the map. */
  keepMap(map: SavedMap): void {
    this.#map = map;
    this.#write();
  }

  /** Keys that were answered for `path`. */
  keysOf(path: string): SavedKeys | undefined {
    return this.#keys.get(path);
  }

  /** Remembers keys; changed ones are written at once. */
  keepKeys(path: string, keys: SavedKeys): void {
    const isNew = this.#keys.get(path)?.text !== keys.text;
    this.#keys.set(path, keys);
    if (!isNew && Math.abs(keys.atMs - this.#keysWrittenMs) < REWRITE_KEYS_MS) return;
    this.#keysWrittenMs = keys.atMs;
    this.#write();
  }

  #write(): void {
    if (this.#file === null) return;
    this.#file.write(JSON.stringify({ map: this.#map, keys: Object.fromEntries(this.#keys) }));
  }
}

/** A file that a crash cut off is no JSON. */
function parse(text: string | null): Contents {
  const nothing = { map: null, keys: {} };
  if (text === null) return nothing;
  try {
    return { ...nothing, ...JSON.parse(text) as Contents };
  } catch {
    return nothing;
  }
}
