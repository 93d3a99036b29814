// Checks a token's permissions on the keys of one cache (spec/auth.md §9.2). A permission on the
// whole cache needs no check per key. A key permission that could also name another cache grants
// nothing.

import { isHiddenNamespace } from "@felix/service";
import type { Grants } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { forbidden, type Refusal } from "../refusal.ts";

/** `true` for all keys; otherwise a list of keys and of prefixes followed by `*`. */
export type KeyPermissions = true | readonly string[];

type NamedCache = Pick<NamedShard, "tenant" | "namespace" | "name">;

/** The keys of a cache on which `action` is allowed; none for Kafka's hidden group cache. */
export function keyPermissions(
  context: BrokerContext,
  grants: Grants,
  action: "cache.read" | "cache.write",
  cache: NamedCache,
): KeyPermissions {
  if (isHiddenNamespace(cache.namespace)) return [];
  const path = objectPath(cache.tenant, cache.namespace, cache.name);
  if (grants.allows(action, `cache:${path}`)) return true;
  const keys = grants.keysOf?.(action, path) ?? [];
  return keys.length > 0 && isAmbiguous(context, cache) ? [] : keys;
}

/** The refusal of `action`. It names the cache, not the key, which may be long or private. */
export function cacheForbidden(client: ClientInfo, action: string, cache: NamedCache): Refusal {
  return forbidden(
    client,
    action,
    `cache:${objectPath(cache.tenant, cache.namespace, cache.name)}`,
  );
}

/** The refusal of an add whose client wants the sum, and may not read it. */
export function sumForbidden(
  client: ClientInfo,
  { tenant_id: tenant, namespace, cache: name }: Record<
    "tenant_id" | "namespace" | "cache",
    string
  >,
): Refusal {
  const refusal = cacheForbidden(client, "cache.read", { tenant, namespace, name });
  const advice = "nothing was added; to add without reading the sum, pass sum: false or --no-sum";
  return { ...refusal, message: `${refusal.message}; ${advice}` };
}

export function coversKey(permissions: KeyPermissions, key: string): boolean {
  return permissions === true || permissions.includes(key) || coversPrefix(permissions, key);
}

/** Whether the permissions cover every key that begins with `prefix`. */
export function coversPrefix(permissions: KeyPermissions, prefix: string): boolean {
  return permissions === true ||
    permissions.some((each) => each.endsWith("*") && prefix.startsWith(each.slice(0, -1)));
}

/**
 * Whether another cache's name starts with this one's plus `/`: a permission on cache `a/b` looks
 * like one on key `b` of cache `a`. Only a catalog file can define such names.
 */
function isAmbiguous({ settings, catalog }: BrokerContext, named: NamedCache): boolean {
  if (settings.nodeId !== null) return false;
  return catalog.caches.list().some(({ definition: { tenant, namespace, cache } }) =>
    tenant === named.tenant && namespace === named.namespace && cache.startsWith(`${named.name}/`)
  );
}
