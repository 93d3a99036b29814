// The erasure deadline on three replicas (spec/storage.md §14.5): removed data leaves every disk,
// also of a follower that restarts; a missed deadline shows; nothing to erase costs nothing.

import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { createErased, ERASED, ErasedData } from "../workload/erased_data.ts";
import { create, moveTo } from "./scene.ts";
import { asSteps } from "./steps.ts";

const DEADLINE_MS = 40_000;
const profile = { eraseSeconds: DEADLINE_MS / 1000 };
const SETTING = "FELIX_DURABLE_ERASE_WITHIN_SECONDS";

async function startErased(cluster: SimulatedCluster): Promise<ErasedData> {
  await createErased(cluster);
  await poll(() => cluster.assignment(ERASED.queue), { what: "a leader" });
  await cluster.settled();
  const erased = new ErasedData(cluster, await cluster.connect());
  await erased.start();
  return erased;
}

async function removeInEveryWay(erased: ErasedData): Promise<void> {
  for (const way of erased.ways) await way();
  await erased.finish();
}

async function assertErased(erased: ErasedData): Promise<void> {
  assertEquals([await erased.search(DEADLINE_MS), ...erased.problems], [null]);
}

async function restart(broker: SimulatedBroker): Promise<void> {
  await broker.stop();
  broker.start();
  await poll(() => broker.isReady, { what: `${broker.id} is ready` });
}

function segmentsOf({ id, volume: { disk } }: SimulatedBroker): string[] {
  return disk.paths().filter((path) => path.endsWith(".log")).map((path) => `${id} ${path}`).sort();
}

/** The compacted logs' segments that hold a record, each with the start of its contents. */
function compactedSegmentsOf({ id, volume: { disk } }: SimulatedBroker): string[] {
  return disk.paths()
    .filter((path) => /\/(caches|counters|groups)\/.*\.log$/.test(path))
    .filter((path) => disk.fileSize(path)! > 48)
    .map((path) => `${id} ${path} ${disk.bytes(path).subarray(0, 48).toHex()}`);
}

function holds({ volume: { disk } }: SimulatedBroker, text: string): boolean {
  return disk.paths().some((path) => new TextDecoder().decode(disk.bytes(path)).includes(text));
}

function overdueSeconds(broker: SimulatedBroker): Promise<number> {
  return broker.metric("felix_storage_erase_overdue_seconds");
}

