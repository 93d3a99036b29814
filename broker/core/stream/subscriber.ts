// The queue of one subscription, limited in appended batches (envelopes) and in bytes. Every record
// passed to it is delivered, still queued, dropped, or discarded at the close (B4). Replayed
// history (the backlog) precedes the live batches; it does not count against the limits, and is
// never dropped.

import { invariant } from "../core_error.ts";
import { Deferred, type Delivery, type Envelope } from "./envelope.ts";
import { bodyBytes } from "./record_batch.ts";
import { Ring } from "../ring.ts";
import type { RegisteredStream } from "./stream_definition.ts";

/** What happens to a batch when the subscriber's queue is full (spec/semantics.md §4.2). */
export type QueuePolicy = "drop_new" | "drop_old" | "block";

/** Default byte budget of a subscriber's queue. */
export const DEFAULT_SUBSCRIBER_BYTES: number = 16 * 1024 * 1024;

/** Bytes of live records from which a `block` subscriber counts as lagging. */
const BEHIND_BYTES = 512 * 1024;

/**
 * A subscriber's next page of history is read only when its queue is below both this byte limit and
 * a record limit. A page stays in memory until its last record is sent, so without the record
 * limit, pages of tiny records would pile up.
 */
const HISTORY_AHEAD_BYTES = 512 * 1024;
const HISTORY_AHEAD_RECORDS = 8192;

/**
 * How many times a subscriber that overflows while reading its backlog may catch up from the log
 * instead of dropping records (spec/semantics.md §4.5 step 7).
 */
const MAX_RETURNS = 8;

/** The account of all queues, in which a batch counts once however many of them share it. */
export interface QueueMemory {
  /** Negative `bytes` are released. */
  chargeQueued(bytes: number): void;
}

/** Bounds and policy of one subscription's queue. */
export interface SubscriberOptions {
  readonly policy: QueuePolicy;
  /** Maximum live batches in the queue; 1 or more. */
  readonly capacityEnvelopes: number;
  /**
   * Maximum bytes of live records in the queue, including length prefixes, so that empty records
   * are not free. An empty queue accepts a batch of any size.
   */
  readonly budgetBytes?: number;
  readonly memory?: QueueMemory;
  /** Accept no records after the first drop, so that the client can resume from that offset. */
  readonly endsAtDrop?: boolean;
  /** Exclusive end offset; absent for no end. The last batch may extend beyond it. */
  readonly end?: number;
  /** Whether batches read from the log carry their append times too. Needs a durable stream. */
  readonly isTimed?: boolean;
  /** Valid subject filters: only records that match one are offered. Absent: all records. */
  readonly subjects?: readonly string[] | undefined;
}

/** Counted over all subscribers (spec/operations.md §9.2). */
export interface DeliveryCounters {
  /** Records dropped for slow subscribers. */
  dropped: number;
  /** Dropped records whose subscriber asked for `drop_old`, which is implemented as `drop_new`. */
  dropOldEmulated: number;
  /** Batches put into subscriber queues, backlog included. */
  enqueued: number;
  /** Batches taken out of subscriber queues. */
  dequeued: number;
  /** Gauge: batches in subscriber queues. */
  queueLength: number;
}

/** The operations that a subscriber needs from its shard. */
export interface SubscribedShard {
  readonly stream: RegisteredStream;
  readonly index: number;
  readonly tail: number;
  /** Loads the subscriber's next page of history. */
  replay(subscriber: Subscriber, maxBytes?: number): Promise<void>;
  unsubscribe(subscriber: Subscriber): void;
  /** Makes the subscriber catch up from the log at `from`; `false` if there is no log. */
  returnToHistory(subscriber: Subscriber, from: number): boolean;
  /** Reports that a `block` subscriber has started to lag. */
  subscriberBehind(): void;
  /** Reports that a lagging subscriber has made progress. */
  subscriberReads(): void;
  /** Reports that a lagging subscriber has caught up or closed. */
  subscriberCaughtUp(): void;
  /** Reports that a `block` subscriber's queue is full. */
  subscriberFull(): void;
  /** Reports that a full `block` subscriber has capacity again, or was closed. */
  subscriberHasCapacity(): void;
}

/** One subscription of one shard; made by `StreamShard.subscribe`. */
export class Subscriber {
  /** Called when the queue goes from empty to not empty. It must not publish. */
  onReady: (() => void) | null = null;
  /** Records passed to this subscriber so far, whether queued or dropped, history included. */
  offered = 0;
  /** Number of records dequeued for delivery so far. */
  taken = 0;
  /** Records dropped so far. */
  dropped = 0;
  /** Records that were queued when the subscription closed. */
  discarded = 0;
  /** Offset of the first dropped record; -1 if none was dropped. */
  firstDroppedAt = -1;
  queuedRecords = 0;
  /** Bytes queued now, lengths and backlog included. */
  queuedBytes = 0;
  /** `false` once closed: it is offered nothing more. */
  open = true;
  /** The next offset to read from history; `null` once the subscriber is live. */
  historyFrom: number | null = null;
  /** Whether every record below `end` has been queued, so that no more will come. */
  isComplete = false;
  /** Whether it is ending: queued records can still be taken, but none are added. */
  isSealed = false;
  /** Whether the queue counts as full until the next `take`. It has no effect under `block`. */
  isFrozen = false;
  /** This subscriber's index in its shard's list of subscribers. Set by the shard. */
  slot = -1;

