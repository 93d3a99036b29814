// Tokens for clients, from an identity provider's token or from a refresh token (spec/auth.md §4,
// §6).

import type { Rest } from "./http/rest.ts";

/** New tokens. */
export interface TokenPair {
  /** What brokers, or the control plane, take. */
  readonly felixToken: string;
  /** Good for one more pair. */
  readonly refreshToken?: string;
  /** Seconds that `felixToken` holds. */
  readonly expiresIn: number;
  /** How it is presented. */
  readonly tokenType: "Bearer";
}

/** Whom a token is for. */
export type Audience = "felix-broker" | "felix-controlplane";

/** What a token is narrowed to; it never allows more than its owner may do. */
export interface ExchangeOptions {
  /** Actions to keep; default all. */
  readonly requested?: readonly string[];
  /** Objects to keep rights over, as `stream:t1/default/orders`; default all. */
  readonly resources?: readonly string[];
  /** Rights to keep, as `stream.publish:stream:t1/default/orders`, instead of the two above. */
  readonly permissions?: readonly string[];
  /** Default `felix-broker`. */
  readonly audience?: Audience;
  /** The control plane token of a gateway that may `delegate` the new token. */
  readonly actorToken?: string;
}

/** A token with which a gateway acts for a client. */
export interface DelegatedToken {
  /** What brokers take. */
  readonly accessToken: string;
  /** Seconds that it holds. */
  readonly expiresIn: number;
}

/** Tokens of the tenant, which has to be named. */
export interface Tokens {
  /** Tokens for the token of an identity provider that the tenant trusts. */
  exchange(idToken: string, options?: ExchangeOptions): Promise<TokenPair>;
  /** Tokens for a refresh token, which is spent by it. */
  refresh(refreshToken: string, options?: { audience?: Audience }): Promise<TokenPair>;
  /**
   * A token with which the owner of the admin client's token acts for the owner of `clientToken`,
   * which names him as its gateway. `permissions`: the rights to keep; default all.
   */
  delegate(
    clientToken: string,
    options?: { readonly permissions?: readonly string[] },
  ): Promise<DelegatedToken>;
  /** Revokes every refresh token of a principal; answers how many there were. */
  revoke(principal: string): Promise<number>;
}

const TENANT = "/v1/tenants/{tenant}";

/** Tokens over `rest`. */
export function tokensOver(rest: Rest): Tokens {
  return {
    exchange: (idToken, { permissions, ...narrowing } = {}) =>
      rest.change("POST", `${TENANT}/token/exchange`, {
        headers: { authorization: `Bearer ${idToken}` },
        // The API takes `permissions` only beside an empty list of actions.
        body: permissions === undefined ? narrowing : { ...narrowing, permissions, requested: [] },
      }),
    refresh: (refreshToken, options = {}) =>
      rest.change("POST", `${TENANT}/token/refresh`, { body: { refreshToken, ...options } }),
    delegate: (subjectToken, options = {}) => {
      const grantType = "urn:ietf:params:oauth:grant-type:token-exchange";
      return rest.change("POST", `${TENANT}/token/delegate`, {
        body: { grantType, subjectToken, ...options },
      });
    },
    revoke: async (principalId) => {
      const path = `${TENANT}/refresh-tokens/revoke`;
      return (await rest.change<{ revoked: number }>("POST", path, { body: { principalId } }))
        .revoked;
    },
  };
}
