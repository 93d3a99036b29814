// One shard of a stream: a buffer of recent records (the ring), its subscribers and, if it is
// durable, its log. The ring and the subscribers get each append as one shared batch (an envelope),
// in offset order: at once in memory, and after the commit on a durable stream (spec/semantics.md
// §3.4, §4.1).

import { invariant } from "../core_error.ts";
import { Deferred, envelopeOf, envelopesOf } from "./envelope.ts";
import type { Delivery, EncodeStats, Envelope } from "./envelope.ts";
import type { ReadRecord } from "./event_of.ts";
import { type StoredForm, wholeForm } from "./stored_records.ts";
import type { Committer } from "../committer.ts";
import { RecentEnvelopes } from "./recent_envelopes.ts";
import type { RecentBounds, RecentRecords } from "./recent_envelopes.ts";
import type { RecordBatch } from "./record_batch.ts";
import { ProducerTable } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";
import { ShardLog } from "./shard_log.ts";
import type { AppendDone } from "./shard_log.ts";
import type { RegisteredStream } from "./stream_definition.ts";
import { SubjectReaders } from "./subject_readers.ts";
import { Subscriber } from "./subscriber.ts";
import type { DeliveryCounters, SubscribedShard, SubscriberOptions } from "./subscriber.ts";

/** Where a subscription begins; `offset` is that of the first record to deliver. */
export type SubscribeStart = "latest" | "earliest" | { readonly offset: number };

export type SubscribeResult =
  | {
    readonly kind: "subscribed";
    readonly subscriber: Subscriber;
    /** Offset of the first record that the subscriber will receive. */
    readonly start: number;
    /** The offset after the newest event at subscription time; records from here on are live. */
    readonly live: number;
  }
  | {
    /** The start is before the oldest record (`too_old`) or after the tail (`in_future`). */
    readonly kind: "too_old" | "in_future";
    readonly requested: number;
    /** The oldest available offset for `too_old`, or the tail for `in_future`. */
    readonly available: number;
  };

/** What the shards of one broker share. */
export interface ShardOptions extends RecentBounds {
  readonly encodeStats: EncodeStats;
  readonly deliveryCounters: DeliveryCounters;
}

/** A shard of a stream; made by `StreamRegistry.register`. */
export class StreamShard implements SubscribedShard {
  /** Offset after the newest record that readers may see. */
  tail = 0;
  /** The shard's log; `null` on an in-memory stream. */
  readonly log: ShardLog | null;
  /** Called when appending has become possible again. Set by the publish pipeline. */
  onCapacity: (() => void) | null = null;
  /** Like `onCapacity`, for job appends. Called first, so that publishes do not delay due jobs. */
  onJobCapacity: (() => void) | null = null;
  /** Called when new records become visible. Set by the consumer groups. */
  onPublished: (() => void) | null = null;
  /** Called when new records become visible, after `onPublished`. Set by the Kafka listener. */
  onFetchable: (() => void) | null = null;
  /** Called once, in order of addition, when the shard is not served here any more. */
  readonly onGone: Set<() => void> = new Set();
  /** `false` while another broker serves it. Set by the registry. */
  served = true;

  readonly #options: ShardOptions;
  readonly #recent: RecentEnvelopes;
  /** The live subscribers without subject filters. */
  #subscribers: Subscriber[] = [];
  /** The live subscribers with subject filters, once there has been one. */
  #filtered: SubjectReaders<Subscriber> | null = null;
  /** `tail` minus any trailing records without events, which readers must not wait for. */
  #eventsEnd = 0;
  /** The runs of records without events that were published here and reach `base`, oldest first. */
  readonly #gaps: { readonly from: number; readonly to: number }[] = [];
  #nextSubscriberId = 0;
  /** Number of `block` subscribers whose queues are full. */
  #full = 0;
  /** Number of `block` subscribers that lag, including the full ones. */
  #behind = 0;
  /** Whether a publish timed out waiting for lagging subscribers, and none has read since. */
  #stalled = false;
  #fanningOut = false;
  #leftWhileFanningOut = false;
  /** Producers of an in-memory stream, once there are any. */
  #producers: ProducerTable | null = null;

