// One worker's budget for all that waits to be sent to clients: answers, replayed history and the
// queues of subscribers (spec/operations.md §3.15). When it is used up and the process has no room,
// large reads wait and stalled readers give memory back. Small reads have a share of their own.
// Every read takes memory first (a history turn is memory), then a scan slot, then a file handle.

/** A smaller read never waits, and a smaller buffer is not counted. */
export const LARGE_BYTES: number = 64 * 1024;
/** The largest small read. A connection that holds this much from small reads starts no other. */
export const SMALL_BYTES: number = 512 * 1024;
/** A reader that has taken nothing for this long is stalled. */
export const STALLED_MS = 1000;
/**
 * The limit for a reader that has resumed after a stall. Otherwise, readers that share a slow link
 * would let ever more readers in.
 */
const SLOW_STALLED_MS = 10_000;
/** A client that leaves answers unread for this long may be disconnected. */
const ABANDONED_MS = 10_000;
/** The interval between searches for stalled readers, and between measurements of the room. */
const REVIEW_MS = 100;
/** The part of the budget that large reads keep, however much the others hold. */
const READING_SHARE = 1 / 4;
/** The part of the budget that small reads in flight keep, however much the others hold. */
const SMALL_SHARE = 1 / 4;
/** How many later reads may start before the oldest waiting read does. */
const MAX_PASSES = 8;
/** The multiple of the budget from which readers may lose events, a read or their connection. */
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

/** The measured memory of the process. */
export interface ProcessMemory {
  /**
   * What further reads may take; 0 or less if there is no room. A wait that can end in a refusal
   * begins later than others, so with `canRefuse` the room lasts until near exhaustion.
   */
  roomBytes(canRefuse: boolean): number;
  /** No reader loses events or its connection unless this holds. */
  isExhausted(): boolean;
}

/** What one connection, of any protocol, holds. Only `SendMemory` changes it. */
export class SendAccount {
  bytes = 0;
  /** The part of `bytes` that small reads have taken. */
  smallBytes = 0;
  /** Its waiting reads that may start as small reads, oldest first. */
  readonly smallReads: Set<WaitingRead> = new Set();

  /** It starts no small read while it holds `maxSmallBytes` from earlier ones. */
  constructor(readonly maxSmallBytes: number = SMALL_BYTES) {}
}

/** The memory of one stream's unsent bytes, or of one read in flight. */
export interface Hold {
  account: SendAccount;
  bytes: number;
  /** Whether `bytes` is only an upper bound for a read in flight. */
  isReservation: boolean;
  /** Whether the bytes are from a read that started in the share of small reads. */
  isSmall: boolean;
  /** When it was taken, or its reader last made progress. */
  movedMs: number;
  isStalled: boolean;
  hasResumed: boolean;
  /** Closes the reader's connection. Absent for a reader that may pause as long as it likes. */
  readonly disconnect: (() => void) | undefined;
}

/** A read that needs memory. Before it settles, it must charge what it keeps to its hold. */
export interface Read {
  /** An upper bound of its size. */
  readonly bytes: number;
  /** Reads, whatever the size turns out to be. */
  read(): Promise<void>;
  /**
   * For a read of unknown size: reads if `SMALL_BYTES` are enough. Otherwise it keeps nothing and
   * resolves to `false`, and `read` is called later.
   */
  readIfSmall?: (() => Promise<boolean>) | undefined;
  /** For a read that can be refused: cancels it, unless it has started. */
  readonly signal?: AbortSignal | undefined;
}

interface WaitingRead {
  readonly reservation: Hold;
  readonly bytes: number;
  readonly canRefuse: boolean;
  readonly start: () => void;
}

export function emptyHold(account: SendAccount, disconnect?: () => void): Hold {
  return {
    account,
    bytes: 0,
    isReservation: false,
    isSmall: false,
    movedMs: 0,
    isStalled: false,
    hasResumed: false,
    disconnect,
  };
}

const UNMEASURED: ProcessMemory = { roomBytes: () => 0, isExhausted: () => false };

