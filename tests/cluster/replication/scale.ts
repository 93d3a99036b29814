// `deno task bench scale [--shards N]` measures three brokers with many
// replicated shards and default settings: idle cost, cost per record, and failover time after a
// kill. `--keys N` measures one cache with many keys instead.

import { parseArgs } from "node:util";
import { print } from "../../support/print.ts";
import { poll, sleep } from "../../support/poll.ts";
import { DEFAULT_TIMING } from "./timing.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

/** Number of shards per stream. */
const WIDTH = 250;
const RECORDS = 64_000;
/** Interval between metrics scrapes. Each visits every shard, so more would distort the results. */
const POLL_MS = 1000;
const IDLE_MS = 10_000;

/** Seconds of processor time that a process has taken. */
function cpuSeconds(pid: number): number {
  const fields = Deno.readTextFileSync(`/proc/${pid}/stat`).split(") ")[1]!.split(" ");
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

function residentMiB(pid: number): number {
  const [, pages] = Deno.readTextFileSync(`/proc/${pid}/statm`).split(" ");
  return Math.round(Number(pages) * 4 / 1024);
}

/** Measures the brokers' resource use while idle. */
async function idle(cluster: ReplicatedCluster): Promise<string> {
  const before = cluster.brokers.map(({ pid }) => cpuSeconds(pid));
  await sleep(IDLE_MS);
  return cluster.brokers.map(({ pid }, at) => {
    const share = (cpuSeconds(pid) - before[at]!) / IDLE_MS * 1000 * 100;
    return `${share.toFixed(1)} % of a core, ${residentMiB(pid)} MiB`;
  }).join("; ");
}

/** Measures the brokers' total cost per acknowledged 256-byte record, with 64 in flight. */
async function costOfRecord(cluster: ReplicatedCluster, stream: string): Promise<string> {
  await using client = await cluster.connect();
  const payload = new Uint8Array(256);
  const publish = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at++) await client.stream(stream).publish(payload, { key: "k" });
  };
  await publish(100);
  const cpu = () => cluster.brokers.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0);
  const before = cpu();
  await Promise.all(Array.from({ length: 64 }, () => publish(Math.ceil(RECORDS / 64))));
  return `${Math.round((cpu() - before) / RECORDS * 1_000_000)} us of processor time`;
}

async function manyShards(cluster: ReplicatedCluster, shards: number): Promise<void> {
  await cluster.createStream("one");
  print(`1 shard: idle ${await idle(cluster)}`);
  print(`1 shard: a record ${await costOfRecord(cluster, "one")}`);
  let startMs = performance.now();
  const seconds = () => `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
  const names = Array.from({ length: Math.ceil(shards / WIDTH) }, (_, at) => `wide-${at}`);
  for (const name of names) await cluster.requestStream(name, WIDTH);
  const led = async (): Promise<number> => {
    let sum = 0;
    for (const broker of cluster.brokers) {
      if (broker.isRunning) sum += await broker.metric("felix_broker_shard_phase", "active");
    }
    return sum;
  };
  const total = names.length * WIDTH + 1;
  await poll(async () => await led() >= total, {
    deadlineMs: 900_000,
    everyMs: POLL_MS,
    what: "leaders of all shards",
  });
  print(`${total} shards: served after ${seconds()}`);
  print(`${total} shards: idle ${await idle(cluster)}`);
  print(`${total} shards: a record ${await costOfRecord(cluster, "one")}`);
  const victim = cluster.brokers[0]!;
  const lost = await victim.metric("felix_broker_shard_phase", "active");
  await victim.kill();
  startMs = performance.now();
  const others = cluster.brokers.filter(({ isRunning }) => isRunning).map(({ pid }) => pid);
  const before = others.map(cpuSeconds);
  await poll(async () => await led() >= total, {
    deadlineMs: 900_000,
    everyMs: POLL_MS,
    what: "other leaders",
  });
  const took = others.map((pid, at) => `${(cpuSeconds(pid) - before[at]!).toFixed(1)} s`);
  print(
    `${lost} shards of a killed broker: served again after ${seconds()}, which took the others ` +
      `${took.join(" and ")} of processor time`,
  );
}

async function manyKeys(cluster: ReplicatedCluster, keys: number): Promise<void> {
  await cluster.createCache("many");
  await using client = await cluster.connect();
  const cache = client.cache("many");
  const value = new Uint8Array(64);
  let next = 0;
  await Promise.all(Array.from({ length: 512 }, async () => {
    while (next < keys) await cache.put(`key-${next++}`, value);
  }));
  print(`${keys} keys: idle ${await idle(cluster)}`);
  await (await cluster.leaderOf("many")).kill();
  const startMs = performance.now();
  const read = () => cache.get(`key-${keys - 1}`).catch(() => null);
  await poll(read, { deadlineMs: 900_000, what: "the last key" });
  print(`their leader killed: read again after ${Math.round(performance.now() - startMs)} ms`);
}

const { values } = parseArgs({
  options: { shards: { type: "string", default: "10000" }, keys: { type: "string" } },
});
await using cluster = await ReplicatedCluster.start({ settings: DEFAULT_TIMING });
if (values.keys === undefined) await manyShards(cluster, Number(values.shards));
else await manyKeys(cluster, Number(values.keys));
