// The types of a claim: a record that a consumer holds for a limited time.

/** The consumer that polls. */
export interface Holder {
  /** The connection's number, which increases with each connection of the broker. */
  readonly connection: number;
  /** The name of the group member, which is stable across reconnects; `null` if it gave none. */
  readonly member: string | null;
  /** The ids of the worker and of its poll, by which it names claims that it has yet to receive. */
  readonly worker?: number | undefined;
  readonly poll?: bigint;
}

/** One delivery of one record. */
export interface Claim {
  readonly offset: number;
  /** Number of times that the record has been delivered, including this time. */
  readonly attempts: number;
}

/** The delivery that a consumer's request is about. */
export interface Delivery {
  readonly offset: number;
  /** The number of the delivery. An ack, nack or dead letter without it applies to any delivery. */
  readonly attempts?: number | undefined;
  /** The token of the poll, if the consumer is a job worker. */
  readonly token?: number | undefined;
}

/** Reads the delivery that a request names. On the wire, 0 stands for an absent field. */
export function deliveryOf(
  { offset, attempts, token }: Omit<Delivery, "offset"> & { readonly offset: bigint },
): Delivery {
  return { offset: Number(offset), attempts: attempts || undefined, token: token || undefined };
}

export interface ClaimRequest {
  readonly nowMs: number;
  /** Only records below this offset may be delivered. */
  readonly tail: number;
  /** Maximum number of records to claim. */
  readonly max: number;
  readonly visibilityMs: number;
  readonly holder: Holder;
  /** Whether to take over the claims that the same named member holds on older connections. */
  readonly reclaim: boolean;
  /** Set if the consumer is a job worker. It identifies the claims of this poll. */
  readonly token?: number | undefined;
  /** Number of the worker's idle handlers. Claims beyond this number count as prefetched. */
  readonly free?: number | undefined;
}

export interface Claimed {
  /** The new claims, sorted by offset. */
  readonly claims: readonly Claim[];
  /** Records that ran out of attempts. They are withheld until the caller dead-letters them. */
  readonly exhausted: readonly number[];
  /** More records were available, but the in-flight limit was reached. */
  readonly capped: boolean;
}
