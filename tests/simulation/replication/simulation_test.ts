// Runs one seed of every profile twice: no acknowledged record is lost, and the runs are identical.
// `deno task sim replication` runs more seeds.

import { assertEquals } from "@std/assert";
import { simulateMany } from "../many_seeds.ts";
import { PROFILES } from "./profile.ts";

Deno.test("replication: every profile passes for 20 s and replays exactly", async () => {
  const first = Math.floor(Math.random() * 1_000_000);
  const seeds = PROFILES.keys().map((index) => first + index);
  const result = await simulateMany({ subject: "replication", seeds, seconds: 20, twice: true });
  const failure = result.failed === null ? "" : `seed ${result.failed}: ${result.failure}`;
  assertEquals(failure, "");
});