  /**
   * `handle` is a small integer that identifies the shard while it exists. `generation` tells apart
   * the shards that have had that integer; it is not the leader's generation.
   */
  constructor(
    readonly stream: RegisteredStream,
    readonly index: number,
    readonly handle: number,
    readonly generation: number,
    options: ShardOptions,
    log: SegmentLog | null = null,
    /** Decides when appends are committed: the log itself, unless the shard is replicated. */
    committer: Committer | null = log,
  ) {
    this.#options = options;
    this.#recent = new RecentEnvelopes(options, log !== null);
    if (log === null) {
      this.log = null;
      return;
    }
    this.tail = log.tail;
    this.#eventsEnd = log.eventsEnd;
    this.log = new ShardLog(
      log,
      {
        mayPublish: () => this.#full === 0,
        publish: (envelope) => this.#publish(envelope),
        pass: (next) => this.#pass(next),
        onCapacity: () => this.#notifyCapacity(),
      },
      options.encodeStats,
      committer!,
    );
  }

  /** Oldest record that can be read. */
  get base(): number {
    return this.log?.base ?? this.oldest;
  }

  /** Offset of the oldest record in memory; the tail if there is none. */
  get oldest(): number {
    return this.#recent.oldest(this.tail);
  }

  /** The end offset reported to readers: `tail`, extended past trailing records without events. */
  get end(): number {
    return this.log?.endAfter(this.tail) ?? this.tail;
  }

