// Admission, backpressure and client certificates of byte sockets, on loopback.

import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../tests/support/poll.ts";
import { certificates } from "../testing/certificates.ts";
import { type ByteSocket, listenToSockets, type SocketListenOptions } from "./socket_listener.ts";

const hostname = "127.0.0.1";
const MIB = new Uint8Array(1024 * 1024);

async function start(tls: SocketListenOptions["tls"], isPaused = false) {
  const seen = { open: 0, bytes: 0, failures: [] as string[], sockets: [] as ByteSocket[] };
  const listener = await listenToSockets({
    hostname,
    port: 0,
    tls,
    admit: () => seen.open === 1 ? null : (seen.open++, () => seen.open--),
    serve(socket) {
      seen.sockets.push(socket);
      return {
        receive({ length }) {
          if (isPaused && seen.bytes === 0) socket.setPaused(true);
          seen.bytes += length;
        },
        end() {},
      };
    },
    onHandshakeFailed: (_, reason) => seen.failures.push(reason),
  });
  const dial = async (): Promise<Deno.Conn> => {
    const tcp = await Deno.connect({ hostname, port: listener.port });
    return tls
      ? await Deno.startTls(tcp, { hostname, caCerts: [certificates.authority.cert] })
      : tcp;
  };
  const stop = async () => {
    listener.close();
    await poll(() => seen.open === 0, { what: "the release of the connection" });
    await sleep(10);
  };
  return { seen, dial, [Symbol.asyncDispose]: stop };
}

for (const tls of [null, certificates.server]) {
  Deno.test(`a paused socket blocks its sender, ${tls ? "with" : "without"} TLS`, async () => {
    await using server = await start(tls, true);
    using socket = await server.dial();
    const sent = (async () => {
      for (let left = 64 * MIB.length; left > 0;) left -= await socket.write(MIB.subarray(0, left));
    })();
    await poll(() => server.seen.bytes > 0);
    await sleep(500);
    assert(server.seen.bytes < 4 * MIB.length, `${server.seen.bytes} bytes arrived`);
    server.seen.sockets[0]!.setPaused(false);
    await sent;
    await poll(() => server.seen.bytes > 63 * MIB.length);
  });
}

Deno.test("a connection that the listener does not admit is closed", async () => {
  await using server = await start(null);
  using first = await server.dial();
  await poll(() => server.seen.sockets.length === 1);
  using second = await server.dial();
  assertEquals(await second.read(new Uint8Array(1)).catch(() => null), null);
  const [socket] = server.seen.sockets;
  const chunks = [1, 2, 70_000, 3, 70_001].map((length) => new Uint8Array(length).fill(length));
  socket!.write(chunks, () => socket!.close());
  assertEquals(await new Response(first.readable).bytes(), await new Blob(chunks).bytes());
});

Deno.test("a client without the required certificate is disconnected and reported", async () => {
  await using server = await start({
    ...certificates.server,
    clientCa: certificates.authority.cert,
  });
  using socket = await server.dial();
  assertEquals(await socket.read(new Uint8Array(1)).catch(() => null), null);
  await poll(() => server.seen.failures.length === 1);
  assertEquals(server.seen.sockets, []);
});
