// A full disk, a wrong clock or an early start on one machine does not stop the cluster, and is
// reported accurately (spec/storage.md §16, spec/controlplane.md §7.8, §11.3).

import { FelixError } from "@felix/client/errors";
import { SimulatedDisk } from "@felix/storage";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { connectRaw, create, limitVolumes, nextLeader, startLoad } from "./scene.ts";
import { asSteps } from "./steps.ts";

const MIB = 1024 * 1024;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SINGLE = { replicas: 1, consistency: "Leader" } as const;

interface NodeHealth {
  readonly disk?: { readonly is_low: boolean };
  readonly clock?: { readonly offset_ms: number | null; readonly is_wrong: boolean };
}

async function healthOf({ plane }: SimulatedCluster, { id }: SimulatedBroker) {
  return (await plane.ask<{ health?: NodeHealth }>("GET", `/v1/nodes/${id}`)).health;
}

async function isRefusedAsFull(call: () => Promise<unknown>): Promise<void> {
  const error = await assertRejects(call, FelixError, "disk is full");
  assertEquals([error.code, error.retryable, error.detail?.reason], ["storage", true, "disk_full"]);
}

async function fillAllDisks(cluster: SimulatedCluster): Promise<void> {
  await limitVolumes(cluster);
  for (const name of ["big", "jobs"]) await create(cluster, "stream", name);
  await create(cluster, "cache", "values");
  const client = await cluster.connect();
  const [big, jobs, cache] = [client.stream("big"), client.stream("jobs"), client.cache("values")];
  await jobs.publish("job");
  await cache.put("key", "value");
  let next = 0n;
  await poll(async () => {
    await big.publish(new Uint8Array(60_000)).then(({ offset }) => next = offset! + 1n, () => {});
    const health = await Promise.all(cluster.brokers.map((each) => healthOf(cluster, each)));
    return health.every((each) => each?.disk?.is_low);
  }, { everyMs: 1, deadlineMs: 120_000, what: "three full disks" });
  await cluster.settled();
  await isRefusedAsFull(() => jobs.publish("more"));
  await isRefusedAsFull(() => jobs.publish("later", { delayMs: 1000 }));
  await isRefusedAsFull(() => cache.put("key", "other"));
  for (const broker of cluster.brokers) {
    assert(await broker.metric("felix_storage_disk_free_bytes") > MIB, "half of the reserve");
  }
  const [claim] = await jobs.group("workers").poll({ maxRecords: 1 });
  await claim!.ack();
  await cache.delete("key");
  // A failover must succeed on a full disk too, even though a new leader has to write a record.
  const leader = await cluster.leaderOf("big");
  await leader.stop();
  await nextLeader(cluster, "big", leader);
  leader.start();
  await cluster.settled();
  const end = await poll(async () => (await big.read({ from: next })).next, { what: "a read" });
  await big.trim(next, { expectedOffset: end });
  await poll(() => jobs.publish("more"), { deadlineMs: 60_000, what: "a write after the trim" });
}

async function fillOneDisk(cluster: SimulatedCluster): Promise<void> {
  await limitVolumes(cluster);
  const [leader] = await create(cluster, "stream", "orders");
  const load = await startLoad(cluster, "orders");
  leader.volume.otherBytes = 15.5 * MIB;
  const next = await nextLeader(cluster, "orders", leader);
  await load.flows();
  await load.flows(200);
  const lag = await next.metric("felix_broker_replication_lag_records");
  assert(lag >= 200, "the full follower has written into its reserve");
  leader.volume.otherBytes = 0;
  await cluster.settled();
  assertEquals((await load.finish()).slice(0, 10), []);
}

async function fillFollowers(cluster: SimulatedCluster): Promise<void> {
  await limitVolumes(cluster);
  const [leader] = await create(cluster, "stream", "orders");
  const orders = (await cluster.connect()).stream("orders");
  await orders.publish("before");
  const followers = cluster.brokers.filter((broker) => broker !== leader);
  for (const { volume } of followers) volume.otherBytes = 15.5 * MIB;
  await sleep(3000);
  const inFlight = orders.publish("in flight").catch(() => {});
  for (const waitMs of [200, 5000, 60_000]) {
    await sleep(waitMs);
    await isRefusedAsFull(() => orders.publish("refused"));
  }
  await inFlight;
  followers[0]!.volume.otherBytes = 0;
  await poll(() => orders.publish("after"), { deadlineMs: 60_000, what: "a write" });
  const texts = (await orders.read()).records.map(({ payload }) =>
    new TextDecoder().decode(payload)
  );
  assertEquals(texts.filter((text) => text !== "in flight"), ["before", "after"]);
}

