// What clients observe on three replicas while followers are slow and leaders change. `a` is the
// initial leader.

import { assertEquals } from "@std/assert";
import { publish, readAck } from "../../../tests/conformance/frames.ts";
import { poll, sleep, within } from "../../../tests/support/poll.ts";
import { everything } from "../../core/publish/testing/idempotent_fixture.ts";
import { clientOf, KV, LinkedBrokers, ORDERS } from "./testing/forwarding_fixture.ts";
import type { LinkedBroker } from "./testing/forwarding_fixture.ts";

const RECORD = { namespace: "ns", stream: "orders", requestId: 1 };
const SCOPE = { tenant_id: "t1", namespace: "ns", request_id: 1 };
const KEY = { ...SCOPE, cache: "kv", key: "k" };
/** How long to wait for something that must not happen; a busy machine only weakens the check. */
const CHANCE_MS = 100;

const replicasOf = ({ link }: LinkedBroker) => link.replicas!;
const shardOf = ({ catalog }: LinkedBroker) =>
  catalog.streams.find("t1", "ns", "orders")!.shards[0]!;

async function three(consistency: "Leader" | "Quorum", env = {}) {
  const all = await LinkedBrokers.start(["a", "b", "c"], { consistency, env });
  await lead(all, all.a, 1);
  return all;
}

async function lead(all: LinkedBrokers, { node, map }: LinkedBroker, generation: number) {
  const led = `${node} ${generation}`;
  await all.assignLeaders({ a: led, b: led, c: led });
  await poll(() => map.serves(ORDERS) && map.serves(KV), { what: `${node} as the leader` });
}

/** Blocks `a`'s requests to a follower from offset `from` on; returns an unblock function. */
function holdUp(follower: LinkedBroker, from = 0): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  const consistency = replicasOf(follower);
  const respond = consistency.respond.bind(consistency);
  consistency.respond = async (sender, shard, log, request, done, fail) => {
    const isHeld = sender.node === "a" && request.kind === "records" && request.batch.first >= from;
    if (isHeld) await promise;
    respond(sender, shard, log, request, done, fail);
  };
  return resolve;
}

/** Sends a producer's batch; returns its offset or the error code. */
async function produce(broker: LinkedBroker, sequence: bigint, payloads: string[]) {
  await using client = await clientOf(broker);
  const stream = await client.stream();
  await stream.send(publish({ ...RECORD, payloads, producer: { id: 7n, sequence } }));
  const answer = await stream.message();
  return answer["offset"] ?? answer["code"];
}

for (const isOnCommit of [true, false]) {
  Deno.test("forwarded writes await a quorum [FO12 RO1], ackOnCommit=" + isOnCommit, async () => {
    await using all = await three("Quorum", { FELIX_ACK_ON_COMMIT: `${isOnCommit}` });
    const { a, b, c } = all;
    holdUp(b);
    const release = holdUp(c);
    await using client = await clientOf(b);
    const stream = await client.stream();
    await stream.send(publish({ ...RECORD, payloads: ["x"] }));
    const answer = stream.frame();
    await poll(() => replicasOf(a).logOf(ORDERS)!.durable === 1, { what: "the leader's copy" });
    assertEquals(await Promise.race([answer, sleep(CHANCE_MS)]), undefined);
    release();
    const { ok, offset } = readAck(await answer);
    assertEquals([ok, offset, b.link.counters.forwards.ok], [true, 0, 1]);
  });
}

const WRITES = {
  stream: { type: "publish", ...SCOPE, stream: "orders", payload: "eA==", ack: "per_message" },
  cache: { type: "cache_put", ...KEY, value: "eA==", ttl_ms: null },
  counters: { type: "counter_add", ...KEY, delta: 1 },
};

for (const log of ["stream", "cache", "counters"] as const) {
  Deno.test(`a stopping leader ships its unreplicated records: ${log} [SD4]`, async () => {
    await using all = await three("Leader");
    const { a, b, c } = all;
    const releases = [holdUp(b), holdUp(c)];
    await using client = await clientOf(a);
    await (await client.stream()).ask(WRITES[log]);
    const tails = a.link.replicas!.quiesce(60_000).then(() =>
      [a, b, c].map((broker) => replicasOf(broker).logOf(log === "stream" ? ORDERS : KV, log)!.tail)
    );
    for (const release of releases) await sleep(CHANCE_MS).then(release);
    assertEquals(await tails, [1, 1, 1], "either follower may lead next");
  });
}

Deno.test("a stopping leader waits for a majority under Quorum consistency [SD4]", async () => {
  await using all = await three("Quorum");
  const { a, b, c } = all;
  holdUp(b);
  const release = holdUp(c);
  const offset = produce(a, 0n, ["x"]);
  await poll(() => replicasOf(a).logOf(ORDERS)!.tail === 1, { what: "the leader's copy" });
  const tail = a.link.replicas!.quiesce(3_600_000).then(() => replicasOf(c).logOf(ORDERS)!.tail);
  await sleep(CHANCE_MS).then(release);
  assertEquals([await within(tail, "the rest"), await offset], [1, 0]);
});

Deno.test("a stopping leader does not wait for its followers indefinitely", async () => {
  await using all = await three("Leader");
  const { a, b } = all;
  holdUp(b);
  await produce(a, 0n, ["x"]);
  await within(a.link.replicas!.quiesce(1), "the rest");
});

Deno.test("a batch that is sent again after a failover is stored once [IP1]", async () => {
  await using all = await three("Quorum");
  const { a, b } = all;
  // Block replication to `b`, so that as the next leader it has to fetch the producer's state.
  holdUp(b);
  assertEquals([await produce(a, 0n, ["p"]), await produce(a, 1n, ["q", "r"])], [0, 1]);
  replicasOf(a).stop();
  await lead(all, b, 2);
  assertEquals([await produce(b, 1n, ["q", "r"]), await produce(b, 2n, ["s"])], [1, 4]);
  assertEquals(await everything(shardOf(b)), ["0:p", "1:q", "2:r", "4:s"]);
});

Deno.test("no record is duplicated if the leader dies replicating a batch [IP2]", async () => {
  await using all = await three("Quorum");
  const { a, b, c } = all;
  for (const follower of [b, c]) holdUp(follower, 1);
  const payloads = [..."pqrs"].map((letter) => letter.repeat(400_000));
  const first = produce(a, 0n, payloads);
  await poll(() => replicasOf(b).logOf(ORDERS)!.durable > 0, { what: "a first shipment" });
  replicasOf(a).stop();
  await lead(all, b, 2);
  await first;
  const offset = await produce(b, 0n, payloads);
  const seen = (await everything(shardOf(b))).map((text) => text.slice(0, 3));
  assertEquals([offset, seen], [0, ["0:p", "1:q", "2:r", "3:s"]]);
});
