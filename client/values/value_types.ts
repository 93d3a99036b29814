// The schema and the codec of a queue, stream or cache, as the application sees them
// (spec/client.md §21).

import type { BytesLike } from "../types.ts";

/** The result of validating a value with a Standard Schema. */
export type SchemaResult<Data> =
  | { readonly value: Data; readonly issues?: undefined }
  | {
    readonly issues: readonly {
      readonly message: string;
      readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
    }[];
  };

/** A schema of Zod, Valibot, ArkType or any other library that implements Standard Schema. */
export interface JobSchema<Data> {
  /** The Standard Schema property that validates a value. */
  readonly "~standard": {
    readonly validate: (value: unknown) => SchemaResult<Data> | Promise<SchemaResult<Data>>;
  };
}

/** The part of a Standard Schema that declares the type it accepts. */
export interface SchemaInput<Input> {
  /** The Standard Schema property that declares the input type. */
  readonly "~standard": { readonly types?: { readonly input: Input } | undefined };
}

/** The type that a schema accepts. */
export type InputOf<Schema> = Schema extends SchemaInput<infer Input> ? Input : never;

/** The type that a schema returns. */
export type OutputOf<Schema> = Schema extends JobSchema<infer Data> ? Data : never;

/** Converts job data and results to bytes and back. */
export interface JobCodec {
  /** Encodes a value; a returned string is stored as UTF-8. */
  encode(value: unknown): BytesLike;
  /** Decodes stored bytes; a promise is refused. If it throws, the job becomes a dead letter. */
  decode(bytes: Uint8Array): unknown;
}
