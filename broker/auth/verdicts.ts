// An LRU cache of verified tokens, so that a client that sends one token on many streams costs one
// signature check (spec/wire.md §1.8). An entry (verdict) is valid until its token expires or the
// tenant's keys change. Bounded in entries and in token bytes.

import { hasExpired } from "./grants.ts";
import type { Grants } from "./grants.ts";
import type { KeySet } from "./key_set.ts";

interface Verdict {
  readonly grants: Grants;
  readonly keySet: KeySet;
  readonly size: number;
}

export class Verdicts {
  readonly #entries = new Map<string, Verdict>();
  #size = 0;

  constructor(readonly maxEntries: number, readonly maxSize: number) {}

  get count(): number {
    return this.#entries.size;
  }

  /** The cached grants of `token`, unless it has expired or was verified with other keys. */
  find(tenant: string, token: string, keySet: KeySet, nowSeconds: number): Grants | null {
    const key = keyOf(tenant, token);
    const verdict = this.#entries.get(key);
    if (verdict === undefined) return null;
    this.#entries.delete(key);
    if (hasExpired(verdict.grants, nowSeconds) || verdict.keySet !== keySet) {
      this.#size -= verdict.size;
      return null;
    }
    this.#entries.set(key, verdict);
    return verdict.grants;
  }

  add(tenant: string, token: string, keySet: KeySet, grants: Grants): void {
    const key = keyOf(tenant, token);
    this.#drop(key);
    this.#entries.set(key, { grants, keySet, size: key.length });
    this.#size += key.length;
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= this.maxEntries && this.#size <= this.maxSize) break;
      this.#drop(oldest);
    }
  }

  /** Drops the verdicts of expired tokens, which no client is likely to send again. */
  dropExpired(nowSeconds: number): void {
    for (const [key, { grants }] of this.#entries) {
      if (hasExpired(grants, nowSeconds)) this.#drop(key);
    }
  }

  #drop(key: string): void {
    this.#size -= this.#entries.get(key)?.size ?? 0;
    this.#entries.delete(key);
  }
}

/** The cache key of a tenant and token. It is unique, because a tenant id has no line break. */
function keyOf(tenant: string, token: string): string {
  return `${tenant}\n${token}`;
}
