// `deno task bench idle-queues [QUEUES]`: the CPU time that a broker takes for empty queues with a
// worker each, and that Redis takes under BullMQ during the same time.

import { Worker } from "bullmq";
import { Redis } from "ioredis";
import { connectTo } from "../../support/dev_client.ts";
import { sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { cpuMicroseconds } from "../child.ts";
import { nothing } from "../everyday/rows.ts";
import { startRedis } from "../load/peer_servers.ts";

const [QUEUES = 1000] = Deno.args.map(Number);
const PERIOD_MS = 60_000;

await using resources = new AsyncDisposableStack();
const { path } = resources.use(await temporaryFolder("felix-bench-"));
const redis = resources.use(await startRedis({ directory: path, fsync: "always" }));
if (redis === null) throw new Error("this benchmark needs redis-server");
const connection = resources.adopt(
  new Redis({ host: "127.0.0.1", port: redis.port, maxRetriesPerRequest: null }),
  (connection) => connection.disconnect(),
).setMaxListeners(0);
const redisPid = Number(/process_id:(\d+)/.exec(await connection.info("server"))![1]);
const streams = Array.from({ length: QUEUES }, (_, at) => ({ name: `idle-${at}`, durable: true }));
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
const broker = resources.use(await DevBroker.start({ durable: true, catalog }));
const client = resources.use(await connectTo(broker, { transport: "tcp" }));
const stops: (() => Promise<unknown>)[] = [];
resources.defer(async () => void await Promise.all(stops.map((stop) => stop())));
for (const { name } of streams) {
  const ours = client.queue(name).work(nothing);
  const theirs = new Worker(name, nothing, { connection });
  stops.push(() => ours.stop(), () => theirs.close());
  await theirs.waitUntilReady();
}

// The first period lets the workers settle.
await sleep(PERIOD_MS);
const pids = [broker.pid, redisPid];
const before = pids.map(cpuMicroseconds);
await sleep(PERIOD_MS);
const [ours, theirs] = pids.map((pid, at) => (cpuMicroseconds(pid) - before[at]!) / PERIOD_MS / 10);
print(`${QUEUES} idle queues, % of a core: Felix ${ours!.toFixed(1)}, Redis ${theirs!.toFixed(1)}`);
print(`Felix / Redis: ${(ours! / theirs!).toFixed(1)}`);
