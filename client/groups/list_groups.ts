// Lists the groups of a stream. Each broker reports the shards that it leads, in pages, because the
// groups may not fit in one frame. If the list is empty, a further request checks that the stream
// exists.

import type { GroupListEntry } from "@felix/wire";
import { guardedRequest } from "../call/call_guard.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { withRetries } from "../connection/retrier.ts";
import { ShardUnavailableError } from "../errors/classes.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import type { Routes } from "../routing/routes.ts";
import type { ListGroupsOptions, StreamGroupShard } from "./group_types.ts";

/** The state of a group on a shard that it has not read yet. */
const UNREAD = {
  committed: null,
  in_flight: 0,
  owed: 0,
  dead_letters: 0,
  oldest_claim_ms: 0,
  highest_attempts: 0,
} as const;

/** The pause before the leaders are asked again for a shard that none of them served. */
const ASK_AGAIN_MS = 200;

interface Parts {
  readonly core: ClientCore;
  readonly queries: Queries;
  readonly routes: Routes;
}

/** Runs one request with retries. */
type Ask = <T>(run: () => Promise<T>) => Promise<T>;

/** What the leaders have reported. */
interface Reports {
  /** Keyed by shard and group, because a broker with two addresses is queried twice. */
  readonly found: Map<string, StreamGroupShard>;
  /** The tail of each shard that is served; `null` if no broker names its shards. */
  readonly tails: ReadonlyMap<number, number> | null;
}

/** All groups of a stream. @throws {NotFoundError} @throws {UnsupportedError} */
export async function listGroups(
  parts: Parts,
  route: Route,
  options: ListGroupsOptions,
): Promise<StreamGroupShard[]> {
  const { core, queries } = parts;
  const { namespace, name, resource } = route;
  const operation = "groups";
  return await guardedRequest(core, operation, options, async (guard) => {
    const ask: Ask = (run) => withRetries(core, { operation, resource, guard }, run);
    const routing = () => ask(() => queries.streamRouting(namespace, name));
    const shards = options.allShards ? (await routing()).shards : 0;
    let reports = await askLeaders(parts, route, ask);
    while (reports.tails !== null && reports.tails.size < shards) {
      const message = `only ${reports.tails.size} of the ${shards} shards of ${resource} ` +
        "have a leader that serves groups";
      guard.lastError = new ShardUnavailableError({ message, operation, resource });
      await guard.delay(ASK_AGAIN_MS);
      reports = await askLeaders(parts, route, ask);
    }
    if (reports.found.size === 0 && !options.allShards) await routing();
    return entriesOf(reports);
  });
}

async function askLeaders({ queries, routes }: Parts, route: Route, ask: Ask): Promise<Reports> {
  const found = new Map<string, StreamGroupShard>();
  let tails: Map<number, number> | null = null;
  for (const broker of await ask(() => routes.leaders(route))) {
    let after: string | undefined = "";
    while (after !== undefined) {
      const from: string = after;
      const page = await ask(() => queries.groups(broker, route.namespace, route.name, from));
      for (const each of page.groups) found.set(`${each.shard} ${each.group}`, entryOf(each));
      if (page.shards !== undefined) {
        tails ??= new Map();
        for (const { shard, tail } of page.shards) tails.set(shard, tail);
      }
      after = page.next;
    }
  }
  return { found, tails };
}

function entriesOf({ found, tails }: Reports): StreamGroupShard[] {
  const entries = [...found.values()];
  // A shard's leader does not list a group that has read only other shards, so add those entries.
  for (const group of new Set(entries.map(({ group }) => group))) {
    for (const [shard, tail] of tails ?? []) {
      if (found.has(`${shard} ${group}`)) continue;
      entries.push({ ...entryOf({ ...UNREAD, group, shard, tail }), unread: true });
    }
  }
  return entries.sort((a, b) => a.group < b.group ? -1 : a.group > b.group ? 1 : a.shard - b.shard);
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
