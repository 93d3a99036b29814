// What a worker keeps of the jobs that it has parked (spec/jobs.md §8): a resting run must take the
// path that a replay would take, whatever happens to its job in between.

import type { HandlerJob, JobHandle, QueueHandle } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll, sleep } from "../support/poll.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

type Handler = (job: HandlerJob) => Promise<unknown>;

const ONCE = { attempts: 1 };
const decline = () => Promise.reject(new Error("declined"));

/** Stores enough entries for a run to rest. */
const lengthen = (job: HandlerJob) =>
  Promise.all(Array.from({ length: 10 }, (_, at) => job.step(`first ${at}`, () => at)));

const reaches = (job: JobHandle, ...states: string[]) =>
  poll(async () => states.includes((await job.info())!.state), { everyMs: 2 });

/** Sends a value to a parked job, and waits until the job has gone as far as it can. */
async function answer(job: JobHandle, name: string, value: unknown = name): Promise<void> {
  await job.send(name, value);
  await reaches(job, "parked", "completed", "dead");
}

/** A worker that counts the starts of its handler, and can leave the jobs to others for a while. */
function counting(queue: QueueHandle, handler: Handler, concurrency = 1) {
  let busy = Promise.withResolvers<() => void>();
  const worker = queue.work((job) => {
    if (job.data === "busy") return new Promise<void>(busy.resolve);
    counted.starts++;
    return handler(job);
  }, { concurrency, prefetch: 0, onError: () => "deadLetter" });
  const counted = {
    starts: 0,
    async whileBusy(run: () => Promise<unknown>): Promise<void> {
      busy = Promise.withResolvers();
      await queue.add("busy");
      const end = await busy.promise;
      await run().finally(end);
    },
    [Symbol.asyncDispose]: () => worker[Symbol.asyncDispose](),
  };
  return counted;
}

async function elsewhere(queue: QueueHandle, handler: Handler, run: () => Promise<unknown>) {
  await using _ = queue.work(handler, { onError: () => "deadLetter" });
  await run();
}

const chat = (before: (job: HandlerJob) => unknown = lengthen): Handler => async (job) => {
  await before(job);
  return [await job.waitFor("a"), await job.waitFor("b"), await job.waitFor("c")];
};

async function startsOf(queue: QueueHandle, handler: Handler): Promise<number> {
  await using worker = counting(queue, handler);
  const job = await queue.add(0);
  await reaches(job, "parked");
  for (const name of ["a", "b", "c"]) await answer(job, name);
  assertEquals(await job.result(), ["a", "b", "c"]);
  return worker.starts;
}

/** A run rests only for a second, so on a slow machine one of several tries must suffice. */
const assertRests = (startsOf: () => Promise<number>) => poll(async () => await startsOf() === 1);

/** What a generated handler does before each of its waits. */
const TURNS = {
  nothing: () => Promise.resolve(""),
  step: (job, name) => job.step(name, () => name),
  log: (job, name) => job.log(name).then(() => ""),
  sleep: (job, name) => job.sleep(name, 0).then(() => ""),
  caught: (job, name) => job.step(name, () => Promise.reject(), { attempts: 1 }).catch(() => "!"),
  output: (job, name) => Promise.resolve(job.output.write(name)).then(() => ""),
} satisfies Record<string, (job: HandlerJob, name: string) => Promise<string>>;

const turns = fc.array(
  fc.record({
    does: fc.constantFrom("step", "log", ...Object.keys(TURNS) as (keyof typeof TURNS)[]),
    waits: fc.constantFrom("alone", "in a race", "in a step"),
    isElsewhere: fc.boolean(),
  }),
  { minLength: 3, maxLength: 6 },
);

