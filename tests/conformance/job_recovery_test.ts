// The ways forward for a workflow: restarts, reruns, values, and the broker's limits (spec/jobs.md
// §8).

import type { FelixClient, JobHandle, QueueHandle, StepContext } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { IN_MEMORY } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const HOUR_MS = 3_600_000;
const SOON = { timeoutMs: 60_000 };
const streams = ["events", "orders"].map((name) => ({ name, shards: 1, durable: true }));
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };

const until = (job: JobHandle, state: string) =>
  poll(async () => (await job.info())?.state === state, { what: `the state ${state}` });

function test(
  name: string,
  run: (queue: QueueHandle, client: FelixClient, broker: DevBroker) => Promise<void>,
  env: Record<string, string> = {},
): void {
  Deno.test(name, async () => {
    const port = await freeUdpPort();
    await using broker = await DevBroker.start({ durable: true, catalog, env, port });
    await using client = await connectTo(broker);
    await run(client.queue("events"), client, broker);
  });
}

test("a restart renews data, steps, attempts and keys, and keeps unread values", async (queue) => {
  const [keys, seen] = [new Set<string>(), [] as unknown[]];
  const sent = Promise.withResolvers<void>();
  await using _ = queue.work(async (job) => {
    const round = job.data as number;
    if (job.attempts === 1) throw new Error("once per round");
    keys.add(await job.idempotencyKey("charge"));
    await job.step("work", () => seen.push(round));
    if (round === 0) await job.waitFor("read");
    else if (round === 2) return [await job.waitFor("unread"), await job.waitFor("read")];
    await job.step("hold", () => sent.promise);
    await job.restart(round + 1);
  }, { retry: { baseMs: 1 } });
  const job = await queue.add(0, { attempts: 2 });
  assertEquals([await job.send("read", 1), await job.send("unread", 2)], ["stored", "stored"]);
  sent.resolve();
  await poll(() => seen.length === 3);
  await until(job, "parked");
  const { data, dueAt } = (await job.info())!;
  assertEquals([data, dueAt, await job.send("read", 3)], [2, undefined, "stored"]);
  assertEquals([await job.result(SOON), seen, keys.size], [[2, 3], [0, 1, 2], 3]);
});

test("a restart's delay outlasts the broker and a value", async (queue, _client, broker) => {
  const seen: unknown[] = [];
  await using _ = queue.work((job) => {
    seen.push(job.data);
    return job.data === "first" ? job.restart("second", { delayMs: HOUR_MS }) : null;
  }, { concurrency: 1 });
  const job = await queue.add("first", { id: "customer" });
  await until(job, "delayed");
  await broker.restart();
  assertEquals(await poll(() => job.send("early", 1).catch(() => null)), "stored");
  await (await queue.add("other")).result(SOON);
  await until(job, "delayed");
  assertEquals([seen, (await job.info())!.data], [["first", "other"], "second"]);
  assert(await queue.job("customer").cancel());
});

test("a job in a restart's delay is listed, promoted and drained as delayed", async (queue) => {
  await using _ = queue.work((job) =>
    job.data === "first" ? job.restart("second", { delayMs: HOUR_MS }) : job.sleep("nap", HOUR_MS)
  );
  const [promoted, drained] = [await queue.add("first"), await queue.add("first")];
  for (const job of [promoted, drained]) await until(job, "delayed");
  await queue.add("sooner", { delayMs: HOUR_MS / 2 });
  await queue.add("later", { delayMs: 2 * HOUR_MS });
  const listed = (state: "delayed" | "parked") =>
    Array.fromAsync(queue.jobs(state), ({ data }) => data);
  assertEquals(await listed("delayed"), ["sooner", "second", "second", "later"]);
  const { delayed, parked = 0, waiting } = await queue.counts();
  assertEquals([delayed, parked, waiting, await listed("parked")], [4, 0, 0, []]);
  assert(await promoted.promote());
  await until(promoted, "parked");
  assertEquals([await promoted.promote(), await queue.drain()], [false, 0]);
  assertEquals(await queue.drain({ delayed: true }), 3);
  assertEquals([(await drained.info())!.state, await listed("parked")], ["cancelled", ["second"]]);
});