async function jumpControlPlane(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "stream", "orders");
  await sleep(10_000);
  const { plane } = cluster;
  plane.process.wallOffsetMs = 365 * 24 * HOUR_MS;
  await sleep(60_000);
  const { items } = await plane.ask<{ items: { code: string }[] }>("GET", "/v1/fleet/findings");
  assertEquals(items.map(({ code }) => code), ["few_machines"], "reports have gone stale");
  const { enabled: features } = await plane.ask<{ enabled: string[] }>("GET", "/v1/fleet/features");
  const node = { node_id: "late", advertise_addr: "192.0.2.99:5001", region: "local", features };
  await plane.ask("POST", "/v1/nodes", node);
  const shown = await plane.ask<{ node: { status: { registered_at_millis: number } } }>(
    "GET",
    "/v1/nodes/late",
  );
  const aheadMs = shown.node.status.registered_at_millis - Date.now();
  assert(Math.abs(aheadMs) < 5000, `a command is stamped ${aheadMs} ms ahead`);
}

async function stayWell(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "stream", "orders");
  const load = await startLoad(cluster, "orders");
  await sleep(5000);
  for (let second = 0; second < 20; second++, await sleep(1000)) {
    const { items } = await cluster.plane.ask<{ items: { severity: string }[] }>(
      "GET",
      "/v1/fleet/findings",
    );
    assertEquals(items.filter(({ severity }) => severity !== "notice"), []);
  }
  assertEquals((await load.finish()).slice(0, 10), []);
}

/**
 * Returns a scenario that shifts each leader's wall clock by `offsetMs` in turn, together with the
 * control plane's clock if `isShared`.
 */
function jump(offsetMs: number, isShared = false) {
  return async (cluster: SimulatedCluster): Promise<void> => {
    const retention = { max_age_seconds: 600, max_size_bytes: null };
    await create(cluster, "stream", "orders", { retention });
    await create(cluster, "cache", "values");
    const client = await cluster.connect();
    const [orders, cache] = [client.stream("orders"), client.cache("values")];
    for (let count = 0; count < 3; count++) await orders.publish(new Uint8Array(60_000));
    await orders.publish("later", { delayMs: 600_000 });
    await cache.put("key", "value", { ttlMs: 600_000 });
    const setClock = (broker: SimulatedBroker, toMs: number): void => {
      broker.process.wallOffsetMs = toMs;
      if (isShared) cluster.plane.process.wallOffsetMs = toMs;
    };
    for (const name of ["orders", "values"]) {
      const wrong = await cluster.leaderOf(name);
      setClock(wrong, offsetMs);
      await nextLeader(cluster, name, wrong);
      await sleep(20_000);
      assert(await cluster.leaderOf(name) !== wrong, "balancing gave the shard back");
      const { placement } = await cluster.plane.ask<{ placement: object }>(
        "GET",
        `/v1/nodes/${wrong.id}`,
      );
      assert(JSON.stringify(placement).includes("its clock is wrong"));
      for (const each of cluster.brokers) {
        const { is_wrong, offset_ms } = (await healthOf(cluster, each))!.clock!;
        const expected = each === wrong ? [true, offsetMs, 1] : [false, 0, 0];
        const metric = await each.metric("felix_broker_clock_wrong");
        assertEquals([is_wrong, Math.round(offset_ms! / 1000) * 1000 + 0, metric], expected);
        assertEquals(await each.metric("felix_storage_retention_segments_deleted_total"), 0);
      }
      assert(await cache.get("key") !== null, "the entry has expired early");
      assertEquals((await orders.read()).records.length, 3, "records were removed or added");
      setClock(wrong, 0);
      await poll(async () => !(await healthOf(cluster, wrong))!.clock!.is_wrong);
    }
    await orders.publish("x");
  };
}

