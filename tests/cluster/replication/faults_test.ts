// The faults of spec/cluster-tests.md §3 that the brokers of a replicated stream have to stand.
// Then random kills, as `kills.ts` does many of: FELIX_TEST_KILLS says how many, FELIX_TEST_SEED
// repeats the choices.

import { assert, assertEquals } from "@std/assert";
import { print } from "../../support/print.ts";
import { poll } from "../../support/poll.ts";
import { PATIENT } from "./default_timing.ts";
import type { Load } from "./load.ts";
import { describeKills, killAtRandom } from "./random_kills.ts";
import { isLedByAnother, isMissed, isWithoutMajority, strikeAll } from "./strike.ts";
import type { Fault } from "./strike.ts";

const KILLS = Number(Deno.env.get("FELIX_TEST_KILLS") ?? 5);
const SEED = Number(Deno.env.get("FELIX_TEST_SEED") ?? Date.now() % 1_000_000);

/** What a slow link takes longer. */
const SLOW_MS = 250;

/** How long it takes until a record is acknowledged, of those that are published from now on. */
async function medianAckMs(load: Load): Promise<number> {
  const sinceMs = performance.now();
  await load.flows(100);
  const acks = load.acks.filter(({ invokedMs }) => invokedMs >= sinceMs);
  const took = acks.map(({ invokedMs, atMs }) => atMs - invokedMs).sort((a, b) => a - b);
  return took[took.length >> 1]!;
}

const FAULTS: Readonly<Record<string, Fault>> = {
  "F1 the leader is killed [FO1]": async (scene) => {
    const leader = await scene.cluster.leaderOf(scene.stream);
    await leader.kill();
    await isLedByAnother(scene, leader.id);
  },
  "F3 both followers are killed": async (scene) => {
    const followers = await scene.cluster.followersOf(scene.stream);
    await Promise.all(followers.map((follower) => follower.kill()));
    await isWithoutMajority(scene, performance.now());
  },
  "F4 all brokers are killed": async ({ cluster }) => {
    await Promise.all(cluster.brokers.map((broker) => broker.kill()));
  },
  "F6 the leader stands still for longer than its lease [FO9]": async (scene) => {
    const leader = await scene.cluster.leaderOf(scene.stream);
    await leader.suspend();
    await isMissed(scene, leader.id);
    await isLedByAnother(scene, leader.id);
  },
  "F8 both followers stand still [FO3]": async (scene) => {
    const followers = await scene.cluster.followersOf(scene.stream);
    await Promise.all(followers.map((follower) => follower.suspend()));
    await isWithoutMajority(scene, performance.now());
  },
  "F9 the leader is cut off from both followers": async (scene) => {
    const { cluster, stream, load } = scene;
    const leader = await cluster.leaderOf(stream);
    const followers = await cluster.followersOf(stream);
    const sinceMs = performance.now();
    await leader.cutOffFrom(...followers.map(({ id }) => id));
    const isFelt = async () =>
      load.failedSince(sinceMs).length > 0 || await cluster.leaderOf(stream) !== leader;
    await poll(isFelt, { what: "a leader without followers" });
  },
  "F10 the leader is cut off from the control plane": async (scene) => {
    const leader = await scene.cluster.leaderOf(scene.stream);
    leader.cutOffFromControlPlane();
    await scene.load.flows();
    await isMissed(scene, leader.id);
    await isLedByAnother(scene, leader.id);
    await scene.load.flows();
  },
  "F22 the leader's disk fails to sync once": async ({ cluster, stream, load }) => {
    const leader = await cluster.leaderOf(stream);
    const sinceMs = performance.now();
    let generation = 0;
    const isFelt = async () => {
      if (load.failedSince(sinceMs).length > 0) return true;
      // The producer sends again, to the next leader, and tells of no failure.
      if (await cluster.leaderOf(stream) !== leader) return true;
      // The logs of the stream's groups are synced as well: one of them may have met the last one.
      await leader.failOnDisk("fsync=fail_once", `generation=${++generation}`);
      return false;
    };
    await poll(isFelt, { everyMs: 1000, what: "a write that fails" });
    await load.flows();
  },
  "F39 the next leader is killed as soon as it is named [FO4]": async ({ cluster, stream }) => {
    const leader = await cluster.leaderOf(stream);
    await leader.kill();
    const next = async () => {
      const named = await cluster.leaderOf(stream);
      return named === leader ? null : named;
    };
    await (await poll(next, { deadlineMs: 60_000, what: "another leader" })).kill();
  },
};

