// Passes the calls of a typed stream or cache to its plain handle (spec/client.md §21). Rule: they
// reach it in call order, however long a validation takes.

import type { Holder } from "../call/accepted_calls.ts";
import { CallEntry } from "../call/call_entry.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { CallOptions } from "../types.ts";
import type { Values } from "../values/values.ts";

export class TypedCalls<Data> {
  readonly values: Values<Data>;
  readonly holders: Set<Holder>;
  readonly #entry: CallEntry;

  constructor(values: Values<Data>, core: ClientCore) {
    this.values = values;
    this.holders = core.accepted.holders;
    this.#entry = new CallEntry(core, values.route, null);
  }

  /** Encodes and validates `all`, and passes their bytes to `send` in the call's turn. */
  async write<Options extends CallOptions, Result>(
    operation: string,
    all: readonly unknown[],
    options: Options | undefined,
    send: (options: Options, payloads: Uint8Array[]) => Promise<Result>,
    key?: string,
  ): Promise<Result> {
    const stored = all.map((value) => {
      const bytes = this.values.bytesOf(value, operation);
      // A later value may be refused before this one is awaited.
      if ("then" in bytes) bytes.catch(() => {});
      return bytes;
    });
    const checked = stored.some((bytes) => "then" in bytes)
      ? Promise.all(stored)
      : stored as Uint8Array[];
    const keys = key === undefined ? null : [key];
    return await this.#entry.inTurn(operation, options, { keys, checked }, send);
  }

  /** Runs `call` after the earlier calls on `key` have begun; without a key, after all. */
  inTurn<Options extends CallOptions, Result>(
    operation: string,
    options: Options | undefined,
    call: (options: Options) => Promise<Result>,
    key?: string,
  ): Promise<Result> {
    const keys = key === undefined ? null : [key];
    return this.#entry.inTurn(operation, options, { keys, checked: null }, call);
  }
}