  readonly policy: QueuePolicy;
  /** Maximum live batches in the queue. */
  readonly capacityEnvelopes: number;
  /** Maximum bytes of live records in the queue. */
  readonly budgetBytes: number;
  /** Exclusive end offset of the subscription. */
  readonly end: number;
  /** Whether batches read from the log carry their append times. */
  readonly isTimed: boolean;
  /** The subscription's subject filters; `null` if it reads every record. */
  readonly subjects: readonly string[] | null;
  readonly #endsAtDrop: boolean;
  readonly #queue = new Ring<Delivery | Deferred>();
  readonly #counters: DeliveryCounters;
  readonly #memory: QueueMemory | undefined;
  /**
   * Number and size of the queued batches that are replayed history; the queue's limits do not
   * count them.
   */
  #backlogEnvelopes = 0;
  #backlogBytes = 0;
  /** Whether the shard counts this queue as full. */
  #blocking = false;
  /** Whether the shard counts this queue as lagging. */
  #behind = false;
  #returns = 0;

  /** `id` is unique within `shard`. */
  constructor(
    readonly id: number,
    readonly shard: SubscribedShard,
    options: SubscriberOptions,
    counters: DeliveryCounters,
  ) {
    const budgetBytes = options.budgetBytes ?? DEFAULT_SUBSCRIBER_BYTES;
    invariant(options.capacityEnvelopes >= 1, "B3: a subscriber's queue holds an envelope or more");
    invariant(budgetBytes >= 1, "B3: a subscriber's queue holds a byte or more");
    this.policy = options.policy;
    this.capacityEnvelopes = options.capacityEnvelopes;
    this.budgetBytes = budgetBytes;
    this.end = options.end ?? Infinity;
    this.isTimed = options.isTimed ?? false;
    this.subjects = options.subjects ?? null;
    this.#endsAtDrop = options.endsAtDrop ?? false;
    this.#counters = counters;
    this.#memory = options.memory;
  }

  /** Batches queued now, backlog included. */
  get queuedEnvelopes(): number {
    return this.#queue.length;
  }

  /** Whether it is time to read its next page of history (spec/semantics.md §4.5). */
  get wantsHistory(): boolean {
    return this.historyFrom !== null && this.queuedBytes < HISTORY_AHEAD_BYTES &&
      this.queuedRecords < HISTORY_AHEAD_RECORDS;
  }

  /** Queues replayed records. The shard calls it only while no live event is queued. */
  addBacklog(delivery: Delivery | Deferred): void {
    invariant(
      this.#queue.length === this.#backlogEnvelopes,
      "B5: backlog comes before live events",
    );
    this.offered += delivery.count;
    this.#enqueue(delivery);
    this.#backlogEnvelopes++;
    this.#backlogBytes += bodyBytes(delivery);
  }

