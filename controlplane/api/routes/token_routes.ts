// Tokens for clients, and the keys that brokers verify them with (spec/auth.md §3.1, §4, §6).

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { bearerToken, requireDelegate } from "../../auth/caller.ts";
import { publishedKeys } from "../../auth/signing_keys.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import {
  DelegateBody,
  DelegatedBody,
  ExchangeBody,
  JwksBody,
  RefreshBody,
  Text,
  TokensBody,
} from "../auth_schemas.ts";
import { ErrorBody, found } from "../errors.ts";
import { anyOfTenant, authorization, overPath } from "../guards.ts";
import { whyNotReady } from "../readiness.ts";
import { json, routesOf } from "../route.ts";

const TENANT = "/v1/tenants/{tenant}";
/** Bounds how long a user token can outlive the permissions it was derived from. */
export const MAX_USER_TOKEN_SECONDS = 3600;

export function addTokenRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  addIssuing(app, context);
  const { store, tokenEvents } = context;
  const route = routesOf(app, context, "Tokens");
  route(`POST ${TENANT}/token/user`, {
    summary: "A token for one of the caller's own users, with some of the caller's permissions",
    guard: anyOfTenant(),
    audit: "token.user",
    body: z.strictObject({
      subject: Text.max(200),
      permissions: z.array(Text).min(1).max(256),
      ttl_seconds: z.number().int().min(1).max(MAX_USER_TOKEN_SECONDS).optional(),
    }),
    answers: {
      200: json(TokensBody.omit({ refresh_token: true, refresh_expires_in: true }), "The token"),
    },
  }, ({ body: { subject, permissions, ttl_seconds }, caller, request }) => {
    request.set("object", subject);
    return context.tokens.grantToUser(caller, subject, permissions, ttl_seconds);
  });
  route(`POST ${TENANT}/refresh-tokens/revoke`, {
    summary: "Revoke every refresh token of a principal",
    guard: overPath("tenant.manage", "tenant"),
    audit: "refresh.revoke",
    body: z.object({ principal_id: Text }),
    answers: { 200: json(z.object({ revoked: z.number().int() }), "The number of revoked tokens") },
  }, async ({ path: { tenant: tenant_id }, body: { principal_id }, request }) => {
    request.set("object", principal_id);
    const op = "revoke_refresh_tokens_for_principal";
    const answer = await store.write({ op, tenant_id, principal_id });
    const { revoked } = answer as { readonly revoked: number };
    tokenEvents.revoked(revoked);
    return { revoked };
  });
  route(
    `GET ${TENANT}/.well-known/jwks.json`,
    {
      summary: "The keys that verify a tenant's tokens",
      answers: { 200: json(JwksBody, "The key that signs comes first") },
      refusals: {
        404: json(ErrorBody, "There is no such tenant"),
        503: json(ErrorBody, "This instance may not have the tenant yet"),
      },
    },
    ({ path: { tenant } }) => {
      const auth = store.state.auth.get(tenant);
      const fault = auth === undefined ? whyNotReady(context) : null;
      if (fault !== null) throw fault;
      return publishedKeys(found(auth, `tenant ${tenant}`));
    },
  );
}

function addIssuing(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { callers, tokens, delegation } = context;
  const route = routesOf(app, context, "Tokens");
  const gatewayOf = async (tenant: string, token: string): Promise<string> => {
    const gateway = await callers.ofTenant(tenant, `Bearer ${token}`);
    requireDelegate(gateway);
    return gateway.subject;
  };
  route(
    `POST ${TENANT}/token/exchange`,
    {
      summary: "Exchange an identity provider's token for tokens",
      guard: (request) => void bearerToken(authorization(request)),
      audit: "token.exchange",
      body: ExchangeBody,
      hasOptionalBody: true,
      answers: { 200: json(TokensBody, "The tokens") },
    },
    async ({ path: { tenant }, body: { actor_token, ...narrowing }, request }) =>
      await tokens.exchange(tenant, authorization(request), {
        ...narrowing,
        ...(actor_token === undefined ? {} : { may_act: await gatewayOf(tenant, actor_token) }),
      }),
  );
  route(`POST ${TENANT}/token/refresh`, {
    summary: "Exchange a single-use refresh token for new tokens",
    audit: "token.refresh",
    body: RefreshBody,
    answers: { 200: json(TokensBody, "The tokens") },
  }, async ({ path: { tenant }, body }) => await tokens.refresh(tenant, body));
  route(`POST ${TENANT}/token/delegate`, {
    summary: "A token with which a gateway acts for a client",
    guard: overPath("token.delegate", "tenant"),
    audit: "token.delegate",
    body: DelegateBody,
    answers: { 200: json(DelegatedBody, "The token") },
  }, async ({ body, caller }) => {
    requireDelegate(caller);
    return await delegation.delegate(caller, body);
  });
}
