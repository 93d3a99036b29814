// Lists the queues of a namespace on the shards that this broker leads (spec/jobs.md §6). A client
// sees only the queues that it may read, and listing creates nothing on disk. Rule: any shard may
// hold a queue, so the request is refused while one is not served. An unreadable journal will not
// recover, so its stream is reported instead.

import { isUnreadable } from "@felix/storage/internal";
import type { QueueEntry, QueueListMessage } from "@felix/wire";
import { objectPath } from "../../auth/object_path.ts";
import type { ShardGroups } from "../../core/mod.ts";
import { notServed } from "../redirect.ts";
import type { Call, Reply } from "../request_types.ts";
import { storageRefusal } from "../storage_refusal.ts";
import { mayList } from "./list_groups.ts";

const PAGE_QUEUES = 500;

/** Answers `deno.queue_list`. @throws {StorageError} */
export async function listQueues(request: QueueListMessage, { context, client }: Call): Reply {
  const { tenant_id: tenant, namespace, after = "", request_id } = request;
  const { streams, groups } = context.catalog;
  const found = new Map<string, QueueEntry>();
  const leaders = new Set<string>();
  const unreadable = new Map<string, string>();
  let generation_sum = 0n;
  for (const { definition, shards } of streams.list()) {
    const { stream, durable } = definition;
    if (!durable || definition.tenant !== tenant || definition.namespace !== namespace) continue;
    const path = objectPath(tenant, namespace, stream);
    if (!client.grants.sees("stream", path)) continue;
    for (const shard of shards) {
      const named = {
        kind: "stream",
        tenant,
        namespace,
        name: stream,
        shard: shard.index,
      } as const;
      generation_sum += context.cluster?.ownerOf(named).generation ?? 0n;
      if (!shard.active) {
        const refusal = notServed(context, named);
        if (refusal.leader?.addr) leaders.add(refusal.leader.addr);
        // A shard that has never had a leader is empty.
        else if (!refusal.leader && refusal.reason !== "not_assigned") return refusal;
        continue;
      }
      let served: ShardGroups | null | undefined;
      try {
        served = await groups?.existing(shard);
      } catch (error) {
        if (!isUnreadable(error)) throw error;
        const { message } = storageRefusal(context, "listing", error);
        unreadable.set(stream, message);
      }
      for (const group of served?.queueNames() ?? []) {
        // No group name contains U+001F, so the key is unique.
        const key = `${stream}\x1f${group}`;
        if (key > after && mayList(client.grants, path, group, [served!])) {
          found.set(key, { stream, group });
        }
      }
    }
  }
  const keys = [...found.keys()].sort().slice(0, PAGE_QUEUES);
  return {
    type: "deno.queue_page",
    request_id,
    queues: keys.map((key) => found.get(key)!),
    leaders: [...leaders],
    generation_sum,
    ...unreadable.size > 0 && {
      unreadable: [...unreadable].map(([stream, message]) => ({ stream, message })),
    },
    ...keys.length < found.size && { next: keys.at(-1)! },
  };
}
