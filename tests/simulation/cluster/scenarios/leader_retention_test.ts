// Only the leader decides what retention removes (spec/replication.md §8.6): a replica with an old
// limit, journal or clock loses nothing, and no replica keeps what its leader has removed.

import type { FelixClient, StreamHandle } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const segmentBytes = 256 * 1024 * 1024;
const AGE = { retention: { max_age_seconds: 40 } };
/** After this long, retention has removed whatever `AGE` lets it. */
const EXPIRY_MS = 70_000;
const TEXTS = Array.from({ length: 50 }, (_, at) => `${at}`);
const LIMIT_BYTES = 512 * 1024;

function isolate(cluster: SimulatedCluster, broker: SimulatedBroker): () => void {
  return cluster.cut(broker, cluster.plane, ...cluster.brokers.filter((each) => each !== broker));
}

async function textsOf(stream: StreamHandle): Promise<string[]> {
  return (await stream.read({ last: Infinity })).records.map((record) => record.text());
}

/** The segment files of streams. Journals lie one directory deeper. */
function segmentsOf({ volume: { disk } }: SimulatedBroker): string[] {
  return disk.paths().filter((path) => /^\/data\/[^/]+\/[^/]+\.log$/.test(path));
}

function bytesOn(broker: SimulatedBroker): number {
  return segmentsOf(broker).reduce((sum, path) => sum + broker.volume.disk.fileSize(path)!, 0);
}

function holds(broker: SimulatedBroker, text: string): boolean {
  const { disk } = broker.volume;
  return segmentsOf(broker).some((path) =>
    new TextDecoder().decode(disk.bytes(path)).includes(text)
  );
}

async function restart(broker: SimulatedBroker): Promise<void> {
  await broker.stop();
  broker.start();
  await poll(() => broker.isReady, { what: `${broker.id} is ready` });
}

/**
 * The stream has 50 finished jobs. One broker is cut off, `protect` saves them from retention, and
 * that broker leads after its return. `prepare` runs first.
 */
function whileAway(
  away: "leader" | "follower",
  protect: (client: FelixClient, cluster: SimulatedCluster) => Promise<unknown>,
  { fields = AGE as object, prepare = (_: FelixClient): Promise<unknown> => Promise.resolve() } =
    {},
): Scenario {
  return {
    profile: { segmentBytes },
    async run(cluster) {
      const [leader, follower] = await create(cluster, "stream", "mail", fields);
      const absent = away === "leader" ? leader : follower;
      await using client = await cluster.connect();
      await client.stream("mail").publishBatch(TEXTS);
      await prepare(client);
      await sleep(25_000);
      const heal = isolate(cluster, absent);
      await protect(client, cluster);
      await sleep(EXPIRY_MS);
      heal();
      await sleep(5000);
      await moveTo(cluster, "mail", absent);
      // The former leader answers reads until it has learnt of the move.
      await sleep(2000);
      assertEquals(await textsOf(client.stream("mail")), TEXTS);
    },
  };
}

function finishedWith(settings: { keep: true } | { retentionMs: number }) {
  return async (client: FelixClient): Promise<void> => {
    const mail = client.queue("mail");
    await mail.configure(settings);
    await Promise.all((await mail.claim({ max: 100 })).map((job) => job.complete()));
  };
}

const raiseLimit = (_: FelixClient, cluster: SimulatedCluster) =>
  cluster.setRetention("mail", { max_age_seconds: 86_400 });

/** Followers have lost their oldest segments, as those of 0.11.0 could. */
function withoutHead(brokers: number, replicas: number, damaged: number): Scenario {
  return {
    profile: { segmentBytes: 2048, brokers, replicas },
    async run(cluster) {
      const [, ...all] = await create(cluster, "stream", "mail");
      const followers = all.slice(0, damaged);
      await using client = await cluster.connect();
      const mail = client.stream("mail");
      const texts = TEXTS.map((text) => `<${text}>`.padEnd(200));
      for (const text of texts) await mail.publish(text);
      await sleep(1000);
      await Promise.all(followers.map((follower) => follower.stop()));
      for (const follower of followers) {
        const { disk } = follower.volume;
        const oldest = segmentsOf(follower).sort()[0]!.replace(/log$/, "");
        const isRemoved = (path: string) => path.startsWith(oldest) || /\/base\.0$/.test(path);
        for (const path of disk.paths().filter(isRemoved)) disk.unlink(path);
        follower.volume.disk = follower.volume.snapshot();
        assert(!holds(follower, "<0>"));
        follower.start();
      }
      const isMended = async (): Promise<boolean> => {
        texts.push(`${texts.length}`);
        await mail.publish(texts.at(-1)!);
        const { replicas: ids } = await cluster.assignment("mail");
        return ids.every((id) => holds(cluster.broker(id), "<0>")) && !await cluster.problem();
      };
      await poll(isMended, { what: "whole replicas", deadlineMs: 60_000, everyMs: 1000 });
      for (const id of (await cluster.assignment("mail")).replicas) {
        await moveTo(cluster, "mail", cluster.broker(id));
        await sleep(2000);
        assertEquals(await textsOf(mail), texts);
      }
    },
  };
}

