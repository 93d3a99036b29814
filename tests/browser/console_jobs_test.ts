// The console's pages for jobs, large values and brokers, and what a viewer sees, in real Chromium.

import type { FelixClient } from "@felix/client";
import { assert, assertEquals, assertMatch } from "@std/assert";
import type { Browser, Locator } from "playwright-core";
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

const SHOW_AGE = "Show oldest age";

interface Setting {
  readonly broker: DevBroker;
  readonly client: FelixClient;
  readonly browser: Browser;
  readonly tab: ConsoleTab;
}

const LONG_KEY = "tenant/".repeat(30);

function numbered(first: number, length: number): string[] {
  return Array.from({ length }, (_, at) => `#${first + at}`);
}

function entries(tab: ConsoleTab, list: string): Locator {
  return tab.page.getByRole("list", { name: list }).getByRole("listitem");
}

async function createStream(tab: ConsoleTab, name: string, shards = "1"): Promise<void> {
  await tab.go("streams");
  await tab.act("Create stream", "felix stream create", { fields: { Name: name, Shards: shards } });
}

async function createQueue({ tab, client }: Setting): Promise<void> {
  await tab.go("queues");
  await tab.act("Create queue", "felix queue create invoices", { fields: { Name: "invoices" } });
  await tab.sees("invoices");
  const { retentionMs } = await client.queue("invoices").settings();
  assertEquals(retentionMs, 7 * 86_400_000);
}

