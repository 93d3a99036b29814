// The rules that hold on every page of the console, in real Chromium: it changes only what the user
// asked for, and shows only what is true. The browser is in another time zone than the broker.

import type { FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { assert, assertEquals, assertMatch } from "@std/assert";
import type { BrowserContext } from "playwright-core";
import { testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import { ConsoleTab, eventually, launchChromium, printedLink } from "./console_tab.ts";

const HOUR_MS = 3_600_000;

interface Setting {
  readonly broker: DevBroker;
  readonly client: FelixClient;
  readonly admin: AdminClient;
  readonly context: BrowserContext;
  readonly address: string;
  /** A new tab, which is signed in by the link's session. */
  readonly tab: ConsoleTab;
}

async function setHidden({ page }: ConsoleTab, isHidden: boolean): Promise<void> {
  await page.evaluate(`
    Object.defineProperty(document, "hidden", { value: ${isHidden}, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));`);
}

function valueOf({ page }: ConsoleTab, label: string): Promise<string> {
  return page.getByLabel(label, { exact: true }).inputValue();
}

async function streamEdit({ tab, admin }: Setting): Promise<void> {
  await admin.streams.create({ name: "edited", retention: { maxAgeSeconds: 60 } });
  await tab.go("streams/edited");
  await tab.click("Edit");
  await admin.streams.update("edited", { retention: { maxAgeSeconds: 5430 } });
  const dialog = tab.page.getByRole("dialog");
  await dialog.getByLabel("Maximum size in bytes").fill("1048577");
  const command = await dialog.locator(".command").innerText();
  await tab.click("Edit", dialog);
  await tab.sees("Updated edited");
  const { retention } = await admin.streams.get("edited");
  assertEquals(retention, { maxAgeSeconds: 5430, maxSizeBytes: 1_048_577 });
  assertMatch(command, /update edited --max-size-bytes 1048577 --tenant/);
  await tab.sees("5,430 s, 1,048,577 B");
  await tab.act("Edit", "felix stream update edited --tenant");
  await tab.sees("Nothing was changed");
}

async function cacheEdit({ tab, admin, client }: Setting): Promise<void> {
  await admin.caches.create({ name: "values" });
  const cache = client.cache("values");
  await cache.put("bytes", new Uint8Array([0, 0xff, 0xfe, 0x10]), { ttlMs: HOUR_MS });
  await cache.put("lines", "a\r\nb");
  await cache.put("raced", "first");
  await tab.go("caches/values");
  await tab.act("Edit", "--ttl-ms", {
    within: tab.row("bytes"),
    fields: { "Value as hex": "00 ff fe 11" },
  });
  const { value, remainingMs } = (await cache.entry("bytes"))!;
  assertEquals([...value], [0, 0xff, 0xfe, 0x11]);
  assert(remainingMs! > HOUR_MS / 2 && remainingMs! < HOUR_MS, `${remainingMs}`);
  await tab.act("Edit", "felix cache put", {
    within: tab.row("lines"),
    fields: { "Value as text with CRLF": "a\nc" },
  });
  assertEquals(await cache.getText("lines"), "a\r\nc");

  await tab.click("Edit", tab.row("raced"));
  await cache.put("raced", "second");
  await tab.sees("second", tab.row("raced"));
  const dialog = tab.page.getByRole("dialog");
  await dialog.getByLabel("Value as text").fill("third");
  await tab.click("Edit", dialog);
  await tab.sees("was changed or removed", dialog);
  assertEquals(await cache.getText("raced"), "second");
}

async function queueSettings({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "limited" });
  const queue = client.queue("limited");
  await queue.configure({ concurrency: 4, rate: { max: 10, perMs: 1500 } });
  await tab.go("queues/limited/workers/settings");
  await tab.click("Edit");
  await queue.configure({ concurrency: 9 });
  await tab.sees(/^9$/, tab.row("Active jobs across"));
  await tab.sees("10 per 1,500 ms");
  const dialog = tab.page.getByRole("dialog");
  await dialog.getByLabel("Attempts").fill("2");
  await tab.click("Edit", dialog);
  await tab.sees("Updated limited");
  const { attempts, concurrency } = await queue.settings();
  assertEquals([attempts, concurrency], [2, 9]);
}

async function dialogStays({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "approvals" });
  const queue = client.queue("approvals");
  await using _worker = queue.work((job) => job.waitFor("approval"));
  const job = await queue.add(1, { id: "order" });
  await tab.go("queues/approvals/workers/job/order");
  await tab.click("Send value", tab.page.getByRole("list", { name: "Waiting for" }));
  await tab.page.getByRole("dialog").getByLabel("Data").fill('"typed"');
  await job.send("approval", 1);
  await tab.sees(/^completed$/);
  assertEquals(await valueOf(tab, "Data"), '"typed"');
}

