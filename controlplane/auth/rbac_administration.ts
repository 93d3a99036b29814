// Authorizes viewing and changing policies and groupings (spec/auth.md §8.6).
//
// Callers cannot grant permissions beyond their own scopes, whether by policy, role or nested role.
// Pure: a command carries its caller's scopes, and the state machine checks them when it applies
// the command.

import type { Grouping, Policy } from "../model/records.ts";
import { subjectsOf } from "./effective_permissions.ts";
import type { RbacRules } from "./effective_permissions.ts";
import type { Action, Permission } from "./permissions.ts";
import { parseObjectOf, within } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";

/** The objects over which `permissions` allow `action`. */
export function scopesOf(permissions: readonly Permission[], action: Action): RbacObject[] {
  return permissions.filter((held) => held.action === action).map(({ object }) => object);
}

/** Whether a caller with `scopes` may add or remove a policy over `object`. */
export function mayWritePolicy(scopes: readonly RbacObject[], object: RbacObject): boolean {
  return scopes.some((scope) => within(scope, object));
}

/**
 * Whether a caller with `scopes` may assign `role`: all its policies must be within them. A role
 * without policies is refused, because it could gain any later.
 */
export function mayAssignRole(
  tenant: string,
  scopes: readonly RbacObject[],
  role: string,
  rules: RbacRules,
): boolean {
  const policies = policiesOf(role, rules);
  return policies.length > 0 && policies.every((policy) => covers(tenant, scopes, policy));
}

/** Whether a caller with `scopes` may remove an assignment of `role`. */
export function mayUnassignRole(
  tenant: string,
  scopes: readonly RbacObject[],
  role: string,
  rules: RbacRules,
): boolean {
  if (policiesOf(role, rules).length > 0) return mayAssignRole(tenant, scopes, role, rules);
  return mayWritePolicy(scopes, { kind: "tenant", tenant, path: [] });
}

/** The policies visible to a caller that has `rbac.view` on `scopes`. */
export function visiblePolicies(
  tenant: string,
  scopes: readonly RbacObject[],
  policies: readonly Policy[],
): Policy[] {
  return policies.filter((policy) => covers(tenant, scopes, policy));
}

/**
 * The role assignments whose role has a policy that is visible within `scopes`. A viewer of the
 * whole tenant also sees those of a role without policies of its own, which may gain some later.
 */
export function visibleGroupings(
  tenant: string,
  scopes: readonly RbacObject[],
  { policies, groupings }: RbacRules,
): Grouping[] {
  const visible = visiblePolicies(tenant, scopes, policies);
  const roles = new Set(visible.map(({ subject }) => subject));
  const subjects = new Set(policies.map(({ subject }) => subject));
  const seesTenant = mayWritePolicy(scopes, { kind: "tenant", tenant, path: [] });
  return groupings.filter(({ role }) => roles.has(role) || (seesTenant && !subjects.has(role)));
}

/** A role's policies, including inherited ones. */
function policiesOf(role: string, { policies, groupings }: RbacRules): Policy[] {
  const subjects = subjectsOf({ id: role, groups: [] }, groupings);
  return policies.filter(({ subject }) => subjects.has(subject));
}

function covers(tenant: string, scopes: readonly RbacObject[], policy: Policy): boolean {
  const object = parseObjectOf(tenant, policy.object);
  return object !== null && mayWritePolicy(scopes, object);
}
