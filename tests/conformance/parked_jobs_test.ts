// What a worker keeps of the jobs that it has parked (spec/jobs.md §8): a resting run must take the
// path that a replay would take, whatever happens to its job in between.

import type { HandlerJob, JobHandle, QueueHandle } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";

type Handler = (job: HandlerJob) => Promise<unknown>;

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
