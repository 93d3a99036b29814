// T15 on a slow link: a small write does not wait for another stream's large write. The tests count
// the bytes that arrive ahead of the small write, so they do not depend on the machine's speed.

import { assertLess } from "@std/assert";
import { MemoryLink, MemoryNetwork } from "./memory.ts";
import { tcpTransport, type Transport, webSocketTransport } from "./mod.ts";
import { acceptOne, connect, eachEngine, listen, opened, readExactly } from "./testing/pair.ts";
import { tcpRelay } from "./testing/tcp_relay.ts";

const BITS_PER_SECOND = 4e6;
const LARGE_BYTES = 1_200_000;
const HEAD_BYTES = 100_000;

async function checkTurns(transport: Transport, hasRelay: boolean): Promise<void> {
  await using resources = new AsyncDisposableStack();
  const listener = resources.adopt(await listen(transport), (each) => each.close());
  const { port } = hasRelay
    ? resources.adopt(await tcpRelay(listener.port, BITS_PER_SECOND), (each) => each.close())
    : listener;
  const [server, client] = await Promise.all([acceptOne(listener), connect(transport, port)]);
  for (const [from, to] of [[client, server], [server, client]] as const) {
    const [large, largeEnd] = await opened(from, to);
    const [small, smallEnd] = await opened(from, to);
    const writing = large.write(new Uint8Array(LARGE_BYTES));
    await readExactly(largeEnd, HEAD_BYTES);
    let laterBytes = 0;
    const overtaking = small.write(Uint8Array.of(1))
      .then(() => readExactly(smallEnd, 1))
      .then(() => laterBytes);
    while (laterBytes < LARGE_BYTES - HEAD_BYTES) {
      laterBytes += (await readExactly(largeEnd, 10_000)).length;
    }
    await writing;
    assertLess(await overtaking, LARGE_BYTES / 2);
  }
  client.close();
  await client.closed;
}

eachEngine("streams take turns", (each) => checkTurns(each, true), [
  tcpTransport,
  webSocketTransport,
]);

Deno.test("memory: streams take turns", async () => {
  using timers = new DisposableStack();
  const link = new MemoryLink(BITS_PER_SECOND);
  const transport = new MemoryNetwork().transport({
    address: "127.0.0.1",
    nowMs: () => performance.now(),
    latencyMs: () => 5,
    linkTo: () => link,
    after(delayMs, task) {
      if (!timers.disposed) timers.adopt(setTimeout(task, delayMs), clearTimeout);
    },
  });
  await checkTurns(transport, false);
});
