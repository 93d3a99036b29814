// Compares the ordered schedules with a map that is sorted for every page.

import { assertEquals, assertLess } from "@std/assert";
import fc from "fast-check";
import type { Schedule } from "./job_format.ts";
import { StoredSchedules } from "./stored_schedules.ts";

Deno.test("a page of schedules is that part of the sorted list", async () => {
  const key = fc.constantFrom(..."abcdefg");
  const changes = fc.array(fc.tuple(key, fc.option(fc.nat(3))), { maxLength: 40 });
  const after = fc.oneof(fc.constant(""), key);
  await fc.assert(fc.property(changes, fc.nat(8), fc.nat(4), after, (changes, max, skip, after) => {
    const [stored, model] = [new StoredSchedules(), new Map<string, Schedule>()];
    for (const [key, nextMs] of changes) {
      for (const each of [stored, model]) {
        if (nextMs === null) each.delete(key);
        else each.set(key, { nextMs } as Schedule);
      }
    }
    const name = [...model].filter(([key]) => key > after).sort();
    const soonest = name.toSorted(([, one], [, other]) => one.nextMs - other.nextMs);
    const lists = { name, soonest, latest: soonest.toReversed() };
    for (const order of ["name", "soonest", "latest"] as const) {
      assertEquals(stored.page(order, max, skip, after), lists[order].slice(skip, skip + max));
    }
    assertEquals(stored.nextMs, Math.min(...model.values().map(({ nextMs }) => nextMs)));
  }));
});

Deno.test("a change and a page examine few of many schedules", () => {
  const stored = new StoredSchedules();
  let reads = 0;
  const dueAt = (ms: number) => new Proxy({} as Schedule, { get: () => (reads++, ms) });
  for (let at = 0; at < 5000; at++) stored.set(`${at}`, dueAt(at));
  reads = 0;
  stored.set("7", dueAt(9000));
  assertEquals(stored.page("latest", 2).map(([key]) => key), ["7", "4999"]);
  assertLess(reads, 50);
});
