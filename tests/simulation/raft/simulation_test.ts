// Runs one seed of every profile twice: the properties of Raft hold, and the runs are identical.
// `deno task sim` runs more seeds.

import { assert, assertEquals } from "@std/assert";
import { TEST_SEED } from "../../support/seed.ts";
import { simulateMany } from "../many_seeds.ts";
import { PROFILES } from "./profile.ts";
import { World } from "./world.ts";

Deno.test("raft simulation: every profile passes for 30 s and replays exactly", async () => {
  const seeds = PROFILES.keys().map((index) => TEST_SEED + index);
  const result = await simulateMany({ subject: "raft", seeds, seconds: 30, twice: true });
  const failure = result.failed === null ? "" : `seed ${result.failed}: ${result.failure}`;
  assertEquals(failure, "");
});

Deno.test("raft bug 39: members with equal timeouts still elect a leader soon", async () => {
  const [calm] = PROFILES;
  const timing = { heartbeatMs: 100, electionMinMs: 200, electionMaxMs: 240 };
  for (let seed = 1; seed <= 1000; seed++) {
    const tookMs = await new World(seed, { ...calm!, timing }).untilLeader();
    assert(tookMs <= 10 * timing.electionMaxMs, `seed ${seed}: ${tookMs} ms without a leader`);
  }
});
