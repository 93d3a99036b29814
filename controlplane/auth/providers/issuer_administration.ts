// Authorizes changes to a tenant's identity providers (spec/auth.md §5.1).
//
// Control of an issuer's keys allows impersonating any of its users, including cluster
// administrators. Changing an already trusted issuer therefore needs a cluster permission. Removing
// it and adding it again with other keys is the same change in two steps.

import type { IdpIssuer, Policy } from "../../model/records.ts";
import type { Permission } from "../permissions.ts";
import { mayWritePolicy, scopesOf, visiblePolicies } from "../rbac_administration.ts";

/**
 * Whether storing `next` needs `tenant.manage` on the cluster as well as on the tenant. `current`
 * is the tenant's stored issuer of that name; `trustedElsewhere` is whether another tenant trusts
 * it.
 */
export function needsClusterPermission(
  next: IdpIssuer,
  current: IdpIssuer | null,
  trustedElsewhere: boolean,
): boolean {
  return current === null ? trustedElsewhere : textOf(next) !== textOf(current);
}

/**
 * Whether removing an issuer also needs `tenant.manage` on the cluster. It does not if the caller
 * manages the whole tenant's policies and none of `policies` exceeds the caller's scopes.
 */
export function removalNeedsClusterPermission(
  tenant: string,
  permissions: readonly Permission[],
  policies: readonly Policy[],
): boolean {
  const scopes = scopesOf(permissions, "rbac.policy.manage");
  const isAdministrator = mayWritePolicy(scopes, { kind: "tenant", tenant, path: [] });
  return !isAdministrator || visiblePolicies(tenant, scopes, policies).length < policies.length;
}

function textOf({ audiences, discovery_url, jwks_url, claim_mappings }: IdpIssuer): string {
  const { subject_claim, groups_claim } = claim_mappings;
  const accepted = [...new Set(audiences)].sort();
  return JSON.stringify([accepted, discovery_url, jwks_url, subject_claim, groups_claim]);
}
