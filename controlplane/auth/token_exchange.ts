// Issues tokens in exchange for an identity provider's token or a refresh token (spec/auth.md §4,
// §6). Permissions are recomputed from the current policies each time; a refresh token stores only
// the principal and the narrowing.

import { createHash } from "node:crypto";
import type { Narrowing, RefreshToken } from "../model/records.ts";
import { bearerToken } from "./caller.ts";
import type { Caller } from "./caller.ts";
import { effectivePermissions } from "./effective_permissions.ts";
import type { Principal } from "./effective_permissions.ts";
import { isAudience, mintToken } from "./felix_token.ts";
import type { Audience } from "./felix_token.ts";
import type { IdentityProviders } from "./providers/identity_provider.ts";
import { checkNarrowing, forBrokers, narrow } from "./narrowing.ts";
import type { Permission } from "./permissions.ts";
import { groupsOfIssuers, groupSubject, withUnscopedGroups } from "./providers/provider_groups.ts";
import { Refused } from "./refusal.ts";
import { familyOf } from "./refresh_family.ts";
import { createRefreshCredential, newFamilyId, readRefreshToken } from "./refresh_secret.ts";
import type { TokenEvents, TokenState } from "./token_state.ts";
import { userPermissions, withGroupLimits } from "./user_token.ts";

export interface TokenExchangeOptions {
  readonly state: TokenState;
  readonly providers: Pick<IdentityProviders, "identify">;
  readonly events: TokenEvents;
  readonly nowSeconds: () => number;
  readonly accessTtlSeconds: number;
  readonly refreshTtlSeconds: number;
  /** How long a used refresh token may be presented again, in case the response was lost. */
  readonly refreshReuseGraceSeconds: number;
  /** Lets policies name groups without an issuer. Insecure: any trusted provider matches them. */
  readonly unscopedGroups: boolean;
}

export interface IssuedTokens {
  readonly felix_token: string;
  /** Lifetime of `felix_token`, in seconds. */
  readonly expires_in: number;
  readonly token_type: "Bearer";
  readonly refresh_token: string;
  /** Lifetime of `refresh_token`, in seconds. */
  readonly refresh_expires_in: number;
}

export interface RefreshRequest {
  readonly refresh_token: string;
  readonly audience?: string;
}

export class TokenExchange {
  readonly #options: TokenExchangeOptions;

  constructor(options: TokenExchangeOptions) {
    this.#options = options;
  }

  /** The lifetime of an access token. */
  get accessTtlSeconds(): number {
    return this.#options.accessTtlSeconds;
  }

  /**
   * Exchanges the identity provider's token in `authorization` for tokens narrowed by `request`.
   *
   * @throws {Refused}
   */
  async exchange(
    tenant: string,
    authorization: string | null,
    request: Narrowing,
  ): Promise<IssuedTokens> {
    const token = bearerToken(authorization);
    checkRequest(tenant, request);
    const { state, providers } = this.#options;
    const issuers = state.hasTenant(tenant) ? state.issuers(tenant) : [];
    if (issuers.length === 0) {
      if (!state.isReady()) throw notReady();
      throw new Refused("forbidden", "the tenant does not accept identity provider tokens");
    }
    const { issuer, subject, groups } = await providers.identify(token, issuers);
    return await this.issue(tenant, {
      id: principalId(issuer, subject),
      groups: groups.map((group) => groupSubject(issuer, group)),
    }, request);
  }

  /**
   * Issues tokens for an already authenticated `principal`.
   *
   * @throws {Refused}
   */
  async issue(tenant: string, principal: Principal, request: Narrowing): Promise<IssuedTokens> {
    const audience = checkRequest(tenant, request);
    const { state, events, nowSeconds, refreshTtlSeconds } = this.#options;
    const permissions = this.#permissions(tenant, principal, request, audience);
    if (permissions.length === 0) throw nothingLeft();
    const felixToken = await this.#mint(tenant, principal.id, request, permissions);
    const familyId = newFamilyId(principal.id);
    const credential = createRefreshCredential(familyId);
    const now = nowSeconds();
    await state.issue({
      tenant_id: tenant,
      family_id: familyId,
      principal_id: principal.id,
      groups: principal.groups,
      token_id: credential.tokenId,
      secret_hash: credential.secretHash,
      issued_at_secs: now,
      expires_at_secs: now + refreshTtlSeconds,
      narrowing: narrowingOf(request, audience),
    });
    events.issued("exchange");
    return this.#answer(felixToken, credential.token);
  }

