// The routes of one client, by name. A route stays while a handle refers to it, and for some
// minutes after its last use, so a client that meets ever new names does not keep them all.

import { Route } from "./route.ts";

/** A route is kept for one to two times this long after its last lookup. */
const KEEP_MS = 300_000;

export class RouteTable {
  readonly #known = new Map<string, WeakRef<Route>>();
  /** The routes that were looked up in the present period, and in the one before. */
  #recent = [new Map<string, Route>()];
  #sweptMs: number | undefined;

  /** The route of a resource; an empty one if there was none. */
  get(kind: Route["kind"], namespace: string, name: string): Route {
    const key = JSON.stringify([kind, namespace, name]);
    let route = this.#recent[0]!.get(key);
    if (route !== undefined) return route;
    route = this.#known.get(key)?.deref() ?? new Route(kind, namespace, name);
    this.#known.set(key, new WeakRef(route));
    this.#recent[0]!.set(key, route);
    return route;
  }

  values(): Route[] {
    return [...this.#known.values()].flatMap((route) => route.deref() ?? []);
  }

  sweep(nowMs: number): void {
    if (nowMs - (this.#sweptMs ??= nowMs) < KEEP_MS) return;
    this.#sweptMs = nowMs;
    this.#recent = [new Map(), this.#recent[0]!];
    for (const [key, route] of this.#known) if (!route.deref()) this.#known.delete(key);
  }
}
