// The shard of a stream that a request names, if its client may use it and this broker serves it.

import { shardForKey } from "@felix/wire";
import { objectPath } from "../../auth/object_path.ts";
import type { StreamShard } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import { namesOf, notServed } from "../redirect.ts";
import type { ClientInfo } from "../negotiation.ts";
import { forbidden, REFUSAL, streamNotFound, unlessStale } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";

/** How requests name a shard. */
export interface ShardNames {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  /** Absent: the one of `key`. */
  readonly shard?: number;
  /** Absent: the first shard's. */
  readonly key?: Uint8Array;
}

/** Finds the shard for somebody who needs the permission `action`, or says why there is none. */
export function findShard(
  context: BrokerContext,
  client: ClientInfo,
  action: "stream.read" | "stream.append" | "stream.publish" | "stream.trim",
  { tenant_id, namespace, stream, key, shard: index }: ShardNames,
): StreamShard | Refusal {
  if (tenant_id !== client.tenant) return REFUSAL.tenantMismatch;
  const object = `stream:${objectPath(tenant_id, namespace, stream)}`;
  if (!client.grants.allows(action, object)) return forbidden(client, action, object);
  const found = context.catalog.streams.find(tenant_id, namespace, stream);
  if (found === undefined) {
    return unlessStale(context, streamNotFound(tenant_id, namespace, stream));
  }
  const { shards, routing } = found.definition;
  const shard = found.shards[index ?? shardForKey(key ?? null, shards, routing)];
  if (shard === undefined) return REFUSAL.shardRange;
  return shard.active ? shard : notServed(context, namesOf(shard));
}
