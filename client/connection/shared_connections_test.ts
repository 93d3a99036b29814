// Leases share connections and dials, and are independent of each other.

import { assertEquals, assertRejects } from "@std/assert";
import type { Connection } from "@felix/transport";
import { localPair } from "@felix/transport/memory";
import { type CarriedStream, SharedConnections } from "./shared_connections.ts";

const turn = () => new Promise<void>((resolve) => setTimeout(resolve));

function sharedWith(streamsPerConnection: number) {
  const servers: Connection[] = [];
  const options = { streamsPerConnection, maxFrameBytes: 1024 };
  const shared = new SharedConnections("b", options, () => {
    const [client, server] = localPair("127.0.0.1");
    servers.push(server);
    return Promise.resolve(client);
  });
  const close = () => shared.close().then(turn);
  return { shared, servers, [Symbol.asyncDispose]: close };
}

async function authenticated(lease: Connection) {
  const stream: CarriedStream = await lease.openBidirectional();
  stream.carrier!.onAuthenticated!();
  return stream;
}

Deno.test("shared connections: another is dialled only while the open ones are full", async () => {
  await using setup = sharedWith(4);
  const leases = await Promise.all(Array.from({ length: 10 }, () => setup.shared.lease(undefined)));
  assertEquals(setup.servers.length, 1);
  const streams = await Promise.all(leases.map(authenticated));
  assertEquals(setup.servers.length, 3);
  for (const stream of streams) stream.cancel();
  await Promise.all(leases.map(authenticated));
  assertEquals(setup.servers.length, 3);
});

Deno.test("shared connections: streams open one at a time until one authenticates", async () => {
  await using setup = sharedWith(100);
  const lease = await setup.shared.lease(undefined);
  const opened: CarriedStream[] = [];
  for (let count = 0; count < 5; count++) lease.openBidirectional().then((s) => opened.push(s));
  const counts = [];
  for (
    const step of [
      () => {},
      () => opened[0]!.cancel(),
      () => opened[1]!.carrier!.onAuthenticated!(),
    ]
  ) {
    step();
    await turn();
    counts.push(opened.length);
  }
  assertEquals(counts, [1, 2, 5]);
});

Deno.test("shared connections: a lease ends alone, a connection with its leases", async () => {
  await using setup = sharedWith(100);
  const { shared, servers } = setup;
  const [one, other] = [await shared.lease(undefined), await shared.lease(undefined)];
  one.close();
  shared.sweep(0);
  await assertRejects(() => one.openBidirectional());
  await authenticated(other);
  servers[0]!.close(7, "gone");
  assertEquals(await other.closed, { by: "peer", applicationCode: 7, reason: "gone" });

  (await shared.lease(undefined)).close();
  shared.sweep(0);
  assertEquals((await servers[1]!.closed).reason, "unused");
});

Deno.test("shared connections: clients share a dial, and its failure for a while", async () => {
  let dials = 0;
  const dial = Promise.withResolvers<Connection>();
  const options = { streamsPerConnection: 1, maxFrameBytes: 1024 };
  const shared = new SharedConnections("b", options, () => (dials++, dial.promise));
  const impatient = new AbortController();
  const [first, second] = [shared.lease(impatient.signal), shared.lease(undefined)];
  impatient.abort(new Error("left"));
  await assertRejects(() => first, Error, "left");
  dial.reject(new Error("refused"));
  await assertRejects(() => second, Error, "refused");
  await assertRejects(() => shared.lease(undefined), Error, "refused");
  assertEquals(dials, 1);
});
