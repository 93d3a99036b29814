// A batch is stored whole or not at all, and the resend of a batch with one id stores it once
// (spec/semantics.md §3.4, §5.4). Tested with a power loss after every disk operation, and again
// during recovery.

import { assert, assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { parseCatalog } from "./parse_catalog.ts";
import { freshCatalog } from "./testing/catalog_fixture.ts";
import type { CommitFailure } from "../core/mod.ts";
import { GroupWorld } from "../core/queue/testing/group_fixture.ts";
import { batchOf } from "../core/testing/core_fixture.ts";
import { everyCrash } from "../../tests/simulation/crash_points.ts";
import { readAll } from "../../tests/simulation/storage/history.ts";
import { logsOf, untilPowerLoss } from "../../tests/simulation/storage/simulated_log.ts";

const { openStore } = logsOf(1000);
const CATALOG = parseCatalog(
  "tenants: [{ id: acme, namespaces: [{ name: main, streams: [{ name: jobs, durable: true }] }] }]",
);
const KEY = { tenant: "acme", namespace: "main", name: "jobs", shard: 0 };
const KILLED = { names: "kept", data: "kept" } as const;

/** Starts a broker with one shard. A batch is a word: its id, with a record for each letter. */
async function start(disk: SimulatedDisk) {
  const store = await openStore(disk);
  const catalog = freshCatalog(store);
  await catalog.apply(CATALOG);
  const shard = catalog.streams.find("acme", "main", "jobs")?.shards[0];
  assert(shard?.served === true || disk.crashed, "the shard is served");
  if (!shard?.served) return null;
  const log = await store.openLog("streams", KEY);
  const { jobs } = await catalog.groups!.of(shard);
  await jobs.enablePublishedIds();
  const named = (word: string) => ({ names: [word], dedupeMs: 600_000 });
  const committed = async (append: (done: (failure: CommitFailure | null) => void) => unknown) => {
    const failure = await new Promise<CommitFailure | null>(append);
    if (failure !== null) throw failure;
  };
  return {
    log,
    checkpoint: () => jobs.ledger.checkpoint(),
    async publish(word: string): Promise<void> {
      const plan = jobs.publishedIds.plan(named(word), batchOf(...word));
      if (plan.offset !== undefined) await committed(plan.append);
    },
    async publishShared(words: readonly string[]): Promise<void> {
      const shared = jobs.publishedIds.beginShared();
      for (const word of words) assert(shared.add(named(word), batchOf(...word)));
      await committed(shared.append);
    },
    publishPlain(words: readonly string[]): Promise<void> {
      return committed((done) => shard.stage(words.map((word) => batchOf(...word)), done));
    },
    async held(): Promise<string> {
      return (await readAll(log)).map(({ payload }) => new TextDecoder().decode(payload)).join("");
    },
  };
}

/** The batches of each append. */
const APPENDS = [["abc"], ["de", "fghij"], ["k"], ["lmnop"], ["qr", "st", "u"]];

Deno.test("a power loss keeps all of a batch with one id, or none", () => sweep("publishShared"));

Deno.test("a power loss keeps all of a batch without an id, or none", () => sweep("publishPlain"));

async function sweep(publish: "publishShared" | "publishPlain"): Promise<void> {
  const words = APPENDS.flat();
  const wholes = Array.from({ length: words.length + 1 }, (_, at) => words.slice(0, at).join(""));
  await everyCrash<string>({
    async live(disk) {
      let acknowledged = "";
      await untilPowerLoss(disk, async () => {
        const broker = await start(disk);
        if (broker === null) return;
        for (const append of APPENDS) {
          await broker[publish](append);
          acknowledged += append.join("");
          if (append.length > 1) await broker.checkpoint();
        }
      });
      return acknowledged;
    },
    recover: start,
    async check(disk, acknowledged) {
      const broker = (await start(disk))!;
      const held = await broker.held();
      assert(wholes.includes(held), `a part of a batch is stored: ${held}`);
      assert(held.startsWith(acknowledged), `${held} lacks a part of ${acknowledged}`);
      if (publish === "publishPlain") return;
      for (const word of words) await broker.publish(word);
      assertEquals(await broker.held(), words.join(""));
    },
  });
}

Deno.test("a batch without an id is dropped wherever the log ends inside it", async () => {
  for (const [tail, expected] of ["", "a", "a", "a", "a", "abcde", "abcdef", "abcdefg"].entries()) {
    const disk = new SimulatedDisk();
    const before = (await start(disk))!;
    for (const append of [["a"], ["b", "cde"], ["f", "g"]]) await before.publishPlain(append);
    await before.log.truncate(tail);
    const broker = (await start(disk.afterCrash(KILLED)))!;
    assertEquals([await broker.held(), broker.log.producers!.size], [expected, 0]);
  }
});

Deno.test("a part that begins below the commit offset stays for a resend", async () => {
  const disk = new SimulatedDisk();
  const before = (await start(disk))!;
  await before.publish("abcd");
  await before.log.truncate(2);
  await before.log.generations.advance(1);
  const broker = (await start(disk.afterCrash(KILLED)))!;
  assertEquals(await broker.held(), "ab");
  await broker.publish("abcd");
  assertEquals(await broker.held(), "abcd");
});

Deno.test("a part that an earlier release has served stays for a resend", async () => {
  const disk = new SimulatedDisk();
  const before = (await start(disk))!;
  await before.publish("abcd");
  await before.log.truncate(2);
  // This fixture serves whatever the log holds, as the brokers before 0.9.0 did.
  const earlier = await GroupWorld.openOn(disk.afterCrash(KILLED), 0, {}, 0);
  await earlier.time.pass(2000);
  const broker = (await start(earlier.disk.afterCrash(KILLED)))!;
  assertEquals(await broker.held(), "ab");
  await broker.publish("abcd");
  assertEquals(await broker.held(), "abcd");
});

Deno.test("a part is removed if the checkpoint is from the time when it was whole", async () => {
  const disk = new SimulatedDisk();
  const before = (await start(disk))!;
  await before.publish("abcd");
  await before.checkpoint();
  await before.log.truncate(2);
  const broker = (await start(disk.afterCrash(KILLED)))!;
  assertEquals(await broker.held(), "");
  await broker.publish("abcd");
  assertEquals(await broker.held(), "abcd");
});

Deno.test("a torn resend takes no records of other publishes with it", async () => {
  const disk = new SimulatedDisk();
  const first = (await start(disk))!;
  await first.publish("abcd");
  await first.log.truncate(1);
  await first.log.append([{ payload: new TextEncoder().encode("x") }]);
  const left = disk.afterCrash(KILLED);
  const second = (await start(left))!;
  await second.publish("abcd");
  // Releases up to 0.11.0 wrote the resend without marks.
  const { payload, extension } = (await readAll(second.log))[2]!;
  await second.log.truncate(2);
  await second.log.append([{ payload, extension: extension! }]);
  const third = (await start(left.afterCrash(KILLED)))!;
  assertEquals(await third.held(), "axb");
  await third.publish("abcd");
  assertEquals(await third.held(), "axbcd");
});
