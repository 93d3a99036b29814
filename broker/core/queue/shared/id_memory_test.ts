// The reserve for published ids, and the causes that a refusal names (spec/semantics.md §5.4).

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import fc from "fast-check";
import { IdMemory } from "./id_memory.ts";
import { jobEnvironment } from "./job_environment.ts";

const ID_BYTES = 100;

/** A broker whose job memory holds 1,000 ids. */
function newBroker() {
  const jobs = jobEnvironment(() => 0, 1000 * ID_BYTES);
  const memory = {
    advice: "add memory",
    warn: () => {},
    charge: (bytes: number) => void (jobs.usedBytes += bytes),
  };
  return { jobs, shardOf: (stream: string) => new IdMemory(stream, jobs, memory) };
}

/** Takes ids until one is refused; returns how many it took. */
function fill(shard: IdMemory): number {
  let count = 0;
  for (; shard.refusal(1, ID_BYTES) === null; count++) shard.charge(ID_BYTES);
  return count;
}

Deno.test("a stream takes a fifth of the reserve, which jobs do not see", () => {
  const { jobs, shardOf } = newBroker();
  assertEquals([..."aabcdef"].map(shardOf).map(fill), [510, 0, 10, 10, 10, 10, 0]);
  assertEquals(jobs.usedBytes, 500 * ID_BYTES);
});

Deno.test("the ids of one publish may lie on both sides of the limit", () => {
  const shard = newBroker().shardOf("a");
  assertEquals(shard.refusal(510, ID_BYTES), null);
  assert(shard.refusal(511, ID_BYTES) !== null);
});

Deno.test("a refusal names what holds the memory", () => {
  const { jobs, shardOf } = newBroker();
  const causeFor = (shard: IdMemory): string => {
    fill(shard);
    return shard.refusal(1, ID_BYTES)!;
  };
  const clicks = shardOf("clicks");
  const orders = shardOf("orders");
  assertStringIncludes(causeFor(clicks), "this stream's ids");
  assertStringIncludes(causeFor(orders), "the ids of other streams");
  clicks.close();
  jobs.usedBytes += 600 * ID_BYTES;
  assertStringIncludes(causeFor(orders), "dead jobs fill the broker's job memory");
  assertStringIncludes(causeFor(orders), "or add memory");
});

Deno.test("admitted ids stay within their limits, and closed shards hold nothing", async () => {
  const step = fc.tuple(fc.nat(7), fc.integer({ min: -200, max: 200 }));
  await fc.assert(fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
    const { jobs, shardOf } = newBroker();
    const shards = [..."aabcdefg"].map((stream) => ({ memory: shardOf(stream), ids: 0 }));
    for (const [index, change] of steps) {
      const shard = shards[index]!;
      for (let left = change; left > 0 && shard.memory.refusal(1, ID_BYTES) === null; left--) {
        shard.memory.charge(ID_BYTES);
        shard.ids++;
      }
      const expired = Math.min(shard.ids, Math.max(0, -change));
      shard.memory.release(expired * ID_BYTES);
      shard.ids -= expired;
      assertEquals(jobs.usedBytes + jobs.ids.reservedBytes, jobs.ids.bytes);
      assert(jobs.usedBytes <= 500 * ID_BYTES && jobs.ids.reservedBytes <= 50 * ID_BYTES);
      assert(jobs.idsByStream.values().every((each) => each.reservedBytes <= 10 * ID_BYTES));
    }
    for (const { memory } of shards) memory.close();
    assertEquals([jobs.usedBytes, jobs.ids.bytes, jobs.idsByStream.size], [0, 0, 0]);
  }));
});
