// Durable shards share one budget for their recent records; in-memory shards keep theirs.

import { assert, assertEquals } from "@std/assert";
import { batchOf, newShard } from "../testing/core_fixture.ts";
import { envelopesOf } from "./envelope.ts";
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

Deno.test("a refill has its records' keys and publishers, and evicts no other shard", () => {
  const recentMemory = new RecentMemory();
  const bounds = { ringRecords: 10, ringBytes: 1000, recentMemory };
  const payload = Uint8Array.of(7);
  const block = Uint8Array.of(1, 0, 0, 0, 1, 97);
  const envelopes = envelopesOf([
    { offset: 0, payload, timestampMicros: 5, publisher: null },
    { offset: 1, payload, timestampMicros: 5, publisher: null, block },
    { offset: 2, payload, timestampMicros: 5, publisher: "ada" },
  ], { encodes: 0, shares: 0 });
  const first = new RecentEnvelopes(bounds, true);
  first.refill(envelopes, 3);
  assertEquals(first.at(1)?.blocks, [new Uint8Array(0), block]);
  assertEquals([first.at(1)?.publisher, first.at(2)?.publisher], [null, "ada"]);

  recentMemory.resize(recentMemory.bytes);
  new RecentEnvelopes(bounds, true).refill(envelopes, 3);
  assert(recentMemory.caches.size === 1 && recentMemory.caches.has(first));
});
