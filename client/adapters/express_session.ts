/**
 * An `express-session` store on a Felix cache.
 *
 * @example
 * ```ts ignore
 * app.use(session({ secret, store: sessionStore(session, client.cache("sessions")) }));
 * ```
 * @module
 */

import type { CacheHandle } from "../cache/cache_handle.ts";

const DAY_MS = 86_400_000;

/** Settings of `sessionStore`. */
export interface SessionStoreOptions {
  /** Prefix added to every session id; default `session:`. */
  readonly prefix?: string;
  /** Milliseconds that an unused session lasts if its cookie has no expiry; default one day. */
  readonly ttlMs?: number;
}

interface Session {
  readonly cookie?: { readonly expires?: Date | string | null };
}

type Callback = (error: unknown, session?: unknown) => void;

/** Creates a store. `session` is the `express-session` module, whose `Store` class it extends. */
export function sessionStore<Store extends object>(
  session: { readonly Store: abstract new () => Store },
  cache: CacheHandle,
  options: SessionStoreOptions = {},
): Store {
  const { prefix = "session:", ttlMs: defaultTtlMs = DAY_MS } = options;
  const ttlOf = ({ cookie }: Session): number =>
    cookie?.expires ? new Date(cookie.expires).getTime() - Date.now() : defaultTtlMs;

  async function get(id: string): Promise<unknown> {
    return JSON.parse(await cache.getText(prefix + id) ?? "null");
  }
  async function destroy(id: string): Promise<void> {
    await cache.delete(prefix + id, { idempotentRetry: true });
  }
  async function set(id: string, data: Session): Promise<void> {
    const ttlMs = ttlOf(data);
    await (ttlMs > 0 ? cache.put(prefix + id, JSON.stringify(data), { ttlMs }) : destroy(id));
  }
  // Extends a session with a conditional write, which neither undoes a concurrent change nor
  // revives a destroyed session.
  async function touch(id: string, data: Session): Promise<void> {
    const entry = await cache.entry(prefix + id);
    if (entry === null) return;
    const value = JSON.stringify({ ...JSON.parse(entry.text()), cookie: data.cookie });
    await cache.putIf(prefix + id, value, entry.version, { ttlMs: Math.max(1, ttlOf(data)) });
  }

  return Object.assign(Reflect.construct(session.Store, []) as Store, {
    get: (id: string, callback: Callback) => report(get(id), callback),
    set: (id: string, data: Session, callback?: Callback) => report(set(id, data), callback),
    touch: (id: string, data: Session, callback?: Callback) => report(touch(id, data), callback),
    destroy: (id: string, callback?: Callback) => report(destroy(id), callback),
  });
}

function report(work: Promise<unknown>, callback: Callback = () => {}): void {
  work.then((result) => callback(null, result), callback);
}
