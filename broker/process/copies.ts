// The copies that this broker keeps of shards, and the catalog, which serves those that it leads
// (spec/replication.md §9.1). Rule: a shard is served by its copy from the moment that it has one;
// until that leads, only what nobody else can have led meanwhile goes on as it was.

import type { Logger } from "@felix/service";
import type { LogKind, LogStore, RetentionPolicy, SegmentLog, ShardKey } from "@felix/storage";
import type { CatalogShard, ListedCatalog } from "../catalog/catalog.ts";
import type { BrokerSettings } from "../config/settings.ts";
import type { LedLog } from "../core/mod.ts";
import { CopyCounters, CopyPace, joinReports, ReplicationDriver } from "../replication/mod.ts";
import type {
  AskReplica,
  CopyStanding,
  FollowerStanding,
  Later,
  Leadership,
  LeadPhase,
  LogAnswer,
  LogRequest,
  OpenCopy,
  OwnLogName,
  ShardLogName,
  ShardReplica,
} from "../replication/mod.ts";
import type { ClusterMap, LocalCopies } from "../routing/cluster_map.ts";
import type { ReportedShard } from "../routing/replica_reporter.ts";
import { CopyKeeper, logKeeper } from "./copy_keeper.ts";
import type { KeepFailures } from "./copy_keeper.ts";
import { damagedShards } from "./damaged_shards.ts";

const KIND_OF: Readonly<Record<ShardLogName, LogKind>> = {
  stream: "streams",
  group_cursors: "groups",
  group_dead_letters: "dead-letters",
  cache: "caches",
  counters: "counters",
};

/** The logs of a shard that are led, each by itself. */
const LOGS_OF = { stream: ["stream"], cache: ["cache", "counters"] } as const;

/** Between two looks at what the leaders of caches have written. */
const FOLLOW_MS = 1000;

/** Where copies are kept. */
export interface CopyStorage {
  readonly store: LogStore;
  /** Id of its directory. */
  readonly storeId: string;
  /** What is kept of streams that do not say it. */
  readonly retention: RetentionPolicy;
}

/** What copies need. */
export interface CopiesOptions {
  readonly settings: BrokerSettings;
  readonly storage: CopyStorage;
  readonly map: ClusterMap;
  readonly catalog: ListedCatalog;
  readonly askAbout: (shard: ShardKey, leader: Leadership, log: ShardLogName) => AskReplica;
  readonly later: Later;
  readonly log: Logger;
  /** Reports may be other ones than before. */
  readonly onChange: () => void;
}

/** The copies of one broker. */
export class Copies implements LocalCopies {
  /** What was said between this broker's copies and others. */
  readonly counters: CopyCounters = new CopyCounters();
  /** How fast others get copies. */
  readonly pace: CopyPace;
  /** Writes that nobody can say are kept. */
  readonly failed: KeepFailures = { timed_out: 0, not_leading: 0 };
  /** Shards that it has begun to serve. */
  opened = 0;
  /** Caches whose last requests are being answered. */
  readonly #leavingCaches = new Set<string>();
  /** What another broker is to lead because this one stops. */
  #leaving: readonly CatalogShard[] = [];
  readonly #options: CopiesOptions;
  readonly #drivers: Readonly<Record<OwnLogName, ReplicationDriver>>;
  #callOff: () => void;