export class SendMemory {
  /** Set by the memory pool. */
  budgetBytes = Infinity;
  /** How often each measure was taken for lack of memory. */
  readonly measures = { wait: 0, rewind: 0, disconnect: 0 };
  readonly queues: Set<QueueOwner> = new Set();
  readonly #process: ProcessMemory;
  /** A page has a record of any size, and a few slow backups must not stop a fast one. */
  readonly #backups = new SendAccount(64 * SMALL_BYTES);
  readonly #holds = new Set<Hold>();
  /** Oldest first. */
  readonly #waiting = new Set<WaitingRead>();
  /** The connections with a small read that waits only for the share, in the order of turns. */
  readonly #smallTurns = new Set<SendAccount>();
  /** How many reads have started ahead of the oldest waiting read. */
  #passes = 0;
  #isNewestNext = false;
  #queuedBytes = 0;
  #heldBytes = 0;
  /** The part of `#heldBytes` that is only an upper bound for reads in flight. */
  #reservedBytes = 0;
  /** The part of `#heldBytes` that is neither small nor stalled. */
  #readingBytes = 0;
  /** The part of `#reservedBytes` that is small and not stalled. */
  #smallBytes = 0;
  /** The room that was measured at `#measuredMs`, less all that was admitted since. */
  #roomBytes = 0;
  #measuredMs = -Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(process: ProcessMemory = UNMEASURED) {
    this.#process = process;
  }

  get usedBytes(): number {
    return this.#queuedBytes + this.#heldBytes;
  }

  /** Whether replays should read small pages, and not ahead. */
  get isScarce(): boolean {
    return this.usedBytes - this.#reservedBytes >= this.budgetBytes / 2;
  }

  /** Whether a read of `LARGE_BYTES` or more must go through `run`. */
  get isUsedUp(): boolean {
    return this.usedBytes >= this.budgetBytes && !this.#isClosed;
  }

  /** Whether a large read would have to wait for its turn. */
  get mustWait(): boolean {
    return this.#waiting.size > 0 || !this.#mayAdmit();
  }

  /** Whether large reads that can be refused must not start. */
  get isNearExhaustion(): boolean {
    const unsentBytes = this.usedBytes - this.#reservedBytes;
    return unsentBytes >= LOSS_FACTOR * this.budgetBytes && this.#process.roomBytes(true) <= 0;
  }

  /** Counts a batch that has entered its first queue; negative when it has left its last. */
  chargeQueued(bytes: number): void {
    this.#queuedBytes += bytes;
    this.#changed();
  }

  /** Sets the size of `hold`; 0 releases it. */
  resize(hold: Hold, bytes: number): void {
    const countedBytes = bytes < LARGE_BYTES ? 0 : bytes;
    if (countedBytes === hold.bytes) return;
    this.#setBytes(hold, countedBytes);
    this.#changed();
  }

  /** Moves `hold` to the account of all backups, so that a crowd of them counts as one reader. */
  joinBackups(hold: Hold): void {
    const { bytes } = hold;
    this.resize(hold, 0);
    hold.account = this.#backups;
    this.resize(hold, bytes);
  }

  /** Notes that the reader of `hold` has taken bytes. */
  moved(hold: Hold): void {
    if (hold.bytes === 0) return;
    hold.movedMs = performance.now();
    if (!hold.isStalled) return;
    hold.hasResumed = true;
    this.#mark(hold, "isStalled", false);
  }

  /**
   * Starts a read in its turn, which may be at once, and reserves its size until it settles.
   * `hold` is that of the stream which will send the result. A cancelled read resolves too.
   */
  async run(hold: Hold, { bytes, read, readIfSmall, signal }: Read): Promise<void> {
    if (signal?.aborted) return;
    const reservation = emptyHold(hold.account);
    reservation.isReservation = true;
    const turn = this.#reserve(reservation, bytes, bytes <= SMALL_BYTES || !!readIfSmall, signal);
    if (turn !== null && !await turn) return;
    let isDone = true;
    try {
      if (reservation.isSmall && readIfSmall) isDone = await readIfSmall();
      else await read();
    } finally {
      if (isDone && hold.bytes > 0) this.#mark(hold, "isSmall", reservation.isSmall);
      this.#setBytes(reservation, 0);
      this.#changed();
    }
    if (!isDone) await this.run(hold, { bytes: Math.max(bytes, SMALL_BYTES + 1), read, signal });
  }

  /** Stops the timer, and lets the waiting reads run. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#changed();
  }

  /** Returns a promise of whether the read may start, or `null` if it may start at once. */
  #reserve(
    reservation: Hold,
    bytes: number,
    mayBeSmall: boolean,
    signal: AbortSignal | undefined,
  ): Promise<boolean> | null {
    if (this.#waiting.size === 0 && this.#mayAdmit()) {
      this.#admit(reservation, bytes);
      this.#changed();
      return null;
    }
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancel = (): void => {
      this.#waiting.delete(waiting);
      reservation.account.smallReads.delete(waiting);
      this.#updateSmallTurn(reservation.account);
      resolve(false);
    };
    const start = (): void => {
      signal?.removeEventListener("abort", cancel);
      resolve(true);
    };
    const waiting = { reservation, bytes, canRefuse: signal !== undefined, start };
    signal?.addEventListener("abort", cancel);
    this.#waiting.add(waiting);
    if (mayBeSmall) reservation.account.smallReads.add(waiting);
    this.#updateSmallTurn(reservation.account);
    this.#changed();
    if (this.#waiting.has(waiting)) this.measures.wait++;
    return promise;
  }

  /** Whether a large read may start. Its size plays no part, so a read of any size gets a turn. */
  #mayAdmit(): boolean {
    if (!this.isUsedUp || this.#readingBytes < READING_SHARE * this.budgetBytes) return true;
    const nowMs = performance.now();
    if (nowMs - this.#measuredMs >= REVIEW_MS) this.#measureRoom(nowMs);
    return this.#roomBytes > 0;
  }

  #measureRoom(nowMs: number): void {
    this.#measuredMs = nowMs;
    const canRefuse = this.#waiting.values().some((waiting) => waiting.canRefuse);
    // The reads in flight may not have allocated their memory yet.
    this.#roomBytes = this.#process.roomBytes(canRefuse) - this.#reservedBytes;
  }

  #admit(reservation: Hold, bytes: number): void {
    this.#roomBytes -= bytes;
    this.#setBytes(reservation, bytes);
  }

  /** Starts the waiting reads that may start now. */
  #changed(): void {
    while (this.#waiting.size > 0 && this.#mayAdmit()) this.#start(this.#nextLarge(), false);
    while (this.#smallTurns.size > 0 && this.#smallBytes < SMALL_SHARE * this.budgetBytes) {
      const account = firstOf(this.#smallTurns);
      this.#smallTurns.delete(account);
      this.#start(firstOf(account.smallReads), true);
    }
    if (this.isUsedUp) this.#timer ??= setTimeout(this.#review, REVIEW_MS);
  }

  #start(waiting: WaitingRead, isSmall: boolean): void {
    const { reservation, bytes } = waiting;
    this.#waiting.delete(waiting);
    reservation.account.smallReads.delete(waiting);
    reservation.isSmall = isSmall;
    this.#admit(reservation, isSmall ? Math.min(bytes, SMALL_BYTES) : bytes);
    waiting.start();
  }

  /**
   * Chooses among the reads of the connections that hold the least. The oldest and the newest take
   * turns, so that a later read need not outwait a crowd that will stall.
   */
  #nextLarge(): WaitingRead {
    const oldest = firstOf(this.#waiting);
    let next = oldest;
    if (this.#passes < MAX_PASSES) {
      for (const waiting of this.#waiting) {
        const difference = rankOf(waiting) - rankOf(next);
        if (difference < 0 || (difference === 0 && this.#isNewestNext)) next = waiting;
      }
      this.#isNewestNext = !this.#isNewestNext;
    }
    this.#passes = next === oldest ? 0 : this.#passes + 1;
    return next;
  }

  #updateSmallTurn(account: SendAccount): void {
    const isReady = account.smallReads.size > 0 && account.smallBytes < account.maxSmallBytes;
    if (isReady) this.#smallTurns.add(account);
    else this.#smallTurns.delete(account);
  }

  #setBytes(hold: Hold, bytes: number): void {
    if (hold.bytes === 0) {
      hold.movedMs = performance.now();
      this.#holds.add(hold);
    }
    this.#count(hold, bytes - hold.bytes);
    hold.bytes = bytes;
    this.#updateSmallTurn(hold.account);
    if (bytes > 0) return;
    this.#holds.delete(hold);
    hold.isSmall = false;
    hold.isStalled = false;
    hold.hasResumed = false;
  }

  #mark(hold: Hold, flag: "isSmall" | "isStalled", value: boolean): void {
    this.#count(hold, -hold.bytes);
    hold[flag] = value;
    this.#count(hold, hold.bytes);
    this.#updateSmallTurn(hold.account);
  }

  /** Adds `bytes` to every sum that `hold` counts in. */
  #count({ account, isReservation, isSmall, isStalled }: Hold, bytes: number): void {
    this.#heldBytes += bytes;
    account.bytes += bytes;
    if (isReservation) this.#reservedBytes += bytes;
    if (isSmall) account.smallBytes += bytes;
    if (isStalled) return;
    if (!isSmall) this.#readingBytes += bytes;
    else if (isReservation) this.#smallBytes += bytes;
  }

  readonly #review = (): void => {
    const nowMs = performance.now();
    for (const hold of this.#holds) {
      const limitMs = hold.hasResumed ? SLOW_STALLED_MS : STALLED_MS;
      if (!hold.isStalled && nowMs - hold.movedMs >= limitMs) this.#mark(hold, "isStalled", true);
    }
    this.#shortenQueues(nowMs);
    if (this.#process.isExhausted()) this.#disconnectAbandoned(nowMs);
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
    if (this.#queuedBytes < LOSS_FACTOR * this.budgetBytes || !this.#process.isExhausted()) return;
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

/** Connections whose memory differs by less than a small read can count as equals. */
function rankOf({ reservation }: WaitingRead): number {
  return Math.floor(reservation.account.bytes / SMALL_BYTES);
}

/** The oldest item of a set that is not empty. */
function firstOf<Item>(items: ReadonlySet<Item>): Item {
  return items.values().next().value!;
}