async function holdTimers(cluster: SimulatedCluster): Promise<void> {
  const [leader] = await create(cluster, "stream", "orders");
  await cluster.plane.ask("POST", "/v1/placement/pause");
  const orders = (await cluster.connect()).stream("orders");
  await orders.publish("later", { delayMs: 10_000 });
  leader.process.wallOffsetMs = HOUR_MS;
  await sleep(20_000);
  assertEquals((await orders.read()).records.length, 0);
  leader.process.wallOffsetMs = 0;
  await poll(async () => (await orders.read()).records.length === 1, { what: "the timer" });
}

async function holdRetention(cluster: SimulatedCluster): Promise<void> {
  const retention = { max_age_seconds: 60, max_size_bytes: null };
  const [, follower] = await create(cluster, "stream", "orders", { retention });
  await (await cluster.connect()).stream("orders").publish("x");
  follower.process.wallOffsetMs = HOUR_MS;
  await sleep(30_000);
  const removed = () => follower.metric("felix_storage_retention_segments_deleted_total");
  assertEquals(await removed(), 0);
  await poll(async () => await removed() > 0, { what: "retention", deadlineMs: 60_000 });
}

/** All brokers end, and the leader starts alone with a clock that is two days ahead. */
function coldStart(end: "kill" | "stop") {
  return async (cluster: SimulatedCluster): Promise<void> => {
    const retention = { max_age_seconds: DAY_MS / 1000, max_size_bytes: null };
    const [wrong] = await create(cluster, "stream", "orders", { retention });
    // A broker that has stopped cleanly counts only while it holds a replica.
    for (const name of ["second", "third"]) await create(cluster, "stream", name);
    await cluster.plane.ask("POST", "/v1/placement/pause");
    let queue = (await cluster.connect()).queue("orders");
    for (const delayMs of [DAY_MS, 45_000]) {
      await queue.add(`retried after ${delayMs}`);
      const [job] = await queue.claim({ max: 1 });
      await job!.fail("later", { delayMs });
    }
    await queue.add("tomorrow", { delayMs: DAY_MS });
    await sleep(1000);
    const others = cluster.brokers.filter((each) => each !== wrong);
    await Promise.all([wrong, ...others].map((each) => each[end]()));
    // The control plane forgets the clocks that they had reported.
    await sleep(20_000);
    wrong.start();
    wrong.process.wallOffsetMs = 2 * DAY_MS;
    await sleep(50_000);
    assertEquals(await wrong.metric("felix_storage_retention_segments_deleted_total"), 0);
    for (const each of others) each.start();
    await poll(async () => await wrong.metric("felix_broker_clock_wrong") === 1);
    wrong.process.wallOffsetMs = 0;
    await cluster.settled();
    queue = (await cluster.connect()).queue("orders");
    const claimed = await queue.claim({ max: 5, waitMs: 5000 });
    assertEquals(claimed.map(({ data }) => data), ["retried after 45000"]);
    const { delayed, retrying } = await queue.counts();
    assertEquals({ delayed, retrying }, { delayed: 1, retrying: 1 });
  };
}

async function startFirst(cluster: SimulatedCluster): Promise<void> {
  const [broker] = await create(cluster, "stream", "known");
  const stranger = cluster.brokers.find((each) => each !== broker)!;
  await (await cluster.connect()).stream("known").publish("x");
  await broker.stop();
  await cluster.createStream("new");
  const reconnect = cluster.cut(broker, cluster.plane);
  broker.start();
  await poll(() => broker.isReady, { what: "a start from cached metadata" });
  const ask = await connectRaw(cluster, broker);
  const publish = (stream: string) => ask("publish", { stream, payload: "", ack: "per_message" });
  assertEquals(await publish("known"), "publish_ok");
  assertEquals(await publish("new"), "publish_error shard_unavailable not_ready");
  assertEquals(await ask("stream_shards", { stream: "new" }), "error shard_unavailable not_ready");
  reconnect();
  await poll(async () => await publish("missing") === "publish_error not_found");

  // Remove this broker's cached signing keys, so that it cannot verify any token.
  await stranger.stop();
  const { disk } = stranger.volume;
  const memory = JSON.parse(new TextDecoder().decode(disk.bytes("/data/cluster.json")));
  const withoutKeys = JSON.stringify({ ...memory, keys: {} });
  disk.setBytes("/data/cluster.json", new TextEncoder().encode(withoutKeys));
  cluster.cut(stranger, cluster.plane);
  stranger.start();
  await poll(() => stranger.isReady, { what: "a start from cached metadata" });
  const alone = () => cluster.connect({ addresses: [stranger.address] });
  const error = await assertRejects(alone, FelixError, "control plane");
  assert(error.retryable, error.code);
}

