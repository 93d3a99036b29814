// Defers work to the end of the current event loop turn: responses first, then deliveries. One turn
// handles all frames of one read. An append marks the shard's subscribers here, so they are served
// together without a timer.

import type { Outbox } from "./outbox.ts";

/** An event stream with events to send; `deliver` starts its write. */
export interface Deliverer {
  deliver(): void;
}

/** Work deferred to the end of the current event-loop turn. */
export class TurnQueue {
  #outboxes: Outbox[] = [];
  #deliverers: Deliverer[] = [];
  #pump = false;
  #scheduled = false;
  readonly #runPump: () => void;

  constructor(pump: () => void) {
    this.#runPump = pump;
  }

  /** Flushes `outbox` at the end of the event-loop turn. */
  flushLater(outbox: Outbox): void {
    this.#outboxes.push(outbox);
    this.#schedule();
  }

  /** Lets `deliverer` write at the end of the event-loop turn. */
  deliverLater(deliverer: Deliverer): void {
    this.#deliverers.push(deliverer);
    this.#schedule();
  }

  /** Runs the publish pipeline at the end of the event-loop turn, to use freed capacity. */
  pumpLater(): void {
    this.#pump = true;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    queueMicrotask(this.#run);
  }

  readonly #run = (): void => {
    this.#scheduled = false;
    if (this.#pump) {
      this.#pump = false;
      this.#runPump();
    }
    const outboxes = this.#outboxes;
    if (outboxes.length > 0) {
      this.#outboxes = [];
      for (const outbox of outboxes) outbox.flush();
    }
    const deliverers = this.#deliverers;
    if (deliverers.length > 0) {
      this.#deliverers = [];
      for (const deliverer of deliverers) deliverer.deliver();
    }
  };
}
