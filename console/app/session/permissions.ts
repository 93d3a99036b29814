// Checks what the user's tokens allow (spec/auth.md §9.2). Pure. Rule: this only decides which
// controls are shown; the servers check every request.

import type { Audience } from "../../server/contract.ts";

/** Maps an action to a broader action that also grants it. */
const IMPLIED: Readonly<Record<string, string>> = {
  "group.consume": "stream.subscribe",
  "group.manage": "stream.manage",
  "stream.append": "stream.publish",
  "stream.create": "stream.manage",
  "cache.create": "cache.manage",
};

/** The permissions of each token. */
export type Granted = Readonly<Record<Audience, readonly string[]>>;

/**
 * A required permission: an action and the stream, cache or broker that it applies to (any, if
 * `name` is omitted). `part` is a group of the stream or a key of the cache.
 */
export type Need = readonly [action: string, name?: string, part?: string];

/** Whether `granted` includes a required permission in the tenant and namespace `place`. */
export function allows(
  granted: Granted,
  place: { readonly tenant: string; readonly namespace: string },
  [action, name, part]: Need,
): boolean {
  const isAdmin = /^(stream|cache|node|rbac\..*)\.(manage|create)$/.test(action);
  const permissions = granted[isAdmin ? "felix-controlplane" : "felix-broker"];
  const patterns = permissions.flatMap((permission) => {
    const [, each, object] = /^(.*?):(.*)$/s.exec(permission) ?? [];
    return each !== undefined && (each === action || each === IMPLIED[action]) ? object! : [];
  });
  const has = (object: string) => patterns.some((pattern) => matches(pattern, object));
  const hasWithin = (prefix: string) =>
    patterns.some((pattern) =>
      pattern.startsWith(prefix) || (pattern.endsWith("*") && matches(pattern, prefix))
    );
  const kind = action.split(".")[0];
  if (kind === "rbac") return patterns.length > 0;
  if (kind === "node") return has("cluster:*") || has(`node:${name}`);
  // `tenant.manage` allows everything in the tenant. A development broker's operator token lists
  // only that, not the permissions that it implies.
  if (isAdmin && permissions.includes(`tenant.manage:tenant:${place.tenant}`)) return true;
  const scope = `${place.tenant}/${place.namespace.replaceAll("/", "%2F")}/`;
  if (name === undefined) return hasWithin(`${kind}:${scope}`);
  if (kind === "group") {
    const groups = `group:${scope}${name.replaceAll("/", "%2F")}/`;
    const namesGroups = patterns.some((pattern) => pattern.startsWith(groups));
    return has(groups + part) || (!namesGroups && has(`stream:${scope}${name}`));
  }
  const object = `${kind}:${scope}${name}`;
  if (kind !== "cache" || isAdmin) return has(object);
  return has(object) || (part === undefined ? hasWithin(`${object}/`) : has(`${object}/${part}`));
}

/** Whether `object` fits `pattern`, in which `*` is any text. It never backtracks. */
function matches(pattern: string, object: string): boolean {
  const [first = "", ...pieces] = pattern.split("*");
  const last = pieces.pop();
  if (last === undefined) return pattern === object;
  if (!object.startsWith(first)) return false;
  let from = first.length;
  for (const piece of pieces) {
    const at = object.indexOf(piece, from);
    if (at < 0) return false;
    from = at + piece.length;
  }
  return object.slice(from).endsWith(last);
}
