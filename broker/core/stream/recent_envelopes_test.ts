// Durable shards share one budget for their recent records; in-memory shards keep theirs.

import { assertEquals } from "@std/assert";
import { batchOf, newShard } from "../testing/core_fixture.ts";
import { RecentEnvelopes, RecentMemory } from "./recent_envelopes.ts";

Deno.test("recent records of durable shards go when they are idle or over the budget", () => {
  const recentMemory = new RecentMemory(25_000);
  const envelope = newShard().append([batchOf("x".repeat(10_000))]);
  const rings = [false, true, true, true].map((isDurable) =>
    new RecentEnvelopes({ ringRecords: 9, ringBytes: 1e6, recentMemory }, isDurable)
  );
  const held = () => rings.map(({ bytes }) => bytes > 0);
  for (const ring of rings) ring.keep(envelope, 1);
  assertEquals(held(), [true, false, true, true]);
  recentMemory.dropIdle();
  assertEquals(held(), [true, false, true, true]);
  recentMemory.dropIdle();
  assertEquals([held(), recentMemory.usedBytes.durable], [[true, false, false, false], 0]);
});
