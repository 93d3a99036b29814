// A tenant's trusted identity providers (spec/auth.md §5) and token signing keys (§3). Private keys
// never leave the control plane.

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** An identity provider. */
export interface IdpIssuer {
  /** The `iss` claim of the provider's tokens. */
  readonly issuer: string;
  /** Accepted values of the `aud` claim. */
  readonly audiences: readonly string[];
  /** URL of the discovery document; `null`: the well-known path under `issuer`. */
  readonly discoveryUrl?: string | null;
  /** URL of the key set; `null`: taken from the discovery document. */
  readonly jwksUrl?: string | null;
  /** Claims that hold the subject (default `sub`) and its groups (default none). */
  readonly claimMappings?: { readonly subjectClaim?: string; readonly groupsClaim?: string | null };
}

/** Identity providers of the tenant. Needs `tenant.manage` over it. */
export interface Issuers {
  /** Lists the providers, sorted by issuer. */
  list(): Promise<readonly IdpIssuer[]>;
  /** Adds a provider; changing an existing one needs `tenant.manage` over the cluster. */
  put(issuer: IdpIssuer): Promise<void>;
  /**
   * Removes a provider. Needs `rbac.policy.manage` over the tenant and every object in its
   * policies, or `tenant.manage` over the cluster.
   */
  delete(issuer: string): Promise<void>;
}

/** A key that signs tokens, or is only published so that they can be verified. */
export interface SigningKey {
  /** The key id, which appears in the header of the tokens that the key signs. */
  readonly kid: string;
  /** Whether the key signs new tokens; true for exactly one key. */
  readonly signs: boolean;
}

/** Signing keys of the tenant. Needs `tenant.manage` over it. */
export interface Keys {
  /** Lists the keys, the active signing key first. */
  list(): Promise<readonly SigningKey[]>;
  /** Publishes a new key that does not sign yet. */
  stage(): Promise<SigningKey>;
  /** Makes a published key the signing key. */
  activate(kid: string): Promise<void>;
  /** Removes an inactive key, which invalidates the tokens that it signed. */
  retire(kid: string): Promise<void>;
  /** The public keys with which brokers verify tokens; needs no token. */
  jwks(): Promise<readonly JsonWebKey[]>;
}

const ISSUERS = "/v1/tenants/{tenant}/idp-issuers";
const KEYS = "/v1/tenants/{tenant}/signing-keys";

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

export function keysOver(rest: Rest): Keys {
  return {
    list: async () => keysOf(await rest.get(KEYS)),
    // The newly staged key is the last in the list.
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