async function tailGap({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "tailed" });
  const stream = client.stream("tailed");
  await tab.go("streams/tailed/live");
  await tab.sees(/^Live$/);
  await stream.publish("before");
  await tab.sees("before");
  await setHidden(tab, true);
  await tab.page.getByText(/^Live$/).waitFor({ state: "detached" });
  await stream.publish("unseen");
  await setHidden(tab, false);
  await tab.sees(/^Live$/);
  await stream.publish("after");
  await tab.lists(["0:2", "Gap", "0:0"]);
  await tab.audit();
}

async function recordPlace({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "paged", shards: 2 });
  const stream = client.stream("paged");
  for (let at = 0; at < 30; at++) {
    await stream.publish(`{"n":${at}}`, { shard: 0, subject: `n.${at}` });
  }
  await tab.go("streams/paged");
  await tab.click("Older");
  const oldest = ["0:4", "0:3", "0:2", "0:1", "0:0"];
  await tab.lists(oldest);
  await tab.page.reload();
  await tab.lists(oldest);
  await tab.enter("Subject", "n.29");
  await tab.lists(["0:29"]);
  await tab.enter("Subject", "");
  await tab.enter("Filter records", '"n": 17');
  await tab.lists(["0:17"]);
  await tab.page.reload();
  await tab.lists(["0:17"]);
  assertEquals(await valueOf(tab, "Filter records"), '"n": 17');
  await tab.enter("Filter records", "");
  await tab.page.getByLabel("From time").fill("2001-01-01T00:00");
  await tab.page.getByLabel("Shard").selectOption("0");
  await tab.lists(Array.from({ length: 25 }, (_, at) => `0:${24 - at}`));
  await tab.click("Newest");
  await tab.sees("0:29");
  assertEquals(await valueOf(tab, "From time"), "");
}

async function jobSearch({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "many" });
  const jobs = Array.from({ length: 5000 }, (_, n) => ({ id: `job-${n}`, data: { n } }));
  await client.queue("many").addMany(jobs);
  await tab.go("queues/many/workers/waiting");
  await tab.enter("Filter jobs", '"n": 4321');
  await tab.lists(["job-4321"]);
  await tab.page.getByRole("link", { name: "job-4321" }).click();
  await tab.sees("Job job-4321");
  await tab.page.goBack();
  await tab.lists(["job-4321"]);
  assertEquals(await valueOf(tab, "Filter jobs"), '"n": 4321');

  // The page presses Stop itself, since the search may end before a click from outside arrives.
  await tab.page.evaluate(`new MutationObserver(() => {
    [...document.querySelectorAll("button")].find((it) => it.textContent === "Stop")?.click();
  }).observe(document.body, { childList: true, subtree: true })`);
  await tab.enter("Filter jobs", "job-4999");
  await tab.sees(/The search was stopped after [\d,]+ jobs/);
}

async function listPlace({ tab, admin, client }: Setting): Promise<void> {
  await admin.caches.create({ name: "listed" });
  const keys = Array.from({ length: 27 }, (_, at) => `a?&${at + 10}`);
  await Promise.all([...keys, "b"].map((key) => client.cache("listed").put(key, "x")));
  await tab.go("caches");
  await tab.page.getByLabel("Name", { exact: true }).fill("list");
  await tab.lists(["listed"]);
  await tab.page.getByRole("link", { name: "listed" }).click();
  await tab.enter("Key prefix", "a?&");
  await tab.click("Next");
  await tab.lists(keys.slice(25));
  await tab.page.reload();
  await tab.lists(keys.slice(25));
  await tab.page.goBack();
  await tab.lists(["listed"]);
}

