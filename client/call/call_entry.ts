// The one way into the calls of a handle (spec/client.md §15). It refuses unknown options, fixes
// the deadline, and lets a call wait for its validation and for the creation of its resource.
// Rules: a call uses the values that its arguments had when it was made; calls leave each wait in
// call order; with nothing to wait for, a call continues synchronously.

import type { ClientCore } from "../connection/client_core.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import { interruptible } from "../internal/iterators.ts";
import type { Known } from "../internal/option_names.ts";
import { snapshot } from "../internal/snapshot.ts";
import type { Creation, Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";
import type { TurnKeys } from "../values/validation_turns.ts";
import { callOptions, guardedRequest, watchCall } from "./call_guard.ts";
import { CreationLine, type CreationWaiter } from "./creation_line.ts";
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
  readonly #creation: Creation | null | undefined;

  /**
   * The entry of a handle for `route`; it has a `creation` if it has the option `create`. With
   * `null`, it waits for no creation, because it passes its calls to another entry.
   */
  constructor(core: ClientCore, route: Route, creation?: Creation | null) {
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
      const options = snapshot(callOptions(operation, given, known));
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
      const options = snapshot(callOptions(operation, given, known));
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
      const options = callOptions(operation, given, known);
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
      const options = callOptions(operation, given, null);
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

  /** Like `begin`, but `run` starts only once the earlier such writes on `name` have settled. */
  alone<Result>(
    operation: string,
    name: string,
    options: CallOptions,
    run: () => Promise<Result>,
  ): Promise<Result> {
    return this.begin(operation, () => {
      const { turns } = this.#core.accepted;
      const keys = [`\0${name}`];
      const earlier = turns.before(this.#route, keys);
      const result = earlier === null
        ? run()
        : guardedRequest(this.#core, operation, options, (guard) => guard.wait(earlier)).then(run);
      return turns.run(this.#route, keys, result, () => result);
    });
  }

  /** Whether the stream or cache exists, and no earlier call still waits for it. */
  get #isCreated(): boolean {
    const creation = this.#creation;
    if (creation === null) return true;
    const { creating } = this.#core.accepted;
    return creation?.isEnsured !== false && (creating.size === 0 || !creating.has(this.#route));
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
    const line = this.#line();
    const release = isWrite ? accepted.hold() : null;
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const leave = (): void => {
      line.leave(waiter);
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
    line.join(waiter, this.#creation ?? null);
    return promise;
  }

  #line(): CreationLine {
    const { creating } = this.#core.accepted;
    const line = creating.get(this.#route) ?? new CreationLine(() => creating.delete(this.#route));
    creating.set(this.#route, line);
    return line;
  }
}
