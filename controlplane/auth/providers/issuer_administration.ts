// Who may change which identity provider a tenant trusts (spec/auth.md §5.1). Rule: whoever
// controls an issuer's keys can become any of its people, holders of cluster rights among them; so
// taking over an issuer that is trusted already needs a right over the cluster. Removing one and
// trusting it anew with other keys is such a change in two steps.

import type { IdpIssuer, Policy } from "../../model/records.ts";
import type { Permission } from "../permissions.ts";
import { mayWritePolicy, scopesOf, visiblePolicies } from "../rbac_administration.ts";

/**
 * Whether storing `next` needs `tenant.manage` over the cluster besides the tenant. `current` is
 * what the tenant has under that name; `trustedElsewhere`: another tenant has the issuer too.
 */
export function needsClusterPermission(
  next: IdpIssuer,
  current: IdpIssuer | null,
  trustedElsewhere: boolean,
): boolean {
  return current === null ? trustedElsewhere : textOf(next) !== textOf(current);
}

/**
 * Whether removing an issuer needs `tenant.manage` over the cluster besides the tenant: not for a
 * caller who writes the tenant's policies, while none of `policies` gives anybody more than that.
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
