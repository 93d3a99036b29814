// Credentials, and their exchange for tokens (spec/auth.md §15). Rule: a secret appears in one
// response, the one that creates it; its hash appears in none.

import { CREATE_ACTIONS_FEATURE, namesSubjects } from "@felix/service/internal";
import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { randomBytes } from "node:crypto";
import { offeredCommand } from "@felix/wire/internal";
import type { Caller } from "../../auth/caller.ts";
import {
  coversCredential,
  credentialClaims,
  credentialPermissions,
  credentialSubject,
  validHashes,
} from "../../auth/credential.ts";
import { ACTIONS, parsePermission } from "../../auth/permissions.ts";
import { scopesOf } from "../../auth/rbac_administration.ts";
import { formatObject } from "../../auth/rbac_object.ts";
import { hashSecret, isOneOfSecrets } from "../../auth/refresh_secret.ts";
import { Refused } from "../../auth/refusal.ts";
import type { Credential } from "../../model/records.ts";
import { Name } from "../../model/schemas.ts";
import { hasCreateAction, mayUseLevel8 } from "../../state/command_level.ts";
import { keyOf } from "../../state/table.ts";
import { barrierWithin, StoreUnavailable } from "../../store/metadata_store.ts";
import type { MetadataStore } from "../../store/metadata_store.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { NarrowingBody, Text, TokensBody } from "../auth_schemas.ts";
import { ApiError, found } from "../errors.ts";
import { withinTenant } from "../guards.ts";
import { afterOf, pageFrom, pageOf, PageQuery } from "../paging.ts";
import { json, routesOf } from "../route.ts";

const ALL = "/v1/tenants/{tenant}/credentials";
const ONE = `${ALL}/{credential}` as const;
const MAX_PERMISSIONS = 64;
const MAX_GRACE_SECONDS = 30 * 24 * 3600;
/** Longest wait for a majority before an exchange is answered from this member's own state. */
const CATCH_UP_MS = 1000;

const Millis = z.number().int();
const CredentialBody = z.object({
  name: z.string(),
  permissions: z.array(z.string()),
  created_by: z.string(),
  created_at_millis: Millis,
  rotated_at_millis: Millis.optional(),
  previous_expires_at_millis: Millis.optional()
    .openapi({ description: "When the secret that was replaced stops working" }),
}).openapi("Credential");

const IssuedBody = z.object({
  credential: CredentialBody,
  secret: z.string().openapi({ description: "Shown only this once" }),
  brokers: z.array(z.string()).openapi({ description: "Client addresses of the brokers" }),
}).openapi("IssuedCredential");

export function addCredentialRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  addReading(app, context);
  addWriting(app, context);
  addExchange(app, context);
}

function addReading(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store } = context;
  const route = routesOf(app, context, "Credentials");
  const guard = withinTenant("rbac.view");
  const visibleTo = ({ permissions }: Caller) => (credential: Credential) =>
    coversCredential(scopesOf(permissions, "rbac.view"), credential);
  route(`GET ${ALL}`, {
    summary: "List the credentials within the caller's scopes",
    guard,
    query: PageQuery,
    answers: { 200: json(pageOf(CredentialBody), "Credentials by name") },
  }, ({ path: { tenant }, query, caller }) => {
    const rows = store.state.credentials.under([tenant], afterOf(query)).filter(visibleTo(caller));
    return pageFrom(rows.map(shown), query, ({ name }) => keyOf(tenant, name));
  });
  route(`GET ${ONE}`, {
    summary: "Show a credential, without its secret",
    guard,
    answers: { 200: json(CredentialBody, "The credential") },
  }, ({ path: { tenant, credential: name }, caller }) => {
    const stored = store.state.credentials.get(keyOf(tenant, name));
    const isVisible = stored !== undefined && visibleTo(caller)(stored);
    return shown(found(isVisible ? stored : undefined, `credential ${name}`));
  });
}

function addWriting(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store } = context;
  const route = routesOf(app, context, "Credentials");
  const guard = withinTenant("rbac.policy.manage");
  const target = ({ tenant, permissions }: Caller, name: string) => ({
    tenant_id: tenant,
    name,
    scopes: scopesOf(permissions, "rbac.policy.manage").map(formatObject),
  });
  const issue = async (write: (secret_hash: string) => Promise<unknown>) => {
    const secret = `felix_${randomBytes(32).toString("hex")}`;
    const credential = shown(await write(hashSecret(secret)) as Credential);
    return { credential, secret, brokers: brokerAddresses(store) };
  };
  route(`POST ${ALL}`, {
    summary: "Create a credential",
    guard,
    audit: "credential.create",
    body: z.object({ name: Name, permissions: z.array(Text).min(1).max(MAX_PERMISSIONS) }),
    answers: { 201: json(IssuedBody, "The credential and its secret") },
  }, async ({ body: { name, permissions }, caller, request }) => {
    request.set("object", name);
    checkPermissions(caller.tenant, permissions);
    await checkCreateActions(store, permissions);
    return await issue((secret_hash) =>
      store.write({
        op: "create_credential",
        ...target(caller, name),
        permissions: [...new Set(permissions)].sort(),
        secret_hash,
        created_by: caller.subject,
      })
    );
  });
  route(`POST ${ONE}/rotate`, {
    summary: "Replace a credential's secret",
    guard,
    audit: "credential.rotate",
    body: z.object({
      grace_seconds: z.number().int().min(0).max(MAX_GRACE_SECONDS).optional()
        .openapi({ description: "How long the old secret still works; default 0" }),
    }),
    hasOptionalBody: true,
    answers: { 200: json(IssuedBody, "The credential and its new secret") },
  }, async ({ path: { credential: name }, body: { grace_seconds = 0 }, caller, request }) => {
    request.set("object", name);
    const rotation = { ...target(caller, name), grace_secs: grace_seconds };
    return await issue((secret_hash) =>
      store.write({ op: "rotate_credential", ...rotation, secret_hash })
    );
  });
  route(`DELETE ${ONE}`, {
    summary: "Revoke a credential and its tokens",
    guard,
    audit: "credential.delete",
  }, async ({ path: { credential: name }, caller, request }) => {
    request.set("object", name);
    const deleted = await store.write({ op: "delete_credential", ...target(caller, name) });
    const warnings = brokerWarnings(store, deleted as Credential);
    if (warnings.length > 0) request.header("x-felix-warnings", JSON.stringify(warnings));
  });
}

