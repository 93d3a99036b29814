// What `felix backup create --follow` leaves in its directory, and the commands beside it.

import { assert, assertEquals, assertLess, assertMatch, assertRejects } from "@std/assert";
import { Random } from "../../tests/simulation/random.ts";
import { FelixError } from "@felix/client";
import { SCOPE } from "./testing/model_cluster.ts";
import type { ModelLog } from "./testing/model_cluster.ts";
import { Scene } from "./testing/scene.ts";

const FOLLOW = "create DIR --follow --keep 3";
const HOUR_MS = 3_600_000;

/** A cluster whose two streams are written all the time. */
function busyScene(): { scene: Scene; orders: ModelLog; events: ModelLog } {
  const scene = new Scene(new Random(1));
  const { cluster } = scene;
  const logOf = (stream: string) => cluster.create({ ...SCOPE, stream, shards: 1 }).logs[0]!;
  const orders = logOf("orders");
  const events = logOf("events");
  cluster.onRequest = () => {
    scene.nowMs++;
    cluster.append(scene.nowMs % 3 === 0 ? orders : events, scene.nowMs * 1000 - 1);
  };
  cluster.append(orders, 0);
  return { scene, orders, events };
}

/** The kinds of the backups in the directory, oldest first. */
function kindsIn(scene: Scene): string[] {
  return scene.manifests().map(({ quick, outdated, skewed }) => {
    if (outdated.length > 0) return quick ? "incomplete" : "incomplete hourly";
    if (skewed) return "skewed";
    return quick ? "quick" : "hourly";
  });
}

/** Runs a follower for some rounds, and returns what it printed. */
async function follow(scene: Scene, rounds: number): Promise<string> {
  const follower = scene.start(FOLLOW);
  await scene.rounds(rounds);
  await follower.stop();
  return follower.printed.join("");
}

Deno.test("a follower needs --keep, also in a directory that has stored one", async () => {
  const { scene } = busyScene();
  await assertRejects(() => scene.run("create DIR --follow"), Error, "give --keep");
  await assertRejects(() => scene.run("create DIR --interval-ms 5"), Error, "needs --follow");
  await assertRejects(() => scene.run(`${FOLLOW} --interval-ms 0`), Error, "is from 1 to");
  const follower = scene.start(FOLLOW);
  await scene.rounds(1);
  await follower.stop();
  await assertRejects(() => scene.run("create DIR --follow"), Error, "give --keep");
  await scene.run("prune DIR");
});

Deno.test("one backup an hour stays, however often the follower restarts", async () => {
  const { scene } = busyScene();
  for (const hourly of [1, 2, 3, 3]) {
    for (let restart = 0; restart < 4; restart++) await follow(scene, 3);
    assertEquals(kindsIn(scene), [...Array(hourly).fill("hourly"), "quick"]);
    scene.nowMs += HOUR_MS;
  }
  await scene.run("prune DIR --keep 2");
  assertEquals(kindsIn(scene), ["hourly", "hourly", "quick"]);
  assertMatch(await scene.run("list DIR"), /complete\n.*complete, quick\n$/);
});

Deno.test("--interval-ms sets the time between backups", async () => {
  const { scene } = busyScene();
  const startedMs = scene.nowMs;
  const follower = scene.start(`${FOLLOW} --interval-ms 600000`);
  await scene.rounds(3);
  await follower.stop();
  assert(scene.nowMs - startedMs > 1_000_000);
});

Deno.test("an outage leaves the newest complete backup and one incomplete one", async () => {
  const { scene, events } = busyScene();
  await follow(scene, 3);
  events.isDown = true;
  scene.nowMs += HOUR_MS;
  const printed = await follow(scene, 10);
  assertEquals(printed.match(/events\/0 cannot be read/g)?.length, 1);
  assertEquals(kindsIn(scene), ["hourly", "quick", "incomplete"]);
  const restore = scene.start(`restore DIR --backup ${scene.written}`, scene.newCluster());
  await assertRejects(() => restore.ended, Error, "the restore lacks");
  assertMatch(restore.printed.join(""), /newest complete backup is that of .*: --backup 3\b/);
  events.isDown = false;
  await follow(scene, 3);
  assertEquals(kindsIn(scene), ["hourly", "hourly", "quick"]);
});

Deno.test("the copy of a shard that is often unavailable continues where it was", async () => {
  const { scene, events } = busyScene();
  for (let left = 60; left > 0; left--) scene.cluster.append(events, 0);
  let requests = 0;
  scene.cluster.onRequest = () => events.isDown = ++requests > 12;
  scene.onManifest = () => requests = 0;
  await follow(scene, 10);
  assertEquals(kindsIn(scene), ["hourly", "quick"]);
});

