// Feed pagination, retention and detection of missed changes (spec/controlplane.md §6).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { Feed } from "./feed.ts";

function filled(changes: number, capacity: number): Feed<{ seq: number }> {
  const feed = new Feed<{ seq: number }>(capacity);
  for (let change = 0; change < changes; change++) feed.add((seq) => ({ seq }));
  return feed;
}

Deno.test("a change feed's pages have no gaps, and a reader can detect missed changes", () => {
  const feed = filled(25, 10);
  const page = (since: number, limit = 4) => {
    const { items, next_seq } = feed.since(since, limit);
    return [items.map(({ seq }) => seq), next_seq];
  };
  assertEquals(page(15), [[15, 16, 17, 18], 19]);
  assertEquals(page(23), [[23, 24], 25]);
  assertEquals(page(25), [[], 25]);
  assertEquals(page(3), [[15, 16, 17, 18], 19], "the first number is not the one asked for");
  assertEquals(page(99), [[], 25], "the feed is behind the reader: it began anew");
});

Deno.test("a feed reader that checks sequence numbers detects every missed change", async () => {
  const sizes = fc.tuple(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 7 }));
  const steps = fc.array(fc.oneof(fc.constant("read" as const), fc.nat(12)), { maxLength: 40 });
  await fc.assert(fc.property(sizes, steps, ([capacity, limit], run) => {
    const feed = new Feed<{ seq: number }>(capacity);
    let [next, known] = [0, 0];
    for (const step of run) {
      if (step !== "read") {
        for (let change = 0; change < step; change++) feed.add((seq) => ({ seq }));
        continue;
      }
      const { items, next_seq } = feed.since(next, limit);
      const missed = items.length > 0 ? items[0]!.seq > next : next_seq > next;
      // A reader that missed changes recovers by loading a snapshot.
      if (missed) [next, known] = [feed.nextSeq, feed.nextSeq];
      else [next, known] = [next_seq, known + items.length];
      assertEquals(known, next);
    }
  }));
});
