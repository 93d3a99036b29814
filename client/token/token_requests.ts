// One client's requests to its token provider, with a timeout and a shared back-off. A provider
// ends the client's readers and workers only by throwing an `AuthError` (spec/client.md §14).

import { AuthError } from "../errors/classes.ts";
import { backgroundTimeout, monotonicMs } from "../runtime/runtime.ts";
import type { TokenProvider } from "./token_provider.ts";

const TIMEOUT_MS = 30_000;
/** The backoff after a failure doubles from `MIN_PAUSE_MS` up to `MAX_PAUSE_MS`. */
const MIN_PAUSE_MS = 25;
const MAX_PAUSE_MS = 2000;

/** A retryable error for a token that is not available yet. */
export function awaitingToken(message: string, cause: unknown): AuthError {
  const detail = { reason: "token_unavailable" };
  const init = { message, operation: "connect", detail, retryable: true, cause };
  return new AuthError("unauthenticated", init);
}

/** Asks a provider for tokens on behalf of all streams of a client. */
export class TokenRequests {
  readonly #provider: TokenProvider;
  readonly #cancels = new Set<(reason: string) => void>();
  /** The latest failure; `null` after a success. */
  #failure: { cause: unknown; pauseMs: number; retryAtMs: number } | null = null;

  constructor(provider: TokenProvider) {
    this.#provider = provider;
  }

  get isPending(): boolean {
    return this.#cancels.size > 0;
  }

  /** The provider's token. @throws {AuthError} */
  async get(): Promise<string> {
    const abort = new AbortController();
    const { promise: cancelled, reject } = Promise.withResolvers<never>();
    const cancel = (reason: string): void => {
      abort.abort(new Error(reason));
      reject(abort.signal.reason);
    };
    const stopTimer = backgroundTimeout(() => cancel("it did not respond in time"), TIMEOUT_MS);
    this.#cancels.add(cancel);
    const failure = this.#failure;
    let pause: ReturnType<typeof setTimeout> | undefined;
    try {
      const pauseMs = failure === null ? 0 : failure.retryAtMs - monotonicMs();
      if (pauseMs > 0) {
        await Promise.race([new Promise((end) => pause = setTimeout(end, pauseMs)), cancelled]);
      }
      // If another request failed during this backoff, share its error instead of asking the
      // provider again.
      if (this.#failure !== failure && this.#failure !== null) throw this.#failure.cause;
      const token = await Promise.race([this.#provider.token({ signal: abort.signal }), cancelled]);
      if (typeof token !== "string") throw new TypeError("a token is a string");
      this.#failure = null;
      return token;
    } catch (cause) {
      if (cause instanceof AuthError && !cause.retryable) throw cause;
      if (this.#failure === failure) {
        const pauseMs = Math.min(failure ? 2 * failure.pauseMs : MIN_PAUSE_MS, MAX_PAUSE_MS);
        this.#failure = { cause, pauseMs, retryAtMs: monotonicMs() + pauseMs };
      }
      throw awaitingToken("the token provider gave no token", cause);
    } finally {
      stopTimer();
      clearTimeout(pause);
      this.#cancels.delete(cancel);
    }
  }

  /** Fails the requests in flight. */
  close(): void {
    for (const cancel of this.#cancels) cancel("the client is closed");
  }
}
