// Callers share a leadership confirmation (round) that began after their call.

import { assertEquals } from "@std/assert";
import { LeadershipRounds } from "./leadership_rounds.ts";

Deno.test("a leadership check never shares a quorum round that started before it", async () => {
  const rounds: PromiseWithResolvers<boolean>[] = [];
  const its = new LeadershipRounds(() => {
    rounds.push(Promise.withResolvers<boolean>());
    return rounds.at(-1)!.promise;
  });
  const together = [its.confirm(), its.confirm()];
  await new Promise((resolve) => setTimeout(resolve));
  assertEquals(rounds.length, 1);
  const later = [its.confirm(), its.confirm()];
  rounds[0]!.resolve(true);
  assertEquals(await Promise.all(together), [true, true]);
  await new Promise((resolve) => setTimeout(resolve));
  assertEquals(rounds.length, 2);
  rounds[1]!.resolve(false);
  assertEquals(await Promise.all(later), [false, false]);
});
