// Simulates a power loss after every operation, in every crash shape, while a cache and its
// counters are written and compacted. Acknowledged values survive with their versions, nothing is
// invented, and deleted or expired keys do not return (storage/README.md S15, spec/storage.md §14
// and §20 I17, I18).

import { AssertionError } from "node:assert";
import { assert, assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { text, World } from "./cache_world.ts";

/** The scenario to interrupt: writes that trigger several compactions and overlap with them. */
async function live(world: World): Promise<void> {
  for (let round = 0; round < 12; round++) {
    await Promise.all([
      world.put("a", `a${round}`),
      world.put("b", `b${round}`),
      world.add("n", BigInt(round + 1)),
    ]);
    if (round === 3) await world.put("mortal", "m", 50);
    if (round === 4) await world.put("long", "l", 1_000_000);
    if (round === 6) await world.delete("b");
    await Promise.all([world.add("n", -1n), world.add("other", 2n)]);
    if (round === 8) {
      world.now += 60;
      world.expire("mortal");
      world.cache.sweep(world.now, 10);
    }
    await world.put("c", `${round}`.repeat(20));
  }
  await world.quiet();
}

/** Runs the scenario until its end or a power loss. */
async function run(disk: SimulatedDisk): Promise<World> {
  const world = new World();
  try {
    await world.open(disk);
    await live(world);
    await world.close();
  } catch (error) {
    if (!disk.crashed || error instanceof AssertionError) throw error;
  }
  return world;
}

/** Number of recoveries that started from an index snapshot. */
let restores = 0;

/** Recovers, checks the contents against what was sent and acknowledged, and writes again. */
async function checkRecovered(disk: SimulatedDisk, lived: World): Promise<void> {
  const world = new World();
  world.now = lived.now;
  await world.open(disk);
  if (world.cache.snapshots!.restoredKeys > 0) restores++;
  for (let round = 0; round < 2; round++) {
    await world.check(lived);
    // Opening may start a compaction: wait for it to finish, then check again.
    await world.quiet();
  }
  await world.put("after", "v");
  assertEquals((await world.cache.get("after", world.now))?.value, text("v"));
  await world.close();
}

Deno.test("CA11: a cache and its counters survive a crash anywhere in compaction", async () => {
  const { compactions } = await run(new SimulatedDisk());
  assert(compactions >= 4, `${compactions} compactions`);
  const { operations, states } = await everyCrash({
    live: run,
    // Recovery also runs the compaction that starts on opening, so that is crashed at every step
    // too.
    recover: checkRecovered,
    check: checkRecovered,
  });
  assert(restores > 0, "no recovery used a snapshot");
  Deno.stdout.writeSync(text(`  ${states} states of ${operations} operations\n`));
});

Deno.test("compaction keeps what seems expired while the clock is not trusted", async () => {
  const world = new World();
  await world.open(new SimulatedDisk());
  await world.put("session", "s", 50);
  world.isClockTrusted = false;
  world.now += 1000;
  for (let round = 0; round < 20; round++) await world.put("busy", `${round}`.repeat(20));
  await world.quiet();
  assert(world.compactions > 0);
  assertEquals((await world.cache.get("session", world.now - 1000))?.value, text("s"));
  await world.close();
});