  /**
   * Redeems a single-use refresh token for new tokens.
   *
   * @throws {Refused}
   */
  async refresh(tenant: string, request: RefreshRequest): Promise<IssuedTokens> {
    const { audience } = request;
    if (audience !== undefined && !isAudience(audience)) throw unknownAudience();
    const { state, events } = this.#options;
    const { record, token } = await this.#rotate(tenant, request.refresh_token);
    const narrowing = record.narrowing ?? {};
    const chain = audienceOf(narrowing);
    if (audience !== undefined && audience !== chain) {
      throw new Refused("bad_request", "the refresh token is for another audience");
    }
    const issuers = state.issuers(tenant).map(({ issuer }) => issuer);
    const groups = groupsOfIssuers(record.groups, issuers);
    const principal = { id: record.principal_id, groups };
    const permissions = this.#permissions(tenant, principal, narrowing, chain);
    if (permissions.length === 0) {
      events.revoked(await state.revokeFamily(tenant, record.family_id));
      throw nothingLeft();
    }
    const felixToken = await this.#mint(tenant, principal.id, narrowing, permissions);
    events.issued("refresh");
    return this.#answer(felixToken, token);
  }

  /**
   * Issues an access token with `granted`, narrowed by `request`. Nothing is stored.
   *
   * @throws {Refused}
   */
  async grant(
    tenant: string,
    { subject, credentialIds }: { readonly subject: string; readonly credentialIds: string[] },
    granted: readonly Permission[],
    request: Omit<Narrowing, "may_act">,
  ): Promise<Pick<IssuedTokens, "felix_token" | "expires_in" | "token_type">> {
    const audience = checkRequest(tenant, request);
    const narrowed = withGroupLimits(granted, narrow(tenant, granted, request));
    const permissions = audience === "felix-broker" ? forBrokers(narrowed) : narrowed;
    if (permissions.length === 0) throw nothingLeft();
    const felix_token = await this.#mint(tenant, subject, { audience }, permissions, credentialIds);
    return { felix_token, expires_in: this.#options.accessTtlSeconds, token_type: "Bearer" };
  }

  /**
   * Issues a broker token with some of the caller's permissions, for a user that only the caller
   * knows. Nothing is stored.
   *
   * @throws {Refused}
   */
  async grantToUser(
    { tenant, subject: actor, permissions: held, actor: delegate, credentialIds = [] }: Caller,
    user: string,
    wanted: readonly string[],
    ttlSeconds: number = this.#options.accessTtlSeconds,
  ): Promise<Pick<IssuedTokens, "felix_token" | "expires_in" | "token_type">> {
    if (delegate !== null) {
      throw new Refused("forbidden", "a delegated token cannot create another");
    }
    const { state, nowSeconds } = this.#options;
    const permissions = userPermissions(tenant, held, wanted);
    const keys = state.signingKeys(tenant);
    if (keys === null) throw notReady();
    // Prefix `user:`, so that a caller cannot pose as a credential or an identity provider's user.
    const names = { tenant, subject: `user:${user}`, actor, credentialIds };
    const times = { issuedAtSeconds: nowSeconds(), ttlSeconds };
    const content = { audience: "felix-broker", ...names, permissions, ...times } as const;
    const felix_token = await mintToken(keys.current, content);
    return { felix_token, expires_in: ttlSeconds, token_type: "Bearer" };
  }

  /** Redeems `token` and returns its replacement. */
  async #rotate(tenant: string, token: string): Promise<{ record: RefreshToken; token: string }> {
    const { state, events, nowSeconds, refreshTtlSeconds } = this.#options;
    const presented = readRefreshToken(token);
    if (presented === null) throw refreshRefused();
    const next = createRefreshCredential(familyOf(presented.tokenId));
    const now = nowSeconds();
    const rotation = await state.rotate({
      tenant_id: tenant,
      token_id: presented.tokenId,
      secret_hash: presented.secretHash,
      reuse_grace_secs: this.#options.refreshReuseGraceSeconds,
      replacement: {
        token_id: next.tokenId,
        secret_hash: next.secretHash,
        issued_at_secs: now,
        expires_at_secs: now + refreshTtlSeconds,
      },
    });
    if (rotation.outcome === "rotated") {
      return { record: rotation.replacement, token: next.token };
    }
    if (rotation.outcome === "bad_secret") events.badSecret(tenant);
    if (rotation.outcome === "replayed") {
      const { principal_id: principal, family_id: family } = rotation;
      events.replayed({ tenant, principal, family });
      events.revoked(1);
    }
    throw refreshRefused();
  }

