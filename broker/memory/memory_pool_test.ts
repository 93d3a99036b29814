// How the budgets share one pool (spec/operations.md §3.15).

import { ValueMemory } from "@felix/storage";
import { assertEquals, assertMatch } from "@std/assert";
import { MemoryPool } from "./memory_pool.ts";

/** A pool of 1,600 bytes, of which a cache keeps 100. */
function poolOf(
  { fixed = "", heapBytes = 10_000, isHeapCapped = false, spareBytes = -Infinity } = {},
) {
  const jobs = { budgetBytes: 1200, usedBytes: 0, advice: "unchanged" };
  const keys = { budgetBytes: 1600, usedBytes: 0, advice: "unchanged", review() {} };
  const counters = { budgetBytes: heapBytes, usedBytes: 0, advice: "unchanged" };
  const values = new ValueMemory(400);
  const sending = { budgetBytes: Infinity };
  const pool = new MemoryPool({
    poolBytes: 1600,
    spareBytes: () => spareBytes,
    isHeapCapped,
    jobs: { budget: jobs, isFixed: fixed.includes("jobs") },
    keys: { budget: keys, isFixed: fixed.includes("keys") },
    counters,
    sending,
    caches: [{ budget: values, isFixed: fixed.includes("values") }],
  });
  const balanced = (): number[] => {
    pool.balance();
    return [jobs, keys, values].map(({ budgetBytes }) => budgetBytes);
  };
  const hold = (): void => {
    const handle = values.held.add(new Uint8Array(0), 100, () => values.held.remove(handle), 0);
  };
  return { jobs, keys, counters, values, sending, balanced, hold };
}

Deno.test("sending borrows what the entries leave, and keeps a sixteenth of the pool", () => {
  const { keys, sending, balanced, hold } = poolOf();
  assertEquals(sending.budgetBytes, 200);
  hold();
  keys.usedBytes = 300;
  balanced();
  assertEquals(sending.budgetBytes, 150);
  keys.usedBytes = 1500;
  balanced();
  assertEquals(sending.budgetBytes, 100);
});

Deno.test("jobs and keys may each take what the other leaves, and get it back", () => {
  const { jobs, keys, counters, balanced } = poolOf();
  assertEquals(balanced(), [1000, 1500, 400]);
  jobs.usedBytes = 400;
  keys.usedBytes = 300;
  assertEquals(balanced(), [800, 900, 400]);
  counters.usedBytes = 300;
  assertEquals(balanced(), [800, 900, 400], "counters are charged once, among the keys");
  jobs.usedBytes = keys.usedBytes = counters.usedBytes = 0;
  assertEquals(balanced(), [1000, 1500, 400]);
  assertMatch(jobs.advice + keys.advice, /FELIX_MEMORY_BYTES.*FELIX_MEMORY_BYTES/);
});

Deno.test("caches evict to make room for keys, but every budget keeps a floor", () => {
  const { keys, values, balanced, hold } = poolOf();
  for (let count = 0; count < 4; count++) hold();
  keys.usedBytes = 1400;
  assertEquals([balanced()[2], values.bytes], [200, 200]);
  keys.usedBytes = 5000;
  assertEquals(balanced(), [100, 1500, 100]);
});

Deno.test("a budget that is set keeps its size, and its use counts against the others", () => {
  const { jobs, keys, balanced, hold } = poolOf({ fixed: "jobs values" });
  hold();
  jobs.usedBytes = 600;
  keys.usedBytes = 5000;
  assertEquals([balanced(), jobs.advice], [[1200, 600, 400], "unchanged"]);
  assertEquals(poolOf({ fixed: "keys" }).balanced()[1], 1600);
});

Deno.test("jobs and counters share the heap, and name it if more memory would not help", () => {
  const { jobs, keys, counters, balanced } = poolOf({ heapBytes: 500, isHeapCapped: true });
  jobs.usedBytes = 200;
  keys.usedBytes = counters.usedBytes = 100;
  assertEquals([balanced()[0], counters.budgetBytes], [400, 300]);
  assertMatch(jobs.advice + counters.advice, /max-old-space-size.*max-old-space-size/);
});

Deno.test("keys that a start has loaded beyond the pool may grow while memory is unused", () => {
  for (const [spareBytes, expected] of [[600, 2600], [-600, 1500]] as const) {
    const { keys, values } = poolOf({ spareBytes });
    keys.usedBytes = 2000;
    keys.review();
    assertEquals([keys.budgetBytes, values.budgetBytes], [expected, 100]);
  }
});
