// Finds the shard of a Kafka group, and tracks which shards this broker leads (spec/kafka.md §7).
// Groups are stored in a hidden cache per tenant, like `__consumer_offsets`: the leader of one of
// its shards coordinates the groups that hash to it.

import { ErrorCode } from "@felix/kafka";
import { KAFKA_GROUPS } from "@felix/service";
import type { KafkaGroupView } from "../../metrics/counters.ts";
import { cacheShardOf } from "../../server/caches/cache_shard.ts";
import type { NamedShard } from "../../server/cluster_view.ts";
import type { BrokerContext } from "../../server/context.ts";
import { belongsTo, streamOf } from "../topic_streams.ts";
import { type Group, GroupShard, RETENTION_MS } from "./group_shard.ts";

/**
 * Interval between expiry checks. Also the minimum age at which a group without offsets, or an
 * offset of a deleted topic, is removed.
 */
const EXPIRY_MS = 60_000;

interface Scope {
  readonly tenant: string;
  readonly namespace: string;
}

/** The shard whose leader coordinates a group. */
export function shardOfGroup({ tenant, namespace }: Scope, group: string): NamedShard {
  const { cache: name, shards } = KAFKA_GROUPS;
  const shard = cacheShardOf(`${namespace}/${group}`, shards);
  return { kind: "cache", tenant, namespace: KAFKA_GROUPS.namespace, name, shard };
}

export function quotaIdOf({ tenant, namespace }: Scope, group: string): string {
  return JSON.stringify([tenant, namespace, group]);
}

export class Coordinator {
  readonly #broker: BrokerContext;
  /** The loaded shards of the group cache, by shard index and tenant. */
  readonly #shards = new Map<string, GroupShard>();
  #expiryDueMs = 0;
  #isClosed = false;

  constructor(broker: BrokerContext) {
    this.#broker = broker;
  }

  /** A tenant's loaded shard, or the error code that makes the client look elsewhere or retry. */
  async shard(tenant: string, index: number): Promise<GroupShard | number> {
    const shard = this.#open(tenant, index);
    if (shard === null) return ErrorCode.NOT_COORDINATOR;
    await shard.loaded;
    return shard.isClosed ? ErrorCode.COORDINATOR_NOT_AVAILABLE : shard;
  }

  /**
   * Removes a deleted topic's committed offsets. A standalone broker needs this, because it cannot
   * distinguish a recreated topic from the old one.
   */
  async forgetTopic({ tenant, namespace }: Scope, topic: string): Promise<void> {
    for (let index = 0; index < KAFKA_GROUPS.shards; index++) {
      const shard = await this.shard(tenant, index);
      if (typeof shard === "number") continue;
      const writes = [...shard.groups()].filter((group) => group.namespace === namespace).flatMap((
        group,
      ) =>
        [...group.offsets.get(topic)?.keys() ?? []].map((partition) =>
          shard.setOffset(group, topic, partition, null)
        )
      );
      await Promise.all(writes);
    }
  }

  /** Loads newly led shards, so that sessions can time out, and drops those no longer led. */
  sweep(isClockTrusted: boolean): void {
    const { catalog, nowMs } = this.#broker;
    for (const [key, { tenant }] of this.#shards) this.#open(tenant, parseInt(key));
    for (const tenant of catalog.tenants) {
      const logs = this.#cacheOf(tenant)?.logs ?? [];
      for (const [index, { storedBytes }] of logs.entries()) {
        if (storedBytes) this.#open(tenant, index);
      }
    }
    if (!isClockTrusted || nowMs() < this.#expiryDueMs) return;
    this.#expiryDueMs = nowMs() + EXPIRY_MS;
    for (const [shard, group] of this.#all()) this.#expire(shard, group);
  }

  /** Every group, with its offsets in the topics that exist. */
  *groups(): Iterable<KafkaGroupView> {
    for (const [shard, { namespace, name, machine, offsets }] of this.#all()) {
      const { tenant } = shard;
      const positions = [...offsets].flatMap(([topic, partitions]) => {
        const stream = streamOf(this.#broker, { tenant, namespace }, topic);
        return [...partitions]
          .filter(([, committed]) =>
            stream !== undefined && belongsTo(this.#broker, committed, stream)
          )
          .map(([partition, { offset }]) => ({ topic, partition, offset }));
      });
      const { state, memberCount: members } = machine;
      yield { tenant, namespace, name, state, members, positions };
    }
  }

  /** For every coordinated group, the id under which quotas count it, and its tenant. */
  *quotaIds(): Iterable<readonly [string, string]> {
    for (const [{ tenant }, { namespace, name }] of this.#all()) {
      yield [quotaIdOf({ tenant, namespace }, name), tenant];
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const shard of this.#shards.values()) shard.close();
    this.#shards.clear();
  }

  *#all(): Iterable<readonly [GroupShard, Group]> {
    for (const shard of this.#shards.values()) {
      if (!shard.isClosed) { for (const group of shard.groups()) yield [shard, group]; }
    }
  }

  #cacheOf(tenant: string) {
    return this.#broker.catalog.caches.find(tenant, KAFKA_GROUPS.namespace, KAFKA_GROUPS.cache);
  }

  /** The shard under the current leadership; `null`: this broker does not lead it. */
  #open(tenant: string, index: number): GroupShard | null {
    const key = `${index}/${tenant}`;
    const cache = this.#isClosed ? undefined : this.#cacheOf(tenant);
    const served = cache?.elsewhere.has(index) ? null : cache?.logs?.[index]?.served ?? null;
    const known = this.#shards.get(key);
    if (known?.cache === served && !known.isClosed) return known;
    known?.close();
    this.#shards.delete(key);
    if (served === null) return null;
    const shard = new GroupShard(this.#broker, tenant, served);
    this.#shards.set(key, shard);
    return shard;
  }

  #expire(shard: GroupShard, group: Group): void {
    const nowMs = this.#broker.wallMs();
    const { namespace, machine, offsets } = group;
    const isIdle = machine.state === "Empty" && machine.nextDeadlineMs === Infinity;
    const expiresMs = offsets.size === 0
      ? Math.max(group.activeMs, group.openedMs) + EXPIRY_MS
      : group.activeMs + RETENTION_MS;
    if (isIdle && nowMs > expiresMs) {
      shard.delete(group);
      return;
    }
    // Do not expire offsets on a stale catalog, which may lack a topic that exists.
    if (this.#broker.cluster?.isStale) return;
    for (const [topic, partitions] of offsets) {
      const stream = streamOf(this.#broker, { tenant: shard.tenant, namespace }, topic);
      for (const [partition, committed] of partitions) {
        const ageMs = nowMs - committed.committedAtMs;
        const isObsolete = stream === undefined
          ? ageMs > RETENTION_MS
          : ageMs > EXPIRY_MS && !belongsTo(this.#broker, committed, stream);
        if (isObsolete) void shard.setOffset(group, topic, partition, null);
      }
    }
  }
}
