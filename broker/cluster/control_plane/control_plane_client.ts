// Sends requests to whichever control plane instance responds (spec/controlplane.md §11.1). Rule: a
// 4xx response is final, since every instance would give it; after a 5xx or a timeout the next
// instance is tried. No request waits for an instance that is known to fail while another is left.

import { reasonOf } from "@felix/service";

/** The longest timer delay; the runtime fires a timer with a longer one at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** A request that was refused, or that no instance responded to. */
export class ControlPlaneError extends Error {
  override readonly name = "ControlPlaneError";

  /** `status` is the HTTP status of the refusal, or `null` if no instance responded. */
  constructor(message: string, readonly status: number | null) {
    super(message);
  }
}

export interface ControlPlaneOptions {
  /** Base URLs of the instances. */
  readonly urls: readonly string[];
  /** Returns the broker's current token; `null`: requests carry none. */
  readonly token: ((signal: AbortSignal) => string | Promise<string>) | null;
  /** Called when a request is rejected with 401. */
  readonly refused?: () => void;
  readonly fetch: typeof fetch;
}

/** A request in flight to one instance. */
interface Attempt {
  /** The instance's index in `urls`. */
  readonly at: number;
  readonly isRead: boolean;
  readonly abort: AbortController;
}

export class ControlPlane {
  readonly #options: ControlPlaneOptions;
  /** Index in `urls` of the instance to try first: the last one that responded. */
  #at = 0;
  /** Indexes of the instances on silent machines. */
  #avoided: readonly number[] = [];
  /** The attempts in flight whose request has another instance left to try. */
  readonly #attempts = new Set<Attempt>();

  constructor(options: ControlPlaneOptions) {
    this.#options = options;
  }

  /** Tries the instances on `hosts` last, and stops waiting for those that are newly named. */
  avoid(hosts: readonly string[]): void {
    const { urls } = this.#options;
    const named = urls.flatMap((url, at) =>
      hosts.includes(URL.parse(url)?.hostname ?? url) ? [at] : []
    );
    const avoided = named.length < urls.length ? named : [];
    for (const { at, abort } of this.#attempts) {
      if (avoided.includes(at) && !this.#avoided.includes(at)) abort.abort();
    }
    this.#avoided = avoided;
  }

  /**
   * Sends a request and returns its JSON. `timeoutMs` applies to each instance.
   * @throws {ControlPlaneError}
   */
  async ask<Answer>(
    method: "GET" | "POST" | "DELETE",
    path: string,
    { body, timeoutMs, signal }: {
      readonly body?: unknown;
      readonly timeoutMs: number;
      readonly signal: AbortSignal;
    },
  ): Promise<Answer> {
    const { urls, token, fetch } = this.#options;
    let why = "";
    const given = token?.(signal);
    const bearer = given instanceof Promise ? await given : given;
    // Each request has its own order, so that concurrent failures skip no instance.
    const first = this.#at;
    let untried = urls.map((_, turn) => (first + turn) % urls.length);
    while (untried.length > 0 && !signal.aborted) {
      const at = untried.find((each) => !this.#avoided.includes(each)) ?? untried[0]!;
      untried = untried.filter((each) => each !== at);
      const base = urls[at]!.replace(/\/+$/, "");
      const attempt: Attempt = { at, isRead: method === "GET", abort: new AbortController() };
      if (untried.length > 0) this.#attempts.add(attempt);
      try {
        const response = await fetch(base + path, {
          method,
          headers: {
            "content-type": "application/json",
            ...(bearer === undefined ? {} : { authorization: `Bearer ${bearer}` }),
          },
          signal: AbortSignal.any([
            signal,
            attempt.abort.signal,
            AbortSignal.timeout(Math.min(timeoutMs, LONGEST_TIMER_MS)),
          ]),
          ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        });
        const text = await response.text();
        if (response.status < 500 && at !== first) this.#leave(first, at);
        if (response.ok) return JSON.parse(response.status === 204 ? "null" : text) as Answer;
        why = `${method} ${path}: ${response.status} ${text.slice(0, 200)}`;
        if (response.status === 401) this.#options.refused?.();
        if (response.status < 500) throw new ControlPlaneError(why, response.status);
      } catch (error) {
        if (error instanceof ControlPlaneError) throw error;
        why = `request for ${path} to ${base} failed: ${reasonOf(error)}`;
      } finally {
        this.#attempts.delete(attempt);
      }
      if (this.#at === at) this.#at = (at + 1) % urls.length;
    }
    throw new ControlPlaneError(why, null);
  }

  /** Changes to an instance that works. A long poll at the failed one would miss every change. */
  #leave(failed: number, working: number): void {
    this.#at = working;
    for (const { at, isRead, abort } of this.#attempts) {
      if (at === failed && isRead) abort.abort();
    }
  }
}
