// Adapts a `MetadataStore` to the token issuer.

import type { Rotation, RotationRequest, TokenState } from "../auth/token_state.ts";
import type { TenantKeys } from "../auth/signing_keys.ts";
import type { Grouping, IdpIssuer, Policy, RefreshToken } from "../model/records.ts";
import type { MetadataStore } from "./metadata_store.ts";

export class StoreTokenState implements TokenState {
  readonly #store: MetadataStore;

  constructor(store: MetadataStore) {
    this.#store = store;
  }

  isReady(): boolean {
    return this.#store.notReady === null;
  }

  hasTenant(tenant: string): boolean {
    return this.#store.state.tenants.has(tenant);
  }

  signingKeys(tenant: string): TenantKeys | null {
    return this.#store.state.auth.get(tenant) ?? null;
  }

  issuers(tenant: string): readonly IdpIssuer[] {
    return [...this.#store.state.issuers.under([tenant])];
  }

  policies(tenant: string): readonly Policy[] {
    return [...this.#store.state.policies.under([tenant])];
  }

  groupings(tenant: string): readonly Grouping[] {
    return [...this.#store.state.groupings.under([tenant])];
  }

  async issue(token: RefreshToken): Promise<void> {
    await this.#store.write({ op: "insert_refresh_token", token });
  }

  async rotate(request: RotationRequest): Promise<Rotation> {
    return await this.#store.write({ op: "rotate_refresh_token", ...request }) as Rotation;
  }

  async revokeFamily(tenant_id: string, family_id: string): Promise<number> {
    const answer = await this.#store.write({ op: "revoke_refresh_family", tenant_id, family_id });
    return (answer as { readonly revoked: number }).revoked;
  }
}
