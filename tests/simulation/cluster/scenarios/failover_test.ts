// Failover with production settings: how long it takes, which data survives, and which requests a
// deposed leader may still answer.

import { SimulatedDisk } from "@felix/storage";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { eventually, ignoreFailedCall } from "../workload/liveness.ts";
import type { Scenarios } from "../scenario.ts";
import { connectRaw, create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const FAILOVER_MS = 5000;
const JOB = { stream: "stream", shard: 0, producer: "p", jobs: [{ payload: btoa("job") }] };

/** Creates "stream" and "cache" with the same leader; returns it and the followers. */
async function createBoth(cluster: SimulatedCluster) {
  await cluster.plane.ask("POST", "/v1/placement/pause");
  const roles = await create(cluster, "stream", "stream");
  await create(cluster, "cache", "cache");
  await moveTo(cluster, "cache", roles[0]);
  return roles;
}

/** The segments of a broker that contain `text`. */
function segmentsWith({ volume: { disk } }: SimulatedBroker, text: string): string[] {
  return disk.paths().filter((path) =>
    path.endsWith(".log") && new TextDecoder().decode(disk.bytes(path)).includes(text)
  );
}

async function failOverInTime(cluster: SimulatedCluster): Promise<void> {
  const [leader] = await createBoth(cluster);
  const [writer, worker, user] = [
    await cluster.connect(),
    await cluster.connect(),
    await cluster.connect(),
  ];
  await writer.stream("stream").publishBatch(Array(1000).fill("job"));
  const group = worker.stream("stream").group("workers");
  const calls = {
    stream: () => writer.stream("stream").publish("job"),
    queue: async () => await (await group.poll({ maxRecords: 1 }))[0]!.ack(),
    cache: () => user.cache("cache").put("key", "value"),
  };
  const killedMs = performance.now() + 3000;
  setTimeout(() => leader.kill(), 3000);
  await Promise.all(
    Object.entries(calls).map(async ([name, call]) => {
      for (let isServed = false; !isServed; await sleep(20)) {
        const isAfterKill = performance.now() > killedMs;
        isServed = await call().catch(ignoreFailedCall) !== null && isAfterKill;
        const tookMs = performance.now() - killedMs;
        assert(tookMs < FAILOVER_MS, `the ${name} was unavailable for ${tookMs} ms`);
      }
    }),
  );
}

async function leaveCutOffLeader(cluster: SimulatedCluster): Promise<void> {
  const [leader, ...followers] = await createBoth(cluster);
  const atLeader = () => cluster.connect({ addresses: [leader.address] });
  const [reader, worker, writer] = [await atLeader(), await atLeader(), await atLeader()];
  await reader.cache("cache").put("key", "old");
  const subscription = await reader.stream("stream").subscribe();
  const mirror = await reader.cache("cache").mirror({ prefix: "" });
  const [events, jobs]: [string[], string[]] = [[], []];
  void Array.fromAsync(subscription, (event) => events.push(event.text()));
  worker.stream("stream").group("workers").consume((job) => void jobs.push(job.text()));
  await writer.stream("stream").publish("old");
  await sleep(3000);
  cluster.cut(leader, cluster.plane, ...followers);
  for (const name of ["stream", "cache"]) await nextLeader(cluster, name, leader);
  const other = await cluster.connect({ addresses: [followers[0].address] });
  await poll(() => other.stream("stream").publish("new"));
  await poll(() => other.cache("cache").put("key", "new").then(() => true));
  await Promise.all([
    poll(() => events.includes("new"), { what: "the subscriber continues" }),
    poll(() => new TextDecoder().decode(mirror.get("key")!) === "new", { what: "the mirror" }),
    poll(() => jobs.includes("new"), { what: "the worker continues" }),
    poll(() => writer.stream("stream").publish("more"), { what: "the writer continues" }),
  ]);
}

async function addWithoutRounds(cluster: SimulatedCluster): Promise<void> {
  const [leader, follower] = await create(cluster, "stream", "stream");
  const ask = await connectRaw(cluster, leader);
  const fences = () => follower.metric("felix_broker_replicated_total", "fence_taken");
  const fencesOf = async (sequences: readonly number[]) => {
    const before = await fences();
    for (const sequence of sequences) {
      assertEquals(await ask("deno.job_add", { ...JOB, sequence }), "deno.job_added");
    }
    return await fences() - before;
  };
  const sequences = Array.from({ length: 50 }, (_, at) => at + 1);
  // Only a duplicate job add may make the leader confirm its leadership with the followers (a fence
  // request). Allow a few such requests during the new adds, because the leader's probes count too.
  assert(await fencesOf(sequences) < 10);
  assert(await fencesOf(sequences.fill(50)) > 40);
}

/** Sends a deposed leader requests that append nothing, which it could answer from stale state. */
async function askDeposedLeader(cluster: SimulatedCluster): Promise<void> {
  const [leader, ...followers] = await createBoth(cluster);
  const client = await cluster.connect({ addresses: [followers[0].address] });
  const [cache, producer] = [client.cache("cache"), await client.stream("stream").producer()];
  await cache.put("lock", "held");
  await producer.publish("first");
  const batch = { stream: "stream", shard: 0, payloads: [btoa("next")] };
  const requests = await Promise.all(
    Object.entries({
      cache_get: { cache: "cache", key: "session" },
      cache_delete: { cache: "cache", key: "session" },
      cache_put_if: { cache: "cache", key: "lock", value: btoa("mine"), condition: "absent" },
      publish_if: { ...batch, expected_offset: 100 },
      publish_idempotent: { ...batch, producer_id: 7, sequence: 5 },
      // When this add is sent again, it appends nothing and returns the job that was first added.
      "deno.job_add": { ...JOB, sequence: 1 },
    }).map(async ([type, fields]) => {
      const ask = await connectRaw(cluster, leader);
      return async () => `${type}: ${await ask(type, fields)}`;
    }),
  );
  const answers = () => Promise.all(requests.map((ask) => ask()));
  const noneIsAnswered = async () => {
    for (const answer of await answers()) assertMatch(answer, /: (publish_)?error /);
  };
  assertEquals((await answers()).filter((answer) => answer.includes("error")), []);
  // Wait for pending journal writes, which would hold back the response to the repeated add.
  await sleep(6000);
  // Pause the partitioned leader, so that it cannot notice that it has been replaced.
  cluster.cut(leader, cluster.plane, ...followers);
  leader.process.pause();
  for (const name of ["stream", "cache"]) await nextLeader(cluster, name, leader);
  leader.process.resume();
  await noneIsAnswered();
  await poll(() => cache.put("session", "valid").then(() => true));
  await cache.delete("lock");
  // Wait longer than any lease.
  await sleep(20_000);
  await noneIsAnswered();
  cluster.heal();
  await cluster.settled();
  assertEquals([await cache.getText("session"), await cache.getText("lock")], ["valid", null]);
}

/** Fails a shard over while follower number `index` lacks a consumer group's latest acks. */
async function electStaleJournal(cluster: SimulatedCluster, index: number): Promise<void> {
  await cluster.plane.ask("POST", "/v1/placement/pause");
  const [leader, ...followers] = await create(cluster, "stream", "jobs");
  const stale = followers[index]!;
  const stream = (await cluster.connect({ addresses: [leader.address] })).stream("jobs");
  const { offset } = await stream.publishBatch(Array(100).fill("job"));
  const group = stream.group("workers");
  await group.ackAll(await group.poll({ maxRecords: 1 }));
  await sleep(3000);
  // Cut the leader off from the control plane too, so that it cannot report which follower is
  // ahead.
  cluster.cut(leader, stale, cluster.plane);
  await (await group.poll({ maxRecords: 1 }))[0]!.deadLetter();
  for (let jobs; (jobs = await group.poll({ maxRecords: 50 })).length > 0;) {
    await group.ackAll(jobs);
  }
  leader.kill();
  const isIntact = async () => {
    const { committed, deadLetters } = (await poll(() => group.describe())).shards[0]!;
    assertEquals({ committed, deadLetters }, { committed: offset! + 100n, deadLetters: 1 });
  };
  await isIntact();
  await (await stream.group("others").poll({ maxRecords: 5 }))[4]!.deadLetter();
  cluster.heal();
  for (const follower of followers) {
    await moveTo(cluster, "jobs", follower);
    await isIntact();
  }
}

async function keepGroupChanges(cluster: SimulatedCluster): Promise<void> {
  const [leader, ...followers] = await create(cluster, "stream", "jobs");
  const stream = (await cluster.connect()).stream("jobs");
  await stream.publish("a");
  const group = (name: string) => stream.group(name);
  const claim = async (name: string) => (await group(name).poll())[0]!;
  for (const name of ["sought", "done"]) await (await claim(name)).ack();
  for (const name of ["redriven", "discarded"]) await (await claim(name)).deadLetter();
  const job = await claim("delayed");
  await sleep(2000);
  // Slow down the followers, so that a response that skips replication arrives visibly early.
  for (const { volume } of followers) volume.slowMs = 200;
  await group("discarded").discard(job);
  const dueMs = performance.now() + 20_000;
  await Promise.all([
    group("sought").seek("earliest"),
    group("redriven").redrive(job),
    job.nack({ delayMs: 20_000 }),
  ]);
  leader.kill();
  const texts = async (name: string) =>
    (await poll(() => group(name).poll({ maxRecords: 1, waitMs: 0 }))).map((job) => job.text());
  assertEquals([await texts("sought"), await texts("redriven")], [["a"], ["a"]]);
  assertEquals(await group("discarded").deadLetters(), []);
  assertEquals((await poll(() => claim("delayed"), { everyMs: 200 })).attempts, 2);
  const lateMs = performance.now() - dueMs;
  assert(lateMs >= 0 && lateMs < 1000, `the delayed job came ${lateMs} ms after it was due`);
  await stream.publish("b");
  assertEquals(await texts("done"), ["b"]);
}

async function loseCacheSegment(cluster: SimulatedCluster): Promise<void> {
  const [leader, damaged, healthy] = await create(cluster, "cache", "cache");
  const cache = (await cluster.connect()).cache("cache");
  const keys = Array.from({ length: 200 }, (_, index) => `key-${index}.`);
  for (const key of keys) await cache.put(key, "v".repeat(1000));
  await sleep(1000);
  damaged.kill();
  damaged.volume.disk.unlink(segmentsWith(damaged, keys[0]!)[0]!);
  damaged.start();
  await sleep(10_000);
  await cluster.settled();
  await cluster.plane.ask("POST", "/v1/placement/pause");
  for (const next of [damaged, leader]) {
    await moveTo(cluster, "cache", next);
    await sleep(4000);
    assertEquals((await cache.getMany(keys)).size, keys.length, `keys on ${next.id}`);
    for (const broker of [leader, healthy]) assertEquals(segmentsWith(broker, keys[0]!).length, 1);
  }
}

async function restoreOnlyWitness(cluster: SimulatedCluster): Promise<void> {
  const [leader, restored, lagging] = await create(cluster, "stream", "stream");
  const stream = (await cluster.connect({ addresses: [leader.address] })).stream("stream");
  await stream.publish("old");
  await sleep(3000);
  const backup = restored.volume.snapshot();
  cluster.cut(leader, lagging, cluster.plane);
  await stream.publish("new");
  for (const broker of [leader, restored]) broker.kill();
  restored.volume.restore(backup);
  restored.start();
  await sleep(30_000);
  cluster.heal();
  const { records } = await poll(() => stream.read());
  assertEquals(records.map((record) => record.text()), ["old", "new"]);
}

async function restoreBeforeRebuild(cluster: SimulatedCluster): Promise<void> {
  const [, wiped] = await create(cluster, "stream", "stream");
  const stream = (await cluster.connect()).stream("stream");
  await stream.publish("old");
  await cluster.plane.ask("POST", "/v1/placement/pause");
  wiped.kill();
  wiped.volume.disk = new SimulatedDisk();
  wiped.start();
  await poll(async () => (await cluster.problem())?.includes("needs_bootstrap"), {
    deadlineMs: 60_000,
    everyMs: 100,
  });
  await stream.publish("new");
  for (const broker of cluster.brokers) broker.kill();
  for (const { volume } of cluster.brokers) volume.restore(volume.snapshot());
  cluster.heal();
  const { records } = await poll(() => stream.read(), { deadlineMs: 60_000 });
  assertEquals(records.map((record) => record.text()), ["old", "new"]);
  await cluster.plane.ask("POST", "/v1/placement/resume");
  await cluster.settled();
}

/**
 * Checks that a leader that lost unsynced records in a power loss does not reuse their offsets,
 * since its followers still hold those records.
 */
async function restartAfterPowerLoss(cluster: SimulatedCluster): Promise<void> {
  const [leader] = await create(cluster, "stream", "stream");
  const before = (await cluster.connect()).stream("stream");
  await before.publish("a");
  await sleep(3000);
  const { generation } = await cluster.assignment("stream");
  await before.publish("b");
  leader.kill();
  leader.volume.losePower({ names: "kept", data: "lost" });
  leader.start();
  const stream = (await cluster.connect()).stream("stream");
  await eventually("no leader", () => stream.read().then(() => null));
  await stream.publish("c");
  assert((await cluster.assignment("stream")).generation > generation, "the generation is reused");
  assertEquals((await stream.read()).records.map((record) => record.text()), ["a", "b", "c"]);
}

export const SCENARIOS: Scenarios = {
  "a Quorum stream, queue and cache fail over within 5 s": { run: failOverInTime },
  "a Leader stream, queue and cache fail over within 5 s": {
    profile: { consistency: "Leader" },
    run: failOverInTime,
  },
  "clients move away from a partitioned leader": { run: leaveCutOffLeader },
  "a committed job add needs no extra leadership check": { run: addWithoutRounds },
  "a deposed leader answers nothing from its own state": { run: askDeposedLeader },
  "a group keeps progress that the first follower missed": {
    run: (cluster) => electStaleJournal(cluster, 0),
  },
  "a group keeps progress that the second follower missed": {
    run: (cluster) => electStaleJournal(cluster, 1),
  },
  "an answered seek, redrive, discard or delay outlives the leader": { run: keepGroupChanges },
  "a segment that one cache replica lost causes no key loss": { run: loseCacheSegment },
  "a restored replica decides no election": { run: restoreOnlyWitness },
  "a backup taken while a replica awaited its rebuild is served": { run: restoreBeforeRebuild },
  "a restarted leader starts a new generation": {
    profile: { fsync: "periodic" },
    run: restartAfterPowerLoss,
  },
};

Deno.test("a failover is quick and loses nothing", asSteps(import.meta.url, SCENARIOS));
