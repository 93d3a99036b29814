// What Deno's QUIC engine needs beyond the contract: endpoints are reused, and options translated.

import { assertEquals, assertLess } from "@std/assert";
import { acceptOne, connect, connectBoth, failureOf, listen } from "../testing/pair.ts";
import { opened, withPair } from "../testing/pair.ts";
import { nativeTransport } from "./native_transport.ts";

Deno.test("native: dials reuse the sockets of closed connections, not their trust", async () => {
  await using resources = new AsyncDisposableStack();
  const listener = resources.adopt(await listen(nativeTransport), (open) => open.close());
  const sockets = new Set<string>();
  for (let count = 0; count < 30; count++) {
    const [server, client] = await connectBoth(nativeTransport, listener);
    sockets.add(server.remoteAddress);
    client.close();
    await Promise.all([client.closed, server.closed]);
  }
  assertLess(sockets.size, 10);
  const [{ code }] = await Promise.all([
    failureOf(connect(nativeTransport, listener.port, { caCerts: [] })),
    failureOf(acceptOne(listener)),
  ]);
  assertEquals(code, "handshake_failed");
});

Deno.test("native: an aborted dial leaves other connections open", () =>
  withPair(nativeTransport, async ({ listener, client, server }) => {
    await failureOf(connect(nativeTransport, listener.port, { handshakeTimeoutMs: 20 }));
    await opened(client, server);
  }));

Deno.test("native: the congestion control reaches the engine", async () => {
  const { prototype, prototype: { listen: original } } = Deno.QuicEndpoint;
  const seen: unknown[] = [];
  using restore = new DisposableStack();
  restore.defer(() => prototype.listen = original);
  prototype.listen = function (options) {
    seen.push(options.congestionControl);
    return original.call(this, options);
  };
  await (await listen(nativeTransport)).close();
  await (await listen(nativeTransport, { congestionControl: "bbr" })).close();
  assertEquals(seen, ["default", "low-latency"]);
});
