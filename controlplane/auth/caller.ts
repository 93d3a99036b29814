// Who calls the API, and whether he may (spec/auth.md §9.1). Rule: the credential comes first, then
// the right; who has neither learns nothing about what exists. A right that cannot be read is
// skipped, and cluster rights count only as `cluster:*` itself.

import { verifyToken } from "./felix_token.ts";
import type { Audience } from "./felix_token.ts";
import { readUnverified } from "./jws.ts";
import { allows, parsePermission } from "./permissions.ts";
import type { Action, Permission } from "./permissions.ts";
import { scopesOf } from "./rbac_administration.ts";
import { tenantObject } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { Refused } from "./refusal.ts";
import { verifyingKeys } from "./signing_keys.ts";
import type { TenantKeys } from "./signing_keys.ts";

/** Somebody with a valid token. */
export interface Caller {
  /** The tenant whose token it is. */
  readonly tenant: string;
  readonly subject: string;
  readonly permissions: readonly Permission[];
  /** Who acts with the token for the subject; `null`: the subject himself. */
  readonly actor: string | null;
  /** Ids of the credentials that the token was made from; absent: none. */
  readonly credentialIds?: readonly string[];
}

/** What callers are judged by. */
export interface CallerOptions {
  /** A tenant's keys; `null`: none are known here. */
  readonly keysOf: (tenant: string) => TenantKeys | null;
  /** Whether the credential with this id was deleted. */
  readonly isRevoked: (credentialId: string) => boolean;
  /** Whether this instance has the state: without it, unknown keys prove nothing. */
  readonly isReady: () => boolean;
  readonly nowSeconds: () => number;
  /** Lets tokens for brokers in, for a migration only: brokers see those of their clients. */
  readonly acceptBrokerAudience: boolean;
}

const LEEWAY_SECONDS = 5;

/** Tells callers by their tokens. */
export class Callers {
  readonly #options: CallerOptions;
  readonly #audiences: readonly Audience[];

  constructor(options: CallerOptions) {
    this.#options = options;
    this.#audiences = options.acceptBrokerAudience
      ? ["felix-controlplane", "felix-broker"]
      : ["felix-controlplane"];
  }

  /**
   * The caller of a route of `tenant`, by the request's `authorization` header.
   *
   * @throws {Refused} `missing_token`, `malformed_token`, `invalid_token`, `tenant_mismatch`,
   * `cannot_verify`
   */
  async ofTenant(tenant: string, authorization: string | null): Promise<Caller> {
    return await this.#verify(tenant, bearerToken(authorization));
  }

  /**
   * The caller of a route outside the tenants: a token of any tenant, verified with the keys of the
   * one that it names.
   *
   * @throws {Refused} as `ofTenant`
   */
  async ofCluster(authorization: string | null): Promise<Caller> {
    const token = bearerToken(authorization);
    const tenant = readUnverified(token).payload["tid"];
    if (typeof tenant !== "string") throw new Refused("invalid_token", "the token names no tenant");
    return await this.#verify(tenant, token);
  }

  async #verify(tenant: string, token: string): Promise<Caller> {
    const { keysOf, isRevoked, isReady, nowSeconds } = this.#options;
    const keys = keysOf(tenant);
    if (keys === null && !isReady()) {
      throw new Refused("cannot_verify", "this instance cannot verify tokens yet");
    }
    const claims = await verifyToken(token, {
      tenant,
      // Without keys nothing verifies: a missing tenant answers like a wrong token.
      keys: keys === null ? [] : verifyingKeys(keys),
      audiences: this.#audiences,
      nowSeconds: nowSeconds(),
      leewaySeconds: LEEWAY_SECONDS,
    });
    const { subject, actor, credentialIds } = claims;
    if (credentialIds?.some(isRevoked)) {
      throw new Refused("invalid_token", "the token's credential was deleted");
    }
    const permissions = claims.permissions.flatMap((text) => parsePermission(tenant, text) ?? []);
    return { tenant, subject, permissions, actor, ...credentialIds && { credentialIds } };
  }
}

/**
 * The token in an `authorization` header.
 *
 * @throws {Refused} `missing_token`, `malformed_token`
 */
export function bearerToken(authorization: string | null): string {
  if (authorization === null || authorization.trim() === "") {
    throw new Refused("missing_token", "the request has no bearer token");
  }
  const token = /^Bearer +([\w.~+/=-]+) *$/i.exec(authorization)?.[1];
  if (token === undefined) {
    throw new Refused("malformed_token", "the authorization header holds no bearer token");
  }
  return token;
}

/**
 * Demands a right over `object`: of a tenant, `CLUSTER`, or a node.
 *
 * @throws {Refused} `forbidden`
 */
export function requireRight(
  permissions: readonly Permission[],
  action: Action,
  object: RbacObject,
): void {
  if (!allows(permissions, action, object)) throw forbidden(action);
}

/**
 * Demands that the caller may act for others; who acts for somebody himself never may.
 *
 * @throws {Refused} `forbidden`
 */
export function requireDelegate({ tenant, permissions, actor }: Caller): void {
  if (actor !== null) throw forbidden("token.delegate");
  requireRight(permissions, "token.delegate", tenantObject("tenant", tenant));
}

/**
 * Demands a right over anything and returns all that it is over: what a listing may show.
 *
 * @throws {Refused} `forbidden`
 */
export function requireScopes(permissions: readonly Permission[], action: Action): RbacObject[] {
  const scopes = scopesOf(permissions, action);
  if (scopes.length === 0) throw forbidden(action);
  return scopes;
}

function forbidden(action: Action): Refused {
  return new Refused("forbidden", `the token does not allow ${action} here`);
}
