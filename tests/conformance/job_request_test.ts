// `queue.request` on a real broker (spec/jobs.md §7).

import type { QueueHandle } from "@felix/client";
import {
  AuthError,
  InvalidArgumentError,
  JobError,
  OutcomeUnknownError,
  TimeoutError,
} from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { needingPermissions, testsOnOneBroker } from "../support/one_broker.ts";
import { IN_MEMORY } from "../support/permissions.ts";
import { poll, sleep, within } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { stall } from "../support/virtual_clock.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

/** Waits until the queue holds one cancelled job and nothing else. */
async function oneIsCancelled(queue: QueueHandle): Promise<void> {
  await poll(async () => (await Array.fromAsync(queue.jobs("cancelled"))).length === 1);
  assertEquals(await queue.counts(), { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 });
}

/** A client of `subject` that may add jobs, and has the permissions in `more`. */
async function publisherOf(
  broker: DevBroker,
  namespace: string,
  subject: string,
  ...more: string[]
) {
  const permissions = [`stream.publish:stream:${broker.tenant}/${namespace}/events`, ...more];
  return await connectTo(broker, {
    namespace,
    token: await broker.mintToken(permissions, subject),
  });
}

testsOnOneBroker("requests", { durable: true }, {
  "each caller gets its handler's result": onQueue(async (queue) => {
    await using _worker = queue.work((job) => [job.data, job.header("lang")], { concurrency: 8 });
    const numbers = Array.from({ length: 100 }, (_, at) => at);
    const results = numbers.map((number) => queue.request(number, { headers: { lang: "en" } }));
    assertEquals(await Promise.all(results), numbers.map((number) => [number, "en"]));
  }),

  "a failure is passed back after one attempt, and leaves no dead job": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    let runs = 0;
    await using _worker = queue.work(() => Promise.reject(new Error(`sold out ${++runs}`)));
    const error = await assertRejects(() => queue.request(1), JobError, "sold out 1");
    await oneIsCancelled(queue);
    assertEquals([error.code, runs], ["job_dead", 1]);
  }),

  "without a worker, a request times out and is cancelled": onQueue(async (queue) => {
    await queue.counts();
    const request = () => queue.request(1, { timeoutMs: 1000 });
    const error = await assertRejects(request, TimeoutError, "queue.request");
    assertEquals([error.outcomeUnknown, error.retryable], [true, false]);
    await oneIsCancelled(queue);
  }),

  "the request of a caller that is gone expires": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const [queue, caller] = [client.queue("events"), await connectTo(broker, { namespace })];
    await queue.counts();
    const failed = assertRejects(() => caller.queue("events").request(1, { timeoutMs: 8000 }));
    const { id } = await poll(async () => (await Array.fromAsync(queue.jobs("waiting")))[0]);
    await caller.close();
    await failed;
    await poll(async () => (await queue.job(id).info())?.state === "cancelled");
    assertEquals(await queue.claim({ waitMs: 0 }), []);
  },

  "a caller that may only add awaits and cancels its own requests": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    await using ada = await publisherOf(broker, namespace, "ada");
    await using bob = await publisherOf(broker, namespace, "bob");
    const [queue, own, abort] = [
      client.queue("events"),
      ada.queue("events"),
      new AbortController(),
    ];
    const aborted = assertRejects(() => own.request(0, { signal: abort.signal }));
    const { id } = await poll(async () => (await Array.fromAsync(queue.jobs("waiting")))[0]);
    const plain = await own.add(1, { delayMs: 60_000, expiresInMs: 60_000 });
    const inOtherGroup = ada.queue("events", { group: "audit" }).job(id);
    for (const job of [bob.queue("events").job(id), inOtherGroup, plain, own.job("unknown")]) {
      await assertRejects(() => job.result(), AuthError);
      await assertRejects(() => job.cancel(), AuthError);
    }
    await queue.job(plain.id).cancel();
    abort.abort();
    await aborted;
    await oneIsCancelled(queue);
    await using _worker = queue.work(({ data }) => data, { concurrency: 8 });
    const numbers = Array.from({ length: 50 }, (_, at) => at);
    assertEquals(await Promise.all(numbers.map((number) => own.request(number))), numbers);
  },

  "a shared subject reaches no request, and an id only the outcome": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    await using ada = await publisherOf(broker, namespace, "app");
    await using bob = await publisherOf(broker, namespace, "app");
    const [queue, release] = [client.queue("events"), Promise.withResolvers<void>()];
    await using _worker = queue.work(async (job) => {
      await job.step("sign in", () => "secret");
      await job.log("secret");
      await release.promise;
      if (job.data === "bad") throw new Error("sold out");
      return "price";
    }, { onError() {} });
    const reply = ada.queue("events").request("secret");
    const { id, ref } = await poll(async () => (await Array.fromAsync(queue.jobs("active")))[0]);
    try {
      for (const job of ["0@0", ref!].map((name) => bob.queue("events").job(name))) {
        await assertRejects(() => job.info(), AuthError);
        await assertRejects(() => job.cancel({ force: true }), AuthError);
        // So many waits share a request.
        await Promise.all(
          Array.from({ length: 40 }, () => assertRejects(() => job.result(), AuthError)),
        );
      }
    } finally {
      release.resolve();
    }
    assertEquals(await reply, "price");
    const outcome = { id, ref: id, state: "completed", priority: 0, attempts: 0, result: "price" };
    assertEquals<object>({ ...await ada.queue("events").job(id).info({ steps: true }) }, outcome);
    await assertRejects(() => ada.queue("events").request("bad"), JobError, "sold out");
    await oneIsCancelled(queue);
  },

  "a caller that may add and read cancels its failed request": async (broker, namespace) => {
    using _warnings = captureWarnings(DEAD);
    await using client = await connectTo(broker, { namespace });
    const read = `group.read:group:${broker.tenant}/${namespace}/events/*`;
    await using ada = await publisherOf(broker, namespace, "ada", read);
    await using _worker = client.queue("events").work(() => Promise.reject(new Error("sold out")));
    await assertRejects(() => ada.queue("events").request(1), JobError, "sold out");
    await oneIsCancelled(client.queue("events"));
  },

  "a request's id reaches it after the time of deduplication": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    await using ada = await publisherOf(broker, namespace, "ada");
    const reply = ada.queue("events").request(1, { timeoutMs: 900_000 });
    await sleep(IN_MEMORY ? 420_000 : 100);
    await using _worker = client.queue("events").work(() => "late");
    assertEquals(await reply, "late");
  },

  "any job can expire, and shows no header for it": onQueue(async (queue, client) => {
    await queue.schedule("rare", { cron: "0 0 1 1 *" }, 0, { expiresInMs: 1 });
    const late = [
      await queue.add(1, { expiresInMs: 1 }),
      await queue.add(2, { expiresInMs: 1, delayMs: 1 }),
      await queue.runSchedule("rare"),
    ];
    late.push(await queue.add(4, { expiresInMs: 600_000, at: new Date(Date.now() - 600_001) }));
    assertEquals((await queue.schedules())[0]!.expiresInMs, 1);
    await queue.add(3, { expiresInMs: 600_000, headers: { a: "b" } });
    for (const job of late) {
      await poll(async () => (await job.info())?.state === "cancelled");
      await assertRejects(() => job.result(), JobError, "expired");
    }
    const claimed = await queue.claim({ max: 9 });
    assertEquals(claimed.map(({ data, headers }) => [data, headers]), [[3, { a: "b" }]]);
    const { records } = await client.stream("events").read();
    assertEquals(records.flatMap(({ headers }) => headers.map(([name]) => name)), ["a"]);
    await assertRejects(() => queue.add(1, { expiresInMs: 0 }), InvalidArgumentError);
  }),

  "a job does not start if it expires while a worker holds it": onQueue(async (queue) => {
    const ran: unknown[] = [];
    const run = async ({ data }: { readonly data: unknown }) => {
      ran.push(data);
      if (data === "slow") await sleep(1500);
    };
    const workers = [
      () => queue.work(run, { prefetch: 5, concurrency: 1 }),
      () => queue.workBatch((jobs) => Promise.all(jobs.map(run)), { lingerMs: 1500 }),
    ];
    for (const start of workers) {
      const [slow, held] = [await queue.add("slow"), await queue.add(0, { expiresInMs: 1000 })];
      await using _worker = start();
      await assertRejects(() => held.result(), JobError, "expired");
      await slow.result();
    }
    assertEquals(ran, ["slow", "slow"]);
  }),

  "an expired job frees its id, and a retried dead job does not expire": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    const expired = await queue.add(1, { id: "a", expiresInMs: 1 });
    await poll(async () => (await expired.info())?.state === "cancelled");
    const job = await queue.add(2, { id: "a", attempts: 1, expiresInMs: 8000 });
    assertEquals(job.duplicate, false);
    let runs = 0;
    await using _worker = queue.work(() => runs++ > 0 || Promise.reject(new Error("once")));
    await assertRejects(() => job.result(), JobError, "once");
    await sleep(8000);
    await job.retry();
    assertEquals(await job.result(), true);
  }),

  "an abort fires the running handler's signal": onQueue(async (queue) => {
    const [caller, stopped] = [new AbortController(), Promise.withResolvers<void>()];
    await using _worker = queue.work(({ signal }) => {
      signal.addEventListener("abort", () => stopped.resolve());
      caller.abort(new RangeError("gone"));
      return stopped.promise;
    }, { visibilityMs: 1000 });
    const request = () => queue.request(1, { signal: caller.signal });
    assertEquals((await assertRejects(request, OutcomeUnknownError)).cause, caller.signal.reason);
    await within(stopped.promise, "the handler's signal");
    await oneIsCancelled(queue);
  }),

  "an invalid or aborted request adds nothing": onQueue(async (queue) => {
    await assertRejects(() => queue.request(1, { timeoutMs: 0 }), InvalidArgumentError);
    await assertRejects(() => queue.request(1, { priority: 2 ** 31 }), InvalidArgumentError);
    await assertRejects(() => queue.request(1, { signal: AbortSignal.abort() }), DOMException);
    assertEquals((await queue.add(2)).id, "0@0");
  }),

  "a request that a stalled broker adds after the timeout is cancelled": needingPermissions(
    async (broker, namespace) => {
      await using client = await connectTo(broker, { namespace });
      const queue = client.queue("events");
      {
        await using _worker = queue.work(() => 0);
        await queue.request(0);
      }
      broker.signal("SIGSTOP");
      try {
        await assertRejects(() => queue.request(1, { timeoutMs: 500 }), TimeoutError);
      } finally {
        broker.signal("SIGCONT");
      }
      await oneIsCancelled(queue);
    },
  ),
});

