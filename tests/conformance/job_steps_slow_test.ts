// Steps, sleeps and children through this repository's client, on a real broker (spec/jobs.md §8).

import type { FelixClient, JobHandle, QueueHandle } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const HOUR_MS = 3_600_000;
const SOON = { timeoutMs: 60_000 };
/**
 * Timeout for a parent job's result. It is shorter than the parent's periodic check for lost
 * wake-ups, so it is met only if the child wakes the parent directly.
 */
const WOKEN = { timeoutMs: 14_000 };
const NONE = { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 };
const AT_ONCE = { retry: { baseMs: 1 } };

type Test = (parents: QueueHandle, children: QueueHandle, client: FelixClient) => Promise<void>;

const streams = [{ name: "events", shards: 1 }, { name: "orders", shards: 3 }]
  .map((stream) => ({ ...stream, durable: true }));
const start = (names: readonly string[]) => {
  const namespaces = names.map((name) => ({ name, streams }));
  return DevBroker.start({ durable: true, catalog: { tenants: [{ id: "t1", namespaces }] } });
};

const until = (job: JobHandle, state: string) =>
  poll(async () => (await job.info())?.state === state, { what: `the state ${state}` });

const TESTS: Record<string, Test> = {
  "a retry skips stored steps, and repeats the one that failed": async (queue) => {
    const runs: string[] = [];
    await using _ = queue.work(async (job) => {
      const step = (name: string, value: unknown) => job.step(name, () => (runs.push(name), value));
      const values = await Promise.all([step("date", new Date(0)), step("none", undefined)]);
      await job.step("flaky", () => {
        if (runs.push("flaky") < 4) throw new Error("later");
      });
      return [job.attempts, values[0] instanceof Date, `${values[1]}`];
    }, AT_ONCE);
    const job = await queue.add(null);
    assertEquals(await job.result(SOON), [1, true, "undefined"]);
    assertEquals(runs, ["date", "none", "flaky", "flaky"]);
    const { steps } = (await job.info({ steps: true }))!;
    assertEquals(steps!.map(({ name }) => name), ["date", "none", "flaky"]);
  },

  "a sleeping job frees its worker, uses no attempt and skips catch and finally": async (queue) => {
    await queue.configure({ concurrency: 1, attempts: 1 });
    const seen: string[] = [];
    await using _ = queue.work(async (job) => {
      try {
        await job.sleep("nap", job.data as number);
      } catch {
        seen.push("catch");
      } finally {
        seen.push("finally");
      }
      return job.attempts;
    }, { concurrency: 1 });
    const long = await queue.add(HOUR_MS);
    await until(long, "parked");
    assertEquals((await long.info())!.attempts, 1);
    const startMs = Date.now();
    assertEquals(await (await queue.add(300)).result(SOON), 1);
    assert(Date.now() - startMs >= 299);
    assertEquals(seen, ["finally"]);
    const idle = { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 };
    assertEquals(await queue.counts(), { ...idle, parked: 1 });
    assertEquals(await Array.fromAsync(queue.jobs("parked"), ({ data }) => data), [HOUR_MS]);
    assertEquals(await Array.fromAsync(queue.jobs("retrying")), []);
    assertEquals([await long.promote(), await queue.drain(), await long.cancel()], [
      false,
      0,
      true,
    ]);
  },

  "job.sleep() suspends a job only after its running steps are stored": async (queue) => {
    let runs = 0;
    const slow = () => new Promise((resolve) => setTimeout(resolve, 100, ++runs));
    await using _ = queue.work((job) =>
      Promise.all([job.sleep("nap", 500), job.step("a", slow).then(() => job.step("b", slow))])
    );
    assertEquals(await (await queue.add(null)).result(SOON), [null, 2]);
    assertEquals(runs, 2);
  },

  "children are added once, and wake their parent": async (parents, children) => {
    const items = Array.from({ length: 300 }, (_, at) => at);
    const runs: unknown[] = [];
    await using _child = children.work(({ data, key, name }) => (runs.push(data), [key, name]));
    await using _parent = parents.work(async (job) => {
      const fields = (item: unknown) => ({ key: `k${item}`, name: "label" });
      const results = await job.children("labels", children, items, fields);
      await job.sleep("replay", 50);
      return [results, await job.children("none", children, [])];
    }, { concurrency: 1 });
    const parent = await parents.add(null);
    assertEquals(await parent.result(WOKEN), [items.map((at) => [`k${at}`, "label"]), []]);
    assertEquals(runs.length, items.length);
    const [step] = (await parent.info({ steps: true }))!.steps!;
    assert(step!.kind === "children" && step!.done);
    const child = (await children.job(`${step!.idPrefix}7`).info())!;
    assertEquals([child.data, child.name, child.parent?.id], [7, "label", parent.id]);
  },

  "large results of children are read in several responses": async (parents, children) => {
    using _warnings = captureWarnings(DEAD);
    await using _child = children.work(() => "x".repeat(60_000));
    await using _parent = parents.work(async (job) =>
      (await job.children("all", children, new Array(job.data as number).fill(0))).length
    );
    assertEquals(await (await parents.add(60)).result(WOKEN), 60);
    const tooMany = await parents.add(80);
    await assertRejects(() => tooMany.result(WOKEN), JobError, "exceed 4194304 bytes");
    assertEquals((await tooMany.info())!.attempts, 1);
  },

  "a dead child fails its parent, and a retry reruns both": async (parents, children) => {
    using _warnings = captureWarnings(DEAD);
    const runs: unknown[] = [];
    let isBroken = true;
    await using _child = children.work(({ data }) => {
      runs.push(data);
      if (data === "b" && isBroken) throw new Error("out of paper");
      return data;
    }, AT_ONCE);
    await using _parent = parents.work((job) =>
      job.children("print", children, ["a", "b"], { attempts: 2 })
    );
    const parent = await parents.add(null);
    await assertRejects(() => parent.result(WOKEN), JobError, 'child 1 of "print" failed');
    assertMatch((await parent.info())!.errors![0]!.stack, /out of paper/);
    isBroken = false;
    assertEquals(await parents.retryDead(), 1);
    assertEquals(await parent.result(WOKEN), ["a", "b"]);
    assertEquals(runs.sort(), ["a", "b", "b", "b"]);
  },

  "a parent that has caught a child's failure never retries it": async (parents, children) => {
    using _warnings = captureWarnings(DEAD);
    let runs = 0;
    await using _child = children.work(() => Promise.reject(new Error(`run ${++runs}`)));
    await using _parent = parents.work(async (job) => {
      const code = await job.children("c", children, [0], { attempts: 1 }).catch(({ code }) =>
        code
      );
      await job.sleep("replay", 50);
      if (job.attempts === 1) throw new Error("unrelated");
      return code;
    }, AT_ONCE);
    assertEquals([await (await parents.add(null)).result(WOKEN), runs], ["job_dead", 1]);
  },

  "cancelling a parent cancels children and grandchildren": async (parents, children) => {
    const reasons: string[] = [];
    await using _parent = parents.work((job) =>
      job.children("next", job.data ? children : parents, [1, 2])
    );
    await using _child = children.work(async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      reasons.push(signal.reason.code);
    }, { concurrency: 4 });
    const root = await parents.add(0);
    await poll(async () => (await children.counts()).active === 4);
    await until(root, "parked");
    assertEquals(await root.cancel(), true);
    await poll(() => reasons.length === 4, { deadlineMs: 8000, what: "the signals" });
    assertEquals(new Set(reasons), new Set(["job_cancelled"]));
    assertEquals((await Array.fromAsync(parents.jobs("cancelled"))).length, 3);
    assertEquals((await Array.fromAsync(children.jobs("cancelled"))).length, 4);
  },

  "a cancel reaches grandchildren behind many children and large steps": async (queue, leaves) => {
    await using _ = queue.work(async (job) => {
      if (job.data === "root") return await job.children("c", queue, [1, 2, 3]);
      await job.step("large", () => "x".repeat(1_500_000));
      await job.children("c", leaves, Array(job.data === 3 ? 3300 : 1).fill(0));
    });
    const root = await queue.add("root");
    await poll(async () => (await queue.counts()).parked === 4);
    assertEquals((await leaves.counts()).waiting, 3302);
    await root.cancel();
    assertEquals([await queue.counts(), await leaves.counts()], [NONE, NONE]);
  },

  "draining or discarding a parent cancels its children": async (parents, children, client) => {
    const fail = () => Promise.reject(new Error("no"));
    await using _ = parents.work(
      (job) =>
        Promise.all([job.children("c", children, [1, 2]), job.step("a", () => {}).then(fail)]),
      { onError: () => ({ nack: { delayMs: HOUR_MS } }) },
    );
    await until(await parents.add(0, { attempts: 1 }), "dead");
    await until(await parents.add(0), "retrying");
    const waiting = async () => (await children.counts()).waiting;
    assertEquals([await waiting(), await parents.drain(), await waiting()], [4, 1, 2]);
    await client.group(parents.name, "workers").discard({ shard: 0, offset: 0n });
    assertEquals(await children.counts(), NONE);
  },

  "a wait within a step suspends the job": async (parents, children) => {
    await using _child = children.work(() => "child");
    let runs = 0;
    await using _parent = parents.work((job) =>
      job.step("outer", async () => {
        await job.step("inner", () => Promise.resolve());
        if (++runs === 1) await job.retryAfter(1);
        await job.sleep("nap", 200);
        return [job.attempts, await job.children("c", children, [0])];
      })
    );
    assertEquals(await (await parents.add(null)).result(WOKEN), [1, ["child"]]);
  },

  "a failed attempt ends only after its running steps are stored": async (queue) => {
    let charges = 0;
    const charge = () => new Promise((resolve) => setTimeout(resolve, 200, ++charges));
    const mail = (attempts: number) => attempts < 3 ? Promise.reject(new Error("no")) : "sent";
    await using _ = queue.work(
      (job) =>
        Promise.all([
          job.step("charge", charge),
          job.step("mail", () => job.attempts).then(() => mail(job.attempts)),
        ]),
      AT_ONCE,
    );
    assertEquals([await (await queue.add(null)).result(SOON), charges], [[1, "sent"], 1]);
  },

  "an interrupted run starts and stores nothing, and skips catch": async (queue) => {
    using _warnings = captureWarnings(DEAD);
    for (const how of ["stop", "cancel", "timeout"]) {
      for (const ending of ["throws", "returns", "nests"]) {
        const did: string[] = [];
        const [started, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
        const worker = queue.work(async (job) => {
          const ship = async () => {
            started.resolve();
            await new Promise((resolve) => job.signal.addEventListener("abort", resolve));
            void job.log("late");
            void job.step("beside", () => did.push("beside"));
            ended.resolve();
            if (ending === "throws") throw job.signal.reason;
            if (ending === "nests") await job.step("inner", () => did.push("inner"));
          };
          await job.step("ship", ship).then(() => did.push("then"), () => did.push("catch"));
        }, { drainMs: 0, ...how === "timeout" && { timeoutMs: 500 } });
        const job = await queue.add(null, { attempts: 1 });
        await started.promise;
        if (how === "stop") await worker.stop();
        if (how === "cancel") await job.cancel({ force: true });
        await ended.promise;
        await until(job, { stop: "waiting", cancel: "cancelled", timeout: "dead" }[how]!);
        await worker.stop();
        const { steps = [], logs = [] } = (await job.info({ steps: true }))!;
        assertEquals([how, ending, did, steps, logs], [how, ending, [], [], []]);
        await job.cancel();
      }
    }
  },

  "a step that ran but cannot be stored skips catch": async (queue) => {
    using _warnings = captureWarnings(DEAD);
    const caught: unknown[] = [];
    await using worker = queue.work(async (job) => {
      const ship = async () => {
        if (job.data === "cancelled") await queue.job(job.ref).cancel({ force: true });
        return job.data === "bigint" ? 1n : "x".repeat(job.data === "large" ? 5_000_000 : 1);
      };
      await job.step("ship", ship).catch((error) => caught.push(error));
    });
    for (const data of ["cancelled", "bigint", "large"]) await queue.add(data);
    await poll(() => worker.stats().failed + worker.stats().handled === 3n);
    assertEquals(caught, []);
  },

  "a step that has thrown can be tried again in the same run": async (queue) => {
    await using _ = queue.work((job) =>
      job.step("a", () => Promise.reject(new Error("no"))).catch(() => job.step("a", () => 1))
    );
    assertEquals(await (await queue.add(null, { attempts: 1 })).result(SOON), 1);
  },

  "children in a queue that does not exist fail the attempt": async (queue, _, client) => {
    using _warnings = captureWarnings(DEAD);
    await using _worker = queue.work((job) => job.children("c", client.queue("missing"), [0]));
    const job = await queue.add(null, { attempts: 1 });
    await assertRejects(() => job.result(SOON), JobError, "not found");
  },

  "invalid or excess steps fail the job with a typed error": async (queue) => {
    const codes: Record<string, unknown> = {};
    await using _ = queue.work(async (job) => {
      const step = (name: string, value: unknown = 0) => job.step(name, () => value);
      if (job.data === "twice") await step("a").then(() => step("a"));
      if (job.data === "large") String(await step("a", "x".repeat(20 * 1024 * 1024)));
      if (job.data === "no JSON") String(await step("a", new WeakMap()));
      if (job.data === "queue") await job.children("a", {} as never, [1]);
      if (job.data === "delay") await job.sleep("a", NaN);
      await Promise.all(Array.from({ length: 1001 }, (_, at) => step(`${at}`)));
    }, {
      ...AT_ONCE,
      onError: (error, { data }) => void (codes[`${data}`] = (error as JobError).code),
    });
    const attempts = [];
    for (const data of ["twice", "large", "queue", "delay", "many", "no JSON"]) {
      const job = await queue.add(data, { attempts: 2 });
      await until(job, "dead");
      attempts.push([codes[data], (await job.info())!.attempts]);
    }
    const [misuse, limit] = [["invalid_argument", 2], ["limit_exceeded", 1]];
    const unstored = ["invalid_argument", 1];
    assertEquals(attempts, [misuse, unstored, misuse, misuse, limit, unstored]);
  },
};