test("a replacement leaves one job, which has the values of those before it", async (queue) => {
  await using _ = queue.work(async (job) => {
    if (job.data === "loop") await job.restart("loop", { delayMs: HOUR_MS });
    return [job.data, ...await Promise.all(["a", "b", "c"].map((name) => job.waitFor(name)))];
  });
  const loop = await queue.add("loop", { id: "x" });
  await until(loop, "delayed");
  await loop.send("a", 1);
  const options = { id: "x", replace: true, delayMs: HOUR_MS };
  const job = await queue.add("second", options);
  assertEquals([(await loop.info())!.state, await job.send("b", 2)], ["cancelled", "stored"]);
  await queue.addMany([{ data: "third", ...options }, { data: "last", ...options }]);
  assertEquals([await job.send("c", 3), await job.send("a", 4)], ["stored", "duplicate"]);
  assertEquals((await queue.counts()).delayed, 1);
  await job.promote();
  assertEquals(await job.result(SOON), ["last", 1, 2, 3]);

  const cancelled = await queue.add("loop", { id: "y" });
  await until(cancelled, "delayed");
  await cancelled.send("a", 1);
  await cancelled.cancel();
  assertEquals(await (await queue.add(0, { ...options, id: "y" })).send("a", 2), "stored");
});

test("what a completed job has left unfinished is logged", async (_queue, _client, broker) => {
  const [said, mailed] = [[] as string[], Promise.withResolvers<void>()];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => said.push(text) };
  await using client = await connectTo(broker, { logger });
  const queue = client.queue("events");
  await using _ = queue.work(async (job) => {
    [1, 2].forEach(async (n) => {
      await job.step(`reserve ${n}`, () => mailed.promise);
      await job.step(`ship ${n}`, () => {});
    });
    await job.step("mail", () => {});
    mailed.resolve();
    void job.step("audit", () => Promise.reject(new Error("down")));
    return "done";
  }, { onError: () => (said.push("onError"), "deadLetter") });
  assertEquals(await (await queue.add(null)).result(SOON), "done");
  assertEquals(said.length, 2);
  assertMatch(said[0]!, /"audit" failed after its caller had returned: Error: down/);
  assertMatch(said[1]!, /returned before "reserve 1", "reserve 2", "audit" had finished/);
});

test("a rerun forgets the named steps, values and children only", async (queue, client) => {
  using _warnings = captureWarnings(DEAD);
  const [children, runs] = [client.queue("orders"), [] as string[]];
  await using _children = children.work(() => runs.push("child"));
  await using _ = queue.work(async (job) => {
    for (const name of ["charge", "ship"]) await job.step(name, () => runs.push(name));
    await job.children("labels", children, [0]);
    if (!await job.waitFor("approval")) throw new Error("rejected");
  });
  const job = await queue.add(null, { attempts: 1 });
  await job.send("approval", false);
  await until(job, "dead");
  await assertRejects(() => job.retry({ rerun: ["ship", "shop"] }), FelixError, '"shop"');
  assert(await job.retry({ rerun: ["ship", "labels", "approval"] }));
  assertEquals(await job.send("approval", true), "stored");
  await job.result(SOON);
  assertEquals(runs, ["charge", "ship", "child", "ship", "child"]);
  assertEquals(await job.retry({ rerun: ["ship"] }), false);
});

test("of two reruns at once, only the one that took effect says so", async (queue) => {
  using _warnings = captureWarnings(DEAD);
  const runs: string[] = [];
  await using _ = queue.work(async (job) => {
    for (const name of ["a", "b"]) await job.step(name, () => runs.push(name));
    if (runs.length === 2) throw new Error("once");
  });
  const job = await queue.add(null, { attempts: 1 });
  await until(job, "dead");
  const names = ["a", "b", "a"];
  const answers = await Promise.all(names.map((name) => job.retry({ rerun: [name] })));
  await job.result(SOON);
  assertEquals(answers, names.map((name) => name === runs[2]));
});

test("a restart keeps the value of a wait that lost a race, if asked to", async (queue) => {
  await using _ = queue.work(async (job) => {
    if (job.data === 2) return "never stopped";
    if (await Promise.race([job.waitFor("stop"), job.sleep("tick", 1000)])) return job.data;
    await job.step("send", () => queue.job(job.id).send("stop", true));
    await job.sleep("pause", 100);
    await job.restart(job.data as number + 1, { keep: ["stop"] });
  });
  assertEquals(await (await queue.add(0)).result(SOON), 1);
});

test("a job that is postponed without a delay lets the others start", async (queue) => {
  await queue.configure({ concurrency: 1 });
  const [first] = await queue.addMany([{ data: "postponed" }, { data: "other" }]);
  const runs: unknown[] = [];
  await using _ = queue.work(async (job) => {
    if (runs.push(job.data) === 1) await job.retryAfter(0);
  });
  await first!.result(SOON);
  assertEquals(runs, ["postponed", "other", "postponed"]);
});

