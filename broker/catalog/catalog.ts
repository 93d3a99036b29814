// The streams and caches of this broker, as listed by a catalog file or the control plane. Applying
// a list adds what is new and removes what is no longer listed. A change of shard count, routing or
// durability is refused, and the old definition stays.

import type {
  CacheEnvironment,
  LogStore,
  RetentionPolicy,
  SegmentLog,
  ShardKey,
} from "@felix/storage";
import { StorageError } from "@felix/storage";
import { CacheRegistry, jobEnvironment, StreamRegistry } from "../core/mod.ts";
import type {
  Cache,
  CacheDefinition,
  CacheOnLogs,
  Committer,
  GroupEnvironment,
  JournalLeader,
  JournalLogName,
  LedCache,
} from "../core/mod.ts";
import type { Stream, StreamDefinition, StreamRegistryOptions } from "../core/mod.ts";
import type { StreamShard } from "../core/mod.ts";
import type { CatalogFile, ListedStream } from "./catalog_file.ts";
import { nextTick } from "./cron.ts";
import { DurableCaches } from "./durable_caches.ts";
import { DurableGroups } from "./durable_groups.ts";
import { cacheName, register, streamName, unlessDamaged, unlisted } from "./list_change.ts";
import type { Change, RefusedChange } from "./list_change.ts";
import { ShardBackups } from "./shard_backups.ts";
import { identityOf, LOGS_ON_DISK, shardKeysOf, streamShardKey } from "./shard_keys.ts";

/** What one broker serves. */
export interface Catalog {
  /** Ids of the tenants that exist. */
  readonly tenants: ReadonlySet<string>;
  readonly streams: StreamRegistry;
  readonly caches: CacheRegistry;
  /** Consumer groups of durable streams; `null` without storage. */
  readonly groups: DurableGroups | null;
  /** Backup and restore of its shards; `null` or absent: nothing is stored. */
  readonly backups?: ShardBackups | null;
}

/** What applying a catalog file did. */
export interface CatalogChange {
  /** Names as `stream t1/default/events`. */
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /** Refused definitions, each with the reason. */
  readonly refused: readonly { readonly name: string; readonly error: string }[];
}

/** Options of `ListedCatalog`. */
export interface CatalogOptions {
  readonly streams: StreamRegistryOptions;
  /** Memory of all caches together, in bytes. */
  readonly cacheMemoryBytes: number;
  /** Storage for durable streams and caches. Without it, durable streams are refused. */
  readonly store?: LogStore | null;
  /** Shared by durable caches; required with `store`. */
  readonly cacheEnvironment?: CacheEnvironment;
  /** Shared by consumer groups; required with `store`. */
  readonly groupEnvironment?: Omit<GroupEnvironment, "wallMs" | "jobs">;
  /** Memory for delayed jobs, job ids and schedules, in bytes; default 512 MiB. */
  readonly jobMemoryBytes?: number;
  /** Whether group journals may be converted to the unified format; absent: they may. */
  readonly mayConvertJournals?: () => boolean;
  /** Whether journals may get the format that has a record of every job; default: they may. */
  readonly mayRecordJobs?: () => boolean;
  /** Default retention for each shard of a durable stream. */
  readonly retention?: RetentionPolicy;
  /** Whether this broker serves a shard; absent: it serves them all. */
  readonly serves?: (shard: CatalogShard) => boolean;
  /** Whether replication opens and closes a shard's logs; default: it does not. */
  readonly isCopied?: (shard: CatalogShard) => boolean;
}

/** One shard of a stream or cache. */
export interface CatalogShard extends ShardKey {
  readonly kind: "stream" | "cache";
}

