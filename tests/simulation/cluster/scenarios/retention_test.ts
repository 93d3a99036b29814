// Retention by age on three replicas whose segments never fill (spec/storage.md §12): overdue
// records leave every disk, and every other record survives a change of leader.

import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import type { SimulatedBroker } from "../broker.ts";
import { create, moveTo } from "./scene.ts";
import { asSteps } from "./steps.ts";

const segmentBytes = 256 * 1024 * 1024;

function holdersOf({ brokers }: SimulatedCluster, text: string): string[] {
  return brokers.filter(({ volume: { disk } }) =>
    disk.paths().some((path) => new TextDecoder().decode(disk.bytes(path)).includes(text))
  ).map(({ id }) => id);
}

/**
 * A backlog of published jobs, which have no stamp, becomes overdue. Then a broker catches up over
 * a slow link, and leads. `choose` names it before the queue exists, or else before its
 * journal grows.
 */
function catchingUp(
  brokers: number,
  choose: (cluster: SimulatedCluster) => Promise<SimulatedBroker>,
  { isEarly = false, restarts = false } = {},
): Scenario {
  return {
    profile: { segmentBytes, brokers, replicas: 3 },
    pausesMs: 900_000,
    async run(cluster) {
      await create(cluster, "stream", "mail", { retention: { max_age_seconds: 80 } });
      await using client = await cluster.connect();
      const mail = client.queue("mail");
      const audit = client.queue("mail", { group: "audit" });
      const early = isEarly ? await choose(cluster) : null;
      await mail.configure({ keep: true });
      await audit.configure({ keep: true, resultTtlMs: 3_600_000 });
      for (let count = 0; count < 150; count++) await client.stream("mail").publish("0");
      await sleep(20_000);
      const next = early ?? await choose(cluster);
      // The results lengthen the journal, and compaction removes its first checkpoints.
      for (let count = 0; count < 150; count++) {
        const [job] = await audit.claim();
        await job!.complete("r".repeat(60_000));
      }
      await sleep(100_000);
      cluster.moveAway(next, { roundTripMs: 40, bytesPerSecond: 50_000 });
      if (!next.isReady) next.start();
      if (restarts) {
        await sleep(4000);
        await next.stop();
        next.start();
      }
      await sleep(60_000);
      await cluster.beginMove("mail", next);
      const leads = async () => await cluster.leaderOf("mail") === next;
      await poll(leads, { what: "the move", deadlineMs: 600_000, everyMs: 500 });
      assertEquals((await mail.claim({ max: 1000 })).length, 150);
    },
  };
}

async function stopFollower(cluster: SimulatedCluster): Promise<SimulatedBroker> {
  const follower = cluster.broker((await cluster.assignment("mail")).replicas[0]!);
  await follower.stop();
  return follower;
}

export const SCENARIOS: Scenarios = {
  "a new replica keeps overdue jobs while its journal arrives": catchingUp(4, async (cluster) => {
    const { leader, replicas } = await cluster.assignment("mail");
    return cluster.brokers.find(({ id }) => id !== leader && !replicas.includes(id))!;
  }),

  "a follower keeps overdue jobs while its journal is rebuilt": catchingUp(3, stopFollower),

  "a follower keeps them although it restarts in that rebuild": catchingUp(3, stopFollower, {
    restarts: true,
  }),

  "a follower keeps those of a queue that it has missed": catchingUp(3, stopFollower, {
    isEarly: true,
  }),

  "retention by age continues on brokers that restart often": {
    profile: { segmentBytes },
    async run(cluster) {
      const retention = { max_age_seconds: 160 };
      const [, follower] = await create(cluster, "stream", "orders", { retention });
      await using client = await cluster.connect();
      const orders = client.stream("orders");
      // The first change of leader starts a segment of a newer version.
      await orders.publish("first");
      await moveTo(cluster, "orders", follower);
      await orders.publish("SECRET");
      const stored: number[] = [];
      for (const endMs = Date.now() + 200_000; Date.now() < endMs;) {
        for (const broker of cluster.brokers) {
          stored.push(Date.now());
          await orders.publish(`${stored.at(-1)}`);
          await sleep(2000);
          await broker.stop();
          broker.start();
          await poll(() => broker.isReady, { what: `${broker.id} is ready` });
        }
      }
      await sleep(7000);
      assertEquals(holdersOf(cluster, "SECRET"), []);
      await moveTo(cluster, "orders", follower);
      const read = (await orders.read()).records.map((record) => Number(record.text()));
      const young = stored.filter((atMs) => Date.now() - atMs < 160_000);
      assert(young.length > 10);
      assertEquals(read.slice(-young.length), young);
    },
  },

  "a finished job leaves within the erasure deadline, and the waiting job after it stays": {
    profile: { segmentBytes, eraseSeconds: 20 },
    async run(cluster) {
      const [, follower] = await create(cluster, "stream", "mail");
      await using client = await cluster.connect();
      const mail = client.queue("mail");
      await mail.configure({ retentionMs: 320_000 });
      await mail.add("SECRET");
      const endMs = Date.now() + 320_000;
      const [finished] = await mail.claim();
      await finished!.complete();
      for (let count = 0; count < 20; count++) {
        await mail.add(`waiting ${count}`);
        await sleep(2000);
      }
      await sleep(endMs + 20_000 - Date.now());
      assertEquals(holdersOf(cluster, "SECRET"), []);
      await moveTo(cluster, "mail", follower);
      const [waiting] = await mail.claim();
      assertEquals(waiting?.data, "waiting 0");
    },
  },
};

Deno.test("retention by age", asSteps(import.meta.url, SCENARIOS));
