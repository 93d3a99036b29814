// A durable stream or cache is not served with another shard count or routing than its records'.

import { assertEquals, assertMatch } from "@std/assert";
import { encodeExtensions, LogStore, SimulatedDisk, StorageError } from "@felix/storage";
import type { ListedCatalog } from "./catalog.ts";
import { freshCatalog } from "./testing/catalog_fixture.ts";

const SCOPE = { tenant: "t1", namespace: "ns" };
const NAMES = ["stream t1/ns/log", "cache t1/ns/kv"];

/** The key "k", without headers. */
const KEYED = Uint8Array.of(1, 0, 0, 0, 1, 107, 0, 0, 0, 0);

function recordWith(block: Uint8Array) {
  return { payload: new Uint8Array(1), extension: encodeExtensions(null, [block])[0]! };
}

function list(shards: number, routing: "modulo" | "jump_hash" = "modulo") {
  return {
    tenants: ["t1"],
    streams: [{ ...SCOPE, stream: "log", shards, routing, durable: true, retention: {} }],
    caches: [{ ...SCOPE, cache: "kv", shards }],
  };
}

async function withCatalog<Result>(
  disk: SimulatedDisk,
  use: (catalog: ListedCatalog, store: LogStore) => Promise<Result>,
  serves?: () => boolean,
): Promise<Result> {
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
  const catalog = freshCatalog(store, {}, serves);
  try {
    return await use(catalog, store);
  } finally {
    await catalog.close();
    await store.close();
  }
}

/** Writes to one shard of both. `isEarlier`: without the marker, as an earlier release does. */
function write(disk: SimulatedDisk, shards: number, shard: number, isEarlier = false) {
  return withCatalog(disk, async (catalog, store) => {
    assertEquals((await catalog.apply(list(shards))).refused, []);
    const log = await store.openLog("streams", { ...SCOPE, name: "log", shard });
    await log.append([recordWith(KEYED)]);
    const { logs } = catalog.caches.find("t1", "ns", "kv")!;
    await logs![shard]!.served!.put("key", new Uint8Array(1), null, 0);
  }, isEarlier ? () => true : undefined);
}

/** Restarts with a list, and returns the names of what is refused. */
function refusedAt(disk: SimulatedDisk, ...args: Parameters<typeof list>): Promise<string[]> {
  return withCatalog(
    disk,
    async (catalog) => (await catalog.apply(list(...args))).refused.map(({ name }) => name),
  );
}

Deno.test("a restart refuses another shard count or routing, and changes nothing", async () => {
  const disk = new SimulatedDisk();
  await write(disk, 2, 0);
  const paths = disk.paths();
  assertEquals(await refusedAt(disk, 4), NAMES);
  assertEquals(await refusedAt(disk, 1), NAMES);
  assertEquals(disk.paths(), paths);
  assertEquals(await refusedAt(disk, 2, "jump_hash"), [NAMES[0]]);
  assertEquals(await refusedAt(disk, 2), []);
});

Deno.test("listing it again is checked too, and a corrected list ends the refusal", async () => {
  const disk = new SimulatedDisk();
  await write(disk, 2, 0);
  await withCatalog(disk, async (catalog) => {
    const none = { tenants: [], streams: [], caches: [] };
    for (const file of [list(2), none, list(3)]) await catalog.apply(file);
    assertMatch(catalog.layoutRefusals.get(NAMES[1]!)!, /`shards: 2`.*`shards: 3`/);
    await catalog.apply(none);
    assertEquals(catalog.layoutRefusals.size, 0);
    await catalog.apply(list(3));
    assertEquals((await catalog.apply(list(2))).added, NAMES);
    assertEquals(catalog.layoutRefusals.size, 0);
    const deleted = [...list(2).streams, ...list(2).caches];
    assertEquals((await catalog.apply({ ...list(3), deleted })).added, NAMES);
  });
});

Deno.test("the layout may change until there is a record", async () => {
  const disk = new SimulatedDisk();
  assertEquals(await refusedAt(disk, 4, "jump_hash"), []);
  await write(disk, 2, 1);
  assertEquals([await refusedAt(disk, 4), await refusedAt(disk, 2)], [NAMES, []]);
});

Deno.test("a stream without keys takes more shards or another routing, but not fewer", async () => {
  const disk = new SimulatedDisk();
  await withCatalog(disk, async (catalog, store) => {
    await catalog.apply(list(2));
    const log = await store.openLog("streams", { ...SCOPE, name: "log", shard: 1 });
    await log.append([{ payload: new Uint8Array(1) }]);
  });
  assertEquals([await refusedAt(disk, 4), await refusedAt(disk, 4, "jump_hash")], [[], []]);
  assertEquals(await refusedAt(disk, 2), [NAMES[0]]);
});

Deno.test("the shard directories of an earlier release show its count", async () => {
  const disk = new SimulatedDisk();
  await write(disk, 2, 1, true);
  assertEquals([await refusedAt(disk, 3), await refusedAt(disk, 1)], [NAMES, NAMES]);
  assertEquals(await refusedAt(disk, 2), []);
  assertEquals(await refusedAt(disk, 2, "jump_hash"), [NAMES[0]]);
});

Deno.test("a marker is not trusted over records that an earlier release added", async () => {
  const disk = new SimulatedDisk();
  await write(disk, 1, 0);
  await write(disk, 3, 2, true);
  assertEquals([await refusedAt(disk, 1), await refusedAt(disk, 3)], [NAMES, []]);
});

Deno.test("existing logs are served if the marker cannot be written", async () => {
  const disk = new SimulatedDisk();
  await write(disk, 2, 1, true);
  const open = disk.open.bind(disk);
  disk.open = (path, ...rest) => {
    if (path.includes("/layout.")) throw new StorageError("full", "no space");
    return open(path, ...rest);
  };
  assertEquals(await refusedAt(disk, 2), []);
});

Deno.test("a restored shard keeps the marker", async () => {
  const disk = new SimulatedDisk();
  await withCatalog(disk, async (catalog, store) => {
    await catalog.apply(list(2));
    const shard = { kind: "stream", ...SCOPE, name: "log", shard: 0 } as const;
    assertEquals(await catalog.backups!.install(shard, new Map()), true);
    assertEquals(store.layoutOf(["streams"], shard).recorded(), { shards: 2, routing: "modulo" });
  });
});

Deno.test("a power loss during the first start never causes a refusal", async () => {
  const disk = new SimulatedDisk();
  const crashed: SimulatedDisk[] = [];
  disk.beforeOperation = () => {
    for (const names of ["lost", "kept"] as const) {
      crashed.push(disk.afterCrash({ names, data: "lost" }));
    }
  };
  await refusedAt(disk, 2);
  for (const each of crashed) assertEquals(await refusedAt(each, 3), []);
});
