// Forwards the publishes of one client stream to other brokers (spec/replication.md §11). At most
// one batch per shard is in flight, so retries cannot reorder records. Waiting publishes count
// against the same budget as local ones, and are merged into the next batch.

import type { PublishAckOwner } from "@felix/wire";
import { bodyBytes } from "../../core/mod.ts";
import type { StreamShard } from "../../core/mod.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import { namesOf } from "../redirect.ts";
import { MAX_FORWARDED_RECORDS } from "./types.ts";
import type { Forwarded, Forwards } from "./forwarder.ts";
import type { PublishRequest } from "../streams/publish_request.ts";
import { REFUSAL, type Refusal } from "../refusal.ts";

/** The most bytes merged into a batch after its first publish. */
const MAX_BATCH_BYTES = 1024 * 1024;
/** Waiting bytes at which the client stream is no longer read. */
const MAX_WAITING_BYTES = 1024 * 1024;
/** Bytes charged per publish, in addition to its records. */
const OVERHEAD_BYTES = 256;

interface Waiting {
  readonly request: PublishRequest;
  /** The publish's records, copied because the client stream reuses its read buffer. */
  readonly body: Uint8Array;
  /**
   * Whether this publish counts towards pausing the client stream. Other publishes are shed when
   * the budget is full.
   */
  readonly appliesBackpressure: boolean;
}

export class PublishForwards {
  readonly #context: BrokerContext;
  readonly #forwards: Forwards;
  readonly #token: string;
  /** By shard, the publishes that wait for the batch in flight. */
  readonly #queues = new Map<StreamShard | string, Waiting[]>();
  readonly #isFenced: boolean;
  #waitingBytes = 0;

  /**
   * `token` is the client's token, which is sent with every forwarded batch. With `isFenced`, later
   * publishes wait for the forwards even after this broker has become the shard's leader.
   */
  constructor(context: BrokerContext, forwards: Forwards, token: string, isFenced = false) {
    this.#isFenced = isFenced;
    this.#context = context;
    this.#forwards = forwards;
    this.#token = token;
  }

  /** Whether to stop reading the client stream. */
  get full(): boolean {
    return this.#waitingBytes >= MAX_WAITING_BYTES;
  }

  /** Whether publishes to `shard` are in flight, so later ones must queue behind them. */
  holds(shard: StreamShard): boolean {
    return this.#queues.size > 0 && this.#queues.has(this.#keyOf(shard));
  }

  /** Forwards a publish of at most `MAX_FORWARDED_RECORDS` records, and reports its outcome. */
  take(request: PublishRequest): void {
    const { batch: { body }, shard, budget, acked } = request;
    if (!this.#context.pipeline.admission.charge(budget, bytesOf(request))) {
      request.refusal = REFUSAL.queueFull;
      return request.settle({ kind: "shed" });
    }
    this.#context.metrics.publish.result("forwarded", 0);
    const appliesBackpressure = acked || this.#context.settings.pubIngressWait;
    if (appliesBackpressure) this.#waitingBytes += bytesOf(request);
    const waiting = { request, body: body.slice(), appliesBackpressure: appliesBackpressure };
    const queue = this.#queues.get(this.#keyOf(shard));
    if (queue !== undefined) {
      queue.push(waiting);
      return;
    }
    const own = [waiting];
    this.#queues.set(this.#keyOf(shard), own);
    void this.#run(shard, own);
  }

  /** Refuses the acked publishes that wait behind the batch in flight. */
  refuseWaiting(shard: StreamShard, refusal: Refusal): void {
    const queue = this.#queues.get(this.#keyOf(shard));
    if (queue === undefined) return;
    const waiting = queue.splice(0);
    for (const each of waiting) if (!each.request.acked) queue.push(each);
    this.#settle(
      waiting.filter(({ request }) => request.acked),
      { kind: "refusal", refusal },
      null,
    );
  }

  /** A shard's name outlives its object, which is replaced when this broker begins to lead it. */
  #keyOf(shard: StreamShard): StreamShard | string {
    return this.#isFenced ? JSON.stringify(namesOf(shard)) : shard;
  }

  async #run(shard: StreamShard, queue: Waiting[]): Promise<void> {
    const named = namesOf(shard);
    while (queue.length > 0) {
      const taken = queue.splice(0, batchLength(queue));
      const blocks = taken.flatMap(({ request }) => request.batch.blocks ?? []);
      const result = await this.#forwards.send(named, this.#token, {
        kind: "publish",
        isAcked: taken[0]!.request.acked,
        count: taken.reduce((sum, { request }) => sum + request.batch.count, 0),
        bodies: taken.map(({ body }) => body),
        ...(blocks.length === 0 ? {} : { blocks }),
      });
      this.#settle(taken, result, this.#ownerIn(result, named));
    }
    this.#queues.delete(this.#keyOf(shard));
  }

  #ownerIn(result: Forwarded, named: NamedShard): PublishAckOwner | null {
    if (result.kind === "refusal") return null;
    const { node: nodeId, generation } = result.by;
    const known = this.#context.cluster?.ownerOf(named);
    const addr = known?.node_id === nodeId ? known.addr ?? null : null;
    return { nodeId, addr, generation: BigInt(generation) };
  }

  #settle(taken: readonly Waiting[], result: Forwarded, owner: PublishAckOwner | null): void {
    const { pipeline, turn } = this.#context;
    const first = result.kind === "published" ? result.first : null;
    let offset = first ?? 0;
    for (const { request, appliesBackpressure } of taken) {
      pipeline.admission.release(request.budget, bytesOf(request));
      if (appliesBackpressure) this.#waitingBytes -= bytesOf(request);
      if (result.kind === "refusal") {
        request.refusal = result.refusal;
        request.settle({ kind: "shed" });
      } else {
        request.writtenBy = owner;
        request.settle({ kind: "written", offset, durable: first !== null });
      }
      offset += request.batch.count;
    }
    // Run the publish pipeline again, because other publishes may be waiting for the bytes just
    // released.
    turn.pumpLater();
  }
}

function bytesOf({ batch }: PublishRequest): number {
  return bodyBytes(batch) + OVERHEAD_BYTES;
}

/** How many waiting publishes to merge into the next batch. They share its outcome. */
function batchLength(queue: readonly Waiting[]): number {
  const { acked, batch } = queue[0]!.request;
  let { count } = batch;
  let extraBytes = 0;
  let length = 1;
  for (; length < queue.length; length++) {
    const { request } = queue[length]!;
    count += request.batch.count;
    extraBytes += bodyBytes(request.batch);
    const fits = count <= MAX_FORWARDED_RECORDS && extraBytes <= MAX_BATCH_BYTES;
    if (!fits || request.acked !== acked || !request.batch.blocks !== !batch.blocks) break;
  }
  return length;
}
