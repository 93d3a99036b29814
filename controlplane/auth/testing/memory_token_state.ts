// An in-memory `TokenState` for token exchange tests.

import type { Grouping, IdpIssuer, Policy, RefreshToken } from "../../model/records.ts";
import { familyOf, spend } from "../refresh_family.ts";
import type { TenantKeys } from "../signing_keys.ts";
import type { Rotation, RotationRequest, TokenState } from "../token_state.ts";

/** In-memory token state with a single tenant, `t1`. */
export class MemoryTokenState implements TokenState {
  ready = true;
  keys: TenantKeys | null = null;
  idpIssuers: IdpIssuer[] = [];
  rules: { policies: Policy[]; groupings: Grouping[] } = { policies: [], groupings: [] };
  /** Refresh tokens by family id. */
  readonly records = new Map<string, RefreshToken>();
  /** The error that the next write rejects with. */
  failure: Error | null = null;

  isReady(): boolean {
    return this.ready;
  }

  hasTenant(tenant: string): boolean {
    return tenant === "t1";
  }

  signingKeys(tenant: string): TenantKeys | null {
    return this.hasTenant(tenant) ? this.keys : null;
  }

  issuers(tenant: string): readonly IdpIssuer[] {
    return this.hasTenant(tenant) ? this.idpIssuers : [];
  }

  policies(tenant: string): readonly Policy[] {
    return this.hasTenant(tenant) ? this.rules.policies : [];
  }

  groupings(tenant: string): readonly Grouping[] {
    return this.hasTenant(tenant) ? this.rules.groupings : [];
  }

  issue(record: RefreshToken): Promise<void> {
    if (this.failure !== null) return Promise.reject(this.failure);
    this.records.set(record.family_id, record);
    return Promise.resolve();
  }

  rotate(request: RotationRequest): Promise<Rotation> {
    const held = this.records.get(familyOf(request.token_id));
    const now = request.replacement.issued_at_secs;
    if (held?.tenant_id !== request.tenant_id || now >= held.expires_at_secs) {
      return Promise.resolve({ outcome: "refused" });
    }
    const spent = spend(held, request, now * 1000);
    if (spent.outcome === "rotated") this.records.set(held.family_id, spent.replacement);
    else this.records.delete(held.family_id);
    return Promise.resolve({ ...held, ...spent });
  }

  revokeFamily(_tenant: string, familyId: string): Promise<number> {
    return Promise.resolve(this.records.delete(familyId) ? 1 : 0);
  }
}
