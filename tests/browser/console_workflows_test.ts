// The console's views of output, final runs and keys, in real Chromium.

import type { FelixClient } from "@felix/client";
import { assertEquals, assertMatch } from "@std/assert";
import type { Locator } from "playwright-core";
import { testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import {
  ConsoleTab,
  eventually,
  HEALTHY,
  launchChromium,
  MARKUP,
  printedLink,
} from "./console_tab.ts";

interface Setting {
  readonly client: FelixClient;
  readonly tab: ConsoleTab;
}

function card({ page }: ConsoleTab, title: string): Locator {
  const heading = page.getByRole("heading", { name: title, exact: true });
  return page.locator("section.card").filter({ has: heading });
}

async function showsOutput(tab: ConsoleTab, text: string): Promise<void> {
  const shown = card(tab, "Output").locator("pre");
  await eventually(async () => assertEquals(await shown.allTextContents(), [text]) ?? true, text);
}

function buttons(tab: ConsoleTab, name: string): Promise<number> {
  return tab.page.getByRole("button", { name, exact: true }).count();
}

async function liveOutput({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("answers");
  await queue.add(1, { id: "first" });
  const [claim] = await queue.claim({ visibilityMs: 600_000 });
  await tab.go("queues/answers/workers/job/first");
  await tab.sees(/^active$/);
  assertEquals(await card(tab, "Output").count(), 0);
  await claim!.writeOutput(["one ", MARKUP], { from: 0 });
  await showsOutput(tab, `one ${MARKUP}`);
  await tab.sees(/^Live$/, card(tab, "Output"));
  await tab.audit();
  await claim!.writeOutput(["two", { tool: "mail" }, "three"], { from: 1 });
  const text = 'one two\n{ "tool": "mail" }\nthree';
  await showsOutput(tab, text);

  // The feed is opened again when its tab is shown, and must repeat nothing.
  await tab.page.evaluate(`document.dispatchEvent(new Event("visibilitychange"))`);
  await claim!.writeOutput([" four"], { from: 4 });
  await showsOutput(tab, `${text} four`);
  await claim!.fail("no more", { retry: false });
  await card(tab, "Output").getByText(/^Live$/).waitFor({ state: "detached" });

  await tab.act("Retry", "felix job retry");
  const [again] = await queue.claim();
  await again!.writeOutput(["x".repeat(40_000), "y".repeat(40_000)], { from: 0 });
  await again!.complete();
  await showsOutput(tab, "x".repeat(25_536) + "y".repeat(40_000));
  await tab.sees("Only the last 65,536 characters are shown.");
  assertEquals(await card(tab, "Final run").count(), 0);
}

async function finalRun({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("billed");
  await queue.configure({ retentionMs: 3_600_000 });
  await queue.add(1, { id: "early" });
  await (await queue.claim())[0]!.complete();
  await queue.claim({ ended: true, waitMs: 0 });
  const delayed = await queue.add(1, { id: "never", delayMs: 600_000 });
  await delayed.cancel();
  for (const id of ["early", "never"]) {
    await tab.go(`queues/billed/workers/job/${id}`);
    await tab.sees(`Job ${id}`);
    await tab.sees("None is stored", card(tab, "Final run"));
  }

  await queue.add(1, { id: "late" });
  await tab.go("queues/billed/workers.end/job/late");
  await tab.sees("No such final run");
  await tab.go("queues/billed/workers/job/late");
  await tab.sees("It starts when the job has ended.", card(tab, "Final run"));
  await (await queue.claim())[0]!.complete();
  await tab.sees(/^waiting$/, card(tab, "Final run"));
  await (await queue.claim({ ended: true }))[0]!.fail(MARKUP, { retry: false });
  await tab.sees(/^dead$/, card(tab, "Final run"));
  await tab.sees(MARKUP, card(tab, "Final run"));
  assertMatch(await card(tab, "Final run").innerText(), /Attempts\s+1\n/);
  await tab.audit();

  await card(tab, "Final run").getByRole("link", { name: "late in workers.end" }).click();
  await tab.sees("Final run of late");
  await tab.sees(/^dead$/, tab.page.locator(".heading"));
  await tab.page.getByRole("link", { name: "late in workers", exact: true }).click();
  await tab.sees("Job late");
}

async function finalGroup({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("billed");
  await queue.addMany([{ data: 1 }, { data: 2 }, { data: 3, delayMs: 600_000 }]);
  await tab.go("overview");
  await tab.sees("1 dead final run in billed / workers.end");
  await tab.go("queues");
  const row = tab.row("billed / workers.end");
  await tab.sees("Final runs", row);
  const cells = async (of: Locator) => (await of.locator("td").allTextContents()).slice(1);
  const jobs = tab.row("billed / workers").first();
  await eventually(async () => (await cells(jobs)).at(-1) === "0", "a rate");
  assertEquals(await cells(row), ["0", "1", "0", "0", "0", "0", "0", "–", "–"]);

  await tab.go("queues/billed/workers.end/waiting");
  await tab.sees("No waiting jobs");
  await tab.sees(/^Completed \(0\)$/);
  assertEquals(await buttons(tab, "Add job"), 0);
  assertEquals(await tab.page.getByRole("link", { name: /Schedules|Delayed/ }).count(), 0);
  assertEquals(await tab.page.getByText(/(Added|Finished) per second/).count(), 0);
  await tab.page.getByRole("link", { name: "Settings" }).click();
  await tab.lists(["Concurrency", "Rate limit", "Attempts", "Back-off", "Claims"]);
  await tab.audit();
  await tab.act("Edit", "--attempts 9 --group workers.end", { fields: { Attempts: "9" } });
  await tab.page.getByRole("link", { name: "the settings of workers" }).click();
  await tab.sees("1 h", tab.row("Finished jobs are removed"));

  // The name alone does not make a group one of final runs.
  await client.queue("plain", { group: "week.end" }).configure({ attempts: 2 });
  await tab.go("queues/plain/week.end/settings");
  await tab.sees("Dead job retention");
  assertEquals(await buttons(tab, "Add job"), 1);
}

async function keyFilter({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("keyed");
  await queue.add(0, { id: "failed", key: "a&b" });
  await (await queue.claim())[0]!.fail("no", { retry: false });
  await queue.addMany(["a&b", "a&bc", "a&b"].map((key, at) => ({ data: at, id: `j${at}`, key })));
  await tab.go("queues/keyed/workers/waiting");
  await tab.enter("Filter by key", "a&b");
  await tab.lists(["j0key a&b", "j2key a&b"]);
  assertMatch(tab.page.url(), /waiting\?key=a%26b$/);
  await tab.page.reload();
  await tab.lists(["j0key a&b", "j2key a&b"]);
  await tab.audit();

  await tab.page.getByRole("link", { name: "Dead (1)" }).click();
  await tab.lists(["failedkey a&b"]);
  assertEquals(await tab.page.getByLabel("Filter by key").inputValue(), "a&b");
  // These would also change the jobs of other keys.
  assertEquals([await buttons(tab, "Retry all"), await buttons(tab, "Discard all")], [0, 0]);
  await tab.enter("Filter by key", "a");
  await tab.sees("Nothing matches");
}

async function contradictions({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("limited");
  await queue.configure({ concurrency: 4 });
  await tab.go("queues/limited/workers/settings");
  const fields = { "Back-off": "5000/1000" };
  await tab.sees("at least its baseMs", await tab.attempt("Edit", "--backoff", { fields }));
  await tab.click("Close");

  await tab.click("Edit");
  const dialog = tab.page.getByRole("dialog");
  await dialog.getByLabel("Claims").selectOption("leader");
  await tab.click("Edit", dialog);
  await tab.sees("a limit needs durable claims", dialog);
  await dialog.getByLabel("Concurrency", { exact: true }).fill("");
  await tab.click("Edit", dialog);
  await tab.sees("Updated limited");
  const { backoff, claims, concurrency } = await queue.settings();
  assertEquals([backoff, claims, concurrency], [null, "leader", null]);
}

async function replacedJob({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("debounced");
  const options = { id: "doc", delayMs: 600_000, replace: true };
  const first = await (await queue.add("old text", options)).info();
  const second = await queue.add("new text", options);
  await second.promote();
  await tab.go(`queues/debounced/workers/job/${first!.ref}`);
  await tab.sees(/^replaced$/, tab.page.locator(".heading"));
  await card(tab, "Details").getByRole("link").click();
  await tab.sees("new text");
  await tab.sees(/^waiting$/, tab.page.locator(".heading"));

  const other = await queue.add("unwanted", { ...options, id: "other" });
  const { ref } = (await other.info())!;
  await other.cancel();
  await tab.go(`queues/debounced/workers/job/${ref}`);
  await tab.sees(/^cancelled$/, tab.page.locator(".heading"));
}

async function failedStep({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("failing");
  await using _worker = queue.work((job) => {
    return job.step("charge", () => Promise.reject(new Error("declined")));
  }, { onError() {} });
  await queue.add(1, { id: "order", attempts: 1 });
  await tab.go("queues/failing/workers/job/order");
  const entry = tab.page.getByRole("listitem").filter({ hasText: "Step failed" });
  await tab.sees(/^charge$/, entry);
  await tab.sees("declined", entry);
}

testWith("chromium", "the console shows output, final runs and the jobs of a key", async (test) => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using client = await connectTo(broker);
  await using browser = await launchChromium();
  await using tab = await ConsoleTab.open(browser, await printedLink(() => broker.stdout));
  await tab.sees(HEALTHY);
  await tab.go("queues");
  for (const Name of ["answers", "billed", "plain", "keyed", "limited", "debounced", "failing"]) {
    await tab.act("Create queue", "felix queue create", { fields: { Name } });
  }
  const steps = {
    "a job's output is shown live, with its discards, and after a retry": liveOutput,
    "a job shows its final run, and the two link to each other": finalRun,
    "a group of final runs shows only what applies to it": finalGroup,
    "jobs are filtered by a key, which stays in the URL": keyFilter,
    "settings that contradict each other are refused": contradictions,
    "a replaced job links to its replacement": replacedJob,
    "a failed step without options is named in the timeline": failedStep,
  };
  for (const [name, step] of Object.entries(steps)) {
    await test.step(name, () => step({ client, tab }));
  }
});
