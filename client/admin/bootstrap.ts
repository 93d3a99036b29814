// How a cluster begins, before anybody has a token (spec/controlplane.md §13, spec/auth.md §12): a
// listener of its own, opened by a secret that its operator set.

import { staticToken } from "../token/token_provider.ts";
import { Rest } from "./http/rest.ts";
import type { Grouping, Policy } from "./rbac.ts";
import type { Audience, TokenPair } from "./tokens.ts";
import type { IdpIssuer } from "./trust.ts";

/** What a tenant begins with. */
export interface BootstrapSpec {
  /** What people call it. */
  readonly displayName: string;
  /** Identity providers that it trusts; default none. */
  readonly idpIssuers?: readonly IdpIssuer[];
  /** Principals that may do everything in the tenant; at least one. */
  readonly initialAdminPrincipals: readonly string[];
  /** Further policies: the only way to give rights over the cluster without having any. */
  readonly policies?: readonly Policy[];
  /** Further roles. */
  readonly groupings?: readonly Grouping[];
}

/** Where the bootstrap listener is, and what about. */
export interface BootstrapAccess {
  /** Address of the bootstrap listener, not of the API; or of several members. */
  readonly url: string | readonly string[];
  /** The secret that opens it. */
  readonly token: string;
  /** Id of the tenant. */
  readonly tenant: string;
}

/**
 * Creates a tenant with its first administrators, or initializes one that is there. Until one of
 * them has had a token it can be done again: identity providers, policies and roles are replaced.
 * @throws {AdminError} `already_initialized`
 */
export async function bootstrap(options: BootstrapAccess & { spec: BootstrapSpec }): Promise<void> {
  await ask(options, "initialize", { idpIssuers: [], ...options.spec });
}

/**
 * Tokens for any principal, without an identity provider: for development, where the control plane
 * allows it. `audience` is `felix-broker` by default.
 * @throws {AdminError} `not_found` the tenant is not initialized, or this is not allowed
 */
export async function devToken(
  options: BootstrapAccess & { principal: string; audience?: Audience },
): Promise<TokenPair> {
  const { principal, audience } = options;
  return await ask(options, "dev-token", { principal, audience });
}

async function ask<Answer>(
  { url, token, tenant }: BootstrapAccess,
  what: string,
  body: object,
): Promise<Answer> {
  const rest = new Rest({
    urls: [url].flat(),
    token: staticToken(""),
    tenant,
    timeoutMs: 10_000,
    retries: 0,
    fetch,
    pause: () => Promise.resolve(),
  });
  const headers = { "x-felix-bootstrap-token": token };
  return await rest.change("POST", `/internal/bootstrap/tenants/{tenant}/${what}`, {
    headers,
    body,
  });
}
