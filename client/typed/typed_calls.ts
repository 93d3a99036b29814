// Passes the calls of a typed stream or cache to its plain handle (spec/client.md §21). Rule: they
// reach it in call order, however long a validation takes.

import { guarded } from "../call/call_guard.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { CallOptions } from "../types.ts";
import type { ValidationTurns } from "../values/validation_turns.ts";
import type { Values } from "../values/values.ts";

export class TypedCalls<Data> {
  readonly values: Values<Data>;
  readonly buffers: ClientCore["buffers"];
  readonly #turns: ValidationTurns;
  readonly #requestTimeoutMs: number;

  constructor(values: Values<Data>, turns: ValidationTurns, core: ClientCore) {
    this.values = values;
    this.#turns = turns;
    this.buffers = core.buffers;
    this.#requestTimeoutMs = core.settings.requestTimeoutMs;
  }

  /** Encodes and validates `all`, and passes their bytes to `send` in the call's turn. */
  async write<Result>(
    operation: string,
    all: readonly unknown[],
    options: CallOptions | undefined,
    send: (payloads: Uint8Array[]) => Result | Promise<Result>,
    key: string | null = null,
  ): Promise<Result> {
    const payloads: Uint8Array[] = [];
    const checks: Promise<unknown>[] = [];
    for (let at = 0; at < all.length; at++) {
      const stored = this.values.bytesOf(all[at], operation);
      if (!("then" in stored)) {
        payloads[at] = stored;
        continue;
      }
      const check = stored.then((bytes) => payloads[at] = bytes);
      // A later value may be refused before this one is awaited.
      check.catch(() => {});
      checks.push(check);
    }
    const checked = checks.length === 0 ? null : Promise.all(checks);
    checked?.catch(() => {});
    return await this.inTurn(operation, options, () => send(payloads), key, checked);
  }

  /** Runs `call` after `checked`, and after the earlier calls on `key` have begun. */
  async inTurn<Result>(
    operation: string,
    options: CallOptions | undefined,
    call: () => Result | Promise<Result>,
    key: string | null = null,
    checked: Promise<unknown> | null = null,
  ): Promise<Result> {
    const { route } = this.values;
    const keys = key === null ? null : [key];
    const earlier = this.#turns.before(route, keys);
    if (earlier === null && checked === null) return await call();
    const ready = guarded(
      operation,
      options ?? {},
      this.#requestTimeoutMs,
      (guard) => guard.wait(Promise.all([earlier, checked])),
    );
    return await this.#turns.run(route, keys, ready, call);
  }
}
