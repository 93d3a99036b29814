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
  "cache.read",
  "cache.write",
  "group.consume",
  "group.manage",
] as const;

/** The one right outside every tenant that a broker knows, in this spelling only. */
export const VIEW_CLUSTER = "node.view:cluster:*";

/** Action and object of a right as text; the action is empty where there is none. */
export function splitPermission(text: string): readonly [action: string, object: string] {
  const colon = text.indexOf(":");
  return [text.slice(0, Math.max(0, colon)), text.slice(colon + 1)];
}
