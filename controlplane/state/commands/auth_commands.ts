// Commands for a tenant's signing keys, identity providers, policies and roles (spec/auth.md §3,
// §5.1, §8). Grants are authorized here, at apply time, so a role cannot gain permissions between
// the check and the write.

import { needsClusterPermission } from "../../auth/providers/issuer_administration.ts";
import { mayAssignRole, mayUnassignRole, mayWritePolicy } from "../../auth/rbac_administration.ts";
import { namesPrefix, parseObject, parseObjectOf } from "../../auth/rbac_object.ts";
import type { RbacObject } from "../../auth/rbac_object.ts";
import type { Grouping, Policy } from "../../model/records.ts";
import type { AuthCommand, Moment } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import type { Metadata, TenantAuth } from "../metadata.ts";
import { keyOf } from "../table.ts";

/** Maximum verify-only keys per tenant; verification may try each of them. */
const MAX_VERIFYING_KEYS = 16;

/** Table key of a policy; policies are listed by subject, object and action. */
export function policyKey(tenant: string, { subject, object, action }: Policy): string {
  return keyOf(tenant, subject, object, action);
}

export function groupingKey(tenant: string, { user, role }: Grouping): string {
  return keyOf(tenant, user, role);
}

/** Applies a command. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyAuth(state: Metadata, command: AuthCommand, { level }: Moment): unknown {
  const { tenant_id: tenant } = command;
  switch (command.op) {
    case "stage_signing_key": {
      const keys = keysOf(state, tenant);
      if (keys.previous.length === MAX_VERIFYING_KEYS) {
        throw new CommandRefused("conflict", "the tenant has too many keys: retire one first");
      }
      return store(state, tenant, { ...keys, previous: [...keys.previous, command.key] });
    }
    case "activate_signing_key":
      return activate(state, tenant, command.kid);
    case "retire_signing_key": {
      const keys = keysOf(state, tenant);
      if (keys.current.kid === command.kid) {
        throw new CommandRefused("conflict", "the active signing key cannot be retired");
      }
      const previous = keys.previous.filter(({ kid }) => kid !== command.kid);
      if (previous.length === keys.previous.length) throw noKey(command.kid);
      return store(state, tenant, { ...keys, previous });
    }
    case "upsert_idp_issuer":
      return putIssuer(state, command);
    case "delete_idp_issuer":
      if (state.issuers.delete(keyOf(tenant, command.issuer)) === undefined) {
        throw new CommandRefused("not_found", "the tenant does not trust this issuer");
      }
      return null;
    case "add_rbac_policy":
    case "remove_rbac_policy":
      return writePolicy(state, command, level);
    case "add_rbac_grouping":
    case "remove_rbac_grouping":
      return writeGrouping(state, command);
  }
}

/** Stores a tenant's keys and returns their ids. */
function store(state: Metadata, tenant: string, keys: TenantAuth): unknown {
  state.auth.set(tenant, keys);
  return {
    current: keys.current.kid,
    verifying: keys.previous.map(({ kid }) => kid),
  };
}

function keysOf(state: Metadata, tenant: string): TenantAuth {
  const keys = state.auth.get(tenant);
  if (keys === undefined) throw new CommandRefused("not_found", `there is no tenant ${tenant}`);
  return keys;
}

function noKey(kid: string): CommandRefused {
  return new CommandRefused("not_found", `the tenant has no verifying key ${kid}`);
}

function activate(state: Metadata, tenant: string, kid: string): unknown {
  const keys = keysOf(state, tenant);
  if (keys.current.kid === kid) return store(state, tenant, keys);
  const current = keys.previous.find((key) => key.kid === kid);
  if (current === undefined) throw noKey(kid);
  const others = keys.previous.filter((key) => key !== current);
  return store(state, tenant, { ...keys, current, previous: [keys.current, ...others] });
}

function putIssuer(
  state: Metadata,
  command: Extract<AuthCommand, { op: "upsert_idp_issuer" }>,
): null {
  const { tenant_id, issuer, may_take_over } = command;
  keysOf(state, tenant_id);
  const at = keyOf(tenant_id, issuer.issuer);
  const isElsewhere = state.issuers.entries().some(([key, other]) =>
    key !== at && other.issuer === issuer.issuer
  );
  if (
    !may_take_over && needsClusterPermission(issuer, state.issuers.get(at) ?? null, isElsewhere)
  ) {
    throw new CommandRefused(
      "forbidden",
      "the issuer is already trusted: this requires an operator",
    );
  }
  state.issuers.set(at, issuer);
  return null;
}

function writePolicy(
  state: Metadata,
  command: Extract<AuthCommand, { op: "add_rbac_policy" | "remove_rbac_policy" }>,
  level: number,
): null {
  const { tenant_id: tenant, policy } = command;
  keysOf(state, tenant);
  const object = parseObjectOf(tenant, policy.object);
  // Below compatibility level 6 name prefixes are refused, also when an old entry is replayed.
  if (object === null || (level < 6 && namesPrefix(object))) {
    throw new CommandRefused("invalid", `${policy.object} is not a valid object`);
  }
  if (!mayWritePolicy(objectsOf(command.scopes), object)) {
    throw new CommandRefused("forbidden", `you may not write policies on ${policy.object}`);
  }
  const key = policyKey(tenant, policy);
  if (command.op === "add_rbac_policy") state.policies.set(key, policy);
  else if (state.policies.delete(key) === undefined) {
    throw new CommandRefused("not_found", "there is no such policy");
  }
  return null;
}

function writeGrouping(
  state: Metadata,
  command: Extract<AuthCommand, { op: "add_rbac_grouping" | "remove_rbac_grouping" }>,
): null {
  const { tenant_id: tenant, grouping } = command;
  keysOf(state, tenant);
  const adds = command.op === "add_rbac_grouping";
  const may = adds ? mayAssignRole : mayUnassignRole;
  const rules = {
    policies: [...state.policies.under([tenant])],
    groupings: [...state.groupings.under([tenant])],
  };
  const scopes = objectsOf(command.scopes);
  const { role } = grouping;
  if (!may(tenant, scopes, role, rules)) {
    // Only a role without policies can be unassigned by a caller that may not assign it.
    const message = mayUnassignRole(tenant, scopes, role, rules)
      ? `role ${role} has no policy: add one first`
      : `you may not assign role ${role}`;
    throw new CommandRefused("forbidden", message);
  }
  const key = groupingKey(tenant, grouping);
  if (adds) state.groupings.set(key, grouping);
  else if (state.groupings.delete(key) === undefined) {
    throw new CommandRefused("not_found", "there is no such grouping");
  }
  return null;
}

function objectsOf(scopes: readonly string[]): RbacObject[] {
  return scopes.map(parseObject).filter((object) => object !== null);
}
