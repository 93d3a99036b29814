// The types of a claim: a record that a consumer holds for a limited time.

/** The consumer that polls. */
export interface Holder {
  /** The connection's number, which increases with each connection of the broker. */
  readonly connection: number;
  /** Identity of a named member; `null`: no name was given. */
  readonly member: string | null;
}

/** One delivery of one record. */
export interface Claim {
  readonly offset: number;
  /** Deliveries of the record, this one included. */
  readonly attempts: number;
}

/** A request for claims. */
export interface ClaimRequest {
  readonly nowMs: number;
  /** Only records below this offset may be delivered. */
  readonly tail: number;
  /** Maximum records. */
  readonly max: number;
  readonly visibilityMs: number;
  readonly holder: Holder;
  /** Whether to take over the claims that the same named member holds on older connections. */
  readonly reclaim: boolean;
  /** Identifies the claims of a worker, a consumer that reports when its handlers start. */
  readonly token?: number | undefined;
  /** The worker's free handlers; claims beyond this number are prefetched. */
  readonly free?: number | undefined;
}

/** The result of a claim request. */
export interface Claimed {
  /** In the order of their offsets. */
  readonly claims: readonly Claim[];
  /** Records that ran out of attempts. They are withheld until the caller dead-letters them. */
  readonly exhausted: readonly number[];
  /** More records were available, but the in-flight limit was reached. */
  readonly capped: boolean;
}
