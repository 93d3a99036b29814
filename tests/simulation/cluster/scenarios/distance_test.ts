// Work over links that the seed draws, from 1 Mbit/s and with round trips of up to 300 ms. Two
// properties hold: work ends within a small multiple of the time that its bytes need, and a link
// without faults carries nothing twice.

import type { CallOptions, FelixClient } from "@felix/client";
import { MemoryLink } from "@felix/transport/memory";
import { shardForKey } from "@felix/wire";
import { assertEquals, assertLess } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { drawPath, type Path } from "../distance.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { currentProcess, type SimulatedProcess } from "../scheduler.ts";
import { create, underLoad } from "./scene.ts";
import { asSteps } from "./steps.ts";

const BASE64 = 4 / 3;
const WORST: Path = { bytesPerSecond: 125_000, roundTripMs: 300 };

/** Puts `far` behind one link to all `others`; returns a check of the two properties. */
function separate(far: SimulatedProcess, others: readonly SimulatedProcess[], path: Path) {
  const { bytesPerSecond, roundTripMs } = path;
  const [up, down] = [new MemoryLink(8 * bytesPerSecond), new MemoryLink(8 * bytesPerSecond)];
  for (const other of others) {
    far.links.set(other.name, up);
    other.links.set(far.name, down);
    far.delaysMs.set(other.name, roundTripMs / 2);
    other.delaysMs.set(far.name, roundTripMs / 2);
  }
  return async (bytes: number, work: () => Promise<unknown>): Promise<void> => {
    const carried = () => up.carriedBytes + down.carriedBytes;
    const before = carried();
    const limitMs = 2000 * bytes / bytesPerSecond + 30 * roundTripMs + 3000;
    const isDone = await Promise.race([work().then(() => true), sleep(limitMs)]);
    const about = `${carried() - before} bytes carried for ${bytes}, ${JSON.stringify(path)}`;
    assertEquals(isDone, true, `not done after ${limitMs} ms: ${about}`);
    assertLess(carried() - before, 1.1 * bytes + 100_000, `sent twice: ${about}`);
  };
}

function separateClients({ brokers }: SimulatedCluster, path: Path) {
  return separate(currentProcess()!, brokers.map(({ process }) => process), path);
}

function keyOf(shard: number, shards: number): Uint8Array {
  return Array.from({ length: 256 }, (_, byte) => Uint8Array.of(byte)).find((key) =>
    shardForKey(key, shards) === shard
  )!;
}

async function hasLag(leader: SimulatedBroker): Promise<boolean> {
  return await leader.metric("felix_broker_replication_lag_records") > 0;
}

type Work = (cluster: SimulatedCluster, path: Path) => Promise<void>;

const WORK: Readonly<Record<string, Work>> = {
  async "a follower catches up while another stream needs it for a majority"(cluster, path) {
    const [leader, far, third] = await create(cluster, "stream", "live");
    await create(cluster, "stream", "bulk", { shards: 12, routing: "modulo" });
    await using client = await cluster.connect();
    const shards = (await cluster.assignments())
      .filter((each) => each.stream === "bulk" && each.leader === leader.id);
    const check = separate(far.process, [leader.process], path);
    await check(shards.length * 30 * 50_000, async () => {
      await Promise.all(shards.map(async ({ shard }) => {
        for (let count = 0; count < 30; count++) {
          await client.stream("bulk").publish(new Uint8Array(50_000), { key: keyOf(shard, 12) });
        }
      }));
      do {
        third.volume.isHung = true;
        await client.stream("live").publish(new Uint8Array(100), { timeoutMs: 3000 });
        third.volume.isHung = false;
        await sleep(1000);
      } while (await hasLag(leader));
    });
  },

  async "a follower receives one large record"(cluster, path) {
    const [leader, far] = await create(cluster, "stream", "bulk");
    await using client = await cluster.connect();
    await separate(far.process, [leader.process], path)(3_000_000, async () => {
      await client.stream("bulk").publish(new Uint8Array(3_000_000));
      do await sleep(1000); while (await hasLag(leader));
    });
    assertEquals((await cluster.leaderOf("bulk")).id, leader.id);
  },

  async "a write waits for a majority that is still receiving it"(cluster, path) {
    const [leader, ...followers] = await create(cluster, "stream", "bulk");
    await using client = await cluster.connect();
    const check = separate(leader.process, followers.map(({ process }) => process), path);
    await check(
      2 * 1_500_000,
      () => client.stream("bulk").publish(new Uint8Array(1_500_000), { timeoutMs: 120_000 }),
    );
  },

  async "a forwarded write waits for a majority that is still receiving it"(cluster, path) {
    const [leader, entry, far] = await create(cluster, "stream", "bulk");
    const mapAddress = () => entry.address;
    await using client = await cluster.connect({ addresses: entry.address, mapAddress });
    entry.volume.isHung = true;
    await separate(far.process, [leader.process], path)(
      5_000_000,
      () => client.stream("bulk").publish(new Uint8Array(5_000_000), { timeoutMs: 120_000 }),
    );
    entry.volume.isHung = false;
  },

  async "a broker that has restarted authenticates and completes a majority"(cluster, path) {
    const [, far, third] = await create(cluster, "stream", "live");
    await using client = await cluster.connect();
    await far.stop();
    cluster.moveAway(far, path);
    far.start();
    await sleep(10_000);
    third.volume.isHung = true;
    await client.stream("live").publish("needs the distant broker", { timeoutMs: 3000 });
    assertEquals(await far.metric("felix_broker_peer_inbound_rejected_total"), 0);
  },

  async "a worker downloads large jobs, and runs each in its first attempt"(cluster, path) {
    await create(cluster, "stream", "scans");
    await using near = await cluster.connect();
    for (let count = 0; count < 24; count++) {
      await near.queue("scans").add("x".repeat(120_000), { attempts: 1 });
    }
    await separateClients(cluster, path)(24 * 120_000 * BASE64, async () => {
      await using client = await cluster.connect();
      let runs = 0;
      client.queue("scans").work(() => sleep(100).then(() => void runs++), { concurrency: 16 });
      await poll(() => runs === 24, { deadlineMs: 300_000, everyMs: 100 });
    });
    assertEquals((await near.queue("scans").counts()).dead, 0);
  },

  async "a client uploads and downloads for as long as its timeout allows"(cluster, path) {
    await create(cluster, "stream", "bulk");
    await create(cluster, "stream", "scans");
    await create(cluster, "cache", "files");
    const check = separateClients(cluster, path);
    await using client = await cluster.connect();
    const [data, long] = [new Uint8Array(4_000_000), { timeoutMs: 120_000 }];
    await check(2_000_000, () => client.queue("scans").add("x".repeat(2_000_000)));
    await check(data.length, () => client.stream("bulk").publish(data, long));
    await check(data.length * BASE64, () => client.cache("files").put("a", data, long));
    await check(data.length * BASE64, () => client.cache("files").get("a", long));
  },
};

