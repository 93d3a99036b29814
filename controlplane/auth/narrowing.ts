// Restricts a token to a subset of the caller's permissions (spec/auth.md §4.1, §4.2). The result
// never exceeds the input. An unparsable entry or an empty list matches nothing.

import { VIEW_CLUSTER } from "@felix/service";
import type { Narrowing } from "../model/records.ts";
import { formatPermission, isBrokerAction, parsePermission } from "./permissions.ts";
import type { Permission } from "./permissions.ts";
import { parseObjectOf, within } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { Refused } from "./refusal.ts";

/** Maximum entries per list; the lists are stored with each refresh token. */
const MAX_ENTRIES = 256;
/** Longest entry in characters. */
const MAX_ENTRY_LENGTH = 1024;

/** Restricts `permissions` to those that `narrowing` allows; deduplicated, in their order. */
export function narrow(
  tenant: string,
  permissions: readonly Permission[],
  narrowing: Narrowing,
): Permission[] {
  const { requested, resources, permissions: pairs } = narrowing;
  if (pairs !== undefined) {
    const wanted = pairs.flatMap((pair) => parsePermission(tenant, pair) ?? []);
    return unique(
      permissions.flatMap((held) =>
        wanted.flatMap(({ action, object }) => action === held.action ? cut(held, object) : [])
      ),
    );
  }
  const retained = requested === undefined
    ? permissions
    : permissions.filter(({ action }) => requested.includes(action));
  if (resources === undefined) return unique(retained);
  const scopes = resources.flatMap((text) => parseObjectOf(tenant, text) ?? []);
  return unique(retained.flatMap((held) => scopes.flatMap((scope) => cut(held, scope))));
}

/** The subset of `permissions` that brokers understand. */
export function forBrokers(permissions: readonly Permission[]): Permission[] {
  return permissions.filter((each) =>
    isBrokerAction(each.action) || formatPermission(each) === VIEW_CLUSTER
  );
}

/**
 * Validates a client's narrowing request.
 *
 * @throws {Refused} `bad_request`
 */
export function checkNarrowing(tenant: string, narrowing: Narrowing): void {
  const { requested, resources, permissions } = narrowing;
  for (const list of [requested, resources, permissions]) {
    if (list === undefined) continue;
    if (list.length > MAX_ENTRIES || list.some((entry) => entry.length > MAX_ENTRY_LENGTH)) {
      throw new Refused(
        "bad_request",
        `a list has over ${MAX_ENTRIES} entries, or one that is too long`,
      );
    }
  }
  if (permissions === undefined) return;
  // Require `requested: []` with `permissions`: a control plane that does not know `permissions`
  // then grants nothing instead of everything.
  if (requested?.length !== 0 || (resources?.length ?? 0) > 0) {
    const rule = "`permissions` needs `requested` to be [] and no `resources`";
    throw new Refused("bad_request", rule);
  }
  const unreadable = permissions.findIndex((pair) => parsePermission(tenant, pair) === null);
  if (unreadable >= 0) {
    throw new Refused("bad_request", `permissions[${unreadable}] is not \`action:object\``);
  }
}

/** Intersects `held` with `scope`; returns zero or one permission. */
function cut(held: Permission, scope: RbacObject): Permission[] {
  const { action, object } = held;
  if (within(scope, object)) return [held];
  if (scope.kind === object.kind) return within(object, scope) ? [{ action, object: scope }] : [];
  // A permission on all namespaces (`*`) is narrowed to the namespace that `scope` names.
  const [namespace = "*"] = scope.path;
  const reachesIn = scope.kind === "namespace" && object.tenant === scope.tenant &&
    object.path.length > 1 && object.path[0] === "*";
  return reachesIn
    ? [{ action, object: { ...object, path: [namespace, ...object.path.slice(1)] } }]
    : [];
}

function unique(permissions: readonly Permission[]): Permission[] {
  const byText = new Map<string, Permission>();
  for (const permission of permissions) {
    const text = formatPermission(permission);
    if (!byText.has(text)) byText.set(text, permission);
  }
  return [...byText.values()];
}
