// `deno task bench erasure`: what an erasure deadline of one minute costs, beside a broker without
// it that runs at the same time. It measures CPU time and the bytes appended to the logs, first of
// idle shards after a restart, then of a cache whose keys are overwritten at a steady rate.

import { connectTo } from "../support/dev_client.ts";
import { sleep } from "../support/poll.ts";
import { print } from "../support/print.ts";
import { DevBroker } from "../support/servers.ts";
import { cpuMicroseconds } from "./child.ts";

const PERIOD_MS = 120_000;
const SETTINGS = [{}, { FELIX_DURABLE_ERASE_WITHIN_SECONDS: "60" }];
/** Of each kind: a cache shard has two compacted logs, and a queue has its journal. */
const IDLE_SHARDS = 500;
const KEYS = 100_000;
const VALUE = new Uint8Array(1000);
const PUTS_PER_SECOND = 500;

interface Workload {
  readonly name: string;
  readonly catalog: object;
  prepare(broker: DevBroker): Promise<void>;
  run(broker: DevBroker): Promise<void>;
}

const NAMES = Array.from({ length: IDLE_SHARDS }, (_, at) => `idle-${at}`);

const IDLE: Workload = {
  name: `${2 * IDLE_SHARDS} idle shards`,
  catalog: {
    streams: NAMES.map((name) => ({ name, durable: true })),
    caches: NAMES.map((name) => ({ name })),
  },
  async prepare(broker) {
    {
      await using client = await connectTo(broker, { transport: "tcp" });
      for (const name of NAMES) {
        await Promise.all([
          client.cache(name).put("key", VALUE),
          client.counters(name).add("key", 1),
          client.queue(name).add("job", { delayMs: 86_400_000 }),
        ]);
      }
    }
    // Setting up a journal replaces some of its entries.
    await sleep(60_000);
    await broker.stop();
    await broker.restart();
    await sleep(10_000);
  },
  run: () => sleep(PERIOD_MS),
};

const BUSY: Workload = {
  name: `${PUTS_PER_SECOND} puts a second into ${KEYS * VALUE.length / 1e6} MB`,
  catalog: { caches: [{ name: "busy" }] },
  async prepare(broker) {
    await using client = await connectTo(broker, { transport: "tcp" });
    const cache = client.cache("busy");
    for (let first = 0; first < KEYS; first += 1000) {
      await Promise.all(Array.from({ length: 1000 }, (_, at) => cache.put(`${first + at}`, VALUE)));
    }
  },
  async run(broker) {
    await using client = await connectTo(broker, { transport: "tcp" });
    const put = () => client.cache("busy").put(`${Math.floor(Math.random() * KEYS)}`, VALUE);
    const startMs = performance.now();
    for (let dueMs = 100; dueMs <= PERIOD_MS; dueMs += 100) {
      await Promise.all(Array.from({ length: PUTS_PER_SECOND / 10 }, put));
      await sleep(Math.max(0, startMs + dueMs - performance.now()));
    }
  },
};

async function measure(workload: Workload, env: Record<string, string>): Promise<string> {
  const namespaces = [{ name: "default", ...workload.catalog }];
  const catalog = { tenants: [{ id: "t1", namespaces }] };
  await using broker = await DevBroker.start({ durable: true, catalog, env, deadlineMs: 300_000 });
  await workload.prepare(broker);
  const appended = () => broker.metric("felix_storage_append_bytes_total");
  const bytesBefore = await appended();
  const microsBefore = cpuMicroseconds(broker.pid);
  await workload.run(broker);
  const percent = (cpuMicroseconds(broker.pid) - microsBefore) / PERIOD_MS / 10;
  const megabytes = (await appended() - bytesBefore) / 1e6;
  return `${percent.toFixed(1)} % of a core, ${megabytes.toFixed(3)} MB`;
}

for (const workload of [IDLE, BUSY]) {
  const [without, erasing] = await Promise.all(SETTINGS.map((env) => measure(workload, env)));
  print(`${workload.name}, ${PERIOD_MS / 1000} s: ${erasing}; without a deadline ${without}`);
}
