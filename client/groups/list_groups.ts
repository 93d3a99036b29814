// Lists the groups of a stream. Each broker reports the shards that it leads, in pages, because the
// groups may not fit in one frame. If the list is empty, a further request checks that the stream
// exists.

import type { GroupListEntry } from "@felix/wire";
import { guardedRequest } from "../call/call_guard.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { withRetries } from "../connection/retrier.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import type { Routes } from "../routing/routes.ts";
import type { CallOptions } from "../types.ts";
import type { StreamGroupShard } from "./group_types.ts";

/** The state of a group on a shard that it has not read yet. */
const UNREAD = {
  committed: null,
  in_flight: 0,
  owed: 0,
  dead_letters: 0,
  oldest_claim_ms: 0,
  highest_attempts: 0,
} as const;

/** All groups of a stream. @throws {NotFoundError} @throws {UnsupportedError} */
export async function listGroups(
  parts: { readonly core: ClientCore; readonly queries: Queries; readonly routes: Routes },
  route: Route,
  options: CallOptions,
): Promise<StreamGroupShard[]> {
  const { core, queries, routes } = parts;
  const { namespace, name, resource } = route;
  const operation = "groups";
  return await guardedRequest(core, operation, options, async (guard) => {
    const ask = <T>(run: () => Promise<T>): Promise<T> =>
      withRetries(core, { operation, resource, guard }, run);
    // Keyed by group and shard, because a broker with two addresses is queried twice.
    const found = new Map<string, StreamGroupShard>();
    const tails = new Map<number, number>();
    for (const broker of await ask(() => routes.leaders(route))) {
      let after: string | undefined = "";
      while (after !== undefined) {
        const from: string = after;
        const page = await ask(() => queries.groups(broker, namespace, name, from));
        for (const each of page.groups) found.set(`${each.shard} ${each.group}`, entryOf(each));
        for (const { shard, tail } of page.shards ?? []) tails.set(shard, tail);
        after = page.next;
      }
    }
    // A shard's leader does not list a group that has read only other shards, so add those entries.
    for (const group of new Set(Array.from(found.values(), ({ group }) => group))) {
      for (const [shard, tail] of tails) {
        const key = `${shard} ${group}`;
        if (found.has(key)) continue;
        found.set(key, { ...entryOf({ ...UNREAD, group, shard, tail }), unread: true });
      }
    }
    if (found.size === 0) await ask(() => queries.streamRouting(namespace, name));
    return [...found.values()].sort((a, b) =>
      a.group < b.group ? -1 : a.group > b.group ? 1 : a.shard - b.shard
    );
  });
}

function entryOf(entry: GroupListEntry): StreamGroupShard {
  return {
    group: entry.group,
    shard: entry.shard,
    committed: entry.committed === null ? null : BigInt(entry.committed),
    tail: BigInt(entry.tail),
    lag: BigInt(entry.tail - (entry.committed ?? 0) - (entry.finished ?? 0)),
    inFlight: entry.in_flight,
    owed: entry.owed,
    deadLetters: entry.dead_letters,
    oldestClaimMs: entry.oldest_claim_ms,
    highestAttempts: entry.highest_attempts,
    waiting: entry.waiting ?? 0,
    ...entry.blocked !== undefined && { blocked: entry.blocked },
  };
}
