// Keeps the calls of typed handles in call order while a schema validates (spec/client.md §21). A
// call on one key waits only for that key's calls, and for those that have no key.

import type { Route } from "../routing/route.ts";

export class ValidationTurns {
  /** By route and key, the moment when the last call that waits has begun or failed. */
  readonly #last = new Map<Route, Map<string | null, Promise<unknown>>>();

  /** What a call must wait for; `null` if it may begin. */
  before(route: Route, key: string | null): Promise<unknown> | null {
    const last = this.#last.get(route);
    if (last === undefined) return null;
    if (key === null) return Promise.all(last.values());
    return last.has(key) || last.has(null) ? Promise.all([last.get(key), last.get(null)]) : null;
  }

  /** Makes later calls wait for `begun`, which must not reject. */
  add(route: Route, key: string | null, begun: Promise<unknown>): void {
    const last = this.#last.get(route) ?? new Map<string | null, Promise<unknown>>();
    const own: Promise<void> = begun.then(() => {
      if (last.get(key) !== own) return;
      last.delete(key);
      if (last.size === 0) this.#last.delete(route);
    });
    this.#last.set(route, last.set(key, own));
  }

  /** Resolves once every call so far has begun; `null` if none waits. */
  settled(): Promise<unknown> | null {
    if (this.#last.size === 0) return null;
    return Promise.all([...this.#last.keys()].map((route) => this.before(route, null)));
  }
}
