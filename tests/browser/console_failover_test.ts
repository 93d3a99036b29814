// The console of a replicated cluster in real Chromium, through `felix console`, which trusts the
// cluster's own CA.

import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { assertEquals } from "@std/assert";
import { testWith } from "../deploy/program.ts";
import { Machines } from "../support/clusters/machines.ts";
import { ServerProcess } from "../support/server_process.ts";
import { ConsoleTab, eventually, launchChromium, printedLink } from "./console_tab.ts";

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

  await test.step("in a failover, a tail continues or marks its gap", async () => {
    const reconnect = { attempts: 1000, deadlineMs: 60_000 };
    await using client = await connect({ credentials, reconnect, requestTimeoutMs: 60_000 });
    const producer = await client.stream("orders").producer();
    await tab.go("streams/orders/live");
    await tab.sees(/^Live$/);
    await producer.publish("before");
    await tab.sees("before");
    const shards = await machines.felix("shard list --json");
    await machines.kill(Number(/"leader":"node-(\d)"/.exec(shards)![1]));
    await producer.publish("during");
    await eventually(async () => {
      await producer.publish("after");
      return await tab.row("after").count() > 0;
    }, "a record of the new leader");
    await tab.sees(/^(during|Gap)$/, tab.table("Records"));
    await tab.sees(/^Live$/);
  });
});
