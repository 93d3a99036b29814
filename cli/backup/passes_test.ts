// What a backup's passes keep consistent where the clocks do not (spec/backup.md §3.1).

import { assert, assertEquals } from "@std/assert";
import { Random } from "../../tests/simulation/random.ts";
import { SCOPE } from "./testing/model_cluster.ts";
import type { ModelLog } from "./testing/model_cluster.ts";
import { Scene } from "./testing/scene.ts";

/** What shows the step: a record of the journal or of the stream, or only the broker's answer. */
type Sign = "journal" | "stream" | "answer";

/** The ends of the logs in a backup, if the clock steps at this request. */
async function endsAfterStep(stepAt: number, sign: Sign): Promise<number[]> {
  const scene = new Scene(new Random(1));
  const { cluster } = scene;
  const [own] = cluster.create({ ...SCOPE, stream: "mail", shards: 1 }).logs;
  const log = Object.assign(own!, { journal: { base: 0, records: [] } });
  if (sign === "journal") cluster.append(log.journal, scene.nowMs * 1000);
  cluster.append(log, scene.nowMs * 1000);
  let requests = 0;
  let steppedMs = 0;
  if (sign === "answer") {
    cluster.clockOf = () => {
      return { nowMs: scene.nowMs - (steppedMs ? 30_000 : 0), steadyMs: scene.nowMs - steppedMs };
    };
  }
  cluster.onRequest = () => {
    const nowMicros = ++scene.nowMs * 1000;
    if (++requests !== stepAt) return;
    cluster.append(log, nowMicros);
    steppedMs = scene.nowMs;
    // A delayed job becomes a record, and then the journal drops its timer.
    if (sign === "stream") cluster.append(log, nowMicros - 30e6);
    cluster.append(log.journal, nowMicros - 30e6);
  };
  await scene.run("create DIR");
  return Object.values(scene.manifests()[0]!.shards).flat().map(({ next }) => next);
}

// The backup has all of the writes around the step, or none.
const ALL_OR_NONE = { journal: ["2,2", "1,1"], stream: ["1,3", "1"], answer: ["1,2", "1"] };

for (const [sign, expected] of Object.entries(ALL_OR_NONE)) {
  Deno.test(`an entry after a step that the ${sign} shows has the records before it`, async () => {
    const ends = new Set<string>();
    for (let stepAt = 1; stepAt < 40; stepAt++) {
      ends.add(`${await endsAfterStep(stepAt, sign as Sign)}`);
    }
    assertEquals([...ends], expected);
  });
}

/** Backs up two shards of a broker that is 30 s behind, while a program writes to both in turn. */
async function backUpBehind(hasEarlyRecord: boolean) {
  const scene = new Scene(new Random(1));
  const { cluster } = scene;
  const { logs } = cluster.create({ ...SCOPE, stream: "mail", shards: 2 });
  const [quiet] = cluster.create({ ...SCOPE, stream: "quiet", shards: 1 }).logs;
  // The clock stepped back after this record, and before the backup.
  if (hasEarlyRecord) cluster.append(quiet!, (scene.nowMs - 1000) * 1000);
  cluster.clockOf = () => ({ nowMs: scene.nowMs - 30_000, steadyMs: 999 });
  cluster.onRequest = () => {
    scene.nowMs++;
    for (const log of logs) cluster.append(log, (scene.nowMs - 30_000) * 1000);
  };
  await scene.run("create DIR --mib-per-second 100");
  const { shards, skewed } = scene.manifests()[0]!;
  return { ends: Object.values(shards).flat().map(({ next }) => next), skewed };
}

Deno.test("a backup is skewed if only the command's clock has passed its moment", async () => {
  const { skewed } = await backUpBehind(true);
  assertEquals(skewed?.length, 2);
});

Deno.test("a backup ends at one moment although the broker's clock is behind", async () => {
  const { ends, skewed } = await backUpBehind(false);
  assertEquals([ends[0], skewed], [ends[1], undefined]);
});

Deno.test("a Kafka group's offsets never lie beyond its stream's copy", async () => {
  const scene = new Scene(new Random(1));
  const { cluster } = scene;
  const [sales] = cluster.create({ ...SCOPE, stream: "sales", shards: 1 }).logs;
  const [groups] = cluster.create({ ...SCOPE, namespace: "__felix", stream: "g", shards: 1 }).logs;
  // A consumer commits each record, at a coordinator whose clock is behind.
  cluster.onRequest = () => {
    const nowMicros = ++scene.nowMs * 1000;
    cluster.append(sales!, nowMicros);
    cluster.append(groups!, nowMicros - 30e6);
  };
  await scene.run("create DIR");
  const shards = Object.entries(scene.manifests()[0]!.shards);
  const endOf = (name: string) => shards.find(([id]) => id.includes(name))![1][0]!.next;
  const [commits, records] = [endOf("__felix"), endOf("sales")];
  assert(0 < commits && commits <= records, `${commits} commits of ${records} records`);
});

