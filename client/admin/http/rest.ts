// One request to the control plane, and whom to ask. Rules: what only reads is asked again, and of
// the next member; what changes something is sent once, to a member that has just answered, so that
// a member that is gone never leaves a change in doubt.

import { InvalidArgumentError } from "../../errors/classes.ts";
import { OptionNames } from "../../internal/option_names.ts";
import { claimsOf } from "../../token/token_life.ts";
import type { TokenProvider } from "../../token/token_provider.ts";
import { AdminError } from "./admin_error.ts";
import { fromBody, toBody } from "./names.ts";
import { receive } from "./receive.ts";

/** How many entries of a listing are asked for at once. */
const PAGE_ITEMS = 1000;
/** Pause when every member has been asked in vain, in milliseconds; longer every time. */
const PAUSE_MS = 100;

/** Whom to ask, and how. */
export interface RestOptions {
  /** One or more members, as `https://10.0.0.4:8443`. */
  readonly urls: readonly string[];
  readonly token: TokenProvider;
  /** The tenant that `{tenant}` in a path stands for; default: the token's own. */
  readonly tenant?: string | undefined;
  /** How long one request may take. */
  readonly timeoutMs: number;
  /** How often a request that only reads is sent again. */
  readonly retries: number;
  readonly fetch: typeof fetch;
  /** Waits so many milliseconds. */
  readonly pause: (ms: number) => Promise<void>;
  /** Receives warnings about settings that have no effect. */
  readonly warn?: (message: string) => void;
}

/** Parameters behind the path; those that are undefined are left out. */
export type Query = Readonly<Record<string, string | number | bigint | boolean | undefined>>;

/** What a request may have besides its path. */
export interface Ask {
  readonly query?: Query;
  /** Members as TypeScript has them. */
  readonly body?: object;
  /** The request's and the response's body keep the API's own member names. */
  readonly isVerbatim?: boolean;
  readonly headers?: Readonly<Record<string, string>>;
  /** How long the control plane may take on purpose, in milliseconds. */
  readonly waitMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** The methods that change something. */
export type Change = "POST" | "PATCH" | "DELETE";

/** The control plane's REST API. */
export class Rest {
  readonly #options: RestOptions;
  /** Warns about options that no call knows. */
  readonly optionNames: OptionNames = new OptionNames((message) => this.warn(message));
  /** The member that is asked next. */
  #at = 0;

  /** @throws {InvalidArgumentError} no address, or one that is none */
  constructor(options: RestOptions) {
    const urls = options.urls.map((url) => url.replace(/\/+$/, ""));
    const wrong = urls.find((url) => !/^https?:$/.test(URL.parse(url)?.protocol ?? ""));
    if (wrong !== undefined || urls.length === 0) {
      const message = `the control plane's address must be an http or https URL, not "${
        wrong ?? ""
      }"`;
      throw new InvalidArgumentError({ message, operation: "admin" });
    }
    this.#options = { ...options, urls };
  }

  /** The tenant that requests are about. @throws {InvalidArgumentError} nothing says which */
  async tenant(): Promise<string> {
    const tenant = this.#options.tenant ?? tenantOf(await this.#options.token.token());
    if (tenant !== null) return tenant;
    const message = "no tenant: the token names none, so pass one";
    throw new InvalidArgumentError({ message, operation: "admin" });
  }

  /** Tells the caller about a setting that has no effect. */
  warn(message: string): void {
    this.#options.warn?.(message);
  }

  /** Reads something, from whichever member answers. */
  get<Answer>(path: string, ask: Ask = {}): Promise<Answer> {
    return this.repeatable("GET", path, ask);
  }

  /** Sends a request that changes nothing to one member after the other, until one answers. */
  async repeatable<Answer>(method: "GET" | "POST", path: string, ask: Ask): Promise<Answer> {
    const { urls, retries, pause } = this.#options;
    const attempts = Math.max(retries + 1, urls.length);
    for (let attempt = 1;; attempt++) {
      try {
        return await this.#send<Answer>(method, path, ask, true);
      } catch (error) {
        const mayHelp = error instanceof Error && "retryable" in error && error.retryable;
        if (!mayHelp || attempt >= attempts) throw error;
      }
      this.#at = (this.#at + 1) % urls.length;
      if (attempt % urls.length === 0) await pause(PAUSE_MS * attempt);
    }
  }

  /** Changes something; never sent twice. */
  async change<Answer>(method: Change, path: string, ask: Ask = {}): Promise<Answer> {
    await this.#findMember();
    return await this.#send<Answer>(method, path, ask);
  }

  /** Everything that a listing has, page by page. */
  async *pages<Item>(path: string, query: Query = {}): AsyncGenerator<Item, void, void> {
    let cursor: string | undefined;
    do {
      const page: { readonly items: readonly Item[]; readonly nextCursor?: string } = await this
        .get(path, { query: { ...query, limit: PAGE_ITEMS, cursor } });
      yield* page.items;
      cursor = page.nextCursor;
    } while (cursor !== undefined);
  }

  /** Has `#at` be a member that takes changes; one that knows no such question is there, too. */
  async #findMember(): Promise<void> {
    try {
      await this.get("/v1/system/ready");
    } catch (error) {
      if (!(error instanceof AdminError) || error.retryable) throw error;
    }
  }

  async #send<Answer>(
    method: "GET" | Change,
    path: string,
    ask: Ask,
    isRepeatable = false,
  ): Promise<Answer> {
    const { urls, token: provider, timeoutMs, fetch, warn } = this.#options;
    const { query = {}, body, headers = {}, waitMs = 0, signal, isVerbatim } = ask;
    signal?.throwIfAborted();
    const token = await provider.token();
    const tenant = path.includes("{tenant}") ? encodeURIComponent(await this.tenant()) : "";
    const url = new URL(urls[this.#at]! + path.replace("{tenant}", () => tenant));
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
    })
      .catch((error: unknown) => {
        if (error instanceof AdminError && error.status === 401) provider.invalidate?.(token);
        throw error;
      });
    return (isVerbatim ? answer : fromBody(answer)) as Answer;
  }
}

/**
 * A path under `/v1/` from names that may hold any character.
 * @throws {InvalidArgumentError} a name would lead to another path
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

/** The tenant that a token is for, as it says itself; `null` when it says nothing. */
function tenantOf(token: string): string | null {
  const tenant = claimsOf(token)?.["tid"];
  return typeof tenant === "string" ? tenant : null;
}
