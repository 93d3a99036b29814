// The console of a replicated cluster in real Chromium, through `felix console`, which trusts the
// cluster's own CA.

import { type ClaimedJob, connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { JOB_LIMITS } from "@felix/wire";
import { assert, assertEquals } from "@std/assert";
import { testWith } from "../deploy/program.ts";
import { Machines } from "../support/clusters/machines.ts";
import { ServerProcess } from "../support/server_process.ts";
import { ConsoleTab, eventually, launchChromium, printedLink } from "./console_tab.ts";

/** Retry all sends these in five batches. */
const DEAD_JOBS = 5 * JOB_LIMITS.batch;

testWith("chromium", "the console works on a replicated cluster", async (test) => {
  await using machines = await Machines.create();
  await machines.launch([1, 2, 3]);
  const { credentials } = machines.admin;
  using admin = new AdminClient({ credentials });
  await using browser = await launchChromium();
  await using command = new ServerProcess({
    module: "felix.ts",
    args: ["console", "--credentials", credentials],
  });
  await using tab = await ConsoleTab.open(browser, await printedLink(() => command.stdout));
  await tab.sees(/^Connected$/);
  await admin.streams.create({ name: "orders", replicationFactor: 3, consistency: "leader" });

  await test.step("an edit keeps the replicas and the consistency", async () => {
    await tab.go("streams/orders");
    await tab.click("Edit");
    await admin.streams.update("orders", { consistency: "quorum" });
    const dialog = tab.page.getByRole("dialog");
    await dialog.getByLabel("Maximum age in seconds").fill("7200");
    await tab.click("Edit", dialog);
    await tab.sees("Updated orders");
    const { replicationFactor, consistency, retention } = await admin.streams.get("orders");
    assertEquals([replicationFactor, consistency, retention.maxAgeSeconds], [3, "quorum", 7200]);
  });

  let killed = 0;
  await test.step("in a failover, a tail continues or marks its gap", async () => {
    const reconnect = { attempts: 1000, deadlineMs: 60_000 };
    await using client = await connect({ credentials, reconnect, requestTimeoutMs: 60_000 });
    const producer = await client.stream("orders").producer();
    await tab.go("streams/orders/live");
    await tab.sees(/^Live$/);
    await producer.publish("before");
    await tab.sees("before");
    const shards = await machines.felix("shard list --json");
    killed = Number(/"leader":"node-(\d)"/.exec(shards)![1]);
    await machines.kill(killed);
    await producer.publish("during");
    await eventually(async () => {
      await producer.publish("after");
      return await tab.row("after").count() > 0;
    }, "a record of the new leader");
    await tab.sees(/^(during|Gap)$/, tab.table("Records"));
    await tab.sees(/^Live$/);
  });

  await test.step("a failover during Retry all loses no job, and repeats none", async () => {
    await machines.boot([killed]);
    await machines.status();
    await admin.streams.create({ name: "mail", replicationFactor: 3, consistency: "quorum" });
    const reconnect = { attempts: 1000, deadlineMs: 60_000 };
    await using client = await connect({ credentials, reconnect, requestTimeoutMs: 60_000 });
    const queue = client.queue<number>("mail");
    const all = Array.from({ length: DEAD_JOBS }, (_, at) => at);
    await queue.addMany(all.map((data) => ({ data })));
    const claimAll = async (settle: (job: ClaimedJob<number>) => Promise<void>) => {
      while ((await queue.counts()).waiting > 0) {
        await Promise.all((await queue.claim({ max: 500, visibilityMs: 600_000 })).map(settle));
      }
    };
    await claimAll((job) => job.fail("refused", { retry: false }));
    const { items } = await admin.placement.replication();
    const leader = items.find(({ name }) => name === "mail")?.leader;
    assert(leader, "the queue has a leader");

    // The leader is killed when the page sends its second batch.
    let batches = 0;
    const killing = Promise.withResolvers<number>();
    tab.page.on("websocket", (socket) => {
      socket.on("framesent", ({ payload }) => {
        if (!payload.includes("deno.job_retry") || ++batches !== 2) return;
        killing.resolve(machines.kill(Number(leader.slice("node-".length))));
      });
    });
    await tab.go("queues/mail/workers/dead");
    await tab.page.reload();
    const dialog = await tab.attempt("Retry all", "felix job retry mail --all");
    await eventually(() => batches >= 2, "the second batch");
    await killing.promise;
    // The console reports a failover that outlasts its two attempts. Then confirm again.
    await eventually(async () => {
      if (await dialog.getByRole("alert").isVisible()) await tab.click("Retry all", dialog);
      return await tab.page.getByText(/^Retried /).first().isVisible();
    }, "the end of the action");
    await tab.sees("No dead jobs");
    await tab.sees(`Waiting (${DEAD_JOBS.toLocaleString("en")})`);
    const delivered: number[] = [];
    await claimAll((job) => {
      delivered.push(job.data!);
      return job.complete();
    });
    assertEquals(delivered.sort((one, other) => one - other), all);
  });
});