const WIPES: Readonly<Record<string, Fault>> = {
  "F26 a follower loses its volume": async ({ cluster, stream, load }) => {
    const [follower] = await cluster.followersOf(stream);
    await follower!.kill();
    await follower!.wipe();
    follower!.start();
    await load.flows();
  },
  "F27 the leader loses its volume": async (scene) => {
    const leader = await scene.cluster.leaderOf(scene.stream);
    await leader.kill();
    await leader.wipe();
    leader.start();
    await isLedByAnother(scene, leader.id);
  },
  "F28 a follower loses its volume, and the leader dies before it is filled": async (scene) => {
    const leader = await scene.cluster.leaderOf(scene.stream);
    const [follower, other] = await scene.cluster.followersOf(scene.stream);
    await follower!.kill();
    await follower!.wipe();
    // Until the leader is gone nobody gives it anything.
    await follower!.cutOffFrom(leader.id, other!.id);
    follower!.start();
    await poll(() => follower!.isAnswering(), { what: "the follower" });
    await leader.kill();
    const sinceMs = performance.now();
    await follower!.cutOffFrom();
    await poll(() => scene.load.failedSince(sinceMs).length > 0, { what: "a write that fails" });
    assertEquals(scene.load.ackedSince(sinceMs), 0, "acknowledged by one of three");
  },
};

const UNNOTICED: Readonly<Record<string, Fault>> = {
  "F2 a follower is killed": async ({ cluster, stream, load }) => {
    const [follower] = await cluster.followersOf(stream);
    const sinceMs = performance.now();
    await follower!.kill();
    await load.flows(200);
    assertEquals(load.failedSince(sinceMs), []);
  },
  "F5 the leader stands still for a moment": async ({ cluster, stream }) => {
    const [before] = await cluster.assignments(stream);
    const leader = await cluster.leaderOf(stream);
    await leader.suspend();
    leader.resume();
    const [after] = await cluster.assignments(stream);
    assertEquals(after!.generation, before!.generation);
  },
  "F7 a follower stands still [FO2]": async ({ cluster, stream, load }) => {
    const [follower] = await cluster.followersOf(stream);
    const sinceMs = performance.now();
    await follower!.suspend();
    await load.flows(200);
    assertEquals(load.failedSince(sinceMs), []);
  },
  "F31 all brokers are restarted in order [SD1]": async ({ cluster, load }) => {
    const sinceMs = performance.now();
    for (const broker of cluster.brokers) {
      assertEquals(await broker.terminate(), 0);
      broker.start();
      await cluster.settled();
    }
    assertEquals(load.failedSince(sinceMs), []);
  },
  "F16 the link to one follower is slow, then to both": async ({ cluster, stream, load }) => {
    const followers = await cluster.followersOf(stream);
    const sinceMs = performance.now();
    followers[0]!.slowDown(SLOW_MS);
    const oneMs = await medianAckMs(load);
    followers[1]!.slowDown(SLOW_MS);
    const bothMs = await medianAckMs(load);
    assert(bothMs >= SLOW_MS, `${bothMs} ms, and no follower can have answered`);
    print(`an ack takes ${oneMs | 0} ms with one slow link, ${bothMs | 0} ms with two`);
    assertEquals(load.failedSince(sinceMs), []);
  },
};

Deno.test("a replicated stream stands every fault of its brokers", async (context) => {
  await strikeAll(context, FAULTS);
});

Deno.test("a replicated stream stands the loss of volumes", async (context) => {
  await strikeAll(context, WIPES);
});

Deno.test("no publish fails while the leader has a majority, or hands over", async (context) => {
  await strikeAll(context, UNNOTICED, { canBeSlow: true, settings: PATIENT });
});

Deno.test("brokers killed at random: every acknowledged record stays, once", async () => {
  const options = { kills: KILLS, seed: SEED, python: null };
  const report = await killAtRandom(options);
  print(describeKills(options, report));
  assertEquals(report.violations, []);
  assert(report.acknowledged > 0);
});
