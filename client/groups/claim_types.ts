// A claimed record as the application sees it (spec/client.md §11).

import type { BytesLike, CallOptions, Offset } from "../types.ts";
import type { ErrorText } from "./worker/describe_error.ts";

/** What the ack of a job carries. */
export interface AckOutcome {
  readonly result: Uint8Array | undefined;
  /** Why the job has no result. */
  readonly resultError?: string | undefined;
}

/** Names one record of a group. */
export interface RecordReference {
  /** Its shard. */
  readonly shard: number;
  /** Its position. */
  readonly offset: Offset;
}

/** A record that was set aside; `redrive` and `discard` take it. */
export interface DeadLetter extends RecordReference {
  /** Its bytes. */
  readonly payload: Uint8Array;
  /** Deliveries until it was set aside; 0 = the broker does not know. */
  readonly attempts: number;
  /** What its consumer or the broker said of it; `null` = nothing was kept. */
  readonly reason: string | null;
  /** The payload as UTF-8 text. */
  text(): string;
  /** The payload as JSON. @throws {SyntaxError} it is none */
  json<T = unknown>(): T;
}

/** What can be done with a claimed record. */
export interface ClaimControl {
  /** Finishes the record. A `result` of up to 64 KiB is stored for `job.result()`. */
  ack(options?: CallOptions & { readonly result?: BytesLike | undefined }): Promise<void>;
  /**
   * Gives the record back to the group, after `delayMs` if one is given. After its last delivery
   * it becomes a dead letter with `reason`.
   * @throws {StaleClaimError} it has a new holder; nothing was taken from it
   */
  nack(
    options?: CallOptions & { readonly delayMs?: number; readonly reason?: string | undefined },
  ): Promise<void>;
  /**
   * Makes the claim hold for `extendMs` from now; answers how long it does.
   * @throws {StaleClaimError} it has lapsed or was handed out again
   */
  extend(extendMs: number, options?: CallOptions): Promise<number>;
  /**
   * Sets the record aside as a dead letter, with the first 256 characters of `reason`.
   * @throws {StaleClaimError} the claim has lapsed
   */
  deadLetter(options?: CallOptions & { readonly reason?: string | undefined }): Promise<void>;
}

/** A claim as workers see it: by the clock that is never set. */
export interface HeldClaim extends Claim {
  /** When it lapses, on the monotonic clock. */
  readonly lapsesMs: number;
  /** Its group has limits or priorities, so that a worker should not prefetch. */
  readonly isLimited?: boolean;
  /** Names the claim, if the broker knows workers (spec/jobs.md §4). */
  readonly token?: number | undefined;
  /** Its last worker was lost: the start is reported before the handler is called. */
  readonly wasLost?: boolean;
  /** Acks it with others of this turn; `false`: call `complete`, which is safe to repeat. */
  ackInBatch?(outcome: AckOutcome | undefined): Promise<boolean>;
  /** Acks it. */
  complete(outcome: AckOutcome | undefined): Promise<void>;
  /** Nacks it with a delay, or with `null` sets it aside. */
  fail(delayMs: number | null, failure: ErrorText | undefined): Promise<void>;
  /** Extends a claim whose handler has not started. */
  hold(extendMs: number): Promise<number>;
  /** Gives the record back without using an attempt. */
  release(): Promise<void>;
}

/** A record that this client has claimed; it is owed to the group until it is settled. */
export interface Claim extends ClaimControl, AsyncDisposable {
  /** Its shard. */
  readonly shard: number;
  /** Its position in the shard's log. */
  readonly offset: Offset;
  /** Deliveries so far, this one included; 0 = the broker did not say. */
  readonly attempts: number;
  /** Its bytes. */
  readonly payload: Uint8Array;
  /** The key that was stored with it. */
  readonly recordKey: Uint8Array | undefined;
  /** Its headers, in order. */
  readonly headers: readonly (readonly [name: string, value: Uint8Array])[];
  /** The last header of this name, as text. */
  header(name: string): string | undefined;
  /** Runs `run` in the trace context of the publisher. */
  traced<T>(run: () => T): T;
  /** Who published it, when the client asked for publishers. */
  readonly publisher?: string;
  /** When it was appended, if the client asked to be told and the broker knows. */
  readonly time?: Date | undefined;
  /** Offsets right before this one that hold no record for the group. */
  readonly skippedBefore: bigint;
  /** When the claim lapses, as the broker granted; an estimate with older brokers. */
  readonly deadline: Date;
  /** Whether it was acked, nacked or set aside. */
  readonly settled: boolean;
  /** The payload as UTF-8 text. */
  text(): string;
  /** The payload as JSON. */
  json<T = unknown>(): T;
}
