// Which leaders a broker reports to the control plane as unreachable.

import { assertEquals } from "@std/assert";
import { LeaderWatch } from "./leader_watch.ts";

Deno.test("leader watch: a leader silent for the whole timeout is suspected", () => {
  const watch = new LeaderWatch(2000);
  for (let now = 0; now < 4000; now += 500) {
    watch.watch(["b", "a"], now);
    if (now <= 1000) watch.heard("a", now);
    assertEquals(watch.suspects(now), now < 2000 ? [] : now < 3000 ? ["b"] : ["a", "b"]);
  }
  watch.heard("a", 4000);
  assertEquals(watch.suspects(4000), ["b"]);
  watch.heard("c", 4000);
  watch.watch(["a", "c"], 4500);
  assertEquals(watch.suspects(6000), ["a"], "who leads anew has a window of its own");
});

Deno.test("leader watch: a broker that was itself paused suspects no leader", () => {
  const watch = new LeaderWatch(2000);
  watch.watch(["a"], 0);
  watch.excuse(59_500, 60_000);
  assertEquals(watch.suspects(60_000), []);
  watch.watch(["a"], 60_000);
  assertEquals([watch.suspects(61_000), watch.suspects(61_500)], [[], ["a"]]);
});

Deno.test("leader watch: a leader known to be gone counts as failed until it is heard from", () => {
  const watch = new LeaderWatch(2000);
  watch.watch(["a", "b"], 0);
  watch.gone("a");
  watch.gone("unwatched");
  watch.watch(["a", "b"], 500);
  assertEquals(watch.suspects(500), ["a"]);
  watch.heard("a", 600);
  assertEquals(watch.suspects(600), []);
});
