// Simulated time: a binary heap of events, ordered by time and then by order of scheduling.

interface Event {
  readonly at: number;
  readonly order: number;
  readonly run: () => void | Promise<void>;
}

export class EventQueue {
  /** Time of the latest event, in milliseconds. */
  now = 0;
  /** Number of events run. */
  count = 0;
  readonly #heap: Event[] = [];
  #planned = 0;

  /** Schedules `run` for `delayMs` from now. */
  after(delayMs: number, run: () => void | Promise<void>): void {
    const event = { at: this.now + delayMs, order: this.#planned++, run };
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!precedes(event, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = event;
  }

  /** Runs all events up to `untilMs`. */
  async runUntil(untilMs: number): Promise<void> {
    while (this.#heap.length > 0 && this.#heap[0]!.at <= untilMs) {
      const event = this.#next();
      this.now = event.at;
      this.count++;
      const wait = event.run();
      if (wait !== undefined) await wait;
    }
    this.now = untilMs;
  }

  #next(): Event {
    const heap = this.#heap;
    const first = heap[0]!;
    const last = heap.pop()!;
    let at = 0;
    while (heap.length > 0) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && precedes(heap[child + 1]!, heap[child]!)) child++;
      if (!precedes(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    if (heap.length > 0) heap[at] = last;
    return first;
  }
}

function precedes(a: Event, b: Event): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