test("a restart with too much data is not tried again", async (queue) => {
  using _warnings = captureWarnings(DEAD);
  await using _ = queue.work((job) => job.restart("x".repeat(2 ** 20)));
  const job = await queue.add(null);
  await assertRejects(() => job.result(SOON), FelixError, "1 MiB");
  assertEquals((await job.info())!.attempts, 1);
});

test("a rerun of a nested step runs the steps around it, and no other", async (queue) => {
  using _warnings = captureWarnings(DEAD);
  const runs: string[] = [];
  await using _ = queue.work(async (job) => {
    const count = await job.step("outer", async () => {
      await job.step("beside", () => runs.push("beside"));
      return await job.step("middle", () => job.step("inner", () => runs.push("inner")));
    });
    if (count === 2) throw new Error("too few");
  });
  const job = await queue.add(null, { attempts: 1 });
  await until(job, "dead");
  assert(await job.retry({ rerun: ["inner"] }));
  await job.result(SOON);
  assertEquals(runs, ["beside", "inner", "inner"]);
});

test("a worker's step options give a step its signal", async (queue) => {
  using _warnings = captureWarnings(DEAD);
  const signals: AbortSignal[] = [];
  const hang = (context?: StepContext) => (signals.push(context!.signal), new Promise(() => {}));
  await using _ = queue.work((job) => job.step("hang", hang), {
    steps: { attempts: 1, timeoutMs: 50 },
  });
  await until(await queue.add(null), "dead");
  assertEquals(signals.map(({ aborted }) => aborted), [true]);
});

test("a delayed job takes values, which no header shows", async (queue, _client, broker) => {
  const options = { delayMs: HOUR_MS, expiresInMs: HOUR_MS, key: "k", headers: { own: "1" } };
  const job = await queue.add(null, options);
  const outcomes = [await job.send("a", 1), await job.send("b", 2), await job.send("a", 3)];
  assertEquals(outcomes, ["stored", "stored", "duplicate"]);
  await broker.restart();
  await poll(() => job.promote().catch(() => false));
  const [claim] = await queue.claim({ waitMs: 20_000 });
  assertEquals([claim!.key, claim!.headers], ["k", { own: "1" }]);
  await claim!.fail("not now", { delayMs: 0 });
  assertEquals(await job.send("b", 4), "duplicate");
  await using _ = queue.work((job) => Promise.all([job.waitFor("a"), job.waitFor("b")]));
  assertEquals(await job.result(SOON), [1, 2]);
});

for (const resultTtlMs of [HOUR_MS, 1]) {
  test(
    `children end with a parent that retention removes (${resultTtlMs})`,
    async (queue, client) => {
      using _warnings = captureWarnings(DEAD);
      const [children, runs] = [client.queue("orders"), [] as unknown[]];
      await queue.configure({ deadRetentionMs: 1, resultTtlMs });
      await using _ = queue.work(async (job) => {
        await Promise.race([job.children("parts", children, [job.data]), job.waitFor("stop")]);
        if (job.data === "dies") throw new Error("no");
      });
      for (const data of ["dies", "returns"]) {
        const parent = await queue.add(data, { attempts: 1 });
        await until(parent, "parked");
        await parent.send("stop", 1);
        const ended = resultTtlMs === 1 ? "expired" : data === "dies" ? "cancelled" : "completed";
        await until(parent, ended);
      }
      await using _children = children.work((job) => void runs.push(job.data));
      await poll(async () => Object.values(await children.counts()).every((count) => count === 0));
      assertEquals(runs, ["returns"]);
    },
  );
}

test("full job memory costs no attempt and repeats no step", async (queue) => {
  let runs = 0;
  const jobs = await queue.addMany(Array(30).fill({ data: null, attempts: 1 }));
  await using _ = queue.work(async (job) => {
    await job.step("charge", () => runs++);
    await job.waitFor("go");
  }, { timeoutMs: 5000 });
  await poll(async () => (await queue.counts()).retrying > 0);
  await queue.configure({ resultTtlMs: 1 });
  for (const job of jobs) await poll(() => job.send("go", 1).catch(() => null));
  await poll(async () => Object.values(await queue.counts()).every((count) => count === 0));
  assertEquals(runs, 30);
}, { FELIX_JOB_MEMORY_BYTES: "20000" });

