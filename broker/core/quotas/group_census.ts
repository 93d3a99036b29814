// The consumer groups that count towards quotas, and who created them (spec/semantics.md §10.2).
// Pure. Rule: a group counts while it has state, and for a minute after a request for it, because
// a group that only polls an empty stream has none.

import { Tally } from "./tally.ts";

/** How long a group without state counts after its last request. */
export const GROUP_LINGER_MS = 60_000;

interface Entry {
  readonly tenant: string;
  /**
   * The principal that created the group; `null` if the group was loaded from storage, which does
   * not record it.
   */
  readonly creator: string | null;
  usedMs: number;
}

/** Groups by an id that is unique across tenants. Times are monotonic milliseconds. */
export class GroupCensus {
  readonly tenants: Tally = new Tally();
  readonly creators: Tally = new Tally();
  readonly #entries = new Map<string, Entry>();

  /** Notes a request for a group; returns whether the group is counted. */
  use(id: string, nowMs: number): boolean {
    const entry = this.#entries.get(id);
    if (entry !== undefined) entry.usedMs = nowMs;
    return entry !== undefined;
  }

  /** Starts counting a group, unless it is counted already. */
  add(id: string, tenant: string, creator: string | null, nowMs: number): void {
    if (this.#entries.has(id)) return;
    const entry = { tenant, creator, usedMs: nowMs };
    this.#entries.set(id, entry);
    this.#count(entry, 1);
  }

  /**
   * Notes that a group was deleted on one shard. From now on it counts against the quota only while
   * some shard stores state for it.
   */
  deleted(id: string): void {
    this.use(id, -Infinity);
  }

  /** Updates the group counts from `stored`, the tenant of each stored group by group id. */
  reconcile(stored: ReadonlyMap<string, string>, nowMs: number): void {
    for (const [id, entry] of this.#entries) {
      if (stored.has(id) || nowMs - entry.usedMs < GROUP_LINGER_MS) continue;
      this.#entries.delete(id);
      this.#count(entry, -1);
    }
    for (const [id, tenant] of stored) this.add(id, tenant, null, -Infinity);
  }

  #count({ tenant, creator }: Entry, amount: number): void {
    this.tenants.add(tenant, amount);
    if (creator !== null) this.creators.add(creator, amount);
  }
}
