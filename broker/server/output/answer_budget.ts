// Bounds the pending response bytes of one connection. At the limit its requests are no longer
// read, so a client that never reads responses cannot exhaust memory, however many streams it
// opens.

/** The limit per connection. The last response admitted may exceed it. */
export const MAX_OWED_BYTES: number = 32 * 1024 * 1024;

export class AnswerBudget {
  /** When the transport last took bytes of a response, on the monotonic clock. */
  movedMs = -Infinity;
  #owed = 0;
  #waiters: (() => void)[] = [];

  /** `limitBytes` (1 or more) is the size of pending responses at which reading stops. */
  constructor(private readonly limitBytes: number = MAX_OWED_BYTES) {}

  /** Bytes pending now. */
  get owedBytes(): number {
    return this.#owed;
  }

  /** Whether to stop reading requests. */
  get full(): boolean {
    return this.#owed >= this.limitBytes;
  }

  /** Adds `bytes` to the pending total; negative to release. */
  change(bytes: number): void {
    this.#owed += bytes;
    if (this.full || this.#waiters.length === 0) return;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const resolve of waiters) resolve();
  }

  /** Resolves when the budget is no longer full. */
  room(): Promise<void> {
    if (!this.full) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push(resolve));
  }
}
