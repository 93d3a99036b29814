// The connection and listener contract of all engines: closing, admission and error codes.

import { assertEquals, assertGreater, assertLess, assertMatch, assertThrows } from "@std/assert";
import { issueCertificate } from "./certificates.ts";
import { TransportError } from "./mod.ts";
import type { Connection, Listener, Transport } from "./mod.ts";
import { certificates } from "./testing/certificates.ts";
import {
  acceptOne,
  bytesOf,
  connect,
  connectBoth,
  eachEngine,
  eachPair,
  eachTransport,
  failureOf,
  listen,
  opened,
  pause,
  readExactly,
  textOf,
  withPair,
} from "./testing/pair.ts";
import { udpRelay } from "./testing/udp_relay.ts";
import { tcpRelay } from "./testing/tcp_relay.ts";

function isOverTcp({ name }: Transport): boolean {
  return name === "tcp" || name === "websocket";
}

function relayTo(transport: Transport, port: number): ReturnType<typeof tcpRelay> {
  return isOverTcp(transport) ? tcpRelay(port) : udpRelay(port);
}

/** A loopback port that never responds, reserved for the test. */
async function withSilentPort(
  transport: Transport,
  fn: (port: number) => Promise<void>,
): Promise<void> {
  const relay = await relayTo(transport, 0);
  relay.silence();
  try {
    await fn(relay.port);
  } finally {
    await relay.close();
  }
}

/** Accepts connections, ignoring failed ones, until the listener stops. */
async function acceptAll(listener: Listener): Promise<Connection[]> {
  const accepted: Connection[] = [];
  for (;;) {
    const incoming = await listener.accept();
    if (incoming === null) return accepted;
    await incoming.accept().then((connection) => accepted.push(connection), () => {});
  }
}

/** Checks that the connection still carries data on a new stream. */
async function assertCarries(client: Connection, server: Connection): Promise<void> {
  const near = await client.openBidirectional();
  await near.write(bytesOf("still here"));
  const far = await server.acceptBidirectional();
  assertEquals(textOf(await readExactly(far!, 10)), "still here");
}

eachEngine("an outgoing connection binds to localHostname", async (transport) => {
  await withPair(transport, async ({ listener, server }) => {
    assertMatch(server.remoteAddress, /^127\.0\.1\.7:/);
    // This address is reserved for documentation, so no machine has it.
    const nowhere = connect(transport, listener.port, { localHostname: "192.0.2.1" });
    assertEquals((await failureOf(nowhere)).code, "bind_failed");
  }, { client: { localHostname: "127.0.1.7" } });
});

eachTransport("close delivers its code and reason to the peer", async (transport) => {
  for (const closer of ["client", "server"] as const) {
    await withPair(transport, async ({ client, server }) => {
      const [near, far] = closer === "client" ? [client, server] : [server, client];
      const waiting = [far.acceptBidirectional(), far.acceptUnidirectional()];
      near.close(7, "enough for today");
      near.close(8, "ignored");
      const expected = { applicationCode: 7, reason: "enough for today" };
      assertEquals({ ...await far.closed }, { by: "peer", ...expected });
      assertEquals({ ...await near.closed }, { by: "local", ...expected });
      assertEquals(await Promise.all(waiting), [null, null]);
      assertEquals(await far.acceptBidirectional(), null);
      assertEquals(await near.acceptUnidirectional(), null);
    });
  }
});

eachPair(
  "the end of a connection ends its streams with connection_closed",
  async ({ client, server }) => {
    const [near, far] = await opened(client, server);
    const failures = [
      failureOf(near.read(new Uint8Array(8))),
      failureOf(far.read(new Uint8Array(8))),
    ];
    server.close(3, "done");
    for (const failure of await Promise.all(failures)) {
      assertEquals(failure.code, "connection_closed");
      assertEquals(failure.applicationCode, 3);
    }
    await client.closed;
    for (const connection of [client, server]) {
      assertEquals((await failureOf(connection.openBidirectional())).code, "connection_closed");
      assertEquals((await failureOf(connection.openUnidirectional())).code, "connection_closed");
    }
    assertEquals((await failureOf(near.write(bytesOf("y")))).code, "connection_closed");
    assertEquals((await failureOf(far.write(bytesOf("y")))).code, "connection_closed");
    near.cancel();
    far.reset(0);
  },
);