  /** Queues a newly appended batch, or drops it according to the policy. Ignored once closed. */
  offer(envelope: Envelope | Deferred): void {
    if (!this.open || this.isSealed) return;
    this.offered += envelope.count;
    const ended = this.#endsAtDrop && this.dropped > 0;
    if (ended || (this.policy !== "block" && !this.#fits(bodyBytes(envelope)))) {
      if (!ended && this.#backlogEnvelopes > 0 && this.#returns < MAX_RETURNS) {
        if (this.shard.returnToHistory(this, envelope.base)) return this.#return(envelope);
      }
      this.#drop(envelope);
      return;
    }
    const wasEmpty = this.#queue.length === 0;
    this.#enqueue(envelope);
    if (this.policy === "block") this.#reportLag();
    if (wasEmpty && this.onReady !== null) this.onReady();
  }

  /**
   * Dequeues the oldest contiguous deliveries, up to `maxEvents` records and `maxBytes` in
   * total. Returns at least one unless the queue is empty.
   */
  take(maxEvents: number, maxBytes: number): Delivery[] {
    const taken: Delivery[] = [];
    const queued = this.#queue.length;
    this.isFrozen = false;
    let events = 0;
    let bytes = 0;
    let after = 0;
    for (let next = this.#queue.front; next !== undefined; next = this.#queue.front) {
      events += next.count;
      bytes += next.payloadBytes + (next.blocks?.length ?? 0);
      if (taken.length > 0 && (events > maxEvents || bytes > maxBytes || next.base !== after)) {
        break;
      }
      after = next.base + next.count;
      if (next instanceof Deferred) { for (const each of next.envelopes()) taken.push(each); }
      else taken.push(next);
      this.#dequeue(next);
    }
    if (taken.length > 0) {
      this.#counters.dequeued += queued - this.#queue.length;
      this.#counters.queueLength -= queued - this.#queue.length;
      this.#checkAccount();
      if (this.#behind) {
        this.shard.subscriberReads();
        this.#reportRecovery();
      }
    }
    return taken;
  }

  /**
   * Empties the queue, whose records are read from the log again. Returns `false` and does nothing
   * if there is no log, or if publishers are to wait for these records.
   */
  rewind(): boolean {
    const from = this.#queue.front?.base;
    const holdsPublishers = this.policy === "block" && this.historyFrom === null;
    if (from === undefined || holdsPublishers) return false;
    if (this.#endsAtDrop && this.dropped > 0) {
      // Its client will resume from the log anyway.
      this.firstDroppedAt = from;
    } else if (!this.shard.returnToHistory(this, from)) return false;
    this.isComplete = false;
    this.offered -= this.queuedRecords;
    this.#clear();
    return true;
  }

  /** Ends the subscription: discards its queue and unblocks the shard. Only the shard calls it. */
  close(): void {
    if (!this.open) return;
    this.open = false;
    this.discarded = this.queuedRecords;
    this.#clear();
    this.onReady = null;
    if (this.#behind) this.#reportRecovery();
  }

  /**
   * Makes a subscriber whose queue overflows catch up from the log instead of dropping records. Its
   * queued batches stop counting against its limits; `envelope` and later ones are read from the
   * log.
   */
  #return(envelope: Envelope | Deferred): void {
    this.#returns++;
    this.offered -= envelope.count;
    this.#backlogEnvelopes = this.#queue.length;
    this.#backlogBytes = this.queuedBytes;
  }

  #clear(): void {
    this.#counters.queueLength -= this.#queue.length;
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      this.#refer(next, -1);
    }
    this.#queue.clear();
    this.queuedRecords = 0;
    this.queuedBytes = 0;
    this.#backlogEnvelopes = 0;
    this.#backlogBytes = 0;
    this.#checkAccount();
  }

  /** Charges a batch for its first reference, and releases it with its last. */
  #refer(delivery: Delivery | Deferred, change: 1 | -1): void {
    if (delivery instanceof Deferred) {
      for (const envelope of delivery.retained) this.#refer(envelope, change);
      return;
    }
    const { envelope } = delivery;
    const before = envelope.references;
    envelope.references += change;
    if (before === 0 || envelope.references === 0) {
      this.#memory?.chargeQueued(change * bodyBytes(envelope));
    }
  }

  #enqueue(delivery: Delivery | Deferred): void {
    this.#refer(delivery, 1);
    this.#queue.push(delivery);
    this.queuedRecords += delivery.count;
    this.queuedBytes += bodyBytes(delivery);
    this.#counters.enqueued++;
    this.#counters.queueLength++;
  }

  #dequeue(delivery: Delivery | Deferred): void {
    this.#queue.shift();
    this.#refer(delivery, -1);
    this.taken += delivery.count;
    this.queuedRecords -= delivery.count;
    const bytes = bodyBytes(delivery);
    this.queuedBytes -= bytes;
    if (this.#backlogEnvelopes > 0) {
      this.#backlogEnvelopes--;
      this.#backlogBytes -= bytes;
    }
  }

  /** Whether a new batch of `bytes` fits within the queue's bounds. */
  #fits(bytes: number): boolean {
    const live = this.#queue.length - this.#backlogEnvelopes;
    if (live === 0) return true;
    return !this.isFrozen && live < this.capacityEnvelopes &&
      this.queuedBytes - this.#backlogBytes + bytes <= this.budgetBytes;
  }

  /**
   * Whether a `block` subscriber's queue is below its limits, so that the shard may append. That
   * append may take it over the byte limit (B3).
   */
  #hasCapacity(): boolean {
    return this.#queue.length - this.#backlogEnvelopes < this.capacityEnvelopes &&
      this.queuedBytes - this.#backlogBytes < this.budgetBytes;
  }

  #drop(envelope: Envelope | Deferred): void {
    if (this.dropped === 0) this.firstDroppedAt = envelope.base;
    this.dropped += envelope.count;
    this.#counters.dropped += envelope.count;
    if (this.policy === "drop_old") this.#counters.dropOldEmulated += envelope.count;
  }

  /** Notifies the shard when a `block` queue starts to lag, and when it is full. */
  #reportLag(): void {
    const isFull = !this.#hasCapacity();
    if (!this.#behind && (isFull || this.#isLong)) {
      this.#behind = true;
      this.shard.subscriberBehind();
    }
    if (!isFull || this.#blocking) return;
    this.#blocking = true;
    this.shard.subscriberFull();
  }

  /**
   * Notifies the shard when the queue stops being full or lagging. The shard may refill it at once.
   */
  #reportRecovery(): void {
    if (!this.#hasCapacity()) return;
    if (!this.#isLong) {
      this.#behind = false;
      this.shard.subscriberCaughtUp();
    }
    if (!this.#blocking) return;
    this.#blocking = false;
    this.shard.subscriberHasCapacity();
  }

  get #isLong(): boolean {
    return this.queuedBytes - this.#backlogBytes >= BEHIND_BYTES;
  }

  #checkAccount(): void {
    invariant(
      this.offered === this.taken + this.queuedRecords + this.dropped + this.discarded,
      "B4: offered = taken + queued + dropped + discarded",
    );
  }
}
