// How many requests the jobs of a busy worker take, if their handlers report (spec/jobs.md §8).

import type { QueueHandle } from "@felix/client";
import type { QueueLink } from "@felix/client/internal";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";

const JOBS = 200;

/** Works off jobs that each report once, and counts the worker's saves and acks. */
async function requestsOf(queue: QueueHandle): Promise<{ saves: number; acks: number }> {
  const link = await (queue as unknown as { link(): Promise<QueueLink> }).link();
  const { sender } = link.jobs.groups;
  const begin = Object.getPrototypeOf(sender).begin;
  const counts = { saves: 0, acks: 0 };
  sender.begin = (request, ...rest) => {
    const message = request.message;
    request.message = (...args) => {
      const made = message.apply(request, args);
      if (made.type === "deno.job_save") counts.saves++;
      if (made.type === "deno.job_ack" || made.type === "group_ack") counts.acks++;
      return made;
    };
    return begin.call(sender, request, ...rest);
  };
  await queue.addMany(Array(JOBS).fill({ data: 0 }));
  await using _ = queue.work((job) => job.progress(1), { concurrency: 20, prefetch: 20 });
  await poll(async () => {
    const { waiting, active } = await queue.counts();
    return waiting + active === 0;
  });
  return counts;
}

// A load that came with a claim is used for only 50 ms, so a slow machine needs several tries.
testsOnOneBroker("the requests of jobs", { durable: true }, {
  "a prefetched job's steps come with its claim": onQueue(async (queue) => {
    await poll(async () => (await requestsOf(queue)).saves <= 1.1 * JOBS);
  }),

  "jobs that make a call and end together share an ack": onQueue(async (queue) => {
    await poll(async () => (await requestsOf(queue)).acks <= JOBS / 4);
  }),
});