Deno.test("job steps, sleeps and child jobs work against a broker", async (context) => {
  await using broker = await start(Object.keys(TESTS).map((_, at) => `own-${at}`));
  for (const [at, [name, test]] of Object.entries(TESTS).entries()) {
    await using client = await connectTo(broker, { namespace: `own-${at}` });
    await context.step(name, () => test(client.queue("events"), client.queue("orders"), client));
  }
});

Deno.test("a parent job resumes after its worker and the broker are restarted", async () => {
  await using broker = await start(["own"]);
  const connect = () => connectTo(broker, { namespace: "own" });
  const runs: string[] = [];
  const work = (client: FelixClient) =>
    client.queue("events").work(async (job) => {
      await job.step("charge", () => runs.push("charge"));
      return await job.children("labels", client.queue("orders"), ["a", "b"]);
    });
  {
    await using before = await connect();
    work(before);
    await until(await before.queue("events").add(null, { id: "order" }), "parked");
  }
  await broker.restart();
  await using client = await connect();
  work(client);
  client.queue("orders").work(({ data }) => (runs.push(`${data}`), `${data}!`));
  assertEquals(await client.queue("events").job("order").result(SOON), ["a!", "b!"]);
  assertEquals(runs.sort(), ["a", "b", "charge"]);
});
