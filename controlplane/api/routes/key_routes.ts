// A tenant's signing keys and their rotation (spec/auth.md §3.2). Responses contain key ids only,
// never key material.

import type { OpenAPIHono, z } from "@hono/zod-openapi";
import { createSigningKey } from "../../auth/signing_keys.ts";
import type { Command } from "../../state/command.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { KeyNamesBody } from "../auth_schemas.ts";
import { found } from "../errors.ts";
import { overPath } from "../guards.ts";
import { json, routesOf } from "../route.ts";

const ALL = "/v1/tenants/{tenant}/signing-keys";

export function addKeyRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store } = context;
  const route = routesOf(app, context, "Signing keys");
  const guard = overPath("tenant.manage", "tenant");
  const change = async (command: Command) =>
    await store.write(command) as z.infer<typeof KeyNamesBody>;
  route(`GET ${ALL}`, {
    summary: "List the keys",
    guard,
    answers: { 200: json(KeyNamesBody, "The key ids") },
  }, ({ path: { tenant } }) => {
    const { current, previous } = found(store.state.auth.get(tenant), `tenant ${tenant}`);
    return { current: current.kid, verifying: previous.map(({ kid }) => kid) };
  });
  route(`POST ${ALL}`, {
    summary: "Publish a new key that does not sign yet",
    guard,
    audit: "key.stage",
    answers: { 201: json(KeyNamesBody, "All keys") },
  }, async ({ path: { tenant: tenant_id }, request }) => {
    const key = createSigningKey();
    request.set("object", key.kid);
    return await change({ op: "stage_signing_key", tenant_id, key });
  });
  const changeOne = (
    place: `${"POST" | "DELETE"} ${typeof ALL}/{kid}${string}`,
    name: "activate" | "retire",
    summary: string,
  ): void =>
    route(place, {
      summary,
      guard,
      audit: `key.${name}`,
      answers: { 200: json(KeyNamesBody, "All keys") },
    }, async ({ path: { tenant: tenant_id, kid }, request }) => {
      request.set("object", kid);
      return await change({ op: `${name}_signing_key`, tenant_id, kid });
    });
  changeOne(`POST ${ALL}/{kid}/activate`, "activate", "Start signing with a published key");
  changeOne(
    `DELETE ${ALL}/{kid}`,
    "retire",
    "Remove a key that does not sign: its tokens become invalid",
  );
}
