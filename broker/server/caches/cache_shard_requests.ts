// The cache requests that only a shard's leader serves, and that other brokers redirect
// (spec/wire.md §4.6). The cursor of a listing or clearing is a key, so any leader can go on.

import type { CacheClearMessage, CacheKeysMessage, CacheStatsMessage } from "@felix/wire";
import { isLeaseKey } from "@felix/wire/internal";
import { CacheStore, ReplicatedCache } from "../../core/mod.ts";
import type { ServedCache } from "../../core/mod.ts";
import { notServed } from "../redirect.ts";
import { notInCatalog, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import type { Call, Reply } from "../request_types.ts";
import { cacheForbidden, coversPrefix, keyPermissions } from "./cache_permissions.ts";

const MAX_KEYS = 10_000;
/** How many keys one `deno.cache_clear` deletes, which takes a few milliseconds. */
const CLEAR_KEYS = 2000;
/** A page ends once its keys total this many UTF-16 code units. */
const MAX_UNITS = 512 * 1024;

type Shard = CacheStore | ServedCache;
type ShardRequest = Omit<CacheKeysMessage, "type" | "limit">;

/** The shard that a request names, if the client has `action` on its keys and this broker leads. */
function shardOf(
  request: ShardRequest,
  action: "cache.read" | "cache.write",
  { context, client }: Call,
): Shard | Refusal {
  const { tenant_id: tenant, namespace, cache: name } = request;
  const named = { kind: "cache", tenant, namespace, name } as const;
  const keys = keyPermissions(context, client.grants, action, named);
  if (!coversPrefix(keys, request.prefix)) return cacheForbidden(client, action, named);
  const cache = context.catalog.caches.find(tenant, namespace, name);
  if (cache === undefined) return notInCatalog(context, "cache", tenant, namespace, name);
  const { shard } = request;
  if (shard >= cache.definition.shards) return REFUSAL.shardRange;
  const served = cache.logs === null ? cache.shards[shard]! : cache.logs[shard]!.served;
  if (served === null || cache.elsewhere.has(shard)) return notServed(context, { ...named, shard });
  return served;
}

/** The first `limit` live keys of a range, and whether there are more. */
function pageOf(
  shard: Shard,
  { prefix, after }: CacheKeysMessage | CacheClearMessage,
  limit: number,
  wallMs: number,
): { keys: string[]; more: boolean } {
  const index = shard instanceof ReplicatedCache ? shard.log : shard;
  const keys: string[] = [];
  let units = 0;
  for (const key of index.sortedKeys({ prefix, after }, wallMs)) {
    if (keys.length === limit || units >= MAX_UNITS) return { keys, more: true };
    keys.push(key);
    units += key.length;
  }
  return { keys, more: false };
}

export async function listKeys(request: CacheKeysMessage, call: Call): Reply {
  const shard = shardOf(request, "cache.read", call);
  if ("code" in shard) return shard;
  const limit = Math.min(request.limit || MAX_KEYS, MAX_KEYS);
  const page = pageOf(shard, request, limit, call.context.wallMs());
  if (shard instanceof ReplicatedCache && !shard.quorum.tryConfirm?.()) {
    await shard.quorum.confirm();
  }
  return { type: "deno.cache_key_page", request_id: request.request_id, ...page };
}

export async function clearKeys(request: CacheClearMessage, call: Call): Reply {
  const shard = shardOf(request, "cache.write", call);
  if ("code" in shard) return shard;
  if ((request.first?.length ?? 0) > CLEAR_KEYS) {
    return { code: "invalid_request", message: `first may have at most ${CLEAR_KEYS} keys` };
  }
  const isFirstOnLog = request.after === undefined && !(shard instanceof CacheStore);
  if (isFirstOnLog) await shard.beginClear(request.prefix);
  const wallMs = call.context.wallMs();
  const page = pageOf(shard, request, CLEAR_KEYS, wallMs);
  const kept = new Set(request.keep);
  // A log would count an expired entry that it has not swept yet. The page has none of those.
  const log = shard instanceof ReplicatedCache ? shard.log : shard;
  const isLive = (key: string) => log instanceof CacheStore || log.find(key, wallMs) !== null;
  const first = request.first?.filter((key) => key.startsWith(request.prefix) && isLive(key)) ?? [];
  const keys = [...first, ...page.keys].filter((key) => !isLeaseKey(key) && !kept.has(key));
  const count = shard instanceof CacheStore
    ? keys.filter((key) => shard.delete(key, wallMs) !== null).length
    : await shard.clear(keys, request.prefix);
  call.context.metrics.cache.deletes += count;
  const next = page.more && { next: page.keys.at(-1)! };
  return { type: "deno.cache_cleared", request_id: request.request_id, count, ...next };
}

export function reportUsage(request: CacheStatsMessage, call: Call): Reply {
  const shard = shardOf({ ...request, prefix: "" }, "cache.read", call);
  if ("code" in shard) return Promise.resolve(shard);
  const cache = call.context.catalog.caches.find(
    request.tenant_id,
    request.namespace,
    request.cache,
  )!;
  const usage = cache.usageOf(request.shard)!;
  return Promise.resolve({
    type: "deno.cache_usage",
    request_id: request.request_id,
    entries: BigInt(usage.entries),
    bytes: BigInt(usage.bytes),
    ...cache.maxBytes !== null && { max_bytes: BigInt(cache.maxBytes) },
    hits: BigInt(usage.hits),
    misses: BigInt(usage.misses),
    evictions: BigInt(usage.evictions),
  });
}
