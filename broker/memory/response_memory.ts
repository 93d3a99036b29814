// The send memory of one HTTP or Kafka connection (spec/operations.md §3.15). These protocols can
// tell a client to ask again. Rule: near exhaustion no large read starts, and a read that has not
// started in time is given up. That limits their memory, so others need not wait for a slow reader:
// it reports no progress, and soon counts as stalled.

import { MAX_PAGE_BYTES } from "../core/mod.ts";
import { emptyHold, type Hold, LARGE_BYTES, SendAccount, SMALL_BYTES } from "./send_memory.ts";
import type { SendMemory } from "./send_memory.ts";

/** How often a waiting read checks whether the process is near exhaustion. */
const RETRY_MS = 100;

export class ResponseMemory {
  readonly #sending: SendMemory;
  readonly #waitMs: number;
  readonly #maxWaitMs: number;
  readonly #hold: Hold = emptyHold(new SendAccount());
  #bytes = 0;
  /** Ends the wait of the latest read. A connection has one read at a time. */
  #wait: AbortController | undefined;
  #isClosed = false;

  /** A read is given up after `waitMs` near exhaustion, and otherwise after `maxWaitMs`. */
  constructor(sending: SendMemory, waitMs: number, maxWaitMs = Infinity) {
    this.#sending = sending;
    this.#waitMs = waitMs;
    this.#maxWaitMs = maxWaitMs;
  }

  get isNearExhaustion(): boolean {
    return this.#sending.isNearExhaustion;
  }

  /** Whether a large read would have to wait for its turn. */
  get mustWait(): boolean {
    return this.#sending.mustWait;
  }

  /** Counts bytes that the socket has yet to take; negative once it has taken them. */
  charge(bytes: number): void {
    if (this.#isClosed) return;
    this.#bytes += bytes;
    this.#sending.resize(this.#hold, this.#bytes);
  }

  /**
   * Runs a read of about `bytes`, or with `null` of unknown size, in its turn. `fetch` resolves to
   * whether it has kept its result; if not, it is called again. Near exhaustion it must keep none
   * above `limitBytes`. Resolves to `false` if the read was given up.
   */
  async admit(
    bytes: number | null,
    fetch: (limitBytes: number) => Promise<boolean>,
  ): Promise<boolean> {
    if (bytes !== null && bytes < LARGE_BYTES) return await fetch(Infinity);
    if (this.#isClosed) return false;
    const wait = new AbortController();
    this.#wait = wait;
    const dueMs = performance.now() + this.#maxWaitMs;
    const giveUp = (): void => {
      if (this.isNearExhaustion || performance.now() >= dueMs) wait.abort();
      else timer = setTimeout(giveUp, RETRY_MS);
    };
    let timer = setTimeout(giveUp, this.#waitMs);
    let mayBeSmall = bytes === null || bytes <= SMALL_BYTES;
    let isRead = false;
    const readIfSmall = async (): Promise<boolean> => {
      mayBeSmall = false;
      isRead = await fetch(SMALL_BYTES);
      return isRead;
    };
    const read = async (): Promise<void> => {
      if (!this.isNearExhaustion) isRead = await fetch(Infinity);
      else if (mayBeSmall) await readIfSmall();
    };
    try {
      while (!wait.signal.aborted) {
        await this.#sending.run(this.#hold, {
          bytes: bytes ?? MAX_PAGE_BYTES,
          read,
          readIfSmall: mayBeSmall ? readIfSmall : undefined,
          signal: wait.signal,
        });
        if (isRead || wait.signal.aborted) break;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    } finally {
      clearTimeout(timer);
    }
    return isRead;
  }

  /** Frees all that is counted, and gives up a waiting read. */
  close(): void {
    this.charge(-this.#bytes);
    this.#isClosed = true;
    this.#wait?.abort();
  }
}
