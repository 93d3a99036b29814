// Cluster bootstrap, before any token exists (spec/controlplane.md §13, spec/auth.md §12). It uses
// a separate listener, protected by a secret that the operator sets.

import { staticToken } from "../token/token_provider.ts";
import { Rest } from "./http/rest.ts";
import type { Grouping, Policy } from "./rbac.ts";
import type { Audience, TokenPair } from "./tokens.ts";
import type { IdpIssuer } from "./trust.ts";

/** A tenant's initial configuration. */
export interface BootstrapSpec {
  /** Human-readable name. */
  readonly displayName: string;
  /** Identity providers that the tenant trusts; default none. */
  readonly idpIssuers?: readonly IdpIssuer[];
  /** Principals that may do everything in the tenant; at least one. */
  readonly initialAdminPrincipals: readonly string[];
  /** Additional policies: the only way to grant the first cluster-wide permissions. */
  readonly policies?: readonly Policy[];
  /** Additional role bindings. */
  readonly groupings?: readonly Grouping[];
}

/** Connection options for the bootstrap listener. */
export interface BootstrapAccess {
  /** URL of the bootstrap listener (not of the API), or the URLs of several members. */
  readonly url: string | readonly string[];
  /** The bootstrap token. */
  readonly token: string;
  /** Id of the tenant. */
  readonly tenant: string;
}

/**
 * Creates or initializes a tenant with its first administrators. Until one of them has obtained a
 * token, the call can be repeated and replaces identity providers, policies and roles.
 * @throws {AdminError} `already_initialized`
 */
export async function bootstrap(options: BootstrapAccess & { spec: BootstrapSpec }): Promise<void> {
  await ask(options, "initialize", { idpIssuers: [], ...options.spec });
}

/**
 * Issues tokens for any principal without an identity provider. For development only; the control
 * plane must allow it. `audience` defaults to `felix-broker`.
 * @throws {AdminError} `not_found` if the tenant is not initialized or such tokens are disabled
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