async function jobPage({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "reports");
  const [queue, parts] = [client.queue<object>("reports"), client.queue<number>("wide")];
  await using _worker = queue.work(async (job) => {
    await job.step("load", () => ({ rows: MARKUP }));
    if (job.attempts === 1) throw new Error(MARKUP, { cause: new Error("the root cause") });
    await job.progress(40);
    await job.log(`logged ${MARKUP}`);
    await job.children("parts", parts, Array.from({ length: 10_000 }, (_, at) => at));
  }, { onError: () => ({ nack: { delayMs: 1 } }) });
  await tab.go("queues/reports");
  const refused = await tab.attempt("Add job", "felix job create", { fields: { Data: "{" } });
  await tab.sees("The data is not JSON", refused);
  await tab.click("Close");
  await tab.act("Add job", `felix job create reports '{"month":7}' --job-name monthly --id a/b`, {
    fields: { Data: '{"month":7}', Name: "monthly", ID: "a/b" },
  });
  await tab.page.getByRole("link", { name: "Parked (1)" }).click();
  await tab.row("monthly").getByRole("link", { name: "a/b" }).click();
  const trace = tab.page.getByText("the root cause");
  await trace.waitFor({ state: "attached" });
  assertEquals(await trace.isVisible(), false);
  await tab.page.getByText("Attempt 1:").click();
  await tab.sees(/^parked$/, tab.page.locator(".heading"));
  const cards = await tab.page.locator("main h2").allTextContents();
  assertEquals(cards.slice(0, 4), ["Waiting for", "Data", "Details", "Timeline"]);
  for (const text of ['"month": 7', "the root cause", `logged ${MARKUP}`, "10,000 in wide"]) {
    await tab.sees(text);
  }
  await tab.sees(/"rows": "<img/, entries(tab, "Timeline").filter({ hasText: "load" }));
  await tab.sees("10,000 unfinished");
  assertEquals(await tab.page.getByRole("progressbar").getAttribute("value"), "40");
  const children = tab.table("Children of parts");
  await tab.lists(numbered(0, 25), children);
  await tab.audit();
  await tab.enter("Go to child", "9999");
  await tab.lists(numbered(9975, 25), children);
  await tab.sees("waiting", tab.row("#9999"));
  await tab.page.getByRole("link", { name: "#9999" }).click();
  await tab.page.getByRole("link", { name: /^0@0~\w+ in reports$/ }).click();
  await tab.sees("Job a/b");

  await tab.go("queues");
  await eventually(async () => {
    const [, , , , active, parked] = await tab.row("reports").locator("td").allTextContents();
    return active === "0" && parked === "1";
  }, "a parked job that is not counted as active");
  await tab.go("queues/reports");
  await tab.sees("a/b", tab.row("monthly"));
  await tab.enter("Job ID", "missing");
  await tab.sees("No such job");
  await tab.go("queues/reports");
  await tab.enter("Job ID", "a/b");
  await tab.sees(/^parked$/);
}

async function timeline({ tab, client }: Setting): Promise<void> {
  for (const name of ["checkout", "labels"]) await createStream(tab, name);
  const [queue, labels] = [client.queue("checkout"), client.queue<number>("labels")];
  await queue.configure({ retentionMs: 7 * 86_400_000 });
  const fail = () => Promise.reject(new Error(MARKUP));
  await using _labels = labels.work(({ data }) => data === 1 ? fail() : data, {
    onError: () => "deadLetter",
  });
  await using _worker = queue.work(async (job) => {
    await job.log("begun");
    await job.step(MARKUP, fail, { attempts: 1 }).catch(() => {});
    const twice = { attempts: 2, backoff: { baseMs: 200 } };
    await job.step("charge", ({ attempt }) => attempt === 1 ? fail() : "paid", twice);
    await job.children("print", labels, [0, 1, 2]).catch(() => {});
    await job.progress(0.9);
    const answer = await job.waitFor("approval", { timeoutMs: 3_600_000 });
    await job.step("note", () => answer);
    const later = { attempts: 2, backoff: { baseMs: 86_400_000, maxMs: 86_400_000 } };
    await Promise.all([job.sleep("rest", 3_600_000), job.step("survey", fail, later)]);
  });
  await queue.add(1, { id: "order" });
  await queue.add(1, { id: "undecided" });
  await tab.go("queues/checkout/workers/job/order");
  const waits = entries(tab, "Waiting for");
  await tab.sees(/approval times out in [\d.]+ min/, waits);
  assertEquals(await waits.count(), 1);
  assertEquals(await tab.page.getByRole("progressbar").getAttribute("value"), "90");
  const kinds = async () =>
    (await entries(tab, "Timeline").locator("h3, .label").allTextContents()).join();
  assertMatch(
    await kinds(),
    /^Added,Run 1,Log,Step failed,Step failed,(Run 2,)?Step,Children,(Run \d,)?Child failed,Wait$/,
  );
  await tab.sees(/^[\d.]+ m?s$/, entries(tab, "Timeline").filter({ hasText: "after 1 failure" }));
  for (const text of ["2 completed", "1 dead"]) await tab.sees(text);
  await tab.page.getByLabel("State of the children of print").selectOption("dead");
  await tab.lists(["#1"], tab.table("Children of print"));
  await tab.audit();

  const fields = { Data: JSON.stringify(MARKUP) };
  const { ref } = (await queue.job("order").info())!;
  await tab.act("Send value", `felix job send checkout '${ref}' approval`, { fields });
  await tab.sees("Stored the value approval");
  await tab.sees(/rest ends in/, waits);
  await tab.sees(/survey runs again in/, waits);
  assertMatch(await kinds(), /Wait,Received,Run \d,Step,Sleep,Step failed$/);
  await tab.act("Send value", "approval 2", { fields: { Name: "approval", Data: "2" } });
  await tab.sees("Duplicate: approval already has a value");
  await tab.audit();

  assert(await entries(tab, "Timeline").locator(".bar i").count() >= 5);
  await tab.go("queues/checkout/workers/parked");
  await tab.sees("Value: approval", tab.row("undecided"));
  await tab.sees("Sleep: rest, Back-off: survey", tab.row("order"));

  await tab.go("streams/checkout");
  await tab.sees("7 d (queue)");
  await tab.go("streams");
  await tab.sees("7 d (queue)", tab.row("checkout"));
  await tab.sees("not set", tab.row("labels"));
}

async function rerun({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "stuck");
  const [queue, runs] = [client.queue("stuck"), [] as string[]];
  await using _worker = queue.work(async (job) => {
    for (const name of ["charge", "pack", "ship"]) await job.step(name, () => runs.push(name));
    if (runs.length === 3) throw new Error("wrong address");
  });
  await queue.add(1, { id: "order", attempts: 1 });
  await tab.go("queues/stuck/workers/job/order");
  await tab.sees("Rerun from here");
  await tab.audit();
  const within = entries(tab, "Timeline").filter({ hasText: "pack" });
  await tab.act("Rerun from here", "--rerun pack --rerun ship", { within });
  await eventually(() => runs.join() === "charge,pack,ship,pack,ship", "the rerun");
}

async function activeJob({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("events");
  await queue.add(1, { id: "slow", delayMs: 3_600_000 });
  await using _worker = queue.work(({ signal }) =>
    new Promise((resolve) => signal.addEventListener("abort", resolve))
  );
  await tab.go("queues/events/workers/workers");
  await tab.sees(/ ago$/, tab.table("Workers"));
  await tab.go("cluster/connections");
  await tab.page.getByLabel("Filter connections").fill("events");
  await tab.sees("events / workers");
  await tab.audit();
  await tab.page.getByLabel("Filter connections").fill("no such client");
  await tab.sees("Nothing matches");
  await tab.go("cluster");
  await tab.sees(/^\d+\.\d+\.\d+/, tab.row("standalone"));
  await tab.sees(/^[\d.]+ [MG]iB$/, tab.row("standalone"));

  await tab.go("queues/events/workers/delayed");
  await tab.page.getByRole("link", { name: "slow" }).click();
  await tab.sees("Job slow");
  await tab.act("Run now", "felix job promote events");
  await tab.act("Cancel", "felix job cancel events 0@0 --force");
  await tab.sees(/^cancelled$/);
}

async function waitingJob({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "synced");
  const queue = client.queue("synced");
  await queue.add(1, { id: "doc" });
  await queue.add(2, { id: "doc", overlap: "wait" });
  await tab.go("queues/synced/workers/job/doc");
  await tab.sees("Waits for");
  await tab.page.getByRole("link", { name: /^0@0/ }).click();
  await tab.sees(/^waiting$/);
}

async function settingsAndSchedules({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("events");
  await queue.configure({ attempts: 3, concurrency: 4 });
  await tab.go("queues/events/workers/settings");
  await tab.sees(/^3$/, tab.row("Attempts"));
  await queue.configure({ attempts: 7 });
  const refused = await tab.attempt("Edit", "--rate fast", { fields: { "Rate limit": "fast" } });
  await tab.sees("fast is not valid", refused);
  await tab.audit();
  await tab.click("Close");
  await tab.act(
    "Edit",
    "update events --concurrency 0 --key-rate 5/1000 --backoff 1000/60000 --tenant",
    {
      fields: { Concurrency: "", "Rate limit per key": "5/1000", "Back-off": "1000/60000" },
    },
  );
  await tab.sees("5 per 1 s");
  await tab.sees("1 s to 1 min");
  const { attempts, concurrency } = await queue.settings();
  assertEquals([attempts, concurrency], [7, null]);

  const startAt = new Date("2090-06-15T12:00Z");
  await queue.schedule("digest", { everyMs: 60_000, startAt, count: 3, overlap: "skip" }, 1);
  await tab.go("queues/events/workers/schedules");
  for (const text of ["from 2090-06-1", "0 of 3 runs", "no overlap"]) await tab.sees(text);
  await tab.act("Run now", "felix schedule run events digest");
  await tab.sees("Waiting (1)");

  await using _worker = queue.work(() => {});
  await eventually(async () => {
    await queue.add(1);
    const captions = await tab.page.locator("figcaption").allTextContents();
    return captions.filter((text) => /per second[0.]*[1-9]/.test(text)).length === 2;
  }, "both rates");
}

async function largeJobs({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "large");
  const queue = client.queue("large");
  await queue.add({ text: "x".repeat(100_000) }, { id: "big", key: LONG_KEY });
  await queue.add({ to: "ada" }, { id: "small" });
  await tab.go("queues/large");
  await tab.sees('{ "to": "ada" }');
  assertEquals(await tab.row("small").locator(".json-name").textContent(), '"to"');
  const box = async (text: string) => (await tab.page.getByText(text).first().boundingBox())!;
  const key = await box(LONG_KEY);
  // A key takes three lines at most.
  assert(key.width < 250 && key.height < 60, JSON.stringify(key));
  await tab.row("big").locator("summary").click();
  await tab.sees("Only the first 512 B are shown");
  await tab.enter("Filter jobs", "ADA");
  await tab.lists(["small"]);
}

async function largeValues({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "orders", "2");
  const orders = client.stream("orders");
  const places: string[] = [];
  for (let at = 0; at < 30; at++) {
    const { shard, offset } = await orders.publish(`order ${at}.`, { key: `k${at}` });
    places.unshift(`${shard}:${offset}`);
    // Wait for a new millisecond, because the console orders records of different shards by
    // timestamp.
    const publishedMs = Date.now();
    await eventually(() => Date.now() > publishedMs + 1, "the next millisecond");
  }
  await tab.page.reload();
  await tab.sees(/^30$/, tab.row("orders"));
  await tab.sees(/^[\d.]+ (Ki)?B$/, tab.row("orders"));
  await tab.go("streams/orders");
  await tab.lists(places.slice(0, 25));
  await tab.sees("30 records in 2 shards");
  await tab.click("Older");
  await tab.lists(places.slice(25));
  await tab.click("Newer");
  await tab.lists(places.slice(0, 25));
  await tab.click("Newest");
  await tab.enter("Filter records", "order 2.");
  await tab.lists([places[27]!]);

  const [value, cache] = ["x".repeat(700_000), client.cache("sessions")];
  await createStream(tab, "images");
  for (let at = 0; at < 6; at++) {
    await Promise.all([client.stream("images").publish(value), cache.put(`k${at}`, value)]);
  }
  await tab.go("streams/images");
  await tab.lists(["0:5", "0:4", "0:3"]);
  await tab.go("caches/sessions");
  await tab.lists(["k0", "k1", "k2", "k3", "k4"]);
  await tab.click("Next");
  await tab.lists(["k5"]);
}

async function viewer({ broker, browser, tab: { page } }: Setting): Promise<void> {
  const permissions = ["stream.read:stream", "group.read:stream", "cache.read:cache"]
    .map((each) => `${each}:t1/default/*`);
  await using tab = await ConsoleTab.open(browser, page.url());
  await tab.signIn([
    await broker.mintToken(permissions),
    await broker.mintAdminToken(permissions),
  ].join("\n"));
  await tab.sees(/^Connected$/);
  const views = {
    "streams": /^30$/,
    "streams/orders": "order 29.",
    "queues/large": "small",
    "queues/reports/workers/job/0@0": "Attempt 1:",
    "queues/checkout/workers/job/undecided": "times out in",
    "queues/events/workers/schedules": "digest",
    "queues/events/workers/settings": "5 per 1 s",
    "caches": "sessions",
    "caches/sessions": "k0",
  };
  const reading = ["Open", "Find", "Newest", "Newer", "Older", "Previous", "Next", SHOW_AGE];
  for (const [path, text] of Object.entries(views)) {
    await tab.go(path);
    await tab.sees(text);
    const buttons = await tab.page.locator("main button").allTextContents();
    assertEquals(buttons.filter((label) => !reading.includes(label)), [], path);
  }
}

async function queueTabs({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "mails", "2");
  const queue = client.queue<number>("mails");
  await using _worker = queue.work(() => "sent");
  for (let at = 0; at < 12; at++) await (await queue.add(at)).result();
  await tab.page.setViewportSize({ width: 1280, height: 720 });
  await tab.go("queues/mails/workers");
  await tab.sees("Completed (12)");
  const tabs = tab.page.locator(".tabs");
  const bar = (await tabs.boundingBox())!;
  const last = (await tabs.getByRole("link").last().boundingBox())!;
  assert(last.y === bar.y && last.x + last.width <= bar.x + bar.width, "the tabs fit in one row");
}

async function blockedGroup({ tab, client }: Setting): Promise<void> {
  await createStream(tab, "payments");
  const stream = client.stream("payments");
  await stream.publish("paid", { subject: "orders.7" });
  await using _member = stream.group("ledger", { ordered: "shard" }).consume(() => {
    throw new Error(MARKUP);
  }, { onError: () => ({ nack: { delayMs: 600_000 } }) });
  await tab.go("overview");
  await tab.sees("1 blocking record in payments / ledger");
  await tab.go("queues/payments/ledger");
  await tab.sees(MARKUP, tab.row("orders.7"));
  const error = tab.row("orders.7").getByText(MARKUP);
  assert(await error.evaluate((cell) => cell.scrollWidth <= cell.clientWidth), "it is not cut");
  await tab.click(SHOW_AGE);
  await tab.sees(/Oldest unfinished: \d+ m?s$/);
  await tab.audit();
}

testWith("chromium", "the console handles jobs, large values and read-only users", async (test) => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using client = await connectTo(broker);
  await using browser = await launchChromium();
  await using tab = await ConsoleTab.open(browser, await printedLink(() => broker.stdout));
  await tab.sees(HEALTHY);
  const steps = {
    "a job is added and found, and shows its attempts, log, steps and children": jobPage,
    "a workflow has a timeline, shows what it waits for, and is sent a value": timeline,
    "a dead job is rerun from one of its steps": rerun,
    "workers and brokers are listed, and an active job is cancelled": activeJob,
    "a delayed job links to the job that it waits for": waitingJob,
    "queue settings are edited, a schedule is run, job rates are charted": settingsAndSchedules,
    "job lists show previews and cut long keys": largeJobs,
    "records of all shards are listed by time; large values make pages shorter": largeValues,
    "a viewer sees no button that changes anything": viewer,
    "a queue's tabs fit at 1280 px, and count its completed jobs": queueTabs,
    "a blocked group is in the overview, and shows its last error and age": blockedGroup,
    "a queue is created, and removes finished jobs after seven days": createQueue,
  };
  for (const [name, step] of Object.entries(steps)) {
    await test.step(name, () => step({ broker, client, browser, tab }));
  }
});
