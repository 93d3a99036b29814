// Closing a broker also closes a connection that is established, but not yet in its pool.

import { assertEquals } from "@std/assert";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { connectTo } from "../testing/fixture.ts";
import { Broker } from "./broker.ts";

test("a connection whose dial ends while its broker closes is closed too", async () => {
  await using server = await ScriptedBroker.start();
  const connected = Promise.withResolvers<void>();
  let broker: Broker | undefined;
  const onConnect = () => broker && connected.resolve(broker.close());
  await using client = await connectTo(server, { hooks: { onConnect } });
  // The client does not expose its brokers, so take the one that the next call uses.
  const { pool } = Broker.prototype;
  const remember = (used: Broker) => broker = used;
  Broker.prototype.pool = function (workload) {
    return pool.call(remember(this), workload);
  };
  try {
    client.stream("orders").subscribe().catch(() => {});
    await connected.promise;
    assertEquals(Number(client.metrics().connections.open), 0);
  } finally {
    Broker.prototype.pool = pool;
  }
});
