// Cases specific to WebSocket: the upgrade and its refusals, connections without TLS, the browser
// dialer (on Deno's `WebSocket`), and an independent peer, npm's `@moq/qmux`.

import Session from "@moq/qmux";
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { Buffer } from "node:buffer";
import { connect as connectTcp } from "node:net";
import { connect as connectTls } from "node:tls";
import { isLoopback } from "../address.ts";
import { browserDialer } from "../browser.ts";
import { type Listener, tcpTransport, type Transport, webSocketTransport } from "../mod.ts";
import { certificates } from "../testing/certificates.ts";
import {
  acceptOne,
  connect,
  failureOf,
  listen,
  pattern,
  pause,
  readAll,
  withPair,
} from "../testing/pair.ts";
import { ServerUnavailable } from "./target.ts";
import { MAX_HEAD_BYTES } from "./upgrade.ts";

const PLAIN = { webSocket: { origins: [], plaintext: true } };
const PROTOCOL = "qmux-02.felix-1";

function upgradeRequest(fields: Record<string, string> = {}, target = "GET /"): string {
  const all = {
    "Upgrade": "WebSocket",
    "Connection": "keep-alive, Upgrade",
    "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
    "Sec-WebSocket-Protocol": `other, ${PROTOCOL}`,
    ...fields,
  };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return `${target} HTTP/1.1\r\n${lines.join("")}\r\n`;
}

/** Sends a request, without ALPN like a proxy, and returns the start of the response. */
async function responseTo(listener: Listener, request: string, isPlain = false): Promise<string> {
  const target = { host: "127.0.0.1", port: listener.port };
  const ca = certificates.authority.cert;
  const socket = isPlain ? connectTcp(target) : connectTls({ ...target, ca });
  let response = "";
  socket.on("error", () => {}).on("data", (bytes) => {
    response += bytes;
    socket.destroy();
  }).write(request);
  await Promise.all([
    failureOf(acceptOne(listener)),
    new Promise((resolve) => socket.on("close", resolve)),
  ]);
  return response;
}

Deno.test("websocket: only listed origins, and clients without one, are upgraded", async () => {
  const refused: string[] = [];
  const origins = ["https://app.example", "http://localhost:*"];
  const onRefusedOrigin = (origin: string) => void refused.push(origin);
  const listener = await listen(tcpTransport, { webSocket: { origins, onRefusedOrigin } });
  assertStringIncludes(
    await responseTo(listener, upgradeRequest()),
    `Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\nSec-WebSocket-Protocol: ${PROTOCOL}\r\n`,
  );
  for (const Origin of ["https://app.example", "http://localhost", "http://localhost:5173"]) {
    assertMatch(await responseTo(listener, upgradeRequest({ Origin })), /^HTTP\/1.1 101/, Origin);
  }
  const others = [
    "http://app.example",
    "https://app.example:8443",
    "https://app.example.test",
    "http://localhost.test:80",
    "null",
    "",
  ];
  for (const Origin of others) {
    assertMatch(await responseTo(listener, upgradeRequest({ Origin })), /^HTTP\/1.1 403/, Origin);
  }
  assertEquals(refused, others);
  await listener.close();
});

Deno.test("websocket: an invalid request gets a status that explains the refusal", async () => {
  const listener = await listen(webSocketTransport);
  const cases: [request: string, status: number][] = [
    ["GET / HTTP/1.1\r\n\r\n", 426],
    [upgradeRequest({ "Content-Length": "1000000000" }, "POST /"), 426],
    [upgradeRequest({ "Sec-WebSocket-Version": "8" }), 426],
    [upgradeRequest({ Origin: "http://localhost" }), 403],
    [upgradeRequest({}, "GET /?token=secret"), 400],
    [upgradeRequest({ "Sec-WebSocket-Key": "short" }), 400],
    [upgradeRequest({ "Sec-WebSocket-Protocol": "chat" }), 400],
    [upgradeRequest({ Cookie: "x".repeat(MAX_HEAD_BYTES) }), 431],
  ];
  for (const [request, status] of cases) {
    assertStringIncludes(await responseTo(listener, request), `HTTP/1.1 ${status} `);
  }
  await listener.close();
});

Deno.test("websocket: a request that never ends is dropped at the deadline", async () => {
  const listener = await listen(webSocketTransport);
  assertEquals(await responseTo(listener, "GET / HTTP/1.1\r\n"), "");
  await listener.close();
});

Deno.test("websocket: ws:// needs to be enabled, and never bypasses a client CA", async () => {
  for (const options of [{}, { ...PLAIN, clientCa: certificates.authority.cert }]) {
    const listener = await listen(webSocketTransport, options);
    assert(!(await responseTo(listener, upgradeRequest(), true)).includes("HTTP"));
    await listener.close();
  }
});

Deno.test("websocket: only loopback addresses qualify for ws://", () => {
  const loopback = ["127.0.0.1", "127.0.1.7", "::1", "::ffff:127.0.0.1"];
  const others = ["192.0.2.127", "::ffff:192.0.2.1", "::10", "2001:db8::1", ""];
  assertEquals([...loopback, ...others].filter(isLoopback), loopback);
});