Deno.test("a throttled backup copies one shard at a time in every pass", async () => {
  for (const [flags, isConcurrent] of [["", true], [" --mib-per-second 100", false]] as const) {
    const scene = new Scene(new Random(1));
    const { cluster } = scene;
    const { logs } = cluster.create({ ...SCOPE, stream: "sales", shards: 4 });
    for (const log of logs) cluster.append(log, scene.nowMs++ * 1000);
    const siteOf = cluster.site.bind(cluster);
    let running = 0;
    let most = 0;
    cluster.site = (process) => {
      const site = siteOf(process);
      const { transfer } = site;
      site.transfer = (plan) => {
        most = Math.max(most, ++running);
        return transfer(plan).finally(() => running--);
      };
      return site;
    };
    await scene.run(`create DIR${flags}`);
    assertEquals(most > 1, isConcurrent);
  }
});

Deno.test("a backup says once that it leaves out a stream that was deleted meanwhile", async () => {
  const notes = new Set<number>();
  for (let deleteAt = 2; deleteAt < 20; deleteAt++) {
    const scene = new Scene(new Random(1));
    const { cluster } = scene;
    for (const stream of ["gone", "kept"]) {
      const { logs } = cluster.create({ ...SCOPE, stream, shards: 2 });
      for (const log of logs) cluster.append(log, scene.nowMs++ * 1000);
    }
    let requests = 0;
    cluster.onRequest = () => void (++requests === deleteAt && cluster.streams.delete("gone"));
    const count = (await scene.run("create DIR")).split("gone was deleted meanwhile").length - 1;
    assertEquals(count, 2 - scene.manifests()[0]!.metadata.streams.length, `at ${deleteAt}`);
    notes.add(count);
  }
  assert(notes.has(1));
});

/**
 * Backs up a shard on each of two brokers, while a program writes to both in turn. The second
 * broker's clock is `aheadMs` ahead, and a request takes `travelMs` to reach a broker.
 */
async function backUpTwoClocks(aheadMs: (elapsedMs: number) => number, travelMs = 0) {
  const scene = new Scene(new Random(1));
  const { cluster, nowMs: startedMs } = scene;
  const { logs } = cluster.create({ ...SCOPE, stream: "mail", shards: 2 });
  const timeOf = (log: ModelLog) =>
    scene.nowMs + (log === logs[1] ? aheadMs(scene.nowMs - startedMs) : 0);
  cluster.leaderOf = (log) => `broker-${logs.indexOf(log)}`;
  cluster.clockOf = (log) => ({ nowMs: timeOf(log), steadyMs: 1e9 });
  cluster.onRequest = () => {
    scene.nowMs += 5;
    for (const log of logs) cluster.append(log, timeOf(log) * 1000);
  };
  cluster.roundTrip = (answer) => {
    scene.nowMs += travelMs;
    return answer();
  };
  await scene.run("create DIR --mib-per-second 100");
  const { shards, skewed } = scene.manifests()[0]!;
  const [first, second] = Object.values(shards).flat().map(({ next }) => next);
  return { lead: first! - second!, isSkewed: skewed !== undefined };
}

const ONE_MOMENT = { lead: 0, isSkewed: false };

Deno.test("a backup ends at one moment although one broker's clock is wrong", async () => {
  for (const aheadMs of [-3_600_000, -2000, -50, 50, 2000, 3_600_000]) {
    assertEquals(await backUpTwoClocks(() => aheadMs), ONE_MOMENT, `${aheadMs} ms`);
  }
});

Deno.test("a backup ends at one moment although a broker's clock steps forward", async () => {
  for (let stepMs = 0; stepMs < 150; stepMs += 5) {
    const backup = await backUpTwoClocks((elapsedMs) => elapsedMs > stepMs ? 2000 : 0);
    assertEquals(backup, ONE_MOMENT, `after ${stepMs} ms`);
  }
});

Deno.test("slow answers make a backup skewed only if a clock is wrong", async () => {
  assertEquals(await backUpTwoClocks(() => 0, 400), ONE_MOMENT);
  assertEquals((await backUpTwoClocks(() => 3, 400)).isSkewed, false);
  assertEquals((await backUpTwoClocks(() => -2000, 400)).isSkewed, true);
});
