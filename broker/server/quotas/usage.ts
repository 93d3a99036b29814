// Measures each tenant's usage in the shards that this broker leads, from memory (spec/semantics.md
// §10.2, §10.3). Follower replicas do not count, so a cluster counts every byte once.

import { isHiddenNamespace } from "@felix/service";
import type { Catalog } from "../../catalog/catalog.ts";
import { Tally } from "../../core/mod.ts";
import type { StreamShard } from "../../core/mod.ts";

/** An id for a group that is the same on all shards of its stream. */
export function groupId({ stream: { definition } }: StreamShard, group: string): string {
  return JSON.stringify([definition.tenant, definition.namespace, definition.stream, group]);
}

/** The tenant of every group that has state, by `groupId`. */
export function storedGroups({ groups }: Catalog): Map<string, string> {
  const stored = new Map<string, string>();
  for (const [shard, ofShard] of groups?.open() ?? []) {
    if (!shard.active) continue;
    const { tenant } = shard.stream.definition;
    for (const name of ofShard.names()) stored.set(groupId(shard, name), tenant);
  }
  return stored;
}

/** Bytes of records, journals, cache entries and counters, by tenant. Kafka groups do not count. */
export function storedBytes({ streams, caches, groups }: Catalog): Tally {
  const bytes = new Tally();
  for (const { definition, shards } of streams.list()) {
    for (const { active, log } of shards) {
      if (active && log !== null) bytes.add(definition.tenant, log.storedBytes);
    }
  }
  for (const [shard, { journalBytes }] of groups?.open() ?? []) {
    if (shard.active) bytes.add(shard.stream.definition.tenant, journalBytes);
  }
  for (const { definition, logs } of caches.list()) {
    if (isHiddenNamespace(definition.namespace)) continue;
    for (const shard of logs ?? []) bytes.add(definition.tenant, shard.storedBytes ?? 0);
  }
  return bytes;
}