Deno.test("websocket: one port serves ws://, wss:// and QMux over TLS", async () => {
  await withPair(webSocketTransport, async () => {}, { server: PLAIN, client: PLAIN });
  await withPair(webSocketTransport, async () => {}, { server: PLAIN });
  await withPair(tcpTransport, async () => {}, { server: PLAIN });
});

Deno.test("websocket: a proxy's 502 counts as a server that is down, a 404 does not", async () => {
  await using proxy = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) => new Response(null, { status: Number(url.slice(-3)) }),
  );
  const dial = (path: string) =>
    failureOf(
      connect(webSocketTransport, proxy.addr.port, { webSocket: { path, plaintext: true } }),
    );
  assert((await dial("/502")).cause instanceof ServerUnavailable);
  assertEquals((await dial("/404")).code, "handshake_failed");
});

const sent = pattern(5_000_000);

function assertArrived(bytes: Uint8Array): void {
  assertEquals(Buffer.compare(bytes, sent), 0);
}

Deno.test("websocket: exchanges streams larger than the windows with @moq/qmux", async () => {
  const listener = await listen(webSocketTransport, PLAIN);
  const theirs = new Session(`ws://${listener.address}`, { protocols: [PROTOCOL] });
  const [ours] = await Promise.all([acceptOne(listener), theirs.ready]);
  const near = await theirs.createBidirectionalStream();
  const writing = new Blob([sent]).stream().pipeTo(near.writable);
  const far = (await ours.acceptBidirectional())!;
  await Promise.all([
    writing,
    far.write(await readAll(far)),
    far.finish(),
    new Response(near.readable).bytes().then(assertArrived),
  ]);
  ours.close(5, "bye");
  assertEquals(await theirs.closed, { closeCode: 5, reason: "bye" });
  await listener.close();
  // The library has timers of up to 100 ms that outlive `closed` and cannot be cancelled.
  await pause(100);
});

function browserTransport(): Transport {
  return { ...webSocketTransport, ...browserDialer() };
}

Deno.test("browser dialer: transfers bulk data both ways and delivers the close code", () =>
  withPair(browserTransport(), async ({ client, server }) => {
    const near = await client.openBidirectional();
    const writing = Promise.all([near.write(sent), near.finish()]);
    const far = (await server.acceptBidirectional())!;
    await Promise.all([
      far.write(await readAll(far)),
      far.finish(),
      readAll(near).then(assertArrived),
      writing,
    ]);
    client.close(7, "enough");
    assertEquals({ ...await server.closed }, { by: "peer", applicationCode: 7, reason: "enough" });
  }, { server: PLAIN, client: PLAIN }));

Deno.test("WebSocket pings are timed by the idle timeout, not by keepAliveMs", async () => {
  const Original = WebSocket;
  let messages = 0;
  globalThis.WebSocket = class extends Original {
    constructor(url: string | URL, protocols: string[]) {
      super(url, protocols);
      this.addEventListener("message", () => messages++);
    }
  } as typeof WebSocket;
  const server = { ...PLAIN, keepAliveMs: 5, idleTimeoutMs: 60_000 };
  await withPair(browserTransport(), () => pause(300), { server, client: PLAIN })
    .finally(() => globalThis.WebSocket = Original);
  assert(messages > 0 && messages < 6, `${messages} messages`);
});

Deno.test("browser dialer: only a server reached before gives `ServerUnavailable`", async () => {
  const transport = browserTransport();
  let port = 0;
  await withPair(transport, ({ listener }) => Promise.resolve(void (port = listener.port)), {
    server: PLAIN,
    client: PLAIN,
  });
  assert((await failureOf(connect(transport, port, PLAIN))).cause instanceof ServerUnavailable);
  const { code, message, cause } = await failureOf(connect(browserTransport(), port, PLAIN));
  assertEquals([code, cause], ["dial_failed", undefined]);
  assertStringIncludes(message, "FELIX_WEB_ORIGINS");
});

Deno.test("browser dialer: a handshake can time out or be aborted", async () => {
  const listener = await listen(webSocketTransport, PLAIN);
  const dial = (options: object) =>
    failureOf(connect(browserTransport(), listener.port, { ...PLAIN, ...options }));
  assertEquals((await dial({ handshakeTimeoutMs: 50 })).code, "timeout");
  assertEquals((await dial({ signal: AbortSignal.abort() })).code, "dial_failed");
  await listener.close();
});

Deno.test("browser dialer: writes wait while the socket's buffer is full (T4)", () =>
  withPair(browserTransport(), async ({ client, server }) => {
    const stream = await client.openUnidirectional();
    const prototype = WebSocket.prototype;
    const original = Object.getOwnPropertyDescriptor(prototype, "bufferedAmount")!;
    Object.defineProperty(prototype, "bufferedAmount", { get: () => 2 ** 30 });
    // This write fits in the stream's window but exceeds the send window.
    const writing = stream.write(sent.subarray(0, 1_500_000)).then(() => "written");
    const first = await Promise.race([writing, pause(50)]);
    Object.defineProperty(prototype, "bufferedAmount", original);
    assertEquals([first, await writing], [undefined, "written"]);
    await stream.finish();
    assertEquals((await readAll((await server.acceptUnidirectional())!)).length, 1_500_000);
  }, { server: PLAIN, client: PLAIN }));
