// Lists a stream's consumer groups and their positions, in pages. A client sees only the groups
// that it may read.

import type { GroupListAnswer, GroupListEntry, GroupListRequest } from "@felix/wire";
import { type Grants, mayReadGroup } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import type { ShardGroups } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";

const PAGE_GROUPS = 500;

/**
 * Answers one request, for the shards that are served here; a stream that does not exist has no
 * groups. @throws {StorageError} */
export async function listGroups(
  context: BrokerContext,
  client: ClientInfo,
  { tenant_id, namespace, stream, after = "", with_shards }: GroupListRequest,
): Promise<GroupListAnswer> {
  const { streams, groups } = context.catalog;
  const shards: (ShardGroups | null)[] = [];
  const served: { shard: number; tail: number }[] = [];
  for (const shard of streams.find(tenant_id, namespace, stream)?.shards ?? []) {
    const hasGroups = shard.active && shard.log !== null && groups !== null;
    shards.push(hasGroups ? await groups.existing(shard) : null);
    if (hasGroups) served.push({ shard: shard.index, tail: Math.min(shard.tail, shard.eventsEnd) });
  }
  const names = new Set<string>();
  for (const shard of shards) for (const name of shard?.names() ?? []) names.add(name);
  const scope = objectPath(tenant_id, namespace, stream);
  const sorted = [...names].filter((name) =>
    name > after && mayList(client.grants, scope, name, shards)
  )
    .sort();
  const page = sorted.slice(0, PAGE_GROUPS);
  const entries = page.flatMap((name) =>
    shards.flatMap((shard, index) => shard === null ? [] : [entryOf(shard, index, name)])
  );
  const isMore = page.length < sorted.length;
  const mayRead = page.length > 0 || client.grants.allows("stream.subscribe", `stream:${scope}`) ||
    mayReadGroup(client.grants, scope, "*") || client.grants.namesGroups?.(scope) === true;
  const sendsShards = with_shards === true && mayRead;
  return {
    groups: entries,
    ...sendsShards && { shards: served },
    ...(isMore ? { next: page.at(-1)! } : {}),
  };
}

/** Whether a client may read a group of `shards`, or the one whose final runs it delivers. */
export function mayList(
  grants: Grants,
  stream: string,
  group: string,
  shards: readonly (ShardGroups | null)[],
): boolean {
  const followed = shards.map((shard) => shard?.finals.followedBy(group)).find(Boolean);
  return mayReadGroup(grants, stream, group) ||
    (followed !== undefined && mayReadGroup(grants, stream, followed));
}

function entryOf(shard: ShardGroups, index: number, group: string): GroupListEntry {
  const view = shard.group(group).describe();
  const blocked = shard.group(group).blockingRecords().length;
  return {
    group,
    shard: index,
    committed: view.committed,
    tail: view.tail,
    in_flight: view.inFlight,
    owed: view.owed,
    dead_letters: view.deadLetters,
    oldest_claim_ms: Math.round(view.oldestClaimMs),
    highest_attempts: view.highestAttempts,
    waiting: view.waiting,
    ...(view.finishedAhead === 0 ? {} : { finished: view.finishedAhead }),
    ...blocked > 0 && { blocked },
  };
}
