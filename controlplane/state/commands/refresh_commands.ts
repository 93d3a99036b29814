// Commands for refresh tokens, one per login (spec/auth.md §6). Rotation is atomic, and an ended
// login leaves no record.

import { familyOf, spend } from "../../auth/refresh_family.ts";
import type { Rotation } from "../../auth/token_state.ts";
import type { RefreshToken } from "../../model/records.ts";
import { noteLogin } from "./bootstrap_command.ts";
import type { Moment, RefreshCommand } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import type { Metadata } from "../metadata.ts";
import { keyOf } from "../table.ts";

/** Maximum logins per principal; the oldest are evicted. */
const MAX_FAMILIES = 100;

/** Applies a command. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyRefresh(state: Metadata, command: RefreshCommand, moment: Moment): unknown {
  switch (command.op) {
    case "insert_refresh_token": {
      const { token } = command;
      if (!state.tenants.has(token.tenant_id)) {
        throw new CommandRefused("not_found", `there is no tenant ${token.tenant_id}`);
      }
      put(state, token);
      noteLogin(state, token);
      dropOldFamilies(state, token);
      return null;
    }
    case "rotate_refresh_token":
      return rotate(state, command, moment);
    case "revoke_refresh_family": {
      const { tenant_id, family_id } = command;
      return { revoked: state.refreshTokens.delete(keyOfFamily(tenant_id, family_id)) ? 1 : 0 };
    }
    case "revoke_refresh_tokens_for_principal": {
      const { tenant_id, principal_id } = command;
      const own = [...state.refreshTokens.under([tenant_id])].filter((token) =>
        token.principal_id === principal_id
      );
      own.forEach((token) => drop(state, token));
      return { revoked: own.length };
    }
    case "purge_expired_refresh_tokens":
      for (const token of [...state.refreshTokens.values()]) {
        if (isExpired(token, moment)) drop(state, token);
      }
      return null;
  }
}

/** The table key of a login (token family); the keys of one principal's logins share a prefix. */
function keyOfFamily(tenant: string, family: string): string {
  return keyOf(tenant, family.slice(0, 16), family.slice(16));
}

function put(state: Metadata, token: RefreshToken): void {
  state.refreshTokens.set(keyOfFamily(token.tenant_id, token.family_id), token);
}

function drop(state: Metadata, token: RefreshToken): void {
  state.refreshTokens.delete(keyOfFamily(token.tenant_id, token.family_id));
}

function isExpired({ expires_at_secs }: RefreshToken, { nowMs }: Moment): boolean {
  return expires_at_secs * 1000 <= nowMs;
}

function rotate(
  state: Metadata,
  command: Extract<RefreshCommand, { op: "rotate_refresh_token" }>,
  moment: Moment,
): Rotation {
  const { tenant_id, token_id } = command;
  const held = state.refreshTokens.get(keyOfFamily(tenant_id, familyOf(token_id)));
  if (held === undefined || isExpired(held, moment)) return { outcome: "refused" };
  const spent = spend(held, command, moment.nowMs);
  if (spent.outcome === "rotated") {
    put(state, spent.replacement);
    return spent;
  }
  drop(state, held);
  const { principal_id, family_id } = held;
  return spent.outcome === "replayed"
    ? { outcome: "replayed", principal_id, family_id }
    : { outcome: "bad_secret" };
}

function dropOldFamilies(state: Metadata, { tenant_id, family_id }: RefreshToken): void {
  const own = [...state.refreshTokens.under([tenant_id, family_id.slice(0, 16)])];
  if (own.length <= MAX_FAMILIES) return;
  const oldest = own.sort((one, other) =>
    one.issued_at_secs - other.issued_at_secs || (one.family_id < other.family_id ? -1 : 1)
  );
  for (const token of oldest.slice(0, own.length - MAX_FAMILIES)) drop(state, token);
}
