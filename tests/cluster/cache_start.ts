// Measures the time from starting a broker process to its first answer from a large cache:
// `deno task bench cache-start [KEYS]`, with and without the index snapshot.

import { CacheLog, LogStore, RealDisk, Throttle, ValueMemory } from "@felix/storage";
import { connectTo } from "../support/dev_client.ts";
import { print } from "../support/print.ts";
import { DevBroker } from "../support/servers.ts";

const KEYS = Number(Deno.args[0] ?? 1_000_000);
const BATCH = 1000;

async function fill(root: string): Promise<void> {
  const nowMicros = () => Date.now() * 1000;
  const store = await LogStore.open({ disk: new RealDisk(), root, nowMicros, owner: "fill" });
  const shard = { tenant: "t1", namespace: "default", name: "sessions", shard: 0 };
  const cache = await CacheLog.open(await store.openLog("caches", shard), {
    values: new ValueMemory(0),
    pace: new Throttle(0, () => 0, () => Promise.resolve()),
    nowMs: Date.now,
    onCompactionFailed: (label, error) => print(`${label}: ${error}`),
  });
  const value = new Uint8Array(100);
  for (let first = 0; first < KEYS; first += BATCH) {
    const put = (_: unknown, at: number) => cache.put(`session:${first + at}`, value, null, 0);
    await Promise.all(Array.from({ length: BATCH }, put));
  }
  await cache.compacted();
  await cache.close();
  await store.close();
}

/** Times five broker starts. `prepare` runs before each, while the broker is stopped. */
async function measure(broker: DevBroker, name: string, prepare = () => {}): Promise<void> {
  const timesMs = [];
  while (timesMs.length < 5) {
    await broker.stop();
    prepare();
    const startMs = performance.now();
    await broker.restart();
    await using client = await connectTo(broker);
    const value = await client.cache("sessions").get(`session:${KEYS - 1}`);
    timesMs.push(Math.round(performance.now() - startMs));
    if (value === null && name !== "empty") throw new RangeError("the key is missing");
  }
  print(`${name}: ${timesMs.sort((one, other) => one - other).join(", ")} ms`);
}

await using broker = await DevBroker.start({ durable: true });
await measure(broker, "empty");
await broker.stop();
await fill(`${broker.state}/data`);
await measure(broker, `${KEYS} keys`);
await measure(broker, `${KEYS} keys, no snapshot`, () => {
  const disk = new RealDisk();
  for (const name of disk.list(`${broker.state}/data/caches`)!) {
    const path = `${broker.state}/data/caches/${name}/keys.snapshot`;
    if (disk.fileSize(path) !== null) disk.unlink(path);
  }
});
