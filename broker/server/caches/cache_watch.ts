// Opens a cache watch. The order matters: register the watch so that no change is missed, open the
// event stream and write its hello, send the response, then deliver changes (spec/wire.md §1.5,
// §4.6, spec/semantics.md §6.4).

import { encodeMessage, FEATURE_SHARD_MOVED } from "@felix/wire";
import type { CacheWatchMessage, Message } from "@felix/wire";
import type { KeyFilter, WatchStart } from "@felix/storage";
import type { Cache, ServedCache } from "../../core/mod.ts";
import { cacheForbidden, coversKey, coversPrefix, keyPermissions } from "./cache_permissions.ts";
import { cacheShardOf } from "./cache_shard.ts";
import type { ClientConnection } from "../connection.ts";
import type { BrokerContext } from "../context.ts";
import { encodeRedirect, notServed } from "../redirect.ts";
import { LogIdentity } from "../log_identity.ts";
import { offers } from "../negotiation.ts";
import type { ClientInfo } from "../negotiation.ts";
import type { Outbox } from "../output/outbox.ts";
import { errorMessage, notInCatalog, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { WatchStream } from "./watch_stream.ts";

interface Wanted {
  readonly cache: Cache;
  readonly shard: number;
  readonly log: ServedCache;
  readonly filter: KeyFilter;
}

/**
 * Serves one `cache_watch`; the request stream carries nothing after it. Never rejects. No closure
 * in this function may use `outbox`, or V8 would keep the request stream in memory for as long as
 * the watch lives.
 */
export async function watchCache(
  context: BrokerContext,
  connection: ClientConnection,
  client: ClientInfo,
  request: CacheWatchMessage,
  outbox: Outbox,
): Promise<void> {
  const ready = connection.awaitCapacity(client);
  if (ready !== null) await ready;
  const wanted = find(context, client, request);
  if ("code" in wanted) return refuse(context, client, outbox, wanted);
  const identity = request.log_id === undefined
    ? undefined
    : new LogIdentity(wanted.cache.definition, wanted.log.generations);
  const otherLog = identity?.refusal(request.log_id!, request.from_offset, client.readsCodes);
  if (otherLog) return encodeMessage(otherLog, outbox.writer);
  const id = request.subscription_id ?? context.nextSubscriptionId();
  const refusal = connection.reserveSubscription(id, client);
  if (refusal !== null) return refuse(context, client, outbox, refusal);
  const { subscriberQueueBytes } = context.settings;
  const start = startOf(request, context.wallMs());
  const result = wanted.log.watch(wanted.filter, start, subscriberQueueBytes);
  if (result.kind === "in_future") {
    connection.releaseSubscription(id);
    return encodeMessage({
      type: "subscribe_cursor_error",
      reason: result.kind,
      requested: request.from_offset!,
      available: BigInt(result.available),
    }, outbox.writer);
  }
  const { watch } = result;
  const stream = await connection.openEventStream();
  if (stream === null) {
    watch.close();
    connection.releaseSubscription(id);
    return refuse(context, client, outbox, REFUSAL.noStreamCredit);
  }
  const { cache, shard } = wanted;
  const sendsProgress = request.tell_progress === true;
  const isCounted = request.retained || (sendsProgress && watch.resnapshot);
  const last = (restart: number | null) => lastMessage(context, client, id, cache, shard, restart);
  const events = new WatchStream(
    context,
    stream,
    watch,
    {
      id,
      client,
      sendAccount: connection.sendAccount,
      identity,
      lastMessage: last,
      sendsExpiry: request.tell_expiry === true,
      sendsProgress,
    },
    () => {
      connection.releaseSubscription(id);
      context.metrics.cache.watches--;
    },
  );
  context.metrics.cache.watches++;
  connection.subscriptions.set(id, events);
  await events.hello();
  encodeMessage({
    type: "cache_watch_started",
    subscription_id: id,
    resume_offset: BigInt(watch.resumeOffset),
    resnapshot: watch.resnapshot,
    ...(identity ? { log_id: identity.id } : {}),
    ...(isCounted ? { retained_count: BigInt(watch.currentValues) } : {}),
  }, outbox.writer);
  outbox.flush();
  events.start();
}

/** The final message of a watch whose shard left this broker: the reason, and where to resume. */
function lastMessage(
  { cluster }: BrokerContext,
  client: ClientInfo,
  subscription_id: bigint,
  { active, definition }: Cache,
  shard: number,
  restart: number | null,
): Message {
  if (!active) {
    return errorMessage({ code: "not_found", message: "the cache was removed" }, client.readsCodes);
  }
  if (!offers(client, FEATURE_SHARD_MOVED)) {
    return { type: "cache_watch_lagged", resume_from: BigInt(restart ?? 0) };
  }
  const { tenant, namespace, cache: name } = definition;
  const named = { kind: "cache", tenant, namespace, name, shard } as const;
  const { unavailable: _, ...owner } = cluster?.ownerOf(named) ?? { generation: 0n };
  const resume = restart === null ? {} : { resume_from: BigInt(restart) };
  return { type: "shard_moved", subscription_id, ...owner, ...resume };
}

function refuse(
  context: BrokerContext,
  client: ClientInfo,
  outbox: Outbox,
  refusal: Refusal,
): void {
  context.metrics.cache.failed++;
  encodeRedirect(refusal, client, outbox.writer);
}

/**
 * Converts a request to a start position. An offset above 2^53 is past the end of any log, so the
 * watch reports `in_future` for it.
 */
function startOf({ retained, from_offset }: CacheWatchMessage, nowMs: number): WatchStart {
  if (retained) return { kind: "retained", nowMs };
  if (from_offset === undefined) return { kind: "live" };
  return { kind: "from", offset: Number(from_offset), nowMs };
}

function find(
  context: BrokerContext,
  client: ClientInfo,
  request: CacheWatchMessage,
): Wanted | Refusal {
  const { tenant_id, namespace, cache: name, key, prefix } = request;
  if (tenant_id !== client.tenant) return REFUSAL.tenantMismatch;
  const named = { tenant: tenant_id, namespace, name };
  const permissions = keyPermissions(context, client.grants, "cache.read", named);
  const mayRead = key === undefined
    ? coversPrefix(permissions, prefix ?? "")
    : coversKey(permissions, key);
  if (!mayRead) return cacheForbidden(client, "cache.read", named);
  if ((key === undefined) === (prefix === undefined)) {
    return invalid("exactly one of key and prefix is needed");
  }
  if (request.retained && request.from_offset !== undefined) {
    return invalid("retained cannot be combined with from_offset");
  }
  const cache = context.catalog.caches.find(tenant_id, namespace, name);
  if (cache === undefined || cache.logs === null) {
    return notInCatalog(context, "cache", tenant_id, namespace, name);
  }
  const { shards } = cache.definition;
  if (key === undefined && request.shard === undefined && shards > 1) {
    return invalid(`a prefix watch needs a shard: the cache has ${shards}`);
  }
  const shard = key === undefined ? request.shard ?? 0 : cacheShardOf(key, shards);
  const log = cache.logs[shard]?.served;
  if (log === undefined) return invalid(`shard is out of range: the cache has ${shards}`);
  if (log === null) {
    return notServed(context, { kind: "cache", tenant: tenant_id, namespace, name, shard });
  }
  return { cache, shard, log, filter: key === undefined ? { prefix: prefix! } : { key } };
}

function invalid(why: string): Refusal {
  return { code: "invalid_request", message: `cache watch not served: ${why}` };
}
