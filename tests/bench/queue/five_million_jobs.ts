// Runs five million jobs through one queue with a short retention; one in a thousand fails
// permanently. Reports the broker's disk use, memory and restart time after each million. Run with
// `deno task bench five-million-jobs`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { connectTo } from "../../support/dev_client.ts";
import { poll, sleep } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";
import { bytesIn, mebibytes } from "./disk_use.ts";
import { bulks, type Job, JobsLost } from "./job.ts";

const [ROUNDS, ROUND_JOBS, DEAD_EVERY] = [5, 1_000_000, 1000];
const RETENTION_MS = 5000;
/** The producer waits while the worker is this far behind. */
const MAX_BACKLOG = 50_000;

const env = { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "2" };
await using broker = await DevBroker.start({ durable: true, env });

async function passJobs(first: number): Promise<void> {
  await using client = await connectTo(broker, { transport: "tcp" });
  const queue = client.queue<Job>("events");
  await queue.configure({ retentionMs: RETENTION_MS, attempts: 1 });
  let handled = 0;
  await using _worker = queue.work(({ data: { number } }) => {
    handled++;
    if (number % DEAD_EVERY === 0) throw new Error(`job ${number} failed`);
    return number;
  });
  for (const bulk of bulks(first, ROUND_JOBS)) {
    await queue.addMany(bulk.map((data) => ({ data })));
    while (bulk[0]!.number - first - handled > MAX_BACKLOG) await sleep(10);
  }
  await poll(() => handled >= ROUND_JOBS);
}

for (let round = 1; round <= ROUNDS; round++) {
  await passJobs((round - 1) * ROUND_JOBS);
  const busyBytes = await broker.residentBytes();
  await sleep(3 * RETENTION_MS);
  await broker.kill();
  const diskBytes = bytesIn(broker.state);
  const startMs = performance.now();
  await broker.restart();
  await using client = await connectTo(broker, { transport: "tcp" });
  const queue = client.queue<Job>("events");
  await queue.counts();
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const dead = await Array.fromAsync(queue.jobs("dead"));
  const whole = dead.filter(({ data, errors }) => errors?.[0]?.message.includes(`${data?.number}`));
  if (whole.length !== round * ROUND_JOBS / DEAD_EVERY) {
    throw new JobsLost(`${whole.length} of ${dead.length} dead jobs have their data and error`);
  }
  console.log(
    `${round} million jobs, ${dead.length} dead: ${mebibytes(diskBytes)} on disk, ` +
      `${mebibytes(busyBytes)} resident under load, restart in ${seconds} s`,
  );
}