export const SCENARIOS: Scenarios = {
  "erasure reaches every disk, also of a broker that was away": {
    profile,
    async run(cluster) {
      const erased = await startErased(cluster);
      await removeInEveryWay(erased);
      assert(await erased.backUp(), "a backup succeeds");
      await cluster.brokers[2]!.stop();
      await erased.start();
      await removeInEveryWay(erased);
      await sleep(DEADLINE_MS);
      cluster.heal();
      await cluster.settled();
      await assertErased(erased);
    },
  },

  "erasure continues when every broker restarts right after the removals": {
    profile: { ...profile, replicas: 1 },
    async run(cluster) {
      const erased = await startErased(cluster);
      await removeInEveryWay(erased);
      await Promise.all(cluster.brokers.map(restart));
      await assertErased(erased);
    },
  },

  "erasure on a follower that restarts before it has cut its segment": {
    profile,
    async run(cluster) {
      const [leader, follower] = await create(cluster, "cache", "sessions");
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      await cache.put("kept", "value");
      await cache.put("gone", "SECRET");
      await cache.delete("gone");
      const rolls = () => follower.metric("felix_storage_segment_roll_total");
      await poll(async () => await rolls() > 0, { everyMs: 10, deadlineMs: DEADLINE_MS });
      // Wait for the follower's response, so that the leader does not retry.
      await sleep(50);
      follower.kill();
      assert(!holds(leader, "SECRET") && holds(follower, "SECRET"));
      const before = await cluster.assignment("sessions");
      follower.start();
      await poll(() => !holds(follower, "SECRET"), { everyMs: 500, deadlineMs: DEADLINE_MS });
      assertEquals((await cluster.assignment("sessions")).generation, before.generation);
    },
  },

  "erasure of a journal does not wait for the stream's oldest job": {
    profile,
    async run(cluster) {
      await create(cluster, "stream", "mail");
      await using client = await cluster.connect();
      const mail = client.queue("mail");
      await mail.add("waiting");
      const delayed = await mail.add("SECRET", { delayMs: 3_600_000 });
      await sleep(2000);
      await delayed.cancel();
      await sleep(DEADLINE_MS);
      assertEquals(cluster.brokers.filter((broker) => holds(broker, "SECRET")).length, 0);
    },
  },

  "erasure empties the followers of a cache whose last key is deleted": {
    profile,
    async run(cluster) {
      const [, follower] = await create(cluster, "cache", "sessions");
      await using client = await cluster.connect();
      await client.cache("sessions").put("SECRET", "value");
      await client.cache("sessions").delete("SECRET");
      // The follower forgets the commit offset, and the leader will have no record to send it with.
      const leader = await cluster.leaderOf("sessions");
      await sleep(DEADLINE_MS / 2 - 5000);
      follower.kill();
      await poll(() => !holds(leader, "SECRET"), { everyMs: 200 });
      follower.start();
      await sleep(DEADLINE_MS);
      assertEquals(cluster.brokers.filter((broker) => holds(broker, "SECRET")).length, 0);
      await moveTo(cluster, "sessions", follower);
      await client.cache("sessions").put("key", "value");
      assertEquals(await client.cache("sessions").getText("key"), "value");
    },
  },

  "erasure empties the followers of a stream that retention has emptied": {
    profile,
    async run(cluster) {
      const retention = { max_age_seconds: 5 };
      const [leader, follower] = await create(cluster, "stream", "orders", { retention });
      await using client = await cluster.connect();
      await client.stream("orders").publish("SECRET");
      await poll(() => holds(follower, "SECRET"), { everyMs: 1 });
      await sleep(20);
      follower.kill();
      await poll(() => !holds(leader, "SECRET"), { everyMs: 200 });
      follower.start();
      await sleep(DEADLINE_MS);
      assertEquals(cluster.brokers.filter((broker) => holds(broker, "SECRET")).length, 0);
    },
  },

  "erasure removes the dead letters of a deleted group": {
    profile,
    async run(cluster) {
      await create(cluster, "stream", "orders");
      await using client = await cluster.connect();
      await client.stream("orders").publish("order");
      const group = client.stream("orders").group("billing");
      await group.seek("earliest");
      const [record] = await group.poll();
      await record!.deadLetter({ reason: "SECRET" });
      await poll(() => cluster.brokers.every((broker) => holds(broker, "SECRET")));
      await group.delete();
      await sleep(DEADLINE_MS);
      assertEquals(cluster.brokers.filter((broker) => holds(broker, "SECRET")).length, 0);
    },
  },

  "erasure of a job's result does not wait for later results": {
    profile,
    async run(cluster) {
      await create(cluster, "stream", "mail");
      await using client = await cluster.connect();
      const queue = client.queue<string>("mail");
      const resultTtlMs = 2 * DEADLINE_MS;
      await queue.configure({ resultTtlMs });
      await using _worker = queue.work(({ data }) => data === "first" ? "SECRET" : "result");
      await (await queue.add("first")).result();
      const expiryMs = performance.now() + resultTtlMs;
      while (performance.now() < expiryMs - 20_000) {
        await (await queue.add("later")).result();
        await sleep(2000);
      }
      await sleep(expiryMs + DEADLINE_MS - performance.now());
      assertEquals(cluster.brokers.filter((broker) => holds(broker, "SECRET")).length, 0);
    },
  },

  "erasure writes nothing if nothing was removed, through elections and restarts": {
    profile,
    settings: { brokers: { FELIX_DURABLE_SCRUB_BYTES_PER_SEC: "0" } },
    async run(cluster) {
      const erased = await startErased(cluster);
      await using client = await cluster.connect();
      // A journal that is large enough to repeat its checkpoint after each compaction.
      const queue = client.queue(ERASED.queue);
      const add = () => queue.add("x".repeat(200), { delayMs: 86_400_000 });
      await Promise.all(Array.from({ length: 600 }, add));
      await removeInEveryWay(erased);
      await assertErased(erased);
      // The ids of the finished jobs expire within this time.
      await sleep(200_000 + DEADLINE_MS);
      const before = cluster.brokers.flatMap(compactedSegmentsOf);
      for (const broker of cluster.brokers) {
        await restart(broker);
        await cluster.settled();
        await client.cache(ERASED.cache).put(`new key ${broker.id}`, "value");
      }
      const reads = () =>
        Promise.all(
          cluster.brokers.map((broker) => broker.metric("felix_storage_read_records_total")),
        );
      await sleep(DEADLINE_MS);
      const earlierReads = await reads();
      await sleep(DEADLINE_MS);
      assertEquals(await reads(), earlierReads);
      const after = cluster.brokers.flatMap(compactedSegmentsOf);
      assertEquals(before.filter((segment) => !after.includes(segment)), []);
    },
  },

  "erasure that is late shows on leaders and followers": {
    profile,
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "cache", "sessions");
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      await cache.put("kept", "value");
      // An old first record alone is no reason for an alarm.
      await sleep(2 * DEADLINE_MS);
      for (let write = 0; write < DEADLINE_MS / 500; write++) {
        await cache.put("busy", `value ${write}`);
        await sleep(1000);
        assertEquals(await Promise.all(cluster.brokers.map(overdueSeconds)), [0, 0, 0]);
      }
      // The copies now do not fit on one follower, and then not on the leader either.
      followers[0].volume.disk.capacityBytes = 0;
      await sleep(DEADLINE_MS + 10_000);
      assert(await overdueSeconds(followers[0]) > 0);
      assertEquals(await overdueSeconds(leader), 0);
      await cache.put("busy", "last");
      leader.volume.disk.capacityBytes = 0;
      await sleep(DEADLINE_MS - 2000);
      assertEquals(await overdueSeconds(leader), 0);
      await sleep(12_000);
      assertEquals(Math.round(await overdueSeconds(leader) / 10), 1);
      cluster.heal();
      const isOnTime = async () =>
        (await Promise.all(cluster.brokers.map(overdueSeconds))).every((seconds) => seconds === 0);
      await poll(isOnTime, { everyMs: 1000, deadlineMs: DEADLINE_MS });
    },
  },

  "erasure is turned on by a rolling restart": {
    async run(cluster) {
      const [first, ...others] = await create(cluster, "cache", "sessions");
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      first.env[SETTING] = `${profile.eraseSeconds}`;
      await restart(first);
      await moveTo(cluster, "sessions", first);
      await cache.put("kept", "value");
      await cache.put("gone", "SECRET");
      await cache.delete("gone");
      await poll(() => !holds(first, "SECRET"), { everyMs: 500, deadlineMs: DEADLINE_MS });
      await sleep(5000);
      // A follower without the setting starts a segment for each base, but not for each probe.
      assert(others.every((broker) => holds(broker, "SECRET")));
      const before = others.flatMap(segmentsOf);
      for (let write = 0; write < 60; write++) {
        await cache.put(`key ${write}`, "value");
        await sleep(1000);
      }
      assertEquals(others.flatMap(segmentsOf), before);
      for (const broker of others) {
        broker.env[SETTING] = `${profile.eraseSeconds}`;
        await restart(broker);
        await cluster.settled();
      }
      await sleep(DEADLINE_MS);
      assertEquals(cluster.brokers.filter((broker) => holds(broker, "SECRET")).length, 0);
      assertEquals(await cache.getText("kept"), "value");
    },
  },
};

Deno.test("the erasure deadline", asSteps(import.meta.url, SCENARIOS));
