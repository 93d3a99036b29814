// Deleting a stream or cache removes its files, and one recreated under its name starts empty.

import { assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { freshCatalog } from "./testing/catalog_fixture.ts";
import type { ListedCatalog } from "./catalog.ts";
import type { StreamShard } from "../core/mod.ts";
import { streamShardKey } from "./shard_keys.ts";

const stream = (incarnation?: number) => ({
  tenant: "t1",
  namespace: "ns",
  stream: "jobs",
  shards: 2,
  routing: "modulo" as const,
  durable: true,
  retention: {},
  ...(incarnation === undefined ? {} : { incarnation }),
});
const cache = (incarnation?: number) => ({
  tenant: "t1",
  namespace: "ns",
  cache: "kv",
  shards: 1,
  ...(incarnation === undefined ? {} : { incarnation }),
});
const list = (incarnation?: number) => ({
  tenants: ["t1"],
  streams: [stream(incarnation)],
  caches: [cache(incarnation)],
});

/** The open log of a shard's records. */
const recordsOf = (store: LogStore, { stream: { definition } }: StreamShard) =>
  store.openLog("streams", streamShardKey(definition, 0));

async function fill(catalog: ListedCatalog, store: LogStore): Promise<void> {
  const shard = catalog.streams.find("t1", "ns", "jobs")!.shards[0]!;
  await (await recordsOf(store, shard)).append([{ payload: new Uint8Array(1) }]);
  await catalog.groups!.of(shard);
  const { logs } = catalog.caches.find("t1", "ns", "kv")!;
  await logs![0]!.served!.put("key", new Uint8Array(1), null, 0);
  await (await logs![0]!.counters()).add("sum", 5n);
}

/** The stream records, cache values and counters that currently exist. */
async function found(catalog: ListedCatalog, store: LogStore): Promise<unknown[]> {
  const { tail } = await recordsOf(store, catalog.streams.find("t1", "ns", "jobs")!.shards[0]!);
  const { logs } = catalog.caches.find("t1", "ns", "kv")!;
  const sum = await (await logs![0]!.counters()).getInOrder("sum");
  return [tail, (await logs![0]!.served!.get("key", 0)) !== null, sum];
}

for (
  const [what, before, after] of [
    ["with incarnations", 7, 8],
    ["of an earlier release", undefined, 8],
    ["without any", undefined, undefined],
  ] as const
) {
  Deno.test(`deleted and recreated, ${what}: none of the old data remains`, async () => {
    const disk = new SimulatedDisk();
    const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
    const catalog = freshCatalog(store);
    await catalog.apply(list(before));
    await fill(catalog, store);
    assertEquals(await found(catalog, store), [1, true, 5n]);
    const deleted = [stream(before), cache(before)];
    const { added, removed, refused } = await catalog.apply({ ...list(after), deleted });
    assertEquals([added.length, removed.length, refused], [2, 2, []]);
    assertEquals(await found(catalog, store), [0, false, null]);
    await catalog.apply({
      tenants: [],
      streams: [],
      caches: [],
      deleted: [stream(after), cache(after)],
    });
    assertEquals(disk.paths(), ["/data/LOCK"], "and so is the space that it took");
    await catalog.close();
    await store.close();
  });
}

Deno.test("deleting a stream does not affect a cache of the same name", async () => {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
  const catalog = freshCatalog(store);
  const twins = { tenants: ["t1"], streams: [stream(7)], caches: [{ ...cache(7), cache: "jobs" }] };
  await catalog.apply(twins);
  const before = catalog.caches.find("t1", "ns", "jobs");
  const deleted = [stream(7)];
  const { removed } = await catalog.apply({ ...twins, streams: [], deleted });
  assertEquals(removed, ["stream t1/ns/jobs"]);
  assertEquals(catalog.caches.find("t1", "ns", "jobs") === before, true, "nobody was cut off");
  await catalog.close();
  await store.close();
});
