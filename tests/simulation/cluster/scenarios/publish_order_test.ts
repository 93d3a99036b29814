// Plain publishes keep their call order while a shard changes its leader (spec/wire.md §4.4).

import type { ConnectOptions, FelixClient } from "@felix/client";
import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { currentProcess } from "../scheduler.ts";
import { create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const STREAM = "orders";
/** A port on the clients' own machine. */
const NOWHERE = "192.0.2.200:1";

/** A client that reaches the cluster only at `door`, which forwards its publishes. */
function behind(cluster: SimulatedCluster, door: SimulatedBroker): Promise<FelixClient> {
  return cluster.connect({
    addresses: [door.address],
    mapAddress: ({ host, port }) => `${host}:${port}` === door.address ? door.address : NOWHERE,
  });
}

/** Publishes every `everyMs` while `change` runs, and checks the order of what was stored. */
async function assertOrdered(client: FelixClient, everyMs: number, change: () => Promise<unknown>) {
  const stream = client.stream(STREAM);
  await stream.publish("first");
  const calls: Promise<bigint | null>[] = [];
  const timer = setInterval(() => {
    calls.push(
      stream.publish("x").then(({ offset }) => offset, (error) => {
        if (!error.outcomeUnknown) throw error;
        return null;
      }),
    );
  }, everyMs);
  await sleep(100);
  await change();
  await sleep(2000);
  clearInterval(timer);
  const offsets = (await Promise.all(calls)).filter((offset) => offset !== null);
  assertEquals(offsets.filter((offset, at) => offset < (offsets[at - 1] ?? 0n)), []);
  return calls.length - offsets.length;
}

async function outOfReach(cluster: SimulatedCluster): Promise<void> {
  const [, door] = await create(cluster, "stream", STREAM);
  const stream = (await behind(cluster, door)).stream(STREAM);
  await stream.publish("first");
  const once = stream.publish("once", { id: 1, dedupeMs: 600_000 });
  const failed = assertRejects(() => once, Error, "mapAddress");
  const startMs = performance.now();
  for (let count = 0; count < 10; count++) await stream.publish("plain");
  assertLess(performance.now() - startMs, 3000);
  await failed;
}

/** Listens at `NOWHERE`, and ends each handshake after `delayMs`. */
async function startRefusingProxy(cluster: SimulatedCluster, delayMs: number): Promise<void> {
  const transport = cluster.scheduler.network.transport(currentProcess()!);
  const proxy = await transport.listen({ hostname: "", port: 1, cert: "", key: "", alpn: [] });
  void (async () => {
    for (;;) {
      const dial = await proxy.accept();
      if (!dial) return;
      setTimeout(() => dial.refuse(), delayMs);
    }
  })();
}

/** Clients with one address make calls that only the leader serves, while the leader is full. */
function atConnectionLimit(reachesThird: boolean): Scenario {
  return {
    settings: { brokers: { FELIX_MAX_CLIENT_CONNECTIONS: "8" } },
    async run(cluster) {
      const [leader, door, third] = await create(cluster, "stream", STREAM);
      const options: Partial<ConnectOptions> = {
        addresses: [door.address],
        mapAddress: ({ host, port }) =>
          !reachesThird && `${host}:${port}` === third.address ? NOWHERE : undefined,
      };
      const writer = (await cluster.connect(options)).stream(STREAM);
      const reader = (await cluster.connect(options)).stream(STREAM);
      const hasty = (await cluster.connect(options)).stream(STREAM);
      const crowd = await fillConnections(cluster, leader);
      const once = { id: "hasty", dedupeMs: 600_000, timeoutMs: 3000 };
      await assertRejects(() => hasty.publish("once", once), Error, "the handshake was refused");
      const reading = reader.read();
      const calls = [];
      for (let id = 0; id < 60; id++) {
        calls.push(writer.publish("once", { id, dedupeMs: 600_000 }));
        await sleep(50);
      }
      await sleep(2000);
      await Promise.all(crowd.map((each) => each.close()));
      const freedMs = performance.now();
      const offsets = (await Promise.all(calls)).map(({ offset }) => Number(offset));
      assertLess(performance.now() - freedMs, 2500);
      assertEquals(offsets, offsets.toSorted((one, other) => one - other));
      await reading;
    },
  };
}

/** Connects clients to `broker` until it refuses one. */
async function fillConnections(
  cluster: SimulatedCluster,
  broker: SimulatedBroker,
): Promise<FelixClient[]> {
  const options = { addresses: [broker.address], reconnect: { attempts: 1 } };
  const clients = [];
  for (;;) {
    const client = await cluster.connect(options).catch(() => null);
    if (client === null) return clients;
    clients.push(client);
  }
}

export const SCENARIOS: Scenarios = {
  "publishes keep their order through moves, and none fails": {
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "stream", STREAM);
      const unknown = await assertOrdered(await cluster.connect(), 2, async () => {
        for (const next of [...followers, leader]) await moveTo(cluster, STREAM, next);
      });
      assertEquals(unknown, 0);
    },
  },

  "forwarded publishes keep their order through a failover": {
    async run(cluster) {
      const [leader, door] = await create(cluster, "stream", STREAM);
      await assertOrdered(await behind(cluster, door), 10, async () => {
        leader.kill();
        await nextLeader(cluster, STREAM, leader);
        await sleep(5000);
      });
    },
  },

  "forwarded publishes keep their order while their leader is cut off": {
    profile: { brokers: 4 },
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "stream", STREAM);
      const door = cluster.brokers.find((each) => each !== leader && !followers.includes(each))!;
      await assertOrdered(await behind(cluster, door), 10, async () => {
        const heal = cluster.cut(door, leader, ...followers);
        await sleep(12_000);
        heal();
      });
    },
  },

  "a publish with an id fails if its leader does not answer, and stops no other": {
    run: outOfReach,
  },

  "a publish with an id fails if a proxy refuses its leader's address, and stops no other": {
    async run(cluster) {
      await startRefusingProxy(cluster, 0);
      await outOfReach(cluster);
    },
  },

  "publishes are forwarded if a proxy ends the handshakes with their leader": {
    async run(cluster) {
      await startRefusingProxy(cluster, 300);
      const [, door] = await create(cluster, "stream", STREAM);
      const stream = (await behind(cluster, door)).stream(STREAM);
      const calls = [];
      for (let count = 0; count < 20; count++) {
        calls.push(stream.publish("plain", { timeoutMs: 2000 }).then(() => [], (error) => error));
        await sleep(250);
      }
      assertEquals((await Promise.all(calls)).flat(), []);
    },
  },

  "calls wait in order for a leader at its connection limit": atConnectionLimit(true),

  "calls wait in order for a leader at its connection limit, if no other broker is in reach":
    atConnectionLimit(false),
};

Deno.test("publishes keep their order in a cluster", asSteps(import.meta.url, SCENARIOS));
