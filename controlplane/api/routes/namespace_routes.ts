// Namespaces (spec/controlplane.md §4.1).

import type { OpenAPIHono } from "@hono/zod-openapi";
import { scopesOf } from "../../auth/rbac_administration.ts";
import { tenantObject, within } from "../../auth/rbac_object.ts";
import type { Namespace } from "../../model/records.ts";
import { keyOf } from "../../state/table.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { found } from "../errors.ts";
import { demand, overPath, withinTenant } from "../guards.ts";
import { afterOf, pageFrom, pageOf, PageQuery } from "../paging.ts";
import { json, routesOf } from "../route.ts";
import { NamespaceBody, NewNamespace } from "../../model/schemas.ts";

const ALL = "/v1/tenants/{tenant}/namespaces";

export function addNamespaceRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store } = context;
  const route = routesOf(app, context, "Namespaces");
  route(`GET ${ALL}`, {
    summary: "List the namespaces that the caller manages",
    guard: withinTenant("ns.manage"),
    query: PageQuery,
    answers: { 200: json(pageOf(NamespaceBody), "Namespaces by name") },
  }, ({ path: { tenant }, query, caller }) => {
    const scopes = scopesOf(caller.permissions, "ns.manage");
    const isVisible = ({ namespace }: Namespace): boolean =>
      scopes.some((scope) => within(scope, tenantObject("namespace", tenant, namespace)));
    const rows = store.state.namespaces.under([tenant], afterOf(query)).filter(isVisible);
    return pageFrom(rows, query, ({ namespace }) => keyOf(tenant, namespace));
  });
  route(`POST ${ALL}`, {
    summary: "Create a namespace",
    guard: withinTenant("ns.manage"),
    audit: "namespace.create",
    body: NewNamespace,
    answers: { 201: json(NamespaceBody, "The namespace") },
  }, async ({ path: { tenant }, body, request }) => {
    const namespace = { tenant_id: tenant, ...body };
    demand(request, "ns.manage", tenantObject("namespace", tenant, namespace.namespace));
    await store.write({ op: "create_namespace", namespace });
    return namespace;
  });
  route(`GET ${ALL}/{namespace}`, {
    summary: "Show a namespace",
    guard: overPath("ns.manage", "namespace"),
    answers: { 200: json(NamespaceBody, "The namespace") },
  }, ({ path: { tenant, namespace } }) => {
    const stored = store.state.namespaces.get(keyOf(tenant, namespace));
    return found(stored, `namespace ${tenant}/${namespace}`);
  });
  route(`DELETE ${ALL}/{namespace}`, {
    summary: "Delete a namespace and everything in it",
    guard: overPath("ns.manage", "namespace"),
    audit: "namespace.delete",
  }, async ({ path: { tenant: tenant_id, namespace } }) => {
    await store.write({ op: "delete_namespace", key: { tenant_id, namespace } });
  });
}
