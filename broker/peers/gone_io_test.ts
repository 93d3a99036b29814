// Over TCP, a dead broker is distinguished from one that is busy or merely disconnected
// (spec/replication.md §20).

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tcpTransport } from "@felix/transport";
import { poll } from "../../tests/support/poll.ts";
import { clusterTest, fence, type TestCluster } from "./testing/peers_fixture.ts";

/** Connects broker-a to broker-b through a relay that simulates broker-b's host. */
async function relayed(cluster: TestCluster, handshakeTimeoutMs: number) {
  const seen = { gone: [] as string[], dials: 0 };
  const transport: typeof tcpTransport = {
    ...tcpTransport,
    connect: (options) => tcpTransport.connect(options).finally(() => seen.dials++),
  };
  const tcp = { transport, onFallback() {}, onGone: (node: string) => void seen.gone.push(node) };
  const a = await cluster.start("broker-a", { tcp, settings: { handshakeTimeoutMs } });
  const b = await cluster.start("broker-b", { tcp });
  const sockets: Socket[] = [];
  const host = { isBusy: false };
  const server = createServer((near) => {
    sockets.push(near.on("error", () => {}));
    if (host.isBusy) return;
    const far = connect(Number(b.peers.address.split(":")[1]), "127.0.0.1");
    sockets.push(far.on("error", () => {}));
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  cluster.addresses.set("broker-b", `127.0.0.1:${port}`);
  await poll(async () => await fence(a, "broker-b") !== null);
  seen.dials = 0;
  const reset = () => sockets.splice(0).forEach((socket) => socket.destroy());
  const stop = async () => {
    const closed = once(server.close(), "close");
    reset();
    await closed;
  };
  return { a, seen, host, reset, stop };
}

clusterTest("gone: a broker whose host refuses TCP is reported dead at once", async (cluster) => {
  const { a, seen, stop } = await relayed(cluster, 600_000);
  await stop();
  // This request waits for a dial that fell back to QUIC, and fails when the peer is reported dead.
  assertEquals(await fence(a, "broker-b"), null);
  await poll(() => seen.gone.length > 0);
  assertEquals([seen.gone, await fence(a, "broker-b")], [["broker-b"], null]);
});

for (const state of ["disconnected", "busy"]) {
  clusterTest(`gone: a broker that is ${state} is not reported`, async (cluster) => {
    const { a, seen, host, reset, stop } = await relayed(cluster, 1000);
    host.isBusy = state === "busy";
    reset();
    await poll(() => seen.dials > 0);
    host.isBusy = false;
    await poll(async () => await fence(a, "broker-b") !== null);
    assertEquals(seen.gone, []);
    await a.peers.close();
    await stop();
  });
}
