// Programs that wrap or fake a client. They implement its methods, which the records in `released/`
// compare only from the caller's side.

import type * as felix from "@felix/client";

type Opener = "stream" | "cache" | "group";

export function prefixed(client: felix.FelixClient): Pick<felix.FelixClient, Opener> {
  return {
    stream: (name, options) => client.stream(`staging-${name}`, options),
    cache: (name, options) => client.cache(`staging-${name}`, options),
    group: (stream, group, options) => client.group(`staging-${stream}`, group, options),
  };
}

export function prefixedView(view: felix.NamespaceView): Pick<felix.NamespaceView, Opener> {
  return {
    stream: (name, options) => view.stream(`staging-${name}`, options),
    cache: (name, options) => view.cache(`staging-${name}`, options),
    group: (stream, group, options) => view.group(`staging-${stream}`, group, options),
  };
}

/** Has the signatures of 0.7.0. */
export class Wrapper implements Pick<felix.FelixClient, Opener>, Pick<felix.NamespaceView, Opener> {
  constructor(readonly client: felix.FelixClient) {}

  stream(name: string, options?: felix.HandleOptions): felix.StreamHandle {
    return this.client.stream(name, options);
  }

  cache(name: string, options?: felix.CacheHandleOptions): felix.FullCacheHandle {
    return this.client.cache(name, options);
  }

  group(stream: string, group: string, options?: felix.GroupOptions): felix.GroupHandle {
    return this.client.group(stream, group, options);
  }
}

export function fake(
  stream: felix.StreamHandle,
  cache: felix.FullCacheHandle,
  group: felix.GroupHandle,
): Pick<felix.FelixClient, Opener> & Pick<felix.NamespaceView, Opener> {
  return { stream: () => stream, cache: () => cache, group: () => group };
}

/** Has the overloads of 0.8.0. */
export interface Of080 {
  stream<Data = unknown, Input = Data, Handle = felix.TypedStream<Data, Input | Data>>(
    name: string,
    options: felix.StreamHandleOptions & felix.ValueOptions<Data, Input>,
  ): NoInfer<Handle>;
  stream(name: string, options?: felix.StreamHandleOptions): felix.StreamHandle;
  cache<Data = unknown, Input = Data, Handle = felix.TypedCache<Data, Input | Data>>(
    name: string,
    options: felix.CacheHandleOptions & felix.ValueOptions<Data, Input>,
  ): NoInfer<Handle>;
  cache(name: string, options?: felix.CacheHandleOptions): felix.IterableCacheHandle;
}

export function of080(
  wrapper: Of080,
  client: felix.FelixClient,
): [Pick<felix.FelixClient, "stream" | "cache">, Of080] {
  return [wrapper, client];
}

/** Handles that are named by the type of their method. */
export function inferred(
  stream: ReturnType<felix.FelixClient["stream"]>,
  cache: ReturnType<felix.FelixClient["cache"]>,
  [name, options]: Parameters<felix.FelixClient["cache"]>,
): [felix.StreamHandle, felix.IterableCacheHandle, string, felix.CacheHandleOptions | undefined] {
  return [stream, cache, name, options];
}

/** The lines that docs/upgrades.md tells a program of 0.7.0 to write. */
export function changed(
  client: felix.FelixClient,
  text: string,
  fakeCache?: felix.FullCacheHandle,
): [felix.StreamHandle, felix.FullCacheHandle] {
  const orders = client.stream("orders", JSON.parse(text) as felix.HandleOptions);
  let sessions: felix.FullCacheHandle = client.cache("sessions");
  if (fakeCache) sessions = fakeCache;
  return [orders, sessions];
}

/** Uses a client and a view alike. */
export function scoped(client: felix.FelixClient, namespace?: string): unknown[] {
  const source = namespace === undefined ? client : client.namespace(namespace);
  return [source.stream("orders").publish("x"), source.cache("users", { create: true }).get("k")];
}

/** Passes `cache` where the application has declared its own signature. */
export function narrowed(client: felix.FelixClient): felix.IterableCacheHandle[] {
  const caches: { cache(name: string): felix.IterableCacheHandle } = client;
  const open = <Handle>(source: (name: string) => Handle): Handle => source("users");
  return [caches.cache("a"), client.cache.call(client, "b"), open(client.cache.bind(client))];
}

export function typedOver(plain: felix.GroupHandle): felix.TypedGroup<number>["consume"] {
  return (handler, options) =>
    plain.consume((claim, context) => handler(Object.assign(claim, { data: 1 }), context), options);
}
