// What a stream is, for everything below the registry that knows all of them.

/** What a stream is declared to be (spec/semantics.md §1). */
export interface StreamDefinition {
  readonly tenant: string;
  readonly namespace: string;
  readonly stream: string;
  /** Width, 1 to 1024. */
  readonly shards: number;
  /** How a key picks its shard. */
  readonly routing: "modulo" | "jump_hash";
  /** Kept on disk; needs durable storage. */
  readonly durable: boolean;
  /** Tells it from others that had its name before; absent: a catalog file lists it. */
  readonly incarnation?: number;
}

/** A stream as its shards know it. */
export interface RegisteredStream {
  readonly definition: StreamDefinition;
  /** `false` once removed: nothing is appended any more. */
  readonly active: boolean;
}
