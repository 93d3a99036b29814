// Times a parent job with 10,000 children against a BullMQ flow, jobs with steps, and the delivery
// of a value, and measures what 100,000 parked jobs cost a broker. Run with
// `deno task bench flows [children] [parked] [jobs with steps]`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import type { HandlerJob } from "@felix/client";
import { FlowProducer, Worker } from "bullmq";
import { connectTo } from "../../support/dev_client.ts";
import { probeMemory } from "../../support/memory_usage.ts";
import { poll, sleep } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { startRedis } from "../load/peer_servers.ts";
import { bulks } from "./job.ts";

const [CHILDREN = 10_000, PARKED = 100_000, STEPPED = 2000] = Deno.args.map(Number);
const TRIALS = 5;
const CONCURRENCY = 64;
const DAY_MS = 86_400_000;
/** Idle time before a measurement, so that the broker finishes cleanup and compaction. */
const REST_MS = 15_000;
const ITEMS = Array.from({ length: CHILDREN }, (_, at) => at);

const sum = (numbers: readonly number[]): number => numbers.reduce((one, other) => one + other, 0);

/**
 * Times `run` repeatedly after one warm-up, and returns the sorted milliseconds. `run` must resolve
 * to the sum of `ITEMS`.
 */
async function timed(run: () => Promise<number>): Promise<number[]> {
  const times: number[] = [];
  for (let trial = 0; trial <= TRIALS; trial++) {
    const startMs = performance.now();
    if (await run() !== sum(ITEMS)) throw new Error("the parent has missed results");
    times.push(Math.round(performance.now() - startMs));
  }
  return times.slice(1).sort((one, other) => one - other);
}

async function felixFlow(): Promise<number[]> {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { transport: "tcp" });
  const queue = client.queue<number | null, number>("events");
  await using _ = queue.work(
    async (job) => job.data ?? sum(await job.children("all", queue, ITEMS)),
    { concurrency: CONCURRENCY },
  );
  return await timed(async () => await (await queue.add(null)).result());
}

async function bullmqFlow(fsync: "always" | "everysec"): Promise<number[] | null> {
  await using folder = await temporaryFolder("felix-bench-");
  await using redis = await startRedis({ directory: folder.path, fsync });
  if (redis === null) return null;
  const connection = { host: "127.0.0.1", port: redis.port, maxRetriesPerRequest: null };
  const flows = new FlowProducer({ connection });
  const worker = new Worker<number | null, number>(
    "jobs",
    async (job) =>
      job.name === "child" ? job.data! : sum(Object.values(await job.getChildrenValues())),
    { connection, concurrency: CONCURRENCY },
  );
  let finish = (_total: number): void => {};
  worker.on("completed", ({ name }, total) => name === "parent" && finish(total));
  const children = ITEMS.map((data) => ({ name: "child", queueName: "jobs", data }));
  const times = await timed(() =>
    new Promise((resolve, reject) => {
      finish = resolve;
      flows.add({ name: "parent", queueName: "jobs", children }).catch(reject);
    })
  );
  await Promise.all([worker.close(), flows.close()]);
  return times;
}

/** Times jobs of five steps with a sleep in the middle, so that three steps are replayed. */
async function steppedJobs(): Promise<void> {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { transport: "tcp" });
  const queue = client.queue("events");
  await using _ = queue.work(async (job) => {
    for (let step = 0; step < 5; step++) {
      if (step === 3) await job.sleep("nap", 50);
      await job.step(`${step}`, () => step);
    }
  }, { concurrency: CONCURRENCY });
  const times = await timed(async () => {
    const jobs = await queue.addMany(Array.from({ length: STEPPED }, (_, data) => ({ data })));
    await Promise.all(jobs.map((job) => job.result()));
    return sum(ITEMS);
  });
  console.log(`felix (fsync), ${STEPPED} jobs of five steps and a sleep: ${times.join(", ")} ms`);
}

