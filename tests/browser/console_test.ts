// The console of `felix dev` in real Chromium: one broker and one browser for all steps.

import type { FelixClient } from "@felix/client";
import { issueCertificate } from "@felix/transport/certificates";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Browser } from "playwright-core";
import { testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { ServerProcess } from "../support/server_process.ts";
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
  readonly broker: DevBroker;
  readonly client: FelixClient;
  readonly browser: Browser;
  /** A tab that was signed in with the one-time link. */
  readonly tab: ConsoleTab;
  readonly address: string;
}

function offsets(newest: number, oldest: number): string[] {
  return Array.from({ length: newest - oldest + 1 }, (_, at) => `0:${newest - at}`);
}

async function streams({ tab, client }: Setting): Promise<void> {
  await tab.go("streams");
  await tab.act("Create stream", "felix stream create orders --shards 1", {
    fields: { Name: "orders" },
  });
  await tab.enter("Name", "orders");
  await tab.sees("No records here");
  await tab.act("Publish", "felix pub orders '<img", { fields: { Payload: MARKUP } });
  await tab.sees(MARKUP, tab.row("0:0"));

  const orders = client.stream("orders");
  await orders.publishBatch(Array.from({ length: 28 }, (_, at) => `{"order":${at}}`));
  await orders.publish(new Uint8Array([0xff, 0]), { recordKey: MARKUP, headers: { via: MARKUP } });
  await tab.click("Newest");
  await tab.lists(offsets(29, 5));
  await tab.sees("ff 00");
  await tab.sees(`via: ${MARKUP}`);
  await tab.page.getByLabel("Format").selectOption("json");
  await tab.sees('"order": 27');
  await tab.audit();
  await tab.click("Older");
  await tab.lists(offsets(4, 0));
  await tab.click("Newer");
  await tab.lists(offsets(29, 5));
  await tab.enter("From offset", "28");
  await tab.lists(offsets(29, 28));
  await tab.page.getByLabel("From time").fill("2001-01-01T00:00");
  await tab.lists(offsets(24, 0));

  await tab.go("streams/orders/live");
  await tab.sees(/^Live$/);
  await orders.publish("just now");
  await tab.sees("just now", tab.row("0:30"));
  await tab.enter("Subject", "eu.*");
  await tab.sees("Waiting for records");
  await tab.sees(/^Live$/);
  await orders.publishBatch(["eu.1", "us.1", "eu.2"].map((subject) => ({ payload: "", subject })));
  await tab.lists(["0:33", "0:31"]);
  await tab.go("streams/orders");
  await tab.sees("just now");
  await tab.enter("Subject", "*.1");
  await tab.lists(["0:32", "0:31"]);
  await tab.sees("Searched 34 of 34 records");
  await tab.enter("Subject", "eu..1");
  await tab.sees("has an empty token");
  await tab.go("streams/orders/shards");
  await tab.sees(/^34$/, tab.row("serving"));

  await tab.act("Edit", "--max-age-seconds 7200", { fields: { "Maximum age in seconds": "7200" } });
  await tab.sees(/^2 h$/);
  await tab.act("Delete", "felix stream delete orders --yes");
  await tab.row("events").waitFor();
  await tab.row("orders").waitFor({ state: "detached" });
}

