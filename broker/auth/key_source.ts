// Sources of a tenant's keys: one file for all tenants, or a URL per tenant. Both return the same
// `KeySet` object until its keys change, so caches can compare sets by identity.

import { reasonOf } from "@felix/service";
import type { Logger } from "@felix/service";
import { AuthRefused } from "./grants.ts";
import { KeySetError, parseKeySet } from "./key_set.ts";
import type { KeySet } from "./key_set.ts";
import type { AuthMetrics } from "../metrics/counters.ts";

export interface AuthClock {
  /** Milliseconds since the epoch. */
  wallMs(): number;
  /** Milliseconds since an arbitrary origin. */
  monotonicMs(): number;
}

export interface KeySource {
  /** Returns the tenant's cached keys, or `null` if the caller has to call `load`. */
  current(tenant: string): KeySet | null;
  /**
   * Loads the tenant's keys.
   * @throws {AuthRefused} `keys_unavailable`, `no_usable_keys`, `unknown_tenant`
   */
  load(tenant: string): Promise<KeySet>;
  /**
   * Fetches newer keys after a token named one that is not in `known`. Resolves with `known` itself
   * if nothing changed or the last fetch was too recent.
   */
  refresh(tenant: string, known: KeySet): Promise<KeySet>;
}

/** File access, injected for tests. */
export interface KeyFile {
  /** A value that changes when the file does; `null` if the file is missing. */
  version(path: string): string | null;
  read(path: string): string;
}

const CHECK_FILE_MS = 1000;

/** Keys of every tenant from one file, read again when it changes. */
export class FileKeySource implements KeySource {
  readonly #options: FileKeySourceOptions;
  #keys: KeySet | null = null;
  #version: string | null = null;
  #checkedMs = -Infinity;
  #loading: Promise<KeySet> | null = null;

  constructor(options: FileKeySourceOptions) {
    this.#options = options;
  }

  current(_tenant: string): KeySet | null {
    const { clock, file, path } = this.#options;
    const now = clock.monotonicMs();
    if (now - this.#checkedMs < CHECK_FILE_MS) return this.#keys;
    this.#checkedMs = now;
    // While the file is missing or half written, the previous keys stay in use.
    const version = file.version(path);
    return version === null || version === this.#version ? this.#keys : null;
  }

  load(_tenant: string): Promise<KeySet> {
    this.#loading ??= this.#read().finally(() => this.#loading = null);
    return this.#loading;
  }

  refresh(tenant: string, _known: KeySet): Promise<KeySet> {
    const current = this.current(tenant);
    return current === null ? this.load(tenant) : Promise.resolve(current);
  }

  async #read(): Promise<KeySet> {
    const { file, path, log, metrics } = this.#options;
    try {
      const version = file.version(path);
      const keys = await parseKeySet(file.read(path));
      this.#version = version;
      metrics.keySetLoads++;
      metrics.malformedKeys += keys.malformed;
      if (keys.keys.length === 0) throw new KeySetError("it has no usable key");
      if (keys.fingerprint !== this.#keys?.fingerprint) {
        this.#keys = keys;
        log.info("token keys loaded", { keys: keys.keys.length, skipped: keys.malformed });
      }
      return this.#keys!;
    } catch (error) {
      metrics.keySetFailures++;
      log.warn("token keys could not be loaded", { path, error: reasonOf(error) });
      if (this.#keys !== null) return this.#keys;
      const reason = error instanceof KeySetError ? "no_usable_keys" : "keys_unavailable";
      throw new AuthRefused(reason, "the key file cannot be used", { cause: error });
    }
  }
}

export interface FileKeySourceOptions {
  readonly path: string;
  readonly file: KeyFile;
  readonly clock: AuthClock;
  readonly log: Logger;
  readonly metrics: AuthMetrics;
}
