// Job queues through this repository's client, on a real broker (spec/jobs.md).

import type { Job, QueueHandle } from "@felix/client";
import { FelixError, InvalidArgumentError, JobError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const EMPTY = { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 };
const HOUR_MS = 3_600_000;

const dataIn = (queue: QueueHandle, state: Parameters<QueueHandle["jobs"]>[0]) =>
  Array.fromAsync(queue.jobs(state), ({ data }) => data);

const codeOf = async (call: () => Promise<unknown>) => (await assertRejects(call, FelixError)).code;

testsOnOneBroker("job queues", { durable: true }, {
  "a handler gets data, key and headers, and the caller its result": onQueue(async (mail) => {
    const job = await mail.add({ to: "zoë" }, { id: "a", key: "k", headers: { lang: "en" } });
    await using _worker = mail.work((
      job,
    ) => [job.id, job.data, job.key, job.header("lang"), job.attempts]);
    const expected = ["a", { to: "zoë" }, "k", "en", 1];
    assertEquals(await job.result({ timeoutMs: 30_000 }), expected);
    const { addedAt, startedAt, finishedAt, ...info } = (await mail.job("a").info())!;
    assert(addedAt! <= startedAt! && startedAt! <= finishedAt!);
    assertEquals(info, {
      id: "a",
      ref: "0@0",
      state: "completed",
      data: { to: "zoë" },
      key: "k",
      priority: 0,
      attempts: 1,
      result: expected,
    });
    assertEquals(await mail.counts(), EMPTY);
    assertEquals(await codeOf(() => mail.job("b").result()), "job_unknown");
  }),

  "concurrent adds of one id are accepted once": async (broker, namespace) => {
    await using one = await connectTo(broker, { namespace });
    await using other = await connectTo(broker, { namespace });
    const adds = [one, other, one, other].map((client, n) =>
      client.queue("events").add(n, { id: "x", delayMs: n % 2 })
    );
    assertEquals((await Promise.all(adds)).filter(({ duplicate }) => !duplicate).length, 1);
    await poll(async () => (await one.queue("events").counts()).waiting === 1);
    assertEquals(await one.queue("events").counts(), { ...EMPTY, waiting: 1 });
  },

  "delayed jobs run in the order of their times, and not early": onQueue(async (queue) => {
    const startMs = Date.now();
    await queue.addMany([
      { data: 600, at: new Date(startMs + 600) },
      { data: 300, at: startMs + 300 },
      { data: "next year", delayMs: 365 * 24 * HOUR_MS },
    ]);
    const seen: number[] = [];
    await using _worker = queue.work(({ data }) => {
      seen.push(Date.now() >= startMs + Number(data) ? Number(data) : -1);
    });
    await poll(() => seen.length === 2);
    assertEquals([seen, await dataIn(queue, "delayed")], [[300, 600], ["next year"]]);
  }),

  "adding with `replace` overwrites the delayed job of that id": onQueue(async (queue) => {
    for (const data of [1, 2, 3]) {
      await queue.add(data, { id: "x", delayMs: HOUR_MS, replace: true });
    }
    assertEquals(await dataIn(queue, "delayed"), [3]);
  }),

  "delayed and waiting jobs can be cancelled, active ones cannot": onQueue(
    async (queue, client) => {
      const [active, waiting, delayed] = await queue.addMany([
        { data: 0 },
        { data: 1 },
        { data: 2, id: "later", delayMs: HOUR_MS },
      ]);
      await client.group("events", "workers").poll({ maxRecords: 1 });
      const result = codeOf(() => delayed!.result());
      const cancelled = [active!, waiting!, queue.job("later")].map((job) => job.cancel());
      assertEquals(await Promise.all(cancelled), [false, true, true]);
      assertEquals([await result, await codeOf(() => waiting!.result())], [
        "job_cancelled",
        "job_cancelled",
      ]);
      assertEquals(await queue.counts(), { ...EMPTY, active: 1 });
    },
  ),

  "a job dies after its attempts, and can be retried or discarded": onQueue(
    async (queue, client) => {
      using _warnings = captureWarnings(DEAD);
      const [job, other] = await queue.addMany([{ data: 1, attempts: 2 }, {
        data: 2,
        attempts: 1,
      }]);
      let isBroken = true;
      await using _worker = queue.work(({ attempts }) => {
        if (isBroken) throw new Error(`attempt ${attempts} failed`);
        return "sent";
      }, { retry: { baseMs: 1 } });
      await assertRejects(() => job!.result(), JobError, "attempt 2 failed");
      await assertRejects(() => other!.result(), JobError, "attempt 1 failed");
      assertEquals(await dataIn(queue, "dead"), [1, 2]);
      await client.group("events", "workers").discard({ shard: 0, offset: 1n });
      assertEquals((await other!.info())?.state, "cancelled");
      isBroken = false;
      assertEquals(await queue.retryDead(), 1);
      assertEquals(await job!.result(), "sent");
    },
  ),

  "a job without a key may have any priority": onQueue(async (queue) => {
    await assertRejects(
      () => queue.add(0, { key: "k", priority: -1 }),
      InvalidArgumentError,
      "key",
    );
    const priorities = [1 - 2 ** 31, -1, 0, 7, 8, 2 ** 31 - 1];
    const [lowest] = await queue.addMany(
      priorities.map((priority) => ({ data: priority, priority })),
    );
    await queue.schedule("yearly", { cron: "0 0 1 1 *" }, -50, { priority: -50 });
    await queue.runSchedule("yearly");
    priorities.push(-50);
    assertEquals(await Array.fromAsync(queue.jobs("waiting"), (job) => job.priority), priorities);
    const seen: unknown[] = [];
    await using _worker = queue.work(({ data }) => void seen.push(data), { concurrency: 1 });
    for await (const { priority } of lowest!.follow()) assertEquals(priority, priorities[0]);
    assertEquals(seen, priorities.toSorted((one, other) => other - one));
  }),

  "higher priorities run first": onQueue(async (queue) => {
    await queue.addMany([0, 7, 3, 0, 7].map((priority, data) => ({ data, priority })));
    const seen: number[] = [];
    await using _worker = queue.work(({ data }) => void seen.push(Number(data)), {
      concurrency: 1,
    });
    await poll(() => seen.length === 5);
    assertEquals(seen, [1, 4, 2, 0, 3]);
  }),

  "the jobs of a key run in order, also through retries": onQueue(async (queue) => {
    await queue.configure({ keyConcurrency: 1 });
    await queue.addMany(Array.from({ length: 30 }, (_, n) => ({ data: n, key: `k${n % 3}` })));
    const done: Job[] = [];
    const handler = async (job: Job) => {
      await sleep(Number(job.data) % 4);
      if (Number(job.data) % 7 === 0 && job.attempts === 1) throw new Error("again");
      done.push(job);
    };
    await using _one = queue.work(handler, { retry: { baseMs: 30 } });
    await using _other = queue.work(handler, { retry: { baseMs: 30 } });
    await poll(() => done.length === 30);
    for (const jobs of Map.groupBy(done, ({ key }) => key).values()) {
      const order = jobs.map(({ data }) => Number(data));
      assertEquals(order, order.toSorted((one, other) => one - other));
    }
  }),

  "group.poll() obeys the queue's pause, concurrency and rate": onQueue(async (queue, client) => {
    const take = () => client.group("events", "workers").poll({ maxRecords: 10, waitMs: 0 });
    await client.stream("events").publishBatch(Array.from({ length: 10 }, () => "1"));
    await queue.configure({ concurrency: 2, rate: { max: 3, perMs: HOUR_MS } });
    await queue.pause();
    assertEquals(await take(), []);
    await queue.resume();
    const claims = await take();
    assertEquals([claims.length, await take()], [2, []]);
    await Promise.all(claims.map((claim) => claim.ack()));
    assertEquals((await take()).length, 1);
    const { rate, claims: mode } = await queue.configure({ concurrency: null });
    assertEquals([rate, mode, await take()], [{ max: 3, perMs: HOUR_MS }, "durable", []]);
    await client.group("events", "workers").delete();
    assertEquals([(await queue.settings()).rate, (await take()).length], [null, 10]);
  }),

  "a schedule adds jobs until it is deleted": onQueue(async (queue) => {
    await queue.schedule("tick", { everyMs: 100, missed: "all" }, "t");
    await queue.schedule("digest", { cron: "0 3 1 1 *", timeZone: "Europe/Berlin" }, "d");
    const ticks: number[] = [];
    await using _worker = queue.work(({ schedule }) => void ticks.push(+schedule!.at));
    await poll(() => ticks.length >= 3);
    assertEquals([ticks[1]! - ticks[0]!, ticks[2]! - ticks[1]!], [100, 100]);
    assertEquals([await queue.unschedule("tick"), await queue.unschedule("tick")], [true, false]);
    const [digest, ...others] = await queue.schedules();
    assertEquals([digest!.data, digest!.nextAt!.getUTCHours(), others], ["d", 2, []]);
  }),

  "a schema checks job data in producer and worker": onQueue(async (unchecked, client) => {
    using _warnings = captureWarnings(DEAD);
    const queue = client.queue("events", { schema: z.object({ to: z.string().trim() }) });
    await assertRejects(() => queue.add({ to: 1 } as never), InvalidArgumentError, "data.to:");
    const [bad, good] = await unchecked.addMany([{ data: {} }, { data: { to: " ada " } }]);
    await using _worker = queue.work(({ data }) => data.to);
    assertEquals(await good!.result(), "ada");
    await assertRejects(() => bad!.result(), JobError, "data.to:");
    assertEquals((await bad!.info())?.attempts, 1);
  }),

  "a result over 64 KiB is refused by ack(), and fails the job if a handler returns it": onQueue(
    async (queue, client) => {
      const job = await queue.add(0);
      const [claim] = await client.group("events", "workers").poll();
      const result = "x".repeat(65_537);
      assertEquals(await codeOf(() => claim!.ack({ result })), "limit_exceeded");
      await claim!.nack();
      await using _worker = queue.work(() => result);
      await assertRejects(() => job.result(), JobError, "larger than 64 KiB");
    },
  ),

  "bad input is refused with a typed error and writes nothing": onQueue(async (queue, client) => {
    const locally = [
      () => queue.add(1, { delayMs: NaN }),
      () => queue.add(1, { delayMs: -Infinity }),
      () => queue.add(1, { at: new Date("never") }),
      () => queue.add(1, { at: 1, delayMs: 1 }),
      () => queue.add(1, { id: "" }),
      () => queue.add(1, { id: "0@1" }),
      () => queue.add(1, { priority: 2 ** 31 }),
      () => queue.add(1, { attempts: 0 }),
      () => queue.add(1n),
      () => queue.add("x".repeat(8_000_000)),
      () => queue.addMany([{ data: 1 }, { data: 2, priority: 0.5 }]),
      () => queue.schedule("s", { cron: "* * * * *", timezone: "UTC" } as never, 1),
      () => queue.configure({ concurency: 1 } as never),
      () => queue.configure({ rate: { max: 1, perMs: 0 } }),
      () => client.stream("events").publish("x", { delayMs: NaN }),
    ];
    for (const call of locally) assertEquals(await codeOf(call), "invalid_argument", `${call}`);
    const rules = [{ cron: "0 0 30 2 *" }, { cron: "* * * * *", timeZone: "Mars" }, { cron: "?" }];
    for (const rule of rules) {
      assertEquals(await codeOf(() => queue.schedule("s", rule, 1)), "invalid_request");
    }
    await assertRejects(() => client.queue("passing").add(1), FelixError, "durable");
    assertEquals([await queue.counts(), await queue.schedules()], [EMPTY, []]);
    assertEquals((await queue.settings()).keep, false);
  }),

  "a delayed publish reaches subscribers as an ordinary record": onQueue(async (_, client) => {
    const stream = client.stream("events");
    await using events = await stream.subscribe();
    const startMs = Date.now();
    const { offset } = await stream.publish("later", { delayMs: 200, headers: { a: "b" } });
    const event = (await events.next())!;
    assert(Date.now() >= startMs + 200);
    assertEquals([offset, event.text(), event.headers.map(([name]) => name)], [null, "later", [
      "a",
    ]]);
  }),

  "a trim retains unfinished jobs": onQueue(async (queue, client) => {
    const [first] = await queue.addMany([{ data: 0 }, { data: 1 }]);
    const trim = () => client.stream("events").trim(1n, { expectedOffset: 2n });
    await assertRejects(trim, FelixError, "unfinished or dead job at offset 0");
    await first!.cancel();
    await trim();
    assertEquals(await dataIn(queue, "waiting"), [1]);
  }),

  "job lists are paginated": onQueue(async (queue) => {
    const numbers = Array.from({ length: 250 }, (_, n) => n);
    await queue.addMany(numbers.map((data) => ({ data })));
    await queue.addMany(numbers.map((data) => ({ data, at: Date.UTC(2100, 0) + (data >> 3) })));
    assertEquals([await dataIn(queue, "waiting"), await dataIn(queue, "delayed")], [
      numbers,
      numbers,
    ]);
  }),
});

Deno.test("delayed jobs, schedules, claims and results survive a broker kill", async () => {
  await using broker = await DevBroker.start({ durable: true, port: await freeUdpPort() });
  await using client = await connectTo(broker);
  const queue = client.queue("wide");
  const take = () => client.group("wide", "workers").poll({ waitMs: 0, visibilityMs: HOUR_MS });
  await queue.configure({ keyConcurrency: 1 });
  await queue.schedule("yearly", { cron: "0 0 1 1 *" }, 0);
  const done = await queue.add("done", { id: "done" });
  await (await take())[0]!.ack({ result: "42" });
  await queue.addMany(["held", "blocked"].map((data) => ({ data, key: "k" })));
  assertEquals((await take()).map((claim) => claim.json()), ["held"]);
  await queue.add("soon", { delayMs: 500 });
  await broker.kill();
  await broker.restart();
  const claims = await poll(async () => (await take())[0]);
  assertEquals([claims.json(), await take(), await done.result()], ["soon", [], 42]);
  assertEquals((await queue.add("again", { id: "done" })).duplicate, true);
  assertEquals((await queue.schedules()).length, 1);
  assertEquals(await queue.counts(), { ...EMPTY, waiting: 1, active: 2 });
});

Deno.test("delayed jobs over the memory limit are refused; metrics show pending jobs", async () => {
  const env = { FELIX_JOB_MEMORY_BYTES: "28000" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  const timers = (length: number) =>
    queue.addMany(Array.from({ length }, (_, data) => ({ data, delayMs: HOUR_MS })));
  await timers(100);
  await assertRejects(() => timers(100), FelixError, "FELIX_JOB_MEMORY_BYTES");
  await queue.add("now");
  assertEquals(await queue.counts(), { ...EMPTY, delayed: 100, waiting: 1 });
  const names = ["added_total", "refused_total", "delayed", "timer_lateness_seconds"];
  const values = await Promise.all(names.map((name) => broker.metric(`felix_jobs_${name}`)));
  assertEquals(values, [101, 1, 100, 0]);
  await poll(async () => await broker.metric("felix_jobs_oldest_waiting_seconds") > 0);
  await queue.pause();
  await poll(async () => await broker.metric("felix_jobs_oldest_waiting_seconds") === 0);
});

Deno.test("each job request needs its permission", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const calls = {
    add: (queue: QueueHandle) => queue.add(1),
    schedule: (queue: QueueHandle) => queue.schedule("s", { cron: "0 0 1 1 *" }, 1),
    counts: (queue: QueueHandle) => queue.counts(),
    list: (queue: QueueHandle) => dataIn(queue, "waiting"),
    cancel: (queue: QueueHandle) => queue.job("0@0").cancel(),
    pause: (queue: QueueHandle) => queue.pause(),
  };
  const allowed = {
    "stream.publish": ["add", "schedule"],
    "stream.subscribe": ["counts", "list"],
    "stream.publish stream.subscribe": ["add", "schedule", "counts", "list", "cancel"],
    "stream.subscribe group.manage": ["counts", "list", "pause"],
  };
  for (const [actions, expected] of Object.entries(allowed)) {
    const perms = actions.split(" ").map((action) => `${action}:stream:t1/default/events`);
    await using client = await connectTo(broker, { token: await broker.mintToken(perms) });
    for (const [name, call] of Object.entries(calls)) {
      const outcome = await call(client.queue("events")).then(() => "ok", ({ code }) => code);
      assertEquals(outcome, expected.includes(name) ? "ok" : "forbidden", `${actions}: ${name}`);
    }
  }
});

for (const durable of [true, false]) {
  Deno.test(`cache keys come in sorted pages from all shards (durable: ${durable})`, async () => {
    await using broker = await DevBroker.start({ durable });
    await using client = await connectTo(broker);
    const cache = client.cache("wide");
    const keys = Array.from({ length: 50 }, (_, n) => `user-${n}`).sort();
    await Promise.all([...keys, "other", "user-deleted"].map((key) => cache.put(key, "v")));
    await cache.delete("user-deleted");
    await cache.put("user-expired", "v", { ttlMs: 1 });
    await poll(async () => await cache.get("user-expired") === null);
    const pages = [await cache.keys({ prefix: "user-", limit: 7 })];
    for (let after; (after = pages.at(-1)!.next) !== undefined;) {
      pages.push(await cache.keys({ prefix: "user-", limit: 7, after }));
    }
    assertEquals([pages.flatMap((page) => page.keys), pages.length], [keys, 8]);
    const token = await broker.mintToken(["cache.write:cache:t1/default/wide"]);
    await using writer = await connectTo(broker, { token });
    assertEquals(await codeOf(() => writer.cache("wide").keys()), "forbidden");
  });
}
