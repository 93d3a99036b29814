// `deno task bench new-disk [QUEUES]`: one of three machines returns with an empty disk, under many
// small queues and on default settings. Prints how long it takes until every replica is rebuilt,
// and how many calls of a client that keeps adding jobs have failed. Only a lost job fails the run.

import { assert } from "@std/assert";
import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { Machines } from "../support/clusters/machines.ts";
import { poll, sleep } from "../support/poll.ts";
import { print } from "../support/print.ts";

const [count = 1000] = Deno.args.map(Number);
const JOBS = 5;
const CREATED_AT_ONCE = 20;
const ADD_PAUSE_MS = 20;
const WAIT = { everyMs: 1000, deadlineMs: 3_600_000 };

await using machines = await Machines.create({});
await machines.launch([1, 2, 3]);
using admin = new AdminClient(machines.admin);
await using client = await connect(machines.admin);

/** Whether every shard has all of its replicas, and they are in sync. */
async function isWhole(): Promise<boolean> {
  const { items } = await admin.placement.replication();
  return items.every((shard) => !shard.underReplicated && !shard.halted && !shard.restoring);
}

const queues = Array.from({ length: count }, (_, at) => client.queue(`queue-${at}`));
const acknowledged = new Map(queues.map((queue) => [queue, JOBS]));
for (let at = 0; at < count; at += CREATED_AT_ONCE) {
  await Promise.all(
    queues.slice(at, at + CREATED_AT_ONCE).map(async (queue) => {
      await admin.streams.create({ name: queue.name });
      await poll(() => queue.counts(), { deadlineMs: WAIT.deadlineMs, what: queue.name });
      await queue.addMany(Array(JOBS).fill({ data: "job" }), { timeoutMs: 120_000 });
    }),
  );
}
await poll(isWhole, { ...WAIT, what: "the replicas of the new queues" });

const calls = { total: 0, failed: 0, slowestMs: 0 };
let isOver = false;
async function addJobs(): Promise<void> {
  for (; !isOver; await sleep(ADD_PAUSE_MS)) {
    const queue = queues[calls.total++ % count]!;
    const startMs = performance.now();
    await queue.add("job").then(
      () => acknowledged.set(queue, acknowledged.get(queue)! + 1),
      (error) => print(`call ${calls.total} failed (${++calls.failed} so far): ${error}`),
    );
    calls.slowestMs = Math.max(calls.slowestMs, performance.now() - startMs);
  }
}

const storeId = async () => (await admin.nodes.get("node-3")).node.status.storeId;
const oldStoreId = await storeId();
const adding = addJobs();
await machines.kill(3);
await machines.boot([3]);
const bootMs = performance.now();
const seconds = () => ((performance.now() - bootMs) / 1000).toFixed(0);
await poll(async () => await storeId() !== oldStoreId, { ...WAIT, what: "the new disk" });
print(`${count} queues; the broker with the new disk registered ${seconds()} s after its start`);
await poll(isWhole, { ...WAIT, what: "the rebuilt replicas" });
print(`every replica was rebuilt ${seconds()} s after its start`);
isOver = true;
await adding;
print(
  `${calls.failed} of ${calls.total} calls failed since the machine was killed; ` +
    `the slowest took ${(calls.slowestMs / 1000).toFixed(1)} s`,
);
for (const [queue, jobs] of acknowledged) {
  assert((await queue.counts()).waiting >= jobs, `${queue.name} has lost jobs`);
}
