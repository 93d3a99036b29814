// A token that is fetched on first use and refreshed before it expires. Concurrent callers share
// one fetch, and a failed or hung fetch never discards a valid token (spec/client.md §14).

import { backgroundTimeout } from "../runtime/runtime.ts";
import { refreshAtMs, remainingMs, tokenLife } from "./token_life.ts";
import type { TokenProvider } from "./token_provider.ts";
import { isError } from "../internal/realm.ts";

/** Settings of {@link refreshingToken}. */
export interface RefreshingTokenOptions {
  /** Fetches a token. The signal fires after 30 seconds, or when no caller waits any more. */
  readonly fetch: (options: { signal: AbortSignal }) => Promise<string>;
  /** Token to begin with. */
  readonly initial?: string;
  /** Milliseconds until a failed fetch is tried again while the token is valid; default 5000. */
  readonly retryAfterMs?: number;
  /** Milliseconds since the Unix epoch; default `Date.now`. */
  readonly now?: () => number;
  /** Called after each fetch with the new token's expiry, or with the error. */
  readonly onRefresh?: (info: { expiresAt: Date | null; error?: Error }) => void;
}

/** How long a caller waits for a fetch while the current token is valid. */
const SLOW_FETCH_MS = 1000;
/** Timeout of a token fetch; it applies even if the fetch ignores its signal. */
const FETCH_TIMEOUT_MS = 30_000;

interface Fetching {
  readonly result: Promise<string>;
  readonly abort: AbortController;
  waiting: number;
}

/**
 * Validates a fetched token. An error page or a missing field counts as a failed fetch, because a
 * broker would reject it permanently.
 */
function checkedToken(fetched: unknown): string {
  const token = typeof fetched === "string" ? fetched.trim() : "";
  if (/^[^\s<{"]+$/.test(token)) return token;
  const got = typeof fetched !== "string"
    ? typeof fetched
    : token === ""
    ? "no text"
    : "other text";
  throw new TypeError(`the token function must return a token as a string, but returned ${got}`);
}

class RefreshingToken implements TokenProvider {
  readonly #options: RefreshingTokenOptions;
  readonly #now: () => number;
  #held: string | null = null;
  #expiresMs = Infinity;
  #refreshMs = Infinity;
  #fetching: Fetching | null = null;

  constructor(options: RefreshingTokenOptions) {
    this.#options = options;
    this.#now = options.now ?? Date.now;
    if (options.initial !== undefined) this.#hold(options.initial);
  }

  async token(options: { signal?: AbortSignal } = {}): Promise<string> {
    options.signal?.throwIfAborted();
    const held = this.#held;
    const now = this.#now();
    if (held !== null && now < this.#refreshMs) return held;
    const isValid = (): boolean =>
      held !== null && held === this.#held && this.#now() < this.#expiresMs;
    let stopTimer = (): void => undefined;
    try {
      return await new Promise((resolve, reject) => {
        this.#fetch(options.signal).then(resolve, reject);
        // If the fetch is slow, stop waiting and use the current token; the fetch continues and
        // caches its result.
        const giveUp = (): unknown => isValid() && reject();
        if (isValid()) stopTimer = backgroundTimeout(giveUp, SLOW_FETCH_MS);
      });
    } catch (error) {
      options.signal?.throwIfAborted();
      if (!isValid()) throw error;
      const retryMs = this.#now() + (this.#options.retryAfterMs ?? 5000);
      this.#refreshMs = Math.min(retryMs, this.#expiresMs);
      return held!;
    } finally {
      stopTimer();
    }
  }

  invalidate(rejected: string): void {
    if (this.#held === rejected) this.#held = null;
  }

  #hold(token: string): void {
    const life = tokenLife(token);
    this.#held = token;
    this.#expiresMs = life === null ? Infinity : this.#now() + remainingMs(life, this.#now());
    this.#refreshMs = life === null ? Infinity : refreshAtMs(life, this.#now());
  }

  #begin(): Fetching {
    const abort = new AbortController();
    const timeOut = (): void => abort.abort(new Error("the token source did not respond in time"));
    const stopTimer = backgroundTimeout(timeOut, FETCH_TIMEOUT_MS);
    const result = new Promise<string>((resolve, reject) => {
      abort.signal.addEventListener("abort", () => reject(abort.signal.reason));
      this.#run(abort.signal).then(resolve, reject);
    }).finally(() => {
      stopTimer();
      if (this.#fetching?.abort === abort) this.#fetching = null;
    });
    result.catch(() => undefined);
    this.#fetching = { result, abort, waiting: 0 };
    return this.#fetching;
  }

  async #run(signal: AbortSignal): Promise<string> {
    try {
      const token = checkedToken(await this.#options.fetch({ signal }));
      this.#hold(token);
      const life = tokenLife(token);
      this.#options.onRefresh?.({ expiresAt: life === null ? null : new Date(life.expiresMs) });
      return token;
    } catch (cause) {
      const error = isError(cause) ? cause : new Error(String(cause));
      if (!signal.aborted) this.#options.onRefresh?.({ expiresAt: null, error });
      throw cause;
    }
  }

  async #fetch(signal: AbortSignal | undefined): Promise<string> {
    const fetching = this.#fetching ?? this.#begin();
    fetching.waiting++;
    let give = (): void => undefined;
    try {
      if (signal === undefined) return await fetching.result;
      const aborted = new Promise<never>((_, reject) => {
        const onAbort = (): void => reject(signal.reason);
        signal.addEventListener("abort", onAbort, { once: true });
        give = () => signal.removeEventListener("abort", onAbort);
      });
      return await Promise.race([fetching.result, aborted]);
    } finally {
      give();
      if (--fetching.waiting === 0 && this.#fetching === fetching) {
        // A fetch that ignores its signal may never end, so the next caller starts another.
        this.#fetching = null;
        fetching.abort.abort();
      }
    }
  }
}

/**
 * A token that is fetched on first use and replaced once two thirds of its remaining life (the
 * JWT's `exp`, which is not verified here) have passed. A token whose `exp` cannot be read is kept
 * until the broker refuses it.
 *
 * @example
 * ```ts
 * import { refreshingToken } from "@felix/client/tokens";
 *
 * const provider = refreshingToken({
 *   fetch: async ({ signal }) => {
 *     const answer = await fetch("https://login.example/token", { signal });
 *     return await answer.text();
 *   },
 * });
 * ```
 */
export function refreshingToken(options: RefreshingTokenOptions): TokenProvider {
  return new RefreshingToken(options);
}
