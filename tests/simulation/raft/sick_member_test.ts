// While a majority is healthy, the group gets a healthy leader within a bound, and that leader
// stays. Disks that are equally slow change no leader.

import { assert, assertEquals, assertGreater } from "@std/assert";
import { PROFILES } from "./profile.ts";
import type { SimulatedMember } from "./simulated_member.ts";
import { World } from "./world.ts";

const SEEDS = 5;
const FAULT_MS = 5000;
const END_MS = 40_000;

function leaderOf({ members }: World): SimulatedMember | undefined {
  return [...members.values()].find(({ replica }) => replica?.core.role === "leader");
}

/** Begins a fault; from `boundMs` later on, writes must succeed without any election. */
async function expectRest(
  boundMs: number,
  begin: (leader: SimulatedMember, world: World) => void,
): Promise<void> {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const world = new World(seed, PROFILES[0]);
    const { queue, witness } = world;
    queue.after(FAULT_MS, () => {
      const first = leaderOf(world);
      assert(first !== undefined);
      begin(first, world);
      queue.after(boundMs, () => {
        const { elections, acknowledged } = witness;
        queue.after(END_MS - queue.now, () => {
          assertEquals(witness.elections, elections, `seed ${seed}`);
          assertGreater(witness.acknowledged, acknowledged, `seed ${seed}`);
          assertEquals(leaderOf(world) === first, boundMs === 0, `seed ${seed}`);
        });
      });
    });
    await world.run(60);
  }
}

Deno.test("raft simulation: a leader whose fsync hangs is replaced", async () => {
  await expectRest(5000, (leader) => leader.hungUntilMs = END_MS);
});

Deno.test("raft simulation: a leader whose fsyncs take seconds is replaced", async () => {
  await expectRest(15_000, (leader) => leader.slowestSyncMs = 5000);
});

Deno.test("raft simulation: a member that freezes repeatedly loses the lead once", async () => {
  await expectRest(5000, (leader, { queue }) => {
    for (const delayMs of [0, 10_000, 20_000]) queue.after(delayMs, () => leader.freeze(4000));
  });
});

Deno.test("raft simulation: no leader resigns when all disks are equally slow", async () => {
  await expectRest(0, (_, { members }) => {
    for (const member of members.values()) member.slowestSyncMs = 900;
  });
});

Deno.test("raft simulation: members whose fsyncs all take 700 ms elect a leader", async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const world = new World(seed, PROFILES[0]);
    for (const member of world.members.values()) {
      member.fastestSyncMs = 700;
      member.slowestSyncMs = 700;
    }
    world.queue.after(END_MS, () => {
      assertGreater(world.witness.acknowledged, 0, `seed ${seed}`);
      assertEquals(world.witness.elections, 1, `seed ${seed}`);
    });
    await world.run(60);
  }
});
