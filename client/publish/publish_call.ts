// The state of one publish, which holds its byte budget until it settles (spec/client.md §5.2).

import type { BudgetWaiter } from "../internal/byte_budget.ts";
import type { FelixError } from "../errors/felix_error.ts";
import type { Call, CallWork } from "../call/call.ts";
import type { Effect } from "../call/retry_policy.ts";
import { type FrameChecks, framePayloadBytes } from "./publish_frame.ts";
import type { FrameResult, PublishOptions } from "./publish_options.ts";
import type { RecordBlocks } from "./record_blocks.ts";
import type { StreamScope } from "./stream_scope.ts";

const HEADER_BYTES = 12;

/** An ordered queue of the publishes to one shard; implemented by `PublishQueue`. */
export interface CallQueue {
  /** The last quota rejection, and the monotonic time until which publishes fail unsent. */
  overQuota: { readonly error: FelixError; readonly untilMs: number } | null;
  /** Frames that were sent and not answered, also those whose call has ended. */
  inFlight: number;
  /** Whether only the first call is in flight, after a failure. */
  readonly isProbing: boolean;
  readonly scope: PublishScope;
  /** `null` if the stream's shard count is unknown. */
  readonly shard: number | null;
  /** Whether these publishes go straight to the shard's cached leader, with no forwarding. */
  readonly viaOwner: boolean;
  /** The calls that wait or are in flight. */
  readonly calls: PublishCall[];
  /** Adds a call, and sends it if it is its turn. */
  enqueue(call: PublishCall): void;
  /** Takes a call out, if it is in the queue. */
  remove(call: PublishCall): void;
  /** Takes out the calls that are not in flight. */
  takeUnsent(): PublishCall[];
  /** Sends nothing until all answers have arrived, and then begins again with the first call. */
  stop(): void;
  /** Notes that the connection was lost, or that the leader may have changed. */
  distrust(): void;
  /** Notes that a publish has a known outcome. */
  proven(): void;
  /** Sends the calls whose turn has come. */
  advance(): void;
  writerEnded(writer: object): void;
}

/** Per-stream state shared by publishes and their per-shard queues. */
export type PublishScope = StreamScope<PublishCall, CallQueue>;

export type PublishCall = Call<PublishWork, FrameResult>;

/** A frame's parameters other than its payloads. */
export type PublishRequest =
  & Pick<PublishWork, "operation" | "key" | "shard" | "blocks" | "ack">
  & Partial<
    Pick<PublishWork, "staysTogether" | "lookUp" | "checks" | "isDeduplicated" | "isMixed">
  >;

/** The contents of one publish frame. */
export class PublishWork implements CallWork, BudgetWaiter {
  readonly operation: string;
  readonly key: Uint8Array | null;
  readonly shard: number;
  blocks: RecordBlocks | null;
  /** For records with several keys: whether they all still map to one shard. */
  readonly staysTogether: (() => boolean) | undefined;
  /** Whether it has several keys, so that no broker can route it by another shard count. */
  readonly isMixed: boolean;
  /** Fetches the shard count if `staysTogether` cannot be judged without it. */
  readonly lookUp: (() => Promise<unknown> | null) | undefined;
  readonly checks: FrameChecks | undefined;
  /** Whether its ids stay taken for longer than the call may be sent again. */
  readonly isDeduplicated: boolean;
  /** Wire encoding of the ack mode; 0 means no ack. */
  readonly ack: 0 | 1 | 2;
  /** Frame size excluding the header. */
  readonly frameBytes: number;
  readonly isOneWrite = true;
  readonly effect: Effect;
  readonly retrySafe: boolean;
  /** The shard's publish queue that holds this publish; set once the shard is known. */
  queue: CallQueue | null = null;
  /** Whether the publish's bytes currently count against the client's limit on bytes in flight. */
  holdsBytes = false;
  /** Its neighbours in the queue's list. */
  previous: PublishCall | null = null;
  next: PublishCall | null = null;
  /** Its place in the order of the stream's calls. */
  number = 0;
  /** When its back-off ends, on the monotonic clock. */
  retryAtMs = 0;
  readonly #admitted: (work: PublishWork) => void;

  /** Describes one publish; `admitted` is called when its wait for byte budget is over. */
  constructor(
    readonly scope: PublishScope,
    readonly payloads: readonly Uint8Array[],
    request: PublishRequest,
    { delivery, retrySafe = true }: PublishOptions,
    admitted: (work: PublishWork) => void,
  ) {
    this.operation = request.operation;
    this.key = request.key;
    this.shard = request.shard;
    this.blocks = request.blocks;
    this.ack = request.ack;
    this.staysTogether = request.staysTogether;
    this.isMixed = request.isMixed ?? false;
    this.lookUp = request.lookUp;
    this.checks = request.checks;
    this.isDeduplicated = request.isDeduplicated ?? false;
    this.frameBytes = framePayloadBytes(this);
    const isResent = delivery === undefined ? this.isDeduplicated : delivery === "atLeastOnce";
    this.effect = isResent ? "repeatable" : "once";
    this.retrySafe = retrySafe;
    this.#admitted = admitted;
  }

  get budgetBytes(): number {
    return HEADER_BYTES + this.frameBytes;
  }

  /** The publish's target as `namespace/stream`, with the shard when known. */
  get resource(): string {
    const { scope: { resource }, queue } = this;
    return queue === null || queue.shard === null ? resource : `${resource}/${queue.shard}`;
  }

  /** Called when the in-flight byte budget has reserved this publish's bytes. */
  admitted(): void {
    this.holdsBytes = true;
    this.#admitted(this);
  }
}
