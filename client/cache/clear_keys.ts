// `clear`, which the leader of each shard carries out in slices (spec/wire.md §4.6). Rule: it takes
// its turn among the client's other calls on its keys.

import { afterWrite, allWrites } from "../call/call.ts";
import { type CallGuard, guarded } from "../call/call_guard.ts";
import { withRetries } from "../connection/retrier.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Queries } from "../routing/queries.ts";
import type { CallOptions } from "../types.ts";
import type { CacheCall, CacheScope } from "./cache_call.ts";
import { ClearBypass } from "./clear_bypass.ts";
import type { Barrier } from "./key_turns.ts";

type Context = LeaderContext & { readonly queries: Queries };

const CLEAR = "cache.clear";

/** Deletes the entries whose keys begin with `prefix`; resolves to their number. */
export function clearKeys(
  context: Context,
  scope: CacheScope,
  prefix: string,
  options: CallOptions,
): Promise<number> {
  // Without a timeout of its own, the call lasts as long as each slice is answered in time.
  return guarded(
    CLEAR,
    options,
    Infinity,
    (guard) =>
      inTurn(context, scope, prefix, guard, async (barrier) => {
        const limit = limitOf(options, guard);
        const { namespace, cache, resource } = scope;
        const call = { operation: CLEAR, resource, options: limit };
        const ask = () => context.queries.cacheShards(namespace, cache);
        // For a missing cache, the request to shard 0 gets the broker's refusal.
        const length = Math.max(1, await withRetries(context.core, call, ask));
        const bypass = new ClearBypass(scope.turns, barrier, length);
        const shards = Array.from(
          { length },
          (_, shard) => clearShard(context, scope, bypass, shard, prefix, limit),
        );
        const counts = await allWrites(CLEAR, shards);
        return counts.reduce((sum, count) => sum + count, 0);
      }),
  );
}

async function clearShard(
  context: Context,
  { route }: CacheScope,
  bypass: ClearBypass<CacheCall>,
  shard: number,
  prefix: string,
  options: CallOptions,
): Promise<number> {
  let count = 0;
  let after: string | undefined;
  do {
    const keys = bypass.nextSlice(shard);
    const slice = askShard(context, route, shard, {
      operation: CLEAR,
      feature: "unsupported",
      answers: ["deno.cache_cleared"],
      effect: "repeatable",
      message: ({ stream: cache, ...fields }) => ({
        type: "deno.cache_clear",
        cache,
        ...fields,
        prefix,
        ...after !== undefined && { after },
        ...keys,
      }),
    }, options);
    const { answer } = await (count === 0 ? slice : afterWrite(CLEAR, slice));
    count += answer.count;
    after = answer.next;
    bypass.cleared(shard, after === undefined, keys.first);
  } while (after !== undefined);
  return count;
}

/** The options of a request that `guard` ends, and that may take as long as its caller allows. */
function limitOf({ timeoutMs }: CallOptions, { signal }: CallGuard): CallOptions {
  return timeoutMs === undefined ? { signal } : { signal, timeoutMs };
}

/** Calls `run` after the earlier calls on the keys with `prefix` and before later ones. */
async function inTurn<Result>(
  { core }: Context,
  { turns }: CacheScope,
  prefix: string,
  guard: CallGuard,
  run: (barrier: Barrier<CacheCall>) => Promise<Result>,
): Promise<Result> {
  if (core.closed) throw clientClosed(CLEAR);
  guard.client = core.hooks;
  const { promise: begun, resolve: begin } = Promise.withResolvers<void>();
  const barrier = turns.barrier(prefix, begin);
  try {
    await guard.wait(begun);
    return await run(barrier);
  } finally {
    turns.lift(barrier);
  }
}
