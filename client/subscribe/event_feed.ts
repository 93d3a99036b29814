// Fills a subscription's buffer: reads event streams, detects gaps, and resubscribes after a move,
// a lost connection or a lag. Every gap is counted, and replayed history is never dropped
// (spec/client.md §7).

import type { ValueSlab } from "../internal/value_slab.ts";
import type { CallGuard } from "../call/call_guard.ts";
import { ClosedError, CursorError, TimeoutError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { Route } from "../routing/route.ts";
import type { StartPosition } from "../types.ts";
import { placeOf } from "./event.ts";
import type { EventOrigin, ReceivedEvent } from "./event.ts";
import { EventQueue } from "./event_queue.ts";
import { EventReader } from "./event_reader.ts";
import type { EventSink, IncomingBatch } from "./event_reader.ts";
import { GapDetector } from "./gap_detector.ts";
import { deletedError, isOtherLog, laggedError, lostError } from "./feed_failures.ts";
import type { HistoryOrder } from "./history_order.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import type { OpenSubscription } from "./open_subscription.ts";
import type { StreamEnd } from "./read_event_stream.ts";
import { resumeStart } from "./resume_start.ts";
import { startSubscription } from "./start_subscription.ts";
import type { ShardOptions } from "./subscribe_options.ts";
import { type Follower, followEventStream, type Opening } from "./follow_event_stream.ts";

/** How long a paused feed keeps its stream while history is being merged. */
const YIELD_MS = 1000;

export interface FeedStats {
  dropped: bigint;
  duplicatesDiscarded: bigint;
  resumes: number;
  moves: number;
}

/** Fills the buffer of one subscription. */
export class EventFeed implements EventSink, Follower<OpenSubscription> {
  readonly origin: EventOrigin;
  readonly queue: EventQueue;
  readonly stats: FeedStats = { dropped: 0n, duplicatesDiscarded: 0n, resumes: 0, moves: 0 };
  /** First offset to be delivered, as the broker reported. */
  startOffset: bigint | null = null;
  /** The shard's tail when the subscription opened. */
  liveOffset: bigint | null = null;
  /** Called when events arrive or the feed ends. */
  onChange: () => void = () => undefined;
  /** Whether reading is paused because the buffer is full. */
  paused = false;
  logId = "";
  order: HistoryOrder | undefined;
  hasProgressed = false;
  resuming: CallGuard | null = null;
  readonly #context: LeaderContext;
  readonly #route: Route;
  readonly #options: ShardOptions;
  readonly #slab: ValueSlab;
  readonly #onEnded: (feed: EventFeed) => void;
  readonly #gaps = new GapDetector();
  #reader: EventReader | null = null;
  #resumeReading: (() => void) | null = null;
  #stopYield: (() => void) | undefined;
  #hasYielded = false;
  #ended = false;
  #failure: unknown = null;
  #receivedAny = false;
  #lastBase: bigint | null = null;
  /** Records dropped from the buffer and not yet reported in `droppedBefore`. */
  #unreportedDrops = 0n;
  /** Set when the feed stopped reading its stream because records were missing. */
  #gapped = false;
  /** The offset at which the last stream's broker said to resume after a move. */
  #movedFrom: bigint | undefined;
  /** The next offset when the feed last resumed, which `onCursorError` may then have reset. */
  #resumedFrom: bigint | null = null;
  /** The broker's latest position, and the latest one before which no event is buffered. */
  #position = 0n;
  #passed = 0n;
  /** The offset at which the latest event stream started. */
  #openedAt = 0n;
  /** The event that the application received last. An event that was dropped is never this. */
  #delivered: ReceivedEvent | null = null;

  /** Creates an unopened feed; `onEnded` is called once when it ends. */
  constructor(
    context: LeaderContext,
    route: Route,
    options: ShardOptions,
    slab: ValueSlab,
    onEnded: (feed: EventFeed) => void,
  ) {
    this.#context = context;
    this.#route = route;
    this.#options = options;
    this.#slab = slab;
    this.#onEnded = onEnded;
    this.origin = {
      tenant: context.core.settings.tenant,
      namespace: route.namespace,
      stream: route.name,
      shard: options.shard,
    };
    this.queue = new EventQueue(this.origin, options.maxEvents, options.maxBytes);
  }

  /** The shard's qualified name, as `namespace/stream/shard`. */
  get resource(): string {
    return `${this.#route.resource}/${this.#options.shard}`;
  }

  /** Whether the feed has ended, so that no more events will arrive. */
  get ended(): boolean {
    return this.#ended;
  }

  /** With filters, an offset below which every match has left the buffer; otherwise 0. */
  get passed(): bigint {
    return this.queue.size === 0 ? this.#passed = this.#position : this.#passed;
  }

  /** The last offset that was delivered or, with filters, skipped. */
  get position(): bigint | null {
    const { passed } = this;
    const last = this.#delivered?.offset ?? null;
    return passed > (last ?? -1n) + 1n ? passed - 1n : last;
  }

  /**
   * Where a new subscription continues; `null` without offsets. It never passes an event that is
   * buffered, or that `close` has discarded.
   */
  get resumeOffset(): bigint | null {
    const { position } = this;
    return position === null ? this.startOffset : position + 1n;
  }

  /** The lowest offset that can still leave the buffer. */
  get nextOffset(): bigint {
    const next = this.#gaps.next ?? 0n;
    return this.queue.headOffset ?? (next > this.#openedAt ? next : this.#openedAt);
  }

  /** Opens the subscription for the first time. @throws {FelixError} */
  async start(guard: CallGuard): Promise<void> {
    const open = await this.#openAt(this.#options.start, { hint: null, guard });
    this.startOffset = open.startOffset;
    this.liveOffset = open.liveOffset;
    this.#context.core.counters.subscribe.active++;
    const { shard, resumeDeadlineMs } = this.#options;
    const target = { operation: "subscribe", route: this.#route, shard, resumeDeadlineMs };
    void followEventStream(this.#context, target, open, this);
  }

  /**
   * The error that ended the feed, or `null`. If `take` is true, the error is cleared, so that it
   * is reported once.
   */
  takeFailure(take: boolean): unknown {
    const failure = this.#failure;
    if (take) this.#failure = null;
    return failure;
  }

  /** Takes the next buffered event for the application. */
  deliver(): ReceivedEvent | undefined {
    const event = this.queue.take();
    if (event === undefined) return undefined;
    this.#delivered = event;
    if (this.paused && this.queue.hasCapacity) this.resumeReading();
    return event;
  }

  /** Resumes reading after the buffer has drained. */
  resumeReading(): void {
    this.paused = false;
    this.#stopYield?.();
    const resume = this.#resumeReading;
    this.#resumeReading = null;
    resume?.();
  }

  /** Ends the feed and discards its buffer. */
  close(): void {
    this.#position = this.passed;
    this.queue.clear();
    this.stop();
  }

  /** Ends the feed; buffered events remain readable. */
  stop(): void {
    if (this.#ended) return;
    this.#end(null);
    this.#reader?.cancel();
    this.resuming?.cancel(
      new ClosedError({ message: "the subscription is closed", operation: "subscribe" }),
    );
    this.resumeReading();
  }

  // Implements `EventSink`: buffers a batch; returns false to stop reading.

  take(incoming: IncomingBatch): boolean {
    if (this.#ended) return false;
    const { base, run } = incoming;
    this.#receivedAny = true;
    let next = 0;
    let dropped = 0n;
    if (base !== null) {
      const verdict = this.#gaps.see(base, run.count, incoming.skippedBefore);
      next = verdict.duplicates;
      if (next > 0) this.stats.duplicatesDiscarded += BigInt(next);
      if (next === run.count) return true;
      if (verdict.dropped > 0n) {
        if (!this.#gap(verdict.dropped, base, incoming.skippedBefore)) return false;
        dropped = verdict.dropped;
      }
    }
    this.hasProgressed = true;
    if (this.#overflows(base, run.count - next)) return true;
    const { counters } = this.#context.core;
    const bytes = this.queue.push({
      run,
      base,
      next,
      at: placeOf(run, next),
      skippedBefore: next === 0 ? incoming.skippedBefore + this.#gaps.takePassed() : 0n,
      droppedBefore: dropped + this.#unreportedDrops,
      publisher: incoming.publisher,
    });
    this.#unreportedDrops = 0n;
    this.#lastBase = base;
    counters.subscribe.events += run.count - next;
    counters.subscribe.bytes += bytes;
    this.onChange();
    return true;
  }

  pass(next: bigint): void {
    if (this.#ended) return;
    this.#gaps.pass(next);
    this.hasProgressed ||= next > this.#position;
    this.#position = next;
    this.onChange();
  }

  capacity(): Promise<void> | null {
    if (!this.queue.full || this.#ended) return null;
    const { overflow } = this.#options;
    const keeps = overflow === "block" ||
      this.#inHistory(overflow === "dropNew" ? this.#lastBase : this.queue.headOffset);
    if (!keeps) return null;
    this.paused = true;
    if (this.order?.length) this.#stopYield = startTimeout(() => this.#yield(), YIELD_MS);
    return new Promise((resolve) => this.#resumeReading = resolve);
  }

  /** Unread streams can fill a connection's window, and so hold up the shard that is due. */
  #yield(): void {
    this.#hasYielded = true;
    this.#reader!.cancel();
  }

  #inHistory(offset: bigint | null): boolean {
    return offset !== null && this.liveOffset !== null && offset < this.liveOffset;
  }

  /** Applies the overflow policy; returns true if the new events are to be dropped. */
  #overflows(base: bigint | null, count: number): boolean {
    const { overflow } = this.#options;
    if (overflow === "block" || !this.queue.full || this.#inHistory(base)) return false;
    if (overflow === "dropNew") {
      this.#countDropped(BigInt(count), base);
      this.#unreportedDrops += BigInt(count);
      return true;
    }
    while (this.queue.full && !this.#inHistory(this.queue.headOffset)) {
      const oldest = this.queue.take();
      if (oldest === undefined) break;
      this.#countDropped(1n, oldest.offset);
      this.#unreportedDrops += 1n + oldest.droppedBefore;
    }
    return false;
  }

  #countDropped(count: bigint, from: bigint | null): void {
    this.stats.dropped += count;
    this.#context.core.counters.subscribe.dropped += Number(count);
    if (from === null) return;
    const { resource } = this;
    const { shard } = this.#options;
    const info = { resource, shard, dropped: count, from, to: from + count };
    this.#context.core.hooks.call("onDrop", info);
  }

  /** Applies the `onGap` option to records missing before offset `base`; false stops reading. */
  #gap(missing: bigint, base: bigint, skipped: bigint): boolean {
    const { core } = this.#context;
    core.counters.subscribe.gaps++;
    if (this.#options.onGap === "report") {
      this.#countDropped(missing, base - skipped - missing);
      return true;
    }
    this.#gaps.resume(base - skipped - missing);
    this.#gapped = true;
    if (this.#options.onGap === "throw") this.#lagged(base - skipped - missing);
    return false;
  }

  #lagged(resumeFrom: bigint | null): void {
    this.#end(laggedError(this.resource, this.#gaps.next, resumeFrom));
  }

  // Implements `Follower`: reads one event stream after another.

  read({ source, id, link, logId, startOffset }: OpenSubscription): Promise<StreamEnd> {
    this.logId = logId;
    this.#openedAt = startOffset ?? 0n;
    this.#reader = new EventReader(source, id, link.broker, this.#slab, this.#options.end);
    this.onChange();
    return this.#reader.run(this);
  }

  resumesAfter(end: StreamEnd): boolean {
    this.#movedFrom = undefined;
    if (this.#hasYielded) {
      this.#hasYielded = false;
      return true;
    }
    switch (end.kind) {
      case "deleted":
        this.#end(deletedError("stream", "subscribe", this.resource));
        return false;
      case "finished":
      case "refused":
        this.#end(end.kind === "refused" ? end.error : null);
        return false;
      case "moved":
        this.stats.moves++;
        this.#movedFrom = end.message.resume_from;
        break;
      case "lagged":
        this.#context.core.counters.subscribe.gaps++;
        if (this.#options.onGap === "throw") this.#lagged(end.resumeFrom);
        break;
      case "stopped":
        if (!this.#gapped) return false;
    }
    this.#gapped = false;
    if (!this.#options.follow) this.#lost(end.kind === "lost" ? end.cause : undefined);
    return !this.#ended;
  }

  async reopen(opening: Opening): Promise<OpenSubscription> {
    const next = this.#resumedFrom = this.#gaps.next;
    const start = resumeStart({
      next,
      start: this.#options.start,
      liveOffset: this.liveOffset,
      movedFrom: this.#movedFrom,
      receivedAny: this.#receivedAny,
    });
    const open = await this.#openAt(start, opening);
    // Check whether `onCursorError` has moved the start back to an earlier offset.
    const isRewound = typeof start === "bigint" && (open.startOffset ?? start) < start;
    this.#resumed(isRewound ? open.startOffset! : start, next);
    return open;
  }

  lost(error: unknown, cause: unknown): void {
    if (isOtherLog(error) || error instanceof CursorError) this.#end(error);
    else this.#lost(error instanceof TimeoutError ? cause ?? error : error);
  }

  #resumed(start: StartPosition, next: bigint | null): void {
    const { hooks } = this.#context.core;
    this.stats.resumes++;
    if (typeof start === "bigint") this.#gaps.resume(start);
    else this.#gaps.reset();
    if (next !== null || typeof start === "bigint") return;
    hooks.call("onGapPossible", { resource: this.resource, shard: this.#options.shard });
  }

  #lost(cause: unknown): void {
    const next = this.#gaps.next ?? this.#resumedFrom;
    this.#end(lostError(this.resource, next ?? this.liveOffset, cause));
  }

  #openAt(start: StartPosition, opening: Opening): Promise<OpenSubscription> {
    return startSubscription(this.#context, {
      origin: this.origin,
      route: this.#route,
      options: this.#options,
      start,
      logId: this.logId,
      ...opening,
      moved: (error) => {
        this.#gaps.reset();
        this.#position = this.#passed = 0n;
        if (error.available <= error.requested) return;
        this.#context.core.counters.subscribe.gaps++;
        this.#countDropped(error.available - error.requested, error.requested);
      },
    });
  }

  #end(failure: FelixError | null): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#failure = failure;
    this.#context.core.counters.subscribe.active--;
    this.#onEnded(this);
    this.onChange();
  }
}
