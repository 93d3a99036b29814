// The BullMQ load: one worker with the given concurrency, and batches added through `addBulk`. A
// job counts as acknowledged at the worker's `completed` event, which fires after Redis has marked
// it done.

import { Queue, Worker } from "bullmq";
import type { Target } from "../cell.ts";
import type { Samples } from "../statistics.ts";
import { bulks, type Job, type Tally } from "./job.ts";
import { Arrivals, type QueueLoad } from "./queue_load.ts";

const NAME = "jobs";
/** Removes finished jobs, as Felix does; retaining them would cost Redis memory and time. */
const DROP = { removeOnComplete: { count: 0 } };

export async function connectBullmq({ hostname, port }: Target): Promise<QueueLoad> {
  const connection = { host: hostname, port, maxRetriesPerRequest: null };
  const queue = new Queue<Job>(NAME, { connection });
  await queue.waitUntilReady();

  async function work(
    concurrency: number,
    use: (worker: Worker<Job>) => Promise<void>,
    take: (job: Job) => void | Promise<void> = () => {},
  ): Promise<void> {
    const worker = new Worker<Job>(NAME, (job) => Promise.resolve(take(job.data)), {
      connection,
      concurrency,
      autorun: false,
      ...DROP,
    });
    await worker.waitUntilReady();
    await use(worker);
    await worker.close();
  }

  return {
    async fill(first, count, dueMs) {
      for (const bulk of bulks(first, count)) {
        const timestamp = Date.now();
        await queue.addBulk(bulk.map((data) => ({
          name: "job",
          data,
          ...dueMs && { opts: { timestamp, delay: dueMs(data.number) - timestamp } },
        })));
      }
    },
    drain: (consumers: number, tally: Tally, see) =>
      work(consumers, async (worker) => {
        worker.on("completed", (job) => tally.acknowledged(job.data.number));
        tally.begin();
        void worker.run();
        await tally.done;
      }, see),
    async latency(count) {
      const arrivals = new Arrivals();
      let samples: Samples | null = null;
      await work(1, async (worker) => {
        void worker.run();
        samples = await arrivals.time(count, (job) => queue.add("job", job));
      }, (job) => arrivals.arrived(job.number));
      return samples!;
    },
    async left() {
      const counts = await queue.getJobCounts("wait", "active", "delayed", "failed");
      return Object.values(counts).reduce((sum, count) => sum + count, 0);
    },
    close: () => queue.close(),
  };
}
