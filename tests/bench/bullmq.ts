// `deno task bench bullmq [ROW...] [--smoke]`: the same BullMQ code on one Felix broker, with the
// settings of a new installation and TLS, and on Redis with an fsync for every write and no TLS.

import { bullmqBackend } from "@felix/client/bullmq";
import { type BackendFactory, FlowProducer, Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { connectTo } from "../support/dev_client.ts";
import { print } from "../support/print.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { DATA, nothing, rateOf } from "./everyday/rows.ts";
import { startRedis } from "./load/peer_servers.ts";
import { readCommandLine } from "./runner.ts";
import { median } from "./statistics.ts";

interface Row {
  readonly name: string;
  /** `add`: callers await one add at a time. `work`: workers drain a backlog, or a `flow`. */
  readonly kind: "add" | "work" | "flow";
  /** Callers, or the concurrency of all workers together. */
  readonly width: number;
  readonly queues: number;
}

const ROWS: readonly Row[] = (["add", "work"] as const).flatMap((kind): Row[] =>
  ([[1, 1], [64, 1], [64, 16]] as const).map(([width, queues]) => (
    { name: `${kind}-${width}x${queues}`, kind, width, queues }
  ))
).concat({ name: "flow-64x1", kind: "flow", width: 64, queues: 1 });
const FLOW_CHILDREN = 10_000;
const OPTIONS = { removeOnComplete: true };

const namesOf = ({ name, queues }: Row) =>
  Array.from({ length: queues }, (_, at) => `${name}-${at}`);

/** Jobs a second in one round. Without `backend`, BullMQ uses Redis. */
async function round(row: Row, connection: Redis, ms: number, backend?: BackendFactory) {
  await using resources = new AsyncDisposableStack();
  const queues = namesOf(row).map((name) =>
    resources.adopt(new Queue(name, { connection }, backend as never), (queue) => queue.close())
  );
  await Promise.all(queues.map((queue) => queue.waitUntilReady()));
  if (row.kind === "add") {
    const call = (caller: number) => queues[caller % row.queues]!.add("job", DATA, OPTIONS);
    return await rateOf({ call, [Symbol.asyncDispose]: nothing }, row.width, ms);
  }
  const children = smoke ? 100 : FLOW_CHILDREN;
  const length = row.kind === "flow"
    ? children + 1
    : Math.ceil(ms * (row.width === 1 ? 0.6 : 5) / row.queues);
  if (row.kind === "flow") {
    const producer = resources.adopt(
      new FlowProducer({ connection }, backend as never),
      (producer) => producer.close(),
    );
    const job = { name: "job", queueName: queues[0]!.name, opts: OPTIONS };
    await producer.add({ ...job, children: Array(children).fill(job) });
  } else {
    const jobs = Array.from({ length }, () => ({ name: "job", data: DATA, opts: OPTIONS }));
    for (const queue of queues) await queue.addBulk(jobs);
  }
  const options = { connection, concurrency: row.width / row.queues, autorun: false };
  const workers = namesOf(row).map((name) =>
    resources.adopt(
      new Worker(name, nothing, options, backend as never),
      (worker) => worker.close(),
    )
  );
  await Promise.all(workers.map((worker) => worker.waitUntilReady()));
  const startMs = performance.now();
  await Promise.all(workers.map((worker) =>
    new Promise((resolve, reject) => {
      let left = length;
      worker.on("completed", () => --left === 0 && resolve(null)).on("error", reject);
      worker.run().catch(reject);
    })
  ));
  return 1000 * length * row.queues / (performance.now() - startMs);
}

const { rows, trials, smoke } = readCommandLine(Deno.args, {
  usage: "deno task bench bullmq [ROW...] [--rounds N] [--smoke]",
  rows: () => ROWS,
  trials: ["rounds", 5],
  transport: "tcp",
});
await using resources = new AsyncDisposableStack();
const { path } = resources.use(await temporaryFolder("felix-bench-"));
const redis = resources.use(await startRedis({ directory: path, fsync: "always" }));
if (redis === null) throw new Error("this benchmark needs redis-server");
const connection = resources.adopt(
  new Redis({ host: "127.0.0.1", port: redis.port, maxRetriesPerRequest: null }),
  (connection) => connection.disconnect(),
);
await connection.config("SET", "auto-aof-rewrite-percentage", "0");
const streams = rows.flatMap(namesOf).map((name) => ({ name, durable: true }));
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
const broker = resources.use(await DevBroker.start({ durable: true, catalog }));
const felix = bullmqBackend(resources.use(await connectTo(broker, { transport: "tcp" })), {
  timeoutMs: 60_000,
});
print("A row is KIND-CALLERSxQUEUES, or for workers their concurrency. Jobs a second:");
for (const row of rows) {
  const rates: (readonly [felix: number, redis: number])[] = [];
  const ms = smoke ? 100 : 1000;
  // The first two rounds warm up.
  for (let at = smoke ? 0 : -2; at < trials; at++) {
    const both = [
      await round(row, connection, ms, felix),
      await round(row, connection, ms),
    ] as const;
    if (at >= 0) rates.push(both);
  }
  const [ours, theirs] = [0, 1].map((side) =>
    Math.round(median(rates.map((both) => both[side]!))!)
  );
  const ratio = median(rates.map(([ours, theirs]) => ours / theirs))!.toFixed(2);
  print(
    `${row.name.padEnd(12)} Felix ${`${ours}`.padEnd(8)} Redis ${`${theirs}`.padEnd(8)} ${ratio}`,
  );
}
