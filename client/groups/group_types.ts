// Consumer groups as the application sees them (spec/client.md §11). A group reads a stream as a
// queue: each record is claimed by one member at a time and is redelivered until a member settles
// it. Delivery is at least once.

import type { ShardUnavailableError } from "../errors/classes.ts";
import type { CallOptions, Offset, StartPosition } from "../types.ts";
import type { Claim, ClaimControl, DeadLetter, RecordReference } from "./claim_types.ts";
import type {
  BatchRecord,
  ConsumeBatchOptions,
  ConsumeOptions,
  GroupWorker,
  HandlerContext,
  HandlerResult,
} from "./worker/worker_types.ts";

/**
 * Selects the shards of a group, names this member, and states the group's settings. A new group
 * stores `ordered` and `subjects` for all its members. If an existing group has other values, the
 * first `consume`, `poll` or `seek` fails; an omitted setting accepts any value.
 */
export interface StreamGroupOptions {
  /**
   * With `"shard"`, delivers a shard's records one at a time and in order. With `true`, does so
   * for each subject, and for a shard's records without a subject; such a member may also join a
   * group that has `"shard"`. A failing record is retried without end, unless attempts are limited.
   * If a member crashes, up to 200 ms of the records that it has handled are repeated, in order.
   *
   * With `true`, publish each subject with only one routing key. A member that omits this option,
   * or names `true` in a group that has `"shard"`, fetches one record at a time.
   */
  readonly ordered?: boolean | "shard" | undefined;
  /** Subject filters, such as `orders.eu.>`. The group receives only the records that match one. */
  readonly subjects?: readonly string[] | undefined;
  /** One shard, or `all` (the default). */
  readonly shards?: "all" | number;
  /** Name of this member, 1 to 128 bytes; needed for `reclaim`. */
  readonly consumer?: string;
  /** Assumed claim duration in milliseconds if the broker reports none; default 30 000. */
  readonly assumedVisibilityMs?: number;
}

/** Options of `client.group`. */
export interface GroupOptions extends StreamGroupOptions {
  /** Namespace of the stream; default the client's. */
  readonly namespace?: string;
}

/** Settings of `poll`. */
export interface PollOptions extends CallOptions {
  /** Maximum records to claim, 1 to 1000; default 32. */
  readonly maxRecords?: number;
  /** Milliseconds that the broker may wait for a record; default 5000. Brokers cap it. */
  readonly waitMs?: number;
  /** Duration of the claims in milliseconds; default the broker's. */
  readonly visibilityMs?: number;
  /** Take over the claims that an earlier process of this `consumer` still holds. */
  readonly reclaim?: boolean;
}

/** The group's position in one shard after `seek`. */
export interface GroupPosition extends RecordReference {
  /** Whether the seek changed the position. */
  readonly moved: boolean;
}

/** One shard of a group. */
export interface GroupShard {
  /** Shard number. */
  readonly shard: number;
  /** All records below this offset are finished; `null` if the group has not started. */
  readonly committed: Offset | null;
  /** The next offset of the stream. */
  readonly tail: Offset;
  /** Offsets from `committed` to `tail`, except those that the broker reports as finished. */
  readonly lag: bigint;
  /** Claimed records. */
  readonly inFlight: number;
  /** Records awaiting redelivery. */
  readonly owed: number;
  /** Dead-lettered records. */
  readonly deadLetters: number;
  /** Set by `describe` if failed or slow records hold back an ordered group: how many do. */
  readonly blocked?: number;
  /** Up to ten of those records, most attempts first. */
  readonly blocking?: readonly BlockingRecord[];
}

/** A failed or slow record of an ordered group. Later records of its subject or shard wait. */
export interface BlockingRecord extends RecordReference {
  /** Deliveries so far. */
  readonly attempts: number;
  /** The record's subject, if it has one. */
  readonly subject?: string;
  /** The start of its latest error, if the shard's leader has seen one. */
  readonly error?: string;
  /** For how many milliseconds a member has held the record, if for 30 seconds or more. */
  readonly heldMs?: number;
}

