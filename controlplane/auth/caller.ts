// Authenticates and authorizes API callers (spec/auth.md §9.1).
//
// The token is checked first, then the permission; neither failure reveals which resources exist.
// Unparsable permissions are skipped, and cluster permissions must name `cluster:*` exactly.

import { verifyToken } from "./felix_token.ts";
import type { Audience } from "./felix_token.ts";
import { readUnverified } from "./jws.ts";
import { allows, parsePermission } from "./permissions.ts";
import type { Action, Permission } from "./permissions.ts";
import { scopesOf } from "./rbac_administration.ts";
import { formatObject, tenantObject } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { Refused } from "./refusal.ts";
import { verifyingKeys } from "./signing_keys.ts";
import type { TenantKeys } from "./signing_keys.ts";

export interface Caller {
  /** The tenant that issued the token. */
  readonly tenant: string;
  readonly subject: string;
  readonly permissions: readonly Permission[];
  /** The party acting for the subject; `null` if the token is not delegated. */
  readonly actor: string | null;
  /** Ids of the credentials that the token derives from; absent if there are none. */
  readonly credentialIds?: readonly string[];
}

export interface CallerOptions {
  /** Returns a tenant's keys, or `null` if this instance has none for it. */
  readonly keysOf: (tenant: string) => TenantKeys | null;
  /** Why a token with this entry in its `cids` is refused; `null` if it is not. */
  readonly whyRevoked: (claim: string) => string | null;
  /** Whether this instance has loaded the state. Until then, a missing key proves nothing. */
  readonly isReady: () => boolean;
  readonly nowSeconds: () => number;
  /** Accepts broker-audience tokens. For migration only: brokers see their clients' tokens. */
  readonly acceptBrokerAudience: boolean;
}

const LEEWAY_SECONDS = 5;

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
   * Authenticates the caller of a route of `tenant` by the request's `authorization` header.
   *
   * @throws {Refused} `missing_token`, `malformed_token`, `invalid_token`, `tenant_mismatch`,
   * `cannot_verify`
   */
  async ofTenant(tenant: string, authorization: string | null): Promise<Caller> {
    return await this.#verify(tenant, bearerToken(authorization));
  }

  /**
   * Authenticates the caller of a cluster route, using the keys of the tenant that its token names.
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
    const { keysOf, whyRevoked, isReady, nowSeconds } = this.#options;
    const keys = keysOf(tenant);
    if (keys === null && !isReady()) {
      throw new Refused("cannot_verify", "this instance cannot verify tokens yet");
    }
    const claims = await verifyToken(token, {
      tenant,
      // An unknown tenant gets the same response as an invalid token.
      keys: keys === null ? [] : verifyingKeys(keys),
      audiences: this.#audiences,
      nowSeconds: nowSeconds(),
      leewaySeconds: LEEWAY_SECONDS,
    });
    const { subject, actor, credentialIds } = claims;
    const revocation = credentialIds?.map(whyRevoked).find(Boolean);
    if (revocation) throw new Refused("invalid_token", revocation);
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
 * Requires `action` on `object`: a tenant's object, `CLUSTER` or a node.
 *
 * @throws {Refused} `forbidden`
 */
export function requirePermission(
  permissions: readonly Permission[],
  action: Action,
  object: RbacObject,
): void {
  if (!allows(permissions, action, object)) throw forbidden(action, object);
}

/**
 * Requires `token.delegate`. A delegated token can never delegate further.
 *
 * @throws {Refused} `forbidden`
 */
export function requireDelegate({ tenant, permissions, actor }: Caller): void {
  if (actor !== null) throw forbidden("token.delegate");
  requirePermission(permissions, "token.delegate", tenantObject("tenant", tenant));
}

/**
 * Returns the objects on which `action` is allowed, for filtering listings.
 *
 * @throws {Refused} `forbidden` if there are none
 */
export function requireScopes(permissions: readonly Permission[], action: Action): RbacObject[] {
  const scopes = scopesOf(permissions, action);
  if (scopes.length === 0) throw forbidden(action);
  return scopes;
}

function forbidden(action: Action, object?: RbacObject): Refused {
  const where = object === undefined ? "here" : `on ${formatObject(object)}`;
  return new Refused("forbidden", `the token does not allow ${action} ${where}`);
}
