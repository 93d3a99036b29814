// What a completed BullMQ job retains, and how a read fails for a part that the broker lacks.

import { bullmqBackend } from "@felix/client/bullmq";
import { JobError } from "@felix/client/errors";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../../support/dev_client.ts";
import { poll } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";
import { bullmq, type Untyped } from "./library.ts";

// BullMQ leaves short timers running.
Deno.test.sanitizer({ ops: false, resources: false });

Deno.test("a completed BullMQ job is read whole, or not at all", async (test) => {
  const streams = ["huge", "many"].map((name) => ({ name, durable: true }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  const env = { FELIX_JOB_MEMORY_BYTES: `${2 * 1024 * 1024}` };
  await using broker = await DevBroker.start({ durable: true, catalog, env });
  await using client = await connectTo(broker);
  await using resources = new AsyncDisposableStack();
  const backend = bullmqBackend(client, { timeoutMs: 30_000 });
  const open = (kind: string, ...values: unknown[]): Untyped =>
    resources.adopt(new bullmq[kind](...values, backend), (made) => made.close(true));
  const opts = { connection: {} };

  await test.step("a result above 6 MB fails its reads, but no job and no list", async () => {
    const queue = open("Queue", "huge", opts);
    const events = open("QueueEvents", "huge", opts);
    await events.waitUntilReady();
    const job = await queue.add("huge", { page: 1 });
    const early = assertRejects(() => job.waitUntilFinished(events), Error, "larger than 6 MB");
    let runs = 0;
    open("Worker", "huge", () => (++runs).toString().repeat(7_000_000), opts);
    await early;
    await assertRejects(() => job.waitUntilFinished(events), Error, "larger than 6 MB");
    const [listed] = await queue.getCompleted();
    assertMatch(listed.returnvalue.unavailable, /larger than 6 MB/);
    await assertRejects(() => queue.getJob(job.id), JobError, "larger than 6 MB");
    assertEquals([listed.data, await job.getState(), runs], [{ page: 1 }, "completed", 1]);
  });

  await test.step("a read fails for what the broker has deleted to free memory", async () => {
    const queue = open("Queue", "many", opts);
    const handler = async (job: Untyped) => {
      if (job.name === "plain") return;
      if (job.name !== "large") await job.updateData("new");
      if (job.name === "both" || job.name === "large") return "x".repeat(70_000);
    };
    open("Worker", "many", handler, { ...opts, concurrency: 20 });
    const add = (names: string[]) => queue.addBulk(names.map((name) => ({ name, data: "old" })));
    const [plain, changed, both] = await add(["plain", "changed", "both"]);
    await poll(async () => await queue.getCompletedCount() === 3);
    const whole = await queue.getJob(both.id);
    assertEquals([whole.data, whole.returnvalue.length], ["new", 70_000]);
    assertEquals((await queue.getJob(changed.id)).returnvalue, null);
    const [large] = await add(["large"]);
    await poll(async () => await large.getState() === "completed");

    const fails = ({ id }: Untyped) => queue.getJob(id).then(() => false, () => true);
    await add(Array(700).fill("changed"));
    await poll(async () => await queue.getCompletedCount() === 704 && await fails(changed));
    await assertRejects(() => queue.getJobLogs(changed.id), JobError, "were deleted");
    await assertRejects(() => changed.updateProgress(1), JobError, "were deleted");
    assertEquals((await queue.getJob(plain.id)).data, "old");
    await add(Array(450).fill("large"));
    await poll(() => fails(large));
    await assertRejects(() => queue.getJob(large.id), JobError, "its result is not stored");
    const listed = await queue.getJobs(["completed"], 0, 3, true);
    assertMatch(listed.find(({ id }: Untyped) => id === changed.id).data.unavailable, /deleted/);
  });
});
