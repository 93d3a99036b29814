// Resolves the shard that a request names, checking permission and ownership.

import { shardForKey } from "@felix/wire";
import { objectPath } from "../../auth/object_path.ts";
import type { StreamShard } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import { namesOf, notServed } from "../redirect.ts";
import type { ClientInfo } from "../negotiation.ts";
import { forbidden, notInCatalog, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { filtersRefusal } from "./subject_permissions.ts";

/** The request fields that identify a shard. */
export interface ShardNames {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  /** The shard's index. Default: the shard that `key` maps to. */
  readonly shard?: number;
  /** Without a shard or a key, shard 0 is used. */
  readonly key?: Uint8Array;
  /** The subject filters of a read, which then needs permission only for those. */
  readonly subjects?: readonly string[];
}

/**
 * Returns the shard if the client may perform `action` on it here, or else the refusal. Without an
 * action, the caller has checked the permission.
 */
export function findShard(
  context: BrokerContext,
  client: ClientInfo,
  action: "stream.read" | "stream.append" | "stream.publish" | "stream.trim" | null,
  { tenant_id, namespace, stream, key, shard: index, subjects }: ShardNames,
): StreamShard | Refusal {
  if (tenant_id !== client.tenant) return REFUSAL.tenantMismatch;
  const object = `stream:${objectPath(tenant_id, namespace, stream)}`;
  if (subjects !== undefined) {
    const named = { tenant: tenant_id, namespace, name: stream };
    const refusal = filtersRefusal(context, client, named, subjects);
    if (refusal !== null) return refusal;
  } else if (action !== null && !client.grants.allows(action, object)) {
    return forbidden(client, action, object);
  }
  const found = context.catalog.streams.find(tenant_id, namespace, stream);
  if (found === undefined) {
    return notInCatalog(context, "stream", tenant_id, namespace, stream);
  }
  const { shards, routing } = found.definition;
  const shard = found.shards[index ?? shardForKey(key ?? null, shards, routing)];
  if (shard === undefined) return REFUSAL.shardRange;
  return shard.active ? shard : notServed(context, namesOf(shard));
}
