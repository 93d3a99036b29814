// The job of the testing entry, which runs a handler without a broker.

import type { EndedJob, HandlerJob, JobEnding, QueueHandle } from "@felix/client";
import { JobError, TimeoutError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import process from "node:process";
import { testJob, TestJobError } from "../../testing.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const shipping = {} as QueueHandle<string, string>;

Deno.test("a test job runs a handler to its end, and records its calls", async () => {
  const handler = async (job: HandlerJob<string[]>) => {
    const charge = await job.step("charge", () => Promise.reject(new Error("no network")));
    const flaky = ({ attempt }: { attempt: number }) =>
      attempt < 3 ? Promise.reject() : new Date(0);
    const date = await job.step("date", flaky, { attempts: 3 });
    const labels = await job.children("labels", shipping, job.data);
    await job.sleep("nap", 1e9);
    await job.progress(1);
    const waits = ["ok", "toString"].map((name) => job.waitFor(name, { timeoutMs: 5 }));
    return [charge, date, labels, ...await Promise.all(waits)];
  };
  const job = testJob(["a"], {
    steps: { charge: () => "ch_1" },
    children: { labels: (item: string) => `${item}!` },
    values: { ok: true },
  });
  assertEquals(await handler(job), ["ch_1", new Date(0), ["a!"], true, undefined]);
  assertEquals(job.calls.slice(1, 5), [
    { kind: "step", name: "date" },
    { kind: "children", name: "labels", value: ["a"] },
    { kind: "sleep", name: "nap", value: 1e9 },
    { kind: "progress", value: 1 },
  ]);
});

Deno.test("a test job's wait that is over before it can be skipped still ends", async () => {
  // Each reading of the clock takes a millisecond, as on a busy machine.
  let nowMs = performance.now();
  Object.defineProperty(performance, "now", { value: () => nowMs++, configurable: true });
  try {
    for (let timeoutMs = 1; timeoutMs < 20; timeoutMs++) {
      assertEquals(await testJob(null).waitFor("value", { timeoutMs }), undefined);
    }
  } finally {
    Reflect.deleteProperty(performance, "now");
  }
});

Deno.test("a test job refuses a name twice, and ends at `retryAfter`", async () => {
  const job = testJob(null);
  await assertRejects(() => job.step("a", () => Promise.reject(new RangeError())), RangeError);
  await job.step("a", () => 1);
  await assertRejects(() => job.sleep("a", 1), TestJobError, "used twice");
  await assertRejects(() => job.retryAfter(50), TestJobError, "after 50 ms");
});

Deno.test("a test job retries a step as often as its job, before the handler sees it", async () => {
  const attempts: number[] = [];
  const handler = (job: HandlerJob) =>
    job.step("ship", (context) => Promise.reject(attempts.push(context.attempt))).catch(() => 0);
  await handler(testJob(null));
  assertEquals(attempts.splice(0), [1, 2, 3, 4, 5]);
  await testJob(null).run(handler);
  assertEquals(attempts.splice(0), [1, 2, 3, 4, 5]);
  await testJob(null).run(handler, { retry: { maxAttempts: 7 } });
  assertEquals(attempts.length, 7);
});

Deno.test("`retryAfter` runs a failed step again, also after a limiter's next call", async () => {
  let runs = 0;
  const result = await testJob(null).run((job) =>
    job.step("a", () => ++runs > 1 || Promise.reject(), { attempts: 1 }).catch(() => {
      void job.step("next in a limiter", () => {});
      return job.retryAfter(100);
    })
  );
  assertEquals([result, runs], [true, 2]);
});

Deno.test("a test job treats values as a worker does", async () => {
  const values = { picked: { items: new Set(["mug"]) } };
  assertEquals(await testJob(null, { values }).waitFor("picked"), values.picked);
  await assertRejects(() => testJob(new Set()).run(() => {}), Error, "data is a Set");
  await assertRejects(() => testJob(null).run(() => new Map()), TestJobError, "result is a Map");
  const job = testJob(null, { children: { labels: () => new Set() } });
  const error = await assertRejects(() => job.children("labels", shipping, ["a"]), JobError);
  assertEquals(error.code, "job_result_unusable");
});

Deno.test("a test job takes the branches that a worker would", async () => {
  const children = { labels: () => Promise.reject(new RangeError("no")) };
  const job = testJob(null, { values: { approved: 1 }, children });
  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const waits = ["rejected", "approved"].map((name) =>
    job.waitFor(name, { timeoutMs: 1000 }).then(() => name)
  );
  assertEquals(await Promise.race(waits), "approved");
  const slow = job.step(
    "slow",
    () => pause(5).then(() => job.sleep("inner", 1)).then(() => "step"),
  );
  assertEquals(await Promise.race([job.sleep("day", 86_400_000), slow]), "step");
  await assertRejects(
    () => job.step("hung", () => new Promise(() => {}), { timeoutMs: 5 }),
    TimeoutError,
  );
  await assertRejects(() => job.children("labels", shipping, ["a"]), JobError, "RangeError: no");
  await assertRejects(() => job.sleep("text", "3d" as never), TestJobError, "milliseconds");
  await job.sleep("last", 86_400_000);
});

Deno.test("`run` replays a handler after it has parked, and records each call once", async () => {
  let [runs, tries] = [0, 0];
  const children = { labels: (item: unknown) => typeof item };
  const job = testJob(null, { values: { ok: 1 }, children });
  const result = await job.run(async (job) => {
    let charge = `run ${++runs}`;
    await job.step("charge", () => ++tries < 2 ? Promise.reject() : charge = "ch_1");
    await job.sleep("day", 86_400_000);
    const labels = await job.children("labels", shipping, [new Date(0) as never]);
    const values = [];
    for (const name of ["ok", "no"]) values.push(await job.waitFor(name, { timeoutMs: 1e6 }));
    return [charge, labels, values];
  }, { steps: { attempts: 2, backoff: { baseMs: 60_000 } } });
  assertEquals(result, ["run 5", ["string"], [1, null]]);
  assertEquals(job.calls.map(({ name }) => name), ["charge", "day", "labels", "ok", "no"]);
});

Deno.test("`run` retries a job, and rejects with the error that makes it dead", async () => {
  const attempts: number[] = [];
  const failing = async (job: HandlerJob) => {
    if (attempts.push(job.attempts) === 1) await job.retryAfter(1000).catch(() => {});
    throw new RangeError();
  };
  await assertRejects(() => testJob(null).run(failing), RangeError);
  assertEquals(attempts, [1, 1, 2, 3, 4, 5]);
  const unstable = (job: HandlerJob) => job.children("c", shipping, [`${Math.random()}`]);
  await assertRejects(() => testJob(null).run(unstable), Error, "had other items before");
  const large = (job: HandlerJob) => job.step("a", () => "x".repeat(5e6));
  await assertRejects(() => testJob(null).run(large), Error, "bytes of steps");
});

Deno.test("a test job follows a restart, and fails instead of waiting forever", async () => {
  const result = await testJob(0, { values: { tick: 2 } }).run(async (job) =>
    job.data > 4
      ? job.data
      : job.restart(job.data + (await job.waitFor<number>("tick", { timeoutMs: 1 }) ?? 5))
  );
  assertEquals(result, 7, "the value is delivered once");
  const kept = await testJob(0, { values: { tick: 2 } }).run(async (job) => {
    const tick = await job.waitFor("tick");
    return job.data === 0 ? job.restart(1, { keep: ["tick"] }) : tick;
  });
  assertEquals(kept, 2);
  await assertRejects(() => testJob(0).run((job) => job.waitFor("a")), TestJobError, "forever");
  await assertRejects(() => testJob(0).waitFor("a"), TestJobError, "forever");
});

Deno.test("`run` refuses stand-ins that no call has used", async () => {
  const steps = { chrage: () => 1, ship: () => 1 };
  const job = testJob(0, { steps, values: { ship: 1 }, children: { parts: () => 1 } });
  const unused = '"chrage" in steps, "ship" in values, "parts" in children';
  await assertRejects(() => job.run((job) => job.step("ship", () => 0)), TestJobError, unused);
});

Deno.test("`run` warns of unfinished calls, except those given to a combinator", async () => {
  const pause = () => new Promise((resolve) => setTimeout(resolve, 1));
  /** The names that are reported for `handler`, whose `slow` steps end after it has returned. */
  const reported = async (handler: (job: HandlerJob, slow: () => Promise<void>) => unknown) => {
    const [names, { promise, resolve }] = [[] as string[], Promise.withResolvers<void>()];
    const { emitWarning } = process;
    process.emitWarning = (text) => void names.push(...`${text}`.match(/(?<=")\w+(?=")/g)!);
    try {
      await testJob(0).run(async (job) => {
        await handler(job, () => promise);
        resolve();
      }, { onError: () => void names.push("onError") });
      await pause();
    } finally {
      process.emitWarning = emitWarning;
    }
    return names.join();
  };
  const fast = (job: HandlerJob) => job.step("fast", () => {});
  const beside = (start: (job: HandlerJob, slow: () => Promise<void>) => unknown) =>
    reported((job, slow) => (start(job, slow), fast(job)));
  assertEquals(await beside(async (job, slow) => await job.step("a", slow)), "a");
  assertEquals(await beside((job, slow) => job.step("a", slow).then(String)), "a");
  assertEquals(await beside(async (job) => await job.sleep("nap", 1e6)), "nap");
  assertEquals(await reported((job) => void pause().then(() => fast(job))), "fast");
  const inner = (job: HandlerJob) => (void job.sleep("nap", 1e6), fast(job));
  assertEquals(await reported((job) => job.step("outer", () => inner(job))), "outer,nap");

  const failing = (job: HandlerJob) => job.step("no", () => Promise.reject(new Error()));
  const races: Parameters<typeof reported>[0][] = [
    (job, slow) => Promise.race([job.step("a", slow), fast(job)]),
    (job, slow) => Promise.any([job.step("a", slow).then(String), fast(job).finally(() => {})]),
    (job, slow) => Promise.all([job.step("a", slow), failing(job)]).catch(() => {}),
    (job) => Promise.race([job.sleep("nap", 1e6), (async () => await fast(job))()]),
    (job) => Promise.race([job.step("branch", () => job.sleep("nap", 1e6)), fast(job)]),
  ];
  for (const race of races) assertEquals(await reported(race), "", `${race}`);
});

Deno.test("a child receives an item that JSON cannot carry unchanged", async () => {
  const [items, seen] = [[new Uint8Array(3), { sizes: new Set([1]) }, 2n], [] as unknown[]];
  await testJob(0, { children: { all: (item) => seen.push(item) } })
    .children("all", shipping, items as never);
  assertEquals(seen, items);
});

Deno.test("a value is there from the start, and each pause is a call", async () => {
  const chat = (job: HandlerJob) =>
    Promise.race([job.waitFor("stop"), job.step("generate", () => "answered")]);
  assertEquals(await testJob({}, { values: { stop: "stopped" } }).run(chat), "stopped");
  let requests = 0;
  const limited = testJob({});
  await limited.run((job) => ++requests <= 3 ? job.retryAfter(2000) : undefined);
  assertEquals(limited.calls.length, 3);
});

Deno.test("a test job has the chunks that count, with and without a replay", async () => {
  const chat = async (job: HandlerJob) => {
    job.output.write("hello");
    await job.step("answer", async ({ attempt }) => {
      await job.output.pipe([attempt]);
      if (attempt === 1) throw new Error("reset");
    });
    job.output.write("bye");
  };
  const [replayed, direct] = [testJob({}), testJob({})];
  await replayed.run(chat);
  await chat(direct);
  assertEquals([replayed.chunks, direct.chunks], [["hello", 2, "bye"], ["hello", 2, "bye"]]);
});

Deno.test("a test job runs onEnd after each kind of ending", async () => {
  const ends: unknown[] = [];
  const onEnd = async (job: EndedJob, { state, result, error }: JobEnding) => {
    const bill = await job.step("bill", () => "real");
    if (job.attempts === 1) throw new Error("no mail");
    ends.push([state, result ?? error, bill]);
  };
  const options = { steps: { bill: () => "faked" } };
  assertEquals(await testJob({}, options).run(() => 7, { onEnd }), 7);
  const dies = () => Promise.reject(new Error("refused"));
  await assertRejects(() => testJob({}, options).run(dies, { onEnd }), Error, "refused");
  const signal = AbortSignal.abort(new Error("stop"));
  await assertRejects(() => testJob({}, { signal }).run(() => 7, { onEnd }), Error, "stop");
  assertEquals(ends, [
    ["completed", 7, "faked"],
    ["dead", "Error: refused", "faked"],
    ["cancelled", undefined, "real"],
  ]);
  using _warnings = captureWarnings(DEAD);
  await assertRejects(() => testJob({}).run(() => 7, { onEnd: dies }), Error, "refused");
});

Deno.test("a stand-in makes a test job take the path before a patch", async () => {
  const handler = (job: HandlerJob) => job.patched("new");
  assertEquals(await testJob(0).run(handler), true);
  assertEquals(await testJob(0, { steps: { new: () => false } }).run(handler), false);
});

Deno.test("`retryAfter` reruns the inner step whose failure has failed the outer one", async () => {
  let tries = 0;
  const result = await testJob(null).run(async (job) => {
    const flaky = () => ++tries < 3 ? Promise.reject(new Error("busy")) : "ok";
    const inner = () => job.step("inner", flaky, { attempts: 1 });
    return await job.step("outer", inner).catch(() => job.retryAfter(200));
  });
  assertEquals([result, tries], ["ok", 3]);
});

Deno.test("`retryAfter` reruns no inner step of another step with the same error", async () => {
  const tries = { caught: 0, passed: 0 };
  await testJob(null).run(async (job) => {
    const failing = (name: keyof typeof tries) =>
      job.step(name, () => ++tries[name] < 2 ? Promise.reject("busy") : "ok", { attempts: 1 });
    const falling = job.step(
      "falls back",
      () => failing("caught").catch(() => job.sleep("z", 9e6)),
    );
    await job.sleep("later", 1000);
    await job.step("passes on", () => failing("passed")).catch(() => job.retryAfter(200));
    await falling;
  });
  assertEquals(tries, { caught: 1, passed: 2 });
});