Deno.test("a replaced job's key is recognized, in one batch and after a crash", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const replace = async (...values: number[]) => {
    await using client = await connectTo(broker);
    const queue = client.queue("events");
    const options = { id: "a", replace: true, delayMs: 600_000 };
    const added = await queue.addMany(
      values.map((data) => ({ data, ...options, idempotencyKey: `${data}` })),
    );
    return [added.map(({ duplicate }) => duplicate), (await queue.job("a").info())?.data];
  };
  await replace(1);
  assertEquals(await replace(2, 3), [[false, false], 3]);
  await broker.kill();
  await broker.restart();
  assertEquals(await replace(1), [[true], 3]);
  assertEquals(await replace(2, 3), [[true, true], 3]);
});

Deno.test({
  name: "the time that an add spends on its way counts towards its expiry",
  // Only the virtual clock can stall between the sending of a request and its arrival.
  ignore: !IN_MEMORY,
  async fn() {
    await using broker = await DevBroker.start({ durable: true });
    await using client = await connectTo(broker);
    const queue = client.queue("events");
    await queue.add("reads the broker's clock");
    await queue.add("in time", { expiresInMs: 2000 });
    setTimeout(() => stall(1000));
    await queue.add("late", { expiresInMs: 500 });
    assertEquals((await queue.claim({ max: 3 })).at(-1)?.data, "in time");
  },
});
