// Connects replication to the catalog, which serves the shards that this broker leads.

import type { Logger } from "@felix/service";
import { LEADER_BASE_FEATURE } from "@felix/service/internal";
import type { LogStore, RetentionPolicy } from "@felix/storage";
import type { ServedShards } from "../../catalog/served_shards.ts";
import type { BrokerSettings } from "../../config/settings.ts";
import type { LedLog } from "../../core/mod.ts";
import type { ReplicationReadings } from "../../metrics/peer_families.ts";
import {
  CommitTracker,
  journalLeader,
  labelOf,
  logCommitter,
  ReplicationDriver,
  ReplicationThrottle,
} from "../../replication/mod.ts";
import type {
  DriverSetup,
  OwnLogName,
  ReplicatedShard,
  ShardServer,
} from "../../replication/mod.ts";
import { sharedTimers } from "../../replication/leading/shared_timers.ts";
import type { ClusterMap } from "../../cluster/metadata/cluster_map.ts";

export interface ReplicaStorage {
  readonly store: LogStore;
  /** Id of the data directory. */
  readonly storeId: string;
  /** Retention of streams that set none. */
  readonly retention: RetentionPolicy;
}

export interface ReplicationOptions
  extends Pick<DriverSetup, "askAbout" | "later" | "clocks" | "onChange"> {
  readonly settings: BrokerSettings;
  readonly storage: ReplicaStorage;
  readonly map: ClusterMap;
  readonly shards: ServedShards;
  readonly log: Logger;
  /** The size of a batch that suits the link to a broker. */
  readonly batchBytes?: (node: string) => number;
  /** How often this broker has connected to another. */
  readonly connectionsTo?: (node: string) => number;
  /** The time since a part of a large frame last crossed the link to a broker. */
  readonly sinceMovedMs?: (node: string) => number;
  /** Called when a request waits beyond the quorum timeout, because its shard makes progress. */
  readonly onWaitExtended?: (shard: ReplicatedShard) => void;
}

export interface Replication {
  readonly driver: ReplicationDriver;
  readonly readings: ReplicationReadings;
}

/** Starts replication; replicas are created as the driver receives assignments. */
export function startReplication(options: ReplicationOptions): Replication {
  const { settings: { internal }, storage, map, shards, batchBytes, sinceMovedMs, ...rest } =
    options;
  const { later, clocks, log } = rest;
  const timeout = sharedTimers(later, clocks?.nowMs ?? (() => performance.now()));
  const throttle = new ReplicationThrottle(internal.copies, later, batchBytes);
  const failed = { timed_out: 0, not_leading: 0 };
  const cacheReads = { lease: 0, round: 0 };
  const isReceiving = (node: string) =>
    (sinceMovedMs?.(node) ?? Infinity) < internal.quorumTimeoutMs / 2;
  let opened = 0;
  const server: ShardServer = {
    serve(shard, leader) {
      opened++;
      log.debug("serving a shard as its leader", { shard: labelOf(shard) });
      const reads = shard.kind === "cache" ? cacheReads : undefined;
      const tracker = (name: OwnLogName): CommitTracker =>
        new CommitTracker(
          leader,
          name,
          timeout,
          internal.quorumTimeoutMs,
          failed,
          reads,
          isReceiving,
          () => options.onWaitExtended?.(shard),
        );
      if (shard.kind === "stream") {
        return shards.lead(
          shard,
          leader.logOf("stream"),
          tracker("stream"),
          journalLeader(leader),
        );
      }
      const led = (name: OwnLogName): LedLog => ({
        log: leader.logOf(name),
        committer: logCommitter(leader, name),
        lead: tracker(name),
      });
      const logs = { cache: led("cache"), counters: led("counters") };
      shards.leadCache(shard, { ...logs, isLed: () => leader.isServing }).catch((error) =>
        log.error("a cache's shard cannot be served", { shard: labelOf(shard), error })
      );
    },
    leave: (shard) => shards.leave(shard),
    hold: (shard) => shards.hold(shard, internal.moveHoldMs),
    pause: (shard, name) => shards.pause(shard, name),
    follow: (shard, values, counters) => shards.followCache(shard, values, counters),
    isServed: (shard) => shards.isServed(shard),
  };
  const driver = new ReplicationDriver({
    ...rest,
    self: map.nodeId,
    store: storage.store,
    storeId: storage.storeId,
    retentionOf: (shard) => map.retentionOf(shard, storage.retention),
    assignmentOf: (shard) => map.replicasOf(shard),
    storesBases: () => map.features.has(LEADER_BASE_FEATURE),
    server,
    pace: throttle,
    usesReadLeases: internal.cacheReadMode !== "round",
  });
  const readings: ReplicationReadings = {
    ...driver.counters,
    failed,
    cacheReads,
    get followers() {
      return driver.status();
    },
    get phases() {
      return driver.phases();
    },
    get unhealthy() {
      return driver.unhealthyReasons();
    },
    get rebuilding() {
      return throttle.rebuilding;
    },
    get opened() {
      return opened;
    },
  };
  return { driver, readings };
}
