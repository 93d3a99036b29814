// Keeps calls in call order while a schema validates (spec/client.md §21). A call waits only for
// the earlier calls that share one of its keys, and for those that concern every key.

import type { Route } from "../routing/route.ts";

/** The keys that a call concerns; `null` stands for all. With none, it keeps no order. */
export type TurnKeys = readonly string[] | null;

/** By key, when the last call that waits has begun or failed. A call without keys has a symbol. */
type LastCalls = Map<string | symbol | null, Promise<unknown>>;

export class ValidationTurns {
  readonly #last = new Map<Route, LastCalls>();

  /** What a call must wait for; `null` if it may begin. */
  before(route: Route, keys: TurnKeys): Promise<unknown> | null {
    const last = this.#last.get(route);
    if (last === undefined) return null;
    if (keys === null) return Promise.all(last.values());
    const earlier = [...keys, null].flatMap((key) => last.get(key) ?? []);
    return earlier.length === 0 ? null : Promise.all(earlier);
  }

  /** Runs `call` once `ready` has resolved. Later calls on `keys` wait until it has begun. */
  async run<Value, Result>(
    route: Route,
    keys: TurnKeys,
    ready: Promise<Value>,
    call: (value: Value) => Promise<Result>,
  ): Promise<Result> {
    const begun = ready.then((value) => ({ result: call(value) }));
    const last: LastCalls = this.#last.get(route) ?? new Map();
    const names = keys?.length === 0 ? [Symbol()] : keys ?? [null];
    // A call that fails early must not let later calls overtake the ones before it.
    const own: Promise<void> = Promise.allSettled([this.before(route, keys), begun]).then(() => {
      for (const name of names) if (last.get(name) === own) last.delete(name);
      if (last.size === 0) this.#last.delete(route);
    });
    for (const name of names) last.set(name, own);
    this.#last.set(route, last);
    return await (await begun).result;
  }
}
