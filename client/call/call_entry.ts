// The one way into the calls of a handle (spec/client.md §15). It refuses unknown options, fixes
// the deadline, and lets a call wait for its validation and for the creation of its resource.
// Rules: a call uses the values that its arguments had when it was made; calls leave each wait in
// call order; with nothing to wait for, a call continues synchronously.

import type { ClientCore } from "../connection/client_core.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import { interruptible } from "../internal/iterators.ts";
import { checkOptions, type Known } from "../internal/option_names.ts";
import { snapshot } from "../internal/snapshot.ts";
import type { Creation, Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";
import type { TurnKeys } from "../values/validation_turns.ts";
import type { CreationWaiter } from "./accepted_calls.ts";
import { guardedRequest, watchCall, withDeadline } from "./call_guard.ts";
import { timedOut } from "./timed_out.ts";

/** The work of a call. `input` has those of its other arguments that can change. */
type Run<Options, Input, Result> = (options: Options, input: Input) => Promise<Result>;

/** A call's place among those that keep their order while a schema validates. */
export interface Turn<Checked> {
  readonly keys: TurnKeys;
  /** The result of the call's own validation; a promise only if the schema is asynchronous. */
  readonly checked: Checked | Promise<Checked>;
}

/** Every method rejects instead of throwing. */
export class CallEntry {
  readonly #core: ClientCore;
  readonly #route: Route;
  readonly #creation: Creation | undefined;

  /** The entry of a handle for `route`; it has a `creation` if it has the option `create`. */
  constructor(core: ClientCore, route: Route, creation?: Creation) {
    this.#core = core;
    this.#route = route;
    this.#creation = creation;
  }

  /** A call that `close` does not wait for. */
  read<Options extends CallOptions, Result, Input = undefined>(
    operation: string,
    known: NoInfer<Known<Options>>,
    given: Options,
    run: Run<Options, Input, Result>,
    input?: Input,
  ): Promise<Result> {
    try {
      const options = snapshot(withDeadline(checkOptions(operation, given, known), operation));
      return this.#whenCreated(operation, false, options, run, snapshot(input!));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** A write that may take several requests. A closing client lets it make all of them. */
  write<Options extends CallOptions, Result, Input = undefined>(
    operation: string,
    known: NoInfer<Known<Options>>,
    given: Options,
    run: Run<Options, Input, Result>,
    input?: Input,
  ): Promise<Result> {
    try {
      const options = snapshot(withDeadline(checkOptions(operation, given, known), operation));
      const write = (options: Options, input: Input) =>
        this.begin(operation, () => run(options, input));
      return this.#whenCreated(operation, true, options, write, snapshot(input!));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * A write that `run` encodes and hands to a sender at once. The sender answers to `close`, so
   * nothing is copied or registered unless the call has to wait.
   */
  send<Options extends CallOptions, Result, Input = undefined>(
    operation: string,
    known: NoInfer<Known<Options>>,
    given: Options,
    run: Run<Options, Input, Result>,
    input?: Input,
  ): Promise<Result> {
    try {
      const options = withDeadline(checkOptions(operation, given, known), operation);
      if (this.#isCreated) return run(options, input!);
      return this.#whenCreated(operation, true, snapshot(options), run, snapshot(input!));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** A listing. Its `timeoutMs` applies to each request, since its reader sets the pace. */
  list<Options extends CallOptions, Item>(
    operation: string,
    known: NoInfer<Known<Options>>,
    given: Options,
    items: (options: Options, ended: AbortSignal) => AsyncGenerator<Item>,
  ): AsyncGenerator<Item> {
    const options = snapshot(given);
    const enter = () => this.read(operation, known, options, () => Promise.resolve());
    return interruptible(async function* (ended) {
      await enter();
      if (!ended.aborted) yield* items(options || {} as Options, ended);
    });
  }

  /**
   * Like `send`, after the call's validation, and after the earlier calls on its keys have begun.
   * The caller or `run` checks the names of the options.
   */
  inTurn<Options extends CallOptions, Checked, Result>(
    operation: string,
    given: Options | undefined,
    { keys, checked }: Turn<Checked>,
    run: Run<Options, Checked, Result>,
  ): Promise<Result> {
    const { accepted } = this.#core;
    const isPending = checked instanceof Promise;
    if (isPending) checked.catch(() => {});
    try {
      const options = withDeadline(checkOptions(operation, given, null), operation);
      const earlier = accepted.turns.before(this.#route, keys);
      if (earlier === null && !isPending && this.#isCreated) return run(options, checked);
      const own = snapshot(options);
      const proceed = (result: Checked) => this.#whenCreated(operation, true, own, run, result);
      if (earlier === null && !isPending) return proceed(checked);
      const release = accepted.hold();
      const ready = guardedRequest(this.#core, operation, own, async (guard) => {
        const [result] = await guard.wait(Promise.all([checked, earlier]));
        return result;
      });
      ready.catch(release);
      return accepted.turns.run(this.#route, keys, ready, (result) => {
        release();
        return proceed(result);
      });
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Begins a write of several requests, for a call that has entered. @throws {ClosedError} */
  begin<Result>(operation: string, run: () => Promise<Result>): Promise<Result> {
    if (this.#core.closed) throw clientClosed(operation);
    return this.#core.accepted.write(run);
  }

  /** Whether the stream or cache exists, and no earlier call still waits for it. */
  get #isCreated(): boolean {
    const creation = this.#creation;
    return creation === undefined ||
      (creation.isEnsured && !this.#core.accepted.creating.has(creation));
  }

  #whenCreated<Options extends CallOptions, Input, Result>(
    operation: string,
    isWrite: boolean,
    options: Options,
    run: Run<Options, Input, Result>,
    input: Input,
  ): Promise<Result> {
    if (this.#isCreated) return run(options, input);
    options.signal?.throwIfAborted();
    const { accepted, hooks } = this.#core;
    const line = this.#line(this.#creation!);
    const release = isWrite ? accepted.hold() : null;
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const leave = (): void => {
      line.delete(waiter);
      stopWatching?.();
      release?.();
    };
    const waiter: CreationWaiter = {
      resume() {
        leave();
        resolve(Promise.try(run, options, input));
      },
      fail(error) {
        leave();
        reject(error);
      },
    };
    const about = { operation, resource: this.#route.resource, retryable: true };
    const expire = () => waiter.fail(timedOut(about, options.timeoutMs!, hooks.status.error));
    const stopWatching = watchCall(options, waiter.fail, expire);
    line.add(waiter);
    return promise;
  }

  /** The calls that wait for `creation`. The first starts it, and all leave in one task. */
  #line(creation: Creation): Set<CreationWaiter> {
    const { creating } = this.#core.accepted;
    const waiting = creating.get(creation);
    if (waiting !== undefined) return waiting;
    const line = new Set<CreationWaiter>();
    creating.set(creation, line);
    creation.ensure!().then(() => {
      creating.delete(creation);
      for (const waiter of line) waiter.resume();
    }, (error) => {
      creating.delete(creation);
      for (const waiter of line) waiter.fail(error);
    });
    return line;
  }
}
