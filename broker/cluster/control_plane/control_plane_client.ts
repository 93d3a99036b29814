// Sends requests to whichever control plane instance responds (spec/controlplane.md §11.1). Rule: a
// 4xx response is final, since every instance would give it; after a 5xx or a timeout the next
// instance is tried.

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

export class ControlPlane {
  readonly #options: ControlPlaneOptions;
  /** Index in `urls` of the instance to try first: the last one that responded. */
  #at = 0;

  constructor(options: ControlPlaneOptions) {
    this.#options = options;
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
    for (let attempt = 0; attempt < urls.length && !signal.aborted; attempt++) {
      const base = urls[this.#at]!.replace(/\/+$/, "");
      try {
        const response = await fetch(base + path, {
          method,
          headers: {
            "content-type": "application/json",
            ...(bearer === undefined ? {} : { authorization: `Bearer ${bearer}` }),
          },
          signal: AbortSignal.any([
            signal,
            AbortSignal.timeout(Math.min(timeoutMs, LONGEST_TIMER_MS)),
          ]),
          ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        });
        const text = await response.text();
        if (response.ok) return JSON.parse(response.status === 204 ? "null" : text) as Answer;
        why = `${method} ${path}: ${response.status} ${text.slice(0, 200)}`;
        if (response.status === 401) this.#options.refused?.();
        if (response.status < 500) throw new ControlPlaneError(why, response.status);
      } catch (error) {
        if (error instanceof ControlPlaneError) throw error;
        why = `request for ${path} to ${base} failed: ${reasonOf(error)}`;
      }
      this.#at = (this.#at + 1) % urls.length;
    }
    throw new ControlPlaneError(why, null);
  }
}
