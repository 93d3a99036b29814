// How the process handles its workers, including failed starts and unexpected exits. Serving
// clients is tested in tests/conformance/workers_io_test.ts.

import { silentLog } from "@felix/service";
import type { KeyPair } from "@felix/service";
import { assertEquals } from "@std/assert";
import { load } from "../../config/testing/config_fixture.ts";
import type { Prepared } from "../prepare.ts";
import { Workers } from "./workers.ts";
import { within } from "../../../tests/support/poll.ts";

const PREPARED = {} as Prepared;
const TLS = {} as KeyPair;

/** Two additional workers that run `code` for each message from the main thread. */
function workers(code: string, onFailure: (code: number) => void = () => {}): Workers {
  const env = { FELIX_QUIC_BIND: "127.0.0.1:0", FELIX_BROKER_WORKERS: "3" };
  const { settings } = load({ env });
  const text = `self.onmessage = ({ data: { type, start } }) => { ${code} };`;
  const module = new URL(`data:text/javascript,${encodeURIComponent(text)}`);
  return new Workers({ settings, log: silentLog, onFailure, module });
}

const SERVES = 'if (type === "start") postMessage({ type: "serving", port: 7000 + start.number });';

Deno.test("workers serve, report metrics, and stop on request", async () => {
  const ends = 'if (type === "stop") { postMessage({ type: "ended", code: 0, forced: ["x"] }); }';
  const counts = 'if (type === "scrape") postMessage({ type: "metrics", values: [] });';
  const three = workers(SERVES + counts + ends);
  assertEquals(await three.start(7000, PREPARED, TLS), true);
  const addresses = three.map.brokers().map(({ addr }) => addr);
  assertEquals(addresses, ["127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002"]);
  assertEquals(await three.scrape(), [[], []]);
  assertEquals(await three.drain(1000), ["x", "x"]);
  await three.close();
  assertEquals(three.failed, false);
});

Deno.test("only serving workers are scraped", async () => {
  // A starting worker handles only the start message, and an exited worker handles none.
  const code = `
    if (type === "start") {
      setTimeout(() => { self.serves = true; postMessage({ type: "serving", port: 7001 }); }, 100);
    } else if (type === "scrape" && self.serves) postMessage({ type: "metrics", values: ["new"] });
    else if (type === "stop") { postMessage({ type: "ended", code: 0, forced: [] }); close(); }`;
  const three = workers(code);
  const starting = three.start(7000, PREPARED, TLS);
  const early = three.scrape();
  assertEquals(await starting, true);
  assertEquals(await within(three.scrape(), "a scrape", 5000), [["new"], ["new"]] as unknown);
  assertEquals(await within(early, "the early scrape", 5000), [[], []]);
  await three.drain(1000);
  assertEquals(await within(three.scrape(), "a late scrape", 5000), [[], []]);
  await three.close();
});

Deno.test("startup fails if one of the workers exits before it serves", async () => {
  const ends = 'postMessage({ type: "ended", code: 1, forced: [] }); close();';
  const three = workers(`if (start?.number === 2) { ${ends} } else { ${SERVES} ${ends} }`);
  assertEquals(await three.start(7000, PREPARED, TLS), false);
  await three.close();
});

Deno.test("an unexpected worker exit fails the process", async () => {
  const { promise, resolve } = Promise.withResolvers<number>();
  const ends = 'if (type === "scrape") { postMessage({ type: "ended", code: 70, forced: [] }); }';
  const three = workers(SERVES + ends, resolve);
  assertEquals(await three.start(7000, PREPARED, TLS), true);
  const scraping = three.scrape();
  assertEquals(await promise, 70);
  assertEquals(await scraping, [[], []]);
  assertEquals(three.failed, true);
  await three.close();
});
