// Decides which permissions a caller may pass on to one of its own users (spec/auth.md §16). Pure.
// Rule: at a broker, the user may do nothing that the caller may not.

import { IMPLIED_ACTIONS } from "@felix/service";
import { notOnData, splitFilter, splitSubjects } from "@felix/service/internal";
import { allows, formatPermission, parsePermission } from "./permissions.ts";
import type { Action, Permission } from "./permissions.ts";
import { within } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { Refused } from "./refusal.ts";

const OBJECT_KINDS: readonly string[] = ["stream", "cache", "group"];
/** Each consumer group action, followed by the broader action that implies it, if any. */
const GROUP_ACTIONS: readonly (readonly Action[])[] = [
  ["group.read"],
  ["group.consume", IMPLIED_ACTIONS["group.consume"]],
  ["group.manage", IMPLIED_ACTIONS["group.manage"]],
];

/**
 * Returns the permissions for a user's token, those on filters as text. `held` must cover every
 * one of `wanted`.
 * @throws {Refused} `bad_request`, `forbidden`
 */
export function userPermissions(
  tenant: string,
  held: readonly Permission[],
  wanted: readonly string[],
): (Permission | string)[] {
  const granted: Permission[] = [];
  const onSubjects: (Permission | string)[] = [];
  for (const text of new Set(wanted)) {
    const onFilter = splitFilter(text);
    const [whole, subjects] = onFilter ?? splitSubjects(text) ?? [text, null];
    const permission = parsePermission(tenant, whole);
    const isForData = permission !== null && OBJECT_KINDS.includes(permission.object.kind) &&
      OBJECT_KINDS.includes(permission.action.split(".")[0]!);
    if (!isForData) throw new Refused("bad_request", notOnData(tenant, text));
    if (!mayGrant(held, permission)) {
      throw new Refused("forbidden", `the caller does not have ${whole} itself`);
    }
    const { action, object } = permission;
    if (subjects === null) granted.push(permission);
    else if (onFilter !== null) onSubjects.push(text);
    else onSubjects.push({ action, object: { ...object, path: [...object.path, subjects] } });
  }
  // A permission on subjects covers no consumer group, so it needs none of their restrictions.
  return [...withGroupLimits(held, granted), ...onSubjects];
}

/**
 * Returns a new token's permissions (`granted`) plus the caller's consumer-group restrictions
 * (`held`) on the same streams. Without them, the new token would cover every group.
 */
export function withGroupLimits(
  held: readonly Permission[],
  granted: readonly Permission[],
): Permission[] {
  const limits = granted.filter(({ object }) => object.kind === "stream")
    .flatMap((permission) =>
      groupLimitsOf(held, permission).map((limit) => cutToStreams(limit, permission.object))
    );
  return [
    ...new Map([...granted, ...limits].map((each) => [formatPermission(each), each])).values(),
  ];
}

/** Restricts a consumer group permission to `streams`, which it must overlap. */
function cutToStreams({ action, object }: Permission, streams: RbacObject): Permission {
  const path = within(streams, object) ? object.path : [...streams.path, ...object.path.slice(2)];
  return { action, object: { ...object, path } };
}

function mayGrant(held: readonly Permission[], wanted: Permission): boolean {
  if (wanted.action === "group.read" && wanted.object.kind !== "cache") {
    // Allow `group.read` if the caller may consume every consumer group that `wanted` covers.
    const path = [...wanted.object.path, "*"].slice(0, 3);
    const object = { ...wanted.object, kind: "group", path } as const;
    if (mayGrant(held, { action: "group.consume", object })) return true;
  }
  const limits = wanted.object.kind === "group" ? groupLimitsOf(held, wanted) : [];
  // Brokers honour only stream, cache and group permissions, so count only those here too.
  const counted = limits.length > 0
    ? limits
    : held.filter(({ object }) => OBJECT_KINDS.includes(object.kind));
  const broader = (IMPLIED_ACTIONS as Partial<Record<Action, Action>>)[wanted.action];
  return allows(counted, wanted.action, wanted.object) ||
    (broader !== undefined && allows(counted, broader, wanted.object));
}

/**
 * The permissions in `held` on individual consumer groups that restrict the given permission: those
 * for a related action on overlapping streams.
 */
function groupLimitsOf(held: readonly Permission[], { action, object }: Permission): Permission[] {
  const family = GROUP_ACTIONS.find((each) => each.includes(action));
  const stream = streamOf(object);
  return held.filter((each) =>
    each.object.kind === "group" && family?.includes(each.action) &&
    (within(streamOf(each.object), stream) || within(stream, streamOf(each.object)))
  );
}

function streamOf({ tenant, path }: RbacObject): RbacObject {
  return { kind: "stream", tenant, path: path.slice(0, 2) };
}
