// Authorization guards for routes (spec/controlplane.md §2, §4). Tenant routes need a token of the
// tenant in the path; other routes accept a token of any tenant.

import { machineOf } from "@felix/service";
import type { Context } from "@hono/hono";
import { requirePermission, requireScopes } from "../auth/caller.ts";
import { allows } from "../auth/permissions.ts";
import type { Action } from "../auth/permissions.ts";
import { CLUSTER, formatObject, nodeObject, tenantObject } from "../auth/rbac_object.ts";
import type { RbacKind, RbacObject } from "../auth/rbac_object.ts";
import { Refused } from "../auth/refusal.ts";
import type { ApiContext, ApiVariables } from "./api_context.ts";
import type { Guard } from "./route.ts";

type CallerGuard = Guard<Pick<ApiContext, "callers">>;

/** Path parameters that identify an object, by object kind. */
const NAMES = {
  tenant: [],
  namespace: ["namespace"],
  stream: ["namespace", "stream"],
  cache: ["namespace", "cache"],
} as const satisfies Partial<Record<RbacKind, readonly string[]>>;

/** The actions that let a caller list a stream or cache, and see its settings. */
export const SEEN_WITH = {
  stream: ["stream.manage", "stream.read", "stream.subscribe"],
  cache: ["cache.manage", "cache.read"],
} as const satisfies Record<string, readonly Action[]>;

/** The actions that let a caller create a stream or cache. */
export const CREATED_WITH = {
  stream: ["stream.create", "stream.manage"],
  cache: ["cache.create", "cache.manage"],
} as const satisfies Record<string, readonly Action[]>;

export function authorization(request: Context): string | null {
  return request.req.header("authorization") ?? null;
}

/** Requires `action` on `object` and records both for the audit log. @throws {Refused} */
export function demand(request: Context<ApiVariables>, action: Action, object: RbacObject): void {
  request.set("action", action);
  request.set("object", formatObject(object));
  requirePermission(request.get("caller").permissions, action, object);
}

/** Requires one of `actions` on `object`; a refusal names the first. @throws {Refused} */
export function demandAny(
  request: Context<ApiVariables>,
  actions: readonly Action[],
  object: RbacObject,
): void {
  const { permissions } = request.get("caller");
  demand(request, actions.find((each) => allows(permissions, each, object)) ?? actions[0]!, object);
}

/** Requires one of the actions on the object in the path, with a token of its tenant. */
export function overPath(
  needed: Action | readonly Action[],
  kind: keyof typeof NAMES,
): CallerGuard {
  const actions = [needed].flat();
  return ofTenant((request) => {
    const names = NAMES[kind].map((name) => request.req.param(name)!);
    const object = tenantObject(kind, request.req.param("tenant")!, ...names);
    demandAny(request, actions, object);
  });
}

/** Requires `action` on any object in the tenant; the route filters its results. */
export function withinTenant(action: Action): CallerGuard {
  return ofTenant((request) => {
    request.set("action", action);
    requireScopes(request.get("caller").permissions, action);
  });
}

/** Like `withinTenant`, for one of `actions` on any object in the path's namespace. */
export function withinNamespace(...actions: readonly Action[]): CallerGuard {
  return ofTenant((request) => {
    const namespace = request.req.param("namespace")!;
    const { permissions } = request.get("caller");
    request.set("action", actions[0]!);
    const reaches = permissions.some(({ action, object: { tenant, path: [name = "*"] } }) =>
      actions.includes(action) && tenant !== null && (name === "*" || name === namespace)
    );
    if (!reaches) throw new Refused("forbidden", `the token does not allow ${actions[0]} here`);
  });
}

/** Requires `action` on the cluster, or on the path's tenant with that tenant's token. */
export function overTenantOrCluster(action: Action): CallerGuard {
  return ofAny((request) => {
    const { tenant, permissions } = request.get("caller");
    const isOwn = tenant === request.req.param("tenant") && !allows(permissions, action, CLUSTER);
    demand(request, action, isOwn ? tenantObject("tenant", tenant) : CLUSTER);
  });
}

/** Requires `action` on the cluster. */
export function overCluster(action: Action): CallerGuard {
  return ofAny((request) => demand(request, action, CLUSTER));
}

/** Requires `action` on any object; the route must then check the node named in the body. */
export function withinCluster(action: Action): CallerGuard {
  return ofAny((request) => {
    request.set("action", action);
    requireScopes(request.get("caller").permissions, action);
  });
}

/** Requires `action` on a node, on its machine or on the cluster. @throws {Refused} */
export function demandOfNode(request: Context<ApiVariables>, action: Action, id: string): void {
  const machine = nodeObject(machineOf(id));
  const ownsMachine = allows(request.get("caller").permissions, action, machine);
  demand(request, action, ownsMachine ? machine : nodeObject(id));
  request.set("object", formatObject(nodeObject(id)));
}

/** Requires `action` on the broker in the path, on that broker's machine or on the cluster. */
export function overNode(action: Action): CallerGuard {
  return ofAny((request) => demandOfNode(request, action, request.req.param("node")!));
}

/**
 * Requires `action` on the cluster. If the broker in the path is an additional worker of a machine,
 * `action` on that worker or on its machine is enough.
 */
export function overWorkerOrCluster(action: Action): CallerGuard {
  return ofAny((request) => {
    const id = request.req.param("node")!;
    if (machineOf(id) === id) demand(request, action, CLUSTER);
    else demandOfNode(request, action, id);
  });
}

/** Requires any valid token of the path's tenant; the route checks its permissions. */
export function anyOfTenant(): CallerGuard {
  return ofTenant(() => {});
}

function ofTenant(authorize: (request: Context<ApiVariables>) => void): CallerGuard {
  return async (request, { callers }) => {
    const tenant = request.req.param("tenant")!;
    request.set("caller", await callers.ofTenant(tenant, authorization(request)));
    authorize(request);
  };
}

function ofAny(authorize: (request: Context<ApiVariables>) => void): CallerGuard {
  return async (request, { callers }) => {
    request.set("caller", await callers.ofCluster(authorization(request)));
    authorize(request);
  };
}
