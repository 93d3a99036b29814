// The schema and the codec of a typed stream or cache, which are those of a queue (spec/client.md
// §21). Rule: calls reach the plain handle in call order, however long a validation takes.

import { guarded } from "../call/call_guard.ts";
import { FelixError } from "../errors/felix_error.ts";
import { checkedData, checkSchema, validateStored } from "./schema.ts";
import { encode, JSON_CODEC } from "./codec.ts";
import type { JobCodec, JobSchema } from "./value_types.ts";
import type { Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";
import type { Outcome } from "./outcome.ts";
import type { ValidationTurns } from "./validation_turns.ts";

const ANYTHING: JobSchema<unknown> = { "~standard": { validate: (value) => ({ value }) } };

/** What a typed handle needs of its client. */
export interface ValuesContext {
  readonly route: Route;
  readonly requestTimeoutMs: number;
  readonly warnOnce: (message: string) => void;
  readonly turns: ValidationTurns;
}

export class Values<Data> {
  readonly #context: ValuesContext;
  readonly #schema: JobSchema<Data>;
  readonly #codec: JobCodec;

  constructor(
    context: ValuesContext,
    { schema, codec }: { readonly schema?: JobSchema<Data>; readonly codec?: JobCodec },
    operation: string,
  ) {
    checkSchema(schema, operation);
    this.#context = context;
    this.#schema = schema ?? ANYTHING as JobSchema<Data>;
    this.#codec = codec ?? JSON_CODEC;
  }

  /** Encodes and validates `values`, and passes their bytes to `send` in the call's turn. */
  async write<Result>(
    operation: string,
    values: readonly unknown[],
    options: CallOptions | undefined,
    send: (payloads: Uint8Array[]) => Result | Promise<Result>,
    key: string | null = null,
  ): Promise<Result> {
    const { warnOnce } = this.#context;
    const payloads = values.map((value) => encode(this.#codec, value, operation, warnOnce));
    const checks = this.#schema === ANYTHING ? [] : payloads.flatMap((payload, at) => {
      const check = validateStored(this.#schema, this.#codec, values[at], payload, operation);
      // The validator may throw at a later value, before this one is awaited.
      check?.catch(() => {});
      return check ?? [];
    });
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
    const { route, turns, requestTimeoutMs } = this.#context;
    const earlier = turns.before(route, key);
    if (earlier === null && checked === null) return await call();
    const ready = guarded(
      operation,
      options ?? {},
      requestTimeoutMs,
      (guard) => guard.wait(Promise.all([earlier, checked])),
    );
    const begun = ready.then(() => ({ result: call() }));
    turns.add(route, key, Promise.allSettled([earlier, begun]));
    return await (await begun).result;
  }

  /** Decodes and validates a stored value. `where` names its key or offset. Never rejects. */
  async outcomeOf(
    bytes: Uint8Array,
    operation: string,
    where: () => string,
  ): Promise<Outcome<Data>> {
    const outcome = await checkedData(this.#codec, this.#schema, bytes, operation);
    if ("data" in outcome || !outcome.isPermanent) return outcome;
    const { resource } = this.#context.route;
    const cause = outcome.error;
    const message = `${where()} of ${resource} is invalid: ${(cause as Error)?.message}`;
    return { error: new FelixError("invalid_data", { message, operation, resource, cause }) };
  }
}
