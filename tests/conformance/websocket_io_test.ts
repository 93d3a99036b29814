// WebSocket on the broker's TCP port (spec/wire.md §1.11), from the client and the command line.
// `TEST_TRANSPORT=websocket` runs the rest of this suite over it too.

import { ConnectionError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { type AddressInfo, connect, createServer } from "node:net";
import { connectTo } from "../support/dev_client.ts";
import { felixIn } from "../support/felix_command.ts";
import { DevBroker } from "../support/servers.ts";

Deno.test("a ws:// URL without a CA reaches every worker of a development broker", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_BROKER_WORKERS: "2" } });
  const addresses = `ws://${broker.broker}`;
  await using client = await connectTo(broker, { addresses, transport: "auto", tls: {} });
  await using subscription = await client.stream("wide").subscribe();
  await client.stream("wide").publish("hello", { key: "a" });
  assertEquals((await subscription.next())?.text(), "hello");
  assertEquals(new Set(client.connections().map(({ broker }) => broker)).size, 2);
});

Deno.test("without FELIX_WEB_PLAINTEXT only wss:// works, even with --transport", async () => {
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

/** Starts a `ws://` proxy that sends `X-Forwarded-For: user` for all its clients. */
async function proxyFor(broker: DevBroker, user: string) {
  const server = createServer((front) =>
    front.once("data", (head) => {
      const back = connect({ host: "127.0.0.1", port: broker.port });
      back.write(head.toString().replace("\r\n", `\r\nX-Forwarded-For: ${user}\r\n`));
      for (const [from, to] of [[front, back], [back, front]] as const) {
        from.on("error", () => {}).on("close", () => to.destroy()).pipe(to);
      }
    })
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const options = {
    addresses: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    transport: "auto",
    reconnect: { attempts: 1 },
  } as const;
  return {
    connect: () => connectTo(broker, options),
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(() => resolve())),
  };
}

for (const [proxies, isListed] of [["127.0.0.0/8", true], ["192.0.2.1", false]] as const) {
  Deno.test(`the per-IP limit applies to ${isListed ? "users" : "an unlisted proxy"}`, async () => {
    const env = { FELIX_MAX_CONNECTIONS_PER_IP: "1", FELIX_WEB_TRUSTED_PROXIES: proxies };
    await using broker = await DevBroker.start({ env });
    await using ada = await proxyFor(broker, "203.0.113.1");
    await using bob = await proxyFor(broker, "203.0.113.2");
    await using _first = await ada.connect();
    await assertRejects(ada.connect, ConnectionError, "FELIX_MAX_CONNECTIONS_PER_IP");
    if (isListed) await (await bob.connect()).close();
    else await assertRejects(bob.connect, ConnectionError, "too many connections");
  });
}