  /** Has none yet. */
  constructor(options: CopiesOptions) {
    const { catalog } = options;
    this.#options = options;
    this.pace = new CopyPace(options.settings.internal.copies);
    this.#drivers = {
      stream: this.#driverOf("stream"),
      cache: this.#driverOf("cache"),
      counters: this.#driverOf("counters"),
    };
    if (catalog.groups !== null) {
      catalog.groups.onOpened = (shard) => this.#drivers.stream.groupsAppeared(shard);
    }
    this.#callOff = this.#follow();
  }

  has(shard: CatalogShard): boolean {
    return this.#drivers[shard.kind].has(shard);
  }

  isServing(shard: CatalogShard): boolean {
    const { catalog } = this.#options;
    const replica = this.replicaOf(shard);
    if (shard.kind === "stream" && replica?.isServing === true) return true;
    if (isHeld(shard, replica)) return catalog.isServed(shard);
    const { followers = [], learners = [] } = this.#copiesOf(shard)?.set ?? {};
    const isOnlyVoter = followers.every((node) => learners.includes(node));
    return (isOnlyVoter || shard.kind === "cache") && catalog.isServed(shard);
  }

  inspect(shard: CatalogShard): CopyStanding | null {
    return this.#drivers[shard.kind].inspect(shard);
  }

  /** What leads or follows a log of a shard here; `null` when nothing does. */
  replicaOf(shard: CatalogShard, log: OwnLogName = shard.kind): ShardReplica | null {
    return this.#drivers[log].replicaOf(shard);
  }

  /** A log of which others have copies; `null` while it is not open here. */
  logOf(shard: CatalogShard, log: OwnLogName = shard.kind): SegmentLog | null {
    return this.#drivers[log].logOf(shard);
  }

  /** Everything that leads or follows here. */
  *replicas(): Generator<ShardReplica> {
    for (const driver of Object.values(this.#drivers)) yield* driver.replicas();
  }

  /** The brokers that lead the shards of which this one keeps copies. */
  leaders(): Set<string> {
    return new Set(Object.values(this.#drivers).flatMap((driver) => [...driver.leaders()]));
  }

  /** How many shards are in each phase, of those that this broker is to lead. */
  phases(): Record<LeadPhase, number> {
    const [streams, caches] = [this.#drivers.stream.phases(), this.#drivers.cache.phases()];
    for (const [phase, count] of Object.entries(caches)) streams[phase as LeadPhase] += count;
    return streams;
  }

  /** How the followers of all shards that this broker leads are. */
  standing(): FollowerStanding {
    const all = Object.values(this.#drivers).map((driver) => driver.standing());
    return {
      lagRecords: Math.max(...all.map(({ lagRecords }) => lagRecords)),
      halted: all.reduce((sum, { halted }) => sum + halted, 0),
    };
  }

  /** Answers another broker that leads a shard, or is to lead it. */
  async answer(
    sender: Leadership,
    shard: ShardKey,
    request: LogRequest,
    log: ShardLogName,
  ): Promise<LogAnswer> {
    const isOfGroups = log === "group_cursors" || log === "group_dead_letters";
    return await this.#drivers[isOfGroups ? "stream" : log].answer(sender, shard, request, log);
  }

  /** What is to be said of every shard that this broker leads. */
  reports(): ReportedShard[] {
    const { stream, cache } = this.#drivers;
    return [
      ...damagedShards(this.#options.map, this.#options.storage.store),
      ...stream.reports().map((report) => ({ kind: "stream" as const, report })),
      ...cache.reports().flatMap(({ shard }) => this.#reportsOf(shard)),
    ];
  }

  /** The same of those that may have changed since this was last asked. */
  takeReports(): ReportedShard[] {
    const { stream, cache, counters } = this.#drivers;
    const changed = [...cache.takeReports(), ...counters.takeReports()];
    return [
      ...stream.takeReports().map((report) => ({ kind: "stream" as const, report })),
      ...changed.flatMap(({ shard }) => this.#reportsOf(shard)),
    ];
  }

  /** Of a cache both logs count. */
  #reportsOf(shard: ShardKey): ReportedShard[] {
    const { cache, counters } = this.#drivers;
    const values = cache.reportOf(shard);
    const report = values === null ? null : joinReports(values, counters.reportOf(shard));
    if (report === null) return [];
    const isDrained = report.isDrained && !this.#leavingCaches.has(textOf(shard));
    return [{ kind: "cache", report: { ...report, isDrained } }];
  }

  /** A shard may have other copies than before. */
  async follow(shard: CatalogShard): Promise<void> {
    const copies = this.#copiesOf(shard);
    for (const log of LOGS_OF[shard.kind]) {
      if (copies === null) await this.#drivers[log].unassign(shard);
      else this.#drivers[log].assign(copies);
    }
  }

  /** Closes the logs of what is gone, before the files go too. */
  async dropGone(): Promise<void> {
    for (const kind of ["stream", "cache"] as const) {
      for (const log of LOGS_OF[kind]) {
        const gone = this.#drivers[log].shards().filter((shard) =>
          this.#copiesOf({ kind, ...shard })?.shard.incarnation !== shard.incarnation
        );
        await Promise.all(gone.map((shard) => this.#drivers[log].unassign(shard)));
      }
    }
  }

  /**
   * Takes no more writes to shards that another broker can lead; resolves when all that it took are
   * kept, or after `mostMs`.
   */
  async rest(mostMs: number): Promise<void> {
    const { catalog, later } = this.#options;
    this.#leaving = this.#served();
    const kept = this.#leaving.map(async (shard) => {
      // What is asked of a cache from now on waits for who leads next; writers of streams are told.
      if (shard.kind === "cache") await catalog.leave(shard);
      else catalog.pause(shard);
      await Promise.all(
        LOGS_OF[shard.kind].map((log) =>
          this.replicaOf(shard, log)?.keep({ next: this.logOf(shard, log)!.tail })
        ),
      );
    });
    const { promise, resolve } = Promise.withResolvers<void>();
    const callOff = later(mostMs, resolve);
    await Promise.race([promise, Promise.allSettled(kept)]);
    callOff();
  }

  /** Whether nobody else leads yet what `rest` has stopped. */
  get isNeeded(): boolean {
    const { self } = this.#options.map;
    return this.#leaving.some((shard) => this.#copiesOf(shard)?.set.leader === self.node_id);
  }

  /** Asks and answers nothing any more. The logs stay open. */
  stop(): void {
    this.#callOff();
    for (const driver of Object.values(this.#drivers)) driver.stop();
  }

  /** What this broker serves and others have copies of. */
  #served(): CatalogShard[] {
    return (["stream", "cache"] as const).flatMap((kind) =>
      this.#drivers[kind].shards().map((shard) => ({ kind, ...shard })).filter((shard) => {
        const replica = this.replicaOf(shard);
        return replica?.isServing === true && replica.lead!.followers.length > 0;
      })
    );
  }

  #driverOf(log: OwnLogName): ReplicationDriver {
    const { settings, storage, map, catalog, askAbout, later, onChange, log: report } =
      this.#options;
    const { store, storeId, retention } = storage;
    const kind = log === "stream" ? "stream" : "cache";
    return new ReplicationDriver({
      self: map.self.node_id,
      storeId,
      log,
      counters: this.counters,
      pace: this.pace,
      isSynced: settings.fsyncMode === "on_commit",
      has: (shard, name) => store.has(KIND_OF[name], shard),
      open: (shard, name) =>
        name === "stream"
          ? store.openLog(KIND_OF[name], shard, { ...retention, ...map.retentionOf(shard) })
          : store.openLog(KIND_OF[name], shard),
      close: (shard, name) => store.closeLog(KIND_OF[name], shard),
      discard: async (shard, name) => {
        await store.removeLog(KIND_OF[name], shard);
        report.warn("a damaged copy was removed; it is fetched anew", {
          shard: textOf(shard),
          log: name,
        });
      },
      askAbout,
      later,
      onChange,
      onServing: (shard, copy) => this.#serve({ kind, ...shard }, copy),
      pause: (shard) => {
        const proceed = catalog.pause(shard, log);
        const named = { kind, ...shard } as const;
        return () => isHeld(named, this.replicaOf(named)) || proceed();
      },
    });
  }

  /** A copy has begun to serve its shard, or has ceased to. */
  #serve(shard: CatalogShard, { log, replica }: OpenCopy): void {
    const { catalog, log: report } = this.#options;
    report.debug(replica.isServing ? "a shard is led here" : "a shard is led here no more", {
      shard: textOf(shard),
      ...(replica.serves === null ? {} : { generation: replica.serves }),
    });
    if (isHeld(shard, replica)) return this.#holdGroups(shard);
    if (!replica.isServing) return void this.#leave(shard);
    if (shard.kind === "cache") return this.#serveCache(shard);
    this.opened++;
    catalog.lead(shard, log, this.#keeperOf(replica));
  }

  #holdGroups({ tenant, namespace, name, shard }: CatalogShard): void {
    const { catalog, settings } = this.#options;
    const held = catalog.streams.find(tenant, namespace, name)?.shards[shard];
    if (held !== undefined) catalog.groups?.hold(held, settings.internal.moveHoldMs);
  }

  /** What a cache was asked for before is done first; then it may be drained. */
  async #leave(shard: CatalogShard): Promise<void> {
    const name = textOf(shard);
    if (shard.kind === "cache") this.#leavingCaches.add(name);
    await this.#options.catalog.leave(shard);
    if (this.#leavingCaches.delete(name)) this.#drivers.cache.touch(shard);
  }

  /** Serves a cache once both its logs are led. */
  #serveCache(shard: CatalogShard): void {
    const { catalog, log } = this.#options;
    const isLed = () =>
      LOGS_OF.cache.every((name) => this.replicaOf(shard, name)?.isServing === true);
    if (!isLed()) return;
    this.opened++;
    const ledLog = (name: OwnLogName): LedLog => {
      const replica = this.replicaOf(shard, name)!;
      const log = this.logOf(shard, name)!;
      return { log, keeper: logKeeper(replica, log), lead: this.#keeperOf(replica) };
    };
    const led = { cache: ledLog("cache"), counters: ledLog("counters"), isLed };
    catalog.leadCache(shard, led).catch((error) =>
      log.error("a cache's shard cannot be served", { shard: textOf(shard), error })
    );
  }

  #keeperOf(replica: ShardReplica): CopyKeeper {
    const { later, settings: { internal } } = this.#options;
    return new CopyKeeper(replica, later, internal.quorumTimeoutMs, this.failed);
  }

  /** Reads what the leaders of caches have written, again and again. */
  #follow(): () => void {
    return this.#options.later(FOLLOW_MS, () => {
      for (const shard of this.#drivers.cache.shards()) {
        const [values, sums] = [this.#drivers.cache, this.#drivers.counters].map((driver) =>
          driver.replicaOf(shard)?.leads === null ? driver.logOf(shard) : null
        );
        if (values && sums) this.#options.catalog.followCache(shard, values, sums);
      }
      this.#callOff = this.#follow();
    });
  }

  #copiesOf(shard: CatalogShard): ReturnType<ClusterMap["copiesOf"]> {
    return this.#options.map.copiesOf(shard);
  }
}

/**
 * Whether a stream's shard is on its way to another leader: nothing more is written to it, and
 * readers and writers stay until they can be sent there.
 */
function isHeld({ kind }: CatalogShard, replica: ShardReplica | null): boolean {
  return kind === "stream" && replica?.lead?.isDraining === true;
}

function textOf({ tenant, namespace, name, shard }: ShardKey): string {
  return `${tenant}/${namespace}/${name}/${shard}`;
}