testsOnOneBroker("parked jobs", { durable: true }, {
  "a long job continues where it waits, and a short one is replayed": onQueue(async (queue) => {
    await assertRests(() => startsOf(queue, chat()));
    assertEquals(await startsOf(queue, chat(() => {})), 4);
  }),

  "a run that a replay could differ from does not rest": onQueue(async (queue) => {
    const differences = [(job: HandlerJob) => job.signal, TURNS.caught, TURNS.output];
    for (const differ of differences) {
      const before = (job: HandlerJob) => Promise.all([lengthen(job), differ(job, "x")]);
      assertEquals(await startsOf(queue, chat(before)), 4);
    }
  }),

  "a run that began a second ago is replayed, so its variables are renewed": onQueue(
    async (queue) => {
      await using _ = queue.work(async (job) => {
        const startMs = performance.now();
        await lengthen(job);
        for (let nap = 0; nap < 4; nap++) await job.sleep(`nap ${nap}`, 300);
        return performance.now() - startMs > 1100;
      });
      await poll(async () => await (await queue.add(0)).result() === false);
    },
  ),

  "a value that has waited for a pause comes before the paused step": onQueue(async (queue) => {
    for (const scope of [{ wholeQueue: true }, { wholeKey: true }]) {
      let calls = 0;
      await using _ = queue.work((job) => {
        const stop = job.waitFor("stop");
        return Promise.race([stop, job.step("ask", () => (calls++, job.retryAfter(300, scope)))]);
      });
      const job = await queue.add(0, { key: "ada" });
      await reaches(job, "parked", "retrying");
      await job.send("stop", "stopped");
      const before = calls;
      assertEquals(await job.result({ timeoutMs: 20_000 }), "stopped");
      assert(calls <= before + 1, `${calls - before} calls after the value`);
    }
  }),

  "a sleep that has ended comes before a step that pauses at once": onQueue(async (queue) => {
    const ask = (job: HandlerJob) => job.step("ask", () => job.retryAfter(50));
    const limit = (job: HandlerJob) => job.sleep("limit", 200);
    const races: Handler[] = [
      (job) => Promise.race([limit(job), ask(job)]),
      (job) => Promise.race([ask(job), limit(job)]),
      (job) => Promise.race([job.step("a", () => ask(job)), job.step("b", () => limit(job))]),
    ];
    await using _ = queue.work(async (job) => {
      await races[job.data as number]!(job);
      await job.step("tidy", () => sleep(5));
      return await job.step("report", () => "late");
    });
    for (const at of races.keys()) {
      assertEquals(await (await queue.add(at)).result({ timeoutMs: 20_000 }), "late");
    }
  }),

  "a pause starts no further step of other branches": onQueue(async (queue) => {
    const started: number[] = [];
    let answers: Promise<void> | undefined;
    await using _ = queue.work((job) =>
      Promise.all([0, 1, 2].map(async (branch) => {
        await job.step(`first ${branch}`, async () => {
          await (answers ??= sleep(20));
          if (branch < 2) return;
          // By now the other steps have their outcomes, which are not stored yet.
          for (let tick = 0; tick < 50; tick++) await Promise.resolve();
          await job.retryAfter(1e9);
        });
        await job.step(`second ${branch}`, () => started.push(branch));
      }))
    );
    await reaches(await queue.add(0), "retrying");
    assertEquals(started, []);
  }),

  "a step's pause leaves the failure of another branch final": onQueue(async (queue) => {
    for (const isNested of [false, true]) {
      const calls: string[] = [];
      const [refunding, paused] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const branches = (job: HandlerJob) =>
        Promise.all([
          job.step("ask", async () => {
            await refunding.promise;
            paused.resolve();
            if (calls.push("ask") === 3) await job.retryAfter(50);
          }),
          job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).then(
            () => "charged",
            () =>
              job.step("refund", async () => {
                calls.push("refund");
                refunding.resolve();
                await paused.promise;
                return "refunded";
              }),
          ),
        ]).then(([, outcome]) => outcome);
      await using _ = queue.work((job) =>
        isNested ? job.step("order", () => branches(job)) : branches(job)
      );
      const outcome = await (await queue.add(0)).result();
      assertEquals([outcome, calls], ["refunded", ["charge", "refund", "ask", "ask"]]);
    }
  }),

  "a pause in a step that follows a failure leaves it final": onQueue(async (queue) => {
    for (const isAtOnce of [true, false]) {
      const calls: string[] = [];
      await using _ = queue.work(async (job) => {
        try {
          await job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
        } catch {
          await job.step("refund", async () => {
            if (!isAtOnce) await sleep(5);
            if (calls.push("refund") === 2) await job.retryAfter(50);
          });
        }
      });
      await (await queue.add(0)).result();
      assertEquals(calls, ["charge", "refund", "refund"]);
    }
  }),

  "a step's pause takes back the failure of a call that it has awaited": onQueue(async (queue) => {
    for (const isNested of [false, true]) {
      let runs = 0;
      await using _ = queue.work((job) => {
        const order = () => {
          const charge = job.step("charge", () => ++runs > 1 || decline(), ONCE);
          return job.step("use", () => charge.catch(() => job.retryAfter(50)));
        };
        return isNested ? job.step("order", order) : order();
      });
      assertEquals(await (await queue.add(0)).result({ timeoutMs: 20_000 }), true);
    }
  }),

  "a failure is either taken back or compensated, never both": onQueue(async (queue) => {
    for (const isNested of [false, true]) {
      const calls: string[] = [];
      await using _ = queue.work((job) => {
        const declined = Promise.withResolvers<void>();
        const order = () =>
          Promise.all([
            job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE)
              .catch(async () => {
                declined.resolve();
                await sleep(50);
                await job.step("refund", () => void calls.push("refund"));
              }),
            job.step("ask", () =>
              calls.length > 1 || declined.promise.then(() => job.retryAfter(50))),
            job.step("audit", () =>
              sleep(1000)),
          ]);
        return isNested ? job.step("order", order) : order();
      });
      await (await queue.add(0)).result({ timeoutMs: 20_000 });
      // A pause ends the handler at once, but a step's function continues.
      assertEquals(calls, ["charge", isNested ? "refund" : "charge"]);
    }
  }),

  "a replay that a pause awaits does not act on a failure taken back": onQueue(async (queue) => {
    const calls: string[] = [];
    let asks = 0;
    await using _ = queue.work((job) =>
      Promise.all([
        job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(async () => {
          await job.idempotencyKey("refund");
          await job.step("refund", () => void calls.push("refund"));
        }),
        job.step("audit", () => {}),
        job.step("ask", () => ++asks > 3 || job.retryAfter(50)),
      ])
    );
    await (await queue.add(0)).result({ timeoutMs: 20_000 });
    assertEquals(calls.length, 2, calls.join());
  }),

  "each parallel step's pause takes back its own failure": onQueue(async (queue) => {
    const runs = { a: 0, b: 0 };
    await using _ = queue.work((job) =>
      Promise.all(
        (["a", "b"] as const).map((name) =>
          job.step(name, () =>
            job.step(`${name} charge`, () =>
              sleep(5).then(() =>
                ++runs[name] > 1 || decline()
              ), ONCE)
              .catch(() =>
                sleep(50).then(() => job.retryAfter(50))
              ))
        ),
      )
    );
    assertEquals(await (await queue.add(0)).result({ timeoutMs: 20_000 }), [true, true]);
  }),

  "a pause leaves a failure final whose response is yet to be replayed": onQueue(async (queue) => {
    const calls: string[] = [];
    await using _ = queue.work((job) => {
      const [declined, refunded] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const pay = job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(
        async () => {
          declined.resolve();
          await sleep(50);
          await job.step("refund", () => void calls.push("refund"));
          refunded.resolve();
        },
      );
      const ask = job.step("ask", async () => {
        await (calls.length < 2 ? refunded : declined).promise;
        if (calls.push("ask") < 5) await job.retryAfter(50);
      });
      return Promise.all([ask, pay]);
    });
    await (await queue.add(0)).result({ timeoutMs: 20_000 });
    assertEquals(calls, ["charge", "refund", "ask", "ask", "ask"]);
  }),

  "a pause takes back only the latest of a step's failures": onQueue(async (queue) => {
    const calls: string[] = [];
    const once = (name: string) => calls.includes(name) || (calls.push(name), decline());
    await using _ = queue.work((job) =>
      job.step("order", () =>
        Promise.all([
          job.step("charge", () => once("charge"), ONCE)
            .catch(() => sleep(200).then(() => job.step("refund", () => "refunded"))),
          job.step("mail", () => sleep(20).then(() => once("mail")), ONCE)
            .catch(() => job.retryAfter(50)),
        ]))
    );
    assertEquals(await (await queue.add(0)).result(), ["refunded", true]);
  }),

  "a paused step does not time out while another one runs": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    const limited = { ...ONCE, timeoutMs: 2000 };
    await using _ = queue.work((job) => {
      let isFirstRun = false;
      const slow = () => job.step("slow", () => (isFirstRun = true, sleep(2500)));
      const ask = () => job.step("ask", () => isFirstRun && job.retryAfter(50), limited);
      return job.data === "beside"
        ? Promise.all([slow(), job.step("outer", ask, limited)])
        : job.step("outer", () => Promise.all([slow(), ask()]), limited);
    });
    await (await queue.add("beside")).result();
    const inside = await queue.add("inside");
    await assertRejects(() => inside.result(), JobError, "timed out");
  }),

  "one pause takes back the failures of a whole fan-out in a step": onQueue(async (queue) => {
    const failed = new Set<string>();
    const once = (name: string) => failed.has(name) || (failed.add(name), decline());
    let runs = 0;
    await using _ = queue.work((job) =>
      job.step("order", () => {
        runs++;
        const mail = (name: string) =>
          job.step(name, () => once(name), ONCE).catch(() => job.retryAfter(50));
        return Promise.all([...[..."abcd"].map(mail), job.step("audit", () => sleep(1000))]);
      })
    );
    await (await queue.add(0)).result();
    assertEquals(runs, 2);
  }),

  "a step that continues past a pause inside it runs its further steps": onQueue(async (queue) => {
    await using _ = queue.work((job) =>
      job.step("order", async () => {
        const mail = job.step("mail", decline, ONCE).catch(() => job.retryAfter(50));
        await Promise.race([mail, job.step("mirror", () => sleep(200))]);
        return await job.step("ship", () => "shipped");
      })
    );
    assertEquals(await (await queue.add(0)).result({ timeoutMs: 20_000 }), "shipped");
  }),

  "a step that continues past a pause inside it can still time out": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    await using _ = queue.work((job) =>
      job.step("order", async () => {
        await job.step("ask", () => void job.retryAfter(50));
        await new Promise(() => {});
      }, { ...ONCE, timeoutMs: 1000 })
    );
    const job = await queue.add(0);
    await assertRejects(() => job.result({ timeoutMs: 20_000 }), JobError, "timed out");
  }),

  "a step that compensates a call of its caller leaves it final": onQueue(async (queue) => {
    for (const isNested of [false, true]) {
      const calls: string[] = [];
      await using _ = queue.work((job) => {
        const refund = () =>
          job.step("refund", () => calls.push("refund") > 2 || job.retryAfter(50));
        const order = () => {
          const charge = job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
          return job.step("settle", () => charge.catch(refund));
        };
        return isNested ? job.step("order", order) : order();
      });
      await (await queue.add(0)).result({ timeoutMs: 20_000 });
      assertEquals(calls, ["charge", "refund", "refund"]);
    }
  }),

  "a deploy can replace the response to a failure with a pause": onQueue(async (queue) => {
    let [runs, isDeployed] = [0, false];
    await using _ = queue.work((job) =>
      job.step("charge", () => ++runs > 1 || decline(), ONCE).catch(async () => {
        if (isDeployed) await job.retryAfter(50);
        await job.step("alert", () => {});
        await job.waitFor("fixed");
      })
    );
    const job = await queue.add(0);
    await reaches(job, "parked");
    isDeployed = true;
    await job.send("fixed", 1);
    assertEquals(await job.result({ timeoutMs: 20_000 }), true);
  }),

  "a pause beside a compensation inside a step leaves the failure final": onQueue(async (queue) => {
    const calls: string[] = [];
    await using _ = queue.work((job) =>
      job.step(
        "order",
        () =>
          job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(() => {
            const isFirstRun = calls.length === 1;
            const refund = job.step("refund", () => void calls.push("refund"));
            return Promise.all([refund, isFirstRun && job.retryAfter(50)]);
          }),
      )
    );
    await (await queue.add(0)).result({ timeoutMs: 20_000 });
    assertEquals(calls, ["charge", "refund"]);
  }),

  "a report that comes while the job is parked is made by a replay": onQueue(async (queue) => {
    const late = Promise.withResolvers<void>();
    await using _ = counting(queue, async (job) => {
      await lengthen(job);
      await Promise.all([job.waitFor("a"), late.promise.then(() => job.log("late"))]);
    });
    const job = await queue.add(0);
    await reaches(job, "parked");
    late.resolve();
    await answer(job, "a");
    assertEquals((await job.info())!.logs?.map(({ text }) => text), ["late"]);
  }),

  "a deploy's steps in between count, and a cancel ends the run": onQueue(async (queue) => {
    const version = (name: string): Handler => async (job) => {
      await lengthen(job);
      await job.waitFor("a");
      const chosen = await job.step("choose", () => name);
      return [chosen, await job.waitFor("b")];
    };
    await using worker = counting(queue, version("old"));
    const [job, cancelled] = [await queue.add(0), await queue.add(0)];
    await Promise.all([reaches(job, "parked"), reaches(cancelled, "parked")]);
    await worker.whileBusy(() => elsewhere(queue, version("new"), () => answer(job, "a")));
    await cancelled.cancel();
    assertEquals(await cancelled.send("a", 1), "late");
    await answer(job, "b");
    assertEquals([await job.result(), worker.starts], [["new", "b"], 3]);
    assertEquals((await job.info())!.errors, undefined);
  }),

  "a log line of another worker's run stays": onQueue(async (queue) => {
    const version = (name: string): Handler => async (job) => {
      await lengthen(job);
      await job.waitFor("a");
      await job.step("log", async () => {
        await job.log(name);
        if (name === "new") await job.retryAfter(1e9);
      });
    };
    await using worker = counting(queue, version("old"));
    const job = await queue.add(0);
    await reaches(job, "parked");
    const pause = () => job.send("a", 1).then(() => reaches(job, "retrying"));
    await worker.whileBusy(() => elsewhere(queue, version("new"), pause));
    await job.promote();
    await job.result();
    assertEquals((await job.info())!.logs!.map(({ text }) => text), ["new", "old"]);
  }),

  "a rerun in between runs its step again": onQueue(async (queue) => {
    let runs = 0;
    const handler = (dies: boolean): Handler => async (job) => {
      await lengthen(job);
      const run = await job.step("count", () => ++runs);
      await job.waitFor("a");
      if (dies) throw new Error("stuck");
      return run;
    };
    await using worker = counting(queue, handler(false));
    const job = await queue.add(0);
    await reaches(job, "parked");
    await worker.whileBusy(() => elsewhere(queue, handler(true), () => answer(job, "a")));
    await assertRejects(() => job.result(), JobError, "stuck");
    await job.retry({ rerun: ["count"] });
    assertEquals(await job.result(), 2);
  }),

  "a restart in between gives the job its new data": onQueue(async (queue) => {
    const handler: Handler = async (job) => {
      await lengthen(job);
      const value = await job.waitFor("a");
      return job.data === 0 ? job.restart(1) : [job.data, value];
    };
    await using worker = counting(queue, handler);
    const job = await queue.add(0);
    await reaches(job, "parked");
    await worker.whileBusy(() =>
      elsewhere(queue, handler, async () => {
        await job.send("a", "first");
        await poll(async () => {
          const { data, state } = (await job.info())!;
          return data === 1 && state === "parked";
        });
      })
    );
    await answer(job, "a", "second");
    assertEquals(await job.result(), [1, "second"]);
  }),

  "of several idle workers, the one that has parked a job gets it": onQueue(
    async (queue) => {
      const handler: Handler = async (job) => {
        await lengthen(job);
        for (let turn = 0; turn < 8; turn++) await job.waitFor(`${turn}`);
      };
      await assertRests(async () => {
        await using stack = new AsyncDisposableStack();
        const workers = [1, 2, 3, 4].map(() => stack.use(counting(queue, handler, 2)));
        const job = await queue.add(0);
        await reaches(job, "parked");
        for (let turn = 0; turn < 8; turn++) await answer(job, `${turn}`);
        return workers.reduce((sum, { starts }) => sum + starts, 0);
      });
    },
  ),

  "a value and the claim that it causes share one fsync": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const queue = client.queue("events");
    const fsyncs = () => broker.metric("felix_storage_sync_total");
    const costs: number[] = [];
    let before = 0;
    await using _ = queue.work(async (job) => {
      await job.waitFor("go");
      await job.step("count", async () => costs.push(await fsyncs() - before));
    });
    for (let turn = 0; turn < 9; turn++) {
      const job = await queue.add(0);
      await reaches(job, "parked");
      before = await fsyncs();
      await answer(job, "go");
    }
    assertEquals(Math.min(...costs), 1);
  },

  "generated handlers end alike on any mix of two workers": onQueue(async (queue) => {
    const property = fc.asyncProperty(turns, async (turns) => {
      const handler: Handler = async (job) => {
        await lengthen(job);
        const path = [];
        for (const [at, { does, waits }] of turns.entries()) {
          path.push(await TURNS[does](job, `${does} ${at}`));
          const wait = () => job.waitFor(`${at}`);
          if (waits === "alone") path.push(await wait());
          else if (waits === "in a step") path.push(await job.step(`around ${at}`, wait));
          else path.push(await Promise.race([wait(), job.sleep(`limit ${at}`, 1e9)]));
        }
        return path;
      };
      await using worker = counting(queue, handler);
      const job = await queue.add(0);
      await reaches(job, "parked");
      for (const [at, { isElsewhere }] of turns.entries()) {
        const turn = () => answer(job, `${at}`);
        await (isElsewhere ? worker.whileBusy(() => elsewhere(queue, handler, turn)) : turn());
      }
      const named = (kind: string) =>
        turns.flatMap(({ does }, at) => does === kind ? `${does} ${at}` : []);
      const path = turns.flatMap(({ does }, at) => [
        does === "step" ? `step ${at}` : does === "caught" ? "!" : "",
        `${at}`,
      ]);
      const items = await Array.fromAsync(job.output());
      assertEquals(await job.result(), path);
      assertEquals((await job.info())!.logs?.map(({ text }) => text) ?? [], named("log"));
      assertEquals(items.flatMap((item) => "data" in item ? item.data : []), named("output"));
    });
    await fc.assert(property, { numRuns: 25 });
  }),
});
