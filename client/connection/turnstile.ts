// Throttles the attempts of many clients to subscribe to one shard (spec/client.md §13.4). Without
// it, thousands that retry during a failover would starve the brokers that have to complete it.
// Rule: whatever the attempts in flight do, another starts within `PROBE_MS`.

import { isLeaderChange } from "../call/retry_policy.ts";
import { FelixError } from "../errors/felix_error.ts";
import { monotonicMs } from "../runtime/runtime.ts";

const MAX_IN_FLIGHT = 16;
/** Interval between attempts while the shard is unavailable, or the attempts in flight hang. */
const PROBE_MS = 200;

interface Waiter {
  readonly signal: AbortSignal;
  enter(): void;
}

export class Turnstile {
  readonly #waiting = new Set<Waiter>();
  /** Clients whose last attempt failed. They go first, so the others need not fail at all. */
  readonly #retrying = new Set<Waiter>();
  #inFlight = 0;
  #isAvailable = true;
  #succeededMs = -Infinity;
  #timer: ReturnType<typeof setInterval> | undefined;

  /** Whether no attempt is waiting or in flight. */
  get isUnused(): boolean {
    return this.#inFlight === 0 && this.#timer === undefined;
  }

  /** Runs `attempt` in its turn. If `signal` aborts before that, it never settles. */
  async run<T>(attempt: () => Promise<T>, isRetry: boolean, signal: AbortSignal): Promise<T> {
    await new Promise<void>((enter) => {
      (isRetry ? this.#retrying : this.#waiting).add({ signal, enter });
      this.#admit(0);
    });
    let more = 0;
    try {
      const opened = await attempt();
      this.#isAvailable = true;
      this.#succeededMs = monotonicMs();
      return opened;
    } catch (error) {
      const isOutage = error instanceof FelixError &&
        (isLeaderChange(error) || error.code === "connection");
      // Another error is the client's own, and tells nothing about the shard.
      if (!isOutage) more = 1;
      else if (monotonicMs() - this.#succeededMs > PROBE_MS) this.#isAvailable = false;
      throw error;
    } finally {
      this.#inFlight--;
      this.#admit(more);
    }
  }

  /** Stops the timer; attempts that still wait never settle. */
  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Starts as many attempts as the shard's state allows, and at least `least`. */
  #admit(least: number): void {
    let count = Math.max(least, this.#isAvailable ? MAX_IN_FLIGHT - this.#inFlight : 0);
    for (const queue of [this.#retrying, this.#waiting]) {
      for (const waiter of queue) {
        if (count === 0 && !waiter.signal.aborted) break;
        queue.delete(waiter);
        if (waiter.signal.aborted) continue;
        count--;
        this.#inFlight++;
        waiter.enter();
      }
    }
    if (this.#waiting.size + this.#retrying.size === 0) this.close();
    else this.#timer ??= setInterval(() => this.#admit(1), PROBE_MS);
  }
}
