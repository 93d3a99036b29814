// The example page and the browser bundle in real Chromium, against real brokers.

import type { OutputItem } from "@felix/client";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { type Browser, chromium, type Page } from "playwright-core";
import { developmentSession, servePage, type Session } from "../../examples/browser/serve.ts";
import { CuttableLink } from "../cluster/replication/cuttable_link.ts";
import { locate, testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

function launch(): Promise<Browser> {
  return chromium.launch({ executablePath: locate("chromium")!, args: ["--disable-gpu"] });
}

async function submit(page: Page, form: string, fields: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(fields)) {
    await page.fill(`${form} [name=${name}]`, text);
  }
  await page.click(`${form} button`);
}

async function assertShows(page: Page, list: string, lines: readonly string[]): Promise<void> {
  const items = page.locator(`${list} li`);
  await items.nth(lines.length - 1).waitFor();
  assertEquals(await items.allTextContents(), lines);
}

testWith("chromium", "a page publishes, resumes, watches a cache and works a queue", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using link = new CuttableLink(broker.port);
  await using client = await connectTo(broker);
  const session = await developmentSession(`${broker.state}/dev.json`);
  assertEquals(session.addresses, `ws://${broker.broker}`);
  const addresses = `ws://127.0.0.1:${link.port}`;
  await using site = await servePage(0, () => ({ ...session, addresses }));
  await using browser = await launch();
  const page = await browser.newPage();
  const [errors, urls] = [[] as string[], new Set<string>()];
  page.on("pageerror", ({ message }) => errors.push(message));
  page.on("websocket", (socket) => urls.add(socket.url()));
  await page.goto(`http://localhost:${site.addr.port}`);

  await submit(page, "#publish", { text: "hello" });
  await assertShows(page, "#events", ["0: hello"]);

  link.cut();
  await client.stream("events").publishBatch(["missed 1", "missed 2"]);
  // Wait until the page gives up on its unresponsive WebSockets and opens a new one.
  await page.waitForEvent("websocket");
  await assertShows(page, "#events", ["0: hello"]);
  link.mend();
  await client.stream("events").publish("back");
  await assertShows(page, "#events", ["0: hello", "1: missed 1", "2: missed 2", "3: back"]);

  await submit(page, "#put", { key: "theme", value: "dark" });
  await assertShows(page, "#changes", ["page/theme = dark"]);
  await client.cache("sessions").put("page/theme", "light");
  await assertShows(page, "#changes", ["page/theme = dark", "page/theme = light"]);

  await submit(page, "#enqueue", { text: "resize" });
  await assertShows(page, "#jobs", ["done: resize"]);
  await poll(async () => {
    const { shards } = await client.stream("wide").group("page").describe();
    return shards.every(({ lag }) => Number(lag) === 0);
  }, { what: "the acknowledgement" });
  assertEquals([errors, await page.textContent("#error"), [...urls]], [[], "", [`${addresses}/`]]);
});

testWith("chromium", "the browser bundle follows a job's output, and resumes it", async () => {
  await using folder = await temporaryFolder();
  const args = ["task", "--quiet", "bundle-browser", "--outdir", folder.path];
  await new Deno.Command(Deno.execPath(), { args, cwd: REPOSITORY_ROOT }).output();
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  await queue.add(1, { id: "answer" });
  const [claim] = await queue.claim({ visibilityMs: 600_000 });
  await claim!.writeOutput(["one", "two"], { from: 0 });

  await using browser = await launch();
  const page = await browser.newPage();
  await using site = Deno.serve({ hostname: "127.0.0.1", port: 0 }, async ({ url }) => {
    const { pathname } = new URL(url);
    if (!pathname.endsWith(".js")) return new Response("");
    const headers = { "content-type": "text/javascript" };
    return new Response(await Deno.readFile(folder.path + pathname), { headers });
  });
  await page.goto(`http://localhost:${site.addr.port}`);
  const session = await developmentSession(`${broker.state}/dev.json`);
  const read = (after: string | null) =>
    page.evaluate<OutputItem[]>(`(async () => {
      const { connect } = await import("/mod.js");
      const client = await connect(${JSON.stringify(session)});
      globalThis.items = [];
      const output = client.queue("events").job("answer").output(${JSON.stringify({ after })});
      for await (const item of output) items.push(item);
      return items;
    })()`);
  const reading = read(null);
  await page.waitForFunction("globalThis.items?.length === 2");
  await claim!.writeOutput([{ three: 3 }], { from: 1 });
  await claim!.complete();
  const items = await reading;
  assertEquals(items.map(({ cursor: _, ...item }) => item), [
    { type: "chunk", data: "one" },
    { type: "chunk", data: "two" },
    { type: "discard", keep: 1 },
    { type: "chunk", data: { three: 3 } },
    { type: "end", state: "completed" },
  ]);
  assertEquals(await read(items[1]!.cursor), items.slice(2));
});

testWith("chromium", "over wss://, a listed origin connects and another is refused", async () => {
  const sessionOf = ({ broker, tenant, token }: DevBroker): Session => ({
    addresses: `wss://${broker}`,
    tenant,
    token,
  });
  await using site = await servePage(0, () => sessionOf(broker));
  const [listed, unlisted] = ["localhost", "127.0.0.1"].map((host) =>
    `http://${host}:${site.addr.port}`
  );
  const env = { FELIX_WEB_ORIGINS: listed!, FELIX_WEB_PLAINTEXT: "false" };
  await using broker: DevBroker = await DevBroker.start({ durable: true, env });
  await using browser = await launch();
  // The development CA is not installed in the browser.
  const page = await browser.newPage({ ignoreHTTPSErrors: true });

  await page.goto(listed!);
  // Exceed the transport's record size and flow control windows, so that frames must be split and
  // wait for credit.
  const text = "x".repeat(3_000_000);
  await page.locator("#publish button:enabled").waitFor();
  await page.addStyleTag({ content: "main { display: none }" });
  await page.evaluate(`{
    const form = document.getElementById("publish");
    form.text.value = "x".repeat(${text.length});
    form.requestSubmit();
  }`);
  await poll(async () => await page.textContent("#events li") === `0: ${text}`);

  await page.goto(unlisted!);
  await page.getByText("Not connected").waitFor();
  assertStringIncludes((await page.textContent("#error"))!, "FELIX_WEB_ORIGINS");
  const log = () => (broker.stdout + broker.stderr).split("\n");
  await poll(() =>
    log().some((line) => line.includes("origin refused") && line.includes(unlisted!))
  );
});
