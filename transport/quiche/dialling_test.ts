// The quiche engine names why a handshake failed, and sends datagrams that fit any path.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { nativeTransport, quicheTransport } from "../mod.ts";
import { acceptOne, connect, failureOf, listen, readExactly } from "../testing/pair.ts";
import { udpRelay } from "../testing/udp_relay.ts";

for (
  const [cause, options] of [["unknown CA", { caCerts: [] }], ["server name", {
    serverName: "other",
  }], ["ALPN", { alpn: ["other"] }]] as const
) {
  Deno.test(`quiche: a failed handshake mentions ${cause}`, async () => {
    const listener = await listen(nativeTransport, { alpn: ["felix/1"] });
    const accepting = acceptOne(listener).catch(() => null);
    const { message } = await failureOf(connect(quicheTransport, listener.port, options));
    await listener.close();
    await accepting;
    assertStringIncludes(message, cause);
  });
}

Deno.test("quiche: no datagram exceeds 1200 bytes", async () => {
  const listener = await listen(quicheTransport);
  const relay = await udpRelay(listener.port);
  const [server, client] = await Promise.all([
    acceptOne(listener),
    connect(quicheTransport, relay.port),
  ]);
  await (await client.openBidirectional()).write(new Uint8Array(5000));
  await readExactly((await server.acceptBidirectional())!, 5000);
  client.close();
  await client.closed;
  await Promise.all([listener.close(), relay.close()]);
  assertEquals(Math.max(...relay.toServer.map(({ length }) => length)), 1200);
});