  #permissions(
    tenant: string,
    { id, groups }: Principal,
    narrowing: Narrowing,
    audience: Audience,
  ): Permission[] {
    const { state, unscopedGroups } = this.#options;
    const rules = { policies: state.policies(tenant), groupings: state.groupings(tenant) };
    const principal = { id, groups: unscopedGroups ? withUnscopedGroups(groups) : groups };
    const held = effectivePermissions(tenant, principal, rules);
    const narrowed = withGroupLimits(held, narrow(tenant, held, narrowing));
    return audience === "felix-broker" ? forBrokers(narrowed) : narrowed;
  }

  async #mint(
    tenant: string,
    subject: string,
    narrowing: Narrowing,
    permissions: readonly Permission[],
    credentialIds: readonly string[] = [],
  ): Promise<string> {
    const { state, nowSeconds, accessTtlSeconds } = this.#options;
    const keys = state.signingKeys(tenant);
    if (keys === null) throw new Refused("internal", "the tenant has no signing key");
    const times = { issuedAtSeconds: nowSeconds(), ttlSeconds: accessTtlSeconds };
    const { may_act: mayAct } = narrowing;
    return await mintToken(keys.current, {
      audience: audienceOf(narrowing),
      tenant,
      subject,
      permissions,
      credentialIds,
      ...times,
      ...(mayAct === undefined ? {} : { mayAct }),
    });
  }

  #answer(felixToken: string, refreshToken: string): IssuedTokens {
    return {
      felix_token: felixToken,
      expires_in: this.#options.accessTtlSeconds,
      token_type: "Bearer",
      refresh_token: refreshToken,
      refresh_expires_in: this.#options.refreshTtlSeconds,
    };
  }
}

function checkRequest(tenant: string, request: Narrowing): Audience {
  const audience = audienceOf(request);
  checkNarrowing(tenant, request);
  return audience;
}

function audienceOf({ audience = "felix-broker" }: Narrowing): Audience {
  if (!isAudience(audience)) throw unknownAudience();
  return audience;
}

/** Copies only the known fields: a request may have others. */
function narrowingOf(
  { requested, resources, permissions, may_act }: Narrowing,
  audience: Audience,
): Narrowing {
  return {
    ...(requested && { requested }),
    ...(resources && { resources }),
    ...(permissions && { permissions }),
    ...(may_act && { may_act }),
    audience,
  };
}

function unknownAudience(): Refused {
  return new Refused("bad_request", "`audience` is neither felix-broker nor felix-controlplane");
}

function notReady(): Refused {
  return new Refused("cannot_verify", "this instance is not ready yet");
}

function nothingLeft(): Refused {
  return new Refused("forbidden", "no permissions");
}

/** The error for any unusable refresh token; one message, so that an attacker gets no hints. */
function refreshRefused(): Refused {
  return new Refused("refresh_refused", "the refresh token cannot be used");
}

/**
 * A user's id (spec/auth.md §2): 64 hex digits. It includes the issuer, so two providers never
 * share a principal. `checkIssuer` bans `|` in issuers.
 */
export function principalId(issuer: string, subject: string): string {
  return createHash("sha256").update(`${issuer}|${subject}`).digest("hex");
}
