// Asks how many shards a stream has, which is remembered, and what an ack on it is worth.

import { CallGuard } from "../call/call_guard.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { withRetries } from "../connection/retrier.ts";
import type { ResolvedPolicy } from "../call/retry_policy.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { AckDurability, CallOptions, StreamRouting } from "../types.ts";
import type { Queries } from "./queries.ts";
import type { Route } from "./route.ts";

/** How long a width is used where no broker checks it; the stream may be recreated with another. */
const SHARD_COUNT_TTL_MS = 5000;

interface Parts {
  readonly core: ClientCore;
  readonly queries: Queries;
}

/** Asks for the width of a stream. @throws {NotFoundError} when it is unknown */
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

/** Asks again in the background for a width that is old. After a failure the old one stays. */
export function refreshRouting({ queries }: Pick<Parts, "queries">, route: Route): void {
  if (!isOld(route)) return;
  route.shardCountAskedMs = monotonicMs();
  queries.streamRouting(route.namespace, route.name)
    .then((known) => route.learnRouting(known), () => {});
}

function isOld(route: Route): boolean {
  return monotonicMs() - route.shardCountAskedMs >= SHARD_COUNT_TTL_MS;
}

/** The shard of a key; asks for the width if that is unknown or old. */
export async function shardOfKey(
  parts: Parts,
  route: Route,
  key: Uint8Array,
  options: CallOptions,
): Promise<number> {
  if (route.width === null || isOld(route)) await askRouting(parts, route, options);
  return route.shardOf(key) ?? 0;
}

/** Asks what an ack is worth. @throws {UnsupportedError} the broker does not say */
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