/** Options for listing the groups of a stream. */
export interface ListGroupsOptions extends CallOptions {
  /**
   * Accepts a list that lacks shards. By default, the call waits until every shard has a leader,
   * and fails at its timeout. With `onPartial`, it waits three seconds, or half of a short
   * `timeoutMs`, passes the reason to this function, and returns the other shards. A token for
   * single groups cannot always detect a missing shard.
   */
  readonly onPartial?: (error: ShardUnavailableError) => void;
}

/** One shard of one of a stream's groups. */
export interface StreamGroupShard extends GroupShard {
  /** Name of the group. */
  readonly group: string;
  /** Age of the oldest active claim in milliseconds; 0 if there is none. */
  readonly oldestClaimMs: number;
  /** Highest delivery count among unfinished records. */
  readonly highestAttempts: number;
  /** Polls waiting for records; 0 if the broker does not report it. */
  readonly waiting: number;
  /** Set if the group has read other shards but not this one. */
  readonly unread?: true;
}

/** State of a group. */
export interface GroupDescription {
  /** The group's state in each shard, ordered by shard number. */
  readonly shards: readonly GroupShard[];
  /** Set if the group is ordered. */
  readonly ordered?: true;
  /** Set if the group has `ordered: "shard"`. */
  readonly wholeShard?: true;
  /** The group's subject filters; absent in an unfiltered group. */
  readonly subjects?: readonly string[];
}