function over(link: string, pathOf: (cluster: SimulatedCluster) => Path): Scenarios {
  return Object.fromEntries(
    Object.entries(WORK).map(([name, work]): [string, Scenario] => [
      `distance, ${link}: ${name}`,
      { run: (cluster) => work(cluster, pathOf(cluster)) },
    ]),
  );
}

/** The client hears nothing while its write is replicated, for longer than any stall takes. */
function behindSlowMajority(
  kind: "stream" | "cache",
  write: (client: FelixClient, value: Uint8Array, call: CallOptions) => Promise<unknown>,
): Scenario {
  return {
    async run(cluster) {
      const [leader, hung, far] = await create(cluster, kind, "bulk");
      await using client = await cluster.connect();
      hung.volume.isHung = true;
      await separate(far.process, [leader.process], WORST)(
        5_000_000,
        () => write(client, new Uint8Array(5_000_000), { timeoutMs: 120_000 }),
      );
      hung.volume.isHung = false;
    },
  };
}

export const SCENARIOS: Scenarios = {
  "a replay delays no job of the same client": {
    async run(cluster) {
      await create(cluster, "stream", "bulk");
      await using near = await cluster.connect();
      for (let at = 0; at < 300; at++) await near.stream("bulk").publish(new Uint8Array(10_000));
      await near.group("bulk", "workers").seek("latest");
      separateClients(cluster, WORST);
      await using client = await cluster.connect();
      const queue = client.queue("bulk");
      queue.work(() => {});
      await (await queue.add(1)).result();
      await using _replay = await client.stream("bulk").subscribe({ start: 0n });
      const startedMs = performance.now();
      await (await queue.add(2)).result();
      assertLess(performance.now() - startedMs, 3000);
    },
  },
  "a replay and the jobs of a distant client share a connection at a quota": {
    profile: { brokers: 1, replicas: 1 },
    settings: { brokers: { FELIX_TENANT_MAX_CONNECTIONS: "2" } },
    async run(cluster) {
      await create(cluster, "stream", "bulk");
      separateClients(cluster, WORST);
      for (const isReplayFirst of [false, true]) {
        await sleep(10_000);
        await using client = await cluster.connect();
        if (isReplayFirst) await client.stream("bulk").subscribe();
        client.queue("bulk").work(() => {});
        await (await client.queue("bulk").add(1)).result({ timeoutMs: 20_000 });
        await client.stream("bulk").subscribe();
      }
    },
  },
  "a long timeout holds for a publish": behindSlowMajority(
    "stream",
    (client, value, call) => client.stream("bulk").publish(value, call),
  ),
  "a long timeout holds for a put": behindSlowMajority(
    "cache",
    (client, value, call) => client.cache("bulk").put("key", value, call),
  ),
  "a long timeout holds for an add": behindSlowMajority(
    "stream",
    (client, { length }, call) => client.queue("bulk").add("x".repeat(length), call),
  ),
  ...over("worst link", () => WORST),
  ...over("drawn link", ({ scheduler }) => drawPath(scheduler.random)),

  ...underLoad({
    async "the findings name a slow disk and a slow link until they recover"(
      { cluster, leader, followers: [far] },
    ) {
      const reports = (code: string, isExpected: boolean) =>
        poll(async () => {
          const { items } = await cluster.plane.ask<
            { items: { code: string; node_id?: string }[] }
          >("GET", "/v1/fleet/findings");
          return items.some((each) => each.code === code && each.node_id === leader.id) ===
            isExpected;
        }, { deadlineMs: 40_000, everyMs: 500, what: `${code}: ${isExpected}` });
      leader.volume.slowMs = 800;
      await reports("disk_slow", true);
      leader.volume.slowMs = 0;
      await reports("disk_slow", false);
      leader.process.delaysMs.set(far.id, 550);
      await reports("link_slow", true);
      cluster.heal();
      await reports("link_slow", false);
    },
  }),
};

Deno.test("slow and distant links only delay work", asSteps(import.meta.url, SCENARIOS));
