// A cache's 64-bit counters. An `add` that may have been applied is never retried, because it could
// count twice (spec/client.md §10).

import { requireKey } from "../internal/bytes.ts";
import { checkTimeout } from "../call/call_guard.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import * as known from "../internal/known_options.ts";
import type { OptionNames } from "../internal/option_names.ts";
import type { CallOptions } from "../types.ts";
import { CacheRequest, operationOf } from "./cache_call.ts";
import type { CacheScope, OtherRequest } from "./cache_call.ts";
import type { CacheEngine } from "./cache_engine.ts";

const LEAST = -(2n ** 63n);
const MOST = 2n ** 63n - 1n;

/**
 * The counters of a cache: signed 64-bit integers. Counters and cache values have separate key
 * spaces.
 */
export interface CounterHandle {
  /** Its namespace. */
  readonly namespace: string;
  /** Name of the cache. */
  readonly cache: string;
  /**
   * Adds `delta` and returns the new sum.
   *
   * @example
   * ```ts
   * import type { FelixClient } from "@felix/client";
   *
   * async function count(client: FelixClient): Promise<bigint> {
   *   return await client.counters("sessions").add("logins", 1);
   * }
   * ```
   * @throws {InvalidArgumentError} `delta` is not a safe integer or a 64-bit bigint
   * @throws {OutcomeUnknownError} it may have been added; it was not sent again
   * @throws {UnsupportedError} the broker does not support counters
   */
  add(key: string, delta: bigint | number, options?: CallOptions): Promise<bigint>;
  /** The sum; `null` when the counter was never written. @throws {UnsupportedError} */
  get(key: string, options?: CallOptions): Promise<bigint | null>;
}

/** Implements `CounterHandle`. */
export class FelixCounters implements CounterHandle {
  readonly namespace: string;
  readonly cache: string;
  readonly #tenant: string;
  readonly #engine: CacheEngine;
  readonly #scope: CacheScope;
  readonly #optionNames: OptionNames;

  /** The counters of one cache. */
  constructor(tenant: string, engine: CacheEngine, scope: CacheScope, optionNames: OptionNames) {
    this.namespace = scope.namespace;
    this.cache = scope.cache;
    this.#tenant = tenant;
    this.#engine = engine;
    this.#scope = scope;
    this.#optionNames = optionNames;
  }

  async add(key: string, delta: bigint | number, options: CallOptions = {}): Promise<bigint> {
    this.#optionNames.check("counter.add", options, known.CALL);
    const wide = checkedDelta(delta);
    const scope = this.#names(key);
    // `CacheStream` treats a response without a sum as a protocol error.
    return await this.#ask("counterAdd", key, {
      feature: "counters",
      message: (request_id) => ({ type: "counter_add", ...scope, delta: wide, request_id }),
    }, options) as bigint;
  }

  async get(key: string, options: CallOptions = {}): Promise<bigint | null> {
    this.#optionNames.check("counter.get", options, known.CALL);
    const scope = this.#names(key);
    return await this.#ask("counterGet", key, {
      feature: "counters",
      message: (request_id) => ({ type: "counter_get", ...scope, request_id }),
    }, options);
  }

  #names(key: string): { tenant_id: string; namespace: string; cache: string; key: string } {
    return { tenant_id: this.#tenant, namespace: this.namespace, cache: this.cache, key };
  }

  async #ask(
    kind: "counterAdd" | "counterGet",
    key: string,
    other: OtherRequest,
    options: CallOptions,
  ): Promise<bigint | null> {
    requireKey(key, "key", operationOf(kind));
    checkTimeout(options.timeoutMs, operationOf(kind));
    const request = new CacheRequest(this.#scope, kind, key, false, null, null, other);
    // `CacheStream` accepts only `counter_value` for these requests.
    return await this.#engine.request(request, options) as bigint | null;
  }
}

function checkedDelta(delta: bigint | number): bigint {
  const fits = typeof delta === "bigint"
    ? delta >= LEAST && delta <= MOST
    : Number.isSafeInteger(delta);
  if (fits) return BigInt(delta);
  throw new InvalidArgumentError({
    message: typeof delta === "bigint"
      ? `delta must be a signed 64-bit integer, not ${delta}`
      : `delta must be a safe integer or a bigint, not ${delta}`,
    operation: operationOf("counterAdd"),
  });
}
