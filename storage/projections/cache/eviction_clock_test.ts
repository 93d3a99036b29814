// The eviction clock against LRU, and its promises about the rows that it chooses.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { EvictionClock } from "./eviction_clock.ts";

/** A cache of `capacity` keys whose rows move as those of a `KeyTable` do. */
function hitsOfClock(trace: readonly number[], capacity: number): number {
  const clock = new EvictionClock();
  const keys: number[] = [];
  const rows = new Map<number, number>();
  let hits = 0;
  for (const key of trace) {
    if (rows.has(key)) {
      hits++;
      clock.used(rows.get(key)!);
      continue;
    }
    rows.set(key, keys.push(key) - 1);
    clock.added();
    if (keys.length <= capacity) continue;
    const row = clock.choose(() => true, Infinity);
    const victim = keys[row]!;
    rows.set(keys[row] = keys.at(-1)!, row);
    keys.pop();
    rows.delete(victim);
    clock.removed(row);
  }
  return hits;
}

function hitsOfLru(trace: readonly number[], capacity: number): number {
  const keys = new Set<number>();
  let hits = 0;
  for (const key of trace) {
    if (keys.delete(key)) hits++;
    keys.add(key);
    if (keys.size > capacity) keys.delete(keys.values().next().value!);
  }
  return hits;
}

Deno.test("the clock has more hits than LRU on popular keys, with and without scans", () => {
  let state = 1;
  const random = () => (state = Math.imul(state, 1_664_525) + 1_013_904_223 >>> 0) / 2 ** 32;
  for (const scanned of [0, 1500]) {
    const trace = Array.from(
      { length: 100_000 },
      (_, at) => at % 10_000 < scanned ? -at : Math.floor(20_000 ** random()),
    );
    assert(hitsOfClock(trace, 1000) > hitsOfLru(trace, 1000));
  }
});

Deno.test("hot keys outlast a scan of several times the cache's size, but not for ever", () => {
  const hot = Array.from({ length: 100 }, (_, key) => key);
  const warming = Array.from({ length: 10 }, () => hot).flat();
  const survivors = (scanned: number, readsOfEach: number) => {
    const scan = Array.from({ length: scanned }, (_, at) => Array(1 + readsOfEach).fill(-1 - at));
    const trace = [...warming, ...scan.flat()];
    return hitsOfClock([...trace, ...hot], 1000) - hitsOfClock(trace, 1000);
  };
  assertEquals([survivors(5000, 0), survivors(3000, 1), survivors(20_000, 0)], [100, 100, 0]);
});

Deno.test("every evictable row is chosen once, and no other", async () => {
  const rows = fc.array(fc.record({ uses: fc.nat(12), isPinned: fc.boolean() }), { size: "large" });
  await fc.assert(fc.property(rows, (rows) => {
    const clock = new EvictionClock();
    for (const [row, { uses }] of rows.entries()) {
      clock.added();
      for (let use = 0; use < uses; use++) clock.used(row);
    }
    const choose = () => clock.choose((row) => !rows[row]!.isPinned, Infinity);
    const evictable = [...rows.keys()].filter((row) => !rows[row]!.isPinned);
    assertEquals(evictable.map(choose).sort((one, other) => one - other), evictable);
    assertEquals(choose(), -1);
    if (evictable.length === 0) return;
    clock.spare(evictable[0]!);
    assertEquals(choose(), evictable[0]);
  }));
});
