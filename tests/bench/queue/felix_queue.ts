// Felix under load: a job queue on a durable stream, through this repository's client. Each record
// gets its own ack, and the acks of one poll are concurrent. A job counts when its ack is answered,
// which is after the group's cursor is fsynced.

import type { FelixClient, GroupHandle, QueueHandle } from "@felix/client";
import type { Target } from "../cell.ts";
import type { Samples } from "../statistics.ts";
import { connectFelix } from "../load/felix_load.ts";
import { bulks, type Job, type Tally } from "./job.ts";
import { Arrivals, type QueueLoad } from "./queue_load.ts";
import type { QueueUse } from "./task.ts";

const GROUP = "workers";
/** Long-poll timeout, which also bounds how long a consumer runs after the last job. */
const WAIT_MS = 250;

/** Runs the latency measurement `time` while a client worker consumes the jobs. */
async function timeWorker(
  queue: QueueHandle<Job>,
  arrivals: Arrivals,
  time: () => Promise<Samples>,
): Promise<Samples> {
  const worker = queue.work(({ data }) => arrivals.arrived(data.number));
  const samples = await time();
  await worker.stop();
  return samples;
}

/**
 * Returns a consumer loop with three callbacks: it runs until `enough()` is true, and calls `see`
 * with each job before the ack and `take` after the ack.
 */
function consumerOf(group: GroupHandle, maxRecords: number, overlaps = false) {
  const poll = () => group.poll({ maxRecords, waitMs: WAIT_MS });
  return async (enough: () => boolean, see: (job: Job) => void, take: (job: Job) => void) => {
    for (let claims = await poll(); claims.length > 0 || !enough();) {
      const jobs = claims.map((claim) => claim.json<Job>());
      jobs.forEach(see);
      const acked = group.ackAll(claims).then(() => jobs.forEach(take));
      if (!overlaps) await acked;
      [claims] = await Promise.all([poll(), acked]);
    }
  };
}

/**
 * Connects to the broker of `target`. Consumers poll `batch` jobs at a time. If `batch` is 0, the
 * client's built-in worker is used instead, with one handler per consumer.
 */
export async function connectFelixQueue(
  target: Target,
  { batch, overlaps }: QueueUse,
): Promise<QueueLoad> {
  const client: FelixClient = await connectFelix(target);
  const queue = client.queue<Job>(target.stream!, { group: GROUP });
  const group = client.group(target.stream!, GROUP);

  const consume = consumerOf(group, batch, overlaps);

  /**
   * Processes the jobs of `tally` with the client's worker. They count as acknowledged only once
   * the worker has stopped, since only then are its acks confirmed.
   */
  async function work(
    concurrency: number,
    tally: Tally,
    see?: (job: Job) => void | Promise<void>,
  ): Promise<void> {
    const handled: number[] = [];
    const finish = ({ number }: Job): void => {
      handled.push(number);
      tally.handled(number);
    };
    tally.begin();
    const worker = queue.work(({ data }) => {
      const running = see?.(data);
      return running ? running.then(() => finish(data)) : finish(data);
    }, { concurrency, waitMs: WAIT_MS });
    await Promise.race([tally.allHandled, worker.done]);
    await worker.stop();
    for (const number of handled) tally.acknowledged(number);
  }

  return {
    async fill(first, count, dueMs) {
      for (const bulk of bulks(first, count)) {
        await queue.addMany(bulk.map((data) => ({ data, at: dueMs?.(data.number) })));
      }
    },
    async drain(consumers: number, tally: Tally, see) {
      if (batch === 0) return await work(consumers, tally, see);
      const take = ({ number }: Job): void => tally.acknowledged(number);
      const start = () => consume(() => tally.complete, () => {}, take);
      tally.begin();
      await Promise.all(Array.from({ length: consumers }, start));
    },
    async latency(count) {
      const arrivals = new Arrivals();
      const add = (job: Job) => queue.add(job);
      if (batch === 0) return await timeWorker(queue, arrivals, () => arrivals.time(count, add));
      let isOver = false;
      const consumer = consume(() => isOver, ({ number }) => arrivals.arrived(number), () => {});
      const samples = await arrivals.time(count, add);
      isOver = true;
      await consumer;
      return samples;
    },
    async left() {
      return Object.values(await queue.counts()).reduce((sum, count) => sum + count, 0);
    },
    close: () => client.close(),
  };
}
