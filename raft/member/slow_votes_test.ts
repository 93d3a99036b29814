// When a member logs that its disk is too slow for elections.

import { assertEquals, assertMatch } from "@std/assert";
import { DEFAULT_TIMING } from "../core/timing.ts";
import { SlowVotes } from "./slow_votes.ts";

Deno.test("a vote that outlasts the election timeout is logged, at most once a minute", () => {
  const hints: string[] = [];
  const votes = new SlowVotes(DEFAULT_TIMING, (_, { hint }) => hints.push(`${hint}`));
  const vote = [{ kind: "hard_state", term: 2, vote: 1 }] as const;
  votes.written(vote, 0, 599);
  votes.written([{ kind: "commit_hint", index: 1 }], 1000, 3000);
  assertEquals(hints, []);
  votes.written(vote, 3000, 4500);
  votes.written(vote, 5000, 6500);
  assertEquals(hints.length, 1);
  assertMatch(hints[0]!, /_MIN_MS=3000 and \w+_MAX_MS=6000 on all members$/);
  votes.written(vote, 63_000, 64_500);
  assertEquals(hints.length, 2);
});
