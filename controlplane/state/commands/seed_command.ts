// Seeds a new cluster's metadata (spec/controlplane.md §13.1). Rule: the seed applies only to
// metadata that never had a tenant, so nothing that was deleted or rotated comes back.

import { addTenant, applyCatalog } from "./catalog_commands.ts";
import type { Moment, SeedCommand } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import { addCredential } from "./credential_commands.ts";
import type { Metadata } from "../metadata.ts";

/** Whether the metadata has never had a tenant. */
export function isBlank(state: Metadata): boolean {
  return state.tenantFeed.nextSeq === 0;
}

/** Creates the first tenant. @throws {CommandRefused} if refused; the state is then unchanged */
export function applySeed(state: Metadata, command: SeedCommand, moment: Moment): null {
  if (!isBlank(state)) throw new CommandRefused("already_initialized", "the cluster is in use");
  const { tenant_id, namespace, signing_key, credentials } = command;
  addTenant(state, { tenant_id, display_name: tenant_id });
  state.auth.set(tenant_id, { current: signing_key, previous: [], bootstrapped: true });
  const first = { tenant_id, namespace, display_name: namespace };
  applyCatalog(state, { op: "create_namespace", namespace: first }, moment);
  for (const credential of credentials) {
    addCredential(state, { ...credential, tenant_id, created_by: "seed" }, moment.nowMs);
  }
  return null;
}
