// Shifted schedules, schedules without a backlog, the rates of workers, and drains that spare
// retries (spec/jobs.md §3, §4).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings } from "../support/warnings.ts";

const HOUR_MS = 3_600_000;
const jobs = (length: number) => Array.from({ length }, (_, data) => ({ data }));

testsOnOneBroker("job options", { durable: true }, {
  "offsetMs shifts the ticks of an interval": onQueue(async (queue) => {
    await queue.schedule("shifted", { everyMs: HOUR_MS, offsetMs: 1234 }, 0);
    const { offsetMs, nextAt } = (await queue.schedules())[0]!;
    assertEquals([offsetMs, Number(nextAt) % HOUR_MS], [1234, 1234]);
    for (const rule of [{ everyMs: 1000 }, { cron: "* * * * *" }]) {
      await assertRejects(
        () => queue.schedule("no", { ...rule, offsetMs: 1000 }, 0),
        Error,
        "offset",
      );
    }
  }),

  "skipIfWaiting skips ticks only for a job that has not started": onQueue(async (queue) => {
    await queue.schedule("poll", { everyMs: 100, skipIfWaiting: true }, 0);
    const next = () => poll(async () => (await queue.claim())[0]);
    await (await next()).fail("down", { delayMs: HOUR_MS });
    await next();
    await poll(async () => (await queue.counts()).waiting > 0);
    await sleep(500);
    const counts = { delayed: 0, waiting: 1, active: 1, retrying: 1, dead: 0 };
    assertEquals(await queue.counts(), counts);
    await queue.unschedule("poll");
    assertEquals(await queue.counts(), { ...counts, waiting: 0 });
  }),

  "workers share their rate, which holds no other worker back": onQueue(async (queue) => {
    await queue.addMany(jobs(6));
    const [runs, rate] = [{ limited: 0, free: 0 }, { max: 3, perMs: HOUR_MS }];
    await using _one = queue.work(() => runs.limited++, { rate, concurrency: 1 });
    await using _other = queue.work(() => runs.limited++, { rate });
    await poll(() => runs.limited >= 3);
    await using _free = queue.work(() => runs.free++);
    await poll(() => runs.free === 3);
    await (await queue.add(0)).result();
    assertEquals([runs, (await queue.settings()).rate], [{ limited: 3, free: 4 }, null]);
  }),

  "a worker continues when its rate allows it": onQueue(async (queue) => {
    await queue.addMany(jobs(3));
    const [startMs, times] = [Date.now(), [] as number[]];
    await using _ = queue.work(() => times.push(Date.now()), { rate: { max: 1, perMs: 300 } });
    await poll(() => times.length === 3, { deadlineMs: 4000 });
    assert(times[2]! - startMs >= 600);
  }),

  "the queue's rate takes the place of a worker's": onQueue(async (queue) => {
    using _warnings = captureWarnings(/rate limit .* is ignored/);
    await queue.configure({ rate: { max: 3, perMs: HOUR_MS } });
    await queue.addMany(jobs(5));
    await using _ = queue.work(() => {}, { rate: { max: 1, perMs: HOUR_MS } });
    await poll(async () => (await queue.counts()).waiting === 2);
  }),

  "a drain can spare the jobs that wait for a retry": onQueue(async (queue) => {
    await queue.addMany(jobs(3));
    await (await queue.claim())[0]!.fail("down", { delayMs: HOUR_MS });
    assertEquals([await queue.drain({ retrying: false }), await queue.drain()], [2, 1]);
  }),
});

Deno.test("a worker warns if the queue's rate differs from its own", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (line: string) => warnings.push(line) };
  await using client = await connectTo(broker, { logger });
  const queue = client.queue("events");
  await queue.configure({ rate: { max: 9, perMs: HOUR_MS } });
  for (const [max, count] of [[9, 0], [100, 1]] as const) {
    await using _ = queue.work(() => {}, { rate: { max, perMs: HOUR_MS } });
    await (await queue.add(0)).result();
    assertEquals(warnings.filter((line) => line.includes("rate: null")).length, count);
  }
});
