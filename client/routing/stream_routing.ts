// Fetches a stream's shard count, which is cached, and its ack durability.

import type { ClientCore } from "../connection/client_core.ts";
import { withRetries } from "../connection/retrier.ts";
import { guarded } from "../call/call_guard.ts";
import type { ResolvedPolicy } from "../call/retry_policy.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { AckDurability, CallOptions, StreamRouting } from "../types.ts";
import type { Queries } from "./queries.ts";
import type { Route } from "./route.ts";

/**
 * How long a cached shard count is trusted when no broker validates it; the stream may be recreated
 * with another count.
 */
const SHARD_COUNT_TTL_MS = 5000;
/** The longest that a publish waits for a refresh. */
const REFRESH_WAIT_MS = 1000;

interface Parts {
  readonly core: ClientCore;
  readonly queries: Queries;
}

/** Fetches a stream's shard count and mapping. @throws {NotFoundError} when it is unknown */
export async function askRouting(
  parts: Parts,
  route: Route,
  options: CallOptions & { readonly policy?: ResolvedPolicy } = {},
): Promise<StreamRouting> {
  const { core, queries } = parts;
  const call = { operation: "routing", resource: route.resource, options, policy: options.policy };
  const ask = () => queries.streamRouting(route.namespace, route.name);
  const known = await withRetries(core, call, ask);
  route.learnRouting(known);
  return known;
}

/** Refreshes a stale shard count in the background; on failure the old one remains. */
export function refreshRouting({ queries }: Pick<Parts, "queries">, route: Route): void {
  if (!isOld(route)) return;
  route.shardCountAskedMs = monotonicMs();
  const learned = queries.streamRouting(route.namespace, route.name)
    .then((known) => route.learnRouting(known));
  route.refreshing = guarded("routing", {}, REFRESH_WAIT_MS, (guard) => guard.wait(learned))
    .catch(() => {})
    .finally(() => route.refreshing = null);
}

function isOld(route: Route): boolean {
  return monotonicMs() - route.shardCountAskedMs >= SHARD_COUNT_TTL_MS;
}

/** Whether a broker has recently reported that the stream has one shard. */
export function hasOneShard(route: Route): boolean {
  return route.shardCount === 1 && !isOld(route);
}

/** The shard of a key; fetches the shard count if it is unknown or stale. */
export async function shardOfKey(
  parts: Parts,
  route: Route,
  key: Uint8Array,
  options: CallOptions,
): Promise<number> {
  if (route.shardCount === null || isOld(route)) await askRouting(parts, route, options);
  return route.shardOf(key) ?? 0;
}

/** Fetches a stream's ack durability. @throws {UnsupportedError} the broker does not report it */
export async function askDurability(
  { core, queries }: Parts,
  { namespace, name, resource }: Route,
  options: CallOptions,
): Promise<AckDurability> {
  const call = { operation: "ackDurability", resource, options };
  return await withRetries(core, call, () => queries.ackDurability(namespace, name));
}
