// Kafka clients (spec/kafka.md): anything they have seen survives a failover, at any consistency
// level.

import { ErrorCode } from "@felix/kafka";
import { SimulatedDisk } from "@felix/storage";
import { assertEquals, assertNotEquals } from "@std/assert";
import { batchOf, type KafkaClient } from "../../../kafka/client.ts";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { GROUP, login, Route, TOPIC } from "../kafka/routes.ts";
import { KAFKA_PORT } from "../kafka/sockets.ts";
import type { Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const profile = { kafka: "on" } as const;
const PRODUCER = { producerId: 1, producerEpoch: 0 };

function dial(cluster: SimulatedCluster, { process }: SimulatedBroker): Promise<KafkaClient> {
  return login(cluster, process.address, KAFKA_PORT);
}

/** Repeats a request at the group's coordinator until it has no error. */
function atCoordinator<Result extends { errorCode: number }>(
  cluster: SimulatedCluster,
  ask: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  return poll(async () => {
    const route = new Route(cluster, "coordinator");
    const result = await route.attempt(ask).finally(() => route.close());
    return result?.errorCode === ErrorCode.NONE && result;
  }, { what: "a coordinator", deadlineMs: 60_000 });
}

export const SCENARIOS: Scenarios = {
  "a wiped broker that has yet to register sends Kafka producers elsewhere": {
    profile,
    async run(cluster) {
      const [, follower] = await create(cluster, "stream", TOPIC);
      cluster.plane.heartbeatDelayMs = 1000;
      follower.kill();
      follower.volume.disk = new SimulatedDisk();
      follower.start();
      const client = await poll(() => dial(cluster, follower), { what: "the listener" });
      const { errorCode } = await client.produce(TOPIC, batchOf(["early"]));
      assertEquals(errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    },
  },
  "Kafka clients see only what a majority has": {
    profile: { ...profile, consistency: "Leader" },
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "stream", TOPIC);
      const [client, reader] = [await dial(cluster, leader), await dial(cluster, leader)];
      const { baseOffset } = await client.produce(TOPIC, batchOf(["replicated"]));
      const heal = cluster.cut(leader, ...followers);
      const { errorCode } = await client.produce(TOPIC, batchOf(["alone"]), 0, 1000);
      assertEquals(errorCode, ErrorCode.REQUEST_TIMED_OUT);
      assertEquals((await client.fetch(TOPIC, baseOffset)).values, ["replicated"]);
      const waiting = reader.fetch(TOPIC, baseOffset + 1, { maxWaitMs: 60_000 });
      heal();
      assertEquals((await waiting).values, ["alone"]);
    },
  },
  "Kafka batches outlast a stall of the followers, and are stored once and in order": {
    profile,
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "stream", TOPIC);
      const client = await dial(cluster, leader);
      const { baseOffset } = await client.produce(TOPIC, batchOf(["before"]));
      for (const { process } of followers) process.pause();
      const values = Array.from({ length: 60 }, (_, at) => `${at}`);
      const responses = [];
      for (const value of values) {
        responses.push(client.produce(TOPIC, batchOf([value])));
        await sleep(Number(value) < 40 ? 1 : 300);
      }
      for (const { process } of followers) process.resume();
      const errorCodes = (await Promise.all(responses)).map(({ errorCode }) => errorCode);
      assertEquals(errorCodes, values.map(() => ErrorCode.NONE));
      assertEquals((await client.fetch(TOPIC, baseOffset + 1)).values, values);
    },
  },
  "a Kafka retry is stored once, and the end is reachable after a failover": {
    profile,
    async run(cluster) {
      const [leader] = await create(cluster, "stream", TOPIC);
      const batch = batchOf(["a", "b"], { ...PRODUCER, baseSequence: 0 });
      const { baseOffset } = await (await dial(cluster, leader)).produce(TOPIC, batch);
      leader.kill();
      const client = await dial(cluster, await nextLeader(cluster, TOPIC, leader));
      await poll(async () => (await client.offsetAt(TOPIC)).errorCode === ErrorCode.NONE);
      assertEquals((await client.produce(TOPIC, batch)).baseOffset, baseOffset);
      assertEquals((await client.offsetAt(TOPIC)).offset, baseOffset + 2);
      const next = await client.produce(TOPIC, batchOf(["c"], { ...PRODUCER, baseSequence: 2 }));
      assertNotEquals(next.baseOffset, baseOffset + 2, "the failover leaves a gap");
      assertEquals((await client.fetch(TOPIC, baseOffset + 2)).values, ["c"]);
    },
  },
  "a Kafka group keeps its generation, and a deposed coordinator gives no offset": {
    profile,
    async run(cluster) {
      await create(cluster, "stream", TOPIC);
      const timeouts = { sessionTimeoutMs: 120_000, rebalanceTimeoutMs: 120_000 };
      const join = { groupId: GROUP, protocolType: "consumer", protocols: [{ name: "any" }] };
      const { memberId, generationId } = await atCoordinator(
        cluster,
        (client) => client.ask("JoinGroup", { ...join, ...timeouts }, 3),
      );
      const member = { groupId: GROUP, memberId, generationId };
      await atCoordinator(cluster, (client) => client.ask("SyncGroup", member));
      const commit = (offset: number) =>
        atCoordinator(cluster, async (client) => ({
          errorCode: await client.commit(GROUP, TOPIC, offset, {
            memberId,
            generation: generationId,
          }),
        }));
      await commit(1);
      const { host } = await atCoordinator(
        cluster,
        (client) => client.ask("FindCoordinator", { key: GROUP }, 3),
      );
      const former = cluster.brokers.find(({ process }) => process.address === host)!;
      const stale = await dial(cluster, former);
      cluster.cut(former, cluster.plane, ...cluster.brokers.filter((each) => each !== former));
      await sleep(1000);
      const read = stale.committed(GROUP, TOPIC);
      await commit(2);
      assertNotEquals((await read).errorCode, ErrorCode.NONE);
      await atCoordinator(cluster, (client) => client.ask("Heartbeat", member));
      assertEquals(
        (await atCoordinator(cluster, (client) => client.committed(GROUP, TOPIC))).offset,
        2,
      );
    },
  },
};

Deno.test("what Kafka clients have seen survives a failover", asSteps(import.meta.url, SCENARIOS));
