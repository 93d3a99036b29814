// The TLS handshake of a connection, on real sockets.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import { testCertificates } from "../tests/support/certificates.ts";
import type { ConnectOptions } from "./config/options.ts";
import { ConnectionError } from "./errors/classes.ts";
import { connectTo } from "./testing/fixture.ts";
import { socketBroker } from "./testing/socket_broker.ts";

Deno.test("ALPN is offered only when asked for", async () => {
  await using plain = await socketBroker();
  await using strict = await socketBroker(["felix/1"]);
  const once: Partial<ConnectOptions> = { reconnect: { attempts: 1 }, dialTimeoutMs: 1000 };
  const refused = await assertRejects(() => connectTo(strict, once), ConnectionError);
  assertInstanceOf(refused, ConnectionError);
  const { ca } = await testCertificates();
  const tls = { offerAlpn: true, caCerts: [ca] };
  await using client = await connectTo(strict, { tls });
  assert(!client.closed);
  await assertRejects(() => connectTo(plain, { ...once, tls }), ConnectionError);
});

Deno.test("an unknown certificate authority is refused", async () => {
  await using broker = await socketBroker();
  const once: Partial<ConnectOptions> = { reconnect: { attempts: 1 }, tls: {} };
  const error = await assertRejects(() => connectTo(broker, once), ConnectionError);
  assertEquals(error.phase, "handshake");
});
