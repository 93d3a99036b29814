// Options and results of publishing (spec/client.md §5). Conflicting options are rejected here,
// before a call is created.

import { checkTimeout } from "../call/call_guard.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { ShardChoice } from "../routing/shard_choice.ts";
import type { StreamCheckpoint } from "../subscribe/checkpoint.ts";
import type { AckMode, CallOptions, Offset, PublishResult } from "../types.ts";
import type { RecordFields } from "./record_blocks.ts";

/** Settings of `publish` and `publishBatch`; those of `RecordFields` apply to every record. */
export interface PublishOptions extends CallOptions, ShardChoice, RecordFields {
  /**
   * The ack mode, which decides when the call resolves; default `perMessage` for one record,
   * `perBatch` for a batch.
   */
  readonly ack?: AckMode;
  /**
   * `report` (default) never resends a frame whose outcome is unknown. `atLeastOnce` resends it
   * until it is acknowledged, and sets `mayBeDuplicated`. See `dedupeMs` for a publish with an id.
   */
  readonly delivery?: "report" | "atLeastOnce";
  /** Without a `key`: sends the call to a random shard instead of shard 0; default false. */
  readonly spread?: boolean;
  /** Retry when the broker confirms that nothing was applied; default true. */
  readonly retrySafe?: boolean;
  /**
   * Write only if the shard's next offset is this one, else fail with `OffsetMismatchError`;
   * durable streams only. `delivery` and `retrySafe` are then ignored.
   */
  readonly expectedOffset?: Offset;
  /** The `logId` of the page that `expectedOffset` is from; the write fails in another log. */
  readonly logId?: string | undefined;
  /**
   * Stores the records now and appends them, once, after this many milliseconds; durable streams
   * only. The result has no offset, and a batch is not atomic.
   */
  readonly delayMs?: number;
  /**
   * Names the record or the whole batch: a string of at most 128 characters, or a whole number.
   * Another publish with this id stores nothing, and returns the first offset with `duplicate`;
   * durable streams only. An id belongs to the shard and to the subject of the first record, so
   * repeat the same `key` and `subject` with it. It never selects the shard. Excludes `spread`,
   * `delayMs` and `expectedOffset`.
   */
  readonly id?: unknown;
  /**
   * For how many milliseconds `id` stays taken; default five minutes. If this is at least twice the
   * call's timeout and `delivery` is not set, a publish whose response is lost is sent again.
   */
  readonly dedupeMs?: number | undefined;
  /**
   * Write only if the record's shard has no later record with these subjects, else fail with
   * `OffsetMismatchError`; durable streams only. Needs the permission to read the subjects. With
   * several shards it needs `key` or `shard`, unless the only filter is the record's own subject. A
   * duplicate `id` succeeds without this check.
   */
  readonly ifUnchanged?: IfUnchanged | undefined;
}

/** The condition that no record with certain subjects was published after they were read. */
export interface IfUnchanged {
  /** Subject filters, as in `read`. */
  readonly subjects: readonly string[];
  /**
   * The `checkpoint` of a page that was read with `last`; the publish is refused without one. It
   * fails with `OffsetMismatchError` if retention or a failover has removed records that the check
   * needs, and with `NotFoundError` if the stream was recreated.
   */
  readonly since: StreamCheckpoint | undefined;
}

export type { PublishResult };

/** The result of a frame, in which each record may have had an id of its own. */
export interface FrameResult extends PublishResult {
  /** The first offset of each duplicate, by index. The other records start at `offset`. */
  readonly duplicates?: ReadonlyMap<number, Offset>;
}

/** Wire encoding of the ack modes (spec/wire.md §5.3); 0 = no ack prefix. */
export const ACK_BYTE = { none: 0, perMessage: 1, perBatch: 2 } as const satisfies Record<
  AckMode,
  0 | 1 | 2
>;

/** Checks options. @throws {InvalidArgumentError} */
export function checkPublishOptions(
  options: Pick<PublishOptions, "ack" | "delivery" | "expectedOffset" | "logId" | "timeoutMs">,
  ack: AckMode,
  operation: string,
): void {
  if (!(ack in ACK_BYTE)) {
    throw new InvalidArgumentError({ message: `no such ack mode: ${ack}`, operation });
  }
  const delivery = options.delivery ?? "report";
  if (delivery !== "report" && delivery !== "atLeastOnce") {
    throw new InvalidArgumentError({ message: `no such delivery: ${delivery}`, operation });
  }
  if (ack === "none" && delivery === "atLeastOnce") {
    throw new InvalidArgumentError({
      message: 'ack "none" has no response, so it cannot be delivered at least once',
      operation,
    });
  }
  if (ack === "none" && options.expectedOffset !== undefined) {
    throw new InvalidArgumentError({
      message: 'ack "none" has no response, so it cannot be used with expectedOffset',
      operation,
    });
  }
  if (options.logId !== undefined && options.expectedOffset === undefined) {
    throw new InvalidArgumentError({ message: "logId needs expectedOffset", operation });
  }
  checkTimeout(options.timeoutMs, operation);
}

/** The result for record `index` of a frame. */
export function resultOfRecord(result: PublishResult, index: number): PublishResult {
  const offset = result.offset === null ? null : result.offset + BigInt(index);
  return { ...result, offset, count: 1 };
}
