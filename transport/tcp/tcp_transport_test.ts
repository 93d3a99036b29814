// Cases specific to the TCP engine: stray clients, resumed TLS sessions and stalls.

import { assertEquals, assertLess } from "@std/assert";
import { connect as connectTcp, type Socket } from "node:net";
import tls, { connect as connectTls, type ConnectionOptions } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createCertificateAuthority } from "../certificates.ts";
import { defaultRoots } from "../default_roots.ts";
import { certificates } from "../testing/certificates.ts";
import {
  acceptOne,
  connect,
  connectBoth,
  failureOf,
  listen,
  pause,
  readAll,
  withPair,
} from "../testing/pair.ts";
import { tcpTransport } from "./tcp_transport.ts";

const ALPNProtocols = ["qmux-02.felix/1"];
const EMPTY_PARAMETERS = Uint8Array.of(9, 0xff, 0x51, 0x53, 0x30, 13, 10, 13, 10, 0);

function dialTls(port: number, options: ConnectionOptions = {}): Socket {
  return connectTls({ host: "127.0.0.1", port, ca: certificates.authority.cert, ...options });
}

function sendUntilClosed(socket: Socket, bytes: Uint8Array | string): Promise<unknown> {
  socket.on("error", () => {}).resume().write(bytes);
  return new Promise((resolve) => socket.on("close", resolve));
}

Deno.test("tcp: clients of other protocols are refused at once, not by a timeout", async () => {
  const listener = await listen(tcpTransport);
  const { port } = listener;
  const strays = [
    () => sendUntilClosed(connectTcp(port, "127.0.0.1"), "GET / HTTP/1.1\r\n\r\n"),
    () =>
      new Promise((resolve) => connectTcp(port, "127.0.0.1").resume().end().on("close", resolve)),
    () => sendUntilClosed(dialTls(port), EMPTY_PARAMETERS),
    () => sendUntilClosed(dialTls(port, { ALPNProtocols }), new Uint8Array(64).fill(255)),
  ];
  for (const stray of strays) {
    const [{ code, message }] = await Promise.all([failureOf(acceptOne(listener)), stray()]);
    assertEquals([code, message.includes("within")], ["handshake_failed", false], String(stray));
  }
  await listener.close();
});

Deno.test("tcp: a session ticket is no substitute for a client certificate (T7)", async () => {
  const open = await listen(tcpTransport);
  const strict = await listen(tcpTransport, { clientCa: certificates.authority.cert });
  const first = dialTls(open.port, { ALPNProtocols });
  const closed = sendUntilClosed(first, EMPTY_PARAMETERS);
  const [session] = await Promise.all([
    new Promise<ConnectionOptions["session"]>((resolve) => first.once("session", resolve)),
    // Close the connection, because Deno emits the TLS session ticket only then.
    acceptOne(open).then((connection) => connection.close()),
  ]);
  const resumed = sendUntilClosed(
    dialTls(strict.port, { ALPNProtocols, session }),
    EMPTY_PARAMETERS,
  );
  assertEquals((await failureOf(acceptOne(strict))).code, "handshake_failed");
  await Promise.all([open.close(), strict.close(), closed, resumed]);
});

Deno.test("tcp: a client that stalls beyond its idle timeout stays connected (T12)", () =>
  withPair(tcpTransport, async ({ client, server }) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    await pause(50);
    await (await client.openUnidirectional()).finish();
    assertEquals((await readAll((await server.acceptUnidirectional())!)).length, 0);
  }, { client: { idleTimeoutMs: 300, keepAliveMs: 20 } }));

Deno.test({
  name: "tcp: the transport needs no Deno permission other than `net`",
  permissions: { net: true },
  fn: () => withPair(tcpTransport, async () => {}),
});

