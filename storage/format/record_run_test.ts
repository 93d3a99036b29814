// A `RecordRun` preserves its records and encodes to the same segment bytes as they do.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { LogStore } from "../store.ts";
import { RecordKind } from "./record.ts";
import type { NewRecord } from "./record.ts";
import { RecordRun } from "./record_run.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const payload = fc.uint8Array({ maxLength: 40 });
const timestampMicros = fc.maxSafeNat();
const tag = fc.record({
  producerId: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  sequence: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  length: fc.integer({ min: 1, max: 9 }),
}, { noNullPrototype: true });
const kind = fc.constantFrom(RecordKind.plain, RecordKind.batchContinuation, RecordKind.commit);
const record: fc.Arbitrary<NewRecord> = fc.oneof(
  fc.record({ payload, timestampMicros, kind }, { noNullPrototype: true }),
  fc.record({ payload, timestampMicros, tag }, { noNullPrototype: true }),
);
const records = fc.array(record, { minLength: 1, maxLength: 20 });

/** A log with small segments that holds `appends`. */
async function logOf(appends: readonly (readonly NewRecord[] | RecordRun)[]) {
  const disk = new SimulatedDisk();
  const settings = { segmentBytes: 500 };
  const store = await LogStore.open({
    disk,
    root: "/d",
    settings,
    nowMicros: () => 1,
    owner: null,
  });
  const log = await store.openLog("groups", KEY);
  for (const append of appends) await log.append(append);
  return log;
}

Deno.test("a `RecordRun` yields its records unchanged, also after a split or join", async () => {
  await fc.assert(fc.property(records, fc.nat(20), (records, cut) => {
    const run = RecordRun.of(records);
    assertEquals([...run], records);
    const from = Math.min(cut, records.length);
    assertEquals([...run.without(from)], records.slice(from));
    assertEquals([...RecordRun.join([run, run])], [...records, ...records]);
  }));
});

Deno.test("a `RecordRun` is read from and appended to a log like a list of records", async () => {
  await fc.assert(
    fc.property(fc.array(records, { minLength: 1, maxLength: 6 }), async (appends) => {
      const log = await logOf(appends);
      const copy = await logOf(appends.map(RecordRun.of));
      assertEquals(copy.bytes, log.bytes);
      assertEquals((await copy.read(0)).records, (await log.read(0)).records);
      const read: NewRecord[] = [];
      for (let at = 0; at < log.tail;) {
        const page = await log.readRun(at, { maxBytes: 100 });
        read.push(...page.records);
        assertEquals(page.next, at + page.records.length);
        at = page.next;
      }
      assertEquals(read, appends.flat());
    }),
    { numRuns: 60 },
  );
});
