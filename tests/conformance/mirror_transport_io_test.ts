// The transport of a relay: TCP if that answers, unless the user names one.

import { tcpTransport, TransportError } from "@felix/transport";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { felixIn } from "../support/felix_command.ts";
import { DevBroker } from "../support/servers.ts";

/**
 * Copies a stream within one broker, whose address replaces `BROKER` in `flags`. Counts the
 * connections that the relay opens over TCP, and fails those beyond `maxOverTcp`.
 */
async function copy(env: Record<string, string>, flags = "", maxOverTcp = Infinity) {
  const streams = ["orders", "copy"].map((name) => ({ name, durable: true }));
  const namespaces = [{ name: "mirrored", streams, caches: [{ name: "felix-mirrors" }] }];
  const catalog = { tenants: [{ id: "t1", namespaces }] };
  await using broker = await DevBroker.start({ durable: true, catalog, env });
  await using client = await connectTo(broker, { namespace: "mirrored", transport: "quic" });
  await client.stream("orders").publish("a");
  const felix = felixIn(broker.state, { FELIX_DEV_FILE: `${broker.state}/dev.json` });
  const { connect } = tcpTransport;
  let overTcp = 0;
  tcpTransport.connect = async (options) => {
    if (overTcp >= maxOverTcp) throw new TransportError("timeout", "no answer");
    const connection = await connect.call(tcpTransport, options);
    overTcp++;
    return connection;
  };
  try {
    const line = `mirror run orders --as copy -n mirrored --once${flags}`;
    const { code, err } = await felix(line.replace("BROKER", broker.broker));
    return { code, err, overTcp, copied: (await client.stream("copy").read()).records.length };
  } finally {
    tcpTransport.connect = connect;
  }
}

Deno.test("a relay prefers TCP, unless another transport is named", async () => {
  const preferred = await copy({});
  assertEquals([preferred.err, preferred.copied, preferred.overTcp > 0], ["", 1, true]);
  assertEquals(await copy({}, " --transport quic"), { code: 0, err: "", overTcp: 0, copied: 1 });
});

Deno.test("a relay copies over QUIC if TCP does not answer, unless TCP is named", async () => {
  const udpOnly = { FELIX_TCP_LISTENER: "off" };
  assertEquals(await copy(udpOnly), { code: 0, err: "", overTcp: 0, copied: 1 });
  const named = await copy(udpOnly, " --transport tcp");
  assertEquals(named.copied, 0);
  assertStringIncludes(named.err, "gave up");
});

Deno.test("a relay chooses a transport for each connection", async () => {
  assertEquals(await copy({}, "", 1), { code: 0, err: "", overTcp: 1, copied: 1 });
});

Deno.test("a relay copies over WebSocket if its address is a URL", async () => {
  const { code, err, copied } = await copy({}, " --brokers wss://BROKER");
  assertEquals([code, err, copied], [0, "", 1]);
});
