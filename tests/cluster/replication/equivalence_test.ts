// A client sees the same behaviour with one broker or three, and through the leader or another
// broker. Acknowledgements hold when the leader stops (spec/cluster-tests.md §5).

import { assertEquals, assertStringIncludes } from "@std/assert";
import { shardForKey } from "@felix/wire";
import { publish, readAck, utf8 } from "../../conformance/frames.ts";
import type { Publish } from "../../conformance/frames.ts";
import { RawConnection } from "../../conformance/raw_client.ts";
import { poll } from "../../support/poll.ts";
import type { ClusterBroker } from "./cluster_broker.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

const SHARDS = 3;
const RECORD = { namespace: "ns", stream: "orders", requestId: 1 };
const NAMES = { tenant_id: "t1", namespace: "ns", stream: "orders", request_id: 1 };
const PUBLISH = { type: "publish", payload: "eA==", ack: "per_message" };
const NUMBERS = Array.from({ length: 300 }, (_, at) => `${at}`);

/** The cluster, and the one broker in it through which a test client connects. */
interface Way {
  readonly cluster: ReplicatedCluster;
  readonly broker: ClusterBroker;
}

async function connectBy({ cluster, broker }: Way, token?: string) {
  const { access } = cluster;
  const port = Number(broker.address.split(":")[1]);
  const ca = await Deno.readTextFile(access.caFile);
  token ??= await cluster.clientToken();
  return await RawConnection.connect({ ...access, port, ca, token });
}

/** Waits until a shard's leader is serving, and returns it as the broker to connect through. */
function ownerIn(cluster: ReplicatedCluster, shard = 0): Promise<Way> {
  return poll(async () => {
    const way = { cluster, broker: await cluster.leaderOf("orders", shard) };
    const { type } = await ask(way, { type: "offset_for_time", at_micros: 0, shard });
    return type !== "error" && type !== "not_leader" && way;
  }, { what: `an owner of shard ${shard}`, deadlineMs: 60_000, everyMs: 100 });
}

async function ask(way: Way, request: Record<string, unknown>, token?: string) {
  await using client = await connectBy(way, token);
  return await (await client.stream()).ask({ ...NAMES, ...request });
}

/** Sends all publishes at once; returns the acks. */
async function send(way: Way, publishes: readonly Publish[]) {
  await using client = await connectBy(way);
  const stream = await client.stream();
  for (const [requestId, content] of publishes.entries()) {
    await stream.send(publish({ ...RECORD, ...content, requestId }));
  }
  return await Array.fromAsync(publishes, async () => readAck(await stream.frame()));
}

/** Publishes an end marker, and returns the shard's payloads from `offset` up to that marker. */
async function read(cluster: ReplicatedCluster, offset: number, key?: string) {
  const shard = key === undefined ? 0 : shardForKey(utf8(key), SHARDS);
  const owner = await ownerIn(cluster, shard);
  await send(owner, [{ payloads: ["end"], ...(key === undefined ? {} : { key }) }]);
  await using client = await connectBy(owner);
  const { events } = await client.subscribe({ stream: "orders", shard, start: { offset } });
  const seen: Uint8Array[] = [];
  while (seen.at(-1)?.toHex() !== utf8("end").toHex()) seen.push(...await events.events(1));
  return seen.slice(0, -1);
}

/** Publishes `payloads`, runs `meanwhile`, and asserts that exactly those were appended. */
async function arrives(way: Way, payloads: Uint8Array[], meanwhile = async () => {}) {
  const acks = await send(way, payloads.map((payload) => ({ payloads: [payload] })));
  assertEquals(acks.filter(({ ok }) => !ok), []);
  await meanwhile();
  assertEquals(await read(way.cluster, acks[0]!.offset!), payloads);
}

async function readersToken({ controlPlane }: ReplicatedCluster): Promise<string> {
  const { url, token } = await controlPlane.bootstrap();
  const response = await fetch(`${url}/internal/bootstrap/tenants/t1/dev-token`, {
    method: "POST",
    headers: { "x-felix-bootstrap-token": token, "content-type": "application/json" },
    body: JSON.stringify({ principal: "operator", requested: ["stream.subscribe"] }),
  });
  return (await response.json()).felix_token;
}

