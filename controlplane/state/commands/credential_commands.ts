// Commands for a tenant's credentials (spec/auth.md §15). Rule: creating, rotating or deleting a
// credential requires `rbac.policy.manage` on everything that it allows. That is checked here,
// against the stored record.

import { coversCredential } from "../../auth/credential.ts";
import { parseObject } from "../../auth/rbac_object.ts";
import type { Credential } from "../../model/records.ts";
import { keepAdministrator } from "../administrators.ts";
import type { CredentialCommand, Moment, NewCredential } from "../command.ts";
import { hasCreateAction } from "../command_level.ts";
import { CommandRefused } from "../command_refused.ts";
import type { Metadata } from "../metadata.ts";
import { revoke, storeCredential } from "../revocations.ts";
import { keyOf } from "../table.ts";

/**
 * Applies a command and returns the credential. @throws {CommandRefused} if refused; the state is
 * then unchanged
 */
export function applyCredential(
  state: Metadata,
  command: CredentialCommand,
  { nowMs, level }: Moment,
): Credential {
  const { tenant_id, name } = command;
  const key = keyOf(tenant_id, name);
  const existing = state.credentials.get(key);
  if (command.op === "create_credential") {
    if (!state.tenants.has(tenant_id)) {
      throw new CommandRefused("not_found", `there is no tenant ${tenant_id}`);
    }
    requireScopes(command, command.permissions, level);
    if (existing === undefined) return addCredential(state, command, nowMs);
    const advice = "rotate it for a new secret. For other permissions, create a credential with " +
      "another name, replace the program's file with the new one, and only then delete the old " +
      "credential";
    throw new CommandRefused("already_exists", `credential ${name} exists: ${advice}`);
  }
  if (existing === undefined) {
    throw new CommandRefused("not_found", `there is no credential ${name}`);
  }
  requireScopes(command, existing.permissions, level);
  if (command.op === "delete_credential") {
    if (level >= 6) keepAdministrator(state, tenant_id, name);
    revoke(state, [existing], level);
    return state.credentials.delete(key)!;
  }
  const { previous: _, ...current } = existing;
  const { secret_hash, grace_secs } = command;
  const previous = {
    secret_hash: current.secret_hash,
    expires_at_millis: nowMs + grace_secs * 1000,
  };
  const rotated = {
    ...current,
    secret_hash,
    rotated_at_millis: nowMs,
    ...(grace_secs > 0 ? { previous } : {}),
  };
  state.credentials.set(key, rotated);
  return rotated;
}

/** Stores a new credential, without any check. */
export function addCredential(
  state: Metadata,
  { tenant_id, name, permissions, secret_hash, created_by }: NewCredential,
  nowMs: number,
): Credential {
  return storeCredential(state, {
    tenant_id,
    name,
    permissions,
    secret_hash,
    created_by,
    created_at_millis: nowMs,
  });
}

function requireScopes(
  { tenant_id, name, scopes }: CredentialCommand,
  permissions: readonly string[],
  level: number,
): void {
  const objects = scopes.map(parseObject).filter((object) => object !== null);
  // Below level 8 a member may not know the create-only actions, and then refuses the command.
  const isKnown = level >= 8 || !hasCreateAction(permissions);
  if (isKnown && coversCredential(objects, { tenant_id, permissions })) return;
  const needed = "rbac.policy.manage over everything that it allows";
  throw new CommandRefused("forbidden", `credential ${name} needs ${needed}`);
}
