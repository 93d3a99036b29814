// What a run does when its broker cannot watch jobs, as one of 0.11.0 (spec/jobs.md §8).

import { assertEquals } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import { UnsupportedError } from "../../errors/classes.ts";
import type { QueueLink } from "../queue_link.ts";
import type { StepStore } from "./step_store.ts";
import { ValueWatch, ValueWatches } from "./value_watches.ts";

Deno.test("a run checks for its values and then polls, if the watch is refused", async () => {
  const refusal = new UnsupportedError({ message: "no", operation: "job.watch", feature: "watch" });
  const link = { ask: () => Promise.reject(refusal) } as unknown as QueueLink;
  const claim = { shard: 0, offset: 0n };
  let checks = 0;
  const watch = new ValueWatch(new ValueWatches(link), {} as StepStore, () => checks++);
  assertEquals(watch.start(claim), true);
  await poll(() => checks === 1, { deadlineMs: 3000 });
  assertEquals(watch.start(claim), false);
  watch.end();
});
