// One sorted page of the keys of a cache's shard. The cursor is a key, so any leader can continue a
// listing.

import type { CacheKeysMessage } from "@felix/wire";
import { ReplicatedCache } from "../../core/mod.ts";
import { notServed } from "../redirect.ts";
import { notInCatalog, REFUSAL } from "../refusal.ts";
import type { Call, Reply } from "../request_types.ts";
import { cacheForbidden, coversPrefix, keyPermissions } from "./cache_permissions.ts";

const MAX_KEYS = 10_000;
/** A page ends once its keys total this many UTF-16 code units. */
const MAX_UNITS = 512 * 1024;

export async function listKeys(request: CacheKeysMessage, { context, client }: Call): Reply {
  const { tenant_id: tenant, namespace, cache: name, shard, prefix, after, request_id } = request;
  const named = { kind: "cache", tenant, namespace, name, shard } as const;
  const readable = keyPermissions(context, client.grants, "cache.read", named);
  if (!coversPrefix(readable, prefix)) return cacheForbidden(client, "cache.read", named);
  const cache = context.catalog.caches.find(tenant, namespace, name);
  if (cache === undefined) return notInCatalog(context, "cache", tenant, namespace, name);
  if (shard >= cache.definition.shards) return REFUSAL.shardRange;
  const served = cache.logs === null ? cache.shards[shard]! : cache.logs[shard]!.served;
  if (served === null || cache.elsewhere.has(shard)) return notServed(context, named);

  const limit = Math.min(request.limit || MAX_KEYS, MAX_KEYS);
  const isReplicated = served instanceof ReplicatedCache;
  const index = isReplicated ? served.log : served;
  const keys: string[] = [];
  let units = 0;
  let more = false;
  for (const key of index.sortedKeys({ prefix, after }, context.wallMs())) {
    more = keys.length === limit || units >= MAX_UNITS;
    if (more) break;
    keys.push(key);
    units += key.length;
  }
  if (isReplicated && !served.quorum.tryConfirm?.()) await served.quorum.confirm();
  return { type: "deno.cache_key_page", request_id, keys, more };
}
