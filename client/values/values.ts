// The schema and the codec of one queue, stream or cache (spec/client.md §21). Rule: what is stored
// is the value that the caller gave, never the schema's output.

import { FelixError } from "../errors/felix_error.ts";
import type { Route } from "../routing/route.ts";
import { encode, JSON_CODEC, warningOfPromises } from "./codec.ts";
import type { Outcome } from "./outcome.ts";
import { checkedData, checkSchema, validateStored } from "./schema.ts";
import { instabilityOf } from "./unstable_schema.ts";
import type { JobCodec, JobSchema } from "./value_types.ts";

const ANYTHING: JobSchema<unknown> = { "~standard": { validate: (value) => ({ value }) } };
/** How many of the values that a client writes to a resource are examined for instability. */
const EXAMINED_VALUES = 100;
/** A larger value is not examined, because that costs several times as much as its write. */
const EXAMINED_BYTES = 4096;
const ASYNCHRONOUS_DECODE = "returns a promise from decode, which is not awaited and becomes the " +
  "data; decode synchronously, and do asynchronous work in the schema or after the read";

export class Values<Data> {
  readonly route: Route;
  readonly schema: JobSchema<Data> | undefined;
  readonly codec: JobCodec;
  readonly #warnOnce: (message: string) => void;

  /** @throws {InvalidArgumentError} `schema` is no Standard Schema */
  constructor(
    route: Route,
    { schema, codec }: { readonly schema?: JobSchema<Data>; readonly codec?: JobCodec },
    warnOnce: (message: string) => void,
    operation: string,
  ) {
    checkSchema(schema, operation);
    this.route = route;
    this.schema = schema;
    const warn = () => warnOnce(`the codec of ${route.resource} ${ASYNCHRONOUS_DECODE}`);
    const isOwn = codec && codec !== JSON_CODEC;
    this.codec = isOwn ? warningOfPromises(codec, warn) : JSON_CODEC;
    this.#warnOnce = warnOnce;
  }

  /** The bytes to store for `value`. @throws {InvalidArgumentError} */
  encode(value: unknown, operation: string): Uint8Array {
    return encode(this.codec, value, operation, this.#warnOnce);
  }

  /**
   * Validates `value`, whose bytes are `payload`. Returns a promise only if the schema is
   * asynchronous or the value is invalid. @throws {InvalidArgumentError}
   */
  validate(value: unknown, payload: Uint8Array, operation: string): Promise<void> | null {
    const { route, schema, codec } = this;
    if (schema === undefined) return null;
    const result = validateStored(schema, codec, value, payload, operation);
    if ("then" in result) return result;
    if (route.examinedValues < EXAMINED_VALUES && payload.length <= EXAMINED_BYTES) {
      route.examinedValues++;
      const problem = instabilityOf(schema, codec, payload, result.value);
      if (problem !== null) this.#warnOnce(`the schema of ${route.resource} ${problem}`);
    }
    return null;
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
