// The publishes of one client stream that other brokers have to take (spec/replication.md §11).
// Rules: of each shard one batch is on its way at a time, so that records keep their order whatever
// has to be tried again; what waits is charged like what is queued here, and goes together.

import type { PublishAckOwner } from "@felix/wire";
import { bodyBytes } from "../../core/mod.ts";
import type { StreamShard } from "../../core/mod.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import { namesOf } from "../redirect.ts";
import { MAX_FORWARDED_RECORDS } from "./types.ts";
import type { Forwarded, Forwards } from "./forwarder.ts";
import type { PublishRequest } from "../streams/publish_request.ts";
import { REFUSAL } from "../refusal.ts";

/** Bytes that go together behind the first publish. */
const MAX_BATCH_BYTES = 1024 * 1024;
/** Bytes of publishes with patience beyond which the stream is not read on. */
const MAX_WAITING_BYTES = 1024 * 1024;
/** What a publish takes beside its records. */
const OVERHEAD_BYTES = 256;

interface Waiting {
  readonly request: PublishRequest;
  /** A copy: the stream reads on into the memory of the first one. */
  readonly body: Uint8Array;
  /** It may hold up the stream; any other is shed where there is no room. */
  readonly isPatient: boolean;
}

/** Publishes on their way from one client stream to other brokers. */
export class PublishForwards {
  readonly #context: BrokerContext;
  readonly #forwards: Forwards;
  readonly #token: string;
  /** What waits behind the batch that is on its way. */
  readonly #lanes = new Map<StreamShard, Waiting[]>();
  #waitingBytes = 0;

  /** `token`: the client's. */
  constructor(context: BrokerContext, forwards: Forwards, token: string) {
    this.#context = context;
    this.#forwards = forwards;
    this.#token = token;
  }

  /** Whether the stream must not be read on. */
  get full(): boolean {
    return this.#waitingBytes >= MAX_WAITING_BYTES;
  }

  /** Whether publishes to a shard are on their way: later ones go behind them. */
  holds(shard: StreamShard): boolean {
    return this.#lanes.has(shard);
  }

  /** Takes a publish of no more than `MAX_FORWARDED_RECORDS`, and settles it. */
  take(request: PublishRequest): void {
    const { batch: { body }, shard, budget, acked } = request;
    if (!this.#context.pipeline.admission.charge(budget, bytesOf(request))) {
      request.refusal = REFUSAL.queueFull;
      return request.settle({ kind: "shed" });
    }
    this.#context.metrics.publish.result("forwarded", 0);
    const isPatient = acked || this.#context.settings.pubIngressWait;
    if (isPatient) this.#waitingBytes += bytesOf(request);
    const waiting = { request, body: body.slice(), isPatient };
    const lane = this.#lanes.get(shard);
    if (lane !== undefined) return void lane.push(waiting);
    const own = [waiting];
    this.#lanes.set(shard, own);
    void this.#run(shard, own);
  }

  async #run(shard: StreamShard, lane: Waiting[]): Promise<void> {
    const named = namesOf(shard);
    while (lane.length > 0) {
      const taken = lane.splice(0, batchLength(lane));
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
    this.#lanes.delete(shard);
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
    for (const { request, isPatient } of taken) {
      pipeline.admission.giveBack(request.budget, bytesOf(request));
      if (isPatient) this.#waitingBytes -= bytesOf(request);
      if (result.kind === "refusal") {
        request.refusal = result.refusal;
        request.settle({ kind: "shed" });
      } else {
        request.writtenBy = owner;
        request.settle({ kind: "written", offset, durable: first !== null });
      }
      offset += request.batch.count;
    }
    // Others may have waited for this room.
    turn.pumpLater();
  }
}

function bytesOf({ batch }: PublishRequest): number {
  return bodyBytes(batch) + OVERHEAD_BYTES;
}

/** How many of those that wait go together: they are answered together as well. */
function batchLength(lane: readonly Waiting[]): number {
  const { acked, batch } = lane[0]!.request;
  let { count } = batch;
  let bytesBehind = 0;
  let length = 1;
  for (; length < lane.length; length++) {
    const { request } = lane[length]!;
    count += request.batch.count;
    bytesBehind += bodyBytes(request.batch);
    const fits = count <= MAX_FORWARDED_RECORDS && bytesBehind <= MAX_BATCH_BYTES;
    if (!fits || request.acked !== acked || !request.batch.blocks !== !batch.blocks) break;
  }
  return length;
}
