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
  /** Whether the stream is stored on disk, which needs a broker with durable storage. */
  readonly durable: boolean;
  /** Distinguishes the stream from earlier ones of its name; absent for catalog file entries. */
  readonly incarnation?: number;
  /** Stands in for `incarnation` in log ids, and is not part of any file's name. */
  readonly creation?: number;
}

/** The part of a stream's state that its shards can see. */
export interface RegisteredStream {
  readonly definition: StreamDefinition;
  /** `false` once removed: nothing is appended any more. */
  readonly active: boolean;
}
