// Runs one seed of every profile twice: no acknowledged record is lost, and the runs are identical.
// `deno task sim replication` runs more seeds.

import { assertEquals } from "@std/assert";
import { TEST_SEED } from "../../support/seed.ts";
import { simulateMany } from "../many_seeds.ts";
import { PROFILES } from "./profile.ts";

Deno.test("replication: every profile passes for 20 s and replays exactly", async () => {
  const seeds = PROFILES.keys().map((index) => TEST_SEED + index);
  const result = await simulateMany({ subject: "replication", seeds, seconds: 20, twice: true });
  const failure = result.failed === null ? "" : `seed ${result.failed}: ${result.failure}`;
  assertEquals(failure, "");
});