eachTransport(
  "closing the listener closes its connections with the given code",
  async (transport) => {
    const listener = await listen(transport);
    const [server, client] = await connectBoth(transport, listener);
    const accepting = listener.accept();
    await Promise.all([listener.close(0, "broker shutting down"), listener.close(1, "ignored")]);
    assertEquals(await accepting, null);
    assertEquals(await listener.accept(), null);
    const reason = "broker shutting down";
    assertEquals({ ...await client.closed }, { by: "peer", applicationCode: 0, reason });
    assertEquals({ ...await server.closed }, { by: "local", applicationCode: 0, reason });
  },
);

eachPair(
  "a listener that stopped accepting keeps its connections",
  async ({ client, server, listener, transport }) => {
    const accepting = listener.accept();
    listener.stopAccepting();
    listener.stopAccepting();
    assertEquals(await accepting, null);
    assertEquals(await listener.accept(), null);
    const refused = await failureOf(
      connect(transport, listener.port, { handshakeTimeoutMs: 400 }),
    );
    if (isOverTcp(transport)) assertEquals(refused.code, "dial_failed");
    else assertMatch(refused.code, /^(timeout|handshake_failed)$/);
    await assertCarries(client, server);
  },
);

eachTransport(
  "a refused connection fails at once, and the next one is accepted",
  async (transport) => {
    const listener = await listen(transport);
    const refusing = listener.accept().then((incoming) => {
      incoming?.refuse();
      incoming?.refuse();
    });
    const failure = await failureOf(connect(transport, listener.port));
    await refusing;
    assertEquals(failure.code, "handshake_failed");
    const [server, client] = await connectBoth(transport, listener);
    client.close();
    await Promise.all([client.closed, server.closed]);
    await listener.close();
  },
);

eachEngine("the server's certificate is verified", async (transport) => {
  const listener = await listen(transport);
  const accepting = acceptAll(listener);
  const { authority, otherAuthority } = certificates;
  const cases = [
    { serverName: "elsewhere.example", caCerts: [authority.cert] },
    { serverName: "10.1.2.3", caCerts: [authority.cert] },
    { serverName: "localhost", caCerts: [otherAuthority.cert] },
    { serverName: "localhost", caCerts: [] },
  ];
  for (const options of cases) {
    const failure = await failureOf(connect(transport, listener.port, options));
    assertEquals(failure.code, "handshake_failed", JSON.stringify(options.serverName));
  }
  for (const serverName of ["localhost", "127.0.0.1"]) {
    const client = await connect(transport, listener.port, { serverName });
    assertMatch(client.remoteAddress, /^127\.0\.0\.1:\d+$/);
    client.close();
    await client.closed;
  }
  await listener.close();
  const accepted = await accepting;
  await Promise.all(accepted.map((connection) => connection.closed));
});

eachEngine("a host name is resolved and checked against the certificate", async (transport) => {
  const listener = await listen(transport);
  const accepting = acceptAll(listener);
  const client = await transport.connect({
    hostname: "localhost",
    port: listener.port,
    caCerts: [certificates.authority.cert],
  });
  client.close();
  await client.closed;
  const failure = await failureOf(
    transport.connect({ hostname: "no-such-host.invalid", port: listener.port }),
  );
  assertEquals(failure.code, "dial_failed");
  await listener.close();
  await accepting;
});

eachEngine(
  "an unanswered handshake times out or can be aborted",
  (transport) =>
    withSilentPort(transport, async (port) => {
      const started = performance.now();
      const late = await failureOf(connect(transport, port, { handshakeTimeoutMs: 200 }));
      assertEquals(late.code, "timeout");
      assertGreater(performance.now() - started, 150);
      const controller = new AbortController();
      const dialing = failureOf(connect(transport, port, { signal: controller.signal }));
      await pause(50);
      controller.abort();
      assertEquals((await dialing).code, "dial_failed");
      const before = await failureOf(connect(transport, port, { signal: AbortSignal.abort() }));
      assertEquals(before.code, "dial_failed");
    }),
);