/** A catalog that is updated by applying lists. */
export class ListedCatalog implements Catalog {
  readonly streams: StreamRegistry;
  readonly caches: CacheRegistry;
  readonly groups: DurableGroups | null;
  readonly backups: ShardBackups | null;
  readonly #tenants = new Set<string>();
  readonly #store: LogStore | null;
  readonly #retention: RetentionPolicy;
  /** Retention by stream identity, which also applies to shards that move here later. */
  readonly #retentionByStream = new Map<string, RetentionPolicy>();
  readonly #durableCaches: DurableCaches | null;
  readonly #serves: (shard: CatalogShard) => boolean;
  readonly #isCopied: (shard: CatalogShard) => boolean;

  /**
   * An empty catalog.
   * @throws {TypeError} `store` is given without the cache and group environments
   */
  constructor(options: CatalogOptions) {
    this.streams = new StreamRegistry(options.streams);
    this.caches = new CacheRegistry({ budgetBytes: options.cacheMemoryBytes });
    this.#retention = options.retention ?? {};
    this.#serves = options.serves ?? (() => true);
    this.#isCopied = options.isCopied ?? (() => false);
    const { store = null, cacheEnvironment: logs, groupEnvironment: groups } = options;
    this.#store = store;
    this.#durableCaches = null;
    this.groups = null;
    this.backups = store && new ShardBackups(this, store);
    if (store === null) return;
    if (logs === undefined || groups === undefined) {
      throw new TypeError("a catalog with a store needs cacheEnvironment and groupEnvironment");
    }
    const isCopied = (shard: ShardKey) => this.#isCopied({ kind: "cache", ...shard });
    this.#durableCaches = new DurableCaches({ store, logs, isCopied });
    this.groups = new DurableGroups({
      store,
      logs,
      groups: {
        wallMs: logs.nowMs,
        ...groups,
        jobs: jobEnvironment(nextTick, options.jobMemoryBytes),
      },
      mayConvert: options.mayConvertJournals ?? (() => true),
      mayRecord: options.mayRecordJobs ?? (() => true),
      isCopied: (shard) => this.#isCopied({ kind: "stream", ...shard }),
    });
  }

  /** Ids of the tenants that exist. */
  get tenants(): ReadonlySet<string> {
    return this.#tenants;
  }

  /**
   * Updates the catalog to match `file`. A durable stream or cache that is no longer listed keeps
   * its files, and gets its data back if it is listed again, unless `file` lists it as deleted. A
   * changed retention applies from the next retention pass.
   *
   * Without a store this is synchronous and the result can be read at once; with one, await it.
   */
  apply(file: CatalogFile): CatalogChange & Promise<CatalogChange> {
    const change = {
      added: [] as string[],
      removed: [] as string[],
      refused: [] as RefusedChange[],
    };
    const done = this.#store === null
      ? Promise.resolve(this.#applyInMemory(file, change))
      : this.#applyToLogs(file, change);
    return Object.assign(done.then(() => change), change);
  }

  #applyInMemory(file: CatalogFile, change: Change): void {
    this.#dropStreams(file, change.removed);
    this.#dropCaches(file, change.removed);
    for (const listed of file.streams) this.#registerStream(listed, [], change);
    for (const definition of file.caches) this.#registerCache(definition, null, change);
    this.#setTenants(file);
  }

  async #applyToLogs(file: CatalogFile, change: Change): Promise<void> {
    for (const stream of this.#dropStreams(file, change.removed)) await this.#closeStream(stream);
    for (const { logs } of this.#dropCaches(file, change.removed)) {
      if (logs !== null) await this.#durableCaches?.close(logs);
    }
    for (const definition of file.deleted ?? []) await this.#removeFiles(definition, change);
    for (const listed of file.streams) await this.#addStream(listed, change);
    for (const definition of file.caches) await this.#addCache(definition, change);
    this.#setTenants(file);
  }

