// Computes a principal's permissions from a tenant's policies and groupings (spec/auth.md §8.5).
//
// Only permissions on a whole tenant or namespace expand into implied ones. Pure and deterministic.

import type { Grouping, Policy } from "../model/records.ts";
import { formatPermission, isAction } from "./permissions.ts";
import type { Action, Permission } from "./permissions.ts";
import { parseObjectOf } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";

export interface RbacRules {
  readonly policies: readonly Policy[];
  readonly groupings: readonly Grouping[];
}

export interface Principal {
  readonly id: string;
  /** The principal's groups, as policy subjects (see `groupSubject`). */
  readonly groups: readonly string[];
}

/** Maximum length of a chain of role assignments from a principal to a role. */
const MAX_DEPTH = 10;

/** Actions that `ns.manage` implies on the namespace's streams and caches. */
const STREAM_ACTIONS: readonly Action[] = ["stream.manage", "stream.publish", "stream.subscribe"];
const CACHE_ACTIONS: readonly Action[] = ["cache.manage", "cache.read", "cache.write"];

/** All permissions of `principal`, deduplicated and sorted by their text form. */
export function effectivePermissions(
  tenant: string,
  principal: Principal,
  rules: RbacRules,
): Permission[] {
  const subjects = subjectsOf(principal, rules.groupings);
  const found = new Map<string, Permission>();
  for (const { subject, action, object: text } of rules.policies) {
    if (!subjects.has(subject) || !isAction(action)) continue;
    const object = parseObjectOf(tenant, text);
    if (object === null) continue;
    for (const permission of expand({ action, object })) {
      found.set(formatPermission(permission), permission);
    }
  }
  return [...found.keys()].sort().map((text) => found.get(text)!);
}

/** A principal's policy subjects: itself, its groups, and their roles, transitively. */
export function subjectsOf({ id, groups }: Principal, groupings: readonly Grouping[]): Set<string> {
  const rolesOf = Map.groupBy(groupings, ({ user }) => user);
  const reached = new Set([id]);
  let latest: readonly string[] = [id];
  for (let depth = 0; depth < MAX_DEPTH && latest.length > 0; depth++) {
    const next = latest.flatMap((user) => (rolesOf.get(user) ?? []).map(({ role }) => role));
    // Treat the principal's identity provider groups as roles; no stored assignment lists them.
    if (depth === 0) next.push(...groups);
    latest = [...new Set(next)].filter((role) => !reached.has(role));
    for (const role of latest) reached.add(role);
  }
  return reached;
}

function expand(permission: Permission): Permission[] {
  const { action, object: { kind, tenant, path } } = permission;
  if (action === "tenant.manage" && kind === "tenant") {
    const namespaces: RbacObject = { kind: "namespace", tenant, path: ["*"] };
    return [permission, ...expand({ action: "ns.manage", object: namespaces })];
  }
  if (action !== "ns.manage" || kind !== "namespace") return [permission];
  const inside = [...path, "*"];
  const over = (kind: "stream" | "cache") => (action: Action): Permission => {
    return { action, object: { kind, tenant, path: inside } };
  };
  return [permission, ...STREAM_ACTIONS.map(over("stream")), ...CACHE_ACTIONS.map(over("cache"))];
}
