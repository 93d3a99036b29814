// A restore takes a flawed backup only by its number (spec/backup.md §4).

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Random } from "../../tests/simulation/random.ts";
import { SCOPE } from "./testing/model_cluster.ts";
import { Scene } from "./testing/scene.ts";

/** A directory with these backups. The flaws are in `events`, which has two shards. */
async function sceneWith(...backups: ("sound" | "skewed" | "incomplete")[]): Promise<Scene> {
  const scene = new Scene(new Random(1));
  const { cluster } = scene;
  const orders = cluster.create({ ...SCOPE, stream: "orders", shards: 2 }).logs[0]!;
  const events = cluster.create({ ...SCOPE, stream: "events", shards: 2 }).logs[0]!;
  for (const kind of backups) {
    events.isDown = kind === "incomplete";
    cluster.onRequest = () => {
      scene.nowMs++;
      for (const log of [orders, events]) cluster.append(log, scene.nowMs * 1000 - 1);
      if (kind === "skewed") events.epochs = [{ generation: BigInt(scene.nowMs), start: 0n }];
    };
    if (events.isDown) await assertRejects(() => scene.run("create DIR"), Error, "incomplete");
    else await scene.run("create DIR");
  }
  return scene;
}

async function assertRefused(scene: Scene, line: string, message: RegExp): Promise<void> {
  const standby = scene.newCluster();
  assertMatch((await assertRejects(() => scene.run(line, standby), Error)).message, message);
  assertEquals(standby.streams.size + standby.entries.size, 0);
}

Deno.test("a restore refuses a flawed newest backup, and names it and the better one", async () => {
  const series = [["sound", "skewed"], ["sound", "incomplete"], ["skewed", "incomplete"]] as const;
  for (const backups of series) {
    const scene = await sceneWith(...backups);
    for (const line of ["restore DIR", "restore DIR --dry-run --yes", "restore DIR events"]) {
      await assertRefused(scene, line, /--backup 1\b.*--backup 2\b/);
    }
    assertMatch(await scene.run("restore DIR orders", scene.newCluster()), /from backup 2 /);
  }
});

Deno.test("a backup that is not of one moment needs its number, even the only one", async () => {
  const scene = await sceneWith("skewed");
  await assertRefused(scene, "restore DIR", /not of one moment.*--backup 1\b/);
  assertMatch(await scene.run("restore DIR --backup 1", scene.newCluster()), /Restored backup 1 /);
});

Deno.test("without a complete backup, a restore takes the newest and names its gaps", async () => {
  const scene = await sceneWith("incomplete");
  await assertRejects(() => scene.run("restore DIR", scene.newCluster()), Error, "restore lacks");
});
