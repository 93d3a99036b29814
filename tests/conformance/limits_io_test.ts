// Connection limits (spec/wire.md §1.2, §1.6 and the last row of §10): admission, and backpressure
// on a client that does not read its responses.

import { nativeTransport, TransportError } from "@felix/transport";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { sleep } from "../support/poll.ts";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, json } from "./frames.ts";
import { RawConnection } from "./raw_client.ts";

const MEBIBYTE = 1024 * 1024;

async function dial(broker: DevBroker, alpn: readonly string[]): Promise<void> {
  const connection = await nativeTransport.connect({
    hostname: "127.0.0.1",
    port: broker.port,
    serverName: "localhost",
    caCerts: [broker.ca],
    alpn,
  });
  connection.close();
  await connection.closed;
}

Deno.test({
  name: "a default broker accepts clients without ALPN and applies backpressure",
  fn: async (test) => {
    await using broker = await DevBroker.start();
    await test.step("a client without ALPN can connect", () => dial(broker, []));
    await test.step("the broker stops reading from a client that reads no responses", () =>
      unreadAnswers(broker));
  },
});

Deno.test("a listener that requires ALPN accepts only felix/1", async () => {
  await using strict = await DevBroker.start({ env: { FELIX_TLS_REQUIRE_ALPN: "true" } });
  await dial(strict, ["felix/1"]);
  await assertRejects(() => dial(strict, []), TransportError);
  await assertRejects(() => dial(strict, ["felix-internal/1"]), TransportError);
});

Deno.test("the topology reports the broker's ALPN port to a client that uses ALPN", async () => {
  const env = {
    FELIX_QUIC_ALPN_BIND: "127.0.0.1:0",
    FELIX_CLIENT_ADVERTISE_ADDR: "broker.example:20000",
  };
  await using broker = await DevBroker.start({ env });
  const { alpnBroker } = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`));
  const negotiate = async (port: number, alpn: readonly string[]) => {
    const { ca, token, tenant, namespace } = broker;
    const target = { port, ca, token, tenant, namespace };
    await using connection = await RawConnection.connect(target, alpn);
    const { brokers } = await (await connection.stream()).ask({ type: "topology" });
    return brokers;
  };
  const brokerAt = (port: number) => [{ node_id: "standalone", addr: `broker.example:${port}` }];
  assertEquals(await negotiate(broker.port, []), brokerAt(20_000));
  const port = Number(alpnBroker.split(":")[1]);
  assertEquals(await negotiate(port, ["felix/1"]), brokerAt(20_000 + port - broker.port));
});

Deno.test("connections beyond the limit are refused until others close", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_MAX_CLIENT_CONNECTIONS: "2" } });
  await using first = await RawConnection.connect(broker);
  await first.assertServes();
  {
    await using second = await RawConnection.connect(broker);
    await second.assertServes();
    await assertRejects(() => RawConnection.connect(broker), TransportError);
    await first.assertServes();
  }
  const deadline = performance.now() + 20_000;
  for (;;) {
    try {
      await using third = await RawConnection.connect(broker);
      await third.assertServes();
      break;
    } catch (error) {
      assert(error instanceof TransportError && performance.now() < deadline, String(error));
      await sleep(50);
    }
  }
  assert(await broker.metric("felix_quic_connections_refused_total") > 0);
});

async function unreadAnswers(broker: DevBroker): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const scope = { tenant_id: "t1", namespace: "default", cache: "sessions", key: "large" };
  const stream = await connection.stream();
  const value = "A".repeat(64 * 1024);
  const stored = await stream.ask({ type: "cache_put", ...scope, value, request_id: 0 });
  assertEquals(stored["type"], "cache_ok");
  const before = await broker.residentBytes();
  const count = 2000;
  const requests = Array.from(
    { length: count },
    (_, index) => json({ type: "cache_get", ...scope, request_id: index + 1 }),
  );
  let sent = 0;
  const sending = (async () => {
    for (; sent < count; sent += 10) {
      await stream.send(concat(...requests.slice(sent, sent + 10)));
    }
  })();
  await sleep(1500);
  const grown = await broker.residentBytes() - before;
  assert(grown < 64 * MEBIBYTE, `${Math.round(grown / MEBIBYTE)} MiB of unread answers`);
  await connection.assertServes();
  for (let index = 1; index <= count; index++) {
    const answer = await stream.message();
    assertEquals([answer["request_id"], answer["value"]], [index, value]);
  }
  await sending;
  await stream.finish();
}

Deno.test("a refusal at the broker's connection limit names that setting", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_MAX_CLIENT_CONNECTIONS: "1" } });
  await using _held = await RawConnection.connect(broker);
  for (const transport of ["quic", "tcp", "websocket"] as const) {
    const connecting = () => connectTo(broker, { transport, reconnect: { attempts: 1 } });
    await assertRejects(connecting, Error, "FELIX_MAX_CLIENT_CONNECTIONS");
  }
});

Deno.test("a value larger than the cache memory is refused, naming the setting", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_CACHE_MEMORY_BYTES: "1048576" } });
  await using client = await connectTo(broker);
  const put = () => client.cache("sessions").put("k", new Uint8Array(2 * 1024 * 1024));
  await assertRejects(put, Error, "FELIX_CACHE_MEMORY_BYTES");
});
