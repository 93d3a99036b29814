// Flows where Redis is no oracle: refused calls, a process that dies between two writes, and a
// broker that restarts.

import { connect } from "@felix/client";
import { bullmqBackend } from "@felix/client/bullmq";
import { ClosedError } from "@felix/client/errors";
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { installClient } from "../../compatibility/programs/released_client.ts";
import { connectTo, optionsFor } from "../../support/dev_client.ts";
import { freePortRange } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import type { Untyped } from "./library.ts";
import { Stage } from "./scenes.ts";
import { captureWarnings } from "../../support/warnings.ts";

const QUEUES = [
  "refused",
  "producer",
  "worker",
  "many",
  "reused",
  "promoted",
  "restart",
  "id",
  "cron",
];
const CHECKS = { stalledInterval: 200 };

// BullMQ leaves short timers running.
Deno.test.sanitizer({ ops: false, resources: false });

function node({ name: queueName }: Stage, name: string, children: object[] = [], opts = {}) {
  return { name, queueName, children, opts };
}

Deno.test("BullMQ's flows on Felix", (test) => testFlows(test, { connect, bullmqBackend }));

Deno.test("stored flows whose parents have no table continue", async (test) => {
  // The client of 0.11.0 adds such parents if the broker seems to have no tables.
  await using folder = await temporaryFolder();
  await installClient("d3f800c", folder.path);
  const load = (file: string) => import(`file://${folder.path}/client/${file}`);
  (await load("adapters/bullmq/shared_queue.ts")).SharedQueue.prototype.hasTables = () => false;
  await testFlows(test, { ...await load("mod.ts"), ...await load("adapters/bullmq.ts") });
});

/** The library that adds the flows. Today's works them. */
interface Producer {
  readonly connect: typeof connect;
  readonly bullmqBackend: typeof bullmqBackend;
}

