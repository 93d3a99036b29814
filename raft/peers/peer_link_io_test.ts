// A link and a listener on real sockets: messages arrive or are promptly reported lost, a faulty
// peer affects only its own connection, and closing leaks nothing.

import { assertEquals, assertGreater, assertLess } from "@std/assert";
import { delayRelay } from "../../tests/support/delay_relay.ts";
import { poll, sleep, within } from "../../tests/support/poll.ts";
import type { Message } from "../core/messages.ts";
import { CountingLink, messageOf, Receiver } from "./testing/peers_fixture.ts";

const NOTHING = new Uint8Array(0);
const MIB = 1024 * 1024;
const terms = ({ messages }: Receiver) => messages.map(({ term }) => term);

/** Accepts a link's connection and then never reads from it. */
async function accept(server: Deno.TcpListener): Promise<Deno.TcpConn> {
  const connection = await server.accept();
  await connection.read(new Uint8Array(4096));
  await connection.write(new TextEncoder().encode(
    "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: felix-raft\r\n\r\n",
  ));
  return connection;
}

/** Defines a test with a link to a listening member. */
function test(name: string, run: (hearer: Receiver, link: CountingLink) => Promise<void>): void {
  Deno.test(name, async () => {
    const hearer = new Receiver();
    const listener = await hearer.listen();
    const link = new CountingLink(listener.port);
    await run(hearer, link);
    link.close();
    await listener.close();
  });
}

test("messages arrive in order, including those sent before connecting", async (hearer, link) => {
  link.send([messageOf(1), messageOf(2)]);
  link.send([messageOf(3)]);
  await poll(() => hearer.messages.length === 3);
  link.send([messageOf(4), messageOf(5)]);
  await poll(() => hearer.messages.length === 5);
  assertEquals(hearer.messages, [1, 2, 3, 4, 5].map((term) => messageOf(term)));
  assertEquals(link.lost, 0);
});

test("concurrent requests get their own responses, in any order", async (hearer, link) => {
  const first = Promise.withResolvers<void>();
  hearer.answer = async (route, body, from) => {
    if (route === "0") await first.promise;
    if (route === "4") first.resolve();
    return { status: 200 + Number(route), body: new Uint8Array([...body, from]) };
  };
  const questions = [0, 1, 2, 3, 4].map((n) => link.request(`${n}`, new Uint8Array([n]), 30_000));
  const answers = await Promise.all(questions);
  assertEquals(answers.map((answer) => answer?.status), [200, 201, 202, 203, 204]);
  const bodies = answers.map((answer) => [...answer!.body]);
  assertEquals(bodies, [[0, 1], [1, 1], [2, 1], [3, 1], [4, 1]]);
});

test("an unanswered request resolves to null at its timeout", async (hearer, link) => {
  const late = Promise.withResolvers<void>();
  hearer.answer = async (route, body) => {
    if (route === "slow") await late.promise;
    return { status: 200, body };
  };
  assertEquals(await link.request("slow", NOTHING, 50), null);
  // The late response is ignored.
  late.resolve();
  assertEquals((await link.request("quick", NOTHING, 30_000))?.status, 200);
  assertEquals(link.lost, 0);
});

Deno.test("without a listener, messages are reported lost and requests fail fast", async () => {
  const listener = await new Receiver().listen();
  const { port } = listener;
  await listener.close();
  for (const address of [`127.0.0.1:${port}`, "not an address", "a:99999", ""]) {
    const link = new CountingLink(address);
    link.send([messageOf(1)]);
    assertEquals(await within(link.request("any", NOTHING, 300_000), "a lost question"), null);
    assertGreater(link.lost, 0);
    link.close();
  }
});

Deno.test("resending immediately after each loss does not cause a busy loop", async () => {
  const listener = await new Receiver().listen();
  const { port } = listener;
  await listener.close();
  const link = new CountingLink(port);
  link.whenLost = () => queueMicrotask(() => link.send([messageOf(1)]));
  const startMs = performance.now();
  link.send([messageOf(1)]);
  await poll(() => link.lost >= 5);
  // Failed connection attempts are more than 50 ms apart on average.
  assertGreater((performance.now() - startMs) / link.lost, 50);
  link.close();
});

