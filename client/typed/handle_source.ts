// The signatures of `stream` and `cache`, which a client and a namespace view share.

import type { CacheHandle } from "../cache/cache_handle.ts";
import type { JobCodec, JobSchema, SchemaInput } from "../values/value_types.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import type { TypedCache } from "./cache_types.ts";
import type { TypedStream } from "./stream_types.ts";

/**
 * Makes a stream or cache take and return values instead of bytes, as a queue does. `schema` is a
 * Standard Schema, which checks each value when it is written and read; a write stores its
 * output. `codec` replaces JSON.
 */
export type ValueOptions<Data, Input = Data> =
  | { readonly schema: JobSchema<Data> & SchemaInput<Input>; readonly codec?: JobCodec }
  | { readonly schema?: never; readonly codec: JobCodec };

/** Gives out handles for streams and caches. */
export interface HandleSource<StreamOptions, CacheOptions> {
  /** Returns a handle for a stream of typed values. */
  stream<Data, Input = Data>(
    name: string,
    options: StreamOptions & ValueOptions<Data, Input>,
  ): TypedStream<Data, Input | Data>;
  /** Never matches: it makes the compiler say what a call with only a type argument lacks. */
  stream<Data>(
    name: "a stream with a type needs the option schema or codec; without one, it has bytes",
  ): TypedStream<Data>;
  /** Returns a handle for a stream; sends no request. */
  stream(name: string, options?: StreamOptions): StreamHandle;
  /** Returns a handle for a cache of typed values. */
  cache<Data, Input = Data>(
    name: string,
    options: CacheOptions & ValueOptions<Data, Input>,
  ): TypedCache<Data, Input | Data>;
  /** Never matches: it makes the compiler say what a call with only a type argument lacks. */
  cache<Data>(
    name: "a cache with a type needs the option schema or codec; without one, it has bytes",
  ): TypedCache<Data>;
  /** Returns a handle for a cache; sends no request. */
  cache(name: string, options?: CacheOptions): CacheHandle;
}