export const SCENARIOS: Scenarios = {
  "an absent follower spares jobs that are kept meanwhile": whileAway(
    "follower",
    (client) => client.queue("mail").configure({ keep: true }),
  ),

  "an absent follower spares jobs that a seek replays": whileAway(
    "follower",
    (client) => client.stream("mail").group("workers").seek("earliest"),
    { prepare: finishedWith({ keep: true }) },
  ),

  "an absent follower spares the jobs of a queue whose retention is raised": whileAway(
    "follower",
    (client) => client.queue("mail").configure({ retentionMs: 86_400_000 }),
    { fields: {}, prepare: finishedWith({ retentionMs: 40_000 }) },
  ),

  "an absent follower spares records whose limit is raised": whileAway("follower", raiseLimit),

  "a deposed leader spares records whose limit is raised": whileAway("leader", raiseLimit),

  "a record that is stamped during a clock's step back expires on time": {
    profile: { segmentBytes },
    async run(cluster) {
      const retention = { max_age_seconds: 400 };
      const [leader] = await create(cluster, "stream", "mail", { retention });
      await using client = await cluster.connect();
      await sleep(10_000);
      leader.process.wallOffsetMs = -3_600_000;
      await client.stream("mail").publish("late");
      leader.process.wallOffsetMs = 0;
      await sleep(EXPIRY_MS);
      assertEquals(await textsOf(client.stream("mail")), ["late"]);
    },
  },

  "expired records stay unreadable on a new leader that missed their removal": {
    profile: { segmentBytes },
    settings: { brokers: { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "60" } },
    async run(cluster) {
      const [leader, follower, other] = await create(cluster, "stream", "mail", AGE);
      await using client = await cluster.connect();
      await client.stream("mail").publish("SECRET");
      await sleep(1000);
      cluster.cut(follower, leader);
      await poll(() => !holds(leader, "SECRET"), { deadlineMs: 200_000, everyMs: 1000 });
      // The other follower still votes, but is not chosen.
      const reconnect = cluster.cut(other, cluster.plane);
      await sleep(20_000);
      leader.kill();
      assertEquals((await nextLeader(cluster, "mail", leader)).id, follower.id);
      reconnect();
      assertEquals([await textsOf(client.stream("mail")), holds(follower, "SECRET")], [[], true]);
    },
  },

  "a follower that is cut off reports its erasure as late, and erases on its return": {
    profile: { segmentBytes, eraseSeconds: 20 },
    async run(cluster) {
      const [, follower] = await create(cluster, "stream", "mail", AGE);
      await using client = await cluster.connect();
      await client.stream("mail").publish("SECRET");
      await sleep(1000);
      const heal = isolate(cluster, follower);
      await sleep(EXPIRY_MS + 10_000);
      const overdue = () => follower.metric("felix_storage_erase_overdue_seconds");
      assert(await overdue() > 0);
      heal();
      await restart(follower);
      await sleep(20_000);
      assertEquals([holds(follower, "SECRET"), await overdue()], [false, 0]);
    },
  },

  "a follower that missed a removal makes it after all brokers have restarted": {
    profile: { segmentBytes },
    async run(cluster) {
      const retention = { max_age_seconds: 200 };
      const [leader, follower, other] = await create(cluster, "stream", "mail", { retention });
      await using client = await cluster.connect();
      await client.stream("mail").publish("SECRET");
      await sleep(100_000);
      await client.stream("mail").publish("young");
      await sleep(1000);
      await follower.stop();
      await poll(() => !holds(leader, "SECRET"), { deadlineMs: 200_000, everyMs: 1000 });
      for (const broker of [leader, other]) broker.kill();
      for (const broker of [leader, other]) broker.start();
      await sleep(10_000);
      follower.start();
      await sleep(30_000);
      assertEquals([holds(follower, "SECRET"), holds(follower, "young")], [false, true]);
    },
  },

  "expired records stay unreadable when the limit is raised and all brokers restart": {
    profile: { segmentBytes },
    settings: { brokers: { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "60" } },
    async run(cluster) {
      const [leader, follower, other] = await create(cluster, "stream", "mail", AGE);
      await using client = await cluster.connect();
      await client.stream("mail").publish("SECRET");
      await sleep(1000);
      await follower.stop();
      await poll(() => !holds(leader, "SECRET"), { deadlineMs: 200_000, everyMs: 1000 });
      await raiseLimit(client, cluster);
      await client.stream("mail").publish("young");
      for (const broker of [leader, other]) broker.kill();
      for (const broker of cluster.brokers) broker.start();
      await sleep(150_000);
      await moveTo(cluster, "mail", follower);
      await sleep(2000);
      assertEquals(await textsOf(client.stream("mail")), ["young"]);
      const isSetAside = ({ volume }: SimulatedBroker) =>
        volume.disk.paths().some((path) => path.includes("/set-aside/"));
      assertEquals(cluster.brokers.filter(isSetAside).map(({ id }) => id), []);
    },
  },

  "a new size limit frees a follower that has everything in one segment": {
    profile: { segmentBytes },
    async run(cluster) {
      const [, follower] = await create(cluster, "stream", "mail");
      await using client = await cluster.connect();
      for (let count = 0; count < 40; count++) {
        await client.stream("mail").publish("x".repeat(50_000));
      }
      await cluster.setRetention("mail", { max_size_bytes: LIMIT_BYTES });
      await sleep(20_000);
      assert(cluster.brokers.every((broker) => bytesOn(broker) <= LIMIT_BYTES));
      await moveTo(cluster, "mail", follower);
      await client.stream("mail").publish("accepted");
    },
  },

  "a size limit frees both followers when their disks are full": {
    profile: { segmentBytes: 128 * 1024 },
    async run(cluster) {
      const [, ...followers] = await create(cluster, "stream", "mail");
      await using client = await cluster.connect();
      const mail = client.queue("mail");
      for (let count = 0; count < 40; count++) await mail.add("x".repeat(50_000));
      await client.stream("mail").group("workers").seek("latest");
      await sleep(10_000);
      for (const { volume: { disk } } of followers) {
        disk.capacityBytes = disk.paths().reduce((sum, path) => sum + disk.fileSize(path)!, 20_000);
      }
      await mail.add("x".repeat(50_000), { timeoutMs: 3000 }).catch(() => {});
      await cluster.setRetention("mail", { max_size_bytes: LIMIT_BYTES });
      await sleep(30_000);
      assert(followers.every((broker) => bytesOn(broker) < 1.3 * LIMIT_BYTES));
      await mail.add("accepted");
    },
  },

  "shards that wait for a hung follower do not delay the retention of another stream": {
    profile: { segmentBytes },
    async run(cluster) {
      const shards = 60;
      await cluster.createStream("pairs", { ...AGE, shards, replication_factor: 2 });
      const retention = { max_size_bytes: LIMIT_BYTES };
      const [leader, follower] = await create(cluster, "stream", "mail", { retention });
      await using client = await cluster.connect();
      const pairs = client.stream("pairs");
      await Promise.all(Array.from({ length: shards }, (_, shard) => pairs.publish("", { shard })));
      await sleep(30_000);
      follower.volume.isHung = true;
      for (let count = 0; count < 80; count++) {
        await client.stream("mail").publish("x".repeat(20_000));
        await sleep(1000);
        assert(bytesOn(leader) < 1.8 * LIMIT_BYTES, `${bytesOn(leader)} bytes`);
      }
    },
  },

  "a follower without the oldest records is copied again": withoutHead(3, 3, 1),
  "two followers without the oldest records are copied again": withoutHead(3, 3, 2),
  "the follower of a pair without the oldest records is copied again": withoutHead(2, 2, 1),
  "a follower without the oldest records is replaced by a spare broker": withoutHead(4, 3, 1),
};

Deno.test("the leader's retention", asSteps(import.meta.url, SCENARIOS));
