// No change of a stream's origin or leader renames a job.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { JobOrigins } from "./job_origins.ts";

Deno.test("a job keeps the origin that its stream had when it was added", async () => {
  const event = fc.constantFrom("add", "restore", "failover");
  await fc.assert(fc.property(fc.array(event, { maxLength: 200, size: "max" }), (events) => {
    let stored: ReturnType<JobOrigins["plan"]>;
    let own = "k";
    const lead = () => Object.assign(new JobOrigins(() => stored), { own });
    let origins = lead();
    const ids: string[] = [];
    for (const event of events) {
      if (event === "restore") own += "k";
      if (event !== "add") {
        origins = lead();
        continue;
      }
      if (origins.isOutdated) stored = origins.plan(ids.length);
      assertEquals(origins.at(ids.length), own);
      ids.push(own);
    }
    assertEquals(ids.map((_, offset) => lead().at(offset)), ids);
  }));
});

Deno.test("jobs that were stored without an origin keep their ids, and new ones get one", () => {
  const origins = Object.assign(new JobOrigins(() => [[0]]), { own: "k" });
  assertEquals([origins.isOutdated, origins.plan(7)], [true, [[0], [7, "k"]]]);
  assertEquals([origins.at(6), origins.at(7)], [undefined, "k"]);
});
