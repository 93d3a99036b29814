// The schema and the codec of a typed stream or cache, which are those of a queue (spec/client.md
// §21). Rule: calls reach the plain handle in call order, however long a validation takes.

import { guarded } from "../call/call_guard.ts";
import { FelixError } from "../errors/felix_error.ts";
import {
  checkedData,
  checkSchema,
  encode,
  JSON_CODEC,
  validateStored,
} from "../jobs/job_content.ts";
import type { JobCodec, JobSchema } from "../jobs/queue_types.ts";
import type { Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";
import type { ValidationTurns } from "./validation_turns.ts";

const ANYTHING: JobSchema<unknown> = { "~standard": { validate: (value) => ({ value }) } };

/** A stored value as its schema's output, or why it has none. */
export type Outcome<Data> = { readonly data: Data } | { readonly error: unknown };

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

/** @throws {FelixError} `invalid_data`, or what the validator has thrown */
export function dataOf<Data>(outcome: Outcome<Data>): Data {
  if ("data" in outcome) return outcome.data;
  throw outcome.error;
}

/** Adds the member `data`. One that throws is hidden, so that the holder can still be logged. */
export function withData<Holder extends object, Data>(
  holder: Holder,
  outcome: Outcome<Data>,
): Holder & { readonly data: Data } {
  const member = "data" in outcome
    ? { value: outcome.data, enumerable: true }
    : { get: () => dataOf(outcome), enumerable: false };
  return Object.defineProperty(holder, "data", { ...member, configurable: true }) as never;
}

/** Marks the result of a typed `getMany`, which a step can store although it is a `Map`. */
export const TYPED_MAP: unique symbol = Symbol.for("felix.typedMap");

/** The member that `withData` has added, in the form in which a step stores it. */
export function storedData(holder: object): { data?: unknown; dataError?: string } {
  try {
    return "data" in holder ? { data: holder.data } : {};
  } catch (error) {
    return { dataError: String((error as Error)?.message) };
  }
}

/** Makes `data` throw again, if `storedData` has found that. */
export function restoredData<Holder extends object>(holder: Holder): Holder {
  if (!("dataError" in holder)) return holder;
  const error = new FelixError("invalid_data", {
    message: `${holder.dataError}`,
    operation: "read",
  });
  return withData(holder, { error });
}

/** `plain`, with the members of `typed` in place of its own. */
export function overlay<Plain extends object, Typed extends object>(
  plain: Plain,
  typed: Typed,
): Omit<Plain, keyof Typed> & Typed {
  return new Proxy(typed, {
    get(_, name) {
      if (name in typed) return Reflect.get(typed, name);
      const member = Reflect.get(plain, name);
      return typeof member === "function" ? member.bind(plain) : member;
    },
    has: (_, name) => name in typed || name in plain,
  }) as never;
}

/** Converts each item of `source`. Ending the iteration ends that of `source`. */
export async function* mapped<Item, Result>(
  source: AsyncIterable<Item>,
  convert: (item: Item) => Result | Promise<Result>,
): AsyncGenerator<Result> {
  for await (const item of source) yield convert(item);
}