Deno.test("a link reconnects when the peer returns", async () => {
  const hearer = new Receiver();
  const first = await hearer.listen();
  const { port } = first;
  const link = new CountingLink(port);
  link.send([messageOf(1)]);
  await poll(() => hearer.messages.length === 1);
  await first.close();
  await poll(() => link.lost > 0);
  const second = await hearer.listen(port);
  await poll(() => {
    link.send([messageOf(2)]);
    return terms(hearer).includes(2);
  });
  link.close();
  await second.close();
});

Deno.test("a link closed while connecting leaks nothing and sends nothing", async () => {
  const hearer = new Receiver();
  const listener = await hearer.listen();
  const links = Array.from({ length: 5 }, () => new CountingLink(listener.port));
  for (const [turns, link] of links.entries()) {
    const question = link.request("any", NOTHING, 300_000);
    // Close each link one timer turn later than the last, to hit every stage of connecting.
    for (let turn = 0; turn < turns; turn++) await new Promise((next) => setTimeout(next, 0));
    link.close();
    await within(question, "a question on a closed link");
    link.send([messageOf(1)]);
    assertEquals(await link.request("any", NOTHING, 300_000), null);
    link.close();
    assertEquals(link.lost, 0);
  }
  await listener.close();
  assertEquals(hearer.messages, []);
});

Deno.test("an unresponsive connection is closed", async () => {
  const server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const link = new CountingLink(server.addr.port);
  // First case: the peer never answers the HTTP upgrade request.
  const question = link.request("any", NOTHING, 300_000);
  const silent = await server.accept();
  assertEquals(await within(question, "a question to a silent one"), null);
  // The peer also sees the attempt closed.
  while (await within(silent.read(new Uint8Array(4096)), "the end of an attempt") !== null);
  silent.close();
  // Second case: the peer accepts the connection and then stays silent.
  link.send([messageOf(1)]);
  const deaf = await accept(server);
  const { lost } = link;
  await poll(() => link.lost > lost);
  link.close();
  deaf.close();
  server.close();
});

Deno.test("the send buffer is bounded when the peer does not read", async () => {
  const server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const link = new CountingLink(server.addr.port);
  const data = new Uint8Array(MIB / 4);
  const piece = { kind: "snapshot_request", index: 9, indexTerm: 1, totalBytes: 9, offset: 0 };
  const message = { ...piece, data, from: 1, to: 2, term: 1 } as Message;
  link.send([message]);
  const connection = await accept(server);
  const before = Deno.memoryUsage().rss;
  let sent = 0;
  await poll(() => {
    for (let count = 0; count < 8; count++) link.send([message]);
    sent += 8 * data.length;
    return link.lost > 0;
  });
  // The bytes sent are bounded by the link's send buffer limit plus the kernel's socket buffers.
  assertLess(sent, 32 * MIB);
  assertLess(Deno.memoryUsage().rss - before, 128 * MIB);
  link.close();
  connection.close();
  server.close();
});

Deno.test("a frame that takes longer than a probe's timeout keeps its connection", async () => {
  const hearer = new Receiver();
  const listener = await hearer.listen();
  using relay = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const link = new CountingLink(relay.addr.port);
  const piece = { kind: "snapshot_request", index: 9, indexTerm: 1, totalBytes: 9, offset: 0 };
  link.send([{ ...piece, data: new Uint8Array(50_000), from: 1, to: 2, term: 1 } as Message]);
  using near = await relay.accept();
  const far = await Deno.connect({ hostname: "127.0.0.1", port: listener.port });
  const answers = far.readable.pipeTo(near.writable).catch(() => {});
  // Relay 10 kB a second.
  for (const buffer = new Uint8Array(1000); hearer.messages.length + link.lost === 0;) {
    await far.write(buffer.subarray(0, await near.read(buffer) ?? 0));
    await sleep(100);
  }
  const { lost } = link;
  link.close();
  await listener.close();
  await answers;
  assertEquals(lost, 0);
  assertLess(10, hearer.parts, "the member learns that the frame is arriving");
});

Deno.test("a connection attempt completes over a long round trip", async () => {
  const hearer = new Receiver();
  await using resources = new AsyncDisposableStack();
  const listener = resources.adopt(await hearer.listen(), (open) => open.close());
  const relay = resources.use(await delayRelay(listener.port, 600));
  const link = resources.adopt(new CountingLink(relay.port), (open) => open.close());
  await poll(() => {
    link.send([messageOf(1)]);
    return hearer.messages.length > 0;
  });
});