async function lastRowOfPage({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "shrinking" });
  const ids = Array.from({ length: 26 }, (_, at) => `job-${at}`);
  await client.queue("shrinking").addMany(ids.map((id) => ({ id, data: 1 })));
  await tab.go("queues/shrinking/workers/waiting");
  await tab.click("Next");
  await tab.lists(["job-25"]);
  await tab.act("Discard", "felix job cancel");
  await tab.lists(ids.slice(0, 25));
}

async function timeZones({ tab, client }: Setting): Promise<void> {
  const queue = client.queue("events");
  await queue.schedule("nightly", { cron: "0 3 * * *", timeZone: "Europe/Berlin" }, 1);
  await tab.go("queues/events/workers/schedules");
  await tab.sees(/ 03:00:00 GMT\+[12]$/, tab.row("nightly"));
  await queue.add(1, { id: "zoned", delayMs: HOUR_MS });
  await tab.go("queues/events/workers/delayed");
  await tab.sees(/:\d\d P[SD]T$/, tab.row("zoned"));
}

async function fastClock({ broker, context, address, admin, client }: Setting): Promise<void> {
  await admin.caches.create({ name: "brief" });
  await using tab = await ConsoleTab.open(context.browser()!, "about:blank");
  await tab.page.goto(`${address}#/default/caches/brief`);
  const token = await broker.mintToken(["cache.read:cache:t1/default/*"]);
  await tab.page.clock.setSystemTime(Date.now() + 300_000);
  await tab.signIn(token);
  await tab.sees("No keys here");
  await client.cache("brief").put("soon", "x", { ttlMs: 240_000 });
  await tab.sees(/^[34](\.\d)? min$/, tab.row("soon"));
}

async function createAndPublish({ tab, admin }: Setting): Promise<void> {
  await tab.go("streams");
  const fields = { Name: " twice ", "Maximum age": "36 h", "Maximum size": "2 GiB" };
  const flags = "--max-age-seconds 129600 --max-size-bytes 2147483648";
  await tab.act("Create stream", flags, { fields });
  const { retention } = await admin.streams.get("twice");
  assertEquals(retention, { maxAgeSeconds: 129_600, maxSizeBytes: 2 ** 31 });
  await tab.go("streams/twice");
  await tab.act("Publish", "--subject eu.7 --header a=b=c --header d=e", {
    fields: { Payload: "x", Subject: "eu.7", Headers: "a=b=c\nd=e" },
  });
  for (const text of ["eu.7", "a: b=c", "d: e"]) await tab.sees(text, tab.row("0:0"));
  await tab.sees("Subject", tab.table("Records"));
}

async function existingName({ tab, admin }: Setting): Promise<void> {
  await admin.streams.create({ name: "taken" });
  await admin.caches.create({ name: "taken" });
  for (const kind of ["stream", "cache"]) {
    await tab.go(`${kind}s`);
    const dialog = await tab.attempt(`Create ${kind}`, "taken", { fields: { Name: "taken" } });
    await tab.sees("taken already exists", dialog);
    await tab.click("Close");
  }
}

async function deletedResource({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "gone" });
  await client.stream("gone").publish("old record");
  await tab.go("streams/gone");
  await tab.sees("old record");
  await tab.sees("Retention");
  await admin.streams.delete("gone");
  await tab.sees("This stream was deleted");
  assertEquals(await tab.row("old record").count(), 0);

  await admin.caches.create({ name: "gone" });
  await client.cache("gone").put("old key", "x");
  await tab.go("caches/gone");
  await tab.sees("old key");
  await admin.caches.delete("gone");
  await admin.caches.create({ name: "gone" });
  await tab.sees("This cache was deleted and created again");
  await tab.sees("No keys here");
}

async function heldJob({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "held" });
  const queue = client.queue("held");
  await queue.add(1, { id: "doc" });
  await queue.add(2, { id: "doc", overlap: "wait" });
  await tab.go("queues/held/workers/delayed");
  await tab.act("Run now", "felix job promote");
  await tab.sees(/doc still waits for the job 0@0/);
}

async function groups({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "resting" });
  await client.queue("resting").add(1);
  await client.queue("resting").pause();
  await tab.go("queues/resting/misspelt");
  await tab.sees("No such group");
  await tab.go("queues");
  await tab.sees("Paused", tab.row("resting"));
}

