// Consumer groups as the application sees them (spec/client.md §11). A group reads a stream as a
// queue: each record is claimed by one member at a time and is owed to the group until somebody
// settles it. Delivery is at least once.

import type { CallOptions, Offset, StartPosition } from "../types.ts";
import type { Claim, ClaimControl, DeadLetter, RecordReference } from "./claim_types.ts";
import type { ClaimHandler, GroupWorker, GroupWorkerOptions } from "./worker/worker_types.ts";

/** Which part of a group, and as whom. */
export interface StreamGroupOptions {
  /** One shard, or `all` (the default). */
  readonly shards?: "all" | number;
  /** Name of this member, 1 to 128 bytes; needed for `reclaim`. */
  readonly consumer?: string;
  /** Milliseconds that a claim is taken to hold if the broker does not say; default 30 000. */
  readonly assumedVisibilityMs?: number;
}

/** Which group, and as whom. */
export interface GroupOptions extends StreamGroupOptions {
  /** Namespace of the stream; default the client's. */
  readonly namespace?: string;
}

/** Settings of `poll`. */
export interface PollOptions extends CallOptions {
  /** Most records to claim, 1 to 1000; default 32. */
  readonly maxRecords?: number;
  /** Milliseconds that the broker may wait for a record; default 5000. Brokers cap it. */
  readonly waitMs?: number;
  /** Milliseconds that the claims hold; default the broker's. */
  readonly visibilityMs?: number;
  /** Take back what an earlier process of this `consumer` still holds. */
  readonly reclaim?: boolean;
}

/** Where a shard of a group is after `seek`. */
export interface GroupPosition extends RecordReference {
  /** Whether it moved. */
  readonly moved: boolean;
}

/** One shard of a group. */
export interface GroupShard {
  /** Shard number. */
  readonly shard: number;
  /** Everything below is finished; `null` = the group has not begun. */
  readonly committed: Offset | null;
  /** The next offset of the stream. */
  readonly tail: Offset;
  /** Offsets from `committed` to `tail`, except those that the broker reports as finished. */
  readonly lag: bigint;
  /** Claimed records. */
  readonly inFlight: number;
  /** Records to hand out again. */
  readonly owed: number;
  /** Records set aside. */
  readonly deadLetters: number;
}

/** One shard of one of a stream's groups. */
export interface StreamGroupShard extends GroupShard {
  /** Name of the group. */
  readonly group: string;
  /** Milliseconds since its oldest claim that stands; 0 = there is none. */
  readonly oldestClaimMs: number;
  /** Most deliveries of a record that is not finished. */
  readonly highestAttempts: number;
  /** Polls that wait for records; 0 where the broker does not say. */
  readonly waiting: number;
  /** The group has only read other shards so far. */
  readonly unread?: true;
}

/** State of a group. */
export interface GroupDescription {
  /** By shard number. */
  readonly shards: readonly GroupShard[];
}

/** A consumer group on a stream. */
export interface GroupHandle {
  /** The stream's name. */
  readonly stream: string;
  /** The group's name. */
  readonly name: string;
  /**
   * Claims records of one shard; shards take turns. Empty when there are none. A record is
   * delivered at least once: what is not settled in time comes again.
   *
   * @example
   * ```ts
   * import type { FelixClient } from "@felix/client";
   *
   * async function work(client: FelixClient): Promise<void> {
   *   const jobs = client.group("jobs", "resizer");
   *   for (const claim of await jobs.poll({ maxRecords: 10 })) {
   *     console.log(claim.text());
   *     await claim.ack();
   *   }
   * }
   * ```
   */
  poll(options?: PollOptions): Promise<Claim[]>;
  /** Finishes several records at once. Rejects with the first failure, after all were answered. */
  ackAll(claims: readonly Pick<Claim, "ack">[], options?: CallOptions): Promise<void>;
  /**
   * A record that was claimed elsewhere, as by another process: settles it by its name alone.
   * Without `attempts` the delivery that stands is meant, whoever has it.
   */
  claimed(record: RecordReference & { readonly attempts?: number }): ClaimControl;
  /** Records that were set aside. */
  deadLetters(options?: CallOptions): Promise<RecordReference[]>;
  /**
   * The same with payload, attempts and reason, read page by page; `options` hold for each page.
   * @throws {UnsupportedError} the broker tells offsets only
   */
  readDeadLetters(options?: CallOptions): AsyncIterable<DeadLetter>;
  /** Forgets a dead letter. */
  discard(record: RecordReference, options?: CallOptions): Promise<void>;
  /** Hands a dead letter out again. */
  redrive(record: RecordReference, options?: CallOptions): Promise<void>;
  /** Moves the group, or only some shards; all claims are void. `ifNew`: only before it began. */
  seek(
    to: StartPosition | Readonly<Record<number, StartPosition>>,
    options?: CallOptions & { readonly ifNew?: boolean },
  ): Promise<GroupPosition[]>;
  /** Asks how far the group is. */
  describe(options?: CallOptions): Promise<GroupDescription>;
  /** Removes the group; false when there was nothing of it. */
  delete(options?: CallOptions): Promise<boolean>;
  /**
   * Works through the queue with `handler` until it is stopped: claims, extends, acks, and gives
   * back what failed. Survives brokers that go away.
   *
   * @example
   * ```ts
   * import type { FelixClient } from "@felix/client";
   *
   * async function work(client: FelixClient): Promise<void> {
   *   await using worker = client.group("jobs", "resizer").consume((claim) => {
   *     console.log(claim.text()); // returning acks it, throwing gives it back
   *   }, { concurrency: 4 });
   *   await worker.done; // settles only when the worker stops
   * }
   * ```
   */
  consume(handler: ClaimHandler, options?: GroupWorkerOptions): GroupWorker;
}
