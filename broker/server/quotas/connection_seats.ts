// Counts one connection against the connection quotas (spec/semantics.md §10.2): once for each
// tenant and each principal that uses it, and for its last one until it closes.

import type { Refusal } from "../refusal.ts";
import type { ClientQuota } from "./client_quota.ts";

/**
 * Maximum principals that one connection is counted for. A gateway may authenticate any number over
 * time, so the oldest are released.
 */
export const MAX_PRINCIPALS = 1024;

export class ConnectionSeats {
  readonly #seats = {
    tenant: new Map<string, ClientQuota>(),
    principal: new Map<string, ClientQuota>(),
  };

  /** Counts the connection for a principal and its tenant, or returns why it cannot. */
  take(quota: ClientQuota): Refusal | null {
    const seats = this.#seats;
    const scopes = (["principal", "tenant"] as const)
      .filter((scope) => !seats[scope].has(quota.keys[scope]));
    const refusal = quota.take("maxConnections", scopes);
    if (refusal !== null) return refusal;
    for (const scope of scopes) seats[scope].set(quota.keys[scope], quota);
    if (seats.principal.size > MAX_PRINCIPALS) {
      const [key, oldest] = seats.principal.entries().next().value!;
      seats.principal.delete(key);
      oldest.release("maxConnections", ["principal"]);
    }
    return null;
  }

  /** Whether several principals share the connection. */
  get isShared(): boolean {
    return this.#seats.principal.size > 1;
  }

  /** Releases the principals and tenants that are not among `users`, but never the last one. */
  keepOnly(users: readonly ClientQuota[]): void {
    for (const scope of ["principal", "tenant"] as const) {
      const seats = this.#seats[scope];
      const used = new Set(users.map(({ keys }) => keys[scope]));
      for (const [key, quota] of seats) {
        if (used.has(key) || seats.size === 1) continue;
        seats.delete(key);
        quota.release("maxConnections", [scope]);
      }
    }
  }

  /** Releases the connection's quotas. Call it when the connection has closed. */
  release(): void {
    for (const scope of ["principal", "tenant"] as const) {
      for (const quota of this.#seats[scope].values()) quota.release("maxConnections", [scope]);
      this.#seats[scope].clear();
    }
  }
}
