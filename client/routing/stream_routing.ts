// Fetches a stream's shard count, which is cached, and its ack durability.

import { CallGuard } from "../call/call_guard.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { withRetries } from "../connection/retrier.ts";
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
  const { policy } = options;
  const operation = "routing";
  const guard = new CallGuard(operation, options, core.settings.requestTimeoutMs);
  try {
    const known = await withRetries(
      core,
      { operation, resource: route.resource, guard, ...(policy === undefined ? {} : { policy }) },
      () => queries.streamRouting(route.namespace, route.name),
    );
    route.learnRouting(known);
    return known;
  } finally {
    guard.dispose();
  }
}

/** Refreshes a stale shard count in the background; on failure the old one remains. */
export function refreshRouting({ queries }: Pick<Parts, "queries">, route: Route): void {
  if (!isOld(route)) return;
  route.shardCountAskedMs = monotonicMs();
  queries.streamRouting(route.namespace, route.name)
    .then((known) => route.learnRouting(known), () => {});
}

function isOld(route: Route): boolean {
  return monotonicMs() - route.shardCountAskedMs >= SHARD_COUNT_TTL_MS;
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
  const operation = "ackDurability";
  const guard = new CallGuard(operation, options, core.settings.requestTimeoutMs);
  try {
    const ask = (): Promise<AckDurability> => queries.ackDurability(namespace, name);
    return await withRetries(core, { operation, resource, guard }, ask);
  } finally {
    guard.dispose();
  }
}
