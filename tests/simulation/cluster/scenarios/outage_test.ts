// Ready brokers serve without a control plane (spec/controlplane.md §11.3), even if the first call
// of each kind comes during the outage.

import { ErrorCode } from "@felix/kafka";
import { assertEquals } from "@std/assert";
import { batchOf } from "../../../kafka/client.ts";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { GROUP, Route, TOPIC } from "../kafka/routes.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { asSteps } from "./steps.ts";

/** Stops the control plane before any client has connected, runs `meanwhile`, and then calls. */
function firstCalls(replicas: 1 | 3, meanwhile: (cluster: SimulatedCluster) => unknown): Scenario {
  return {
    profile: { kafka: "on", replicas, consistency: replicas === 1 ? "Leader" : "Quorum" },
    async run(cluster) {
      for (const name of ["orders", TOPIC]) await cluster.createStream(name);
      await cluster.createStream("jobs", { shards: 3 });
      await cluster.createCache("sessions", { shards: 3 });
      await sleep(3000);
      await cluster.settled();
      cluster.plane.process.pause();
      await meanwhile(cluster);
      // Timers wait after a restart until the clock is confirmed (spec/controlplane.md §7.8).
      await callNatively(cluster, meanwhile === crashBrokers ? {} : { delayMs: 100 });
      await callAsKafka(cluster);
      cluster.plane.process.resume();
    },
  };
}

async function callNatively(cluster: SimulatedCluster, delay: { delayMs?: number }): Promise<void> {
  await using client = await cluster.connect({ token: cluster.plane.clientToken });
  const orders = client.stream("orders");
  await using subscription = await orders.subscribe();
  await orders.publish("placed", { key: "a", headers: { kind: "first" } });
  assertEquals((await subscription[Symbol.asyncIterator]().next()).done, false);
  await using producer = await orders.producer();
  await producer.publish("paid");
  await orders.commit("shipped");
  await orders.read();
  assertEquals((await orders.group("billing").poll()).length > 0, true);

  const sessions = client.cache("sessions");
  await using _watch = await sessions.watch({ key: "ann" });
  await sessions.put("ann", "online");
  assertEquals(await sessions.getText("ann"), "online");
  await sessions.keys();
  assertEquals(await sessions.withLock("door", () => "held"), "held");
  await client.counters("sessions").add("visits", 1);

  const queue = client.queue("jobs", { create: true });
  await using _worker = queue.work((job) => job.step("ship", () => "shipped"));
  assertEquals(await (await queue.add({}, { id: "one", ...delay })).result(), "shipped");
}

async function callAsKafka(cluster: SimulatedCluster): Promise<void> {
  const { clientToken } = cluster.plane;
  const leader = new Route(cluster, 0, clientToken);
  const coordinator = new Route(cluster, "coordinator", clientToken);
  const succeeds = (what: string, ask: () => Promise<{ errorCode: number } | null>) =>
    poll(async () => (await ask())?.errorCode === ErrorCode.NONE, { what });
  await succeeds(
    "a produce",
    () => leader.attempt((kafka) => kafka.produce(TOPIC, batchOf(["a"]))),
  );
  await succeeds(
    "a commit",
    () =>
      coordinator.attempt(async (kafka) => ({ errorCode: await kafka.commit(GROUP, TOPIC, 1) })),
  );
  leader.close();
  coordinator.close();
}

async function crashBrokers({ brokers }: SimulatedCluster): Promise<void> {
  await sleep(15_000);
  for (const broker of brokers) {
    broker.kill();
    broker.start();
  }
  await poll(() => brokers.every(({ isReady }) => isReady), { what: "readiness" });
}

export const SCENARIOS: Scenarios = {
  "first calls as an outage begins": firstCalls(3, () => {}),
  "first calls two minutes into an outage": firstCalls(3, () => sleep(120_000)),
  "first calls after the brokers crashed in an outage": firstCalls(1, crashBrokers),
};

Deno.test("ready brokers need no control plane", asSteps(import.meta.url, SCENARIOS));
