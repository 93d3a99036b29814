// The words of the rights that a token carries from the control plane to brokers: `action:object`
// (spec/auth.md §8.2). Rule: the spellings are frozen. What an object contains, each side decides.

/** Actions that a broker knows. */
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

/** `BROKER_ACTIONS`, whose type is public, and those that only read or only append. */
export const ALL_BROKER_ACTIONS = [
  ...BROKER_ACTIONS,
  "stream.read",
  "stream.append",
  "group.read",
] as const;

/** For an action that another one includes, that one. */
export const IMPLIED_ACTIONS = {
  "group.consume": "stream.subscribe",
  "group.manage": "stream.manage",
  "stream.trim": "stream.manage",
  "stream.read": "stream.subscribe",
  "stream.append": "stream.publish",
} as const;

/** Lets its bearer inspect every tenant's shards. Brokers know it in this spelling only. */
export const VIEW_CLUSTER = "node.view:cluster:*";

/** Lets its bearer grant any permission, and so back up and restore. In this spelling only. */
export const MANAGE_CLUSTER = "rbac.policy.manage:cluster:*";

/** Action and object of a right as text; the action is empty where there is none. */
export function splitPermission(text: string): readonly [action: string, object: string] {
  const colon = text.indexOf(":");
  return [text.slice(0, Math.max(0, colon)), text.slice(colon + 1)];
}

/**
 * An object that names a key of one cache, or a prefix with `*` behind it, as the cache's object
 * and the rest. Any other object stays whole, and has `null` for keys.
 */
export function splitKeys(object: string): readonly [object: string, keys: string | null] {
  const found = /^(cache:[^/*]+\/[^/*]+\/[^/*]+)\/([^*]+|[^*]*\*)$/.exec(object);
  return found === null ? [object, null] : [found[1]!, found[2]!];
}
