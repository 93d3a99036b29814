// A publish queue is the list of this client's publishes to one shard, in call order. Rule: a call
// keeps its place until it settles, and a failure moves the cursor back. A queue sends on one
// stream (writer) at a time, and changes it only when nothing is in flight (spec/client.md §13.2).

import { Deque } from "../internal/deque.ts";
import { endedAtOnce } from "../connection/connection.ts";
import { microtask } from "../internal/microtask.ts";
import { startTimeout } from "../internal/timeout.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { CallQueue, PublishCall, PublishScope } from "./publish_call.ts";
import type { PublishWriter } from "./publish_writer.ts";

export interface QueueHost {
  /**
   * Gets the connection stream on which a shard's publishes are sent: to the shard's leader, or
   * else to a broker that forwards them. For a retry, it first completes the route.
   */
  bind(
    queue: PublishQueue,
    isRetry: boolean,
  ): Promise<{ writer: PublishWriter; viaOwner: boolean }>;
  /** Address of the shard's cached owner, if any. */
  ownerAddress(queue: PublishQueue): string | undefined;
  /** Counts a failure to open a publish stream as an attempt of the waiting calls. */
  bindFailed(queue: PublishQueue, error: unknown): void;
  /** Takes a call out of its queue while its stream is rerouted. Returns whether it did. */
  holdsBack(call: PublishCall): boolean;
}

type State =
  /** Calls are sent as fast as the writer takes them. */
  | "open"
  /**
   * The broker may be taking over, and could refuse one call and store the next. Unless it fences
   * them, only one call is in flight until one has a known outcome.
   */
  | "unproven"
  /** A call has failed. The queue waits for the answers in flight and the first call's delay. */
  | "stopped"
  /** Only the first call is in flight, until one has a known outcome. */
  | "probing";

export class PublishQueue implements CallQueue {
  readonly scope: PublishScope;
  /** `null` if the stream's shard count is unknown. */
  readonly shard: number | null;
  viaOwner = false;
  /** Never negative. All these frames went to one writer (C6). */
  inFlight = 0;
  overQuota: CallQueue["overQuota"] = null;
  readonly #host: QueueHost;
  #state: State = "open";
  /** The list holds a call at most once. If it is empty, so are `#last` and `#cursor` (C5). */
  #first: PublishCall | null = null;
  #last: PublishCall | null = null;
  /** The next call to send. All calls before it have been sent. */
  #cursor: PublishCall | null = null;
  /** How many calls in the list have `ack: "none"`; 0 if the list is empty (C5). */
  #unacked = 0;
  /** Calls with `ack: "none"`, which pass the list while it is being retried. */
  readonly #passing: Deque<PublishCall> = new Deque();
  /**
   * Gets a new writer only while `inFlight` is 0 (C6). Otherwise a call on the new stream could
   * overtake an earlier call on the old one.
   */
  #writer: PublishWriter | null = null;
  /** The broker of the previous writer, unless that one is still open and only forwards. */
  #formerBroker: string | null = null;
  /** Whether a retry is next, for which the route may have changed. */
  #isRetry = false;
  /** Whether the writer is new. It gets one call even if the route has changed meanwhile. */
  #isFresh = false;
  /** Whether the queue is sending, or waits for a writer. Meanwhile `advance` does nothing. */
  #isBusy = false;
  #stopTimer: (() => void) | null = null;

  /** Creates a shard's queue, which has no stream to send on yet. */
  constructor(host: QueueHost, scope: PublishScope, shard: number | null) {
    this.#host = host;
    this.scope = scope;
    this.shard = shard;
  }

  get isProbing(): boolean {
    return this.#state === "probing";
  }

