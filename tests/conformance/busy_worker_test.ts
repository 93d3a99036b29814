// What the jobs of a busy worker share, and what they must not (spec/jobs.md §8).

import type { QueueHandle } from "@felix/client";
import type { QueueLink } from "@felix/client/internal";
import { assertEquals } from "@std/assert";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";

const JOBS = 200;

/** Works off jobs that each report once, and counts the worker's requests with acks. */
async function acksOf(queue: QueueHandle): Promise<number> {
  const link = await (queue as unknown as { link(): Promise<QueueLink> }).link();
  const { sender } = link.jobs.groups;
  const begin = Object.getPrototypeOf(sender).begin;
  let acks = 0;
  sender.begin = (request, ...rest) => {
    const message = request.message;
    request.message = (...args) => {
      const made = message.apply(request, args);
      if (made.type === "deno.job_ack" || made.type === "group_ack") acks++;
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
  return acks;
}

testsOnOneBroker("a busy worker", { durable: true }, {
  "jobs that make a call and end together share an ack": onQueue(async (queue) => {
    await poll(async () => await acksOf(queue) <= JOBS / 4);
  }),

  "a value that is sent to a prefetched job is there when it starts": onQueue(async (queue) => {
    let blocker = Promise.withResolvers<() => void>();
    await using _ = queue.work((job) => {
      if (job.data === "block") return new Promise<void>(blocker.resolve);
      return Promise.race([job.waitFor("v"), job.step("pay", () => "paid")]);
    }, { concurrency: 1, prefetch: 4 });
    // From now on, the worker asks for steps with its claims.
    assertEquals(await (await queue.add("first")).result(), "paid");
    for (let round = 0; round < 5; round++) {
      blocker = Promise.withResolvers();
      const [, job] = await queue.addMany([{ data: "block" }, { data: "race" }]);
      const unblock = await blocker.promise;
      await job!.send("v", "stop");
      unblock();
      assertEquals(await job!.result(), "stop");
    }
  }),
});
