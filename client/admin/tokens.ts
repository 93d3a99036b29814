// Tokens for clients, from an identity provider's token or from a refresh token (spec/auth.md §4,
// §6).

import type { Rest } from "./http/rest.ts";

/** New tokens. */
export interface TokenPair {
  /** The access token for brokers or the control plane. */
  readonly felixToken: string;
  /** Single-use token for obtaining the next pair. */
  readonly refreshToken?: string;
  /** Lifetime of `felixToken` in seconds. */
  readonly expiresIn: number;
  /** The HTTP authorization scheme. */
  readonly tokenType: "Bearer";
}

/** The service that accepts a token. */
export type Audience = "felix-broker" | "felix-controlplane";

/** Narrows a token's permissions; they never exceed those of its owner. */
export interface ExchangeOptions {
  /** Actions to keep; default all. */
  readonly requested?: readonly string[];
  /** Objects to keep permissions on, such as `stream:t1/default/orders`; default all. */
  readonly resources?: readonly string[];
  /**
   * Permissions to keep, such as `stream.publish:stream:t1/default/orders`. Use instead of
   * `requested` and `resources`.
   */
  readonly permissions?: readonly string[];
  /** Default `felix-broker`. */
  readonly audience?: Audience;
  /**
   * Control plane token of a gateway, which may then exchange the new token with `delegate` to act
   * for its owner.
   */
  readonly actorToken?: string;
}

/** A token with which a gateway acts for a client. */
export interface DelegatedToken {
  /** The access token for brokers. */
  readonly accessToken: string;
  /** Lifetime in seconds. */
  readonly expiresIn: number;
}

/** Token operations; the client's tenant must be set. */
export interface Tokens {
  /** Exchanges the token of a trusted identity provider for Felix tokens. */
  exchange(idToken: string, options?: ExchangeOptions): Promise<TokenPair>;
  /** Exchanges a refresh token, which is consumed, for new tokens. */
  refresh(refreshToken: string, options?: { audience?: Audience }): Promise<TokenPair>;
  /**
   * Issues a token with which the caller acts for the owner of `clientToken`, which must name the
   * caller as its gateway. `permissions` narrows it; default all.
   */
  delegate(
    clientToken: string,
    options?: { readonly permissions?: readonly string[] },
  ): Promise<DelegatedToken>;
  /** Revokes every refresh token of a principal and returns their number. */
  revoke(principal: string): Promise<number>;
}

const TENANT = "/v1/tenants/{tenant}";

export function tokensOver(rest: Rest): Tokens {
  return {
    exchange: (idToken, { permissions, ...narrowing } = {}) =>
      rest.change("POST", `${TENANT}/token/exchange`, {
        headers: { authorization: `Bearer ${idToken}` },
        // The API accepts `permissions` only together with an empty `requested` list.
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
