// Which connections the handshake and idle timeouts close, and which they keep.

import { assertEquals } from "@std/assert";
import net from "node:net";
import tls from "node:tls";
import { testCertificates } from "../../tests/support/certificates.ts";
import { within } from "../../tests/support/poll.ts";
import { Listener } from "./listener.ts";

const HANDSHAKE_MS = 1000;

/** Connects from a given local address; `localPort` 0 picks any port. */
function dialFrom(localAddress: string, localPort: number, port: number): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host: "127.0.0.1", port, localAddress, localPort });
    socket.on("connect", () => resolve(socket)).on("error", reject);
  });
}

const endOf = (socket: net.Socket) => new Promise((resolve) => socket.on("close", resolve));

Deno.test("two hosts that use the same source port are tracked separately", async () => {
  const { cert, key } = await testCertificates();
  const address = { hostname: "127.0.0.1", port: 0 };
  const answer = () => Promise.resolve(new Response());
  const listener = await Listener.open(address, answer, { cert, key }, {
    handshakeMs: HANDSHAKE_MS,
  });
  const one = await dialFrom("127.0.0.2", 0, listener.port);
  const other = await dialFrom("127.0.0.3", one.localPort!, listener.port);
  const isOver = endOf(one);
  one.destroy();
  await isOver;
  const secure = tls.connect({ socket: other, rejectUnauthorized: false });
  await new Promise((resolve) => secure.on("secureConnect", resolve));
  let isCut = false;
  secure.on("close", () => isCut = true);
  // A second connection that never sends a TLS handshake is closed, while the older one, which
  // completed its handshake, stays open.
  const silent = await dialFrom("127.0.0.1", 0, listener.port);
  await endOf(silent.resume());
  assertEquals(isCut, false);
  const isDone = endOf(secure);
  secure.destroy();
  await isDone;
  await listener.stop(AbortSignal.timeout(10_000));
});

Deno.test("an idle connection stays reusable and does not delay shutdown", async () => {
  const { ca, cert, key } = await testCertificates();
  const address = { hostname: "127.0.0.1", port: 0 };
  const answer = () => Promise.resolve(new Response("here"));
  const listener = await Listener.open(address, answer, { cert, key });
  const { port } = listener;
  using connection = await Deno.connectTls({ hostname: "localhost", port, caCerts: [ca] });
  const ask = async () => {
    await connection.write(new TextEncoder().encode("GET / HTTP/1.1\r\nhost: localhost\r\n\r\n"));
    const bytes = new Uint8Array(1000);
    const count = await connection.read(bytes);
    return new TextDecoder().decode(bytes.subarray(0, count ?? 0)).slice(0, 12);
  };
  assertEquals(await ask(), "HTTP/1.1 200");
  // Wait longer than the runtime's default idle timeout of 5 s.
  await new Promise((resolve) => setTimeout(resolve, 7000));
  assertEquals(await ask(), "HTTP/1.1 200");
  assertEquals(await listener.stop(AbortSignal.timeout(10_000)), 0);
});

for (const isSecure of [false, true]) {
  Deno.test(`${isSecure ? "https" : "http"}: idle connections close, busy ones stay`, async () => {
    const { ca, cert, key } = await testCertificates();
    const slow = Promise.withResolvers<void>();
    const answer = async ({ url }: Request) => {
      if (url.endsWith("/slow")) await slow.promise;
      return new Response("here");
    };
    const address = { hostname: "127.0.0.1", port: 0 };
    const credentials = isSecure ? { cert, key } : null;
    const listener = await Listener.open(address, answer, credentials, { idleMs: 3000 });
    const there = { hostname: "localhost", port: listener.port, caCerts: [ca] };
    const untilClosed = async (sent: string) => {
      using connection = await (isSecure ? Deno.connectTls(there) : Deno.connect(there));
      if (sent !== "") await connection.write(new TextEncoder().encode(sent));
      const bytes = new Uint8Array(1000);
      for (let heard = "";;) {
        const count = await connection.read(bytes).catch(() => null);
        if (count === null) return heard.slice(-4);
        heard += new TextDecoder().decode(bytes.subarray(0, count));
      }
    };
    const get = (path: string) => `GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`;
    const waiting = untilClosed(get("/slow"));
    const idle = Promise.all(["", "GET /", get("/")].map(untilClosed));
    assertEquals(await within(idle, "idle connections to end", 30_000), ["", "", "here"]);
    const stopped = listener.stop(new AbortController().signal);
    slow.resolve();
    assertEquals([await waiting, await stopped], ["here", 0]);
  });
}
