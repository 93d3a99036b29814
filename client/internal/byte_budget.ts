// Limits the publish bytes in flight. Waiters are served in order; a frame larger than the whole
// budget waits until nothing is in flight (spec/client.md §5.2).

/** A request waiting for budget. */
export interface BudgetWaiter {
  /** Number of bytes to reserve from the budget. */
  readonly budgetBytes: number;
  /** Called once, when the budget has reserved `budgetBytes` for this waiter. */
  admitted(): void;
}

export class ByteBudget {
  readonly #limit: number;
  #used = 0;
  #waiting: (BudgetWaiter | null)[] = [];
  #head = 0;
  #draining = false;

  constructor(limitBytes: number) {
    this.#limit = limitBytes;
  }

  get usedBytes(): number {
    return this.#used;
  }

  /** Takes the bytes if they fit and the queue is empty; else queues `waiter` and returns false. */
  acquire(waiter: BudgetWaiter): boolean {
    if (this.#head === this.#waiting.length && this.#fits(waiter.budgetBytes)) {
      this.#used += waiter.budgetBytes;
      return true;
    }
    this.#waiting.push(waiter);
    return false;
  }

  /** Takes a waiter out of the queue; false when it is not in it (any more). */
  cancel(waiter: BudgetWaiter): boolean {
    const at = this.#waiting.indexOf(waiter, this.#head);
    if (at < 0) return false;
    this.#waiting[at] = null;
    this.#admit();
    return true;
  }

  release(bytes: number): void {
    this.#used -= bytes;
    if (this.#head < this.#waiting.length) this.#admit();
  }

  #fits(bytes: number): boolean {
    return this.#used + bytes <= this.#limit || this.#used === 0;
  }

  #admit(): void {
    if (this.#draining) return;
    this.#draining = true;
    while (this.#head < this.#waiting.length) {
      const waiter = this.#waiting[this.#head]!;
      if (waiter !== null) {
        if (!this.#fits(waiter.budgetBytes)) break;
        this.#used += waiter.budgetBytes;
      }
      this.#waiting[this.#head++] = null;
      waiter?.admitted();
    }
    if (this.#head === this.#waiting.length || this.#head > 1024) {
      this.#waiting = this.#waiting.slice(this.#head);
      this.#head = 0;
    }
    this.#draining = false;
  }
}
