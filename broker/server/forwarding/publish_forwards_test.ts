// Forwarded publishes: batching, queueing and byte accounting.

import { assertEquals } from "@std/assert";
import { batchOf, blankBatch, newPipeline, newShard } from "../../core/testing/core_fixture.ts";
import type { RecordBatch } from "../../core/mod.ts";
import { createBrokerMetrics } from "../../metrics/counters.ts";
import type { BrokerContext } from "../context.ts";
import type { PublishForward } from "./types.ts";
import type { Forwarded, Forwards } from "./forwarder.ts";
import { PublishForwards } from "./publish_forwards.ts";
import { PublishRequest } from "../streams/publish_request.ts";

const MIB = 1024 * 1024;
const by = { node: "b", generation: 1 };

/** A client stream whose publishes are forwarded to a fake broker, answered by the test. */
function newForwards() {
  const { pipeline, budget } = newPipeline({ connectionInflightBytes: 4 * MIB });
  const sent: PublishForward[] = [];
  const answers: ((answer: Forwarded) => void)[] = [];
  const context = {
    pipeline,
    cluster: null,
    settings: { pubIngressWait: false },
    metrics: createBrokerMetrics({ tenantMetricsMax: 1 }),
    turn: { pumpLater() {} },
  } as unknown as BrokerContext;
  const links = {
    send(_shard: unknown, _token: string, request: PublishForward) {
      sent.push(request);
      return new Promise<Forwarded>((resolve) => answers.push(resolve));
    },
  } as unknown as Forwards;
  const forwards = new PublishForwards(context, links, "token");
  const shard = newShard();
  const heard: string[] = [];
  const owner = {
    client: { tenant: "t1" },
    settled({ requestId, refusal }: PublishRequest, outcome: { readonly kind: string }) {
      const offset = "offset" in outcome ? ` ${outcome.offset}` : "";
      heard.push(`${requestId} ${refusal?.code ?? outcome.kind}${offset}`);
    },
    admitted() {},
  };
  const publish = (id: number, batch: RecordBatch, acked = true) =>
    forwards.take(
      new PublishRequest(
        { ...owner, budget },
        { requestId: BigInt(id), binary: true, acked, condition: null },
        shard,
        batch,
        0,
      ),
    );
  const answer = async (given: Forwarded) => {
    answers.shift()!(given);
    await new Promise((resolve) => setTimeout(resolve));
  };
  return { pipeline, budget, forwards, shard, sent, heard, publish, answer };
}

Deno.test("the acked publishes that wait can be refused, and free their bytes", async () => {
  const { pipeline, forwards, shard, sent, heard, publish, answer } = newForwards();
  publish(1, batchOf("a"));
  publish(2, batchOf("b"));
  publish(3, batchOf("c"), false);
  forwards.refuseWaiting(shard, { code: "shard_unavailable", message: "" });
  assertEquals(heard, ["2 shard_unavailable"]);
  await answer({ kind: "published", first: 0, by });
  await answer({ kind: "published", first: 1, by });
  assertEquals(sent.map(({ count, isAcked }) => [count, isAcked]), [[1, true], [1, false]]);
  assertEquals(pipeline.queuedBytes, 0);
});

Deno.test("publishes that queue behind a forwarded batch are forwarded as one batch", async () => {
  const { pipeline, budget, forwards, shard, sent, heard, publish, answer } = newForwards();
  publish(1, batchOf("a", "b"));
  publish(2, batchOf("c"));
  publish(3, batchOf("d", "e"));
  publish(4, batchOf("f"), false);
  assertEquals([sent.length, forwards.holds(shard)], [1, true]);
  await answer({ kind: "published", first: 10, by });
  assertEquals(sent.map(({ count, isAcked }) => [count, isAcked]), [[2, true], [3, true]]);
  await answer({ kind: "published", first: 20, by });
  assertEquals(sent[2]?.isAcked, false, "nobody waits for this one");
  await answer({ kind: "refusal", refusal: { code: "shard_unavailable", message: "" } });
  assertEquals(heard, ["1 written 10", "2 written 20", "3 written 21", "4 shard_unavailable"]);
  assertEquals([forwards.holds(shard), budget.used, pipeline.queuedBytes], [false, 0, 0]);
});

Deno.test("publish forwards: bytes waiting for an unresponsive broker are bounded", async () => {
  const { budget, forwards, sent, heard, publish, answer } = newForwards();
  const batch = blankBatch(MIB / 2);
  publish(1, batch);
  assertEquals(forwards.full, false);
  publish(2, batch);
  assertEquals(forwards.full, true, "the stream is not read on");
  for (let id = 3; id <= 8; id++) publish(id, batch, false);
  assertEquals(heard, ["8 overloaded"], "the bytes of its connection are spent");
  await answer({ kind: "published", first: null, by });
  await answer({ kind: "published", first: null, by });
  assertEquals(forwards.full, false, "what can be shed does not hold up the stream");
  assertEquals(sent[2]?.count, 2, "a forward has a bound");
  while (budget.used > 0) await answer({ kind: "published", first: null, by });
  assertEquals(heard.length, 8);
});
