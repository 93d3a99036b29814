// Which logs a broker deletes, sets aside or leaves alone once it is no longer a replica.

import { assertEquals } from "@std/assert";
import { silentLog } from "@felix/service";
import { LogStore, SimulatedDisk } from "@felix/storage";
import type { Assignment } from "./metadata/assignment.ts";
import { ClusterMap } from "./metadata/cluster_map.ts";
import { LogCollector } from "./log_collector.ts";
import { assignmentOf, QUORUM_STREAM } from "./testing/cluster_fixture.ts";

const SHARD = { kind: "stream", tenant: "t1", namespace: "ns", name: "orders", shard: 0 } as const;
const KEY = { ...SHARD, incarnation: QUORUM_STREAM.incarnation! };
const AT_B = { generation: 2, leader: "b", replicas: [] };

/** Broker `a` with a stream log and a journal on its disk. */
async function broker(streams = [QUORUM_STREAM], feed: object[] = []) {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
  await store.openLog("groups", KEY);
  const log = await store.openLog("streams", KEY);
  await store.replicas.register(store.directoryOf("streams", KEY), log);
  await log.beginGeneration(1);
  const map = new ClusterMap({ node_id: "a", addr: "a:1" }, "disk");
  map.streams.applySnapshot({ items: streams, next_seq: 0 });
  map.caches.applySnapshot({ items: [], next_seq: 0 });
  const warned: unknown[] = [];
  const collector = new LogCollector({
    store,
    storeId: "disk",
    map,
    log: { ...silentLog, warn: (_, fields) => void warned.push(fields?.["code"]) },
    ask: (path) => {
      const changes = path === "/v1/streams/changes?since=0" ? feed : [];
      const items = path.endsWith("snapshot") ? [...map.assignments.values()] : changes;
      return Promise.resolve({ items, next_seq: 1 } as never);
    },
  });
  let nowMs = 0;
  /**
   * Applies an assignment, runs the collector, and returns how many logs are in use and set aside.
   * `isReported`: whether the shard's leader has reported its replicas' offsets.
   */
  const after = async (assigned: Partial<Assignment> | null, isReported = true) => {
    const copies = isReported ? { copies: [{ node_id: "b", durable_offset: 0 }] } : {};
    map.assignments.restore(assigned ? [{ ...assignmentOf("orders", assigned), ...copies }] : []);
    await collector.observe(SHARD);
    await collector.collect(nowMs += 1e6);
    return [[...store.directories()].length, store.replicas.setAsideLogs];
  };
  return { after, warned, log, store, disk, map, collector };
}

Deno.test("collector: a moved log is deleted once the new leader reports its offsets", async () => {
  const { after, warned } = await broker();
  assertEquals(await after({ replicas: ["b"], successor: "b", state: "draining" }), [2, 0]);
  assertEquals(await after(AT_B, false), [2, 0]);
  assertEquals([await after(AT_B), warned], [[0, 0], []]);
});

Deno.test("collector: a replica replaced while its broker was down is deleted", async () => {
  assertEquals(await (await broker()).after(AT_B), [0, 0]);
});

Deno.test("collector: an old log is kept aside if the new replicas may lack records", async () => {
  for (const doubt of ["abandoned", "older metadata", "shorter logs", "earlier release"]) {
    const { after, warned, log, store } = await broker();
    if (doubt === "older metadata") await log.generations.accept(5);
    if (doubt === "shorter logs") await log.generations.advance(1);
    if (doubt === "earlier release") {
      await store.replicas.unregister(store.directoryOf("streams", KEY));
    }
    const assigned = doubt === "abandoned" ? { ...AT_B, abandoned_generation: 1 } : AT_B;
    assertEquals([await after(assigned), warned[0]], [[0, 2], "log_set_aside"], doubt);
  }
});

Deno.test("collector: logs stay if their disk is assigned under another broker id", async () => {
  const { after } = await broker();
  assertEquals(await after({ ...AT_B, stores: { b: "disk" } }), [2, 0]);
});

Deno.test("collector: an unassigned log is removed only if its stream was deleted", async () => {
  const key = { tenant_id: "t1", namespace: "ns", stream: "orders" };
  const deletion = (incarnation: number) => [{ seq: 0, key, deleted: { shards: 1, incarnation } }];
  const deleted = await broker([], deletion(KEY.incarnation));
  assertEquals([await deleted.after(null), deleted.warned], [[0, 0], []]);
  const foreign = await broker([], deletion(KEY.incarnation + 1));
  await foreign.after(null);
  assertEquals([await foreign.after(null), foreign.warned], [[2, 0], ["unknown_logs"]]);
});

Deno.test("collector: a log is reported only if it is still unknown 30 seconds later", async () => {
  for (const catchesUp of [true, false]) {
    const { warned, map, collector } = await broker([]);
    await collector.collect(0);
    assertEquals(warned, []);
    if (catchesUp) map.streams.applySnapshot({ items: [QUORUM_STREAM], next_seq: 1 });
    await collector.collect(30_000);
    await collector.collect(1e6);
    assertEquals(warned, catchesUp ? [] : ["unknown_logs"]);
  }
});

Deno.test("collector: a removal that failed after the last segment is finished", async () => {
  const key = { tenant_id: "t1", namespace: "ns", stream: "orders" };
  const feed = [{ seq: 0, key, deleted: { shards: 1, incarnation: KEY.incarnation } }];
  const { after, store, disk } = await broker([], feed);
  await after(null);
  const directory = store.directoryOf("streams", KEY);
  await disk.makeDirectory(directory);
  for (const name of ["base.0", "removed"]) disk.open(`${directory}/${name}`, "create").close();
  await after(null);
  assertEquals(disk.list(directory), null);
});