async function queues({ tab, client }: Setting): Promise<void> {
  const queue = client.queue<string, string>("events");
  const failing = ["a", "b", "c", "d"].map((name) => `job-${name}`);
  await queue.addMany([...failing, "job-ok"].map((id) => ({ id, data: id, attempts: 1 })));
  await queue.schedule("digest", { cron: "0 3 1 1 *" }, MARKUP);
  const workUntilDead = async (dead: number): Promise<void> => {
    await using _worker = queue.work(({ id }) =>
      id === "job-ok" ? "sent" : Promise.reject(new Error(MARKUP))
    );
    await eventually(async () => {
      const counts = await queue.counts();
      return counts.dead === dead && counts.waiting + counts.active === 0;
    }, "dead jobs");
  };
  await workUntilDead(4);

  await tab.go("overview");
  await tab.sees("4 dead jobs in events / workers");
  await tab.audit();
  await tab.page.getByText("4 dead jobs").click();
  await tab.lists(failing);
  await tab.sees(MARKUP, tab.row("job-a"));
  await tab.audit();
  await tab.act("Retry", "felix job retry events 0@0", { within: tab.row("job-a") });
  await tab.act("Discard", "felix job cancel events 0@1", { within: tab.row("job-b") });
  await tab.lists(["job-c", "job-d"]);
  await tab.act("Retry all", "felix job retry events --all");
  await tab.sees("No dead jobs");
  await workUntilDead(3);
  await tab.act("Discard all", "felix group dead-letters delete events workers");
  assertEquals((await queue.counts()).dead, 0);

  await tab.act("Pause", "felix queue pause events");
  assert((await queue.settings()).paused);
  await tab.act("Resume", "felix queue resume events");
  assert(!(await queue.settings()).paused);
  await tab.go("queues/events/workers/completed");
  await tab.sees('"sent"', tab.row("job-ok"));
  await tab.go("queues/events/workers/schedules");
  await tab.sees("0 3 1 1 * (UTC)");
  await tab.act("Delete", "felix schedule delete events digest");
  await tab.sees("No schedules");
  await tab.go("queues");
  await tab.lists(["events / workers"]);
}

async function jobActions({ tab, client }: Setting): Promise<void> {
  await tab.go("streams");
  await tab.act("Create stream", "felix stream create mail --shards 1", {
    fields: { Name: "mail" },
  });
  const queue = client.queue<string>("mail");
  const group = client.group("mail", "workers");
  const first = await queue.add("first", { id: "reused", dedupeMs: 0, attempts: 1 });
  const origin = (await first.info())!.ref!.split("~")[1];
  await tab.go("queues");
  await tab.lists(["events / workers", "mail / workers"]);

  await (await group.poll())[0]!.deadLetter();
  await queue.job("reused").cancel();
  await queue.add("second", { id: "reused" });
  await tab.go("queues/mail/workers/cancelled");
  await tab.lists([`reused (0@0~${origin})`]);

  // A job's dialog stays with its job when a newer job reuses that job's id.
  await tab.go("queues/mail/workers/waiting");
  await tab.click("Discard", tab.row("second"));
  await tab.sees(`felix job cancel mail '0@1~${origin}'`);
  await queue.job("reused").cancel();
  await queue.add("third", { id: "reused" });
  await tab.sees("third");
  await tab.sees(`felix job cancel mail '0@1~${origin}'`);
  await tab.click("Discard", tab.page.getByRole("dialog"));
  await tab.page.getByRole("dialog").waitFor({ state: "detached" });
  assertEquals((await queue.job("reused").info())?.state, "waiting");

  {
    const onError = () => ({ nack: { delayMs: 3_600_000 } });
    await using _worker = queue.work(() => Promise.reject(new Error(MARKUP)), { onError });
    await eventually(async () => (await queue.counts()).retrying === 1, "a retrying job");
  }
  await tab.go("queues/mail/workers/retrying");
  await tab.sees(MARKUP, tab.row("reused"));
  await tab.audit();
  await tab.act("Run now", `felix job promote mail '0@2~${origin}'`);
  const later = await queue.add("fourth", { id: "later", delayMs: 3_600_000 });
  await tab.go("queues/mail/workers/delayed");
  await tab.lists(["later"]);
  await tab.act("Run now", "felix job promote mail");
  await using _worker = queue.work(() => {});
  await later.result();
  await tab.go("queues/mail/workers/completed");
  await tab.lists(["later", "reused"]);
}