eachEngine("both sides must share an ALPN id", async (transport) => {
  const alpn = ["felix-internal/1"];
  await withPair(transport, async () => {}, { server: { alpn }, client: { alpn } });
  const listener = await listen(transport, { alpn });
  const accepting = acceptAll(listener);
  const options = { alpn: ["felix/2"] };
  assertEquals(
    (await failureOf(connect(transport, listener.port, options))).code,
    "handshake_failed",
  );
  await listener.close();
  await accepting;
});

eachEngine("a listener needs a certificate, its key, and a free port", async (transport) => {
  const { server, authority } = certificates;
  for (
    const pair of [
      { cert: "no certificate", key: server.key },
      { cert: server.cert, key: "no key" },
      { cert: server.cert, key: authority.key },
    ]
  ) {
    assertEquals((await failureOf(listen(transport, pair))).code, "bad_certificate");
  }
  const listener = await listen(transport);
  assertEquals(listener.address, `127.0.0.1:${listener.port}`);
  const taken = await failureOf(listen(transport, { port: listener.port }));
  assertEquals(taken.code, "bind_failed");
  await listener.close();
});

eachEngine("both sides detect a silent peer as lost", async (transport) => {
  const listener = await listen(transport, { idleTimeoutMs: 1000, keepAliveMs: 200 });
  const relay = await relayTo(transport, listener.port);
  const accepting = acceptOne(listener);
  const client = await connect(transport, relay.port, { idleTimeoutMs: 1000, keepAliveMs: 200 });
  const server = await accepting;
  const [stream, far] = await opened(client, server);
  await pause(1500); // The idle connection must have been kept alive.
  await far.write(bytesOf("y"));
  assertEquals(textOf(await readExactly(stream, 1)), "y");
  const reading = failureOf(stream.read(new Uint8Array(8)));
  relay.silence();
  assertEquals((await client.closed).by, "lost");
  assertEquals((await server.closed).by, "lost");
  assertEquals((await reading).code, "connection_lost");
  assertEquals((await failureOf(far.write(bytesOf("z")))).code, "connection_lost");
  assertEquals((await failureOf(client.openBidirectional())).code, "connection_lost");
  await listener.close();
  await relay.close();
});

eachEngine("by default a dead peer is noticed after six seconds of silence", async (transport) => {
  const listener = await listen(transport);
  const relay = await relayTo(transport, listener.port);
  const accepting = acceptOne(listener);
  const client = await connect(transport, relay.port);
  const server = await accepting;
  relay.silence();
  const started = performance.now();
  assertEquals((await client.closed).by, "lost");
  assertEquals((await server.closed).by, "lost");
  const tookMs = performance.now() - started;
  assertGreater(tookMs, 3000);
  assertLess(tookMs, 12_000); // 6 s timeout + one keep-alive + slack for a busy machine
  await listener.close();
  await relay.close();
});

eachEngine("timeouts beyond the runtime's timer limit do not fire early", (transport) => {
  const long = 2 ** 33;
  const times = { idleTimeoutMs: long, keepAliveMs: long / 4 };
  const options = { client: { ...times, handshakeTimeoutMs: long }, server: times };
  return withPair(transport, ({ client, server }) => assertCarries(client, server), options);
});

eachEngine("a renewed certificate applies only to new connections", async (transport) => {
  const { server, otherAuthority } = certificates;
  const renewed = await issueCertificate(otherAuthority, { names: ["localhost"] });
  const options = { client: { keepAliveMs: 100 } };
  await withPair(transport, async ({ listener, client, server: far }) => {
    const invalid = assertThrows(() => listener.renewCertificate!("none", "none"), TransportError);
    assertEquals(invalid.code, "bad_certificate");
    listener.renewCertificate!(renewed.cert, renewed.key);
    const accepting = acceptAll(listener);
    const { port } = listener;
    assertEquals((await failureOf(connect(transport, port))).code, "handshake_failed");
    const caCerts = [otherAuthority.cert];
    const next = await connect(transport, port, { caCerts });
    await assertCarries(client, far);
    listener.renewCertificate!(server.cert, server.key);
    const last = await connect(transport, port);
    listener.stopAccepting();
    for (const connection of [next, last, ...await accepting]) {
      connection.close();
      await connection.closed;
    }
  }, options);
});
