// The Kafka groups on one shard of the hidden cache that stores a tenant's groups (spec/kafka.md
// §7). Memory holds the state after every write that was submitted. Rules: a response that depends
// on it waits until those writes are committed; if one fails, the memory is discarded and read from
// the log again.

import { ConsumerGroup, decodeCommittedOffset, decodeGroupSnapshot, ErrorCode } from "@felix/kafka";
import { encodeCommittedOffset, encodeGroupSnapshot } from "@felix/kafka";
import type { CommittedOffset, GroupLimits, GroupSnapshot } from "@felix/kafka";
import { StorageError } from "@felix/storage";
import { CommitUnknownError, NotReadyError, ReplicatedCache } from "../../core/mod.ts";
import type { ServedCache } from "../../core/mod.ts";
import type { BrokerContext } from "../../server/context.ts";

/** An empty group and its offsets are removed after this time without a commit. */
export const RETENTION_MS = 7 * 24 * 3_600_000;
/** Above this size a shard refuses new groups, members and partitions; above double, all writes. */
const MAX_BYTES = 16 * 1024 * 1024;
/** Estimated memory overhead of a group and of an offset, excluding names and contents. */
const GROUP_BYTES = 1024;
const OFFSET_BYTES = 200;

const LIMITS: Omit<GroupLimits, "initialRebalanceDelayMs"> = {
  maxMembers: 2000,
  maxBytes: 4 * 1024 * 1024,
  minSessionTimeoutMs: 1000,
  maxSessionTimeoutMs: 1_800_000,
};

/** A cache key is this array as JSON. Topic and partition are set only in the key of an offset. */
type Key = readonly [namespace: string, group: string, topic?: string, partition?: number];

/** One group: its members, and its offsets by topic and partition. */
export class Group {
  readonly offsets: Map<string, Map<number, CommittedOffset>> = new Map();
  /** Unix time of the group's last offset commit or stored change of membership. */
  activeMs = 0;
  /** The group's membership state machine. Only `GroupShard` sets it, its size and its timer. */
  machine!: ConsumerGroup;
  machineBytes = 0;
  timer: ReturnType<typeof setTimeout> | undefined;
  timerDueMs = Infinity;

  /** `openedMs` is the Unix time at which this broker created or loaded the group. */
  constructor(readonly namespace: string, readonly name: string, readonly openedMs: number) {}
}

/** The groups of one shard, while this broker leads it. */
export class GroupShard {
  /** Resolves when the groups are loaded, or when that has failed and the shard is closed. */
  readonly loaded: Promise<void>;
  isClosed = false;
  readonly #broker: BrokerContext;
  readonly #groups = new Map<string, Group>();
  #bytes = 0;

  constructor(
    broker: BrokerContext,
    readonly tenant: string,
    readonly cache: ServedCache,
  ) {
    this.#broker = broker;
    this.loaded = this.#load().catch((error) => this.#fail(error));
  }

  /** Whether the shard's size limit allows a write. The limit is doubled for updates. */
  hasCapacity(isNew: boolean): boolean {
    return this.#bytes < (isNew ? MAX_BYTES : 2 * MAX_BYTES);
  }

  /** The shard's groups, in all namespaces. */
  groups(): Iterable<Group> {
    return this.#groups.values();
  }

  find(namespace: string, name: string): Group | undefined {
    return this.#groups.get(keyOf([namespace, name]));
  }

