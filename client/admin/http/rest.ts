// Requests to the control plane, with failover between members. A read is retried on the next
// member. A write is sent once, to a member that has just responded, so that a dead member never
// leaves its outcome unknown.

import { firstToAnswer } from "../../connection/first_to_answer.ts";
import { InvalidArgumentError } from "../../errors/classes.ts";
import { claimsOf } from "../../token/token_life.ts";
import type { TokenProvider } from "../../token/token_provider.ts";
import { AdminError } from "./admin_error.ts";
import { fromBody, toBody } from "./names.ts";
import { receive } from "./receive.ts";
import { interruptible } from "../../internal/iterators.ts";

/** Page size of a listing. */
const PAGE_ITEMS = 1000;
/** Base of the linear backoff after every member has failed. */
const PAUSE_MS = 100;
/** Time without a response after which a read is sent to the next member as well. */
const STAGGER_MS = 1000;

export interface RestOptions {
  /** One or more members, as `https://10.0.0.4:8443`. */
  readonly urls: readonly string[];
  readonly token: TokenProvider;
  /** The tenant that replaces `{tenant}` in request paths; defaults to the token's tenant. */
  readonly tenant?: string | undefined;
  /** How long one request may take. */
  readonly timeoutMs: number;
  /** Retries of a read-only request. */
  readonly retries: number;
  readonly fetch: typeof fetch;
  /** Sleeps for `ms`. */
  readonly pause: (ms: number) => Promise<void>;
  /** Receives warnings about settings that have no effect. */
  readonly warn?: (message: string) => void;
}

/** Query parameters; undefined ones are omitted. */
export type Query = Readonly<Record<string, string | number | bigint | boolean | undefined>>;

/** Optional parts of a request. */
export interface Ask {
  readonly query?: Query;
  /** The request body, with camelCase field names. */
  readonly body?: object;
  /** Whether to skip the conversion of field names in the request and response bodies. */
  readonly isVerbatim?: boolean;
  readonly headers?: Readonly<Record<string, string>>;
  /** Long-poll time, added to the timeout. */
  readonly waitMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** The HTTP methods that write. */
export type Change = "POST" | "PATCH" | "DELETE";

/** The control plane's REST API. */
export class Rest {
  readonly #options: RestOptions;
  #urls: readonly string[];
  /** Index in `#urls` of the member that receives the next request. */
  #at = 0;

  /** Checks the control plane's URLs. @throws {InvalidArgumentError} they are missing or invalid */
  constructor(options: RestOptions) {
    const urls = options.urls.map(trimmed);
    const wrong = urls.find((url) => !/^https?:$/.test(URL.parse(url)?.protocol ?? ""));
    if (wrong !== undefined || urls.length === 0) {
      const message = `the control plane's address must be an http or https URL, not "${
        wrong ?? ""
      }"`;
      throw new InvalidArgumentError({ message, operation: "admin" });
    }
    this.#options = options;
    this.#urls = urls;
  }

  /** The tenant of all requests. @throws {InvalidArgumentError} no option or token names one */
  async tenant(): Promise<string> {
    const tenant = this.#options.tenant ?? tenantOf(await this.#options.token.token());
    if (tenant !== null) return tenant;
    const message = "no tenant: the token names none, so pass one";
    throw new InvalidArgumentError({ message, operation: "admin" });
  }

  /** Sends a GET request, failing over between members. */
  get<Answer>(path: string, ask: Ask = {}): Promise<Answer> {
    return this.repeatable("GET", path, ask);
  }

