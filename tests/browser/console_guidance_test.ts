// What the console tells an operator before and after an action, and whether the action can be
// reached with a keyboard and on a phone, in real Chromium.

import type { FelixClient } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import type { Locator } from "playwright-core";
import { testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import { ConsoleTab, HEALTHY, launchChromium, printedLink } from "./console_tab.ts";

const HOUR_MS = 3_600_000;
const PHONE = { width: 390, height: 800 };
const DESKTOP = { width: 1280, height: 800 };

interface Setting {
  readonly client: FelixClient;
  readonly tab: ConsoleTab;
}

/** Opens an action's dialog, waits until it shows `text`, and closes it. */
async function dialogSays(
  tab: ConsoleTab,
  name: string,
  text: string | RegExp,
  within?: Locator,
): Promise<void> {
  await tab.click(name, within);
  await tab.sees(text, tab.page.getByRole("dialog"));
  await tab.click("Close");
}

async function assertOnScreen(element: Locator): Promise<void> {
  const box = await element.boundingBox();
  assert(box && box.x >= 0 && box.x + box.width <= PHONE.width, JSON.stringify(box));
}

async function heldQueue({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("held");
  await queue.add(1, { id: "first" });
  await (await queue.claim())[0]!.fail("429", { delayMs: HOUR_MS, wholeQueue: true });
  await tab.go("queues");
  await tab.sees(/^Held$/, tab.row("held / workers"));
  await tab.go("queues/held/workers/job/first");
  await tab.sees(/No job starts until \d{4}-/);
  await tab.go("queues/held/workers/retrying");
  await tab.sees(/^Held$/, tab.page.locator(".heading"));
  await tab.sees(/No job starts until \d{4}-/);
  await tab.audit();
  await dialogSays(tab, "Run now", "the queue is held until");

  await tab.act("Resume", "felix queue resume held");
  await tab.page.getByText(/No job starts/).waitFor({ state: "detached" });
  await dialogSays(tab, "Run now", "when a worker is free");
  await queue.pause();
  await dialogSays(tab, "Run now", "the queue is paused");
}

async function emptyRetention({ tab, client }: Setting): Promise<void> {
  await client.queue("retained").add(1);
  await tab.go("queues/retained/workers/settings");
  const row = tab.row("Finished jobs are removed");
  await tab.sees(/^7 d/, row);
  await dialogSays(tab, "Edit", "An empty Retention keeps finished jobs for ever");
  await tab.act("Edit", "--retention-ms 0", { fields: { Retention: "" } });
  await tab.sees(/^no limit$/, row);
}

async function deadFinalRun({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("billed");
  await queue.claim({ ended: true, waitMs: 0 });
  for (const id of ["handled", "unhandled"]) {
    await queue.add(1, { id });
    await (await queue.claim())[0]!.fail("no", { retry: false });
    const [run] = await queue.claim({ ended: true });
    await (id === "handled" ? run!.complete() : run!.fail("no", { retry: false }));
  }
  await tab.go("queues/billed/workers/dead");
  await dialogSays(tab, "Retry", "Its final run is dead", tab.row("unhandled"));
  await dialogSays(tab, "Retry", /attempts again\.\s*$/, tab.row("handled").first());
  await dialogSays(tab, "Retry all", "replaces a dead final run");
  await tab.go("queues/billed/workers.end/dead");
  await tab.sees("These are final runs");
  await dialogSays(tab, "Retry all", /attempts again\.\s*$/);
}

async function pausedJob({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("deferred");
  await using _worker = queue.work(async (job) => {
    if (job.id === "plain") await job.retryAfter(HOUR_MS);
    await Promise.race([job.waitFor("stop"), job.step("call", () => job.retryAfter(HOUR_MS))]);
  });
  const waits = tab.page.getByRole("list", { name: "Waiting for" });
  for (const id of ["plain", "racing"]) {
    await queue.add(1, { id });
    await tab.go(`queues/deferred/workers/job/${id}`);
    await tab.sees(`Job ${id}`);
    await tab.sees(/^Pause$/, waits);
    assertEquals(await tab.page.getByText(/^Error$/).count(), 0);
  }
  await tab.sees('in the step "call"', waits);
  await tab.sees(/^stop$/, waits);
  await tab.audit();
}

async function keyboard({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("focused");
  for (const id of ["first", "second"]) await queue.add(1, { id, delayMs: HOUR_MS });
  const hasFocus = (element: Locator) => element.and(tab.page.locator(":focus")).waitFor();
  await tab.go("queues/focused/workers/delayed");
  await tab.act("Discard", "felix job cancel", { within: tab.row("first") });
  await tab.lists(["second"]);
  await hasFocus(tab.page.getByRole("group", { name: "Jobs" }));

  await tab.page.getByRole("link", { name: "second" }).press("Enter");
  const heading = tab.page.getByRole("heading", { name: "Job second" });
  await hasFocus(heading);
  await tab.act("Run now", "felix job promote");
  await tab.sees(/^waiting$/, tab.page.locator(".heading"));
  await hasFocus(heading);
}

async function phone({ tab, client }: Setting): Promise<void> {
  await client.queue("narrow").add("text ".repeat(40), { delayMs: HOUR_MS });
  await tab.page.setViewportSize(PHONE);
  await tab.go("queues/narrow/workers/delayed");
  for (const name of ["Run now", "Discard"]) {
    await assertOnScreen(tab.row("text text").getByRole("button", { name }));
  }
  await tab.go("queues/narrow/workers/settings");
  await assertOnScreen(tab.page.getByText("Finished jobs are removed"));
  await tab.audit();
}

async function longKey({ tab, client }: Setting): Promise<void> {
  const key = "customer-0b9d6c1e-5a7f-4c1b-9d0e-3f2a1b4c5d6e";
  await client.queue("keyed").add(1, { key });
  await tab.page.setViewportSize(DESKTOP);
  await tab.go("queues/keyed/workers/waiting");
  await tab.sees(key);
  const isWhole = await tab.page.evaluate(`[...document.querySelectorAll("td:first-child *")]
    .every((each) => each.scrollWidth <= each.clientWidth &&
      each.scrollHeight <= each.clientHeight)`);
  assert(isWhole);
}

testWith("chromium", "the console explains its actions, and keeps them in reach", async (test) => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using client = await connectTo(broker);
  await using browser = await launchChromium();
  await using tab = await ConsoleTab.open(browser, await printedLink(() => broker.stdout));
  await tab.sees(HEALTHY);
  await tab.go("queues");
  for (const Name of ["held", "retained", "billed", "deferred", "focused", "narrow", "keyed"]) {
    await tab.act("Create queue", "felix queue create", { fields: { Name } });
  }
  const steps = {
    "a held queue says why its jobs wait, and can be resumed": heldQueue,
    "an empty retention is no limit, not the default": emptyRetention,
    "a retry warns that it replaces a dead final run": deadFinalRun,
    "a job waits for the end of its retryAfter, which is no error": pausedJob,
    "the focus stays in the page when its element disappears": keyboard,
    "a phone shows the buttons of a row and the meaning of a setting": phone,
    "a list shows a long key whole": longKey,
  };
  for (const [name, step] of Object.entries(steps)) {
    await test.step(name, () => step({ client, tab }));
    // A step that has failed may have left its dialog open.
    await tab.page.keyboard.press("Escape");
  }
});
