// Delegated tokens, with which a gateway acts for its clients (spec/auth.md §7; RFC 8693 format).
// The client's token must name the gateway. The result records the gateway as actor and never has
// more permissions or a later expiry.

import type { Caller } from "./caller.ts";
import { mintToken, verifyToken } from "./felix_token.ts";
import type { TokenClaims } from "./felix_token.ts";
import { checkNarrowing, narrow } from "./narrowing.ts";
import { parsePermission } from "./permissions.ts";
import { Refused } from "./refusal.ts";
import { verifyingKeys } from "./signing_keys.ts";
import type { TenantKeys } from "./signing_keys.ts";
import { withGroupLimits } from "./user_token.ts";

const GRANT = "urn:ietf:params:oauth:grant-type:token-exchange";
const JWT = "urn:ietf:params:oauth:token-type:jwt";

export interface DelegationRequest {
  readonly grant_type: string;
  /** The client's token for brokers. */
  readonly subject_token: string;
  readonly subject_token_type?: string;
  /** Permissions to keep, each `action:object`; default: all. */
  readonly permissions?: readonly string[];
}

export interface DelegatedToken {
  readonly access_token: string;
  readonly issued_token_type: typeof JWT;
  readonly token_type: "Bearer";
  /** Lifetime of the token, in seconds. */
  readonly expires_in: number;
}

export interface DelegationOptions {
  /** Returns a tenant's keys, or `null` if this instance has none for it. */
  readonly keysOf: (tenant: string) => TenantKeys | null;
  readonly nowSeconds: () => number;
  readonly accessTtlSeconds: number;
  /** Accepts tokens without a `may_act` claim; for migration only. */
  readonly takesUnbound: boolean;
}

export class TokenDelegation {
  readonly #options: DelegationOptions;

  constructor(options: DelegationOptions) {
    this.#options = options;
  }

  /**
   * Issues a token with which `gateway` acts for the subject of `request.subject_token`. The caller
   * must already have authorized `gateway` to delegate.
   * @throws {Refused} `bad_request`, `forbidden`
   */
  async delegate(gateway: Caller, request: DelegationRequest): Promise<DelegatedToken> {
    const { grant_type, subject_token_type = JWT, permissions } = request;
    if (grant_type !== GRANT) throw new Refused("bad_request", `grant_type has to be ${GRANT}`);
    if (subject_token_type !== JWT) {
      throw new Refused("bad_request", `subject_token_type has to be ${JWT}`);
    }
    const { tenant, subject: actor } = gateway;
    const narrowing = permissions === undefined ? {} : { permissions, requested: [] };
    checkNarrowing(tenant, narrowing);
    const { nowSeconds, accessTtlSeconds, keysOf } = this.#options;
    const keys = keysOf(tenant)!;
    const now = nowSeconds();
    const claims = await this.#subject(gateway, keys, request.subject_token, now);
    const held = claims.permissions.flatMap((text) => parsePermission(tenant, text) ?? []);
    const left = withGroupLimits(held, narrow(tenant, held, narrowing));
    if (left.length === 0) throw new Refused("forbidden", "no permissions");
    const expires_in = Math.min(claims.expiresAtSeconds - now, accessTtlSeconds);
    const access_token = await mintToken(keys.current, {
      audience: "felix-broker",
      tenant,
      subject: claims.subject,
      permissions: left,
      issuedAtSeconds: now,
      ttlSeconds: expires_in,
      actor,
      credentialIds: [gateway, claims].flatMap(({ credentialIds }) => credentialIds ?? []),
    });
    return { access_token, issued_token_type: JWT, token_type: "Bearer", expires_in };
  }

  /** Verifies that the client's token lets the gateway act for it, and returns its claims. */
  async #subject(
    { tenant, subject: actor }: Caller,
    keys: TenantKeys,
    token: string,
    nowSeconds: number,
  ): Promise<TokenClaims> {
    const rules = { tenant, audiences: ["felix-broker"], leewaySeconds: 0 } as const;
    const claims = await verifyToken(token, { ...rules, nowSeconds, keys: verifyingKeys(keys) })
      .catch((error) => {
        // Do not pass on the 401: it would suggest that the gateway's own token is invalid.
        throw error instanceof Refused ? refused("it is invalid") : error;
      });
    const { mayAct, expiresAtSeconds } = claims;
    if (claims.actor !== null) throw refused("it is already delegated");
    if (mayAct === null ? !this.#options.takesUnbound : mayAct !== actor) {
      throw refused("it does not name the caller");
    }
    if (expiresAtSeconds <= nowSeconds) throw refused("it has expired");
    return claims;
  }
}

function refused(what: string): Refused {
  return new Refused("forbidden", `the subject token cannot be delegated: ${what}`);
}
