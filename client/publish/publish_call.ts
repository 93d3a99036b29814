// One publish and the way that it takes. The rule: it holds its bytes of the budget until it is
// settled (spec/client.md §5.2).

import type { BudgetWaiter } from "../internal/byte_budget.ts";
import type { FelixError } from "../errors/felix_error.ts";
import type { CallWork, PendingCall } from "../connection/pending_call.ts";
import { framePayloadBytes } from "./publish_frame.ts";
import type { PublishOptions, PublishResult } from "./publish_options.ts";
import type { RecordBlocks } from "./record_blocks.ts";
import type { StreamScope } from "./stream_scope.ts";

const HEADER_BYTES = 12;

/** The way of a call to its shard; `PublishLane` is the one there is. */
export interface CallLane {
  /** The last refusal for a quota, and the monotonic time until which nothing is sent. */
  overQuota: { readonly error: FelixError; readonly untilMs: number } | null;
  readonly scope: PublishScope;
  /** `null`: the stream's width is not known. */
  readonly shard: number | null;
  /** Whether its writer goes to a remembered owner. */
  readonly viaOwner: boolean;
  /** Calls that wait for a writer. */
  readonly waiting: Iterable<PublishCall>;
  /** Takes a call. */
  enqueue(call: PublishCall): void;
  /** Takes back calls that a writer never sent, in order. */
  requeue(calls: readonly PublishCall[]): void;
  /** A writer has settled (or given back) a call. */
  released(): void;
  /** Its writer is gone. */
  writerEnded(writer: object): void;
  /** Fails what waits. */
  close(error: FelixError): void;
}

/** A stream, as its calls and lanes share it. */
export type PublishScope = StreamScope<PublishCall, CallLane>;

/** One publish on its way. */
export type PublishCall = PendingCall<PublishWork, PublishResult>;

/** What a caller says of a frame besides its payloads. */
export type PublishRequest =
  & Pick<PublishWork, "operation" | "key" | "shard" | "blocks" | "ack">
  & Partial<Pick<PublishWork, "staysTogether">>;

/** What is published: one frame. */
export class PublishWork implements CallWork, BudgetWaiter {
  readonly operation: string;
  readonly key: Uint8Array | null;
  readonly shard: number;
  blocks: RecordBlocks | null;
  /** Of records with several keys: whether one shard is still that of them all. */
  readonly staysTogether: (() => boolean) | undefined;
  /** As on the wire; 0 = unanswered. */
  readonly ack: 0 | 1 | 2;
  /** Bytes of the frame behind its header. */
  readonly frameBytes: number;
  readonly reads = false;
  readonly idempotent: boolean;
  readonly retrySafe: boolean;
  /** Where it goes; set when its shard is known. */
  lane: CallLane | null = null;
  /** Whether it holds its bytes of the budget. */
  holdsBytes = false;
  readonly #admitted: (work: PublishWork) => void;

  /** `admitted` is told when it had to wait for its bytes and got them. */
  constructor(
    readonly scope: PublishScope,
    readonly payloads: readonly Uint8Array[],
    { operation, key, shard, blocks, ack, staysTogether }: PublishRequest,
    { delivery, retrySafe = true }: PublishOptions,
    admitted: (work: PublishWork) => void,
  ) {
    this.operation = operation;
    this.key = key;
    this.shard = shard;
    this.blocks = blocks;
    this.ack = ack;
    this.staysTogether = staysTogether;
    this.frameBytes = framePayloadBytes(this);
    this.idempotent = delivery === "atLeastOnce";
    this.retrySafe = retrySafe;
    this.#admitted = admitted;
  }

  get budgetBytes(): number {
    return HEADER_BYTES + this.frameBytes;
  }

  /** `namespace/stream`, with the shard when known. */
  get resource(): string {
    const { scope: { resource }, lane } = this;
    return lane === null || lane.shard === null ? resource : `${resource}/${lane.shard}`;
  }

  /** The budget let it in. */
  admitted(): void {
    this.holdsBytes = true;
    this.#admitted(this);
  }
}
