// Finding another broker: reconnects, draining, discovery, owners and redirects
// (spec/client.md §12; conformance ids of §22 in brackets).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import { NotLeaderError, UnsupportedError } from "../errors/classes.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import {
  on,
  onPublish,
  refusingPublishes,
  refusingSubscribes,
  reportingOwner,
} from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const WITH_OWNERS = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;

/** Redirects the first `times` subscriptions to `addr`. */
function redirecting(addr: string, generation: bigint, times = Infinity) {
  return on("subscribe", (stream) => {
    stream.send({ type: "not_leader", node_id: "n", addr, generation });
    stream.finish();
  }, times);
}

test(
  "the client switches brokers when its broker stops [reconnect.survives_broker_loss]",
  async () => {
    const memory = new MemoryBroker();
    const first = await ScriptedBroker.start({}, { memory });
    await using second = await ScriptedBroker.start({}, { memory });
    await using client = await connectTo([first, second], { dialTimeoutMs: 2000 });
    const orders = client.stream("orders");
    assertEquals((await orders.publish("a")).broker, first.address);
    await first.stop();
    await until(() => client.connections().length === 0);
    assertEquals((await orders.publish("b")).broker, second.address);
    await client.cache("sessions").put("k", "v");
    assertEquals(memory.texts("orders"), ["a", "b"]);
    assertEquals(second.connections.length, 2);
  },
);

test("a broker known only from a redirect replaces a seed that is gone", async () => {
  const memory = new MemoryBroker();
  await using added = await ScriptedBroker.start({}, { memory });
  const seed = await ScriptedBroker.start(redirecting(added.address, 1n), { memory });
  await using client = await connectTo(seed, { dialTimeoutMs: 2000 });
  await using _ = await client.stream("orders").subscribe();
  await seed.stop();
  await until(() => client.connections().every(({ broker }) => broker === added.address));
  assertEquals(await client.cache("sessions").get("k"), null);
});

test("transport failures are retried on another broker first", async () => {
  const memory = new MemoryBroker();
  const unanswered = on("cache_get", (stream) => stream.finish());
  await using bad = await ScriptedBroker.start(unanswered, { memory });
  await using good = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo([bad, good]);
  assertEquals(await client.cache("sessions").get("k"), null);
  assertEquals(bad.of("cache_get").length, 1);
  assertEquals(good.of("cache_get").length, 1);
});

test("the same broker is retried when there is no other", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  await sessions.put("k", "v");
  broker.drop();
  await until(() => client.connections().length === 0);
  assertEquals(await sessions.getText("k"), "v");
});

test("the client switches to another broker when its broker is draining", async () => {
  const memory = new MemoryBroker();
  let draining = false;
  await using first = await ScriptedBroker.start({
    auth(stream) {
      if (draining) {
        stream.refuse("draining", "retry");
        stream.finish();
      }
      return draining;
    },
  }, { memory });
  await using second = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo([first, second]);
  draining = true;
  await using subscription = await client.stream("orders").subscribe();
  assert(!subscription.closed);
  assertEquals(second.of("subscribe").length, 1);
});

test("brokers are discovered from one seed [reconnect.discovers_brokers]", async () => {
  const memory = new MemoryBroker();
  await using other = await ScriptedBroker.start({}, { memory });
  const script = on("topology", (stream) => {
    const brokers = [{ node_id: "n2", addr: other.address }, { node_id: "n3", addr: "no-port" }];
    stream.send({ type: "topology_view", brokers });
  });
  const features = (DEFAULT_FEATURES | FEATURE_TOPOLOGY) >>> 0;
  const seed = await ScriptedBroker.start(script, { memory, features });
  await using client = await connectTo(seed, { dialTimeoutMs: 300 });
  await until(() => client.endpoints().length === 2);
  assertEquals(client.endpoints(), [other.address, seed.address]);
  assertEquals((await client.refreshTopology()).map(({ nodeId }) => nodeId), ["n2", "n3"]);
  await seed.stop();
  await until(() => client.connections().length === 0);
  assertEquals((await client.stream("orders").publish("x")).broker, other.address);
});

test("topology requests are not sent to a broker that does not support them", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  await assertRejects(() => client.refreshTopology(), UnsupportedError);
  await assertRejects(() => client.shardOwners("stream", "orders"), UnsupportedError);
  assertEquals(broker.messages.length, 0);
});

test("requests go to the shard leader named by the broker first connected to", async () => {
  const memory = new MemoryBroker();
  await using owner = await ScriptedBroker.start({}, { memory });
  const script = reportingOwner(() => owner.address);
  await using entry = await ScriptedBroker.start(script, { memory, features: WITH_OWNERS });
  await using client = await connectTo(entry);
  assertEquals((await client.stream("orders").publish("x")).broker, owner.address);
  await client.cache("sessions").put("k", "v");
  assertEquals(owner.of("cache_put").length, 1);
  await using _subscription = await client.stream("orders").subscribe();
  assertEquals(owner.of("subscribe").length, 1);
  assertEquals(entry.of("shard_owners").map(({ kind }) => kind), ["stream", "cache"]);
  assertEquals(await client.shardOwners("stream", "orders"), [
    { shard: 0, nodeId: "n2", addr: owner.address, generation: 7n },
  ]);
});

