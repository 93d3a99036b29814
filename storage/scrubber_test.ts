// The scrub finds corruption in open logs, within its budget.

import { assertEquals } from "@std/assert";
import { SimulatedDisk } from "./disk/simulated_disk.ts";
import type { ScrubLimits } from "./scrubber.ts";
import { LogStore } from "./store.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const LIMITS = { budgetBytes: 20_000, intervalMs: 1000 };

/** A log of ten records, each as large as the budget of a step. */
async function tenRecords(limits: ScrubLimits = LIMITS) {
  const disk = new SimulatedDisk();
  const warnings: string[] = [];
  const warn = (what: string) => void warnings.push(what);
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null, warn });
  const log = await store.openLog("streams", KEY);
  await log.generations.accept(1, "a");
  await log.append(Array(10).fill({ payload: new Uint8Array(LIMITS.budgetBytes) }));
  const corrupt = (suffix: string, position: number) =>
    disk.open(disk.paths().find((path) => path.endsWith(suffix))!, "write")
      .write(Uint8Array.of(255), 0, 1, position);
  const damagedAfter = async (steps: number, nowMs: number) => {
    for (let step = 0; step < steps; step++) await store.scrub(limits, nowMs);
    return store.damagedLogs;
  };
  return { corrupt, damagedAfter, warnings };
}

Deno.test("scrub: each step keeps to its byte budget; damage is reported once", async () => {
  const { corrupt, damagedAfter, warnings } = await tenRecords();
  corrupt(".log", 190_000);
  assertEquals([await damagedAfter(8, 0), await damagedAfter(2, 0)], [0, 1]);
  assertEquals([await damagedAfter(20, 5000), warnings.length], [1, 1]);
});

for (const [suffix, position] of [[".log", 100], [".log", 0], ["ballot", 9]] as const) {
  Deno.test(`scrub: the next pass detects a change to byte ${position} of ${suffix}`, async () => {
    const { corrupt, damagedAfter } = await tenRecords();
    assertEquals(await damagedAfter(10, 0), 0);
    corrupt(suffix, position);
    assertEquals([await damagedAfter(10, 999), await damagedAfter(10, 1000)], [0, 1]);
  });
}

Deno.test("scrub: a first pass starts at a random record, and wraps around", async () => {
  // The damaged record, and the steps after which a pass from record 7 has found it.
  for (const [record, steps] of [[7, 1], [9, 3], [0, 4], [6, 10]] as const) {
    const { corrupt, damagedAfter } = await tenRecords({ ...LIMITS, random: () => 0.75 });
    corrupt(".log", (record + 0.5) * LIMITS.budgetBytes);
    assertEquals([await damagedAfter(steps - 1, 0), await damagedAfter(1, 0)], [0, 1]);
  }
});