async function caches({ tab, client }: Setting): Promise<void> {
  await tab.go("caches");
  await tab.act("Create cache", "felix cache create carts", {
    fields: { Name: "carts", Shards: "2" },
  });
  await tab.page.getByRole("link", { name: "carts" }).click();
  await tab.sees("No keys here");
  const fields = { Key: MARKUP, Value: MARKUP, "Time to live in seconds": "9000" };
  await tab.act("Put", "--ttl-ms 9000000", { fields });
  await tab.lists([MARKUP]);

  const carts = client.cache("carts");
  const keys = Array.from({ length: 30 }, (_, at) => `user-${at + 10}`);
  await Promise.all(keys.map((key) => carts.put(key, "empty")));
  await tab.lists([MARKUP, ...keys.slice(0, 24)]);
  await tab.page.reload();
  await tab.sees(/^2\.\d h$/, tab.row(MARKUP));
  await tab.audit();
  await tab.click("Next");
  await tab.lists(keys.slice(24));
  await tab.enter("Key prefix", "user-1");
  await tab.lists(keys.slice(0, 10));
  await carts.put("user-12", "two books");
  await tab.sees("two books", tab.row("user-12"));
  await tab.act("Delete", "felix cache del carts user-12", { within: tab.row("user-12") });
  assertEquals(await carts.get("user-12"), null);
  const limit = { fields: { "Size limit in bytes": "400" } };
  await tab.act("Limit size", "felix cache update carts --max-bytes 400", limit);
  await tab.sees("400 B");

  await tab.go("caches");
  await tab.act("Delete", "felix cache delete carts --yes", { within: tab.row("carts") });
  await tab.row("carts").waitFor({ state: "detached" });
}

async function readOnlyToken({ browser, broker, client, address }: Setting): Promise<void> {
  await client.stream("events").publish("for readers");
  await using tab = await ConsoleTab.open(browser, await printedLink(() => broker.stdout));
  await tab.sees("This link was already used");
  assertEquals(tab.page.url(), address);
  await tab.signIn("no token");
  await tab.sees("This is not a Felix token");
  await tab.audit();
  await tab.signIn(await broker.mintToken(["stream.subscribe:stream:t1/default/events"]));
  await tab.go("streams");
  await tab.sees("without a token for the control plane");
  await tab.enter("Name", "events");
  await tab.sees("for readers");
  assertEquals(await tab.page.getByRole("button", { name: "Publish" }).count(), 0);
  await tab.page.emulateMedia({ colorScheme: "dark" });
  await tab.audit();
  await tab.go("caches/sessions");
  await tab.sees("your permissions");
  await tab.go("overview");
  await tab.sees("they need the permission node.view:cluster:*");
  await tab.click("Sign out");
  await tab.page.reload();
  await tab.sees("Credentials file or tokens");
}

async function charts({ tab, client }: Setting): Promise<void> {
  await tab.go("overview");
  const [stream, queue] = [client.stream("events"), client.queue<string, string>("events")];
  await using subscription = await stream.subscribe();
  await using _worker = queue.work(() => "done");
  const waiting = new Set(["Publishes", "Deliveries", "Jobs", "Cache requests"]);
  await eventually(async () => {
    await Promise.all([stream.publish('"x"'), client.cache("sessions").get("x")]);
    await subscription.readBatch(1);
    for (const caption of await tab.page.locator("figcaption").allTextContents()) {
      waiting.delete(/^(.*) per second[0.]*[1-9]/.exec(caption)?.[1] ?? "");
    }
    return waiting.size === 0;
  }, "traffic in every chart");
  await tab.audit();
}

async function certificateExpires({ tab, broker }: Setting): Promise<void> {
  const read = (name: string) => Deno.readTextFile(`${broker.state}/${name}`);
  const { cert, key } = await issueCertificate(
    { cert: await read("ca.pem"), key: await read("ca_key.pem") },
    { names: ["localhost", "127.0.0.1"], validUntil: new Date(Date.now() + 3 * 86_400_000) },
  );
  await Deno.writeTextFile(`${broker.state}/server_key.pem`, key);
  await Deno.writeTextFile(`${broker.state}/server.pem`, cert);
  broker.signal("SIGHUP");
  await tab.go("overview");
  await tab.sees("The certificate for clients of the broker expires in 3 d");
  await tab.sees("Replace the certificate and key files");
}

