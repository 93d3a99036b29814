// Long-poll requests waiting for a state change (spec/controlplane.md §6). Above the limit, a
// request returns immediately. Waiting ends on shutdown or when the client disconnects.

import type { MetadataStore } from "../store/metadata_store.ts";

/** Maximum concurrently waiting requests. */
const MAX_WAITING = 1024;

export class StateWaiters {
  readonly #store: Pick<MetadataStore, "watch">;
  readonly #closing: AbortSignal;
  #waiting = 0;

  /** Aborting `closing` ends all waits. */
  constructor(store: Pick<MetadataStore, "watch">, closing: AbortSignal) {
    this.#store = store;
    this.#closing = closing;
  }

  get waiting(): number {
    return this.#waiting;
  }

  /** Waits until `isReached` is true, `ms` elapse or `gone` aborts. */
  until(isReached: () => boolean, ms: number, gone: AbortSignal): Promise<void> {
    const signals = [this.#closing, gone];
    const isPointless = signals.some(({ aborted }) => aborted) || this.#waiting === MAX_WAITING;
    if (ms <= 0 || isPointless || isReached()) return Promise.resolve();
    this.#waiting++;
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        unwatch();
        for (const signal of signals) signal.removeEventListener("abort", end);
        this.#waiting--;
        resolve();
      };
      const timer = setTimeout(end, ms);
      const unwatch = this.#store.watch(() => {
        if (isReached()) end();
      });
      for (const signal of signals) signal.addEventListener("abort", end);
    });
  }
}
