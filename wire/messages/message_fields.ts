// Members that many messages share: the request id, and the resource that a message is about.

/** A request, or the response to it. */
export interface WithRequestId {
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
}

/** A message about a namespace or a resource in it. */
export interface AboutNamespace {
  /** The tenant, which must be the one that the connection authenticated for. */
  readonly tenant_id: string;
  /** Name of the namespace. */
  readonly namespace: string;
}

/** A message about a cache. */
export interface AboutCache extends AboutNamespace {
  /** Name of the cache. */
  readonly cache: string;
}

/** A message about one key of a cache. */
export interface AboutKey extends AboutCache {
  /** The key, which also selects the cache's shard. */
  readonly key: string;
}

/** A message about a stream or queue. */
export interface AboutStream extends AboutNamespace {
  /** Name of the stream. */
  readonly stream: string;
}

/** A message about one shard of a stream. */
export interface AboutShard extends AboutStream {
  /** Index of the shard, from 0. */
  readonly shard: number;
}

/** A message about a consumer group on one shard. */
export interface AboutGroup extends AboutShard {
  /** Name of the consumer group. */
  readonly group: string;
}
