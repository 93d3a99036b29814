// The counts of groups against a model, for any sequence of requests, deletions and sweeps.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { GROUP_LINGER_MS, GroupCensus } from "./group_census.ts";

const id = fc.constantFrom<string>("a1", "a2", "a3", "b1", "b2");
const step = fc.oneof(
  fc.record({ use: id, by: fc.constantFrom("ada", "bob") }),
  fc.record({ remove: id }),
  fc.record({ afterMs: fc.nat(GROUP_LINGER_MS), stored: fc.uniqueArray(id) }),
);

Deno.test("a group counts against the quota only with state or after recent use", async () => {
  await fc.assert(fc.property(fc.array(step, { size: "medium" }), (steps) => {
    const census = new GroupCensus();
    let model: { id: string; by: string | null; untilMs: number }[] = [];
    const find = (id: string) => model.find((group) => group.id === id);
    let nowMs = 0;
    for (const step of steps) {
      if ("use" in step) {
        assertEquals(census.use(step.use, nowMs), find(step.use) !== undefined);
        census.add(step.use, step.use[0]!, step.by, nowMs);
        if (!find(step.use)) model.push({ id: step.use, by: step.by, untilMs: 0 });
        find(step.use)!.untilMs = nowMs + GROUP_LINGER_MS;
      } else if ("remove" in step) {
        census.deleted(step.remove);
        Object.assign(find(step.remove) ?? {}, { untilMs: 0 });
      } else {
        nowMs += step.afterMs;
        census.reconcile(new Map(step.stored.map((id) => [id, id[0]!])), nowMs);
        model = model.filter(({ id, untilMs }) => untilMs > nowMs || step.stored.includes(id));
        for (const id of step.stored) if (!find(id)) model.push({ id, by: null, untilMs: 0 });
      }
      assertEquals(census.tenants.of("a"), model.filter(({ id }) => id[0] === "a").length);
      assertEquals(census.creators.of("ada"), model.filter(({ by }) => by === "ada").length);
    }
    census.reconcile(new Map(), nowMs + GROUP_LINGER_MS);
    assertEquals([census.tenants.size, census.creators.size], [0, 0]);
  }));
});