test("parents that fill the job memory leave room for their children", async (queue) => {
  await using _ = queue.work(async (job) => {
    if (job.data === "child") return await job.step("work", () => "done");
    await job.waitFor("go");
    return await job.children("c", queue, ["child", "child", "child"]);
  });
  const first = await queue.add("parent");
  await until(first, "parked");
  for (let n = 0; n < 60; n++) await queue.add("parent");
  await poll(() => queue.add(0, { id: crypto.randomUUID() }).then(() => false, () => true));
  await first.send("go", true);
  assertEquals(await first.result(SOON), ["done", "done", "done"]);
}, { FELIX_JOB_MEMORY_BYTES: "40000" });

// These take minutes, so they need the virtual clock.
if (IN_MEMORY) {
  test("dead jobs that fill the job memory can run their steps once retried", async (queue) => {
    let isDown = true;
    await queue.addMany(Array.from({ length: 300 }, () => ({ data: null, attempts: 1 })));
    await using _ = queue.work(
      (job) => isDown ? Promise.reject("down") : job.step("send", () => "sent"),
      { concurrency: 10, onError() {} },
    );
    await poll(async () => (await queue.counts()).dead === 300);
    isDown = false;
    await queue.retryDead();
    const isEmpty = async () => Object.values(await queue.counts()).every((count) => !count);
    await poll(isEmpty, { everyMs: 1000, deadlineMs: 120_000 });
  }, { FELIX_JOB_MEMORY_BYTES: "40000" });

  test("dead jobs that are retried too early stay within the job memory", async (queue) => {
    await queue.configure({ attempts: 1, backoff: { baseMs: 600_000 } });
    await queue.addMany(Array.from({ length: 400 }, () => ({ data: null })));
    await using _ = queue.work(() => Promise.reject("down"), { prefetch: 0, onError() {} });
    await poll(async () => (await queue.counts()).dead === 400);
    await queue.configure({ attempts: 2 });
    await queue.retryDead();
    await sleep(60_000);
    const { retrying } = await queue.counts();
    assert(retrying > 0 && retrying < 200, `${retrying} jobs back off`);
    const patient = { everyMs: 60_000, deadlineMs: 7_200_000 };
    await poll(async () => (await queue.counts()).dead === 400, patient);
  }, { FELIX_JOB_MEMORY_BYTES: "80000" });

  test("children that are nested beyond the job memory die, and say why", async (queue) => {
    using _warnings = captureWarnings(DEAD);
    await using _ = queue.work((job) => job.children("deeper", queue, [null]));
    const top = await queue.add(null);
    await assertRejects(() => top.result({ timeoutMs: 700_000 }), FelixError, "child 0");
    const dead = await Array.fromAsync(queue.jobs("dead"));
    assertMatch(dead.at(-1)!.error!, /no space for nested children.*FELIX_JOB_MEMORY_BYTES/);
    await top.cancel();
    assertEquals((await queue.counts()).dead, 0);
  }, { FELIX_JOB_MEMORY_BYTES: "12000" });
}

test("waiting for a quota does not count against a job's timeout", async (queue) => {
  let runs = 0;
  const job = await queue.add(null, { attempts: 1 });
  await using _ = queue.work(async (job) => {
    for (let n = 0; n < 6; n++) await job.step(`${n}`, () => runs++);
  }, { timeoutMs: 2000 });
  await job.result(SOON);
  assertEquals(runs, 6);
}, { FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "1" });

for (const isStopping of [true, false]) {
  const kind = isStopping ? "a stopping worker" : "a worker";
  test(`${kind} does not retry a step that has lost a race, after the return`, async (queue) => {
    using _warnings = captureWarnings(/failed after its caller had returned/);
    const started = Promise.withResolvers<void>();
    const failing = Promise.withResolvers<void>();
    const attempts: number[] = [];
    const slow = async ({ attempt }: StepContext) => {
      attempts.push(attempt);
      started.resolve();
      await failing.promise;
      throw new Error("too late");
    };
    await using worker = queue.work((job) =>
      Promise.race([
        // The backoff has ended by the time that the failure is stored.
        job.step("slow", slow, { attempts: 3, backoff: { baseMs: 1, maxMs: 1 } }),
        started.promise.then(() => "won"),
      ])
    );
    const job = await queue.add(null);
    await started.promise;
    const closing = isStopping ? worker.stop() : undefined;
    await sleep(10);
    failing.resolve();
    await closing;
    assertEquals(await job.result(SOON), "won");
    assertEquals(attempts, [1]);
  });
}
