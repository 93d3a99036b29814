// Presses every button of Bull Board through its HTTP API, on the queue `reports` of
// `nest_application.cjs`. Each one works as on Redis, or is refused as docs/bullmq.md lists.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { poll } from "../../support/poll.ts";
import type { Application, Untyped } from "./nest_process.ts";

const API = "/board/api";
const HOUR_MS = 3_600_000;
const STATES = ["active", "waiting", "completed", "failed", "delayed"] as const;
const SLOWLY = { everyMs: 200, deadlineMs: 60_000 };

type State = typeof STATES[number];

/** A queue's page, with the jobs of one tab. */
export async function tabOf(app: Application, queue: string, status = "latest"): Promise<Untyped> {
  const { queues } = await app.ask(`GET ${API}/queues?activeQueue=${queue}&status=${status}`);
  return queues.find(({ name }: Untyped) => name === queue);
}

/** Runs each group of buttons as a step. The queue must have no jobs. */
export async function pressButtons(app: Application, test: Deno.TestContext): Promise<void> {
  const inQueue = (line: string) => line.replace(" ", ` ${API}/queues/reports/`);
  const ask = (line: string, body?: object) => app.ask(inQueue(line), body);
  const tab = (status?: string) => tabOf(app, "reports", status);
  const add = async (data: object, options = {}): Promise<string> =>
    encodeURIComponent((await ask("POST add", { name: "report", data, options })).job.id);
  const reaches = (id: string, state: State) =>
    poll(async () => {
      // Bull Board reads a job before its state, so only a later answer has the job in that state.
      assertEquals((await ask(`GET ${id}`)).status, state);
      const { status, job } = await ask(`GET ${id}`);
      assertEquals(status, state);
      return job;
    }, SLOWLY);
  /** Waits until the tabs count and list these numbers of jobs, and no others. */
  const shows = (expected: Partial<Record<State, number>>) =>
    poll(async () => {
      for (const state of STATES) {
        const [{ counts, jobs }, count] = [await tab(state), expected[state] ?? 0];
        assertEquals([state, counts[state], jobs.length], [state, count, count]);
      }
      return true;
    }, SLOWLY);
  const isRefused = async (line: string, body?: object) =>
    assertMatch((await app.request(inQueue(line), body)).body.message, /Felix does not support/);
  const fill = async () => {
    await ask("PUT resume");
    const [completed, failed] = [await add({ key: "a" }), await add({ key: "b", failures: 9 })];
    await reaches(completed, "completed");
    await reaches(failed, "failed");
    await ask("PUT pause");
    return [completed, failed, await add({ key: "c" }), await add({}, { delay: HOUR_MS })];
  };

  await test.step("a job's page, its log, and removing a job in each state", async () => {
    const ids = await fill();
    await shows({ completed: 1, failed: 1, waiting: 1, delayed: 1 });
    assertEquals((await tab()).jobs.length, 4);
    const { data, returnValue, progress, attempts } = await reaches(ids[0]!, "completed");
    assertEquals([data, returnValue, progress, attempts], [{ key: "a" }, { sent: "a" }, 50, 1]);
    const { failedReason, stacktrace } = await reaches(ids[1]!, "failed");
    assertEquals(failedReason, "b is not ready");
    assertMatch(stacktrace[0], /^Error: b is not ready\n +at /);
    assertEquals(await ask(`GET ${ids[0]}/logs`), ["working on a"]);
    await isRefused(`PUT ${ids[0]}/retry`);
    await isRefused("PUT retry/completed");
    // "Duplicate" adds a job with the options that the page shows.
    ids.push(await add({}, (await reaches(ids[3]!, "delayed")).opts));
    await shows({ completed: 1, failed: 1, waiting: 1, delayed: 2 });
    await isRefused(`PATCH ${ids[2]}/priority`, { priority: 1 });
    for (const id of ids) {
      assertEquals((await ask(`GET ${id}/flow`)).isFlowNode, false);
      await ask(`PATCH ${id}/update-data`, { jobData: { key: "changed" } });
      assertEquals((await ask(`GET ${id}`)).job.data, { key: "changed" });
      await ask(`PUT ${id}/clean`);
      assertEquals((await app.request(inQueue(`GET ${id}`))).status, 404);
    }
    await shows({});
  });

  await test.step("retrying, promoting and rescheduling", async () => {
    await ask("PUT resume");
    const [failed, delayed] = [[] as string[], [] as string[]];
    for (const key of ["a", "b", "c"]) {
      failed.push(await add({ key, failures: key === "a" ? 9 : 1 }));
      delayed.push(await add({ key }, { delay: HOUR_MS }));
    }
    await shows({ failed: 3, delayed: 3 });
    await ask(`PATCH ${failed[0]}/update-data`, { jobData: { key: "mended" } });
    await ask(`PUT ${failed[0]}/retry`);
    assertEquals((await reaches(failed[0]!, "completed")).returnValue, { sent: "mended" });
    assertEquals(await ask("PUT retry/failed"), { retried: 2, skipped: 0 });
    await ask(`PUT ${delayed[0]}/promote`);
    await ask(`PATCH ${delayed[1]}/delay`, { runAt: Date.now() + 500 });
    await shows({ completed: 5, delayed: 1 });
    await ask("PUT promote");
    // As on Redis, that includes the scheduler's next job.
    await shows({ completed: 7 });
  });

  await test.step("cleaning each tab, and emptying the queue", async () => {
    await fill();
    const left = { completed: 8, failed: 1, waiting: 1, delayed: 1 };
    for (const state of ["prioritized", "waiting-children"]) {
      assertEquals((await tab(state)).jobs, []);
    }
    await ask("PUT clean/prioritized");
    for (const state of ["completed", "failed", "waiting", "delayed"] as const) {
      await shows(left);
      // Bull Board spares the jobs of the last five seconds.
      await poll(async () => {
        await ask(`PUT clean/${state}`);
        return (await tab(state)).counts[state] === 0;
      }, { ...SLOWLY, what: `cleaning ${state}` });
      left[state] = 0;
    }
    await fill();
    await ask("PUT empty");
    await shows({ completed: 1, failed: 1, delayed: 1 });
  });

  await test.step("pausing, limits, and the queue's details", async () => {
    for (const action of ["resume", "pause", "resume"]) {
      await app.ask(`PUT ${API}/queues/${action}`);
      assertEquals((await tab()).isPaused, action === "pause");
    }
    for (const concurrency of [2, 0]) {
      await ask("PUT concurrency", { concurrency });
      assertEquals((await tab()).globalConcurrency, concurrency || null);
    }
    for (const limit of [{ max: 5, duration: 1000 }, null]) {
      await ask("PUT rate-limit", limit ?? { max: null });
      assertEquals((await ask("GET rate-limit")).rateLimit, limit);
    }
    await ask("PUT rate-limit/release");
    assertEquals((await ask("GET metrics")).completed.data, []);
    // Workers are unknown. An empty list would put a warning on every queue.
    const { hasWorkers } = await app.ask(`GET ${API}/queues/has-workers`);
    assertEquals([hasWorkers.reports, await ask("GET workers")], [null, { workers: null }]);
    // The statistics page crashes without these two numbers.
    const { version, uptime, memory } = await app.ask(`GET ${API}/redis/stats`);
    assertMatch(version, /^Felix/);
    assertEquals([uptime, memory.peak], [0, 0]);
  });

  await test.step("job schedulers", async () => {
    const all = async () =>
      (await app.ask(`GET ${API}/job-schedulers?queueName=reports`)).schedulers;
    assertEquals((await tab()).jobSchedulerCount, 1);
    await ask("PATCH job-schedulers/digest", { pattern: "0 12 29 2 *", tz: "UTC" });
    const [{ id, pattern, next }] = await all();
    assertEquals([id, pattern], ["digest", "0 12 29 2 *"]);
    assertMatch(new Date(next).toISOString(), /-02-29T12:00:00/);
    const { job } = await ask("PUT job-schedulers/digest/run");
    const { returnValue } = await reaches(encodeURIComponent(job.id), "completed");
    assertEquals(returnValue, { sent: "reports digest" });
    await ask("PUT job-schedulers/digest/remove");
    assertEquals(await all(), []);
  });

  await test.step("jobs that have started, and obliterating", async () => {
    const retrying = await add({ key: "d", failures: 1 }, { attempts: 2, backoff: HOUR_MS });
    await reaches(retrying, "delayed");
    await isRefused(`PATCH ${retrying}/delay`, { runAt: Date.now() });
    const id = await add({ key: "running", isHeld: true });
    await reaches(id, "active");
    assertEquals((await app.request(inQueue(`PUT ${id}/clean`))).status, 409);
    await ask("PUT pause");
    assertEquals((await app.request(inQueue("PUT obliterate"), {})).status, 409);
    await ask("PUT obliterate", { force: true });
    await shows({});
    assert(!(await tab()).isPaused);
  });
}