  #setTenants({ tenants }: CatalogFile): void {
    this.#tenants.clear();
    for (const tenant of tenants) this.#tenants.add(tenant);
  }

  /**
   * Starts or stops serving a shard, according to `serves`. Must not run during `apply`.
   * @throws {StorageError} its log cannot be opened, so the shard is not served
   */
  async place(moved: CatalogShard): Promise<void> {
    const { kind, tenant, namespace, name, shard: index } = moved;
    const isServed = this.#serves(moved);
    if (kind === "cache") {
      const cache = this.caches.find(tenant, namespace, name);
      if (cache === undefined || cache.elsewhere.has(index) !== isServed) return;
      if (isServed) {
        await cache.logs?.[index]?.take();
        cache.shards[index]?.clear();
        cache.elsewhere.delete(index);
      } else await this.#leaveCache(cache, index);
      return;
    }
    const shard = this.#find(moved);
    if (shard === undefined || shard.served === isServed) return;
    const { definition } = shard.stream;
    const key = streamShardKey(definition, index);
    if (isServed) {
      const retentionByStream = this.#retentionByStream.get(identityOf(definition));
      const log = definition.durable ? await this.#openLog(key, retentionByStream) : null;
      const taken = this.streams.take(shard, log);
      this.groups?.serve(taken);
      return;
    }
    await this.leave(moved);
    if (!this.#isCopied(moved)) await this.#store?.closeLog("streams", key);
  }

  /** Serves a replicated shard; `committer` decides when records are committed. */
  lead(copied: ShardKey, log: SegmentLog, committer: Committer, journal?: JournalLeader): void {
    let shard = this.#find(copied);
    if (shard === undefined) return;
    if (shard.served && shard.log?.isOn(log)) shard.log.setCommitter(committer);
    else {
      void this.leave({ kind: "stream", ...copied });
      shard = this.streams.take(shard, log, committer);
    }
    this.groups?.serve(shard, journal);
  }

  /** Serves a replicated cache shard after reading its logs, if this broker still leads it then. */
  async leadCache(copied: ShardKey, led: LedCache): Promise<void> {
    const cache = this.#findCache(copied);
    const logs = cache?.logs?.[copied.shard];
    if (cache === undefined || logs === undefined) return;
    await logs.lead(led);
    if (logs.served !== null) cache.elsewhere.delete(copied.shard);
  }

  /** Reads the logs of a cache's shard, so that it can be served as soon as this broker leads. */
  followCache(copied: ShardKey, values: SegmentLog, counters: SegmentLog): void {
    this.#findCache(copied)?.logs?.[copied.shard]?.follow(values, counters);
  }

  /**
   * Stops serving a shard and notifies its readers and writers synchronously. The log stays open.
   */
  async leave(left: CatalogShard): Promise<void> {
    if (left.kind === "cache") {
      const cache = this.#findCache(left);
      return cache === undefined ? undefined : await this.#leaveCache(cache, left.shard);
    }
    const shard = this.#find(left);
    if (shard?.served !== true) return;
    this.streams.leave(shard);
    await this.groups?.close(shard);
  }

  async #leaveCache({ elsewhere, logs }: Cache, shard: number): Promise<void> {
    elsewhere.add(shard);
    await logs?.[shard]?.leave(true);
  }

  /** Blocks appends to one log of a served shard until the returned function is called. */
  pause(
    paused: ShardKey,
    log: "stream" | "cache" | "counters" | JournalLogName = "stream",
  ): () => void {
    if (log === "cache" || log === "counters") {
      return this.#findCache(paused)?.logs?.[paused.shard]?.pause(log) ?? (() => {});
    }
    const shard = this.#find(paused);
    if (shard?.served !== true) return () => {};
    if (log !== "stream") return this.groups?.pause(shard, log) ?? (() => {});
    shard.log?.pause();
    return () => shard.log?.proceed();
  }

  /**
   * Makes the writers and workers of a stream's shard wait until the result is called, for up to
   * `maxMs`: another broker is about to lead it.
   */
  hold(held: ShardKey, maxMs: number): () => void {
    const shard = this.#find(held);
    if (shard?.served !== true) return () => {};
    const resume = this.pause(held);
    if (shard.log !== null) shard.log.moveHoldMs = maxMs;
    this.groups?.hold(shard, maxMs);
    return () => {
      if (shard.log !== null) shard.log.moveHoldMs = null;
      this.groups?.release(shard);
      resume();
    };
  }

  /** A stream's effective retention, including the broker's defaults. */
  retentionOf({ tenant, namespace, name }: Omit<ShardKey, "shard">): RetentionPolicy {
    const stream = this.streams.find(tenant, namespace, name);
    return (stream && this.#retentionByStream.get(identityOf(stream.definition))) ?? {};
  }

  /** Whether a shard is served here now. */
  isServed(shard: CatalogShard): boolean {
    if (shard.kind === "stream") return this.#find(shard)?.served === true;
    return this.#findCache(shard)?.elsewhere.has(shard.shard) === false;
  }

  #findCache({ tenant, namespace, name }: ShardKey): Cache | undefined {
    return this.caches.find(tenant, namespace, name);
  }

  #find({ tenant, namespace, name, shard }: ShardKey): StreamShard | undefined {
    return this.streams.find(tenant, namespace, name)?.shards[shard];
  }

  /** Stops background work on the logs. Call it before closing the store. */
  async close(): Promise<void> {
    await this.#durableCaches?.stop();
    await this.groups?.stop();
  }

  /** Unregisters the streams that are no longer listed, and returns them. */
  #dropStreams({ streams, replaces, deleted }: CatalogFile, removed: string[]): Stream[] {
    const replaced = replaces?.streams.flatMap(({ tenant, namespace, stream }) =>
      this.streams.find(tenant, namespace, stream) ?? []
    );
    const dropped = unlisted(replaced ?? this.streams.list(), streams, deleted);
    for (const { definition } of dropped) {
      this.streams.remove(definition.tenant, definition.namespace, definition.stream);
      this.#retentionByStream.delete(identityOf(definition));
      removed.push(streamName(definition));
    }
    return dropped;
  }

  async #closeStream({ definition, shards }: Stream): Promise<void> {
    for (const shard of shards) await this.groups?.close(shard);
    for (const key of shardKeysOf(definition)) await this.#store?.closeLog("streams", key);
  }

  /** Deletes the files of an unregistered stream or cache. */
  async #removeFiles(
    definition: StreamDefinition | CacheDefinition,
    change: Change,
  ): Promise<void> {
    const isStream = "stream" in definition;
    const kinds = LOGS_ON_DISK[isStream ? "stream" : "cache"];
    try {
      for (const key of shardKeysOf(definition)) {
        for (const kind of kinds) await this.#store?.removeLog(kind, key);
      }
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      const name = isStream ? streamName(definition) : cacheName(definition);
      change.refused.push({ name, error: `its files could not be removed: ${error.message}` });
    }
  }

  /** Unregisters the caches that are no longer listed, and returns them. */
  #dropCaches({ caches, replaces, deleted }: CatalogFile, removed: string[]): Cache[] {
    const replaced = replaces?.caches.flatMap(({ tenant, namespace, cache }) =>
      this.caches.find(tenant, namespace, cache) ?? []
    );
    const dropped = unlisted(replaced ?? this.caches.list(), caches, deleted);
    for (const { definition } of dropped) {
      this.caches.remove(definition.tenant, definition.namespace, definition.cache);
      removed.push(cacheName(definition));
    }
    return dropped;
  }

  async #addStream(listed: ListedStream, change: Change): Promise<void> {
    const { tenant, namespace, stream } = listed;
    const known = this.streams.find(tenant, namespace, stream) !== undefined;
    const keys = listed.durable ? shardKeysOf(listed) : [];
    try {
      const logs = known ? [] : await this.#openLogs(keys, change);
      if (this.#registerStream(listed, logs, change)) {
        const policy = { ...this.#retention, ...listed.retention };
        this.#retentionByStream.set(identityOf(listed), policy);
        for (const key of keys) this.#store?.setRetention("streams", key, policy);
      } else if (!known) await this.#closeLogs(keys);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      change.refused.push({ name: streamName(listed), error: error.message, isTransient: true });
    }
  }

  #registerStream(
    { retention: _, ...definition }: ListedStream,
    logs: readonly (SegmentLog | null)[],
    change: Change,
  ): boolean {
    const { tenant, namespace, stream: name } = definition;
    const known = this.streams.find(tenant, namespace, name) !== undefined;
    const serves = (shard: number) =>
      logs[shard] !== null && this.#serves({ kind: "stream", tenant, namespace, name, shard });
    const add = (): void => {
      const { shards } = this.streams.register(definition, logs, serves);
      if (!known) { for (const shard of shards) this.groups?.serve(shard); }
    };
    return register(streamName(definition), known, change, add);
  }

  /**
   * Opens the logs of the shards served here, skipping damaged ones. Any other error closes them
   * all.
   */
  async #openLogs(keys: readonly ShardKey[], change: Change): Promise<(SegmentLog | null)[]> {
    if (this.#store === null) return [];
    const logs: (SegmentLog | null)[] = [];
    try {
      for (const key of keys) {
        const name = `shard ${key.shard} of stream ${key.tenant}/${key.namespace}/${key.name}`;
        const open = () => unlessDamaged(this.#openLog(key), name, change);
        logs.push(this.#serves({ kind: "stream", ...key }) ? await open() : null);
      }
      return logs;
    } catch (error) {
      await this.#closeLogs(keys.slice(0, logs.length));
      throw error;
    }
  }

  /**
   * Opens the log of a shard that is about to be served. A producer's batch that a crash tore is
   * removed, because the producer resends all of it; for a replicated shard the election does that.
   */
  async #openLog(key: ShardKey, retention?: RetentionPolicy): Promise<SegmentLog | null> {
    const log = await this.#store?.openLog("streams", key, retention) ?? null;
    if (log === null || this.#isCopied({ kind: "stream", ...key })) return log;
    const torn = log.producers?.openBatch(log.tail)?.first ?? -1;
    if (torn >= log.generations.commit) await log.truncate(torn);
    return log;
  }

  /** Closes the logs of a refused stream. Errors are ignored, so they cannot hide the first one. */
  async #closeLogs(keys: readonly ShardKey[]): Promise<void> {
    await Promise.allSettled(keys.map((key) => this.#store?.closeLog("streams", key)));
  }

  async #addCache(definition: CacheDefinition, change: Change): Promise<void> {
    const { tenant, namespace, cache: name } = definition;
    const known = this.caches.find(tenant, namespace, name) !== undefined;
    const serves = (shard: number) =>
      this.#serves({ kind: "cache", tenant, namespace, name, shard });
    try {
      const open = () => this.#durableCaches?.open(definition, serves, change) ?? null;
      const logs = known ? null : await open();
      this.#registerCache(definition, logs, change);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      change.refused.push({ name: cacheName(definition), error: error.message, isTransient: true });
    }
  }

  #registerCache(
    definition: CacheDefinition,
    logs: readonly CacheOnLogs[] | null,
    change: Change,
  ): void {
    const { tenant, namespace, cache: name, shards } = definition;
    const known = this.caches.find(tenant, namespace, name) !== undefined;
    register(cacheName(definition), known, change, () => {
      const { elsewhere } = this.caches.register(definition, logs);
      if (known) return;
      for (let shard = 0; shard < shards; shard++) {
        const isServed = this.#serves({ kind: "cache", tenant, namespace, name, shard });
        if (!isServed || logs?.[shard]?.served === null) elsewhere.add(shard);
      }
    });
  }
}