Deno.test("tcp: a refused dial leaves nothing in memory", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const listener = await listen(tcpTransport);
  await listener.close();
  const dial = async () => {
    const { signal } = new AbortController();
    await failureOf(tcpTransport.connect({ hostname: "127.0.0.1", port: listener.port, signal }));
    return new WeakRef(signal);
  };
  const signals = await Promise.all(Array.from({ length: 20 }, dial));
  const held = () => signals.filter((signal) => signal.deref() !== undefined).length;
  for (let round = 0; round < 100 && held() > 1; round++) {
    await pause(20);
    collect();
  }
  // The runtime may still refer to its latest socket.
  assertEquals(held() <= 1, true, `${held()} dials are still in memory`);
});

Deno.test("tcp: connections pass their large write buffers on, and mix up no bytes", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const heldMib = () => {
    collect();
    return Deno.memoryUsage().external / 2 ** 20;
  };
  // A ping frees the buffers of its sender, so only the readers send one during this test.
  const listener = await listen(tcpTransport, { idleTimeoutMs: 300_000, keepAliveMs: 100_000 });
  await using resources = new AsyncDisposableStack();
  resources.defer(() => listener.close());
  const pairs = [];
  while (pairs.length < 20) {
    const options = { idleTimeoutMs: 300_000, keepAliveMs: 50 };
    const [server, client] = await connectBoth(tcpTransport, listener, options);
    resources.defer(async () => void await Promise.all([client.close(), client.closed]));
    pairs.push({ server, client });
  }
  const beforeMib = heldMib();
  await Promise.all(pairs.map(async ({ server, client }, index) => {
    for (const length of [1_500_000, 100, 400_000]) {
      const stream = await server.openUnidirectional();
      const sent = stream.write(new Uint8Array(length).fill(index + 1)).then(() => stream.finish());
      const bytes = await readAll((await client.acceptUnidirectional())!);
      await sent;
      assertEquals([bytes.length, bytes.findIndex((byte) => byte !== index + 1)], [length, -1]);
    }
  }));
  for (let round = 0; round < 100 && heldMib() - beforeMib >= 10; round++) await pause(50);
  assertLess(heldMib() - beforeMib, 10);
});

Deno.test("tcp: the runtime's roots are used once the given CA has failed", async () => {
  await using resources = new AsyncDisposableStack();
  const caFile = resources.adopt(await Deno.makeTempFile(), Deno.remove);
  await Deno.writeTextFile(caFile, certificates.authority.cert);
  const listener = await listen(tcpTransport);
  const serving = (async () => {
    for (let incoming; (incoming = await listener.accept()) !== null;) {
      incoming.accept().catch(() => {});
    }
  })();
  resources.defer(() => listener.close().then(() => serving));
  const caCerts = [(await createCertificateAuthority("another")).cert];
  // A runtime reads its roots once, so each dial needs a process.
  const program = `
      import { connect } from "${import.meta.resolve("../testing/pair.ts")}";
      import { tcpTransport } from "${import.meta.resolve("./tcp_transport.ts")}";
      await connect(tcpTransport, ${listener.port}, ${JSON.stringify({ caCerts })});
      Deno.exit(0);`;
  const options = { args: ["eval", program], env: { NODE_EXTRA_CA_CERTS: caFile } };
  const { code, stderr } = await new Deno.Command(Deno.execPath(), options).output();
  assertEquals(code, 0, new TextDecoder().decode(stderr));
  const roots = defaultRoots(tls);
  assertEquals(tls.rootCertificates.filter((root) => !roots.includes(root)), []);
});

Deno.test("tcp: an untrusted server is dialled twice only the first time", async () => {
  const listener = await listen(tcpTransport);
  let dials = 0;
  const serving = (async () => {
    for (let incoming; (incoming = await listener.accept()) !== null; dials++) {
      incoming.accept().catch(() => {});
    }
  })();
  const caCerts = [(await createCertificateAuthority("another")).cert];
  for (const total of [2, 3]) {
    const { code } = await failureOf(connect(tcpTransport, listener.port, { caCerts }));
    assertEquals([code, dials], ["handshake_failed", total]);
  }
  await listener.close();
  await serving;
});
