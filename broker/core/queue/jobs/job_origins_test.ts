// No suspension, resumption or change of leader renames a job.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { JobOrigins } from "./job_origins.ts";

Deno.test("a job keeps its origin, and has none while an older client uses the shard", async () => {
  const event = fc.constantFrom("add", "older add", "a day", "failover");
  await fc.assert(fc.property(fc.array(event, { maxLength: 2000, size: "max" }), (events) => {
    let [stored, nowMs, olderMs] = [undefined as ReturnType<JobOrigins["plan"]>, 0, -1];
    const lead = () => Object.assign(new JobOrigins(() => stored, () => nowMs), { own: "k" });
    let origins = lead();
    const ids: (string | undefined)[] = [];
    for (const event of events) {
      if (event === "a day") nowMs += 86_400_000;
      if (event === "failover") origins = lead();
      if (event === "older add") [olderMs] = [nowMs, origins.suspend()];
      if (!event.endsWith("add")) continue;
      // The first add always writes a checkpoint.
      if (origins.isOutdated || ids.length === 0) stored = origins.plan(ids.length);
      ids.push(origins.at(ids.length));
      if (olderMs === nowMs || olderMs < 0) assertEquals(ids.at(-1), olderMs < 0 ? "k" : undefined);
    }
    assertEquals(ids.map((_, offset) => lead().at(offset)), ids);
    assert((stored?.length ?? 0) <= 65);
  }));
});

Deno.test("new jobs get an origin again a day after the last older client", () => {
  let nowMs = 0;
  const origins = Object.assign(new JobOrigins(() => [[0]], () => nowMs), { own: "k" });
  assert(!origins.isOutdated);
  nowMs = 86_400_000;
  assertEquals([origins.isOutdated, origins.plan(7)], [true, [[0], [7, "k"]]]);
});
