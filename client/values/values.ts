// The schema and the codec of one queue, stream or cache (spec/client.md §21). Rule: what is stored
// is the schema's output for the content that the value had at the time of the call.

import { FelixError } from "../errors/felix_error.ts";
import type { Route } from "../routing/route.ts";
import { checkedCodec, encode } from "./codec.ts";
import type { Outcome } from "./outcome.ts";
import { checkedData, checkSchema, outputBytes, type StoredBytes } from "./schema.ts";
import type { JobCodec, JobSchema } from "./value_types.ts";

const ANYTHING: JobSchema<unknown> = { "~standard": { validate: (value) => ({ value }) } };

export class Values<Data> {
  readonly route: Route;
  readonly schema: JobSchema<Data> | undefined;
  readonly codec: JobCodec;

  /** @throws {InvalidArgumentError} `schema` is no Standard Schema, or `codec` is asynchronous */
  constructor(
    route: Route,
    { schema, codec }: { readonly schema?: JobSchema<Data>; readonly codec?: JobCodec },
    operation: string,
  ) {
    checkSchema(schema, operation);
    this.route = route;
    this.schema = schema;
    this.codec = checkedCodec(codec, operation);
  }

  /** The bytes to store for `value`. @throws {InvalidArgumentError} */
  bytesOf(value: unknown, operation: string): StoredBytes {
    const { schema, codec } = this;
    return schema ? outputBytes(schema, codec, value, operation) : encode(codec, value, operation);
  }

  /** The first half of `bytesOf`, which takes the content. @throws {InvalidArgumentError} */
  encode(value: unknown, operation: string): Uint8Array {
    return encode(this.codec, value, operation);
  }

  /**
   * The second half of `bytesOf`, for the `payload` that `encode` has returned. With a synchronous
   * schema, `value` must not have changed since. @throws {InvalidArgumentError}
   */
  applySchema(value: unknown, payload: Uint8Array, operation: string): StoredBytes {
    const { schema, codec } = this;
    return schema === undefined ? payload : outputBytes(schema, codec, value, operation, payload);
  }

  /** Decodes and validates a stored value. `where` names its key or offset. Never rejects. */
  async outcomeOf(
    bytes: Uint8Array,
    operation: string,
    where: () => string,
  ): Promise<Outcome<Data>> {
    const schema = this.schema ?? ANYTHING as JobSchema<Data>;
    const outcome = await checkedData(this.codec, schema, bytes, operation);
    if ("data" in outcome || !outcome.isPermanent) return outcome;
    const { resource } = this.route;
    const cause = outcome.error;
    const message = `${where()} of ${resource} is invalid: ${(cause as Error)?.message}`;
    return { error: new FelixError("invalid_data", { message, operation, resource, cause }) };
  }
}
