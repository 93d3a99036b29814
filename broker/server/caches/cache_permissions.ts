// What a token may do with the keys of one cache (spec/auth.md §9.2). Rules: a right over the whole
// cache is decided once, and no key is looked at for it; a right that may mean another cache is
// none over a key.

import type { Grants } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { forbidden, type Refusal } from "../refusal.ts";

/** `true`: every key. Else these: each a key, or with a `*` behind it what keys begin with. */
export type KeyPermissions = true | readonly string[];

type NamedCache = Pick<NamedShard, "tenant" | "namespace" | "name">;

/** The keys of a cache on which `action` is allowed. */
export function keyPermissions(
  context: BrokerContext,
  grants: Grants,
  action: "cache.read" | "cache.write",
  cache: NamedCache,
): KeyPermissions {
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

/** Whether a key is among them. */
export function coversKey(rights: KeyPermissions, key: string): boolean {
  return rights === true || rights.includes(key) || coversPrefix(rights, key);
}

/** Whether every key that begins with `prefix` is. */
export function coversPrefix(rights: KeyPermissions, prefix: string): boolean {
  return rights === true ||
    rights.some((each) => each.endsWith("*") && prefix.startsWith(each.slice(0, -1)));
}

/** Only a catalog file can have a cache `a/b`, which reads like the key `b` of a cache `a`. */
function isAmbiguous({ settings, catalog }: BrokerContext, named: NamedCache): boolean {
  if (settings.nodeId !== null) return false;
  return catalog.caches.list().some(({ definition: { tenant, namespace, cache } }) =>
    tenant === named.tenant && namespace === named.namespace && cache.startsWith(`${named.name}/`)
  );
}
