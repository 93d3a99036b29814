// Options and results of publishing (spec/client.md §5). Conflicting options are rejected here,
// before a call is created.

import { checkTimeout } from "../call/call_guard.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { ShardChoice } from "../routing/shard_choice.ts";
import type { AckMode, CallOptions, Offset } from "../types.ts";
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
   * until it is acknowledged, and sets `mayBeDuplicated`.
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
}

/** The result of a publish. */
export interface PublishResult {
  /** Offset of the first record (record *i* is at `offset + i`); `null` if not reported. */
  readonly offset: Offset | null;
  /** Records in the frame. */
  readonly count: number;
  /** The target shard; `null` if the stream's shard count is unknown. */
  readonly shard: number | null;
  /** Address of the broker that received the publish. */
  readonly broker: string;
  /** Whether that broker forwarded the publish to the shard's owner. */
  readonly forwarded: boolean;
  /** Number of times the publish was sent. */
  readonly attempts: number;
  /** True only if the publish was resent after an attempt with an unknown outcome. */
  readonly mayBeDuplicated: boolean;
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
