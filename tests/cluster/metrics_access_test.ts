// The metrics pages of `felix server` name tenants, streams, queues, groups and caches only to a
// scraper that may view the cluster, and tell every other scraper that series are withheld.

import { assert, assertEquals } from "@std/assert";
import { connect } from "@felix/client";
import { freeBasePort, Machines } from "../support/clusters/machines.ts";
import { LONG_WAIT } from "../support/clusters/operations_page.ts";
import { poll } from "../support/poll.ts";

const NAMES = ["payroll", "layoffs", "reviewers", "mergers", '"default'];

const namesIn = (page: string) => NAMES.filter((name) => page.includes(name));

/** Why series are withheld from `page`; `null` if it is complete. */
function withheld(page: string): string | null {
  return /^felix_metrics_withheld\{reason="(\w+)"\} 1$/m.exec(page)?.[1] ?? null;
}

Deno.test("metrics name resources only to a scraper that may view the cluster", async () => {
  await using machines = await Machines.create();
  const base = await freeBasePort();
  await machines.launch([1], { flags: `--base-port ${base}` });
  const scrape = async (authorization?: string, port = base + 4) => {
    const headers = authorization === undefined ? {} : { authorization };
    const response = await fetch(`http://127.0.0.1:${port}/metrics`, { headers });
    const page = await response.text();
    assertEquals(response.status, 200);
    assert(/^felix_ready_state 1$/m.test(page), "series without names are always there");
    return page;
  };
  const refusalOf = async (authorization?: string) => {
    const page = await scrape(authorization);
    assertEquals(namesIn(page), []);
    return withheld(page);
  };
  const create = async (name: string, allow: string) => {
    await machines.felix(`credential create ${name} --allow '${allow}'`);
    const file = await Deno.readTextFile(`${machines.folder}/${name}.credentials.json`);
    return `Basic ${btoa(`${name}:${JSON.parse(file).secret}`)}`;
  };
  {
    await using client = await connect(machines.admin);
    await client.stream("payroll", { create: true }).publish("x", { delayMs: 600_000 });
    await client.queue("layoffs", { create: true, group: "reviewers" }).add("x");
    await client.cache("mergers", { create: true }).put("key", "x");
  }
  assertEquals(await refusalOf(), "no_token");
  const prometheus = await create("prometheus", "node.view:cluster:*");
  await poll(async () => {
    const page = await scrape(prometheus);
    assertEquals([namesIn(page), withheld(page)], [NAMES, null]);
    return true;
  }, LONG_WAIT);

  assertEquals(await refusalOf(), "no_token");
  assertEquals(await refusalOf("Bearer a.b.c"), "refused");
  assertEquals(await refusalOf(`Basic ${btoa(`prometheus:felix_${"0".repeat(64)}`)}`), "refused");
  assertEquals(await refusalOf(await create("app", "stream.subscribe:*")), "forbidden");
  assertEquals(namesIn(await scrape(undefined, base + 5)), [], "the control plane's page");

  await machines.felix("credential delete prometheus --yes");
  await poll(async () => await refusalOf(prometheus) === "refused", LONG_WAIT);
});