test("after `not_leader` from a cached leader, a publish tries the seed broker", async () => {
  const memory = new MemoryBroker();
  const refusing = refusingPublishes("not_leader", "redirect");
  await using owner = await ScriptedBroker.start(refusing, { memory });
  const script = reportingOwner(() => owner.address);
  await using entry = await ScriptedBroker.start(script, { memory, features: WITH_OWNERS });
  await using client = await connectTo(entry);
  const result = await client.stream("orders").publish("x", { retrySafe: false });
  assertEquals([result.broker, result.attempts], [entry.address, 2]);
});

test("an ack that names the shard's leader moves publishes there once connected", async () => {
  const memory = new MemoryBroker();
  await using owner = await ScriptedBroker.start({}, { memory });
  const script = onPublish((stream, frame) => {
    const offset = BigInt(memory.append(frame, memory.shard("orders")));
    const to = { nodeId: "n2", addr: owner.address, generation: 4n };
    stream.ack({ requestId: frame.requestId, offset, owner: to });
  });
  await using entry = await ScriptedBroker.start(script, { memory });
  const forwarded: unknown[] = [];
  await using client = await connectTo(entry, {
    hooks: { onForwarded: (info) => forwarded.push(info) },
  });
  const orders = client.stream("orders");
  const first = await orders.publish("a");
  assertEquals([first.forwarded, first.offset, first.broker], [true, 0n, entry.address]);
  await until(() => client.metrics().connections.open === 2);
  await orders.publish("b");
  const third = await orders.publish("c");
  assertEquals([third.forwarded, third.offset, third.broker], [false, 2n, owner.address]);
  assertEquals(forwarded, Array(2).fill({ resource: "default/orders", shard: 0, owner: "n2" }));
  assertEquals(memory.texts("orders"), ["a", "b", "c"]);
});

test("no forwarded publish waits for a leader whose address does not answer", async () => {
  await using mute = await ScriptedBroker.start({ auth: () => true });
  const owner = { nodeId: "n2", addr: mute.address, generation: 4n };
  const script = onPublish((stream, { requestId }) => stream.ack({ requestId, offset: 0n, owner }));
  await using entry = await ScriptedBroker.start(script);
  await using client = await connectTo(entry);
  for (let round = 0; round < 10; round++) {
    await client.stream("orders").publish("a", { timeoutMs: 1000 });
    await new Promise((resolve) => setTimeout(resolve, 2000));
  }
});

test("a redirect is followed with the same request [redirect.*] [RO9]", async () => {
  const memory = new MemoryBroker();
  memory.fill("orders", ["a", "b", "c"]);
  await using owner = await ScriptedBroker.start({}, { memory });
  await using middle = await ScriptedBroker.start(redirecting(owner.address, 2n), { memory });
  await using entry = await ScriptedBroker.start(redirecting(middle.address, 1n), { memory });
  const hops: string[] = [];
  await using client = await connectTo(entry, {
    reconnect: { attempts: 1 },
    hooks: { onRedirect: ({ to }) => hops.push(to), onRetry: () => hops.push("retry!") },
  });
  await using subscription = await client.stream("orders").subscribe({ start: 1n });
  assertEquals((await subscription.next())?.text(), "b");
  for (const broker of [entry, middle, owner]) {
    assertEquals(broker.of("subscribe").map(({ start }) => start), [{ offset: 1n }]);
  }
  assertEquals(hops, [middle.address, owner.address]);
  assertEquals(client.metrics().redirects, 2n);
});

test("endless or unusable redirects fail with NotLeaderError", async () => {
  const advertised: { addr?: string } = {};
  const script = on("subscribe", (stream) => {
    stream.send({ type: "not_leader", node_id: "n9", ...advertised, generation: 3n });
    stream.finish();
  });
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker, { reconnect: { attempts: 2, backoffMs: 1 } });
  const subscribe = (): Promise<unknown> => client.stream("orders").subscribe();
  const nowhere = await assertRejects(subscribe, NotLeaderError);
  assertEquals([nowhere.code, nowhere.nodeId, nowhere.addr], ["not_leader", "n9", null]);
  assert(nowhere.retryable);
  advertised.addr = broker.address;
  const loop = await assertRejects(subscribe, NotLeaderError);
  assertEquals([loop.generation, loop.addr], [3n, broker.address]);
  assertEquals(broker.of("subscribe").length, 4, "two attempts each, and no hop in a loop");
});

test("a redirect to a host name works like one to an IP address", async () => {
  const memory = new MemoryBroker();
  await using owner = await ScriptedBroker.start({}, { memory });
  const script = redirecting(`localhost:${owner.port}`, 1n);
  await using entry = await ScriptedBroker.start(script, { memory });
  await using client = await connectTo(entry);
  await using _subscription = await client.stream("orders").subscribe();
  assertEquals(owner.of("subscribe").length, 1);
});

test("if a redirect's target is not ready, the redirecting broker is retried", async () => {
  const memory = new MemoryBroker();
  await using target = await ScriptedBroker.start(refusingSubscribes(), { memory });
  const script = redirecting(target.address, 1n, 1);
  await using entry = await ScriptedBroker.start(script, { memory });
  await using client = await connectTo(entry, { reconnect: { attempts: 1 } });
  await using _subscription = await client.stream("orders").subscribe();
  assertEquals([script.seen, target.of("subscribe").length], [2, 1]);
});
