// One worker's budget for all that waits to be sent to clients: answers, replayed history and the
// queues of subscribers (spec/operations.md §3.15). When it is used up, large reads wait in order
// of arrival and stalled readers give memory back. Readers that read always keep a part of it.

import { Ring } from "../core/mod.ts";

/** A smaller read never waits, and a smaller buffer is not counted. */
export const LARGE_BYTES: number = 64 * 1024;
/** A reader that has taken nothing for this long is stalled. */
export const STALLED_MS = 1000;
/**
 * The limit for a reader that has resumed after a stall. Otherwise, readers that share a slow link
 * would let ever more readers in.
 */
const SLOW_STALLED_MS = 10_000;
/** A client that leaves answers unread for this long may be disconnected. */
const ABANDONED_MS = 10_000;
/** The interval between searches for stalled readers, while the budget is used up. */
const REVIEW_MS = 100;
/** The part of the budget that reads keep, however much queues and stalled readers hold. */
const READING_SHARE = 1 / 4;
/** The multiple of the budget from which stalled readers may lose events or their connection. */
const LOSS_FACTOR = 4;

/** A subscription whose queue can give way. */
export interface QueueOwner {
  /** Whether its client has taken nothing for `STALLED_MS`. */
  isStalled(nowMs: number): boolean;
  /** Whether its queue is longer than a replay's. */
  readonly isLagging: boolean;
  /** Frees the queued records that can be read from the log again. */
  rewind(): void;
  /** Makes the queue count as full until its client reads again. */
  freeze(): void;
}

/** The memory of one stream's unsent bytes, or of one read in flight. */
export interface Hold {
  bytes: number;
  /** When it was taken, or its reader last made progress. */
  movedMs: number;
  isStalled: boolean;
  hasResumed: boolean;
  /** Closes the reader's connection. Absent for a reader that may pause as long as it likes. */
  readonly disconnect: (() => void) | undefined;
}

export function emptyHold(disconnect?: () => void): Hold {
  return { bytes: 0, movedMs: 0, isStalled: false, hasResumed: false, disconnect };
}

export class SendMemory {
  /** Set by the memory pool. */
  budgetBytes = Infinity;
  /** How often each measure was taken for lack of memory. */
  readonly measures = { wait: 0, rewind: 0, disconnect: 0 };
  readonly queues: Set<QueueOwner> = new Set();
  readonly #holds = new Set<Hold>();
  readonly #waiting = new Ring<() => void>();
  #queuedBytes = 0;
  #heldBytes = 0;
  /** The part of `#heldBytes` whose readers are stalled. */
  #stalledBytes = 0;
  /** The part of `#heldBytes` that is only an upper bound for reads in flight. */
  #reservedBytes = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  /** No reader loses events or its connection unless `isExhausted` holds for the process. */
  constructor(readonly isExhausted: () => boolean = () => false) {}

  get usedBytes(): number {
    return this.#queuedBytes + this.#heldBytes;
  }

  /** Whether replays should read small pages, and not ahead. */
  get isScarce(): boolean {
    return this.usedBytes - this.#reservedBytes >= this.budgetBytes / 2;
  }

  /** Whether a large read must wait. Its size plays no part, so a read of any size gets a turn. */
  get mustWait(): boolean {
    return this.#waiting.length > 0 || this.#isFull;
  }

  /** Counts a batch that has entered its first queue; negative when it has left its last. */
  chargeQueued(bytes: number): void {
    this.#queuedBytes += bytes;
    this.#changed();
  }

  /** Sets the size of `hold`; 0 releases it. */
  resize(hold: Hold, bytes: number): void {
    const change = (bytes < LARGE_BYTES ? 0 : bytes) - hold.bytes;
    if (change === 0) return;
    this.#grow(hold, change);
    this.#changed();
  }

  /** Notes that the reader of `hold` has taken bytes. */
  moved(hold: Hold): void {
    if (hold.bytes === 0) return;
    if (hold.isStalled) this.#stalledBytes -= hold.bytes;
    hold.hasResumed ||= hold.isStalled;
    hold.isStalled = false;
    hold.movedMs = performance.now();
  }

  /**
   * Calls `read` in its turn, which is at once unless `mustWait`, and reserves `bytes` until it
   * settles. By then, `read` must have charged what it still holds.
   */
  async run(bytes: number, read: () => Promise<void>): Promise<void> {
    const hold = emptyHold();
    if (this.mustWait) await this.#turn(hold, bytes);
    else this.resize(hold, bytes);
    this.#reservedBytes += hold.bytes;
    try {
      await read();
    } finally {
      this.#reservedBytes -= hold.bytes;
      this.resize(hold, 0);
    }
  }

  /** Stops the timer, and lets the waiting reads run. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#changed();
  }

  get #isUsedUp(): boolean {
    return this.usedBytes >= this.budgetBytes && !this.#isClosed;
  }

  get #isFull(): boolean {
    return this.#isUsedUp &&
      this.#heldBytes - this.#stalledBytes >= READING_SHARE * this.budgetBytes;
  }

  #turn(hold: Hold, bytes: number): Promise<void> {
    this.measures.wait++;
    return new Promise((resolve) => {
      this.#waiting.push(() => {
        this.#grow(hold, bytes);
        resolve();
      });
      this.#changed();
    });
  }

  #grow(hold: Hold, bytes: number): void {
    if (hold.bytes === 0) {
      hold.movedMs = performance.now();
      hold.isStalled = false;
      hold.hasResumed = false;
      this.#holds.add(hold);
    }
    hold.bytes += bytes;
    this.#heldBytes += bytes;
    if (hold.isStalled) this.#stalledBytes += bytes;
    if (hold.bytes === 0) this.#holds.delete(hold);
  }

  #changed(): void {
    while (this.#waiting.length > 0 && !this.#isFull) this.#waiting.shift()?.();
    if (this.#isUsedUp) this.#timer ??= setTimeout(this.#review, REVIEW_MS);
  }

  readonly #review = (): void => {
    const nowMs = performance.now();
    for (const hold of this.#holds) {
      const limitMs = hold.hasResumed ? SLOW_STALLED_MS : STALLED_MS;
      if (hold.isStalled || nowMs - hold.movedMs < limitMs) continue;
      hold.isStalled = true;
      this.#stalledBytes += hold.bytes;
    }
    this.#shortenQueues(nowMs);
    if (this.isExhausted()) this.#disconnectAbandoned(nowMs);
    this.#timer = undefined;
    this.#changed();
  };

  /** Takes the measures that lose nothing first. */
  #shortenQueues(nowMs: number): void {
    const stalled = this.queues.values().filter((queue) => queue.isStalled(nowMs)).toArray();
    for (const queue of stalled) queue.rewind();
    for (const queue of this.queues) {
      if (this.#queuedBytes < this.budgetBytes) return;
      if (queue.isLagging) queue.rewind();
    }
    if (this.#queuedBytes < LOSS_FACTOR * this.budgetBytes || !this.isExhausted()) return;
    for (const queue of stalled) queue.freeze();
  }

  #disconnectAbandoned(nowMs: number): void {
    const unread = [...this.#holds].filter((hold) => hold.isStalled && hold.disconnect);
    let unreadBytes = unread.reduce((sum, { bytes }) => sum + bytes, 0);
    for (const hold of unread) {
      if (unreadBytes - hold.bytes < LOSS_FACTOR * this.budgetBytes) continue;
      if (nowMs - hold.movedMs < ABANDONED_MS) continue;
      unreadBytes -= hold.bytes;
      this.measures.disconnect++;
      hold.disconnect?.();
    }
  }
}