/** A consumer group on a stream. */
export interface GroupHandle {
  /** The stream's name. */
  readonly stream: string;
  /** The group's name. */
  readonly name: string;
  /**
   * Claims records of one shard; shards take turns. Empty when there are none. A record is
   * delivered at least once: it is redelivered unless it is settled in time.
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
  /** Acks several records. Waits for all responses, then rejects with the first failure. */
  ackAll(claims: readonly Pick<Claim, "ack">[], options?: CallOptions): Promise<void>;
  /**
   * Controls a record that was claimed elsewhere, such as in another process. Without `attempts`,
   * calls apply to the current delivery, whichever consumer holds it.
   */
  claimed(record: RecordReference & { readonly attempts?: number }): ClaimControl;
  /** Lists the shards and offsets of the dead letters. */
  deadLetters(options?: CallOptions): Promise<RecordReference[]>;
  /**
   * Reads the dead letters with payload, attempts and reason; `options` apply to each page.
   * @throws {UnsupportedError} the broker returns only offsets
   */
  readDeadLetters(options?: CallOptions): AsyncIterable<DeadLetter>;
  /** Removes a record from the dead letters. If it is a job with children, cancels those. */
  discard(record: RecordReference, options?: CallOptions): Promise<void>;
  /** Redelivers a dead letter. */
  redrive(record: RecordReference, options?: CallOptions): Promise<void>;
  /**
   * Moves the group's position in all or some shards, and invalidates the claims in those shards.
   * With `ifNew`, it moves only where the group has no position yet. A `Date` moves each shard to
   * its first record that was appended then or later, or else to its end; it also needs the
   * permission to read the stream.
   *
   * A seek does not wait for running handlers, so stop the members first, or let the handlers check
   * `context.signal`.
   *
   * @throws {InvalidArgumentError} one offset is given for several shards
   */
  seek(
    to: StartPosition | Date | Readonly<Record<number, StartPosition>>,
    options?: CallOptions & { readonly ifNew?: boolean },
  ): Promise<GroupPosition[]>;
  /** Fetches the group's position, lag and counts for each shard. */
  describe(options?: CallOptions): Promise<GroupDescription>;
  /** Deletes the group; false if it did not exist. */
  delete(options?: CallOptions): Promise<boolean>;
  /**
   * Starts a worker that runs `handler` on each record until it is stopped. It claims, extends and
   * acks records, nacks those that fail, and survives broker failures.
   *
   * In an ordered group, a failing record is retried at most 30 seconds apart, with a warning from
   * its third failure on. A redriven dead letter arrives after the records that have passed it.
   * After a member has died, the next 1,024 records are delivered one by one, in case one of them
   * caused the crash. A group with a rate or concurrency limit always delivers that way.
   *
   * @example
   * ```ts
   * import type { FelixClient } from "@felix/client";
   *
   * async function work(client: FelixClient): Promise<void> {
   *   await using worker = client.group("jobs", "resizer").consume((claim) => {
   *     console.log(claim.text()); // returning acks it, throwing nacks it
   *   }, { concurrency: 4 });
   *   await worker.done; // settles only when the worker stops
   * }
   * ```
   */
  consume(
    handler: (claim: Claim, context: HandlerContext) => HandlerResult | Promise<HandlerResult>,
    options?: ConsumeOptions,
  ): GroupWorker;
  /**
   * Like `consume`, but passes many records to one call, sorted by shard and offset. Returning acks
   * them all, and throwing fails them all. If the handler returns an array with one item for each
   * record, an `Error` in it fails that record, or in an ordered group the whole batch.
   * Without order, a last attempt that throws is repeated in halves, to find the bad records.
   *
   * When a batch is halved, a good record can run about ten more times than `maxAttempts` allows.
   * If the failures look like an outage, or the worker stops, the rest become dead letters too. A
   * batch is not halved with `maxAttempts: 1`, or if the handler returns `records.map(() =>
   * error)`. In an ordered group, a failure counts as an attempt of the first record of each shard
   * or subject, and a retry runs alone, so only a record that fails by itself becomes a dead
   * letter.
   *
   * @example
   * ```ts
   * import type { FelixClient } from "@felix/client";
   *
   * async function copy(client: FelixClient, insert: (rows: unknown[]) => Promise<void>) {
   *   const group = client.group("orders", "warehouse", { ordered: "shard" });
   *   await group.consumeBatch((records) => insert(records.map((record) => record.json()))).done;
   * }
   * ```
   */
  consumeBatch(
    handler: (records: BatchRecord[], context: HandlerContext) => unknown,
    options?: ConsumeBatchOptions,
  ): GroupWorker;
}

/** A Kafka group's position in one partition. */
export interface KafkaGroupPartition {
  /** The stream. */
  readonly topic: string;
  /** The shard. */
  readonly partition: number;
  /** The next offset that the group reads. */
  readonly committed: bigint;
  /** One past the newest event; `null` while the partition's leader cannot be reached. */
  readonly end: bigint | null;
  /** `end` minus `committed`, at least 0; `null` without `end`. */
  readonly lag: bigint | null;
}

/** A consumer group of Kafka clients. */
export interface KafkaGroup {
  /** The group's `group.id`, which can be any text. */
  readonly name: string;
  /** `Empty`, `PreparingRebalance`, `CompletingRebalance` or `Stable`. */
  readonly state: string;
  /** Number of members. */
  readonly members: number;
  /** Total lag over `partitions`; `null` if there are none or any partition's lag is unknown. */
  readonly lag: bigint | null;
  /** The partitions in which the group has committed an offset, sorted by topic and number. */
  readonly partitions: readonly KafkaGroupPartition[];
}

/** The result of `kafkaGroups`. */
export interface KafkaGroupList {
  /** The groups, sorted by name. */
  readonly groups: readonly KafkaGroup[];
  /** False if a coordinator could not be reached, so that groups may be missing. */
  readonly isComplete: boolean;
}

/** Options of `kafkaGroups`. */
export interface KafkaGroupsOptions extends CallOptions {
  /** Only the groups with offsets in this topic, and only those offsets. */
  readonly topic?: string | undefined;
}
