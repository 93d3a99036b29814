// Tenants (spec/controlplane.md §4.1).

import type { OpenAPIHono } from "@hono/zod-openapi";
import { createSigningKey } from "../../auth/signing_keys.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { found } from "../errors.ts";
import { overCluster, overTenantOrCluster } from "../guards.ts";
import { afterOf, pageFrom, pageOf, PageQuery } from "../paging.ts";
import { json, routesOf } from "../route.ts";
import { TenantBody } from "../../model/schemas.ts";

export function addTenantRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store } = context;
  const route = routesOf(app, context, "Tenants");
  route("GET /v1/tenants", {
    summary: "List tenants",
    guard: overCluster("tenant.manage"),
    query: PageQuery,
    answers: { 200: json(pageOf(TenantBody), "Tenants by id") },
  }, ({ query }) => {
    const rows = store.state.tenants.under([], afterOf(query));
    return pageFrom(rows, query, ({ tenant_id }) => tenant_id);
  });
  route("POST /v1/tenants", {
    summary: "Create a tenant",
    guard: overCluster("tenant.manage"),
    audit: "tenant.create",
    body: TenantBody,
    answers: { 201: json(TenantBody, "The tenant") },
  }, async ({ body: tenant }) => {
    await store.write({ op: "create_tenant", tenant, signing_key: createSigningKey() });
    return tenant;
  });
  route("GET /v1/tenants/{tenant}", {
    summary: "Show a tenant",
    guard: overTenantOrCluster("tenant.manage"),
    answers: { 200: json(TenantBody, "The tenant") },
  }, ({ path: { tenant } }) => found(store.state.tenants.get(tenant), `tenant ${tenant}`));
  route("DELETE /v1/tenants/{tenant}", {
    summary: "Delete a tenant and everything in it",
    guard: overCluster("tenant.manage"),
    audit: "tenant.delete",
  }, async ({ path: { tenant } }) => {
    await store.write({ op: "delete_tenant", tenant_id: tenant });
  });
}
