// The definition of a stream. It is separate from the registry to avoid an import cycle.

/** The definition of a stream (spec/semantics.md §1). */
export interface StreamDefinition {
  readonly tenant: string;
  readonly namespace: string;
  readonly stream: string;
  /** Shard count, 1 to 1024. */
  readonly shards: number;
  /** How a key picks its shard. */
  readonly routing: "modulo" | "jump_hash";
  /** Whether it is stored on disk; needs durable storage. */
  readonly durable: boolean;
  /**
   * Distinguishes it from earlier streams of the same name; absent if it comes from a catalog file.
   */
  readonly incarnation?: number;
}

/** A stream as its shards know it. */
export interface RegisteredStream {
  readonly definition: StreamDefinition;
  /** `false` once removed: nothing is appended any more. */
  readonly active: boolean;
}
