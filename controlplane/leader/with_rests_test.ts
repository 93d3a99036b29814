// Long computations yield to the event loop without changing their result.

import { assert, assertEquals } from "@std/assert";
import { withRests } from "./with_rests.ts";

Deno.test("`withRests` yields to the event loop during a long computation", async () => {
  let nowMs = 0;
  const turns: number[] = [];
  const timer = setInterval(() => turns.push(nowMs));
  function* work() {
    for (let step = 0; step < 50; step++) {
      nowMs += 7;
      yield;
    }
    return "done";
  }
  assertEquals(await withRests(work(), () => nowMs), "done");
  clearInterval(timer);
  assertEquals(nowMs, 350);
  assert(turns.some((at) => at >= 21 && at < 350), `${turns}`);
});
