// A shard that this broker leads, as Kafka clients see it (spec/kafka.md §5). Rule: they see only
// records that a majority has, even on a stream with `Leader` consistency, so a failover never
// removes one and leader epochs are not needed.

import { StorageError } from "@felix/storage";
import type { StreamShard } from "../core/mod.ts";
import type { Watchable } from "./waits.ts";

type ShardLog = NonNullable<StreamShard["log"]>;

/** The readable range of a shard, and the requests that wait for it to grow. */
export class Partition implements Watchable {
  /** Whether a batch has timed out during the current stall of the replicas. */
  lacksReplicas = false;
  readonly #waiting = new Set<() => void>();
  #isReplicating = false;

  readonly watchers: Watchable["watchers"] = {
    add: (wake) => {
      this.#waiting.add(wake);
      this.#followReplication();
    },
    delete: (wake) => void this.#waiting.delete(wake),
  };

  constructor(readonly shard: StreamShard, readonly log: ShardLog) {
    shard.onFetchable = this.#changed;
    shard.onGone.add(this.#changed);
  }

  /** The oldest offset from which a consumer misses no event. */
  get start(): number {
    return this.shard.eventsStart;
  }

  /**
   * The high watermark: one past the newest event. Later offsets that hold no event are left out,
   * because a reader that waits to reach the reported end would never get there.
   */
  get end(): number {
    const end = Math.min(this.shard.eventsEnd, this.log.replicated);
    return end > this.shard.base ? end : this.start;
  }

  /** When the record at `offset` was appended, in Unix milliseconds; -1 if it cannot be read. */
  async appendedMs(offset: number): Promise<number> {
    const { shard, log } = this;
    try {
      const record =
        (offset >= shard.oldest && shard.recentFrom(offset, offset + 1)[0]?.envelope) ||
        (await log.readRecords(offset, { maxRecords: 1, maxBytes: 1 })).records[0];
      return record === undefined ? -1 : Math.floor(record.timestampMicros / 1000);
    } catch (error) {
      if (error instanceof StorageError) return -1;
      throw error;
    }
  }

  readonly #changed = (): void => {
    for (const wake of this.#waiting) wake();
  };

  /**
   * Wakes waiting requests once a majority has the newest event. All share this one wait, so none
   * pile up if followers are down.
   */
  #followReplication(): void {
    const { eventsEnd } = this.shard;
    if (this.#isReplicating || this.log.replicated >= eventsEnd) return;
    this.#isReplicating = true;
    this.log.replicate(eventsEnd).then(() => {
      this.#isReplicating = false;
      this.#changed();
    }, () => this.#isReplicating = false);
  }
}