/** Compares the time from `send` to the resumed handler with that from `add` to the started one. */
async function sentValues(): Promise<void> {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { transport: "tcp" });
  const queue = client.queue<number>("events");
  const [added, sent] = [new Map<number, number>(), new Map<number, number>()];
  await using _ = queue.work(async (job) => {
    added.getOrInsert(job.data, performance.now() - job.data);
    const sentMs = await job.waitFor<number>("value", { timeoutMs: DAY_MS });
    sent.set(job.data, performance.now() - sentMs!);
  });
  for (let round = 0; round < 300; round++) {
    const job = await queue.add(performance.now());
    await poll(async () => (await job.info())!.state === "parked", { everyMs: 5 });
    await job.send("value", performance.now());
    await job.result();
  }
  const [add, send] = [added, sent].map((all) => [...all.values()].sort((a, b) => a - b)[150]!);
  const [times, ratio] = [[send!, add!].map((ms) => ms.toFixed(2)), (send! / add!).toFixed(1)];
  console.log(`send to resumed handler, add to started handler: ${times.join(", ")} ms (${ratio})`);
}

/** Memory after a garbage collection, and the share of a core that an idle broker uses. */
async function usageOf(broker: DevBroker) {
  const cpuSeconds = async (): Promise<number> => {
    const fields = (await Deno.readTextFile(`/proc/${broker.pid}/stat`)).split(") ")[1]!.split(" ");
    return (Number(fields[11]) + Number(fields[12])) / 100;
  };
  await sleep(REST_MS);
  const { heapUsed, external, rss } = await probeMemory(broker.pid, () => broker.stderr);
  const before = await cpuSeconds();
  await sleep(REST_MS);
  const percent = ((await cpuSeconds() - before) / REST_MS * 100_000).toFixed(1);
  return { live: (heapUsed + external) / 2 ** 20, resident: rss / 2 ** 20, percent };
}

/**
 * Measures the memory and CPU cost of jobs parked in `job.waitFor`, relative to the same broker
 * after it has completed the same number of jobs whose wait timed out.
 */
async function parkedJobs(): Promise<void> {
  await using broker = await DevBroker.start({ durable: true, env: { TEST_MEMORY_PROBE: "1" } });
  const run = async (jobs: number, sleepMs: number, parked: number) => {
    await using client = await connectTo(broker, { transport: "tcp" });
    const queue = client.queue<unknown>("events");
    const handler = (job: HandlerJob) =>
      job.waitFor("value", { timeoutMs: sleepMs * (1 + Math.random()) });
    await using _ = queue.work(handler, { concurrency: CONCURRENCY });
    for (const bulk of bulks(0, jobs)) await queue.addMany(bulk.map((data) => ({ data })));
    await poll(async () => {
      const counts = await queue.counts();
      return counts.waiting + counts.active === 0 && (counts.parked ?? 0) === parked;
    }, { everyMs: 1000, deadlineMs: 600_000 });
    return await usageOf(broker);
  };
  const none = await run(PARKED, 0, 0);
  const report = (when: string, { live, resident, percent }: typeof none): void =>
    console.log(
      `${PARKED} parked jobs, ${when}: ${Math.round(live - none.live)} MiB of heap and buffers, ` +
        `${Math.round(resident - none.resident)} MiB resident (on top of ` +
        `${Math.round(none.resident)}); ${percent} % of a core (without: ${none.percent} %)`,
    );
  report("after parking them", await run(PARKED, DAY_MS, PARKED));
  await broker.restart();
  report("after a restart", await run(0, DAY_MS, PARKED));
}

if (CHILDREN > 0) {
  const ours = await felixFlow();
  console.log(`felix (fsync), ${CHILDREN} children: ${ours.join(", ")} ms`);
  for (const fsync of ["always", "everysec"] as const) {
    const times = await bullmqFlow(fsync);
    const ratio = times && (times[TRIALS >> 1]! / ours[TRIALS >> 1]!).toFixed(1);
    const figures = times && `${times.join(", ")} ms, ${ratio} times as long`;
    console.log(`BullMQ (appendfsync ${fsync}): ${figures ?? "Redis is not installed"}`);
  }
}
if (STEPPED > 0) await steppedJobs().then(sentValues);
if (PARKED > 0) await parkedJobs();