  get calls(): PublishCall[] {
    return [...this.#passing, ...this.#listed()];
  }

  enqueue(call: PublishCall): void {
    const isNext = this.#cursor === null || call.work.ack === 0;
    if (call.work.ack === 0 && this.#isRetrying) this.#passing.push(call);
    else this.#link(call);
    if (isNext) this.advance();
  }

  remove(call: PublishCall): void {
    // The delay may be that call's. Many calls may end in one sweep, so decide afterwards.
    if (this.#cancelTimer()) microtask(this.advance);
    const { work } = call;
    const { previous, next } = work;
    if (previous === null && this.#first !== call) return;
    if (previous === null) this.#first = next;
    else previous.work.next = next;
    if (next === null) this.#last = previous;
    else next.work.previous = previous;
    if (this.#cursor === call) this.#cursor = next;
    if (work.ack === 0) this.#unacked--;
    work.previous = null;
    work.next = null;
    if (this.#first === null && (this.#cursor !== null || this.#unacked !== 0)) {
      throw new RangeError(`C5: the empty queue of ${this.scope.resource} still refers to a call`);
    }
  }

  takeUnsent(): PublishCall[] {
    const listed = this.#listed().filter(({ state }) => state !== "sent");
    for (const call of listed) this.remove(call);
    return [...this.#passing.takeAll(), ...listed];
  }

  stop(): void {
    this.#state = "stopped";
    if (this.#unacked === 0) return;
    for (const call of this.#listed()) {
      if (call.work.ack !== 0) continue;
      this.remove(call);
      this.#passing.push(call);
    }
  }

  distrust(): void {
    if (this.#state === "open") this.#state = "unproven";
  }

  proven(): void {
    if (this.#state !== "stopped") this.#state = "open";
  }

  writerEnded(writer: PublishWriter): void {
    if (this.#writer !== writer) return;
    this.#writer = null;
    this.#formerBroker = writer.broker;
  }

  readonly advance = (): void => {
    if (this.#isBusy) return;
    this.#cancelTimer();
    if (this.#isRetrying && this.inFlight === 0) this.#rewind();
    this.#isBusy = true;
    const unbound = this.#sendAll();
    this.#isBusy = false;
    if (unbound !== null && this.inFlight === 0 && this.#isDue(unbound)) void this.#bind();
  };

  get #isRetrying(): boolean {
    return this.#state === "stopped" || this.#state === "probing";
  }

  #listed(): PublishCall[] {
    const calls = [];
    for (let call = this.#first; call !== null; call = call.work.next) calls.push(call);
    return calls;
  }

  #link(call: PublishCall): void {
    if (call.work.previous !== null || this.#first === call) {
      throw new RangeError(`C5: ${call.operation} is queued already`);
    }
    call.work.previous = this.#last;
    if (this.#last === null) this.#first = call;
    else this.#last.work.next = call;
    this.#last = call;
    this.#cursor ??= call;
    if (call.work.ack === 0) this.#unacked++;
  }

  /** Moves the cursor back to the first call, once that may be sent again. */
  #rewind(): void {
    this.#cursor = this.#first;
    if (this.#first === null) this.#state = "unproven";
    else if (this.#state === "stopped" && this.#isDue(this.#first)) {
      this.#state = "probing";
      this.#isRetry = true;
      this.#writer = null;
    }
  }

  /** Whether the delay after a call's last failure is over. If not, sets the timer for it. */
  #isDue(call: PublishCall): boolean {
    const { retryAtMs } = call.work;
    if (retryAtMs === 0) return true;
    const delayMs = retryAtMs - monotonicMs();
    if (delayMs <= 0) return true;
    this.#stopTimer ??= startTimeout(() => {
      this.#stopTimer = null;
      call.work.retryAtMs = 0;
      this.advance();
    }, delayMs);
    return false;
  }

  #cancelTimer(): boolean {
    if (this.#stopTimer === null) return false;
    this.#stopTimer();
    this.#stopTimer = null;
    return true;
  }

  /** Sends what may be sent now. Returns the next call if it needs another writer. */
  #sendAll(): PublishCall | null {
    for (let call = this.#next(); call !== null; call = this.#next()) {
      const writer = this.#writer;
      if (writer === null || !this.#fits(writer)) return call;
      if (!writer.hasRoomFor(call, this)) break;
      this.#isFresh = false;
      if (call === this.#cursor) this.#cursor = call.work.next;
      else this.#passing.shift();
      if (!this.#host.holdsBack(call)) writer.send(call);
    }
    return null;
  }

  #next(): PublishCall | null {
    if (this.#passing.size > 0) {
      while (this.#passing.peek()?.isDone) this.#passing.shift();
      if (this.#passing.size > 0) return this.#passing.peek()!;
    }
    if (this.#state === "stopped") return null;
    if (this.#state === "open" || this.inFlight === 0) return this.#cursor;
    if (this.#state === "probing") return null;
    // A call without an ack waits for no answer, so neither do those that must precede it.
    return this.#writer?.fences || this.#unacked > 0 ? this.#cursor : null;
  }

  #fits(writer: PublishWriter): boolean {
    if (!writer.usable) return false;
    if (this.#isFresh) return true;
    const owner = this.#host.ownerAddress(this);
    return this.viaOwner ? owner === writer.broker : owner === undefined || owner === writer.broker;
  }

  async #bind(): Promise<void> {
    const isRetry = this.#isRetry;
    this.#isRetry = false;
    this.#isBusy = true;
    this.#writer = null;
    try {
      const { writer, viaOwner } = await this.#host.bind(this, isRetry);
      if (!writer.usable) throw endedAtOnce("publish", writer.broker);
      this.#writer = writer;
      this.#isFresh = true;
      this.viaOwner = viaOwner;
      if (this.#formerBroker !== null && this.#formerBroker !== writer.broker) this.distrust();
      this.#formerBroker = viaOwner ? writer.broker : null;
      writer.queues.add(this);
    } catch (error) {
      this.distrust();
      this.#host.bindFailed(this, error);
    }
    if (this.inFlight !== 0) {
      throw new RangeError(`C6: ${this.scope.resource} changed its writer with frames in flight`);
    }
    this.#isBusy = false;
    this.advance();
  }
}