async function largeRecord({ tab, admin, client }: Setting): Promise<void> {
  await admin.streams.create({ name: "large" });
  const payload = "x".repeat(70_000);
  await client.stream("large").publish(payload, { headers: { long: "y".repeat(60_000) } });
  await tab.go("streams/large");
  await tab.row("0:0").locator("summary").click();
  assert((await tab.page.getByText("long: y").textContent())!.length < 1000);
  const download = tab.page.waitForEvent("download");
  await tab.click("Download");
  assertEquals(await Deno.readTextFile(await (await download).path()), payload);
}

async function failedSession({ tab, context, address }: Setting): Promise<void> {
  await using other = await ConsoleTab.openIn(context, address);
  await other.sees(/^Connected$/);
  // Only this tab's requests for tokens are refused.
  await other.page.evaluate(`sessionStorage.setItem("felix.login", JSON.stringify(
    { kind: "credential", tenant: "t1", name: "app", secret: "old", namespace: "default" }))`);
  const stored = await tab.page.evaluate(`localStorage.getItem("felix.login")`) as string;
  const headers = { authorization: `Bearer ${JSON.parse(stored).secret}` };
  const issued = await fetch(`${address}token?audience=felix-controlplane`, {
    method: "POST",
    headers,
  });
  const answers = [{ felix_token: (await issued.json()).token }];
  await other.page.route("**/token/credential", (route) => {
    const json = answers.pop();
    return route.fulfill(json ? { json } : { status: 401, json: { message: "it was revoked" } });
  });
  await other.page.reload();
  await other.sees("Credentials file or tokens");
  await tab.page.reload();
  await tab.sees(/^Connected$/);
}

async function signOut({ tab, context, address }: Setting): Promise<void> {
  await using other = await ConsoleTab.openIn(context, address);
  await other.sees(/^Connected$/);
  await tab.click("Sign out");
  await other.sees("You signed out in another tab");
  await other.page.reload();
  await other.sees("Credentials file or tokens");
}

async function outage({ tab, broker }: Setting): Promise<void> {
  await tab.page.goto(await printedLink(() => broker.stdout, 1));
  await tab.sees(/^Connected$/);
  await tab.go("streams/events/live");
  await tab.sees(/^Live$/);
  await broker.kill();
  await tab.sees("Disconnected");
  await eventually(async () => await tab.page.getByText(/^Live$/).count() === 0, "no Live badge");
}

testWith(
  "chromium",
  "the console changes only what is asked, and says what is so",
  async (test) => {
    await using broker = await DevBroker.start({ durable: true, launcher: true });
    await using client = await connectTo(broker);
    await using browser = await launchChromium();
    const context = await browser.newContext({ timezoneId: "America/Los_Angeles" });
    const address = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`)).console;
    const token = (await Deno.readTextFile(`${broker.state}/operator.token`)).trim();
    using admin = new AdminClient({ url: new URL(address).origin, token, tenant: "t1" });
    {
      await using first = await ConsoleTab.openIn(context, await printedLink(() => broker.stdout));
      await first.sees(/^Connected$/);
    }
    const steps = {
      "a stream's form sends only what was changed": streamEdit,
      "a value is edited in its own form, keeps its expiry, and overwrites no other": cacheEdit,
      "a queue's settings refresh behind their form, and are shown exactly": queueSettings,
      "a dialog outlives the data behind it": dialogStays,
      "a live tail marks its gap": tailGap,
      "the fields of the records are applied, and are in the URL": recordPlace,
      "a search covers all jobs, is in the URL, and can be stopped": jobSearch,
      "the filters and pages of lists are in the URL": listPlace,
      "a page that has lost its last job turns back": lastRowOfPage,
      "a time names its zone, and a schedule has its own": timeZones,
      "the broker's clock decides a key's time left": fastClock,
      "a stream is created with a retention, and a record with a subject": createAndPublish,
      "a name that exists is not reported as created": existingName,
      "the page of a deleted stream or cache says so": deletedResource,
      "a held job that is promoted names the job that it waits for": heldJob,
      "an unknown group and a paused queue are marked": groups,
      "a long header is cut, and a large payload can be downloaded": largeRecord,
      "a session that fails ends no other session": failedSession,
      "a sign-out ends the session in every tab": signOut,
      "a tail is not live in an outage": outage,
    };
    for (const [name, step] of Object.entries(steps)) {
      await test.step(name, async () => {
        await using tab = await ConsoleTab.openIn(context, address);
        await step({ broker, client, admin, context, address, tab });
      });
    }
  },
);
