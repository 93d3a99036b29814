// Warns of the calls that a handler or step has left unfinished on returning (spec/jobs.md §8).
// Rule: a call that was passed to `Promise.race` or its kin is left without a warning.

/** The unsettled calls of one run. */
export class OpenCalls {
  /** By the name of a call, the name of the step whose function made it. */
  readonly #calls = new Map<string, string | undefined>();
  readonly #outers = new Set<string | undefined>();
  readonly #warn: (message: string) => void;

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  /** Returns the promise to give to the caller in place of `promise`. */
  add<Value>(name: string, outer: string | undefined, promise: Promise<Value>): Promise<Value> {
    const forget = (): void => void this.#calls.delete(name);
    this.#calls.set(name, outer);
    this.#outers.add(outer);
    promise.then(() => {
      forget();
      if (this.#outers.delete(name)) this.returned(name);
    }, forget);
    return watched(promise.then(), forget);
  }

  /** Warns of the calls that the step `step`, or the handler, has left unfinished. */
  returned(step?: string): void {
    const names = [...this.#calls].filter(([, outer]) => outer === step).map(([name]) => name);
    if (names.length === 0) return;
    for (const name of names) this.#calls.delete(name);
    this.#warn(
      `${step === undefined ? "the handler" : `the step "${step}"`} returned before` +
        ` "${names.join('", "')}" had finished. Steps that were called by then still run, but` +
        " waits and the code after them do not: await every call",
    );
  }
}

/** A combinator calls `then` with two callbacks, whereas `await` does not call it at all. */
function watched<Value>(promise: Promise<Value>, onCombined: () => void): Promise<Value> {
  const then = (...callbacks: Parameters<Promise<Value>["then"]>) => {
    if (callbacks[0] && callbacks[1]) onCombined();
    return watched(Promise.prototype.then.apply(promise, callbacks), onCombined);
  };
  return Object.defineProperty(promise, "then", { value: then, writable: true });
}
