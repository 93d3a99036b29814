// A client that reaches only one address of a cluster, as through a port-forward
// (spec/client.md §12.3).

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import { ConnectionError } from "../errors/classes.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;
const ADVERTISED = "127.0.0.1:1";
const REPLAY = { start: "earliest" } as const;

/**
 * Starts an entry broker that names `ADVERTISED` as the leader, acknowledges publishes as
 * forwarded, and redirects subscriptions that ask for history.
 */
function startEntry(): Promise<ScriptedBroker> {
  const leader = { node_id: "n2", addr: ADVERTISED, generation: 1n };
  return ScriptedBroker.start({
    publish(stream, { requestId }) {
      const owner = { nodeId: "n2", addr: ADVERTISED, generation: 1n };
      stream.ack({ requestId, offset: 0n, owner });
      return true;
    },
    message(stream, message) {
      if (message.type === "shard_owners") {
        const { request_id } = message;
        stream.send({ type: "shard_owners_view", owners: [{ shard: 0, ...leader }], request_id });
      } else if (
        message.type === "subscribe" && message.start !== undefined && message.start !== "latest"
      ) {
        stream.send({ type: "not_leader", ...leader });
        stream.finish();
      } else return false;
      return true;
    },
  }, { features });
}

/** The address of a broker that has stopped. */
async function deadAddress(): Promise<string> {
  await using broker = await ScriptedBroker.start();
  return broker.address;
}

test("after one failed dial, calls bypass an unreachable leader until it is up", async () => {
  let target = await deadAddress();
  await using entry = await startEntry();
  await using client = await connectTo(entry, { dialTimeoutMs: 500, mapAddress: () => target });
  const orders = client.stream("orders");
  assertEquals((await orders.publish("a")).attempts, 2);
  for (const text of ["b", "c"]) assertEquals((await orders.publish(text)).attempts, 1);
  await client.cache("sessions").put("k", "v");
  await using _subscription = await orders.subscribe();
  assertEquals(client.metrics().connections.failed, 1n);

  await using leader = await ScriptedBroker.start();
  target = leader.address;
  await until(() => leader.connections.length > 0);
  while ((await orders.publish("d")).forwarded);
  assertEquals((await orders.publish("e")).broker, ADVERTISED);
});

test("the error for an unreachable leader explains how to fix it", async () => {
  const target = await deadAddress();
  await using entry = await startEntry();
  await using client = await connectTo(entry, {
    dialTimeoutMs: 1000,
    reconnect: { attempts: 3, backoffMs: 1 },
    mapAddress: () => target,
  });
  const { message } = await assertRejects(
    () => client.stream("orders").subscribe(REPLAY),
    ConnectionError,
  );
  assertStringIncludes(message, ADVERTISED);
  assertStringIncludes(message, "mapAddress");
  assertEquals(client.metrics().connections.failed, 1n);
});

test("mapAddress translates advertised addresses, but not the seeds", async () => {
  await using entry = await startEntry();
  await using leader = await ScriptedBroker.start();
  const asked = new Set<string>();
  await using client = await connectTo(entry, {
    mapAddress({ host, port }) {
      asked.add(`${host}:${port}`);
      return leader.address;
    },
  });
  await using _subscription = await client.stream("orders").subscribe(REPLAY);
  assertEquals(leader.of("subscribe").length, 1);
  assertEquals([...asked], [ADVERTISED]);
});

test("a put that no broker received does not report an unknown outcome", async () => {
  const broker = await ScriptedBroker.start();
  const reconnect = { attempts: 2, backoffMs: 1 };
  await using client = await connectTo(broker, { dialTimeoutMs: 300, reconnect });
  await broker.stop();
  await until(() => client.connections().length === 0);
  await assertRejects(() => client.cache("sessions").put("k", "v"), ConnectionError);
});
