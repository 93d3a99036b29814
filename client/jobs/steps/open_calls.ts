// Finds the calls that a handler or step has left unfinished on returning (spec/jobs.md §8). Rule:
// only a call that is seen to have lost a race is left without a report. A call that an async
// function awaits looks the same whether that function is in a race or in `forEach`.

import { InvalidArgumentError } from "../../errors/classes.ts";

interface OpenCall {
  /** The name of the step whose function made the call. */
  readonly outer: string | undefined;
  readonly isWait: boolean;
  /** The callbacks that `Promise.race` and its kin have given to the call. */
  readonly callbacks: unknown[];
  /** The callbacks that any call of the run has invoked. */
  readonly invoked: WeakSet<object>;
}

type Callback = ((outcome: never) => unknown) | null | undefined;

/** A call's promise, or one derived from it. A combinator reads `constructor` before `then`. */
class CallPromise<Value> extends Promise<Value> {
  declare call: OpenCall;
  isCombined = false;

  static {
    Object.defineProperty(this.prototype, "constructor", {
      get() {
        this.isCombined = true;
        return Promise;
      },
    });
  }

  override then(onValue?: Callback, onError?: Callback): Promise<never> {
    const { call } = this;
    const isCombined = this.isCombined && onValue && onError;
    if (isCombined) call.callbacks.push(onValue, onError);
    const noting = (callback: Callback) =>
      isCombined ? (outcome: never) => (call.invoked.add(callback!), callback!(outcome)) : callback;
    const next = super.then(noting(onValue) as never, noting(onError) as never);
    this.isCombined = false;
    return watched(call, next) as Promise<never>;
  }
}

function watched<Value>(call: OpenCall, promise: Promise<Value>): Promise<Value> {
  return Object.assign(new CallPromise<Value>((...settle) => promise.then(...settle)), { call });
}

/** The unsettled calls of one run. */
export class OpenCalls {
  readonly #calls = new Map<string, OpenCall>();
  readonly #outers = new Set<string | undefined>();
  readonly #invoked = new WeakSet<object>();
  readonly #report: (error: Error) => void;

  constructor(report: (error: Error) => void) {
    this.#report = report;
  }

  /** Returns the promise to give to the caller in place of `promise`. */
  add<Value>(name: string, outer: string | undefined, isWait: boolean, promise: Promise<Value>) {
    const call = { outer, isWait, callbacks: [], invoked: this.#invoked };
    this.#calls.set(name, call);
    this.#outers.add(outer);
    promise.then(() => {
      this.#calls.delete(name);
      if (this.#outers.delete(name)) this.returned(name);
    }, () => this.#calls.delete(name));
    return watched(call, promise);
  }

  /** Reports the calls that the step `step`, or the handler, has left unfinished. */
  returned(step?: string): void {
    const steps: string[] = [];
    for (const [name, { outer, isWait, callbacks, invoked }] of this.#calls) {
      if (outer !== step) continue;
      this.#calls.delete(name);
      if (!callbacks.some((each) => isWait || invoked.has(each!))) steps.push(name);
    }
    if (steps.length === 0) return;
    const message = `${step === undefined ? "the handler" : `the step "${step}"`} returned before` +
      ` "${steps.join('", "')}" had finished, so what follows was skipped: await every call, or` +
      " pass it to Promise.race itself";
    const detail = { reason: "step_unfinished" };
    this.#report(new InvalidArgumentError({ message, operation: "job.step", detail }));
  }
}
