// What a stream shard repairs or restores after a crash, before it serves anything.

import { assertEquals } from "@std/assert";
import { encodeTrimBody, LogStore, RecordKind, SimulatedDisk } from "@felix/storage";
import { batchOf } from "../core/testing/core_fixture.ts";
import { PLAIN_POLL, textOf } from "../core/queue/testing/group_fixture.ts";
import type { StreamShard } from "../core/mod.ts";
import { freshCatalog } from "./testing/catalog_fixture.ts";
import { parseCatalog } from "./parse_catalog.ts";

const KEY = { tenant: "t", namespace: "n", name: "jobs", shard: 0 };
const FILE = parseCatalog(
  "tenants: [{ id: t, namespaces: [{ name: n, streams: [{ name: jobs, durable: true }] }] }]",
);

/**
 * Starts a broker. `when` selects whether it opens the shard as soon as the catalog lists the
 * stream, or later, when the shard is placed on it.
 */
async function start(disk = new SimulatedDisk(), when: "listed" | "placed" = "listed") {
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
  let isServed = when === "listed";
  const catalog = freshCatalog(store, {}, () => isServed);
  await catalog.apply(FILE);
  isServed = true;
  await catalog.shards.place({ kind: "stream", ...KEY });
  const shard = catalog.streams.find("t", "n", "jobs")!.shards[0]!;
  return {
    shard,
    log: await store.openLog("streams", KEY),
    group: async () => (await catalog.groups!.of(shard)).group("workers"),
    crashed: () => disk.afterCrash({ names: "kept", data: "kept" }),
  };
}

async function publish(shard: StreamShard, ...texts: string[]): Promise<void> {
  while (!shard.mayAppend()) await null;
  await new Promise((resolve) => shard.stage([batchOf(...texts)], resolve));
}

for (const when of ["listed", "placed"] as const) {
  Deno.test(`a cursor past the log's end skips no newly published job: ${when}`, async () => {
    const before = await start();
    await publish(before.shard, "0");
    await publish(before.shard, "lost", "lost");
    await (await before.group()).seek("latest", false);
    await before.log.truncate(1);
    const { shard, group } = await start(before.crashed(), when);
    await publish(shard, "1", "2", "3");
    const jobs = await (await group()).poll({ ...PLAIN_POLL, maxRecords: 9 });
    assertEquals(textOf(jobs), "1#1 2#1 3#1");
  });

  Deno.test(`ID10 a torn batch is removed before another writer appends: ${when}`, async () => {
    const before = await start();
    const payload = Uint8Array.of(48);
    await before.log.append([{ payload, tag: { producerId: 7n, sequence: 0n, length: 1 } }]);
    await before.log.append([{ payload, tag: { producerId: 7n, sequence: 1n, length: 2 } }]);
    const { shard, log, group } = await start(before.crashed(), when);
    await publish(shard, "1");
    assertEquals(textOf(await (await group()).poll({ ...PLAIN_POLL, maxRecords: 9 })), "0#1 1#1");
    const resent = { producerId: 7n, sequence: 1n, payloads: [payload, payload] };
    assertEquals(shard.producers.admit(resent, log.tail), { kind: "append" });
  });
}

Deno.test("after a restart, trailing internal records are not history to replay", async () => {
  const trim = { kind: RecordKind.trim, payload: encodeTrimBody({ before: 1, headers: null }) };
  // Each letter is one step: `t` a trim, `g` a generation start, `e` an event, `r` a segment roll.
  for (
    const steps of ["tt", "ttt", "gg", "tgt", "gtgtg", "trtrgr", "tget", "tte", "t".repeat(70)]
  ) {
    const before = await start();
    await publish(before.shard, "0", "1");
    let end = 2;
    for (const [at, step] of [...steps].entries()) {
      if (step === "t") await before.log.append([trim]);
      if (step === "g") await before.log.beginGeneration(at + 1);
      if (step === "r") await before.log.roll();
      if (step !== "e") continue;
      await before.log.append([{ payload: Uint8Array.of(0) }]);
      end = before.log.tail;
    }
    const { shard, log } = await start(before.crashed());
    const result = shard.subscribe("earliest", { policy: "drop_new", capacityEnvelopes: 1 });
    assertEquals([before.log.eventsEnd, "live" in result && result.live], [end, end], steps);
    await log.truncate(3);
    assertEquals(log.eventsEnd, 2, steps);
  }
});
