// Who asks a consumer group for records, and which ones it gets to hold for a while.

/** Who polls. */
export interface Holder {
  /** Grows from each connection of the broker to the next. */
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

/** What is asked for. */
export interface ClaimRequest {
  readonly nowMs: number;
  /** End of what may be handed out. */
  readonly tail: number;
  /** Most records. */
  readonly max: number;
  readonly visibilityMs: number;
  readonly holder: Holder;
  /** Whether the holder takes back what its name holds on older connections. */
  readonly reclaim: boolean;
  /** Names the claims of a worker, which reports when their handlers start. */
  readonly token?: number | undefined;
  /** Claims beyond this many are held in reserve. */
  readonly free?: number | undefined;
}

/** What a poll gets. */
export interface Claimed {
  /** In the order of their offsets. */
  readonly claims: readonly Claim[];
  /** Records that ran out of attempts: to be set aside, then finished. Nobody else gets them. */
  readonly exhausted: readonly number[];
  /** Records were there, and too many are in flight. */
  readonly capped: boolean;
}