  /**
   * Offset after the newest event that was removed: `base`, less the generation-start and trim
   * records right before it. A reader from here on has lost nothing.
   */
  get eventsStart(): number {
    const base = Math.min(this.base, this.#eventsEnd);
    const gap = this.#gaps.find(({ to }) => to >= base);
    const start = Math.min(base, gap?.from ?? base);
    return this.log?.generations.skipStartsBefore(start) ?? start;
  }

  /** Offset after the newest event, ignoring trailing generation-start and trim records. */
  get eventsEnd(): number {
    return this.#eventsEnd;
  }

  /** The current number of live subscribers. */
  get subscribers(): number {
    return this.#subscribers.length + (this.#filtered?.size ?? 0);
  }

  /** Bytes of the recent records in memory. */
  get ringBytes(): number {
    return this.#recent.bytes;
  }

  /** The sequence state of idempotent producers: the log's, or for an in-memory stream its own. */
  get producers(): ProducerTable {
    return this.log?.producers ?? (this.#producers ??= new ProducerTable());
  }

  /** Whether the stream still exists and this broker serves the shard. */
  get active(): boolean {
    return this.served && this.stream.active;
  }

  /** Whether a subscriber with the `block` policy lags, so publishes should wait if they can. */
  get heldUp(): boolean {
    return this.#behind > 0 && !this.#stalled;
  }

  /** `false` while a `block` subscriber is full or too many appends wait for their flush. */
  mayAppend(): boolean {
    return this.#full === 0 && (this.log === null || this.log.hasCapacity);
  }

  /** The in-memory records of the append that holds `offset`; `null` if the log must be read. */
  recent(offset: number): RecentRecords | null {
    return offset < this.oldest || offset >= this.tail ? null : this.#recent.at(offset);
  }

  /** The batches in memory from offset `first`, which is not below `oldest`, up to `end`. */
  recentFrom(first: number, end: number): Delivery[] {
    const deliveries: Delivery[] = [];
    this.#recent.replay(first, end, (each) => deliveries.push(each));
    return deliveries;
  }

  /**
   * The batches that have the newest `count` events, or all events if there are fewer; `null` if
   * the log must be read for some of them.
   */
  newest(count: number): Delivery[] | null {
    const { base, oldest } = this;
    const first = Math.max(base, this.#recent.startOfNewest(count) ?? base);
    if (first >= oldest) return this.recentFrom(first, Infinity);
    const hasAll = (this.log?.generations.skipStartsBefore(oldest) ?? oldest) <= first;
    return hasAll ? this.recentFrom(oldest, Infinity) : null;
  }

  /**
   * Copies events that were read from the log into memory, unless they are there. `events` must be
   * all from the first of them up to offset `end`, with their keys and headers. They are ignored if
   * the shard has grown beyond `end`, since the ring must not have a gap.
   */
  refill(events: readonly ReadRecord[], end: number): void {
    const isMissing = (events[0]?.offset ?? Infinity) < this.oldest;
    if (!isMissing || end < this.tail || !this.active) return;
    this.#recent.refill(envelopesOf(events, this.#options.encodeStats), this.tail);
  }

  /**
   * Copies the first `length` batches into one shared batch (envelope), and offers that to every
   * subscriber. Requires `mayAppend()` and at least one record.
   */
  append(batches: readonly RecordBatch[], length: number = batches.length): Envelope {
    const envelope = this.#envelopeOf(batches, length, this.tail);
    this.#publish(envelope);
    return envelope;
  }

  /** Like `append`, for a durable stream, which commits the append first: see `ShardLog.stage`. */
  stage(
    batches: readonly RecordBatch[],
    done: AppendDone,
    form: StoredForm | null = null,
  ): Promise<void> | null {
    invariant(this.log !== null, "B12: a durable stream has a log");
    const envelope = this.#envelopeOf(batches, batches.length, this.log.tail);
    return this.log.stage(envelope, done, form ?? wholeForm(batches, envelope.count));
  }

  #envelopeOf(batches: readonly RecordBatch[], length: number, base: number): Envelope {
    invariant(this.#full === 0, "B6: nothing is appended while a `block` subscriber is full");
    invariant(!this.#fanningOut, "B1: an append ends before the next one begins");
    return envelopeOf(batches, length, base, this.#recent.slab, this.#options.encodeStats);
  }

  /** Makes an append visible: buffers it and offers it to every subscriber, synchronously. */
  #publish(envelope: Envelope): void {
    // Allow a gap: offsets without an event, such as generation-start records, may lie between two
    // appends.
    invariant(envelope.base >= this.tail, "B1: appends become visible in append order");
    if (envelope.base > this.#eventsEnd) {
      this.#gaps.push({ from: this.#eventsEnd, to: envelope.base });
      while (this.#gaps.length > 1 && this.#gaps[0]!.to < this.base) this.#gaps.shift();
    }
    this.tail = this.#eventsEnd = envelope.base + envelope.count;
    this.#recent.keep(envelope, this.tail);
    this.#fanOut(envelope);
    if (this.onPublished !== null) this.onPublished();
    if (this.onFetchable !== null) this.onFetchable();
  }

  /**
   * Advances the tail past a committed trim record. The trim raises the shard's oldest offset,
   * which must never exceed the tail.
   */
  #pass(next: number): void {
    this.tail = next;
    this.onPublished?.();
  }

  /**
   * Registers a subscriber (spec/semantics.md §4.5). It gets every record from `start` on exactly
   * once, either replayed or live. On return, its queue holds the records replayed from memory.
   */
  subscribe(start: SubscribeStart, options: SubscriberOptions): SubscribeResult {
    const { base: oldest, tail } = this;
    let first = tail;
    if (start === "earliest") first = oldest;
    else if (start !== "latest") {
      const requested = start.offset;
      const { end } = this;
      if (requested > end) return { kind: "in_future", requested, available: end };
      if (requested < oldest) return { kind: "too_old", requested, available: oldest };
      first = requested;
    }
    const id = this.#nextSubscriberId++;
    const subscriber = new Subscriber(id, this, options, this.#options.deliveryCounters);
    subscriber.historyFrom = first;
    if (first >= this.oldest) this.#join(subscriber);
    return { kind: "subscribed", subscriber, start: first, live: Math.max(this.#eventsEnd, first) };
  }

  /**
   * Loads the next page of history for a subscriber that is catching up. Once its next record is in
   * memory, it gets that backlog and becomes live in the same event-loop turn, so no record is
   * missed or duplicated. One call at a time.
   *
   * @throws {StorageError} `trimmed` if retention removed the subscriber's next record
   */
  async replay(subscriber: Subscriber, maxBytes?: number): Promise<void> {
    const from = subscriber.historyFrom;
    if (from === null || !subscriber.open || this.log === null) return;
    if (from >= Math.min(this.oldest, subscriber.end)) return this.#join(subscriber);
    const until = Math.min(this.tail, subscriber.end);
    const { isTimed } = subscriber;
    const subjects = subscriber.subjects ?? undefined;
    const { envelopes, next } = await this.log.read(from, until, isTimed, maxBytes, subjects);
    // A subscriber that was rewound meanwhile needs an earlier page.
    if (!subscriber.open || subscriber.historyFrom !== from) return;
    addBacklog(subscriber, envelopes, false);
    subscriber.historyFrom = next;
  }

  #join(subscriber: Subscriber): void {
    const { historyFrom, end, subjects } = subscriber;
    const first = historyFrom!;
    if (first < this.tail) addBacklog(subscriber, this.recentFrom(first, end), true);
    subscriber.historyFrom = null;
    if (end !== Infinity && end <= this.end) {
      subscriber.isComplete = true;
      return;
    }
    if (subjects !== null) {
      return (this.#filtered ??= new SubjectReaders()).add(subscriber, subjects);
    }
    subscriber.slot = this.#subscribers.length;
    this.#subscribers.push(subscriber);
  }

  /** Ends a subscription and discards its queue. Idempotent. */
  unsubscribe(subscriber: Subscriber): void {
    if (!subscriber.open) return;
    subscriber.close();
    this.#forget(subscriber);
  }

  /** Stops serving the shard: frees its recent records and refuses blocked publishes. */
  drop(): void {
    this.#recent.clear();
    if (this.onCapacity !== null) this.onCapacity();
    for (const listener of this.onGone) listener();
    this.onGone.clear();
  }

  /**
   * Called by a `Subscriber` to catch up from the log at offset `from`.
   * Returns `false` if the stream has no log.
   */
  returnToHistory(subscriber: Subscriber, from: number): boolean {
    if (this.log === null) return false;
    subscriber.historyFrom = from;
    this.#forget(subscriber);
    return true;
  }

  /** Called by a `Subscriber` with the `block` policy when it falls behind. */
  subscriberBehind(): void {
    this.#behind++;
  }

  /** Called by a lagging `Subscriber` when it makes progress. */
  subscriberReads(): void {
    this.#stalled = false;
  }

  /** Suspends backpressure until a lagging subscriber makes progress. */
  suspendBackpressure(): void {
    this.#stalled = true;
  }

  /** Called by a lagging `Subscriber` when it has caught up or closed. */
  subscriberCaughtUp(): void {
    this.#behind--;
    invariant(this.#behind >= 0, "B6: a subscriber holds its shard up once");
    if (this.#behind === 0 && this.mayAppend()) this.#notifyCapacity();
  }

  /** Called by a `Subscriber` with the `block` policy when its queue becomes full. */
  subscriberFull(): void {
    this.#full++;
  }

  /** Called by a full `Subscriber` with the `block` policy when it regains capacity or closes. */
  subscriberHasCapacity(): void {
    this.#full--;
    invariant(this.#full >= 0, "B6: a subscriber blocks its shard once");
    if (this.#full > 0) return;
    this.log?.resume();
    if (this.mayAppend()) this.#notifyCapacity();
  }

  #notifyCapacity(): void {
    // While subscribers are being handed a batch, nothing may be appended, so defer the callback
    // that resumes job appends.
    if (!this.#fanningOut) this.onJobCapacity?.();
    else void Promise.resolve().then(this.onJobCapacity);
    this.onCapacity?.();
  }

  #fanOut(envelope: Envelope): void {
    const subscribers = this.#subscribers;
    const count = subscribers.length;
    this.#fanningOut = true;
    try {
      for (let at = 0; at < count; at++) subscribers[at]!.offer(envelope);
      if (this.#filtered?.size) this.#filtered.offer(envelope, offerTo);
    } finally {
      this.#fanningOut = false;
      if (this.#leftWhileFanningOut) this.#forgetLeft();
    }
  }

  #forget(subscriber: Subscriber): void {
    if (subscriber.subjects !== null) return this.#filtered?.remove(subscriber);
    if (this.#fanningOut) {
      this.#leftWhileFanningOut = true;
      return;
    }
    // Nothing to remove: a subscriber that is still reading history is not in the list of live
    // subscribers.
    if (subscriber.slot < 0) return;
    const last = this.#subscribers.pop()!;
    if (last !== subscriber) {
      invariant(
        this.#subscribers[subscriber.slot] === subscriber,
        "B5: a subscriber is listed once",
      );
      this.#subscribers[subscriber.slot] = last;
      last.slot = subscriber.slot;
    }
    subscriber.slot = -1;
  }

  #forgetLeft(): void {
    this.#leftWhileFanningOut = false;
    const live = ({ open, historyFrom }: Subscriber) => open && historyFrom === null;
    for (const subscriber of this.#subscribers) if (!live(subscriber)) subscriber.slot = -1;
    this.#subscribers = this.#subscribers.filter(live);
    this.#subscribers.forEach((subscriber, slot) => subscriber.slot = slot);
  }
}

function offerTo(subscriber: Subscriber, selected: Envelope | Deferred): void {
  subscriber.offer(selected);
}

/**
 * Queues replayed records, or those of them that match the subscriber's filters. If other readers
 * share `history`, the matches are copied only when they are sent.
 */
function addBacklog(subscriber: Subscriber, history: readonly Delivery[], isShared: boolean): void {
  if (subscriber.subjects === null) return history.forEach((each) => subscriber.addBacklog(each));
  const alone = new SubjectReaders<Subscriber>();
  alone.add(subscriber, subscriber.subjects);
  const select = (delivery: Delivery): Envelope[] => {
    const found: Envelope[] = [];
    alone.offer(delivery, (_, selected) => found.push(selected as Envelope));
    return found;
  };
  for (const each of history) {
    const found = select(each);
    if (found.length === 0) continue;
    subscriber.addBacklog(
      isShared ? new Deferred(found, select.bind(null, each), [each.envelope]) : found[0]!,
    );
  }
}
