// The bootstrap API, used before any token exists (spec/controlplane.md §13, spec/auth.md §11,
// §12).
//
// The bootstrap API is the root of trust and has its own listener. A tenant can be initialized
// until one of its administrators obtains a token. After that, only a caller that holds cluster
// permissions can grant them.

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { Context } from "@hono/hono";
import type { IdentityProviders } from "../auth/providers/identity_provider.ts";
import { parseObjectOf } from "../auth/rbac_object.ts";
import { isOneOfSecrets } from "../auth/refresh_secret.ts";
import { Refused } from "../auth/refusal.ts";
import { createSigningKey } from "../auth/signing_keys.ts";
import type { TokenExchange } from "../auth/token_exchange.ts";
import { ADMIN_ROLE } from "../state/commands/bootstrap_command.ts";
import { CommandRefused } from "../state/command_refused.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { ApiVariables } from "./api_context.ts";
import {
  GroupingBody,
  IssuerBody,
  NarrowingBody,
  PolicyBody,
  Text,
  TokensBody,
} from "./auth_schemas.ts";
import { createBaseApp } from "./base_app.ts";
import type { BaseOptions } from "./base_app.ts";
import { ApiError, missing } from "./errors.ts";
import { json, MAX_CLUSTER_ITEMS, routesOf } from "./route.ts";
import type { Read } from "./route.ts";
import { TenantId } from "../model/schemas.ts";

/** Metric labels for the outcome of an attempt to initialize a tenant. */
export type BootstrapAttempt =
  | readonly ["initialized", "ok"]
  | readonly ["refused", "already_initialized"]
  | readonly [
    "rejected",
    "missing_token" | "malformed_token" | "invalid_token" | "no_token_configured",
  ];

export interface BootstrapOptions extends BaseOptions {
  readonly store: MetadataStore;
  readonly tokens: TokenExchange;
  readonly providers: Pick<IdentityProviders, "checkIssuer">;
  /** Accepted bootstrap tokens: the current one and, during a rotation, the previous one. */
  readonly secrets: readonly string[];
  /** Whether tokens are issued for any principal; for development, on loopback only. */
  readonly givesDevTokens: boolean;
  readonly attempted: (...attempt: BootstrapAttempt) => void;
}

const TENANT = "/internal/bootstrap/tenants/{tenant}";
const HEADER = "x-felix-bootstrap-token";
/** Matches the output of `principalId` or `groupSubject`. */
const PRINCIPAL = /^([0-9a-f]{64}|group:[^#]+#.+)$/;

const InitializeBody = z.object({
  display_name: Text,
  idp_issuers: z.array(IssuerBody),
  initial_admin_principals: z.array(Text).min(1),
  policies: z.array(PolicyBody).max(MAX_CLUSTER_ITEMS).default([]),
  groupings: z.array(GroupingBody).max(MAX_CLUSTER_ITEMS).default([]),
});

const Initialized = z.object({
  tenant_id: z.string(),
  kid: z.string(),
  jwks_url: z.string(),
  status: z.literal("initialized"),
});

export function createBootstrapApp(options: BootstrapOptions): OpenAPIHono<ApiVariables> {
  const app = createBaseApp(options);
  const route = routesOf(app, options, "Bootstrap");
  route(`POST ${TENANT}/initialize`, {
    summary: "Create a tenant with its first administrators; repeatable until one logs in",
    guard: admit,
    audit: "bootstrap.initialize",
    path: z.object({ tenant: TenantId }),
    body: InitializeBody,
    answers: { 200: json(Initialized, "The tenant is initialized") },
  }, async ({ path: { tenant: tenant_id }, body }) => {
    const kid = await initialize(options, tenant_id, body);
    const jwks_url = `/v1/tenants/${tenant_id}/.well-known/jwks.json`;
    return { tenant_id, kid, jwks_url, status: "initialized" as const };
  });
  if (!options.givesDevTokens) return app;
  route(`POST ${TENANT}/dev-token`, {
    summary: "Tokens for any principal, without an identity provider",
    guard: admit,
    audit: "token.dev",
    body: NarrowingBody.extend({ principal: Text }),
    answers: { 200: json(TokensBody, "The tokens") },
  }, async ({ path: { tenant }, body: { principal: id, ...narrowing }, request }) => {
    request.set("object", id);
    if (!options.store.state.auth.get(tenant)?.bootstrapped) {
      throw missing(`initialized tenant ${tenant}`);
    }
    return await options.tokens.issue(tenant, { id, groups: [] }, narrowing);
  });
  return app;
}

/** Requires a valid bootstrap token. @throws {Refused} */
function admit(request: Context, { secrets, attempted }: BootstrapOptions): void {
  const reject = (reason: Extract<BootstrapAttempt, readonly ["rejected", string]>[1]): Refused => {
    attempted("rejected", reason);
    const known = reason === "no_token_configured" ? "invalid_token" : reason;
    return new Refused(known, "the request has no valid bootstrap token");
  };
  const presented = request.req.header(HEADER);
  if (secrets.length === 0) throw reject("no_token_configured");
  if (presented === undefined || presented === "") throw reject("missing_token");
  if (!/^[\x21-\x7e]{1,1024}$/.test(presented)) throw reject("malformed_token");
  if (!isOneOfSecrets(presented, secrets)) throw reject("invalid_token");
}

/** Initializes a tenant and returns the id of its signing key. */
async function initialize(
  { store, providers, attempted, givesDevTokens }: BootstrapOptions,
  tenant_id: string,
  asked: Read<typeof InitializeBody>,
): Promise<string> {
  const unreadable = asked.policies.find(({ object }) => parseObjectOf(tenant_id, object) === null);
  if (unreadable !== undefined) {
    throw new ApiError(
      400,
      "validation_error",
      `policies: ${unreadable.object} is not a valid object`,
    );
  }
  const invalid = asked.initial_admin_principals.find((name) => !PRINCIPAL.test(name));
  // With development tokens, a principal may have any name.
  if (invalid !== undefined && !givesDevTokens) {
    const why = `initial_admin_principals: ${invalid} is not a valid principal`;
    throw new ApiError(
      400,
      "validation_error",
      `${why}: get one with felix principal ISSUER SUBJECT`,
    );
  }
  for (const issuer of asked.idp_issuers) await providers.checkIssuer(issuer);
  const admins = asked.initial_admin_principals.map((user) => ({ user, role: ADMIN_ROLE }));
  try {
    const answer = await store.write({
      op: "bootstrap_tenant_auth",
      tenant: { tenant_id, display_name: asked.display_name },
      signing_key: createSigningKey(),
      issuers: asked.idp_issuers,
      policies: asked.policies,
      groupings: [...asked.groupings, ...admins],
    });
    attempted("initialized", "ok");
    return (answer as { readonly kid: string }).kid;
  } catch (error) {
    if (error instanceof CommandRefused && error.code === "already_initialized") {
      attempted("refused", error.code);
    }
    throw error;
  }
}
