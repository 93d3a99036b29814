// The buffer between the network and the application: batches as they came, counted in events and
// bytes. Its user decides what happens when it is full.

import { Deque } from "../internal/deque.ts";
import { eventBytes, ReceivedEvent } from "./event.ts";
import type { EventOrigin, QueuedBatch } from "./event.ts";

export class EventQueue {
  readonly #origin: EventOrigin;
  readonly #maxEvents: number;
  readonly #maxBytes: number;
  readonly #batches: Deque<QueuedBatch> = new Deque();
  #current: QueuedBatch | null = null;
  #events = 0;
  #bytes = 0;

  constructor(origin: EventOrigin, maxEvents: number, maxBytes: number) {
    this.#origin = origin;
    this.#maxEvents = maxEvents;
    this.#maxBytes = maxBytes;
  }

  get size(): number {
    return this.#events;
  }

  /** Bytes of the buffered payloads, keys and headers. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the queue has reached its event or byte limit. */
  get full(): boolean {
    return this.#events >= this.#maxEvents || this.#bytes >= this.#maxBytes;
  }

  /** Whether the queue has drained enough to resume reading. */
  get hasCapacity(): boolean {
    return this.#events * 2 <= this.#maxEvents && this.#bytes * 2 <= this.#maxBytes;
  }

  /** Adds a batch; returns its payload bytes. */
  push(batch: QueuedBatch): number {
    const { run, next, at } = batch;
    const events = run.count - next;
    const bytes = run.records.length - at - events * run.prefixBytes;
    this.#events += events;
    this.#bytes += bytes;
    if (run.eventBlocks !== undefined) {
      for (const block of run.eventBlocks.slice(next)) this.#bytes += block.length;
    }
    if (this.#current === null) this.#current = batch;
    else this.#batches.push(batch);
    return bytes;
  }

  take(): ReceivedEvent | undefined {
    const batch = this.#current;
    if (batch === null) return undefined;
    const { run, at } = batch;
    const event = new ReceivedEvent(this.#origin, batch, batch.next++, at);
    const bytes = eventBytes(run, at);
    batch.at = at + run.prefixBytes + bytes;
    this.#events--;
    this.#bytes -= bytes + (run.eventBlocks?.[batch.next - 1]?.length ?? 0);
    if (batch.next === run.count) this.#current = this.#batches.shift() ?? null;
    return event;
  }

  /** Offset of the next event; `null` without one. */
  get headOffset(): bigint | null {
    const batch = this.#current;
    if (batch === null || batch.base === null) return null;
    return batch.base + BigInt(batch.next);
  }

  clear(): void {
    this.#batches.takeAll();
    this.#current = null;
    this.#events = 0;
    this.#bytes = 0;
  }
}