async function wipe(cluster: SimulatedCluster): Promise<void> {
  const [, follower] = await create(cluster, "stream", "orders");
  await (await cluster.connect()).stream("orders").publish(new Uint8Array(50_000));
  follower.kill();
  follower.volume.disk = new SimulatedDisk();
  follower.start();
  await poll(
    async () => follower.isReady && await follower.metric("felix_storage_bytes") > 50_000,
    {
      deadlineMs: 60_000,
      what: "a rebuilt replica",
    },
  );
  await cluster.settled();
}

async function wipeManyShards(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "stream", "orders", { shards: 60 });
  const wiped = cluster.brokers[2]!;
  const storesOf = async () => (await cluster.assignments()).map(({ stores }) => stores![wiped.id]);
  const [old] = await storesOf();
  wiped.kill();
  wiped.volume.disk = new SimulatedDisk();
  wiped.start();
  let together = 0;
  await poll(async () => {
    const joining = (await cluster.assignments()).filter(({ joining }) => joining === wiped.id);
    together = Math.max(together, joining.length);
    return joining.length === 0 && !(await storesOf()).includes(old);
  }, { deadlineMs: 120_000, everyMs: 100, what: "rebuilt replicas" });
  assert(together >= 20, `${together} replicas were rebuilt at once`);
}

async function useAtOnce(cluster: SimulatedCluster): Promise<void> {
  cluster.plane.heartbeatDelayMs = 1000;
  await cluster.createStream("orders");
  const client = await cluster.connect();
  await poll(() => client.stream("orders").routing());
  await Promise.all([
    client.queue("orders").add(1),
    client.stream("orders").publish("x", { headers: { trace: "7" } }),
  ]);
  assertEquals((await client.stream("orders").read({ shard: 0 })).records.length, 2);
}

export const SCENARIOS: Scenarios = {
  "full disks refuse data, serve acks, deletes and elections, and a trim frees them": {
    run: fillAllDisks,
  },
  "a broker with a full disk hands over its shards, and later catches up": { run: fillOneDisk },
  "a leader refuses writes that its full followers cannot store": { run: fillFollowers },
  "a control plane whose clock jumps a year stays on the cluster's time": { run: jumpControlPlane },
  "a healthy cluster under load reports no problem": { run: stayWell },
  "a broker an hour ahead expires nothing and hands over its shards": { run: jump(HOUR_MS) },
  "a broker whose clock is an hour behind hands over its shards": { run: jump(-HOUR_MS) },
  "a wrong clock that the control plane shares is outvoted": { run: jump(48 * HOUR_MS, true) },
  "a broker with a wrong clock hands over single-replica shards": {
    profile: SINGLE,
    run: jump(HOUR_MS),
  },
  "a leader with a wrong clock fires no timer until the clock is fixed": { run: holdTimers },
  "a follower with a wrong clock removes records when its leader does": {
    run: holdRetention,
  },
  "a broker that starts alone with a wrong clock, after a crash, expires nothing": {
    profile: SINGLE,
    run: coldStart("kill"),
  },
  "a broker that starts alone with a wrong clock, after a clean stop, expires nothing": {
    profile: SINGLE,
    run: coldStart("stop"),
  },
  "a broker started before the control plane refuses unknown streams as retryable": {
    profile: SINGLE,
    run: startFirst,
  },
  "a new cluster's first stream takes jobs and headers, though heartbeats are slow": {
    run: useAtOnce,
  },
  "a wiped broker is rebuilt as soon as it returns": { run: wipe },
  "the small replicas of a wiped broker are rebuilt together": { run: wipeManyShards },
};

Deno.test("one bad machine does not stop the cluster", asSteps(import.meta.url, SCENARIOS));