  /** Sends a read-only request to each member in turn until one responds. */
  async repeatable<Answer>(method: "GET" | "POST", path: string, ask: Ask): Promise<Answer> {
    const { retries, pause } = this.#options;
    for (let attempts = 0;;) {
      const urls = this.#urls;
      const maxAttempts = Math.max(retries + 1, urls.length);
      // A long poll is silent on purpose, so it goes to one member at a time.
      const length = ask.waitMs ? 1 : Math.max(1, Math.min(urls.length, maxAttempts - attempts));
      const order = Array.from({ length }, (_, turn) => (this.#at + turn) % urls.length);
      try {
        return await this.#askAny<Answer>(order, method, path, ask);
      } catch (error) {
        if (!isRetryable(error)) throw error;
        attempts = this.#urls === urls ? attempts + length : 0;
        if (attempts >= maxAttempts) throw error;
      }
      this.#at = (this.#at + length) % this.#urls.length;
      if (attempts % this.#urls.length === 0) await pause(PAUSE_MS * attempts);
    }
  }

  /** Asks the members in `order` with staggered starts, and prefers the first that responds. */
  async #askAny<Answer>(
    order: readonly number[],
    method: "GET" | "POST",
    path: string,
    ask: Ask,
  ): Promise<Answer> {
    const urls = this.#urls;
    const losers = new AbortController();
    const signal = AbortSignal.any([losers.signal, ask.signal ?? losers.signal]);
    const endsSearch = (error: unknown) => !isRetryable(error) || this.#followMove();
    return await firstToAnswer(order, async (at, isLate) => {
      let hasResponded = true;
      try {
        return await this.#send<Answer>(urls[at]!, method, path, { ...ask, signal }, true);
      } catch (error) {
        hasResponded = error instanceof AdminError && !error.retryable;
        throw error;
      } finally {
        if (hasResponded && !isLate() && urls === this.#urls) this.#at = at;
      }
    }, { staggerMs: STAGGER_MS, endsSearch }).finally(() => losers.abort());
  }

  /** Switches to the members that the token provider names now; returns whether they differ. */
  #followMove(): boolean {
    const { token, urls: configured } = this.#options;
    const urls = token.currentUrls?.(configured).map(trimmed) ?? this.#urls;
    if (urls.join() === this.#urls.join()) return false;
    this.#urls = urls;
    this.#at = 0;
    return true;
  }

  /** Sends a write; it is sent again only if its token was refused. */
  async change<Answer>(method: Change, path: string, ask: Ask = {}): Promise<Answer> {
    await this.#findMember();
    return await this.#send<Answer>(this.#urls[this.#at]!, method, path, ask);
  }

  /** Iterates over all pages of a listing. */
  pages<Item>(path: string, query: Query = {}): AsyncGenerator<Item, void, void> {
    return interruptible((ended) => this.#pages<Item>(path, query, ended));
  }

  async *#pages<Item>(path: string, query: Query, signal: AbortSignal): AsyncGenerator<Item> {
    let cursor: string | undefined;
    do {
      const page: { readonly items: readonly Item[]; readonly nextCursor?: string } = await this
        .get(path, { query: { ...query, limit: PAGE_ITEMS, cursor }, signal });
      yield* page.items;
      cursor = page.nextCursor;
    } while (cursor !== undefined);
  }

  /**
   * Finds a ready member to send the next request to (`#at`). A member that responds with a
   * non-retryable error is up, and is accepted too.
   */
  async #findMember(): Promise<void> {
    try {
      await this.get("/v1/system/ready");
    } catch (error) {
      if (!(error instanceof AdminError) || error.retryable) throw error;
    }
  }

  async #send<Answer>(
    member: string,
    method: "GET" | Change,
    path: string,
    ask: Ask,
    isRepeatable = false,
  ): Promise<Answer> {
    const { token: provider } = this.#options;
    ask.signal?.throwIfAborted();
    const token = await provider.token();
    try {
      return await this.#sendWith(member, token, method, path, ask, isRepeatable);
    } catch (error) {
      if (!(error instanceof AdminError) || error.status !== 401 || !provider.invalidate) {
        throw error;
      }
      // Nothing was applied, so send even a write again if there is another token.
      provider.invalidate(token);
      const other = await Promise.resolve(provider.token()).catch(() => token);
      if (other === token) throw error;
      return await this.#sendWith(member, other, method, path, ask, isRepeatable);
    }
  }

  async #sendWith<Answer>(
    member: string,
    token: string,
    method: "GET" | Change,
    path: string,
    ask: Ask,
    isRepeatable: boolean,
  ): Promise<Answer> {
    const { timeoutMs, fetch, warn } = this.#options;
    const { query = {}, body, headers = {}, waitMs = 0, signal, isVerbatim } = ask;
    const tenant = path.includes("{tenant}") ? encodeURIComponent(await this.tenant()) : "";
    const url = new URL(member + path.replace("{tenant}", () => tenant));
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(name, String(value));
    }
    const request: RequestInit = {
      method,
      headers: {
        ...(token === "" ? {} : { authorization: `Bearer ${token}` }),
        ...(body === undefined ? {} : { "content-type": "application/json" }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: JSON.stringify(isVerbatim ? body : toBody(body)) }),
      redirect: "manual",
    };
    const answer = await receive({
      fetch,
      url,
      request,
      timeoutMs: timeoutMs + waitMs,
      signal,
      warn,
      isRepeatable,
    });
    return (isVerbatim ? answer : fromBody(answer)) as Answer;
  }
}

/**
 * Joins URL-encoded names to `base`.
 * @throws {InvalidArgumentError} a name, such as `..`, would change the path's structure
 */
export function pathOf(base: string, ...names: readonly (string | number)[]): string {
  const wrong = names.map(String).find((name) =>
    ["", ".", ".."].includes(name) || !name.isWellFormed()
  );
  if (wrong !== undefined) {
    throw new InvalidArgumentError({
      message: `"${wrong}" is not a valid name`,
      operation: "admin",
    });
  }
  return [base, ...names.map((name) => encodeURIComponent(name))].join("/");
}

function isRetryable(error: unknown): boolean {
  return error instanceof Error && "retryable" in error && Boolean(error.retryable);
}

function trimmed(url: string): string {
  return url.replace(/\/+$/, "");
}

/** The token's `tid` claim, unverified; `null` if absent. */
function tenantOf(token: string): string | null {
  const tenant = claimsOf(token)?.["tid"];
  return typeof tenant === "string" ? tenant : null;
}
