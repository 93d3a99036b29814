// WebSocket on the broker's TCP port (spec/wire.md §1.11), from the client and the command line.
// `TEST_TRANSPORT=websocket` runs the rest of this suite over it too.

import { ConnectionError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { felixIn } from "../support/felix_command.ts";
import { DevBroker } from "../support/servers.ts";

Deno.test("a ws:// URL without a CA reaches every worker of a development broker", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_BROKER_WORKERS: "2" } });
  const addresses = `ws://${broker.broker}`;
  await using client = await connectTo(broker, { addresses, transport: "auto", tls: {} });
  await using subscription = await client.stream("wide").subscribeSharded();
  await client.stream("wide").publish("hello", { key: "a" });
  assertEquals((await subscription.next())?.type, "event");
  assertEquals(new Set(client.connections().map(({ broker }) => broker)).size, 2);
});

Deno.test("without FELIX_WEB_PLAINTEXT only wss:// works, also for --transport", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_WEB_PLAINTEXT: "false" } });
  const plain = { addresses: `ws://${broker.broker}`, reconnect: { attempts: 1 } };
  await assertRejects(() => connectTo(broker, { ...plain, transport: "auto" }), ConnectionError);
  const felix = felixIn(broker.state, {
    FELIX_BROKERS: broker.broker,
    FELIX_AUTH_TENANT: broker.tenant,
    FELIX_AUTH_TOKEN: broker.token,
    FELIX_CA_FILE: broker.caFile,
  });
  const { code, err } = await felix("pub events hello --transport websocket");
  assertEquals(code, 0, err);
});
