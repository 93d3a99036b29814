// What a handler's calls promise beyond the order of a replay (spec/jobs.md §8), in virtual time.

import type { FelixClient, HandlerJob, JobHandle, QueueHandle, WorkOptions } from "@felix/client";
import { JobError, TimeoutError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const DAY_MS = 86_400_000;
const SOON = { timeoutMs: 60_000 };
const ONCE = { attempts: 1 };
const QUICK = { retry: { baseMs: 10 } };

interface Scene {
  readonly cluster: SimulatedCluster;
  readonly client: FelixClient;
  readonly queue: QueueHandle;
  readonly parts: QueueHandle;
}

class Declined extends Error {
  readonly code = 402;
}

function withQueues(test: (scene: Scene) => Promise<void>): Scenario {
  return {
    settings: { brokers: { FELIX_GROUP_MAX_ATTEMPTS: "5" } },
    async run(cluster) {
      for (const name of ["orders", "parts"]) await create(cluster, "stream", name);
      const client = await cluster.connect();
      await test({ cluster, client, queue: client.queue("orders"), parts: client.queue("parts") });
    },
  };
}

const until = (job: JobHandle, state: string) =>
  poll(async () => (await job.info())?.state === state, { what: `the state ${state}` });
const fail = (message = "no"): never => {
  throw new Error(message);
};

/** Runs one job to its end on a worker of its own; resolves to its last state. */
async function runOne(
  queue: QueueHandle,
  handler: (job: HandlerJob) => unknown,
  options: WorkOptions = {},
  added: { attempts?: number } = {},
) {
  await using _ = queue.work(handler, { ...QUICK, ...options });
  const job = await queue.add(null, added);
  await job.result(SOON).catch((error) => assert(error instanceof JobError, error));
  return (await job.info({ steps: true }))!;
}

export const SCENARIOS: Scenarios = {
  "progress renews default attempts, and no others": withQueues(async ({ queue }) => {
    const campaign = (runs: Record<string, number> = {}) => async (job: HandlerJob) => {
      for (const name of ["a", "b", "c"]) {
        if ((runs[name] = (runs[name] ?? 0) + 1) <= 4) fail();
        await job.step(name, () => {});
      }
    };
    assertEquals((await runOne(queue, campaign())).state, "completed");
    assertEquals((await runOne(queue, campaign(), {}, { attempts: 5 })).state, "dead");
    const retry = { baseMs: 10, maxAttempts: 5 };
    assertEquals((await runOne(queue, campaign(), { retry })).state, "dead");
    const last: boolean[] = [];
    await runOne(queue, async (job) => {
      if (last.length === 4) await job.step("late", () => assert(job.isLastAttempt));
      fail(`${last.push(job.isLastAttempt)}`);
    });
    assertEquals(last, [...new Array(8).fill(false), true]);
    await queue.configure({ attempts: 5 });
    assertEquals((await runOne(queue, campaign())).state, "dead");
  }),

  "a step has attempts and a timeout of its own": withQueues(async ({ queue }) => {
    const did: unknown[] = [];
    let isDown = true;
    await using _ = queue.work(async (job) => {
      try {
        return await job.step("charge", async ({ attempt, signal }) => {
          did.push([job.attempts, attempt]);
          if (!isDown) return "paid";
          await new Promise((resolve) => signal.addEventListener("abort", resolve));
          return "too late";
        }, { attempts: 3, backoff: { baseMs: 5000 }, timeoutMs: 1000 });
      } catch (error) {
        await job.step("release", () => did.push(error instanceof TimeoutError));
        throw error;
      }
    }, { onError: () => ({ nack: { delayMs: 1 } }) });
    const job = await queue.add(null);
    await assertRejects(() => job.result(SOON), JobError, 'the step "charge" timed out');
    assertEquals(did.splice(0), [[1, 1], [1, 2], [1, 3], true]);
    const [charge] = (await job.info({ steps: true }))!.calls!;
    assertEquals([charge!.kind, charge!.failures!.length], ["failed", 3]);
    isDown = false;
    await job.retry();
    assertEquals([await job.result(SOON), did], ["paid", [[1, 1]]]);
  }),

  "a caught error keeps its class, or ends the job": withQueues(async ({ queue }) => {
    let charges = 0;
    const handler = async (job: HandlerJob) => {
      const charge = () => Promise.reject(new Declined(`${++charges}`, { cause: 7 }));
      const error = await job.step("card", charge, ONCE).catch((error) => error);
      if (!(error instanceof Declined)) throw error;
      await job.sleep("nap", 5000);
      return [error.message, error.code, error.cause];
    };
    const job = await queue.add(null);
    for (const state of ["parked", "dead"]) {
      await using _ = queue.work(handler);
      await until(job, state);
    }
    assertMatch((await job.info())!.error!, /list its class in the worker's `errors`/);
    await using _ = queue.work(handler, { errors: [Declined] });
    await job.retry();
    assertEquals([await job.result(SOON), charges], [["1", 402, 7], 1]);
  }),

  "a failure stands, unless the handler responds with retryAfter": withQueues(async ({ queue }) => {
    const responses: [(job: HandlerJob, error: unknown) => unknown, unknown][] = [
      [() => fail("reworded"), ["dead", 5, 1]],
      [
        (job, cause) => job.log("alert").then(() => Promise.reject(new Error("", { cause }))),
        ["dead", 1, 1],
      ],
      [(job) => job.retryAfter(100), ["completed", 1, 3]],
      [(job) => sleep(500).then(() => job.retryAfter(100, { steps: ["a"] })), ["completed", 1, 3]],
    ];
    for (const [respond, expected] of responses) {
      let runs = 0;
      const { state, attempts } = await runOne(
        queue,
        (job) =>
          Promise.all([
            job.step("a", () => ++runs < 3 && fail(), ONCE).catch((error) => respond(job, error)),
            job.step("b", () => sleep(100)).then(() => job.step("c", () => "c")),
          ]),
        {},
        { attempts: 5 },
      );
      assertEquals([state, attempts, runs], expected);
    }
  }),

  "a failure that was compensated and rethrown is final": withQueues(async ({ queue, parts }) => {
    const did: string[] = [];
    await using _ = queue.work(async (job) => {
      try {
        await job.step("charge", () => did.push("charge") === 1 && fail(), ONCE);
      } catch (error) {
        await job.sleep("grace", 100);
        await job.step("release", () => did.push("release"));
        throw error;
      }
    }, QUICK);
    const job = await queue.add(null);
    await until(job, "dead");
    assertEquals([did, (await job.info())!.attempts], [["charge", "release"], 1]);
    await job.retry();
    await job.result(SOON);
    let runs = 0;
    const loop = await runOne(parts, async (job) => {
      let last;
      for (const tries of [0, 1]) {
        last = await job.step("a", () => ++runs <= 2 && fail(), ONCE).catch((error) => error);
        if (last === false) return;
        await job.sleep(`pause ${tries}`, 100);
      }
      throw last;
    });
    assertEquals([loop.state, runs], ["dead", 2]);
  }),

  "a worker's `steps` retry a step before the handler sees its error": withQueues(async (scene) => {
    const steps = { attempts: 3, retryIf: (error: unknown) => !(error instanceof Declined) };
    const outcomes = [];
    for (const [error, own] of [[Error, {}], [Declined, {}], [Error, { attempts: 2 }]] as const) {
      let runs = 0;
      const { state, attempts } = await runOne(
        scene.queue,
        (job) =>
          job.step("pay", () => ++runs < 3 && Promise.reject(new error()), own)
            .finally(() => job.step("tidy", () => {})),
        { steps },
      );
      outcomes.push([state, attempts, runs]);
    }
    assertEquals(outcomes, [["completed", 1, 3], ["dead", 1, 1], ["dead", 1, 2]]);
    assertThrows(() => scene.queue.work(() => {}, { steps: { attempts: 0 } }));
  }),

  "by default, a step has its job's attempts, and no more": withQueues(async ({ queue }) => {
    for (const [failures, expected] of [[4, ["completed", 1, 5]], [5, ["dead", 1, 5]]] as const) {
      let runs = 0;
      const { state, attempts } = await runOne(
        queue,
        (job) =>
          job.step("a", () => ++runs <= failures && fail())
            .finally(() => job.step("tidy", () => {})),
      );
      assertEquals<unknown>([state, attempts, runs], expected);
    }
  }),

  "a copy of an error leads to no other branch": withQueues(async ({ queue }) => {
    for (const otherwise of ["step", "return", "throw"]) {
      const did: string[] = [];
      const handler = async (job: HandlerJob) => {
        const charge = () => (did.push("charge"), Promise.reject(new Declined()));
        const error = await job.step("card", charge, { attempts: 1 }).catch((error) => error);
        await job.step("note", () => {});
        if (error instanceof Declined) return await job.sleep("nap", 5000);
        if (otherwise === "throw") throw error;
        if (otherwise === "step") await job.step("ship", () => did.push("ship"));
      };
      const job = await queue.add(null);
      for (const state of ["parked", "dead"]) {
        await using _ = queue.work(handler);
        await until(job, state);
      }
      assertMatch((await job.info())!.error!, /list its class/);
      await using _ = queue.work(handler, { errors: [Declined] });
      await job.retry();
      await job.result(SOON);
      assertEquals(did, ["charge"]);
    }
  }),

  "a partial copy of an error lets other branches continue": withQueues(async ({ queue }) => {
    const cut = () => Promise.reject(Object.assign(new Error(), { socket: sleep }));
    const { state } = await runOne(queue, async (job) => {
      await job.step("cut", cut).catch(() => {});
      await Promise.all([
        job.sleep("nap", 3000).then(() => job.step("new", () => {})),
        job.step("outer", () => job.step("inner", () => {})).then(() => job.sleep("long", 9000)),
      ]);
    });
    assertEquals(state, "completed");
  }),

  "a rerun may lead to another branch after a partial error": withQueues(async ({ queue }) => {
    const cut = () => Promise.reject(Object.assign(new Error(), { socket: sleep }));
    await using _ = queue.work(async (job) => {
      await job.step("cut", cut).catch(() => {});
      if (await job.waitFor("approval")) return await job.step("ship", () => "shipped");
      await job.step("apologize", () => {});
      fail("rejected");
    });
    const job = await queue.add(null, { attempts: 1 });
    await job.send("approval", false);
    await until(job, "dead");
    await job.retry({ rerun: ["approval"] });
    await job.send("approval", true);
    assertEquals(await job.result(SOON), "shipped");
  }),

  "a step that is not awaited runs before its job completes": withQueues(async ({ queue }) => {
    let mails = 0;
    const forgetful = (job: HandlerJob) =>
      void job.step("mail", () => sleep(500).then(() => mails++));
    for (const handler of [forgetful, (job: HandlerJob) => job.step("a", () => forgetful(job))]) {
      mails = 0;
      const { state, attempts } = await runOne(queue, handler);
      assertEquals([state, attempts, mails], ["completed", 1, 1]);
    }
  }),

  "a stopping worker loses no step that is not awaited": withQueues(async ({ queue }) => {
    for (const returnsLater of [false, true]) {
      let mails = 0;
      const handler = async (job: HandlerJob) => {
        await job.step("stop", () => (void first.stop(), sleep(100)));
        void job.step("mail", () => mails++);
        if (returnsLater) await job.log("sent");
      };
      const [first, job] = [queue.work(handler), await queue.add(null)];
      await first.done;
      await using _ = queue.work(handler);
      await job.result(SOON);
      assertEquals(mails, 1);
    }
  }),

  "a deploy changes steps unless the handler reads what a copy lacks": withQueues(async (scene) => {
    const thrown = () => Promise.reject(Object.assign(new Declined(), { body: ".".repeat(2000) }));
    const looks: [(error: Declined & { body: string }) => unknown, string][] = [
      [() => {}, "completed"],
      [(error) => error instanceof Error && error.code, "completed"],
      [(error) => error.body, "dead"],
    ];
    for (const [look, end] of looks) {
      const job = await scene.queue.add(null);
      for (const [step, state] of [["reserve", "parked"], ["hold", end]] as const) {
        await using _ = scene.queue.work(async (job) => {
          await job.step("enrich", thrown, ONCE).catch(look);
          await job.step(step, () => {});
          await job.sleep("nap", 5000);
        });
        await until(job, state);
      }
    }
    assert(!Object.hasOwn(Error, Symbol.hasInstance));
  }),

  "children end with their parent's queue": withQueues(async ({ cluster, queue, parts }) => {
    const runs: unknown[] = [];
    {
      await using _ = queue.work((job) => job.children("parts", parts, [1, 2, 3]));
      await until(await queue.add(null), "parked");
    }
    await cluster.deleteStream("orders");
    await sleep(5000);
    parts.work((job) => void runs.push(job.data), { concurrency: 1 });
    await poll(async () =>
      (await Array.fromAsync(parts.jobs("cancelled"))).length + runs.length === 3
    );
    assertEquals(runs, []);
  }),

  "a failure is stored while other steps still run": withQueues(async ({ queue }) => {
    queue.work((job) =>
      Promise.any([job.step("primary", () => fail()), job.step("backup", () => sleep(DAY_MS))])
    );
    const job = await queue.add(null);
    await poll(async () => (await job.info({ steps: true }))!.calls?.[0]?.kind === "failed");
  }),

  "a value is late after its deadline, also without a worker": withQueues(async (scene) => {
    const { client, queue } = scene;
    const handler = (job: HandlerJob) =>
      job.waitFor("ok", { timeoutMs: 3000 }).catch(({ code }) => code);
    const [late, garbled] = await queue.addMany([{ data: 0 }, { data: 1 }]);
    const codec = { encode: String, decode: String };
    await client.queue("orders", { codec }).job(garbled!.id).send("ok", "not JSON");
    {
      await using _ = queue.work(handler);
      await until(late!, "parked");
      assertEquals(await garbled!.result(SOON), "invalid_argument");
    }
    await sleep(5000);
    assertEquals(await late!.send("ok", 1), "late");
    queue.work(handler);
    assertEquals(await late!.result(SOON), undefined);
  }),

  "a race is won by what ended first, also unobserved": withQueues(async ({ queue, parts }) => {
    const handler = (job: HandlerJob) =>
      Promise.race([
        job.children("child", parts, [job.data]).then(() => "child"),
        job.sleep("deadline", 5000).then(() => "deadline"),
      ]);
    const jobs = await queue.addMany([{ data: 3000 }, { data: 7000 }]);
    {
      await using _ = queue.work(handler);
      for (const job of jobs) await until(job, "parked");
    }
    parts.work(({ data }) => sleep(data as number));
    await sleep(10_000);
    await using worker = queue.work(handler);
    assertEquals(await Promise.all(jobs.map((job) => job.result(SOON))), ["child", "deadline"]);
    await worker.stop();
    const { result } = await runOne(
      queue,
      (job) =>
        Promise.race([job.step("slow", () => sleep(9000)), job.sleep("limit", 1000).then(() => 1)]),
    );
    assertEquals(result, 1);
    const hung = (job: HandlerJob) =>
      Promise.race([job.step("hung", () => sleep(DAY_MS)), job.sleep("limit", 100).then(() => 2)]);
    assertEquals((await runOne(queue, hung, { timeoutMs: 5000 })).result, 2);
  }),

  "I/O outside of a step does not wait for another branch": withQueues(async ({ queue }) => {
    const { result } = await runOne(queue, async (job) => {
      await Promise.race([job.sleep("deadline", DAY_MS), job.step("fast", () => 1)]);
      await sleep(700);
      return await job.step("next", () => "done");
    });
    assertEquals(result, "done");
    let runs = 0;
    const flaky = () => ++runs > 1 || Promise.reject(Object.assign(new Error(), { socket: sleep }));
    const rethrown = await runOne(queue, (job) =>
      Promise.race([
        job.sleep("deadline", DAY_MS),
        job.step("flaky", flaky, ONCE)
          .catch((error) => sleep(700).then(() => Promise.reject(error))),
      ]));
    assertEquals([rethrown.state, runs], ["dead", 1]);
  }),

  "children from other items fail the attempt": withQueues(async ({ queue, parts }) => {
    parts.work(({ data }) => data);
    for (const lists of [[[1, 2], [2, 1]], [[1], []], [[], [1]]]) {
      let runs = 0;
      const { state, error } = await runOne(queue, async (job) => {
        await job.children("c", parts, lists[Math.min(runs++, 1)]!).catch(() => fail("caught"));
        await job.sleep("nap", 100);
      });
      assertEquals([state, /"c" had .* before/.test(error!)], ["dead", true]);
    }
  }),

  "one retry of a parent retries all dead children": withQueues(async ({ queue, parts }) => {
    let isDown = true;
    parts.work(() => isDown && fail("outage"));
    const part = (job: HandlerJob, name: string) => job.children(name, parts, [0], { attempts: 1 });
    await using _ = queue.work(
      (job) =>
        job.data === "all"
          ? Promise.all(["a", "b", "c"].map((name) => part(job, name)))
          : part(job, "a").catch(() => fail("reworded")),
      QUICK,
    );
    const jobs = await queue.addMany([{ data: "all" }, { data: "reworded" }]);
    for (const job of jobs) await until(job, "dead");
    await poll(async () => (await parts.counts()).dead === 4);
    isDown = false;
    assertEquals(await queue.retryDead(), 2);
    for (const job of jobs) await job.result(SOON);
  }),

  "a limit refuses before the effect, and is final": withQueues(async ({ queue, parts }) => {
    const options = { onError: () => "nack" as const };
    let runs = 0;
    const many = (job: HandlerJob, length: number) =>
      Promise.all(Array.from({ length }, (_, at) => job.step(`${at}`, () => void runs++)));
    const unstorable = () => {
      const cycle: unknown[] = [++runs];
      cycle.push(cycle);
      return cycle;
    };
    const handlers = [
      (job: HandlerJob) => many(job, 1000).then(() => job.step("over", () => runs++)),
      (job: HandlerJob) => many(job, 997).then(() => job.children("over", parts, [1])),
      (job: HandlerJob) => job.step("unread", unstorable).then(({ length }) => length),
    ];
    const outcomes = [];
    for (const handler of handlers) {
      const { state, attempts } = await runOne(queue, handler, options);
      outcomes.push([state, attempts, runs]);
      runs = 0;
    }
    assertEquals(outcomes, [["dead", 1, 1000], ["dead", 1, 997], ["dead", 1, 1]]);
    assertEquals((await parts.counts()).waiting, 0);
    const sleeps = (job: HandlerJob) =>
      Promise.all(Array.from({ length: 1000 }, (_, at) => job.sleep(`${at}`, 1000))).then(() => 1);
    assertEquals((await runOne(queue, sleeps)).result, 1);
  }),

  "a schema judges a job once": withQueues(async ({ client }) => {
    const validate = (value: unknown) =>
      new Date(value as number).getTime() > Date.now()
        ? { value: new Date(value as number) }
        : { issues: [{ message: "is over" }] };
    const queue = client.queue<Date, number, number>("orders", {
      schema: { "~standard": { validate } },
    });
    const [dueMs, stale] = [Date.now() + 5000, await queue.add(Date.now() + 500)];
    await sleep(1000);
    queue.work((job) => job.sleep("nap", 10_000).then(() => job.data.getTime()));
    assertEquals(await (await queue.add(dueMs)).result(SOON), dueMs);
    await assertRejects(() => stale.result(SOON), JobError, "is over");
  }),

  "an idempotency key is stable, and unique": withQueues(async ({ cluster, queue, parts }) => {
    const keys: string[] = [];
    const handler = async (job: HandlerJob) => {
      keys.push(await job.idempotencyKey("a"));
      await job.step("b", async () => keys.push(await job.idempotencyKey("b")));
      await job.sleep("nap", 100);
    };
    for (const each of [queue, queue, parts]) await runOne(each, handler);
    await cluster.deleteStream("parts");
    await sleep(5000);
    await create(cluster, "stream", "parts");
    await runOne((await cluster.connect()).queue("parts"), handler);
    assertEquals(keys.map((key) => keys.indexOf(key)), [0, 1, 0, 3, 4, 3, 6, 7, 6, 9, 10, 9]);
    assertMatch(keys[0]!, /^[0-9a-f]{32}$/);
  }),

  "a value is set once, before or during its wait": withQueues(async ({ cluster, queue }) => {
    const early = await queue.add(DAY_MS, { id: "early" });
    assertEquals(await queue.job("early").send("ok", 1), "stored");
    await sleep(5000);
    assertEquals(await early.send("ok", 2), "duplicate");
    queue.work(async (job) => {
      const value = await job.waitFor("ok", { timeoutMs: job.data as number });
      await job.sleep("nap", 3000);
      return value ?? "timeout";
    });
    assertEquals(await early.result(SOON), 1);
    assertEquals([await early.send("ok", 3), await early.send("other", 3)], ["duplicate", "late"]);

    const [parked, brief] = await queue.addMany([{ data: DAY_MS }, { data: 100 }]);
    await sleep(1000);
    assertEquals(await brief!.send("ok", 1), "late");
    const leader = await cluster.leaderOf("orders");
    leader.kill();
    await nextLeader(cluster, "orders", leader);
    assertEquals(await parked!.send("ok", false), "stored");
    assertEquals([await parked!.result(SOON), await brief!.result(SOON)], [false, "timeout"]);

    const delayed = await queue.add(0, { delayMs: DAY_MS });
    assertEquals([await delayed.send("ok", 1), await delayed.promote()], ["stored", true]);
    assertEquals(await delayed.result(SOON), 1);
    await assertRejects(() => queue.job("nobody").send("ok", 1), JobError, "is unknown");
  }),

  "a sender's limits leave the job alive": withQueues(async ({ queue }) => {
    const job = await queue.add(null);
    const codes = [];
    for (const value of [undefined, "x".repeat(70_000)]) {
      codes.push(await job.send("a", value).catch(({ code }) => code));
    }
    assertEquals(codes, ["invalid_argument", "invalid_argument"]);
    // A name must not be able to add a member to the entry.
    const forged = 'x","kind":"step","name":"pay';
    for (let at = 0; at < 32; at++) await job.send(at ? `${at}` : forged, "x".repeat(65_000));
    assertEquals(
      await job.send("a", "x".repeat(65_000)).catch(({ code }) => code),
      "limit_exceeded",
    );
    queue.work((job) => job.step("pay", () => "paid"));
    assertEquals(await job.result(SOON), "paid");
  }),

  "a running step notices a value": withQueues(async ({ queue }) => {
    queue.work(async (job) => {
      const startMs = Date.now();
      const long = job.step("long", () => sleep(20_000));
      await Promise.race([long, job.waitFor("stop", { timeoutMs: DAY_MS })]);
      return Date.now() - startMs;
    });
    const job = await queue.add(null);
    await sleep(2000).then(() => job.send("stop", true));
    assert(await job.result(SOON) as number < 4000);
  }),
};

Deno.test("steps", asSteps(import.meta.url, SCENARIOS));
