// Cluster administrators (spec/auth.md §15). Rule: from compatibility level 6 on, no command
// deletes the last credential that can create other credentials.

import type { Credential } from "../model/records.ts";
import { CommandRefused } from "./command_refused.ts";
import type { Metadata } from "./metadata.ts";

const ACTION = "rbac.policy.manage";
const OBJECT = "cluster:*";

/** The permissions of an administrator of the cluster and of `tenant`. */
export function administratorPermissions(tenant: string): string[] {
  const both = ["tenant.manage", "rbac.view", ACTION, "rbac.assignment.manage"];
  return [
    ...both.map((action) => `${action}:tenant:${tenant}`),
    ...[...both, "node.view", "node.manage"].map((action) => `${action}:${OBJECT}`),
  ].sort();
}

/**
 * Refuses to delete a credential, or with `name` absent a whole tenant, if that leaves the cluster
 * without an administrator. @throws {CommandRefused} `conflict`
 */
export function keepAdministrator(state: Metadata, tenant: string, name?: string): void {
  const isDeleted = (credential: Credential): boolean =>
    credential.tenant_id === tenant && credential.name === (name ?? credential.name);
  const administrators = [...state.credentials.values()]
    .filter(({ permissions }) => permissions.includes(`${ACTION}:${OBJECT}`));
  if (administrators.length === 0 || !administrators.every(isDeleted)) return;
  const remaining = [...state.tenants.values()].map(({ tenant_id }) => tenant_id)
    .filter((id) => name !== undefined || id !== tenant);
  if (remaining.some((id) => hasProviderAdministrator(state, id))) return;
  throw new CommandRefused(
    "conflict",
    `credential ${administrators[0]!.name} is the last administrator: rotate its secret, or ` +
      `first create another credential with ${ACTION}:${OBJECT}`,
  );
}

/** Whether a user of an identity provider can administer the cluster through `tenant`. */
function hasProviderAdministrator(state: Metadata, tenant: string): boolean {
  return state.issuers.under([tenant]).some(() => true) &&
    state.policies.under([tenant]).some(({ action, object }) =>
      action === ACTION && object === OBJECT
    );
}