  /** The group, which is created empty if there is none. */
  ensure(namespace: string, name: string, snapshot?: GroupSnapshot): Group {
    const known = this.find(namespace, name);
    if (known !== undefined) return known;
    const group = new Group(namespace, name, this.#broker.wallMs());
    const initialRebalanceDelayMs = this.#broker.settings.kafka.groupInitialRebalanceDelayMs;
    group.machine = new ConsumerGroup(
      {
        limits: { ...LIMITS, initialRebalanceDelayMs },
        newMemberId: (prefix) => `${prefix}-${randomId()}`,
        store: (next, done) => void this.#store(group, next, done),
      },
      snapshot,
      this.#broker.nowMs(),
    );
    this.#groups.set(keyOf([namespace, name]), group);
    this.#bytes += GROUP_BYTES + name.length;
    this.changed(group);
    return group;
  }

  /** Updates the group's size and timer. Call it after each request to its state machine. */
  changed(group: Group): void {
    if (this.isClosed || this.find(group.namespace, group.name) !== group) return;
    const { sizeBytes, nextDeadlineMs } = group.machine;
    this.#bytes += sizeBytes - group.machineBytes;
    group.machineBytes = sizeBytes;
    if (nextDeadlineMs >= group.timerDueMs) return;
    clearTimeout(group.timer);
    const nowMs = this.#broker.nowMs();
    // Cap the delay: the longest rebalance timeout would overflow `setTimeout`.
    group.timerDueMs = Math.min(nextDeadlineMs, nowMs + LIMITS.maxSessionTimeoutMs);
    group.timer = setTimeout(() => {
      group.timerDueMs = Infinity;
      group.machine.tick(this.#broker.nowMs());
      this.changed(group);
    }, Math.ceil(group.timerDueMs - nowMs));
  }

  /** Stores an offset, or removes it with `null`. Resolves to an error code. */
  setOffset(
    group: Group,
    topic: string,
    partition: number,
    committed: CommittedOffset | null,
  ): Promise<number> {
    const key = keyOf([group.namespace, group.name, topic, partition]);
    this.#remember(group, topic, partition, committed);
    return this.#write(key, committed && encodeCommittedOffset(committed));
  }

  /** Removes an empty group with its offsets. Resolves to an error code. */
  async delete(group: Group): Promise<number> {
    const key = keyOf([group.namespace, group.name]);
    const writes = [...group.offsets].flatMap(([topic, partitions]) =>
      [...partitions.keys()].map((partition) => this.setOffset(group, topic, partition, null))
    );
    writes.push(this.#write(key, null));
    this.#groups.delete(key);
    this.#bytes -= GROUP_BYTES + group.name.length + group.machineBytes;
    clearTimeout(group.timer);
    return Math.max(...new Set(await Promise.all(writes)));
  }

  /** Resolves to an error code: 0 once earlier writes are committed and leadership is confirmed. */
  confirm(): Promise<number> {
    return this.#settle(this.cache.getInOrder("", this.#broker.wallMs()));
  }

  /** Answers waiting members with `NOT_COORDINATOR`, so that they find the new coordinator. */
  close(): void {
    this.isClosed = true;
    for (const { machine, timer } of this.#groups.values()) {
      clearTimeout(timer);
      machine.close(ErrorCode.NOT_COORDINATOR);
    }
  }

  async #load(): Promise<void> {
    const { cache } = this;
    const log = cache instanceof ReplicatedCache ? cache.log : cache;
    // Read a dummy key to wait for the pending writes, because those whose outcome was unknown may
    // have been committed.
    await cache.getInOrder("", this.#broker.wallMs());
    const entries = [...log.entries()];
    const values = await log.valuesAt(entries);
    if (this.isClosed) return;
    const stored = entries.map(({ key, expiresAtMs }) => {
      return { key: JSON.parse(key) as Key, value: values.get(key)!, expiresAtMs };
    });
    for (const { key: [namespace, name, topic], value, expiresAtMs } of stored) {
      if (topic !== undefined) continue;
      const group = this.ensure(namespace, name, decodeGroupSnapshot(value));
      group.activeMs = Math.max(0, expiresAtMs - RETENTION_MS);
    }
    for (const { key: [namespace, name, topic, partition], value } of stored) {
      if (topic === undefined) continue;
      this.#remember(this.ensure(namespace, name), topic, partition!, decodeCommittedOffset(value));
    }
  }

  #remember(group: Group, topic: string, partition: number, next: CommittedOffset | null): void {
    const partitions = group.offsets.get(topic) ?? new Map<number, CommittedOffset>();
    const bytesOf = (committed: CommittedOffset | null | undefined): number =>
      committed ? OFFSET_BYTES + group.name.length + topic.length + committed.metadata.length : 0;
    this.#bytes += bytesOf(next) - bytesOf(partitions.get(partition));
    if (next === null) partitions.delete(partition);
    else partitions.set(partition, next);
    if (partitions.size === 0) group.offsets.delete(topic);
    else group.offsets.set(topic, partitions);
    group.activeMs = Math.max(group.activeMs, next?.committedAtMs ?? 0);
  }

  /**
   * Stores a group's membership. An empty group's entry has a TTL, whose expiry time also reveals
   * when the group became empty.
   */
  async #store(
    group: Group,
    snapshot: GroupSnapshot,
    done: (errorCode: number, nowMs: number) => void,
  ): Promise<void> {
    const ttlMs = snapshot.members.length === 0 ? RETENTION_MS : null;
    group.activeMs = this.#broker.wallMs();
    const key = keyOf([group.namespace, group.name]);
    done(await this.#write(key, encodeGroupSnapshot(snapshot), ttlMs), this.#broker.nowMs());
    this.changed(group);
  }

  #write(key: string, value: Uint8Array | null, ttlMs: number | null = null): Promise<number> {
    if (this.isClosed) return Promise.resolve(ErrorCode.NOT_COORDINATOR);
    const { cache } = this;
    const nowMs = this.#broker.wallMs();
    return this.#settle(value ? cache.put(key, value, ttlMs, nowMs) : cache.delete(key, nowMs));
  }

  async #settle(work: Promise<unknown>): Promise<number> {
    await work.catch((error) => this.#fail(error));
    return this.isClosed ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE;
  }

  #fail(error: unknown): void {
    const isDeposed = error instanceof CommitUnknownError || error instanceof NotReadyError ||
      (error instanceof StorageError && error.code === "stale_generation");
    if (!isDeposed && !this.isClosed) this.#broker.onStorageFailure("kafka groups failed", error);
    this.close();
  }
}

function keyOf(key: Key): string {
  return JSON.stringify(key);
}

function randomId(): string {
  return crypto.getRandomValues(new Uint8Array(16)).toHex();
}
