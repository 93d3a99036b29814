// A stream's batches without an id or a producer, under a power loss after every disk operation and
// again during recovery. Each is whole or absent, and none that was acknowledged is lost
// (spec/semantics.md §3.4).

import { assert } from "@std/assert";
import type { SimulatedDisk } from "@felix/storage";
import { parseCatalog } from "../../../broker/catalog/parse_catalog.ts";
import { freshCatalog } from "../../../broker/catalog/testing/catalog_fixture.ts";
import { batchOf } from "../../../broker/core/testing/core_fixture.ts";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openStore } = logsOf(400);
const CATALOG = parseCatalog(
  "tenants: [{ id: t, namespaces: [{ name: n, streams: [{ name: s, durable: true }] }] }]",
);
/** The publishes of each append. A publish is a word, with a record for each letter. */
const APPENDS = [["abc"], ["d"], ["ef", "ghijk"], ["l", "m"], ["nopqr"], ["s", "tu", "v"]];
const WORDS = APPENDS.flat();
const WHOLES = ["", ...WORDS.map((_, at) => WORDS.slice(0, at + 1).join(""))];

async function start(disk: SimulatedDisk) {
  const store = await openStore(disk);
  const catalog = freshCatalog(store);
  await catalog.apply(CATALOG);
  const shard = catalog.streams.find("t", "n", "s")?.shards[0];
  assert(shard?.served === true || disk.crashed, "the shard is served");
  return shard?.served ? { shard, log: await store.openLog("streams", KEY) } : null;
}

Deno.test("crash points: a batch is whole or absent", async () => {
  await everyCrash<string>({
    async live(disk) {
      let acknowledged = "";
      await untilPowerLoss(disk, async () => {
        const broker = await start(disk);
        if (broker === null) return;
        for (const words of APPENDS) {
          const batches = words.map((word) => batchOf(...word));
          const failure = await new Promise((done) => broker.shard.stage(batches, done));
          if (failure !== null) throw failure;
          acknowledged += words.join("");
        }
      });
      return acknowledged;
    },
    recover: start,
    async check(disk, acknowledged) {
      const records = await readAll((await start(disk))!.log);
      const held = records.map(({ payload }) => new TextDecoder().decode(payload)).join("");
      assert(WHOLES.includes(held), `a part of a batch is stored: ${held}`);
      assert(held.startsWith(acknowledged), `${held} lacks a part of ${acknowledged}`);
    },
  });
});
