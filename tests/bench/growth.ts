// `deno task bench growth [PERCENT]`: three servers whose disks are 85 % full, or PERCENT, grow to
// five while a client writes, on default settings. Each disk is a small tmpfs, so the run needs the
// permission to mount. It fails if a call fails, or a disk ends more than a fifth from the mean.

import { assert, assertEquals } from "@std/assert";
import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { statfsSync } from "node:fs";
import { Machines } from "../support/clusters/machines.ts";
import { succeeds } from "../support/mounts.ts";
import { poll, sleep } from "../support/poll.ts";
import { print } from "../support/print.ts";

const [percent = 85] = Deno.args.map(Number);
const DISK_MIB = 256;
const STREAMS = 20;
const IDS = [1, 2, 3, 4, 5];
const WAIT = { everyMs: 1000, deadlineMs: 180_000 };

await using machines = await Machines.create({});
await using mounts = new AsyncDisposableStack();
const diskOf = (id: number) => `${machines.folder}/disk-${id}`;

async function boot(id: number): Promise<void> {
  await Deno.mkdir(diskOf(id));
  const args = ["-t", "tmpfs", "-o", `size=${DISK_MIB}m`, "tmpfs", diskOf(id)];
  assert(await succeeds("mount", args), "this benchmark needs the permission to mount a tmpfs");
  mounts.defer(async () => {
    await machines.killAll();
    await succeeds("umount", [diskOf(id)]);
  });
  await machines.install(id);
  machines.start(id, `felix server prod/node-${id} --data ${diskOf(id)}`);
}

function usedMib(id: number): number {
  const { blocks, bfree, bsize } = statfsSync(diskOf(id));
  return Math.round((blocks - bfree) * bsize / 2 ** 20);
}

await machines.init([1, 2, 3]);
for (const id of [1, 2, 3]) await boot(id);
await machines.status();
using admin = new AdminClient(machines.admin);
await using client = await connect(machines.admin);
const streams = Array.from(
  { length: STREAMS },
  (_, at) => client.stream(`stream-${at}`, { create: true }),
);
for (let at = 0; usedMib(1) < DISK_MIB * percent / 100; at = (at + 1) % STREAMS) {
  await streams[at]!.publishBatch(Array(20 * (at + 1)).fill(new Uint8Array(1000)));
}
print(`before: ${[1, 2, 3].map(usedMib).join(", ")} MiB of ${DISK_MIB}`);

const calls = { total: 0, failed: 0, slowestMs: 0 };
let isOver = false;
async function write(): Promise<void> {
  for (; !isOver; await sleep(20)) {
    const startMs = performance.now();
    await streams[calls.total++ % STREAMS]!.publish("record")
      .catch((error) => print(`call failed (${++calls.failed} so far): ${error}`));
    calls.slowestMs = Math.max(calls.slowestMs, performance.now() - startMs);
  }
}

async function isBalanced(): Promise<boolean> {
  const used = IDS.map(usedMib);
  const mean = used.reduce((a, b) => a + b) / used.length;
  const { balance } = await admin.placement.replication();
  return balance?.state === "resting" && used.every((mib) => Math.abs(mib - mean) <= mean / 5);
}

const writing = Promise.all([write(), write(), write(), write()]);
const startMs = performance.now();
try {
  await machines.felix("cluster add --hosts 127.0.0.4,127.0.0.5");
  for (const id of [4, 5]) await boot(id);
  await poll(isBalanced, { ...WAIT, what: "disks within a fifth of the mean" });
} finally {
  isOver = true;
  await writing;
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
  print(`after ${seconds} s: ${IDS.map(usedMib).join(", ")} MiB`);
  const slowest = (calls.slowestMs / 1000).toFixed(1);
  print(`${calls.failed} of ${calls.total} calls failed; the slowest took ${slowest} s`);
  print(await machines.felix("cluster status || true"));
}
assertEquals(calls.failed, 0);
