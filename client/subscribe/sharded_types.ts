// Public types of sharded subscriptions (spec/client.md §8). Positions and checkpoints are plain
// values that an application can store.

import type { FelixError } from "../errors/felix_error.ts";
import type { CallOptions, Offset } from "../types.ts";
import type { FelixEvent } from "./event.ts";
import type { SubscribeOptions } from "./subscribe_options.ts";

/** Last offset handled, per shard. */
export type ShardPositions = ReadonlyMap<number, Offset> | Readonly<Record<string, Offset>>;

/** The next offset to read per shard, serializable as JSON. */
export interface StreamCheckpoint {
  /** Version of the checkpoint format. */
  readonly v: 1;
  /** Name of the stream. */
  readonly stream: string;
  /** The next offset to read by shard number, as decimal text. */
  readonly next: Readonly<Record<string, string>>;
  /**
   * The log that each offset belongs to, by shard number. Resuming fails with `NotFoundError` if
   * the stream was recreated, and with `CursorError` if a failover lost records that were read.
   */
  readonly logIds?: Readonly<Record<string, string>>;
}

/** Settings of `StreamHandle.subscribeSharded`. */
export interface ShardedSubscribeOptions extends Omit<SubscribeOptions, "shard" | "end"> {
  /** Shards to read; default all. */
  readonly shards?: "all" | readonly number[];
  /** Positions to resume from; shards without one start at `start`. Overrides `last`. */
  readonly resume?: ShardPositions | StreamCheckpoint;
}

/** An item that a sharded subscription yields. */
export type ShardItem =
  | { readonly type: "event"; readonly shard: number; readonly event: FelixEvent }
  | { readonly type: "shardLost"; readonly shard: number; readonly error: FelixError }
  | { readonly type: "shardRecovered"; readonly shard: number }
  | {
    readonly type: "shardMoved";
    readonly shard: number;
    readonly nodeId: string | null;
    readonly addr: string | null;
    readonly generation: bigint;
  }
  | { readonly type: "shardEnded"; readonly shard: number };

/** Events of several shards: in order within a shard, round robin between them. */
export interface ShardedSubscription extends AsyncIterable<ShardItem>, AsyncDisposable {
  /** Number of shards that are read. */
  readonly shards: number;
  /** The next item; `null` once all shards have ended or the subscription was closed. */
  next(options?: CallOptions): Promise<ShardItem | null>;
  /** Yields only the events, without status items; rejects when a shard is lost. */
  events(): AsyncIterable<FelixEvent>;
  /** Last offset delivered or, with `subjects`, skipped, for each shard that has one. */
  positions(): Map<number, Offset>;
  /** The resume position of every shard, including those that have delivered nothing. */
  checkpoint(): StreamCheckpoint;
  /** Ends the subscription. Never throws. */
  close(): Promise<void>;
}
