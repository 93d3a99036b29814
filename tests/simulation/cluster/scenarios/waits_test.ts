// Values that reach running and deferred jobs, holds of whole queues, and `patched`
// (spec/jobs.md §4, §8), in virtual time.

import type { FelixClient, HandlerJob, JobHandle, QueueHandle } from "@felix/client";
import { InvalidArgumentError, JobError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const PAUSE_MS = 60_000;
const SOON = { timeoutMs: 10_000 };
const LATE = { timeoutMs: 300_000 };

interface Scene {
  readonly cluster: SimulatedCluster;
  readonly client: FelixClient;
  readonly queue: QueueHandle;
  readonly parts: QueueHandle;
}

function withQueues(test: (scene: Scene) => Promise<void>): Scenario {
  return {
    async run(cluster) {
      for (const name of ["orders", "parts"]) await create(cluster, "stream", name);
      const client = await cluster.connect();
      await test({ cluster, client, queue: client.queue("orders"), parts: client.queue("parts") });
    },
  };
}

const until = (job: JobHandle, state: string) =>
  poll(async () => (await job.info())?.state === state, { what: `the state ${state}` });

async function failOver(cluster: SimulatedCluster): Promise<void> {
  const leader = await cluster.leaderOf("orders");
  leader.kill();
  await nextLeader(cluster, "orders", leader);
}

/** Sends "stop", and checks that the job ends with `result` within half a second. */
async function assertStops(job: JobHandle, result: unknown): Promise<void> {
  await job.send("stop", true);
  const sentMs = performance.now();
  assertEquals(await job.result(LATE), result);
  const tookMs = performance.now() - sentMs;
  assert(tookMs < 500, `it took ${tookMs} ms`);
}

/** A handler whose step runs until the job receives "stop". */
async function untilStopped(job: HandlerJob): Promise<unknown> {
  void job.waitFor("note");
  const stop = job.waitFor("stop");
  const over = Promise.withResolvers<void>();
  await Promise.race([stop, job.step("generate", () => over.promise)]);
  over.resolve();
  return job.data;
}

export const SCENARIOS: Scenarios = {
  "a value reaches each of many running jobs at once": withQueues(async ({ queue }) => {
    await using _ = queue.work(untilStopped, { concurrency: 200 });
    const jobs = await queue.addMany(Array.from({ length: 140 }, (_, data) => ({ data })));
    await sleep(20_000);
    await jobs[0]!.send("note", 1);
    await jobs[0]!.send("other", 1);
    for (const [data, job] of jobs.entries()) await assertStops(job, data);
  }),

  "a running job watches for values at a new leader": withQueues(async ({ cluster, queue }) => {
    await using _ = queue.work(untilStopped);
    const job = await queue.add(1);
    await sleep(20_000);
    await failOver(cluster);
    await sleep(20_000);
    await assertStops(job, 1);
  }),

  "a value ends no pause of retryAfter, but reaches the handler": withQueues(async ({ queue }) => {
    const starts = new Map<string, number[]>();
    await using _ = queue.work(async (job) => {
      const callProvider = () => {
        starts.set(job.id, [...starts.get(job.id) ?? [], performance.now()]);
        return starts.get(job.id)!.length > 1;
      };
      const stop = job.waitFor("stop").then(() => job.step("undo", () => "undone"));
      const generate = async () => {
        if (job.data === "in a step") {
          return await job.step("generate", () => callProvider() || job.retryAfter(PAUSE_MS));
        }
        if (job.data === "without a step") {
          if (!starts.has(job.id)) callProvider();
          const isOver = performance.now() >= starts.get(job.id)![0]! + PAUSE_MS;
          return isOver ? callProvider() : await job.retryAfter(PAUSE_MS);
        }
        const refused = () => callProvider() || Promise.reject(new Error("429"));
        return await job.step("generate", refused, { attempts: 1 })
          .catch(() => job.retryAfter(PAUSE_MS));
      };
      return await Promise.race([stop, generate()]);
    });
    for (const data of ["in a step", "after a step", "without a step"]) {
      const stopped = await queue.add(data);
      const noted = await queue.add(data);
      await sleep(PAUSE_MS / 2);
      await assertStops(stopped, "undone");
      assertEquals(starts.get(stopped.id)!.length, 1, data);
      await noted.send("note", 1);
      assertEquals(await noted.result(LATE), true);
      const [first, second] = starts.get(noted.id)!;
      const pauseMs = second! - first!;
      assert(pauseMs >= PAUSE_MS && pauseMs < PAUSE_MS + 2000, `${data}: ${pauseMs} ms`);
    }
  }),

  "an early value and a timeout reach a job that defers itself": withQueues(async ({ queue }) => {
    const early = await queue.add(null);
    await early.send("stop", "early");
    await using _ = queue.work((job) =>
      Promise.race([
        job.waitFor("stop", { timeoutMs: 3000 }).then((value) => value ?? "timed out"),
        job.step("generate", () => job.retryAfter(PAUSE_MS)),
      ])
    );
    assertEquals(await early.result({ timeoutMs: 2000 }), "early");
    assertEquals(await (await queue.add(null)).result(SOON), "timed out");
  }),

  "wholeKey holds its key although a value arrives": withQueues(async ({ queue }) => {
    await using _ = queue.work(async (job) => {
      if (job.data === "second") return;
      await Promise.race([job.waitFor("stop"), job.retryAfter(PAUSE_MS, { wholeKey: true })]);
    });
    const first = await queue.add("first", { key: "ada" });
    await until(first, "retrying");
    const second = await queue.add("second", { key: "ada" });
    await first.send("stop", true);
    await sleep(PAUSE_MS / 2);
    assertEquals((await second.info())!.state, "waiting");
  }),

  "info tells why a job is deferred": withQueues(async ({ queue }) => {
    await using _ = queue.work(async (job) => {
      if (job.data === "plain") await job.retryAfter(PAUSE_MS);
      await job.step("ask", () => Promise.reject(new Error("status 429")), { attempts: 1 })
        .catch(() => job.retryAfter(PAUSE_MS));
    });
    const plain = await queue.add("plain");
    const stepped = await queue.add("stepped");
    await sleep(PAUSE_MS * 1.5);
    assertMatch((await plain.info())!.error!, /retryAfter/);
    assertMatch((await stepped.info())!.error!, /retryAfter 2 times.*"ask".*status 429/);
    await stepped.cancel();
    assertEquals((await stepped.info())!.error, undefined);
  }),

  "wholeQueue holds a queue, also at a new leader": withQueues(async ({ cluster, queue }) => {
    const starts: number[] = [];
    await using _ = queue.work(async (job) => {
      if (starts.push(performance.now()) > 2) return;
      await sleep(job.data === PAUSE_MS ? 500 : 1000);
      await job.retryAfter(job.data as number, { wholeQueue: true });
    }, { concurrency: 4 });
    const jobs = await queue.addMany([{ data: PAUSE_MS }, { data: 1000 }]);
    await sleep(3000);
    jobs.push(await queue.add(0));
    await sleep(3000);
    await failOver(cluster);
    await Promise.all(jobs.map((job) => job.result(LATE)));
    const heldMs = starts[2]! - starts[0]!;
    assert(heldMs >= PAUSE_MS && heldMs < PAUSE_MS + 5000, `held for ${heldMs} ms`);
  }),

  "a failed claim can hold its queue, until resume": withQueues(async ({ queue }) => {
    await queue.add(1);
    const [claimed] = await queue.claim();
    await assertRejects(() => claimed!.fail("429", { wholeQueue: true }), InvalidArgumentError);
    await claimed!.fail("429", { delayMs: PAUSE_MS, wholeQueue: true });
    await queue.add(2);
    await queue.configure({ attempts: 3 });
    assertEquals(await queue.claim({ waitMs: 2000 }), []);
    await queue.resume();
    assertEquals((await queue.claim()).map(({ data }) => data), [2]);
  }),

  "patched is false only for a job that had passed its place": withQueues(async ({ queue }) => {
    const handler = (isNew: (job: HandlerJob) => unknown) => async (job: HandlerJob) => {
      await job.step("outer", () => job.step("inner", () => 1));
      const aside = job.sleep("aside", 10).then(() => job.step("after aside", () => 1));
      await job.waitFor("upload");
      const path = await isNew(job) ? "new" : "old";
      await job.step(path, () => 1);
      await job.waitFor("approval");
      await job.sleep("parks again", 1000);
      await aside;
      return path;
    };
    const before = queue.work(handler(() => false));
    const past = await queue.add(null);
    const early = await queue.add(null);
    await past.send("upload", true);
    await early.send("approval", true);
    await sleep(2000);
    await before.stop();
    await using _ = queue.work(handler((job) => job.patched("new path")));
    const jobs = [past, early, await queue.add(null)];
    for (const job of jobs) {
      await job.send("upload", true);
      await job.send("approval", true);
    }
    assertEquals(await Promise.all(jobs.map((job) => job.result(SOON))), ["old", "new", "new"]);
  }),

  "another number of children kills a job at once": withQueues(async ({ queue, parts }) => {
    let items = [1, 2];
    await using _parts = parts.work(({ data }) => data);
    await using _ = queue.work(async (job) => {
      const results = await job.children("parts", parts, items);
      await job.waitFor("go");
      return results;
    }, { onError() {} });
    const job = await queue.add(null);
    await sleep(2000);
    items = [3];
    await job.send("go", true);
    const { message } = await assertRejects(() => job.result(LATE), JobError);
    assertMatch(message, /had 2 children.*job\.patched.*--rerun/);
    assertEquals((await job.info())!.attempts, 1);
    await job.retry({ rerun: ["parts"] });
    assertEquals(await job.result(SOON), [3]);
  }),
};

Deno.test("waits", asSteps(import.meta.url, SCENARIOS));
