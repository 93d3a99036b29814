// The signatures of `stream` and `cache`, which a client and a namespace view share. Callers get
// the handle that fits their options, and wrappers and fakes need only the plain signature. The
// reference shows each `@signature` in place of its declaration.

import type { IterableCacheHandle } from "../cache/cache_handle.ts";
import type { JobCodec, JobSchema, SchemaInput } from "../values/value_types.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import type { TypedCache } from "./cache_types.ts";
import type { TypedStream } from "./stream_types.ts";

/**
 * Makes a stream or cache take and return values instead of bytes, as a queue does. `schema` is a
 * Standard Schema, which checks each value when it is written and read. `codec` replaces JSON.
 */
export type ValueOptions<Data, Input = Data> =
  | { readonly schema: JobSchema<Data> & SchemaInput<Input>; readonly codec?: JobCodec }
  | { readonly schema?: never; readonly codec: JobCodec };

// Why the overloads look like this:
// - Both overloads have the same type parameters, or a wrapper's parameters would get no types.
// - When an implementation is checked, every type parameter is `any`. So any handle fits `Handle`,
//   and `Erased`, which is `never` in a call, admits the plain options. With it, `cache` returns
//   `Handle`, since no other type fits both fakes with an older handle and callers of the newest.
// - A call that names `Data` without a schema or codec fits neither overload.

/** Gives out handles for streams and caches. */
export interface HandleSource<StreamOptions, CacheOptions> {
  /**
   * Returns a handle for a stream of typed values. Pass at most the types `Data` and `Input`.
   * @signature stream<Data, Input = Data>(
   *   name: string,
   *   options: StreamOptions & ValueOptions<Data, Input>,
   * ): TypedStream<Data, Input | Data>
   */
  stream<
    Data = unknown,
    Input = Data,
    Handle = TypedStream<Data, Input | Data>,
    Erased extends never = never,
  >(
    name: string,
    options: (StreamOptions & ValueOptions<Data, Input>) | Erased,
  ): NoInfer<Handle>;
  /**
   * Returns a handle for a stream; sends no request.
   * @signature stream(name: string, options?: StreamOptions): StreamHandle
   */
  stream<
    Data = unknown,
    Input = Data,
    Handle = TypedStream<Data, Input | Data>,
    _Erased extends never = never,
  >(
    name: unknown extends Data ? string : never,
    options?: StreamOptions,
  ): NoInfer<unknown extends Data ? StreamHandle : Handle>;
  /**
   * Returns a handle for a cache of typed values. Pass at most the types `Data` and `Input`.
   * @signature cache<Data, Input = Data>(
   *   name: string,
   *   options: CacheOptions & ValueOptions<Data, Input>,
   * ): TypedCache<Data, Input | Data>
   */
  cache<
    Data = unknown,
    Input = Data,
    Handle = TypedCache<Data, Input | Data>,
    Erased extends never = never,
  >(
    name: string,
    options: (CacheOptions & ValueOptions<Data, Input>) | Erased,
  ): NoInfer<Handle>;
  /**
   * Returns a handle for a cache; sends no request.
   * @signature cache(name: string, options?: CacheOptions): IterableCacheHandle
   */
  cache<
    Data = unknown,
    Input = Data,
    Handle = TypedCache<Data, Input | Data>,
    Erased extends never = never,
  >(
    name: unknown extends Data ? string : never,
    options?: CacheOptions,
  ): NoInfer<
    unknown extends Erased ? Handle : unknown extends Data ? IterableCacheHandle : Handle
  >;
}
