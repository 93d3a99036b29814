// Restores of one shard that run at the same time (spec/backup.md §4).

import { assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { freshCatalog } from "./testing/catalog_fixture.ts";

const SCOPE = { tenant: "t1", namespace: "ns" };
const SHARD = { kind: "stream", ...SCOPE, name: "log", shard: 0 } as const;
const STREAM = { ...SCOPE, stream: "log", shards: 1, routing: "modulo", durable: true } as const;

async function storedRecord(store: LogStore): Promise<Uint8Array> {
  const log = await store.openLog("streams", { ...SHARD, name: "source" });
  await log.append([{ payload: Uint8Array.of(1) }]);
  const snapshot = log.snapshot();
  const bytes = (await snapshot.read(1024)).bytes.slice();
  snapshot.release();
  return bytes;
}

Deno.test("of two restores of a served shard, one installs and the other is refused", async () => {
  for (let ticks = 0; ticks < 300; ticks += 3) {
    const disk = new SimulatedDisk();
    const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
    const catalog = freshCatalog(store);
    await catalog.apply({ tenants: ["t1"], streams: [{ ...STREAM, retention: {} }], caches: [] });
    const backups = catalog.backups!;
    const record = await storedRecord(store);
    const receive = async () => {
      const log = await backups.receive(SHARD, "streams", 0);
      await log.write(record);
      await log.complete(1, []);
      return new Map([["streams", log] as const]);
    };
    const [one, other] = [await receive(), await receive()];
    const first = backups.install(SHARD, one);
    for (let tick = 0; tick < ticks; tick++) await null;
    const outcomes = await Promise.all([
      first,
      backups.isEmpty(SHARD),
      backups.install(SHARD, other),
    ]);
    assertEquals(outcomes, [true, false, false], `after ${ticks} ticks`);
    assertEquals([backups.isServed(SHARD), store.find("streams", SHARD)?.tail], [true, 1]);
    await catalog.close();
    await store.close();
  }
});
