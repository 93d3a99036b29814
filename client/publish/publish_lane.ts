// A lane is the ordered queue of this client's publishes to one shard, and a writer is the stream
// that sends them. To preserve order, a lane uses one writer at a time, and changes it only when it
// has no unacknowledged publishes (spec/client.md §13.2).

import { Deque } from "../internal/deque.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { endedAtOnce } from "../connection/connection.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { CallLane, PublishCall, PublishScope } from "./publish_call.ts";
import type { PublishWriter } from "./publish_writer.ts";

export interface LaneHost {
  /**
   * Gets the connection stream on which a shard's queued publishes are sent: to the shard's leader,
   * or else to a broker that forwards them.
   */
  bind(lane: PublishLane): Promise<{ writer: PublishWriter; viaOwner: boolean }>;
  /** Address of the shard's cached owner, if any. */
  ownerAddress(lane: PublishLane): string | undefined;
  /** Handles a failure to open a publish stream; returns the calls to retry, and the delay. */
  bindFailed(
    lane: PublishLane,
    calls: readonly PublishCall[],
    error: unknown,
  ): { retried: PublishCall[]; delayMs: number };
}

export class PublishLane implements CallLane {
  readonly scope: PublishScope;
  /** `null` if the stream's shard count is unknown. */
  readonly shard: number | null;
  /** Index of the publish stream to use when publishes go round robin. */
  readonly turn: number;
  /** Whether these publishes go straight to the shard's cached leader, with no forwarding. */
  viaOwner = false;
  /** Number of calls handed to the publish stream that it has not settled yet. */
  outstanding = 0;
  overQuota: CallLane["overQuota"] = null;
  recovery: CallLane["recovery"] = null;
  isUnproven = false;
  readonly #host: LaneHost;
  readonly #queue: Deque<PublishCall> = new Deque();
  #writer: PublishWriter | null = null;
  /** The broker of the previous writer, unless that one is still open and only forwards. */
  #formerBroker: string | null = null;
  /** The sequence number of the latest call with `ack: "none"`. */
  #lastUnacked = -1;
  #binding = false;
  #draining = false;
  #stopRetry: (() => void) | undefined;
  #closedWith: FelixError | null = null;

  /** Creates a shard's publish queue (lane), which has no stream to send on yet. */
  constructor(host: LaneHost, scope: PublishScope, shard: number | null, turn: number) {
    this.#host = host;
    this.scope = scope;
    this.shard = shard;
    this.turn = turn;
  }

  /** Sends a call, or queues it until there is a publish stream to send it on. */
  enqueue(call: PublishCall): void {
    if (this.recovery?.holds(call)) return;
    if (call.work.ack === 0) this.#lastUnacked = Math.max(this.#lastUnacked, call.work.sequence);
    const writer = this.#writer;
    const isNext = this.#queue.size === 0 && !this.#awaitsProof(call);
    if (writer !== null && isNext && this.#fits(writer)) {
      this.outstanding++;
      writer.send(call);
      return;
    }
    this.#queue.push(call);
    this.#advance();
  }

  /** Puts calls that their stream never sent back at the front of the queue, in order. */
  requeue(calls: readonly PublishCall[]): void {
    const later = this.#queue.takeAll();
    for (const call of [...calls, ...later]) this.#queue.push(call);
    this.outstanding -= calls.length;
    // If this queue is closed, fail the requeued calls: when the client closes, its publish streams
    // hand their unsent calls back to this queue.
    if (this.#closedWith !== null) this.#failQueued(this.#closedWith);
    else this.#advance();
  }

  /** Called when the stream that sends this queue's publishes has settled one or handed it back. */
  released(): void {
    this.outstanding--;
    if (this.#queue.size > 0 && this.outstanding === 0 && !this.#draining) this.#advance();
  }

  /** Called when the stream (writer) that sends this queue's publishes has ended. */
  writerEnded(writer: PublishWriter): void {
    if (this.#writer !== writer) return;
    this.#writer = null;
    this.#formerBroker = writer.broker;
  }

  /** Calls that wait for a publish stream, or for the end of an outage. */
  get waiting(): Iterable<PublishCall> {
    return this.recovery === null ? this.#queue : [...this.#queue, ...this.recovery.held];
  }

  /** Fails the waiting calls and stops requesting publish streams. */
  close(error: FelixError): void {
    this.#closedWith = error;
    this.#stopRetry?.();
    for (const call of this.recovery?.held ?? []) call.fail(error);
    this.#failQueued(error);
  }

  #failQueued(error: FelixError): void {
    for (const call of this.#queue.takeAll()) call.fail(error);
  }

  /** A call without an ack waits for no answer, so neither do those that must precede it. */
  #awaitsProof(call: PublishCall): boolean {
    return this.isUnproven && this.recovery === null && this.outstanding > 0 &&
      call.work.sequence > this.#lastUnacked;
  }

  #fits(writer: PublishWriter): boolean {
    if (!writer.usable) return false;
    const owner = this.#host.ownerAddress(this);
    return this.viaOwner ? owner === writer.broker : owner === undefined || owner === writer.broker;
  }

  #advance(): void {
    if (this.#binding || this.#queue.size === 0 || this.#closedWith !== null) return;
    const writer = this.#writer;
    if (writer !== null && this.#fits(writer)) return this.#drainTo(writer);
    if (writer !== null && this.outstanding > 0) return;
    this.#writer = null;
    this.#binding = true;
    void this.#bind();
  }

  async #bind(): Promise<void> {
    try {
      const { writer, viaOwner } = await this.#host.bind(this);
      if (!writer.usable) throw endedAtOnce("publish", writer.broker);
      this.#binding = false;
      if (this.#closedWith !== null) return;
      this.#writer = writer;
      this.viaOwner = viaOwner;
      this.isUnproven ||= this.#formerBroker !== null && this.#formerBroker !== writer.broker;
      this.#formerBroker = viaOwner ? writer.broker : null;
      writer.lanes.add(this);
      this.#drainTo(writer);
    } catch (error) {
      this.isUnproven = true;
      const waiting = this.#queue.takeAll().filter((call) => call.state !== "done");
      const { retried, delayMs } = this.#host.bindFailed(this, waiting, error);
      for (const call of retried) this.#queue.push(call);
      if (this.#closedWith !== null) this.#failQueued(this.#closedWith);
      if (this.#closedWith !== null || retried.length === 0) this.#binding = false;
      else this.#stopRetry = startTimeout(() => this.#bindAgain(), delayMs);
    }
  }

  #bindAgain(): void {
    this.#binding = false;
    this.#advance();
  }

  #drainTo(writer: PublishWriter): void {
    this.#draining = true;
    while (this.#queue.size > 0 && !this.#awaitsProof(this.#queue.peek()!)) {
      const call = this.#queue.shift()!;
      if (call.state === "done" || this.recovery?.holds(call)) continue;
      this.outstanding++;
      writer.send(call);
    }
    this.#draining = false;
  }
}