Deno.test("a backup that is not of one moment says so, and the last that is stays", async () => {
  const { scene, events } = busyScene();
  await follow(scene, 2);
  const write = scene.cluster.onRequest;
  scene.cluster.onRequest = () => {
    write();
    events.epochs = [{ generation: BigInt(scene.nowMs), start: 0n }];
  };
  assertMatch(await follow(scene, 3), /not of one moment: stream t1\/default\/events\/0 may/);
  assertEquals(kindsIn(scene), ["hourly", "quick", "skewed"]);
  assertMatch(await scene.run("verify DIR"), /Backup 5 is not of one moment/);
  const restored = await scene.run("restore DIR --backup 5", scene.newCluster());
  assertMatch(restored, /of one moment .* --backup 2\b/);
  const { skewed } = JSON.parse(await scene.run("create OTHER --json"));
  assertEquals(skewed, ["stream t1/default/events/0"]);
});

Deno.test("a backup whose further pass fails is kept, and names every shard", async () => {
  const { scene } = busyScene();
  // The metadata is read before each pass.
  const { entries } = scene.cluster;
  const values = entries.values.bind(entries);
  let reads = 0;
  entries.values = () => {
    if (++reads === 2) create.process.isCutOff = true;
    return values();
  };
  const create = scene.start("create DIR --json");
  await create.ended;
  assertEquals(JSON.parse(create.printed.join("")).skewed.length, 2);
});

Deno.test("a follower connects again after a refusal, unless it has never worked", async () => {
  const { scene } = busyScene();
  let refusals = 1;
  let error = new FelixError("unauthenticated", { message: "wrong secret", operation: "connect" });
  scene.onOpen = () => {
    if (refusals-- > 0) throw error;
  };
  await assertRejects(() => scene.run(FOLLOW), Error, "wrong secret");
  const follower = scene.start(FOLLOW);
  await scene.rounds(2);
  refusals = 5;
  follower.process.isCutOff = true;
  await scene.until(() => refusals <= 0);
  follower.process.isCutOff = false;
  await scene.rounds(2);
  await follower.stop();
  assertMatch(follower.printed.join(""), /\ntrying again: wrong secret\nWrote backup/);

  refusals = 3;
  error = new FelixError("not_leader", { message: "down", operation: "connect", retry: "retry" });
  assertMatch(await follow(scene, 1), /^trying again: down\nWrote backup/);
});

Deno.test("a follower waits while its disk is full", async () => {
  const { scene } = busyScene();
  const follower = scene.start(FOLLOW);
  await scene.rounds(3);
  scene.volume.capacityBytes = scene.volume.usedBytes / 2;
  await scene.until(() => follower.printed.some((line) => line.includes("is full")));
  assertMatch(await scene.run("verify DIR"), /^Verified backup 3 /);
  scene.volume.capacityBytes = Infinity;
  await scene.rounds(2);
  await follower.stop();
  assertEquals(kindsIn(scene), ["hourly", "quick"]);
  await scene.run("verify DIR");
});

Deno.test("a log that never continues its copy leaves no data file for each round", async () => {
  const { scene, events } = busyScene();
  scene.onManifest = () => events.base = events.records.length;
  await follow(scene, 200);
  assertLess(scene.volume.files.size, 70);
});

Deno.test("verify, restore, prune and create work beside a follower", async () => {
  const { scene } = busyScene();
  const follower = scene.start(FOLLOW);
  await scene.rounds(2);
  for (let turn = 0; turn < 3; turn++) {
    await scene.run("verify DIR");
    await scene.run("restore DIR", scene.newCluster());
    await scene.run("create DIR --recheck --keep 3");
    await scene.run("prune DIR --keep 2");
  }
  await scene.rounds(2);
  await follower.stop();
  assertEquals(kindsIn(scene), ["hourly", "hourly", "quick"]);
});

Deno.test("an interrupted restore continues from its backup, which stays until then", async () => {
  const { scene } = busyScene();
  await follow(scene, 2);
  const standby = scene.newCluster();
  const restore = scene.start("restore DIR", standby);
  standby.onRequest = () => {
    if (standby.streams.values().some((each) => !each.resource.restoring)) restore.process.kill();
  };
  await scene.until(() => restore.process.isKilled);
  await follow(scene, 3);
  assertMatch(await scene.run("restore DIR", standby), /Restored backup 2 /);
  await follow(scene, 1);
  assertEquals(kindsIn(scene), ["hourly", "quick"]);
});

Deno.test("a lost cluster's last backup stays until all its streams are restored", async () => {
  const { scene } = busyScene();
  await follow(scene, 2);
  scene.cluster = scene.newCluster();
  await assertRejects(() => scene.run(FOLLOW), Error, "another cluster");
  await scene.run("restore DIR orders");
  await follow(scene, 3);
  assertEquals(scene.manifests().map(({ number }) => number), [1, 2, 5]);
});
