// Chooses which ready subqueue of an ordered group delivers next (spec/semantics.md §8.13). Serving
// the oldest record first reads the log from front to back, whereas plain round-robin lets subjects
// drift apart until each record needs a disk read of its own. But by age alone, subjects that are
// slow or failing would always go first. So the subqueues also wait in a line, whose front gets the
// first claim of each poll, and a returned record is served only from that line.

import { popLowest, push } from "./min_heap.ts";

interface Turn<Subqueue> {
  readonly subqueue: Subqueue;
  /** The subqueue's next record when it became ready; `null` if that record was returned. */
  readonly offset: number | null;
  previous: Turn<Subqueue> | null;
  next: Turn<Subqueue> | null;
}

/** The ready subqueues of an ordered group. The caller adds each at most once until it is taken. */
export class SubjectTurns<Subqueue> {
  /** The ends of the line, which has every turn, in the order in which they were added. */
  #front: Turn<Subqueue> | null = null;
  #back: Turn<Subqueue> | null = null;
  /** The turns that have an offset. */
  readonly #byOffset = new Map<number, Turn<Subqueue>>();
  /** A min-heap of the keys of `#byOffset`. A former key stays until it reaches the top. */
  readonly #offsets: number[] = [];
  #isFirstOfPoll = true;

  get isEmpty(): boolean {
    return this.#front === null;
  }

  /** Adds a subqueue whose next record is at `offset`, or was returned if that is `null`. */
  add(subqueue: Subqueue, offset: number | null): void {
    const turn = { subqueue, offset, previous: this.#back, next: null };
    if (this.#back === null) this.#front = turn;
    else this.#back.next = turn;
    this.#back = turn;
    if (offset === null) return;
    this.#byOffset.set(offset, turn);
    push(this.#offsets, offset);
  }

  /** Gives the next turn to the subqueue that has waited longest. */
  beginPoll(): void {
    this.#isFirstOfPoll = true;
  }

  /** Removes and returns the subqueue whose turn it is. */
  take(): Subqueue | undefined {
    const front = this.#front;
    if (front === null) return undefined;
    const oldest = this.#oldest();
    const turn = this.#isFirstOfPoll || front.offset === null ? front : oldest ?? front;
    this.#isFirstOfPoll = false;
    if (turn.offset !== null) this.#byOffset.delete(turn.offset);
    if (turn.previous === null) this.#front = turn.next;
    else turn.previous.next = turn.next;
    if (turn.next === null) this.#back = turn.previous;
    else turn.next.previous = turn.previous;
    return turn.subqueue;
  }

  /** The turn with the lowest offset. Drops the former keys from the top of the heap. */
  #oldest(): Turn<Subqueue> | undefined {
    for (const offsets = this.#offsets; offsets.length > 0; popLowest(offsets)) {
      const turn = this.#byOffset.get(offsets[0]!);
      if (turn !== undefined) return turn;
    }
    return undefined;
  }
}
