// Listing and cancelling the jobs of one key on a real broker (spec/jobs.md §4).

import type { JobListOptions, JobState, QueueHandle } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";

const LATER = { delayMs: 3_600_000 };
const NONE = { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 };

const dataOf = (queue: QueueHandle, state: JobState, options: JobListOptions) =>
  Array.fromAsync(queue.jobs(state, options), ({ data }) => data);

testsOnOneBroker("jobs by key", { durable: true }, {
  "a key's jobs are found and cancelled among many pages": onQueue(async (queue) => {
    const keyOf = (at: number): string => at % 1500 === 1 ? "7" : `7${at % 3}`;
    const waiting = Array.from({ length: 4600 }, (_, data) => ({ data, key: keyOf(data) }));
    await queue.addMany([...waiting, { data: "no key" }]);
    await queue.addMany(waiting.slice(0, 1600).map((job) => ({ ...job, ...LATER })));
    assertEquals(await dataOf(queue, "waiting", { key: 7 }), [1, 1501, 3001, 4501]);
    assertEquals(await dataOf(queue, "delayed", { key: "7", newestFirst: true }), [1501, 1]);
    assertEquals((await dataOf(queue, "delayed", { key: "70" })).length, 534);
    assertEquals(await queue.cancelAll({ key: 7 }), 6);
    assertEquals(await queue.cancelAll({ key: 7 }), 0);
    assertEquals(await dataOf(queue, "cancelled", { key: 7 }), [1, 1501, 3001, 4501]);
    assertEquals(await queue.cancelAll({ key: "70" }), 1534 + 534);
    assertEquals(await queue.counts(), { ...NONE, delayed: 1064, waiting: 3063 });
  }),

  "cancelAll ends what cancel ends, with children": onQueue(async (queue) => {
    const names = ["parks", "dies", "defers", "restarts", "runs"];
    await queue.addMany(names.map((data) => ({ data, key: "ada", attempts: 1 })));
    await using _ = queue.work(async (job) => {
      if (job.data === "parks") await job.children("parts", queue, ["defers", "defers"]);
      if (job.data === "dies") throw new Error("no");
      if (job.data === "defers") await job.retryAfter(LATER.delayMs);
      if (job.data === "restarts") await job.restart("again", LATER);
      await new Promise((end) => job.signal.addEventListener("abort", end));
    }, { concurrency: 5, onError() {} });
    await poll(async () => {
      const { delayed, active, retrying, dead, parked } = await queue.counts();
      return [delayed, active, retrying, dead, parked].join() === "1,1,3,1,1";
    });
    assertEquals(await queue.cancelAll({ key: "ada" }), 4);
    assertEquals(await queue.counts(), { ...NONE, active: 1 });
    assertEquals(await queue.cancelAll({ key: "ada", force: true }), 1);
    assertEquals(await queue.counts(), NONE);
  }),

  "a missing or empty key selects nothing": onQueue(async (queue) => {
    await queue.add(1);
    for (const options of [undefined, {}, { key: undefined }, { key: "" }]) {
      await assertRejects(() => queue.cancelAll(options as never), InvalidArgumentError);
    }
    await assertRejects(() => dataOf(queue, "waiting", { key: "" }), InvalidArgumentError);
    assertEquals((await queue.counts()).waiting, 1);
  }),
});
