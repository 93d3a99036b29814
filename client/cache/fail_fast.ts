// Fails the calls of a web request at once while the client knows that it is disconnected, so that
// the application can fall back (spec/client.md §9). Rule: such calls keep a dial going, because a
// client reconnects only on demand.

import type { BrokerSet } from "../connection/broker_set.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { ConnectionError } from "../errors/classes.ts";
import type { ClientStatus } from "../hooks.ts";
import { startTimeout } from "../internal/timeout.ts";
import { monotonicMs } from "../runtime/runtime.ts";

/** How long calls wait for a dial, and for how long after a failed one they do not wait at all. */
const DIAL_MS = 1000;
/** The default timeout of an adapter's requests; long enough for a failover. */
export const STORE_TIMEOUT_MS = 5000;

/** The key of a cache or counter handle's `FailFast`; the same in every build of the package. */
export const FAIL_FAST: unique symbol = Symbol.for("felix.failFast");

/** Guards the calls of one client that must not wait out an outage. */
export class FailFast {
  readonly #core: ClientCore;
  readonly #brokers: BrokerSet;
  /** Set during a dial; resolves when that ends or has taken too long. */
  #dial: Promise<void> | null = null;
  #failedMs = -Infinity;

  constructor(core: ClientCore, brokers: BrokerSet) {
    this.#core = core;
    this.#brokers = brokers;
  }

  get status(): ClientStatus {
    return this.#core.hooks.status;
  }

  /** Runs `call` unless the client is disconnected. @throws {ConnectionError} */
  run<Result>(operation: string, call: () => Promise<Result>): Promise<Result> {
    if (this.#outage === null) return call();
    return (this.#dial ??= this.#redial()).then(() => {
      const cause = this.#outage;
      if (cause === null) return call();
      const message = `not sent, because the client is disconnected: ${cause.message}`;
      throw new ConnectionError("dial", { message, operation, cause });
    });
  }

  get #outage(): ConnectionError | null {
    const { state, error } = this.status;
    return state === "disconnected" && error instanceof ConnectionError ? error : null;
  }

  #redial(): Promise<void> {
    return new Promise((resolve) => {
      // After a quiet period the status may be outdated, so give the dial a moment.
      if (monotonicMs() - this.#failedMs < DIAL_MS) resolve();
      const stopTimer = startTimeout(resolve, DIAL_MS);
      void this.#brokers.reach().catch(() => this.#failedMs = monotonicMs()).then(() => {
        stopTimer();
        this.#dial = null;
        resolve();
      });
    });
  }
}

/** Returns the function through which an adapter makes each request on `handle`. */
export function storeCalls(
  handle: object,
  operation: string,
  timeoutMs = STORE_TIMEOUT_MS,
): <Result>(call: (limit: { timeoutMs: number }) => Promise<Result>) => Promise<Result> {
  // An application's own implementation of a handle has no guard.
  const guard = (handle as { [FAIL_FAST]?: FailFast })[FAIL_FAST];
  const limit = { timeoutMs };
  return (call) => guard?.run(operation, () => call(limit)) ?? call(limit);
}
