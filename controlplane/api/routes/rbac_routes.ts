// A tenant's policies and role assignments (spec/auth.md §8.6). Callers see and grant only
// permissions within their own scopes. The state machine authorizes each change when it applies it.

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { scopesOf, visibleGroupings, visiblePolicies } from "../../auth/rbac_administration.ts";
import { formatObject, parseObject } from "../../auth/rbac_object.ts";
import type { RbacObject } from "../../auth/rbac_object.ts";
import { groupingKey, policyKey } from "../../state/commands/auth_commands.ts";
import type { AuthCommand } from "../../state/command.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { GroupingBody, PolicyBody } from "../auth_schemas.ts";
import { ApiError } from "../errors.ts";
import { withinTenant } from "../guards.ts";
import { afterOf, pageFrom, pageOf, PageQuery } from "../paging.ts";
import type { Page, PageRequest } from "../paging.ts";
import { json, routesOf } from "../route.ts";

type Policy = z.infer<typeof PolicyBody>;
type Grouping = z.infer<typeof GroupingBody>;

/** The differences between the routes for policies and those for role assignments (groupings). */
interface Rules<Rule> {
  readonly name: "policy" | "grouping";
  readonly place: "policies" | "groupings";
  readonly schema: typeof PolicyBody | typeof GroupingBody;
  readonly manage: "rbac.policy.manage" | "rbac.assignment.manage";
  /** OpenAPI summaries of the routes that list, add and remove these rules. */
  readonly summaries: readonly [string, string, string];
  readonly keyOf: (tenant: string, rule: Rule) => string;
  /** Formats a rule for the audit log. */
  readonly textOf: (rule: Rule) => string;
  /** Validates a rule that is added. One that is already stored can always be removed. */
  readonly checkNew?: (rule: Rule) => void;
  readonly visible: (tenant: string, scopes: readonly RbacObject[]) => readonly Rule[];
}

export function addRbacRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const rulesOf = (tenant: string) => ({
    policies: [...context.store.state.policies.under([tenant])],
    groupings: [...context.store.state.groupings.under([tenant])],
  });
  addRules<Policy>(app, context, {
    name: "policy",
    place: "policies",
    schema: PolicyBody,
    manage: "rbac.policy.manage",
    summaries: [
      "List the policies within the caller's scopes",
      "Grant a permission to a subject",
      "Revoke a permission",
    ],
    keyOf: policyKey,
    checkNew: refuseMisfit,
    textOf: ({ subject, action, object }) => `${subject} ${action}:${object}`,
    visible: (tenant, scopes) =>
      visiblePolicies(tenant, scopes, rulesOf(tenant).policies) as Policy[],
  });
  addRules<Grouping>(app, context, {
    name: "grouping",
    place: "groupings",
    schema: GroupingBody,
    manage: "rbac.assignment.manage",
    summaries: [
      "List the assignments of roles whose policies the caller can view",
      "Assign a role",
      "Remove a role assignment",
    ],
    keyOf: groupingKey,
    textOf: ({ user, role }) => `${user} ${role}`,
    visible: (tenant, scopes) => visibleGroupings(tenant, scopes, rulesOf(tenant)),
  });
}

/** Refuses an action on caches over a stream or group, and the reverse, since it grants nothing. */
function refuseMisfit({ action, object }: Policy): void {
  const kind = parseObject(object)?.kind;
  const isMisfit = action.startsWith("cache.")
    ? kind === "stream" || kind === "group"
    : kind === "cache" && /^(stream|group)\./.test(action);
  if (!isMisfit) return;
  const fitting = kind === "cache" ? "stream" : "cache";
  const message =
    `${action} does not apply to a ${kind}: name an object that begins with ${fitting}:`;
  throw new ApiError(400, "validation_error", message);
}

function addRules<Rule extends Policy | Grouping>(
  app: OpenAPIHono<ApiVariables>,
  context: ApiContext,
  { name, place, schema, manage, summaries, keyOf, textOf, checkNew, visible }: Rules<Rule>,
): void {
  const route = routesOf(app, context, "Permissions");
  const all = `/v1/tenants/{tenant}/rbac/${place}` as const;
  const Listing = z.union([z.array(schema), pageOf(schema)]);
  route(`GET ${all}`, {
    summary: summaries[0],
    guard: withinTenant("rbac.view"),
    query: PageQuery,
    answers: { 200: json(Listing, "All of them, or a page when one is asked for") },
  }, ({ path: { tenant }, query, caller }) => {
    const rules = visible(tenant, scopesOf(caller.permissions, "rbac.view"));
    return allOrPage(rules, query, (rule) => keyOf(tenant, rule));
  });
  for (const [method, change, summary] of [["POST", "add", 1], ["DELETE", "remove", 2]] as const) {
    route(`${method} ${all}`, {
      summary: summaries[summary],
      guard: withinTenant(manage),
      audit: `rbac.${name}.${change}`,
      body: schema,
    }, async ({ path: { tenant: tenant_id }, body, caller, request }) => {
      request.set("object", textOf(body as Rule));
      if (change === "add") checkNew?.(body as Rule);
      const scopes = scopesOf(caller.permissions, manage).map(formatObject);
      const command = { op: `${change}_rbac_${name}`, tenant_id, [name]: body, scopes };
      await context.store.write(command as unknown as AuthCommand);
    });
  }
}

/** Returns a page if the request asks for one, else all rules, which older clients expect. */
function allOrPage<Rule>(
  rules: readonly Rule[],
  query: PageRequest,
  keyOf: (rule: Rule) => string,
): readonly Rule[] | Page<Rule> {
  if (query.limit === undefined && query.cursor === undefined) return rules;
  const after = afterOf(query);
  return pageFrom(rules.filter((rule) => after === null || keyOf(rule) > after), query, keyOf);
}
