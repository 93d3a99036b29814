// Kafka consumer groups in the console, in real Chromium.

import { assertEquals } from "@std/assert";
import { testWith } from "../deploy/program.ts";
import { commitAnywhere, produceAnywhere } from "../kafka/any_broker.ts";
import { startKafkaDev } from "../support/clusters/dev_cluster.ts";
import { done, felixIn } from "../support/felix_command.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { ConsoleTab, launchChromium, MARKUP, printedLink } from "./console_tab.ts";

testWith("chromium", "the console shows the lag of Kafka groups", async () => {
  await using folder = await temporaryFolder();
  await using dev = await startKafkaDev(`${folder.path}/.felix`);
  await done(felixIn(folder.path), "stream create sales --shards 2");
  for (const partition of [0, 1]) {
    await produceAnywhere([dev.kafka], "sales", 10, partition);
    await commitAnywhere([dev.kafka], "billing", "sales", 3 + partition, partition);
  }
  await commitAnywhere([dev.kafka], MARKUP, "sales", 10);
  await using browser = await launchChromium();
  await using tab = await ConsoleTab.open(browser, await printedLink(() => dev.launcher.stdout));
  const cells = () => tab.row("billing").locator("td").allTextContents();
  await tab.sees(/^Connected$/);
  await tab.go("queues");
  await tab.sees(MARKUP, tab.table("Kafka groups"));
  assertEquals(await cells(), ["billing", "sales", "Empty", "0", "13"]);
  await tab.audit();
  await tab.row("billing").getByRole("link").click();
  await tab.sees("Committed", tab.table("Kafka groups"));
  assertEquals((await cells()).join(" "), "billing Empty 0 0 3 10 7 billing Empty 0 1 4 10 6");
  await tab.audit();
});
