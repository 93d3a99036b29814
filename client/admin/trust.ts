// Whom a tenant trusts: identity providers whose tokens it takes (spec/auth.md §5), and the keys
// that sign its own (§3). A key itself never leaves the control plane.

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** An identity provider. */
export interface IdpIssuer {
  /** `iss` of its tokens. */
  readonly issuer: string;
  /** `aud` that its tokens have to have one of. */
  readonly audiences: readonly string[];
  /** Where its settings are; `null`: at the usual place under `issuer`. */
  readonly discoveryUrl?: string | null;
  /** Where its keys are; `null`: its settings say. */
  readonly jwksUrl?: string | null;
  /** Claims that hold who somebody is (default `sub`), and the groups he is in (default none). */
  readonly claimMappings?: { readonly subjectClaim?: string; readonly groupsClaim?: string | null };
}

/** Identity providers of the tenant. Needs `tenant.manage` over it. */
export interface Issuers {
  /** All of them, by issuer. */
  list(): Promise<readonly IdpIssuer[]>;
  /** Trusts one; changing one takes `tenant.manage` over the cluster. */
  put(issuer: IdpIssuer): Promise<void>;
  /**
   * Trusts one no longer; takes `rbac.policy.manage` over the tenant and all that its policies are
   * about, or `tenant.manage` over the cluster.
   */
  delete(issuer: string): Promise<void>;
}

/** A key that signs tokens, or is only published so that they can be verified. */
export interface SigningKey {
  /** Its id, which tokens name. */
  readonly kid: string;
  /** Whether it signs new tokens; one key does. */
  readonly signs: boolean;
}

/** Signing keys of the tenant. Needs `tenant.manage` over it. */
export interface Keys {
  /** All of them; the one that signs comes first. */
  list(): Promise<readonly SigningKey[]>;
  /** Publishes a new one that does not sign yet. */
  stage(): Promise<SigningKey>;
  /** Has a published one sign from now on. */
  activate(kid: string): Promise<void>;
  /** Removes one that does not sign: its tokens hold no longer. */
  retire(kid: string): Promise<void>;
  /** What brokers verify tokens with; needs no token. */
  jwks(): Promise<readonly JsonWebKey[]>;
}

const ISSUERS = "/v1/tenants/{tenant}/idp-issuers";
const KEYS = "/v1/tenants/{tenant}/signing-keys";

/** Identity providers over `rest`. */
export function issuersOver(rest: Rest): Issuers {
  return {
    list: async () => (await rest.get<{ items: IdpIssuer[] }>(ISSUERS)).items,
    put: async (body) => await rest.change("POST", ISSUERS, { body }),
    delete: async (issuer) => await rest.change("DELETE", pathOf(ISSUERS, issuer)),
  };
}

interface KeyNames {
  readonly current: string;
  readonly verifying: readonly string[];
}

function keysOf({ current, verifying }: KeyNames): SigningKey[] {
  return [current, ...verifying].map((kid) => ({ kid, signs: kid === current }));
}

/** Signing keys over `rest`. */
export function keysOver(rest: Rest): Keys {
  return {
    list: async () => keysOf(await rest.get(KEYS)),
    // The newest comes last.
    stage: async () => keysOf(await rest.change("POST", KEYS)).at(-1)!,
    async activate(kid) {
      await rest.change("POST", pathOf(KEYS, kid, "activate"));
    },
    async retire(kid) {
      await rest.change("DELETE", pathOf(KEYS, kid));
    },
    jwks: async () => {
      const path = "/v1/tenants/{tenant}/.well-known/jwks.json";
      return (await rest.get<{ keys: JsonWebKey[] }>(path)).keys;
    },
  };
}
