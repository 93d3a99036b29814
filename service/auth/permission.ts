// The `action:object` permission strings that tokens carry from the control plane to brokers
// (spec/auth.md §8.2). The spellings are frozen; each side implements its own object matching.

/** The actions that a broker recognizes. */
export const BROKER_ACTIONS = [
  "rbac.view",
  "rbac.policy.manage",
  "rbac.assignment.manage",
  "tenant.manage",
  "ns.manage",
  "stream.manage",
  "cache.manage",
  "stream.publish",
  "stream.subscribe",
  "stream.trim",
  "cache.read",
  "cache.write",
  "group.consume",
  "group.manage",
] as const;

/**
 * Every action that a broker checks: `BROKER_ACTIONS`, which is public API, plus the read-only and
 * append-only actions.
 */
export const ALL_BROKER_ACTIONS = [
  ...BROKER_ACTIONS,
  "stream.read",
  "stream.append",
  "group.read",
] as const;

/** Maps an action to the broader action that implies it. */
export const IMPLIED_ACTIONS = {
  "group.consume": "stream.subscribe",
  "group.manage": "stream.manage",
  "stream.trim": "stream.manage",
  "stream.read": "stream.subscribe",
  "stream.append": "stream.publish",
} as const;

/** Lets its bearer inspect every tenant's shards. Brokers match this exact string. */
export const VIEW_CLUSTER = "node.view:cluster:*";

/** Lets its bearer grant any permission, and so back up and restore. Matched exactly. */
export const MANAGE_CLUSTER = "rbac.policy.manage:cluster:*";

/** Splits a permission into action and object; the action is empty if there is no colon. */
export function splitPermission(text: string): readonly [action: string, object: string] {
  const colon = text.indexOf(":");
  return [text.slice(0, Math.max(0, colon)), text.slice(colon + 1)];
}

/**
 * Splits a key-scoped cache object into the cache's object and the key or `prefix*`. Any other
 * object is returned whole, with `keys` set to `null`.
 */
export function splitKeys(object: string): readonly [object: string, keys: string | null] {
  const found = /^(cache:[^/*]+\/[^/*]+\/[^/*]+)\/([^*]+|[^*]*\*)$/.exec(object);
  return found === null ? [object, null] : [found[1]!, found[2]!];
}
