// The interfaces through which a broker's replicas use the rest of the process.

import type { LogStore, RetentionPolicy, SegmentLog, ShardKey } from "@felix/storage";
import type { Done } from "@felix/storage/internal";
import type { ReplicationThrottle } from "./replication_throttle.ts";
import type { AskReplica, Clocks, Later } from "./environment.ts";
import type { Leadership, ShardLogName } from "./messages.ts";

/** A shard of a stream or a cache. */
export interface ReplicatedShard extends ShardKey {
  readonly kind: "stream" | "cache";
}

/** A shard's name in log lines. */
export function labelOf(shard: ReplicatedShard): string {
  return labelAs(shard.kind, shard);
}

/** Like `labelOf`, for a key without its kind. */
export function labelAs(kind: string, { tenant, namespace, name, shard }: ShardKey): string {
  return `${kind} ${tenant}/${namespace}/${name}/${shard}`;
}

/** Thrown when a leadership has ended. `isWritten`: the records may still be committed. */
export class NotLeadingError extends Error {
  override readonly name = "NotLeadingError";

  constructor(readonly isWritten: boolean) {
    super(
      isWritten ? "this broker no longer leads the shard" : "this broker does not lead the shard",
    );
  }
}

/** A shard's leader, as seen by writers and readers. Promises reject with `NotLeadingError`. */
export interface ShardLeader {
  /** Whether clients may use the shard. */
  readonly isServing: boolean;
  /** Whether a write is acknowledged only once a majority holds it. */
  readonly isQuorum: boolean;
  /** A log that is being replicated. */
  logOf(name: ShardLogName): SegmentLog;
  /** Creates the named consumer group log if it is missing; resolves when it accepts writes. */
  open(name: ShardLogName): Promise<SegmentLog>;
  /** One past the last record of a log that may be acknowledged. */
  committed(name: ShardLogName): number;
  /** Resolves when the records below `next`, which are in the log, may be acknowledged. */
  commit(name: ShardLogName, next: number): Promise<void>;
  /** Used instead of `commit` if present. It calls `done` later, never before it returns. */
  whenCommitted?(name: ShardLogName, next: number, done: Done<Error>): void;
  /** One past the last record of a log that a majority holds, whatever the consistency. */
  replicated?(name: ShardLogName): number;
  /** Resolves when a majority holds the records below `next`, whatever the consistency. */
  replicate(name: ShardLogName, next: number): Promise<void>;
  /** Resolves when the responsive followers have the records below `offset`, or after a limit. */
  shipped?(name: ShardLogName, offset: number): Promise<void>;
  /** Asks the replicas whether this broker still leads; resolves once a majority confirms it. */
  confirm(): Promise<void>;
  /**
   * Returns a check of whether a majority has stored a record that was appended after this call,
   * which confirms the leadership as `confirm` does. Without a new append, it returns the same.
   */
  witness?(): () => boolean;
  /** Whether a read lease covers a cache read that has just been made, in place of `confirm`. */
  holdsReadLease?(): boolean;
  /** Whether followers that are receiving bytes will complete a majority for a log. */
  isInTransit?(name: ShardLogName, isReceiving: (node: string) => boolean): boolean;
}

/** The part of the broker that serves shards to clients. */
export interface ShardServer {
  /** Starts serving a shard, or continues under a new leadership. */
  serve(shard: ReplicatedShard, leader: ShardLeader): void;
  /** Stops serving a shard; resolves when the requests already accepted are answered. */
  leave(shard: ReplicatedShard): Promise<void>;
  /** Blocks a stream's writers and workers during a handover; returns an unblock function. */
  hold(shard: ReplicatedShard): () => void;
  /** Pauses appends to one log. Returns a function that resumes them. */
  pause(shard: ReplicatedShard, log: ShardLogName): () => void;
  /** Brings a follower's cache index up to date, so that a failover reads little. */
  follow(shard: ReplicatedShard, values: SegmentLog, counters: SegmentLog): void;
  isServed(shard: ReplicatedShard): boolean;
}

type LogLine = (message: string, fields: Record<string, string | number>) => void;

/** Shared by all replicas of a broker. */
export interface ReplicaSetup {
  readonly self: string;
  /** Id of this broker's data directory. */
  readonly storeId: string;
  readonly store: LogStore;
  readonly retentionOf: (shard: ShardKey) => RetentionPolicy;
  readonly server: ShardServer;
  readonly pace: ReplicationThrottle;
  /** Sends a leader's requests about one log to other brokers. */
  readonly askAbout: (shard: ShardKey, leader: Leadership, log: ShardLogName) => AskReplica;
  /** How often this broker has connected to another. It changes when that one has restarted. */
  readonly connectionsTo?: (node: string) => number;
  /** Whether the fleet lets replicas store their leader's base; if absent, it does not. */
  readonly storesBases?: () => boolean;
  readonly later: Later;
  /** Clocks for read leases. Without them this broker neither grants nor uses any. */
  readonly clocks?: Clocks;
  /** Whether this broker requests read leases for caches that it leads. It always grants them. */
  readonly usesReadLeases?: boolean;
  readonly log: Readonly<Record<"info" | "warn" | "error", LogLine>>;
}
