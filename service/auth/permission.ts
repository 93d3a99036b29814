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
 * Every action that a broker checks: `BROKER_ACTIONS`, which is public API, plus the read-only,
 * append-only and create-only actions.
 */
export const ALL_BROKER_ACTIONS = [
  ...BROKER_ACTIONS,
  "stream.read",
  "stream.append",
  "group.read",
  "stream.create",
  "cache.create",
] as const;

/** Maps an action to the broader action that implies it. */
export const IMPLIED_ACTIONS = {
  "group.consume": "stream.subscribe",
  "group.manage": "stream.manage",
  "stream.trim": "stream.manage",
  "stream.read": "stream.subscribe",
  "stream.append": "stream.publish",
  "stream.create": "stream.manage",
  "cache.create": "cache.manage",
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

/**
 * Splits a permission on subjects, such as `stream.read:stream:t1/ns/events/users.7.*`, into that
 * on the whole stream and the subject or `prefix*`; `null` for any other text. A final token `>`,
 * as in a filter, stands for `*`.
 */
export function splitSubjects(text: string): readonly [whole: string, subjects: string] | null {
  const found = ON_SUBJECTS.exec(text);
  return found && [found[1]!, found[2]!.replace(/(?<=^|\.)>$/, "*")];
}

const ON_SUBJECTS =
  /^(stream\.(?:read|subscribe|append|publish):stream:[^/*]+\/[^/*]+\/[^/*]+)\/([^*]+|[^*]*\*)$/;

/**
 * Splits a permission on a filter, such as `stream.read:filter:t1/ns/events/users.*.inbox`, into
 * that on the whole stream and the filter; `null` for any other text, or a malformed filter.
 */
export function splitFilter(text: string): readonly [whole: string, filter: string] | null {
  const [, action, stream, filter] = ON_FILTER.exec(text) ?? [];
  if (filter === undefined || /(?:^|\.)(?:>?\.|$)/.test(filter)) return null;
  return [`${action}:stream:${stream}`, filter];
}

const ON_FILTER =
  /^(stream\.(?:read|subscribe|append|publish)):filter:([^/*]+\/[^/*]+\/[^/*]+)\/(.+)$/s;

/** The message for a permission that a user's token cannot have. */
export function notOnData(tenant: string, text: string): string {
  if (!namesSubjects(text)) {
    return `${text} is no permission on data, such as stream.read:stream:${tenant}/default/room-7`;
  }
  return `${text} is no permission on subjects: that is stream.read or stream.append on one ` +
    `stream and a filter, such as stream.read:filter:${tenant}/default/chat/rooms.*`;
}

/** Whether a permission's object has a part after the stream's name, valid or not. */
export function namesSubjects(text: string): boolean {
  return /^[^:]*:(filter:|stream:([^/]*\/){3})/.test(text);
}