const ALIKE: Readonly<Record<string, (way: Way) => Promise<void>>> = {
  async "a keyless record goes to shard 0; only non-leaders forward [EQ1 RO2 RO8]"(way) {
    const { cluster, cluster: { brokers } } = way;
    const counts = () => Promise.all(brokers.map((at) => at.metric("felix_broker_forwards_total")));
    const wanted = await counts();
    if (way.broker !== await cluster.leaderOf("orders")) wanted[brokers.indexOf(way.broker)]!++;
    await arrives(way, [utf8("hello")]);
    assertEquals(await counts(), wanted);
  },
  "numbered records all arrive once and in order [EQ2]": (way) => arrives(way, NUMBERS.map(utf8)),
  "binary payloads arrive unchanged [EQ3]": (way) =>
    arrives(way, [Uint8Array.from({ length: 256 }, (_, byte) => byte)]),
  async "an unknown stream is refused, and has no shards [EQ4 RO12]"(way) {
    for (const request of [PUBLISH, { type: "subscribe" }]) {
      const { code, retry } = await ask(way, { ...request, stream: "nowhere" });
      assertEquals([code, retry], ["not_found", "retry_after"]);
    }
    for (const [stream, shards] of [["nowhere", 0], ["orders", SHARDS]]) {
      assertEquals((await ask(way, { type: "stream_shards", stream }))["shards"], shards);
    }
  },
  async "a subscribe-only token can subscribe but not publish [EQ5]"(way) {
    const token = await readersToken(way.cluster);
    const addresses = [way.broker.address];
    await using reader = await way.cluster.connect({ addresses, token, idleTimeoutMs: 30_000 });
    await using subscription = await reader.stream("orders").subscribe();
    assertEquals((await ask(way, PUBLISH, token))["code"], "forbidden");
    await send(way, [{ payloads: ["allowed"] }]);
    assertEquals((await subscription.next())?.text(), "allowed");
  },
  async "a record with a key reaches the owner of its shard [RO7]"(way) {
    for (let shard = 0; shard < SHARDS; shard++) {
      const key = NUMBERS.find((key) => shardForKey(utf8(key), SHARDS) === shard)!;
      const [ack] = await send(way, [{ key, payloads: [key] }]);
      assertEquals(await read(way.cluster, ack!.offset!, key), [utf8(key)]);
    }
  },
};

async function behavesAlike(test: Deno.TestContext, name: string, way: Way): Promise<void> {
  const question = { type: "shard_owners", kind: "stream", name: "orders" };
  await poll(async () => {
    const owners = (await ask(way, question))["owners"] as { node_id?: string }[];
    for (let shard = 0; shard < SHARDS; shard++) {
      assertEquals(owners[shard]?.node_id, (await ownerIn(way.cluster, shard)).broker.id);
    }
    return true;
  }, { what: "a broker that knows the owners" });
  for (const [what, run] of Object.entries(ALIKE)) {
    await test.step(`${name}: ${what}`, () => run(way));
  }
}

async function restart({ cluster, broker }: Way): Promise<void> {
  assertEquals(await broker.terminate(), 0);
  await cluster.heal();
  await cluster.settled();
}

Deno.test("a cluster of one broker passes the same checks as a cluster of three", async (test) => {
  await using cluster = await ReplicatedCluster.start({ ids: ["b0"] });
  await cluster.createStream("orders", SHARDS);
  const owner = await ownerIn(cluster);
  await behavesAlike(test, "alone", owner);
  await test.step("a cluster's only broker restarts without losing records [SD3]", async () => {
    await arrives(owner, NUMBERS.map(utf8), () => restart(owner));
  });
});

Deno.test("a cluster of three brokers behaves like a single broker", async (test) => {
  await using cluster = await ReplicatedCluster.start();
  await cluster.ask("POST", "/v1/placement/pause");
  await cluster.createStream("orders", SHARDS);
  const other = (await cluster.followersOf("orders"))[0]!;
  await behavesAlike(test, "the owner", await ownerIn(cluster));
  await behavesAlike(test, "another", { cluster, broker: other });
  await test.step("a batch that is resent after a shard move is stored once [IP1]", async () => {
    const batch = { type: "publish_idempotent", payloads: ["eA=="], producer_id: 7, sequence: 0 };
    const answer = await ask(await ownerIn(cluster), batch);
    await cluster.move("orders", other.id);
    await poll(async () => await cluster.leaderOf("orders") === other, { what: "the move" });
    await cluster.settled();
    assertEquals(await ask(await ownerIn(cluster), batch), answer);
    assertEquals(await read(cluster, answer["offset"] as number), [utf8("x")]);
  });
  await test.step("a client survives the loss of its only bootstrap broker [RO11]", async () => {
    const seed = (await cluster.followersOf("orders"))[0]!;
    await using client = await cluster.connect({ addresses: [seed.address] });
    const knowsAll = () => cluster.access.addresses.every((at) => client.endpoints().includes(at));
    await poll(knowsAll, { what: "the other brokers" });
    await seed.kill();
    await poll(() => client.stream("orders").publish("on"), { deadlineMs: 60_000 });
    await cluster.heal();
    await cluster.settled();
  });
  await test.step("a leader that cannot hand over at shutdown loses no record [SD2]", async () => {
    const owner = await ownerIn(cluster);
    await arrives(owner, NUMBERS.map(utf8), async () => {
      owner.broker.cutOffFromControlPlane();
      assertEquals(await owner.broker.terminate(), 0);
      assertStringIncludes(owner.broker.output, "could not notify the control plane");
      const isReplaced = async () => await cluster.leaderOf("orders") !== owner.broker;
      await poll(isReplaced, { what: "another leader", deadlineMs: 60_000 });
    });
  });
});
