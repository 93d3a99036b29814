// Which base a new leader takes over from the votes (spec/replication.md §8.6).

import { assertEquals } from "@std/assert";
import { inheritedBase } from "./best_log.ts";

function vote(lastGeneration: number, leaderBase: number, commit = 90) {
  return { lastGeneration, end: 100, commit, head: { base: 80, leaderBase } };
}

Deno.test("a new leader takes the highest base that a leader sent, not where a log begins", () => {
  const older = { lastGeneration: 2, end: 100, commit: 90 };
  assertEquals(inheritedBase([vote(2, 10), vote(2, 30), older]), 30);
});

Deno.test("a base counts only as far as it is committed", () => {
  assertEquals(inheritedBase([vote(2, 10), vote(2, 30, 20)]), 20);
});

Deno.test("the base of a replica that has missed a generation does not count", () => {
  assertEquals(inheritedBase([vote(3, 10), vote(2, 30)]), 10);
});
