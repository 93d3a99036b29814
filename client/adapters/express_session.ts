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
import { storeCalls } from "../cache/fail_fast.ts";
import { checkOptions } from "../internal/option_names.ts";
import { clearPrefix } from "./prefixed_keys.ts";

const DAY_MS = 86_400_000;

/** Settings of `sessionStore`. */
export interface SessionStoreOptions {
  /** Prefix added to every session id; default `session:`. */
  readonly prefix?: string;
  /** Milliseconds that an unused session lasts if its cookie has no expiry; default one day. */
  readonly ttlMs?: number;
  /** Milliseconds for each request to a broker; default 5000. */
  readonly timeoutMs?: number;
}

interface Session {
  readonly cookie?: {
    readonly expires?: Date | string | null;
    readonly originalMaxAge?: number | null;
  };
}

type Callback = (error: unknown, session?: unknown) => void;

/** Creates a store. `session` is the `express-session` module, whose `Store` class it extends. */
export function sessionStore<Store extends object>(
  session: { readonly Store: abstract new () => Store },
  cache: CacheHandle,
  options: SessionStoreOptions = {},
): Store {
  options = checkOptions("sessionStore", options, { prefix: true, ttlMs: true, timeoutMs: true });
  const { prefix = "session:", ttlMs: defaultTtlMs = DAY_MS } = options;
  const call = storeCalls(cache, "sessionStore", options.timeoutMs);
  const ttlOf = ({ cookie }: Session): number =>
    cookie?.expires ? new Date(cookie.expires).getTime() - Date.now() : defaultTtlMs;

  async function get(id: string): Promise<unknown> {
    return JSON.parse(await call((limit) => cache.getText(prefix + id, limit)) ?? "null");
  }
  async function destroy(id: string): Promise<void> {
    await call((limit) => cache.delete(prefix + id, { idempotentRetry: true, ...limit }));
  }
  async function set(id: string, data: Session): Promise<void> {
    const ttlMs = ttlOf(data);
    if (!(ttlMs > 0)) return await destroy(id);
    const value = JSON.stringify(data);
    await call((limit) => cache.put(prefix + id, value, { ttlMs, ...limit }));
  }
  // Extends a session with a conditional write, which neither undoes a concurrent change nor
  // revives a destroyed session.
  async function touch(id: string, data: Session): Promise<void> {
    const entry = await call((limit) => cache.entry(prefix + id, limit));
    if (entry === null) return;
    const stored: Session = JSON.parse(entry.text());
    const ttlMs = Math.max(1, ttlOf(data));
    if (ttlMs < ttlOf(stored) || hasOutdatedCookie(data, stored)) return;
    const value = JSON.stringify({ ...stored, cookie: data.cookie });
    await call((limit) => cache.putIf(prefix + id, value, entry.version, { ttlMs, ...limit }));
  }

  return Object.assign(Reflect.construct(session.Store, []) as Store, {
    get: (id: string, callback: Callback) => report(get(id), callback),
    set: (id: string, data: Session, callback?: Callback) => report(set(id, data), callback),
    touch: (id: string, data: Session, callback?: Callback) => report(touch(id, data), callback),
    destroy: (id: string, callback?: Callback) => report(destroy(id), callback),
    clear: (callback?: Callback) => report(clearPrefix(cache, prefix, call), callback),
  });
}

/** Whether another request has saved the session with another lifetime since `touched` was read. */
function hasOutdatedCookie(touched: Session, stored: Session): boolean {
  const contentOf = (session: Session) => JSON.stringify({ ...session, cookie: undefined });
  return touched.cookie?.originalMaxAge !== stored.cookie?.originalMaxAge &&
    contentOf(touched) !== contentOf(stored);
}

function report(work: Promise<unknown>, callback: Callback = () => {}): void {
  work.then((result) => callback(null, result), callback);
}
