// BullMQ on Felix where Redis is no oracle: beside native workers, with names that Felix does not
// allow, with refused calls, and when a worker or the broker goes away.

import { bullmqBackend } from "@felix/client/bullmq";
import { UnsupportedError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { once } from "node:events";
import { RawConnection } from "../../conformance/raw_client.ts";
import { delayRelay } from "../../support/delay_relay.ts";
import { connectTo } from "../../support/dev_client.ts";
import { freePortRange } from "../../support/free_ports.ts";
import { poll, sleep, within } from "../../support/poll.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { captureWarnings } from "../../support/warnings.ts";
import { bullmq, FOLDER, type Untyped } from "./library.ts";

/** The last two are the streams of `bull:a b` and `{x}:a b` (spec/jobs.md §11). */
const QUEUES = [
  ...["shared", "attempts", "refused", "stalls", "order", "resumed", "outage", "hasty", "a_b"],
  ...["limit", "large", "many", "line", "untaken", "bulk", "upsert", "kept", "ids"],
  ...[
    ...["plain", "released", "raised", "closing", "limited", "burst", "gone"],
    "counted",
    "synced",
    "raced",
    "reused",
    "edited",
    "declared",
    "bullmq.bull_a_b.ed63dc9932fdbc751a14a26f",
    "bullmq._x__a_b.b0ccced2566dcb41c6b0c25a",
  ],
];

// BullMQ leaves short timers running.
Deno.test.sanitizer({ ops: false, resources: false });

Deno.test("BullMQ on Felix", async (test) => {
  const port = await freePortRange(1);
  // With a `creation`, generated ids have an origin, as in a cluster.
  const streams = QUEUES.map((name) => ({ name, durable: true, creation: 7 }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog, port });
  await using client = await connectTo(broker);
  const backend = bullmqBackend(client, { timeoutMs: 30_000 });
  const step = (name: string, run: (open: Opener) => Promise<void>) =>
    test.step(name, async () => {
      await using resources = new AsyncDisposableStack();
      const own = (made: Untyped) => resources.adopt(made, () => made.close(true));
      await run({
        queue: (name, opts) => own(new bullmq.Queue(name, { connection: {}, ...opts }, backend)),
        events: (name) => own(new bullmq.QueueEvents(name, { connection: {} }, backend)),
        worker: (name, handler, opts) =>
          own(new bullmq.Worker(name, handler, { connection: {}, ...opts }, backend)),
      });
    });

  await step("an edit of a delayed job undoes no simultaneous change", async (open) => {
    const [queue, delay] = [open.queue("edited"), 3_600_000];
    const afterEditAnd = async (change: (job: Untyped) => Promise<unknown>) => {
      await queue.drain(true);
      const job = await queue.add("remind", "old", { delay });
      const same = await queue.getJob(job.id);
      await Promise.allSettled([change(same), job.updateData("new")]);
      return await queue.getJobs(["delayed", "waiting"]);
    };
    assertEquals(await afterEditAnd((job) => job.remove()), []);
    const promoted = await afterEditAnd((job) => job.promote());
    assertEquals([promoted.length, promoted[0].data, await queue.getDelayedCount()], [1, "new", 0]);
    const [postponed] = await afterEditAnd((job) => job.changeDelay(2 * delay));
    assertEquals([postponed.data, postponed.delay], ["new", 2 * delay]);
  });

  await step("keepLastIfActive runs the last change after the active job", async (open) => {
    const queue = open.queue("synced");
    const opts = { delay: 1, deduplication: { id: "doc", keepLastIfActive: true } };
    const change = async (data: number) => (await queue.add("sync", data, opts)).id;
    const ran: number[] = [];
    const first = Promise.withResolvers<void>();
    const id = await change(1);
    assertEquals(await change(2), id);
    open.worker("synced", async ({ data }: Untyped) => {
      if (ran.push(data) === 1) await first.promise;
    }, { concurrency: 4 });
    await poll(() => ran.length === 1);
    assertEquals(await change(3), id);
    await (await queue.getDelayed())[0].remove();
    assertEquals([await change(4), await change(5)], [id, id]);
    assertEquals([await queue.getDeduplicationJobId("doc"), (await queue.getJob(id)).id], [id, id]);
    await sleep(200);
    assertEquals(ran, [1]);
    const events = open.events("synced");
    await events.waitUntilReady();
    const completed = once(events, "completed");
    first.resolve();
    assertEquals((await completed)[0].jobId, id);
    await poll(async () => await queue.getCompletedCount() === 2);
    assertEquals(ran, [1, 5]);
  });

  await step("keepLastIfActive loses no change of producers that race a job", async (open) => {
    await using other = await connectTo(broker);
    const second = new bullmq.Queue("raced", { connection: {} }, bullmqBackend(other));
    const queues = [open.queue("raced"), second];
    const seen = { version: 0, synced: 0, running: 0, maxRunning: 0 };
    open.worker("raced", async () => {
      const { version } = seen;
      seen.maxRunning = Math.max(seen.maxRunning, ++seen.running);
      await sleep(version % 4);
      seen.synced = version;
      seen.running--;
      if (version % 3 === 0) throw new Error("failed");
    }, { concurrency: 4 });
    const change = async (queue: Untyped, afterMs: number) => {
      await sleep(afterMs);
      seen.version++;
      await queue.add("sync", {}, { deduplication: { id: "doc", keepLastIfActive: true } });
    };
    for (let round = 0; round < 60; round++) {
      const racing = queues.map((queue, at) => change(queue, (round >> at) % 12));
      await Promise.all([change(queues[0], 0), ...racing]);
      await poll(() => seen.synced === seen.version, { everyMs: 1 });
    }
    assertEquals(seen.maxRunning, 1);
    await second.close();
  });

  await step("more adds than may be in flight keep their order", async (open) => {
    const queue = open.queue("burst");
    const numbers = Array.from({ length: 3000 }, (_, n) => n);
    await Promise.all(numbers.map((n) => queue.add("row", n, n % 7 ? {} : { jobId: `row-${n}` })));
    const jobs = await queue.getJobs(["waiting"], 0, -1, true);
    assertEquals(jobs.map(({ data }: Untyped) => data), numbers);
  });

  await step("a distant worker does not collect its limiter's jobs for a burst", async (open) => {
    await open.queue("limited").addBulk(Array(400).fill({ name: "mail", data: {} }));
    await using relay = await delayRelay(broker.port, 20);
    const address = `127.0.0.1:${relay.port}`;
    const route = { transport: "tcp", addresses: address, mapAddress: () => address } as const;
    await using distant = await connectTo(broker, route);
    const opts = { connection: {}, concurrency: 400, limiter: { max: 100, duration: 1000 } };
    const collected = Promise.withResolvers<number>();
    let claimed = 0;
    const handler = () => collected.resolve(claimed);
    const worker = new bullmq.Worker("limited", handler, opts, bullmqBackend(distant));
    worker.on("active", () => claimed++);
    const count = await collected.promise;
    await worker.close();
    assert(count < 400, `${count} jobs were claimed before the first one started`);
  });

  await step("a job that is gone or has not completed gets Redis's errors", async (open) => {
    const queue = open.queue("gone");
    await queue.add("job", {});
    const job = await open.worker("gone", null).getNextJob("token");
    await assertRejects(() => job.retry("completed"), Error, "is not in the completed state");
    await queue.obliterate({ force: true });
    await assertRejects(() => job.moveToWait("token"), Error, "Missing key for job");
    await assertRejects(() => job.retry("completed"), Error, "Missing key for job");
  });

  await step("keepLastIfActive ignores a ttl, and so its extend", async (open) => {
    const queue = open.queue("gone");
    const opts = { deduplication: { id: "doc", ttl: 1, extend: true, keepLastIfActive: true } };
    const first = await queue.add("sync", {}, opts);
    assertEquals((await queue.add("sync", {}, opts)).id, first.id);
  });

  await step("a native worker and a BullMQ worker share one queue", async (open) => {
    const [queue, events] = [open.queue("shared"), open.events("shared")];
    await events.waitUntilReady();
    const native = client.queue<{ n: number }, string>("shared");
    const ours = await Promise.all([0, 1, 2].map((n) => native.add({ n }, { name: "native" })));
    const theirs = await queue.addBulk([3, 4, 5].map((n) => ({ name: "bull", data: { n } })));
    // Each worker holds its first job until the other has one too.
    const ran: Record<string, number[]> = { native: [], bull: [] };
    const handlerOf = (who: string) => async ({ name, data }: Untyped) => {
      ran[who]!.push(data.n);
      await poll(() => ran["native"]!.length > 0 && ran["bull"]!.length > 0);
      return `${name} ${data.n}`;
    };
    await using _worker = native.work(handlerOf("native"), { concurrency: 1 });
    open.worker("shared", handlerOf("bull"));
    const results = await Promise.all([
      ...ours.map((job) => job.result()),
      ...theirs.map((job: Untyped) => job.waitUntilFinished(events)),
    ]);
    assertEquals(results, ["native 0", "native 1", "native 2", "bull 3", "bull 4", "bull 5"]);
    assertEquals(Object.values(ran).flat().sort(), [0, 1, 2, 3, 4, 5]);
  });

  await step("a worker knows a job by the id that its add returned", async (open) => {
    const added = await open.queue("ids").add("job", {});
    const job = await open.worker("ids", null).getNextJob("token");
    assertEquals([added.id, job.id], ["0@0~7", "0@0~7"]);
  });

  await step("a native job gets its native attempts from a BullMQ worker", async (open) => {
    const queue = open.queue("attempts");
    await queue.waitUntilReady();
    const job = await client.queue("attempts").add({}, { attempts: 2 });
    open.worker("attempts", () => Promise.reject(new Error("no")));
    await poll(async () => (await job.info())!.state === "dead");
    assertEquals((await queue.getJob(job.id)).attemptsMade, 2);
  });

  await step("a BullMQ job gets its attempts from native workers", async (open) => {
    const [queue, native] = [open.queue("limit"), client.queue("limit")];
    const claimed = await queue.add("claimed", {});
    await (await native.claim())[0]!.fail("no");
    assert(await claimed.isFailed());
    const lost = await queue.add("lost", {});
    for (const _ of [1, 2]) await poll(async () => (await native.claim({ visibilityMs: 500 }))[0]);
    const [failing, runs] = [await queue.add("failing", {}, { attempts: 2 }), [] as boolean[]];
    const fail = (job: Untyped) => Promise.reject(new Error(`${runs.push(job.isLastAttempt)}`));
    await using _ = native.work(fail, { retry: { baseMs: 1 }, onError() {} });
    await poll(async () => await failing.isFailed() && await lost.isFailed());
    assertEquals(runs, [false, true]);
  });

  await step("large data can be changed again and again", async (open) => {
    const [queue, worker] = [open.queue("large"), open.worker("large", null)];
    const added = await queue.add("large", "first", { attempts: 2 });
    for (const digit of "12345") await added.updateData(digit.repeat(1_000_000));
    await assertRejects(() => added.updateData("x".repeat(4_200_000)), Error, "bytes");
    await added.updateProgress(1);
    const job = await worker.getNextJob("token");
    assert(job.data === "5".repeat(1_000_000));
    await job.updateData("small");
    assertEquals((await queue.getJob(job.id)).data, "small");
  });

  await step("addBulk reports each stored job", async (open) => {
    const [queue, heard] = [open.queue("bulk"), [] as string[]];
    const opts = { delay: 60_000, deduplication: { id: "a", replace: true } };
    const jobs = ["a", "b"].map((name) => ({ name, data: {}, opts }));
    await bullmq.Job.createBulk(queue, jobs, ({ name }: Untyped) => heard.push(name));
    assertEquals(heard, ["a", "b"]);
  });

  await step("claims that BullMQ does not take are not made again", async (open) => {
    const [queue, worker] = [
      open.queue("untaken"),
      open.worker("untaken", null, { concurrency: 5 }),
    ];
    await queue.addBulk(Array(5).fill({ name: "job", data: {} }));
    await worker.getNextJob("token");
    await poll(async () => await queue.getActiveCount() === 1);
    await worker.getNextJob("token");
    assertEquals(await queue.getActiveCount(), 2);
  });

  /** A native queue whose answers pass through `change`, and a backend on it. */
  const watched = async (name: string, change: (answer: Untyped) => unknown) => {
    const native: Untyped = client.queue(name);
    const link = await native.link();
    const ask = link.ask.bind(link);
    link.ask = (...request: unknown[]) => ask(...request).then(change);
    return [native, bullmqBackend(Promise.resolve({ queue: () => native }))];
  };

  await step("an upsert has one run if its answer is lost, also when repeated", async (open) => {
    const [native, factory] = await watched("upsert", (answer) => answer);
    const [queue, link] = [open.queue("upsert"), await native.link()];
    const { ask } = link;
    link.ask = async (...request: unknown[]) => {
      const answer = await ask(...request);
      if (!request.includes("deno.schedule_upsert")) return answer;
      assertEquals((await ask(...request)).run, answer.run);
      throw new Error("crashed");
    };
    const crashing = new bullmq.Queue("upsert", { connection: {} }, factory);
    await using _closes = { [Symbol.asyncDispose]: () => crashing.close() };
    for (const [n, every] of [600_000, 600_000, 900_000].entries()) {
      const upsert = () => crashing.upsertJobScheduler("s", { every }, { data: { n } });
      await assertRejects(upsert, Error, "crashed");
      assertEquals((await queue.getWaiting()).map(({ data }: Untyped) => data), [{ n }]);
    }
  });

  await test.step("a call about few schedulers reads only those", async () => {
    let read = 0;
    const [native, factory] = await watched(
      "many",
      (page) => (read += page.schedules?.length ?? 0, page),
    );
    const queue = new bullmq.Queue("many", { connection: {} }, factory);
    await using _closes = { [Symbol.asyncDispose]: () => queue.close() };
    const upsert = (n: number) => queue.upsertJobScheduler(`s${n}`, { pattern: `${n} 3 29 2 *` });
    await Promise.all(Array.from({ length: 30 }, (_, n) => upsert(n)));
    read = 0;
    await upsert(0);
    await native.runSchedule("s9");
    const pages = [await queue.getJobSchedulers(9, 10, true), await queue.getJobSchedulers(-1, -1)];
    assertEquals(pages.flat().map(({ key }) => key), ["s9", "s10", "s0"]);
    assertEquals([await queue.getJobSchedulersCount(), read], [30, 6]);
  });

  await test.step("an add with keepLastIfActive always needs the newer request", async () => {
    await using other = await connectTo(broker);
    const native: Untyped = other.queue("synced");
    const { jobs } = await native.link();
    const add = jobs.add.bind(jobs);
    const sent: unknown[] = [];
    jobs.add = (...request: Untyped[]) => {
      sent.push(request[1][0].job.waits);
      return add(...request);
    };
    const queue = new bullmq.Queue("synced", { connection: {} }, bullmqBackend(other));
    await using _closes = { [Symbol.asyncDispose]: () => queue.close() };
    await queue.add("sync", {}, { deduplication: { id: "plain" } });
    await queue.add("sync", {}, { deduplication: { id: "first", keepLastIfActive: true } });
    await queue.add("sync", {}, { delay: 60_000, deduplication: { id: "late", replace: true } });
    assertEquals(sent, [undefined, false, undefined]);
  });

  await test.step("a backend connects again after a failure, and closes its client", async () => {
    const clients: Untyped[] = [];
    let isDown = true;
    const factory = bullmqBackend(async () => {
      if (isDown) throw new Error("down");
      clients.push(await connectTo(broker));
      return clients.at(-1);
    });
    for (const length of [1, 2]) {
      const queue = new bullmq.Queue("line", { connection: {} }, factory).on("error", () => {});
      if (isDown) await assertRejects(() => queue.add("job", {}), Error, "down");
      isDown = false;
      await queue.add("job", {});
      await queue.close();
      assertEquals(clients.length, length);
      await assertRejects(async () => await clients.at(-1).queue("line").counts(), Error, "closed");
    }
  });

  await test.step("importing bullmq/register sets the default backend", async () => {
    const program = `import "${import.meta.resolve("@felix/client/bullmq/register")}";
      import { bullmq } from "${import.meta.resolve("./library.ts")}";
      const isRedis = bullmq.getDefaultBackendFactory() === bullmq.createRedisBackend;
      console.log(isRedis ? "redis" : "felix");`;
    const args = ["eval", "--config", `${REPOSITORY_ROOT.pathname}deno.json`, program];
    const { stdout } = await new Deno.Command(Deno.execPath(), {
      args,
      cwd: FOLDER,
      stderr: "inherit",
    }).output();
    assertEquals(new TextDecoder().decode(stdout), "felix\n");
  });

  await step("names and ids that Felix does not allow stay apart", async (open) => {
    const queues = [open.queue("a b"), open.queue("a_b"), open.queue("a b", { prefix: "{x}" })];
    const ids = ["x".repeat(200), "x".repeat(201), "felix.child.1", "é/\ud800", "é/\ud801"];
    for (const jobId of ids) await queues[0].add("", { jobId }, { jobId });
    for (const jobId of ids) assertEquals((await queues[0].getJob(jobId)).data, { jobId });
    assertEquals((await queues[0].getWaiting()).map(({ id }: Untyped) => id), ids);
    assertEquals(await Promise.all(queues.map((queue) => queue.count())), [5, 0, 0]);
  });

  await step("jobs with declared priorities keep their order without the option", async (open) => {
    const declaring = bullmqBackend(client, { priorities: { declared: [10, 100] } });
    const before = new bullmq.Queue("declared", { connection: {} }, declaring);
    for (const priority of [100, 10, 0]) await before.add("old", priority, { priority });
    await assertRejects(() => before.add("old", 5, { priority: 5 }), UnsupportedError);
    await before.close();
    await open.queue("declared").add("new", 5, { priority: 5 });
    const ran: number[] = [];
    open.worker("declared", ({ data }: Untyped) => Promise.resolve(ran.push(data)));
    await poll(() => ran.length === 4);
    assertEquals(ran, [0, 10, 100, 5]);
  });

  await step("a refused call has no effect, and each kind warns once", async (open) => {
    using warnings = captureWarnings(/^BullMQ on Felix/);
    const queue = open.queue("refused");
    const refused = [{ lifo: true }, { jobId: "0@1" }, { jobId: "0@2" }, {
      jobId: "a",
      deduplication: { id: "a" },
    }];
    for (const opts of refused) {
      const jobs = [{ name: "fine", data: {} }, { name: "not", data: {}, opts }];
      await assertRejects(() => queue.addBulk(jobs), UnsupportedError);
    }
    await assertRejects(
      () => queue.upsertJobScheduler("s", { pattern: "H * * * *" }),
      UnsupportedError,
    );
    assertEquals([await queue.count(), await queue.getJobSchedulersCount()], [0, 0]);
    assertEquals([queue.keys.wait, queue.keys.repeat], [undefined, undefined]);
    assertEquals(
      warnings.texts.map((text) => /lifo|0@\d|deduplication|schedule|queue\.keys/.exec(text)?.[0]),
      ["lifo", "0@1", "deduplication", "schedule", "queue.keys"],
    );
    assertThrows(() => bullmqBackend(client, { create: {} as never }), Error, "retentionMs");
  });

  await step("a count does not cover a job that another process completes later", async (open) => {
    const queue = open.queue("counted");
    const jobs = [{ name: "a" }, { name: "b" }, { name: "c", opts: { removeOnComplete: 2 } }];
    await queue.addBulk([{ name: "late" }, ...jobs].map((job) => ({ data: {}, ...job })));
    const elsewhere = bullmqBackend(client, { timeoutMs: 30_000 });
    const other = new bullmq.Worker("counted", null, { connection: {} }, elsewhere);
    await using _closes = { [Symbol.asyncDispose]: () => other.close(true) };
    const held = [await poll(() => other.getNextJob("token"))];
    const worker = open.worker("counted", null);
    for (const _ of jobs) held.splice(-1, 0, await poll(() => worker.getNextJob("token")));
    for (const job of held) await job.moveToCompleted(0, "token", false).then(() => sleep(2));
    const completed = await queue.getJobs(["completed"], 0, -1, true);
    assertEquals(completed.map(({ name }: Untyped) => name), ["b", "c", "late"]);
  });

  await step("a plain consumer gets a job once more than its attempts", async (open) => {
    await open.queue("plain").add("send", {}, { attempts: 2 });
    let runs = 0;
    await using _ = client.group("plain", "workers").consume(() => {
      runs++;
      return "nack";
    }, { retry: { baseMs: 1, maxMs: 1 } });
    await poll(async () => runs > 3 || (await client.queue("plain").counts()).dead === 1);
    assertEquals(runs, 3);
  });

  await step("a worker that is no queue's cannot try a job without end", async (open) => {
    await open.queue("released").add("send", {});
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream();
    const group = { tenant_id: "t1", namespace: "default", stream: "released", group: "workers" };
    const request = { ...group, shard: 0, request_id: 1 };
    const asWorker = { max_records: 1, wait_ms: 5000, worker: 1 };
    for (const _ of [1, 2]) {
      await stream.ask({ type: "group_poll", ...request, ...asWorker });
      await stream.ask({ type: "group_nack", ...request, offset: 0 });
    }
    await poll(async () => (await client.queue("released").counts()).dead === 1);
  });

  await test.step("a worker warns if the global rate limit overrides its limiter", async () => {
    const warnings: string[] = [];
    const warn = (line: string) => warnings.push(line);
    const logger = { debug() {}, info() {}, error() {}, warn };
    await using logged = await connectTo(broker, { logger });
    await logged.queue("raised").configure({ rate: { max: 2, perMs: 60_000 } });
    for (const [max, count] of [[2, 0], [1000, 1]]) {
      const opts = { connection: {}, limiter: { max, duration: 60_000 } };
      const worker = new bullmq.Worker("raised", null, opts, bullmqBackend(logged));
      await worker.getNextJob("token", { block: false });
      await worker.close();
      assertEquals(warnings.filter((line) => line.includes("removeGlobalRateLimit")).length, count);
    }
  });

  await step("a closing worker waits until the broker has ended its poll", async (open) => {
    const worker = open.worker("closing", () => {});
    await once(worker, "drained");
    // Lets the waiting poll reach the broker.
    await sleep(500);
    broker.signal("SIGSTOP");
    const closed = worker.close();
    const first = await Promise.race([closed.then(() => "closed"), sleep(400)]);
    broker.signal("SIGCONT");
    await closed;
    assertEquals(first, undefined);
  });

  await step("a job that stalls twice fails, and both stalls are reported", async (open) => {
    const [queue, events] = [open.queue("stalls"), open.events("stalls")];
    await events.waitUntilReady();
    let stalls = 0;
    events.on("stalled", () => stalls++);
    await queue.add("stall", {});
    const manual = open.worker("stalls", null, { lockDuration: 2000 });
    for (const _ of [1, 2]) await poll(() => manual.getNextJob("token"));
    const [job, error] = await once(open.worker("stalls", () => {}), "failed");
    assertEquals([job.stalledCounter, error.message], [2, "job stalled more than allowable limit"]);
    await poll(() => stalls === 2);
  });

  await step("jobs with one due time run in the order of their adds", async (open) => {
    const [queue, order] = [open.queue("order"), [] as number[]];
    const opts = { delay: 5000, timestamp: Date.now() };
    for (let n = 0; n < 10; n++) await queue.add("due", n, opts);
    open.worker("order", ({ data }: Untyped) => void order.push(data));
    await poll(() => order.length === 10);
    assertEquals(order, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  });

  await step("an add that waits for its turn keeps the options of its call", async (open) => {
    const [queue, adds] = [open.queue("reused"), [] as Promise<unknown>[]];
    const opts = { deduplication: { id: "" } };
    for (let n = 0; n < 1100; n++) {
      opts.deduplication.id = `user-${n}`;
      adds.push(queue.add("job", n, opts));
      // BullMQ calls the backend some microtasks later.
      for (let left = 30; left > 0; left--) await null;
    }
    await Promise.all(adds);
    assertEquals(await queue.count(), 1100);
  });

  await step("a worker that is resumed during its pause continues", async (open) => {
    const [queue, mayEnd] = [open.queue("resumed"), Promise.withResolvers<void>()];
    const worker = open.worker("resumed", () => mayEnd.promise, { concurrency: 2 });
    await Promise.all([once(worker, "active"), queue.add("first", {})]);
    void worker.pause();
    await worker.resume();
    await queue.add("second", {});
    mayEnd.resolve();
    await poll(async () => await queue.getCompletedCount() === 2);
  });

  await step("a job that ends in an outage completes once, and is awaited", async (open) => {
    const [queue, events] = [open.queue("outage"), open.events("outage")];
    await events.waitUntilReady();
    const [job, mayEnd] = [await queue.add("long", {}), Promise.withResolvers<string>()];
    const result = job.waitUntilFinished(events);
    let runs = 0;
    const worker = open.worker("outage", () => (runs++, mayEnd.promise), { lockDuration: 120_000 });
    worker.on("error", () => {});
    await poll(() => runs > 0);
    const idle = open.worker("order", () => {}).on("error", () => {});
    await once(idle, "drained");
    await broker.stop();
    mayEnd.resolve("done");
    await within(idle.close(), "the close of an idle worker", 5000);
    await broker.restart();
    assertEquals([await result, runs], ["done", 1]);
    assert(await job.isCompleted());
  });

  await step("a rateLimit and a promoted tick outlast a restart of the broker", async (open) => {
    const queue = open.queue("kept");
    await (await queue.upsertJobScheduler("s", { pattern: "0 3 29 2 *" })).promote();
    const scheduler = await queue.getJobScheduler("s");
    await queue.rateLimit(3_600_000);
    await broker.stop();
    await broker.restart();
    const worker = open.worker("kept", null, { limiter: { max: 9, duration: 1 } });
    assertEquals([await queue.getJobScheduler("s"), await queue.count()], [scheduler, 1]);
    assertEquals(await worker.getNextJob("token", { block: false }), undefined);
    await queue.obliterate();
    assertEquals(await queue.getRateLimitTtl(1), 0);
  });

  await test.step("progress and a wait for a job outlast the time limit in an outage", async () => {
    const [hasty, opts] = [bullmqBackend(client, { timeoutMs: 1000 }), { connection: {} }];
    await using resources = new AsyncDisposableStack();
    const own = (made: Untyped) => resources.adopt(made.on("error", () => {}), () => made.close());
    const queue = own(new bullmq.Queue("hasty", opts, hasty));
    const events = own(new bullmq.QueueEvents("hasty", opts, hasty));
    const worker = own(new bullmq.Worker("hasty", null, { ...opts, lockDuration: 120_000 }, hasty));
    const added = await poll(() => queue.add("job", {}, { jobId: "only" }));
    const job = await poll(() => worker.getNextJob("token"));
    await broker.stop();
    const [reported, result] = [job.updateProgress(50), added.waitUntilFinished(events)];
    await sleep(2500);
    await broker.restart();
    await reported;
    await job.moveToCompleted("done", "token", false);
    assertEquals([await result, (await poll(() => queue.getJob("only"))).progress], ["done", 50]);
  });
});

interface Opener {
  queue(name: string, opts?: object): Untyped;
  events(name: string): Untyped;
  worker(name: string, handler: unknown, opts?: object): Untyped;
}
