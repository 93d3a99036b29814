// Identity providers that a tenant trusts (spec/auth.md §5.1).

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { removalNeedsClusterPermission } from "../../auth/providers/issuer_administration.ts";
import { allows } from "../../auth/permissions.ts";
import { CLUSTER } from "../../auth/rbac_object.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { IssuerBody } from "../auth_schemas.ts";
import { demand, overPath } from "../guards.ts";
import { json, routesOf } from "../route.ts";

const ALL = "/v1/tenants/{tenant}/idp-issuers";

export function addIssuerRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store, providers } = context;
  const route = routesOf(app, context, "Identity providers");
  route(`GET ${ALL}`, {
    summary: "List the identity providers",
    guard: overPath("tenant.manage", "tenant"),
    answers: { 200: json(z.object({ items: z.array(IssuerBody) }), "By issuer") },
  }, ({ path: { tenant } }) => ({ items: [...store.state.issuers.under([tenant])] }));
  route(`POST ${ALL}`, {
    summary: "Add or update a trusted identity provider",
    description:
      "Changing one, and trusting one that another tenant trusts, needs a cluster permission as " +
      "well.",
    guard: overPath("tenant.manage", "tenant"),
    audit: "idp.upsert",
    body: IssuerBody,
  }, async ({ path: { tenant: tenant_id }, body: issuer, caller }) => {
    await providers.checkIssuer(issuer);
    const may_take_over = allows(caller.permissions, "tenant.manage", CLUSTER);
    await store.write({ op: "upsert_idp_issuer", tenant_id, issuer, may_take_over });
  });
  route(`DELETE ${ALL}/{issuer}`, {
    summary: "Stop trusting an identity provider",
    description:
      "Takes a cluster permission as well, unless the caller may write every policy of the " +
      "tenant.",
    guard: overPath("tenant.manage", "tenant"),
    audit: "idp.delete",
  }, async ({ path: { tenant: tenant_id, issuer }, caller, request }) => {
    const policies = [...store.state.policies.under([tenant_id])];
    if (removalNeedsClusterPermission(tenant_id, caller.permissions, policies)) {
      demand(request, "tenant.manage", CLUSTER);
    }
    await store.write({ op: "delete_idp_issuer", tenant_id, issuer });
  });
}
