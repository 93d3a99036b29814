// Sets a tenant's initial permissions (spec/controlplane.md §13). They can be replaced until one of
// the named administrators obtains a token. A mistyped name thus locks no one out, and an active
// administrator cannot be displaced.

import { subjectsOf } from "../../auth/effective_permissions.ts";
import { parseObject, within } from "../../auth/rbac_object.ts";
import type { Policy, RefreshToken } from "../../model/records.ts";
import { groupingKey, policyKey } from "./auth_commands.ts";
import { addTenant } from "./catalog_commands.ts";
import type { BootstrapCommand, Moment } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import type { Metadata } from "../metadata.ts";
import { keyOf } from "../table.ts";

/** The role of a tenant's first administrators. */
export const ADMIN_ROLE = "role:tenant-admin";

/** Initializes a tenant. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyBootstrap(
  state: Metadata,
  { tenant, signing_key, policies, groupings, issuers }: BootstrapCommand,
  { level }: Moment,
): { readonly kid: string } {
  const { tenant_id } = tenant;
  const known = state.auth.get(tenant_id);
  if (known?.bootstrapped) {
    if (!known.awaits_admin) {
      const why = "its administrators can change it with `felix rbac` and `felix issuer`";
      throw new CommandRefused("already_initialized", `tenant ${tenant_id} is in use: ${why}`);
    }
    dropRules(state, tenant_id);
  }
  if (!state.tenants.has(tenant_id)) addTenant(state, tenant);
  const keys = known ?? { current: signing_key, previous: [] };
  const awaiting = level >= 3 ? { awaits_admin: true } as const : {};
  state.auth.set(tenant_id, { ...keys, bootstrapped: true, ...awaiting });
  for (const issuer of issuers) state.issuers.set(keyOf(tenant_id, issuer.issuer), issuer);
  const missing = defaultPolicies(tenant_id).filter((wanted) =>
    !policies.some((given) => covers(given, wanted))
  );
  for (const policy of [...policies, ...missing]) {
    state.policies.set(policyKey(tenant_id, policy), policy);
  }
  for (const grouping of groupings) {
    state.groupings.set(groupingKey(tenant_id, grouping), grouping);
  }
  return { kid: keys.current.kid };
}

/** Ends a tenant's bootstrap phase when one of its administrators logs in. */
export function noteLogin(state: Metadata, login: RefreshToken): void {
  const { tenant_id, principal_id, groups } = login;
  const auth = state.auth.get(tenant_id);
  if (!auth?.awaits_admin) return;
  const groupings = [...state.groupings.under([tenant_id])];
  if (!subjectsOf({ id: principal_id, groups }, groupings).has(ADMIN_ROLE)) return;
  const { awaits_admin: _, ...settled } = auth;
  state.auth.set(tenant_id, settled);
}

function dropRules(state: Metadata, tenant: string): void {
  for (const { issuer } of [...state.issuers.under([tenant])]) {
    state.issuers.delete(keyOf(tenant, issuer));
  }
  for (const policy of [...state.policies.under([tenant])]) {
    state.policies.delete(policyKey(tenant, policy));
  }
  for (const grouping of [...state.groupings.under([tenant])]) {
    state.groupings.delete(groupingKey(tenant, grouping));
  }
}

/** Default policies of the administrator role, added unless the request covers them. */
function defaultPolicies(tenant: string): Policy[] {
  const subject = ADMIN_ROLE;
  const actions = ["tenant.manage", "rbac.view", "rbac.policy.manage", "rbac.assignment.manage"];
  return [
    ...actions.map((action) => ({ subject, object: `tenant:${tenant}`, action })),
    { subject, object: `namespace:${tenant}/*`, action: "ns.manage" },
  ];
}

function covers(given: Policy, wanted: Policy): boolean {
  if (given.subject !== wanted.subject || given.action !== wanted.action) return false;
  const scope = parseObject(given.object);
  const target = parseObject(wanted.object);
  return scope !== null && target !== null && within(scope, target);
}