async function testFlows(test: Deno.TestContext, adder: Producer) {
  const streams = QUEUES.flatMap((name) => [name, `${name}-other`])
    .map((name) => ({ name, durable: true, creation: 7 }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  const port = await freePortRange(1);
  await using broker = await DevBroker.start({ durable: true, catalog, port });
  await using client = await connectTo(broker);
  await using addingClient = await adder.connect(optionsFor(broker));
  const runs: string[] = [];
  const run = async (job: Untyped) => {
    const result = `${job.name}(${Object.values(await job.getChildrenValues()).sort()})`;
    runs.push(result);
    return result;
  };
  const ran = (count: number) => poll(() => runs.length >= count, { deadlineMs: 30_000 });
  const step = (what: string, name: string, play: (one: Stage, two: Stage) => Promise<void>) =>
    test.step(what, async () => {
      await using one = new Stage(name, {}, () => bullmqBackend(client, { timeoutMs: 30_000 }));
      await using two = one.other();
      const backend = () => adder.bullmqBackend(addingClient, { timeoutMs: 30_000 });
      await using adding = new Stage(name, {}, backend);
      one.producer = () => adding.producer();
      runs.length = 0;
      await play(one, two);
    });
  /** Calls `act` in a process that gets no further than its first `adds` writes of jobs. */
  const dying = async (name: string, adds: number, act: (stage: Stage) => Promise<unknown>) => {
    const library = adds === 0 ? { connect, bullmqBackend } : adder;
    await using own = await library.connect(optionsFor(broker));
    const { jobs } = await (own.queue(name) as Untyped).link();
    const add = jobs.add.bind(jobs);
    const death = new ClosedError({ message: "died", operation: "queue.add" });
    jobs.add = (...all: unknown[]) => adds-- > 0 ? add(...all) : Promise.reject(death);
    await using stage = new Stage(name, {}, () => library.bullmqBackend(own));
    await act(stage);
  };

  await step("what is not built is refused before any effect", "refused", async (one, two) => {
    using _warnings = captureWarnings(/does not support/);
    const producer = one.producer();
    const flow = (opts = {}, own = {}) => node(one, "root", [node(two, "leaf", [], opts)], own);
    await producer.add(flow({ jobId: "leaf" }, { jobId: "root" }));
    const bulk = (last: object) => () => producer.addBulk([flow(), last]);
    const calls = {
      lifo: bulk(flow({ lifo: true })),
      deduplication: bulk(node(one, "alone", [], { deduplication: { id: "same" } })),
      "jobId leaf": bulk(flow({ jobId: "leaf" })),
      "jobId root": bulk(flow({}, { jobId: "root" })),
      "7 MB": bulk({ ...flow(), data: "x".repeat(7_000_000) }),
    };
    for (const [name, call] of Object.entries(calls)) {
      assertEquals((await assertRejects(call, Error, name)).name, "UnsupportedError");
    }
    assertEquals([await one.queue.count(), await two.queue.count()], [1, 1]);
    await one.queue.obliterate();
    assertEquals(await one.queue.count(), 0);
  });

  await step("a flow can be named after a scheduler's job", "cron", async (one, two) => {
    const id = "repeat:nightly:1800000000000";
    const leaves = [id, `part-${id}-1`].map((jobId) => node(two, "leaf", [], { jobId }));
    const producer = one.producer();
    const { job } = await producer.add(node(one, "root", leaves, { jobId: `report-${id}` }));
    const { children } = await producer.getFlow({ id: job.id, queueName: one.name });
    assertEquals(children.map(({ job }: Untyped) => job.id).sort(), [`part-${id}-1`, id]);
    for (const stage of [one, two]) stage.worker(run);
    await ran(3);
    assertEquals(runs, ["leaf()", "leaf()", "root(leaf(),leaf())"]);
  });

  await step("workers add what a dead producer left out", "producer", async (one, two) => {
    const leaf = (stage: Stage, name: string) => node(stage, name, [], { removeOnComplete: true });
    const flow = node(one, "root", [node(two, "mid", [leaf(two, "a"), leaf(one, "b")])]);
    for (const stage of [one, one, two]) stage.worker(run, CHECKS);
    for (const adds of [0, 1, 2, 3]) {
      await dying(one.name, adds, (stage) => {
        return assertRejects(() => stage.producer().addBulk([flow, leaf(two, "c")]), Error, "died");
      });
      if (adds === 0) continue;
      await ran(5);
      const expected = ["a()", "b()", "c()", "mid(a(),b())", "root(mid(a(),b()))"];
      assertEquals(runs.splice(0).sort(), expected);
    }
  });

  await step("a parent gets the outcomes of a dead worker", "worker", async (one, two) => {
    const opts = { removeOnComplete: true, removeOnFail: true, failParentOnFailure: true };
    const [, { job, children }] = await one.producer()
      .addBulk(["good", "bad"].map((name) => node(one, name, [node(two, name, [], opts)])));
    await dying(two.name, 0, async (stage) => {
      const worker = stage.worker(null);
      await (await worker.getNextJob("token")).moveToCompleted(7, "token", false);
      await (await worker.getNextJob("token")).moveToFailed(new Error("503"), "token", false);
    });
    assertEquals(await one.queue.getWaitingChildrenCount(), 2);
    one.worker(run, CHECKS);
    await Promise.all([ran(1), poll(() => job.isFailed())]);
    const reason = `child bull:${two.name}:${children[0].job.id} failed`;
    assertEquals([runs, (await one.queue.getJob(job.id)).failedReason], [["good(7)"], reason]);
  });

  await step("those outcomes survive the reuse of the children's ids", "id", async (one, two) => {
    const opts = { removeOnComplete: true, removeOnFail: true, failParentOnFailure: true };
    const [, , { job }] = await one.producer().addBulk(
      ["a", "b", "c"].map((jobId) => node(one, jobId, [node(two, jobId, [], { ...opts, jobId })])),
    );
    await dying(two.name, 0, async (stage) => {
      const worker = stage.worker(null);
      for (const value of [1, 2]) {
        await (await worker.getNextJob("token")).moveToCompleted(value, "token", false);
      }
      await (await worker.getNextJob("token")).moveToFailed(new Error("503"), "token", false);
    });
    await two.queue.addBulk(["a", "c"].map((jobId) => ({ name: "new", opts: { jobId } })));
    await one.producer().add(node(one, "new", [node(two, "new", [], { jobId: "b" })]));
    one.worker(run, CHECKS);
    await ran(2);
    assertEquals(runs.toSorted(), ["a(1)", "b(2)"]);
    await poll(() => job.isFailed());
  });

  await step("simultaneous outcomes are all stored, large ones too", "many", async (one, two) => {
    const children = Array.from({ length: 1000 }, (_, at) => node(two, `${at}`));
    const value = ({ name }: Untyped) => name === "999" ? "x".repeat(70_000) : name;
    for (const concurrency of [5, 10, 20]) two.worker(value, { concurrency });
    await one.producer().add(node(one, "root", children));
    one.worker(run, { skipStalledCheck: true });
    await ran(1);
    assertEquals(runs, [`root(${children.map(value).sort()})`]);
  });

  await step("a removed job's outcome does not count for its id", "reused", async (one, two) => {
    const opts = { jobId: "same", removeOnComplete: true };
    const flow = (name: string) => node(one, "root", [node(two, name, [], opts)], opts);
    for (const stage of [one, two]) stage.worker(run, CHECKS);
    await one.producer().add(flow("old"));
    await poll(async () => !await one.queue.getJob("same"));
    await dying(one.name, 1, (stage) => assertRejects(() => stage.producer().add(flow("new"))));
    await ran(4);
    assertEquals(runs, ["old()", "root(old())", "new()", "root(new())"]);
  });

  await step("a parent that is promoted natively fails", "promoted", async (one, two) => {
    const { job } = await one.producer().add(node(one, "root", [node(two, "leaf")]));
    await client.queue(one.name).job(job.id).promote();
    one.worker(run);
    await poll(() => job.isFailed());
    assertStringIncludes((await one.queue.getJob(job.id)).failedReason, "promoted");
    assertEquals(runs, []);
  });

  await step("a flow continues after the broker restarts", "restart", async (one, two) => {
    await one.producer().add(node(one, "root", [node(two, "a"), node(two, "b")]));
    const worker = two.worker(null, { lockDuration: 120_000 });
    await (await worker.getNextJob("token")).moveToCompleted(1, "token", false);
    const last = await worker.getNextJob("token");
    await broker.stop();
    await Promise.all([last.moveToCompleted(2, "token", false), broker.restart()]);
    one.worker(run, { skipStalledCheck: true });
    await ran(1);
    assertEquals(runs, ["root(1,2)"]);
  });
}
