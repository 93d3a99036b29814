// Reports Kafka groups and the end offsets of their topics to native clients, from memory
// (spec/wire.md §4.11). A client sees a group and topic only if it may read that group on that
// topic.

import { KAFKA_GROUPS } from "@felix/service";
import { MAX_KAFKA_END_TOPICS } from "@felix/wire";
import type { KafkaEndsMessage, KafkaGroupEntry, KafkaGroupsMessage } from "@felix/wire";
import { mayReadGroup } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import type { KafkaGroupView } from "../../metrics/counters.ts";
import { endOffsetOf } from "../../metrics/kafka_families.ts";
import type { Call, Reply } from "../request_types.ts";

/** A page ends with the entry that takes its estimated size above this many bytes. */
const PAGE_BYTES = 256 * 1024;
const ENTRY_BYTES = 400;
const OFFSET_BYTES = 50;

export function listKafkaGroups(request: KafkaGroupsMessage, { context, client }: Call): Reply {
  const { tenant_id: tenant, namespace, topic: wanted, after = "", request_id } = request;
  const found = new Map<string, KafkaGroupEntry>();
  for (const view of context.metrics.kafka.groups()) {
    if (view.tenant !== tenant || view.namespace !== namespace) continue;
    for (const entry of entriesOf(view)) {
      const { topic, group } = entry;
      // No topic contains a slash, so the key is unique.
      const key = `${topic}/${group}`;
      if (key <= after || topic !== (wanted ?? topic)) continue;
      // A group without a topic is checked against `*`, which only a permission on all streams
      // matches.
      const path = objectPath(tenant, namespace, topic || "*");
      if (mayReadGroup(client.grants, path, group)) found.set(key, entry);
    }
  }
  const keys: string[] = [];
  let bytes = 0;
  for (const key of [...found.keys()].sort()) {
    keys.push(key);
    bytes += ENTRY_BYTES + key.length + OFFSET_BYTES * found.get(key)!.offsets.length;
    if (bytes > PAGE_BYTES) break;
  }
  return Promise.resolve({
    type: "deno.kafka_group_page",
    request_id,
    groups: keys.map((key) => found.get(key)!),
    ...coordinatorsOf(context, tenant),
    ...keys.length < found.size && { next: keys.at(-1)! },
  });
}

/** Answers `deno.kafka_ends`. A topic that is forbidden looks like one that does not exist. */
export function listKafkaEnds(request: KafkaEndsMessage, { context, client }: Call): Reply {
  const { tenant_id: tenant, namespace, request_id } = request;
  const leaders = new Set<string>();
  const topics = request.topics.slice(0, MAX_KAFKA_END_TOPICS).map(({ topic, group }) => {
    const stream = context.catalog.streams.find(tenant, namespace, topic);
    const isShown = stream?.definition.durable &&
      mayReadGroup(client.grants, objectPath(tenant, namespace, topic), group);
    const offsets = (isShown ? stream.shards : []).flatMap((shard) => {
      if (shard.active) return [{ partition: shard.index, offset: BigInt(endOffsetOf(shard)) }];
      const named = { tenant, namespace, name: topic, shard: shard.index };
      const address = context.cluster?.ownerOf({ kind: "stream", ...named }).addr;
      if (address) leaders.add(address);
      return [];
    });
    return { topic, offsets };
  });
  return Promise.resolve({
    type: "deno.kafka_ends_info",
    request_id,
    topics,
    leaders: [...leaders],
  });
}

function entriesOf({ name: group, state, members, positions }: KafkaGroupView): KafkaGroupEntry[] {
  // Leave out negative offsets, which Kafka clients commit to mean "no offset".
  const topics = Map.groupBy(positions.filter(({ offset }) => offset >= 0), ({ topic }) => topic);
  if (topics.size === 0) topics.set("", []);
  return [...topics].map(([topic, own]) => {
    const offsets = own.map(({ partition, offset }) => ({ partition, offset: BigInt(offset) }));
    return { group, state, members, topic, offsets };
  });
}

function coordinatorsOf({ catalog, cluster }: Call["context"], tenant: string) {
  const { namespace, cache: name } = KAFKA_GROUPS;
  const addresses = [...catalog.caches.find(tenant, namespace, name)?.elsewhere.keys() ?? []]
    .map((shard) => cluster?.ownerOf({ kind: "cache", tenant, namespace, name, shard }).addr);
  const known = addresses.filter((address) => address !== undefined);
  return { leaders: [...new Set(known)], complete: known.length === addresses.length };
}
