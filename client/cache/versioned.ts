// Versioned reads and conditional writes. They use separate streams, so that responses to plain
// requests need not carry a version.

import { FEATURE_CACHE_CONDITIONAL } from "@felix/wire";
import type { CacheCondition, Message } from "@felix/wire";
import { fromUtf8 } from "../internal/bytes.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { ShardAnswer } from "../routing/ask_shard.ts";
import type { CallOptions } from "../types.ts";
import type { CacheScope } from "./cache_call.ts";
import type { Effect } from "../call/retry_policy.ts";

/** A value and its version. */
export interface CacheEntry {
  /** The value's bytes. */
  readonly value: Uint8Array;
  /** Changes on every write of the key. */
  readonly version: bigint;
  /**
   * Tells the cache from an earlier one of its name, which had the same versions; absent from
   * brokers up to 0.3.0.
   */
  readonly logId?: string;
  /** The value as UTF-8 text. */
  text(): string;
}

/** Options of a write that depends on a version. */
export interface VersionOptions extends CallOptions {
  /** The `logId` of the entry that the version is from; the condition fails in another cache. */
  readonly logId?: string | undefined;
}

/** A version, and the cache that it belongs to. */
export type EntryVersion = Pick<CacheEntry, "version" | "logId">;

interface CacheFields {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly cache: string;
  readonly key: string;
  readonly request_id: bigint;
  readonly log_id: string;
}

/** Sends a request to the leader of `key`'s shard. */
async function ask<T extends Message["type"]>(
  context: LeaderContext,
  { route }: CacheScope,
  key: string,
  request: { readonly operation: string; readonly answer: T; readonly effect: Effect },
  message: (fields: CacheFields) => Message,
  options: VersionOptions,
): Promise<ShardAnswer<T>> {
  const { operation, effect } = request;
  const shard = route.shardOfText(key);
  const { answer } = await askShard(context, route, shard, {
    operation,
    effect,
    feature: "cacheConditional",
    offers: FEATURE_CACHE_CONDITIONAL,
    reusesStream: true,
    answers: [request.answer],
    message: ({ stream: cache, shard: _, ...names }) =>
      message({ ...names, cache, key, log_id: options.logId ?? "" }),
  }, options);
  return answer;
}

/** The value of a key with its version. */
export async function getEntry(
  context: LeaderContext,
  scope: CacheScope,
  key: string,
  options: CallOptions,
): Promise<CacheEntry | null> {
  const request = { operation: "cache.entry", answer: "cache_value", effect: "read" } as const;
  const message = (fields: CacheFields): Message => ({ type: "cache_get", ...fields });
  const answer = await ask(context, scope, key, request, message, options);
  const { value } = answer;
  return value === null ? null : { value, ...versionIn(answer), text: () => fromUtf8(value) };
}

/**
 * A key's value, or else the condition under which a put fails once the key was written or deleted.
 * That is only `"absent"` if the broker gives a miss no version.
 */
export async function getOrMiss(
  context: LeaderContext,
  scope: CacheScope,
  key: string,
): Promise<Uint8Array | bigint | "absent"> {
  const request = { operation: "cache.get", answer: "cache_value", effect: "read" } as const;
  const message = (fields: CacheFields): Message => ({
    type: "cache_get",
    ...fields,
    version_miss: true,
  });
  const { value, version } = await ask(context, scope, key, request, message, {});
  return value ?? version ?? "absent";
}

function versionIn(
  { version = 0n, log_id: logId }: { readonly version?: bigint; readonly log_id?: string },
): EntryVersion {
  return logId === undefined ? { version } : { version, logId };
}

/** Stores a value if `condition` holds; returns the new version, or `null` if it does not hold. */
export async function putIf(
  context: LeaderContext,
  scope: CacheScope,
  write: { readonly key: string; readonly value: Uint8Array; readonly ttlMs: number | null },
  condition: CacheCondition,
  options: VersionOptions,
): Promise<EntryVersion | null> {
  const { key, value, ttlMs } = write;
  const request = {
    operation: "cache.putIf",
    answer: "cache_condition_result",
    effect: "once",
  } as const;
  const answer = await ask(context, scope, key, request, (fields) => ({
    type: "cache_put_if",
    ...fields,
    value,
    condition,
    ...(ttlMs === null ? {} : { ttl_ms: BigInt(ttlMs) }),
  }), options);
  return answer.applied ? versionIn(answer) : null;
}

/** Removes a key if it has this version; returns whether it did. */
export async function deleteIf(
  context: LeaderContext,
  scope: CacheScope,
  key: string,
  version: bigint,
  options: VersionOptions,
): Promise<boolean> {
  const request = {
    operation: "cache.deleteIf",
    answer: "cache_condition_result",
    effect: "once",
  } as const;
  const message = (fields: CacheFields): Message => ({
    type: "cache_delete_if",
    ...fields,
    version,
  });
  return (await ask(context, scope, key, request, message, options)).applied;
}