/** Checks that a page from another origin is refused even though it has valid tokens. */
async function anotherOrigin({ browser, broker, address }: Setting): Promise<void> {
  const code = (await printedLink(() => broker.stdout, 1)).split("=")[1];
  const headers = { origin: "https://elsewhere.example", authorization: `Bearer ${code}` };
  const refused = await fetch(`${address}session`, { method: "POST", headers });
  assertEquals([refused.status, (await refused.json()).code], [403, "forbidden"]);

  await using site = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response("<title>Elsewhere</title>", { headers: { "content-type": "text/html" } }),
  );
  await using page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  const openSocket = () =>
    page.evaluate(`new Promise((resolve) => {
      const socket = new WebSocket("ws://${broker.broker}", "qmux-02.felix-1");
      socket.onopen = socket.onerror = ({ type }) => resolve(type);
    })`);
  // A development broker accepts the origins 127.0.0.1 and localhost. Chromium resolves both names
  // below without DNS.
  await page.goto(`http://127.0.0.1:${site.addr.port}`);
  assertEquals(await openSocket(), "open");
  await page.goto(`http://elsewhere.localhost:${site.addr.port}`);
  assertEquals(await openSocket(), "error");

  const streams = new URL("/v1/tenants/t1/namespaces/default/streams", address).href;
  const token = (await Deno.readTextFile(`${broker.state}/operator.token`)).trim();
  const authorized = { headers: { authorization: `Bearer ${token}` } };
  const attempt = (url: string, init: RequestInit = {}) =>
    page.evaluate(
      `fetch("${url}", ${JSON.stringify(init)}).then(({ status }) => status, () => "blocked")`,
    );
  assertEquals(await attempt(streams, authorized), "blocked");
  assertEquals(await attempt(`${streams}/events`, { ...authorized, method: "DELETE" }), "blocked");
  assertEquals(await attempt(`${address}config.json`), "blocked");
  assertStringIncludes(await (await fetch(streams, authorized)).text(), '"events"');

  const framing = page.waitForEvent("console", (line) => line.text().includes("frame-ancestors"));
  await page.setContent(`<iframe src="${address}"></iframe>`);
  await framing;
}

async function consoleCommand({ browser, broker }: Setting): Promise<void> {
  const env = { FELIX_DEV_FILE: `${broker.state}/dev.json` };
  await using command = new ServerProcess({ module: "felix.ts", args: ["console"], env });
  await using tab = await ConsoleTab.open(browser, await printedLink(() => command.stdout));
  await tab.sees(HEALTHY);
  await tab.go("streams/events");
  await tab.sees("for readers");
}

async function brokerDies({ tab, broker }: Setting): Promise<void> {
  await tab.go("cluster");
  await tab.sees("One development broker");
  await tab.page.getByLabel("Theme").selectOption("dark");
  await tab.page.setViewportSize({ width: 380, height: 800 });
  await tab.go("streams/events");
  await tab.sees("for readers");
  await broker.kill();
  await tab.sees("Disconnected");
  await tab.sees("for readers");
  await tab.audit();
  assertEquals(await tab.page.evaluate("document.documentElement.scrollWidth"), 380);
}

testWith("chromium", "the console shows and manages a development broker", async (test) => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using client = await connectTo(broker);
  await using browser = await launchChromium();
  await using tab = await ConsoleTab.open(browser, await printedLink(() => broker.stdout));
  await tab.sees(HEALTHY);
  const address = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`)).console;
  const steps = {
    "streams are created, read, followed, edited and deleted": streams,
    "dead jobs are listed as a problem, and can be retried or discarded": queues,
    "a queue with no worker is listed; a reused job id does not redirect an action": jobActions,
    "keys are listed live, put and deleted": caches,
    "publishes, deliveries, jobs and cache requests are charted": charts,
    "a sign-in link works once, and a read-only token only reads": readOnlyToken,
    "a page of another origin cannot use a link, the API or the broker": anotherOrigin,
    "felix console serves the page with the CLI's own permissions": consoleCommand,
    "a certificate that expires soon is listed as a problem": certificateExpires,
    "when the broker dies, the page reports it and keeps its data": brokerDies,
  };
  for (const [name, step] of Object.entries(steps)) {
    await test.step(name, () => step({ broker, client, browser, tab, address }));
  }
});
