// Property tests: token buckets enforce their rate limit for any sequence of writes.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { RateTable } from "./rate_table.ts";

const limits = fc.record({
  publishMsgsPerSec: fc.integer({ min: 1, max: 10_000 }),
  publishBytesPerSec: fc.integer({ min: 1, max: 1_000_000 }),
  publishBurstMs: fc.integer({ min: 1, max: 5000 }),
});
const writes = fc.array(
  fc.record({ afterMs: fc.nat(2000), messages: fc.nat(500), bytes: fc.nat(100_000) }),
  { size: "medium" },
);
const ONE_A_SECOND = { publishMsgsPerSec: 1, publishBytesPerSec: 0, publishBurstMs: 1000 };

Deno.test("rates: no interval admits more than the rate, plus a burst and one write", async () => {
  await fc.assert(fc.property(limits, writes, (limits, writes) => {
    const table = new RateTable(10, Infinity);
    const admitted: { atMs: number; messages: number; bytes: number }[] = [];
    let nowMs = 0;
    for (const { afterMs, messages, bytes } of writes) {
      nowMs += afterMs;
      if (table.excess("a", limits, nowMs) !== null) continue;
      const sum = { messages: 0, bytes: 0 };
      for (const earlier of admitted.toReversed()) {
        sum.messages += earlier.messages;
        sum.bytes += earlier.bytes;
        const seconds = (nowMs - earlier.atMs + limits.publishBurstMs + 0.001) / 1000;
        assert(sum.messages <= seconds * limits.publishMsgsPerSec);
        assert(sum.bytes <= seconds * limits.publishBytesPerSec);
      }
      table.charge("a", limits, messages, bytes, nowMs);
      admitted.push({ atMs: nowMs, messages, bytes });
    }
  }));
});

Deno.test("rates: a throttled key is admitted again exactly after the reported wait", async () => {
  await fc.assert(fc.property(limits, writes, (limits, writes) => {
    const [table, swept] = [new RateTable(10, Infinity), new RateTable(10, Infinity)];
    let nowMs = 0;
    for (const { afterMs, messages, bytes } of writes) {
      nowMs += afterMs;
      swept.sweep(nowMs);
      const excess = table.excess("a", limits, nowMs);
      assertEquals(swept.excess("a", limits, nowMs), excess);
      assertEquals(table.excess("b", limits, nowMs), null);
      if (excess === null) {
        for (const each of [table, swept]) each.charge("a", limits, messages, bytes, nowMs);
      } else {
        assertEquals(table.excess("a", limits, nowMs + excess.waitMs + 0.001), null);
        assert(table.excess("a", limits, nowMs + excess.waitMs - 1.001) !== null);
      }
    }
    swept.sweep(nowMs + 1e9);
    assertEquals(swept.size, 0);
  }));
});

Deno.test("rates: a writer within its rates is never refused", async () => {
  await fc.assert(fc.property(limits, writes, (limits, writes) => {
    const table = new RateTable(10, Infinity);
    let nowMs = 0;
    for (const { messages, bytes } of writes) {
      assertEquals(table.excess("a", limits, nowMs), null);
      table.charge("a", limits, messages, bytes, nowMs);
      const seconds = [messages / limits.publishMsgsPerSec, bytes / limits.publishBytesPerSec];
      nowMs += 1000 * Math.max(...seconds);
    }
  }));
});

Deno.test("rates: a batch larger than the burst delays later writes, up to a maximum wait", () => {
  for (const [maxDebtMs, waitMs] of [[Infinity, 99_000], [5000, 5000]] as const) {
    const table = new RateTable(10, maxDebtMs);
    table.charge("a", ONE_A_SECOND, 100, 1e9, 0);
    assertEquals(table.excess("a", ONE_A_SECOND, 0), { limit: "publishMsgsPerSec", waitMs });
  }
});

Deno.test("rates: memory is bounded, and unlimited keys take none", () => {
  const table = new RateTable(100, Infinity);
  table.charge("free", { ...ONE_A_SECOND, publishMsgsPerSec: 0 }, 9, 9, 0);
  assertEquals(table.size, 0);
  for (let key = 0; key < 1000; key++) table.charge(`${key}`, ONE_A_SECOND, 5, 0, 0);
  assertEquals(table.size, 100);
  assert(table.excess("999", ONE_A_SECOND, 0) !== null);
});
