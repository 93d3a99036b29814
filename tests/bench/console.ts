// Measures the web console against its targets, in real Chromium: the time to open 10,000 streams
// and a million keys, and what five open tabs cost a broker. It prints figures and never fails on
// one. Run it on a quiet machine: `deno task bench console`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import type { Browser, Page } from "playwright-core";
import { launchChromium, printedLink } from "../browser/console_tab.ts";
import { connectTo } from "../support/dev_client.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { cpuMicroseconds } from "./child.ts";

const STREAMS = 10_000;
const KEYS = 1_000_000;
/** Time limit for storing keys. A slow machine is measured with fewer than `KEYS` keys. */
const FILL_MS = 25_000;
const PUTS_IN_FLIGHT = 2000;
const TRIALS = 3;
const QUEUES = 20;
const TABS = 5;
const IDLE_MS = 10_000;
/** How long CPU use is measured: twice the longest interval at which the console polls a broker. */
const WATCH_MS = 20_000;

function catalogOf(count: number, durable: boolean): object {
  const streams = Array.from({ length: count }, (_, at) => ({ name: `stream-${at}`, durable }));
  return { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
}

/** Opens a signed-in tab on a page that loads little data. */
async function signIn(browser: Browser, broker: DevBroker): Promise<Page> {
  const page = await (await browser.newContext()).newPage();
  await page.goto(await printedLink(() => broker.stdout));
  await page.getByText("Connected", { exact: true }).waitFor();
  return page;
}

/** Navigates to `path` repeatedly, and reports the milliseconds until the page shows `text`. */
async function timeToOpen(page: Page, path: string, text: string): Promise<string> {
  const times: number[] = [];
  for (let trial = 0; trial < TRIALS; trial++) {
    await page.evaluate(`location.hash = "#/default/cluster"`);
    await page.getByText("One development broker").waitFor();
    await sleep(500);
    times.push(
      await page.evaluate(`(async () => {
        const startMs = performance.now();
        location.hash = "#/default/${path}";
        const isShown = () => document.querySelector("tbody")?.textContent.includes("${text}");
        do await new Promise(requestAnimationFrame);
        while (!isShown() && performance.now() < startMs + 10000);
        return isShown() ? Math.round(performance.now() - startMs) : Infinity;
      })()`),
    );
  }
  return `${times.join(", ")} ms (target: 1000)`;
}

async function largeLists(browser: Browser): Promise<void> {
  await using broker = await DevBroker.start({
    launcher: true,
    catalog: catalogOf(STREAMS, false),
    env: { FELIX_CACHE_MEMORY_BYTES: String(2 ** 30) },
  });
  await using page = await signIn(browser, broker);
  console.log(`${STREAMS} streams open in`, await timeToOpen(page, "streams", "stream-0"));

  await using client = await connectTo(broker);
  const cache = client.cache("sessions");
  let keys = 0;
  for (const untilMs = performance.now() + FILL_MS; keys < KEYS && performance.now() < untilMs;) {
    await Promise.all(
      Array.from({ length: PUTS_IN_FLIGHT }, () => cache.put(`key-${keys++}`, "v")),
    );
  }
  keys -= await broker.metric("felix_cache_evicted_total");
  console.log(`${keys} keys open in`, await timeToOpen(page, "caches/sessions", "key-0"));
}

/** Percent of a core that process `pid` uses during the next `ms`. */
async function corePercent(pid: number, ms: number): Promise<number> {
  const [before, startMs] = [cpuMicroseconds(pid), performance.now()];
  await sleep(ms);
  return (cpuMicroseconds(pid) - before) / (performance.now() - startMs) / 10;
}

/** Measures the broker's CPU cost of tabs on the overview, the page with the most requests. */
async function openTabs(browser: Browser): Promise<void> {
  const catalog = catalogOf(QUEUES, true);
  await using broker = await DevBroker.start({ launcher: true, durable: true, catalog });
  {
    await using client = await connectTo(broker);
    for (let at = 0; at < QUEUES; at++) await client.queue(`stream-${at}`).add({});
  }
  const { pid } = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`));
  const idle = await corePercent(pid, IDLE_MS);
  const first = await signIn(browser, broker);
  await using context = first.context();
  while (context.pages().length < TABS) await (await context.newPage()).goto(first.url());
  for (const page of context.pages()) await page.getByText(/Measured on [1-9]/).waitFor();
  const busy = await corePercent(pid, WATCH_MS);
  console.log(
    `${TABS} tabs cost the broker ${(busy - idle).toFixed(2)} % of a core (target: 2):`,
    `${busy.toFixed(2)} % with them, ${idle.toFixed(2)} % without`,
  );
}

if (import.meta.main) {
  await using browser = await launchChromium();
  await largeLists(browser);
  await openTabs(browser);
}