/** One warning for each broker in service that may depend on a revoked credential. */
function brokerWarnings({ state }: MetadataStore, { permissions }: Credential): string[] {
  return [...state.nodes.values()]
    .filter(({ node_id, status }) =>
      status.lifecycle !== "left" && permissions.includes(`node.manage:node:${node_id}`)
    )
    .map(({ node_id }) =>
      `broker ${node_id} drops out of the cluster unless it gets a new ` +
      "credential: felix cluster add --replace, or " +
      offeredCommand(["credential", "create", { node: node_id }])
    );
}

function addExchange(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store, tokens, nowMs } = context;
  routesOf(app, context, "Credentials", "Tokens")("POST /v1/tenants/{tenant}/token/credential", {
    summary: "A token for a credential's secret, which stays valid",
    audit: "token.credential",
    body: z.object({ name: Name, secret: Text, ...NarrowingBody.shape }),
    answers: {
      200: json(TokensBody.omit({ refresh_token: true, refresh_expires_in: true }), "The token"),
    },
  }, async ({ path: { tenant }, body: { name, secret, ...narrowing }, request }) => {
    request.set("object", name);
    const isCurrent = await catchUp(store);
    const credential = store.state.credentials.get(keyOf(tenant, name));
    const hashes = credential === undefined ? [] : validHashes(credential, nowMs());
    const hash = hashSecret(secret);
    if (isOneOfSecrets(hash, hashes)) {
      const permissions = credentialPermissions(credential!);
      const credentialIds = credentialClaims(credential!, hash);
      const holder = { subject: credentialSubject(name), credentialIds };
      return await tokens.grant(tenant, holder, permissions, narrowing);
    }
    if (!isCurrent) throw new Refused("cannot_verify", "this instance is not ready yet");
    const advice = "it may have been rotated or deleted; ask an administrator for a new file";
    throw new Refused("invalid_token", `the credential is not valid: ${advice}`);
  });
}

/**
 * Waits for this member to apply every acknowledged write; returns whether it has. If not, it still
 * accepts the secrets that it knows, so that clients survive a loss of quorum.
 */
async function catchUp(store: MetadataStore): Promise<boolean> {
  if (store.notReady !== null) return false;
  try {
    return await barrierWithin(store, CATCH_UP_MS);
  } catch (error) {
    if (error instanceof StoreUnavailable) return false;
    throw error;
  }
}

function checkPermissions(tenant: string, permissions: readonly string[]): void {
  const wrong = permissions.find((text) => parsePermission(tenant, text) === null);
  if (wrong === undefined) return;
  const advice = namesSubjects(wrong)
    ? "only a user's token (createToken) can be limited to subjects"
    : ACTIONS.some((action) => wrong.startsWith(`${action}:`))
    ? `write ACTION:OBJECT, as stream.publish:stream:${tenant}/default/orders`
    : `it starts with one of ${ACTIONS.join(", ")}`;
  throw new ApiError(400, "validation_error", `${wrong} is not a permission: ${advice}`);
}

/** Refuses a credential with a create-only action while the cluster may go back to 0.11.0. */
export async function checkCreateActions(
  store: MetadataStore,
  permissions: readonly string[],
): Promise<void> {
  if (!hasCreateAction(permissions)) return;
  await store.barrier();
  if (mayUseLevel8(store.state)) return;
  const message = "stream.create and cache.create are not enabled for credentials: " +
    `run ${offeredCommand(["feature", "finalize", CREATE_ACTIONS_FEATURE])}`;
  throw new ApiError(409, "not_finalized", message);
}

export function brokerAddresses({ state }: MetadataStore): string[] {
  return [...state.nodes.values()].flatMap(({ spec }) => spec.client_addr ?? []);
}

function shown(credential: Credential) {
  const { name, permissions, created_by, created_at_millis, rotated_at_millis, previous } =
    credential;
  return {
    name,
    permissions,
    created_by,
    created_at_millis,
    ...(rotated_at_millis === undefined ? {} : { rotated_at_millis }),
    ...(previous === undefined ? {} : { previous_expires_at_millis: previous.expires_at_millis }),
  };
}
