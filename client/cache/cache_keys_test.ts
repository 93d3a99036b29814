// A page of keys that is merged from many shards is complete, and costs about a page.

import { assertEquals, assertLess } from "@std/assert";
import { mergePages } from "./cache_keys.ts";

const KEYS = Array.from({ length: 20_000 }, (_, at) => `${at}`.padStart(5, "0"));

async function firstPage(keys: string[], limit: number, shardOf: (at: number) => number) {
  let received = 0;
  const page = await mergePages(16, limit, (shard, limit) => {
    const own = keys.filter((_, at) => shardOf(at) === shard);
    received += Math.min(own.length, limit);
    return Promise.resolve({ keys: own.slice(0, limit), more: own.length > limit });
  });
  const next = keys.length > limit ? keys[limit - 1] : undefined;
  assertEquals(page, { keys: keys.slice(0, limit), next });
  return received;
}

Deno.test("a page of keys from 16 shards transfers less than two pages", async () => {
  assertLess(await firstPage(KEYS, 1000, (at) => at % 16), 2000);
});

Deno.test("a page of keys is full however unevenly the shards hold them", async () => {
  for (const count of [0, 99, 100, 101, 2000]) {
    for (const run of [1, 20, 21, 22, 60, 2000]) {
      for (const limit of [1, 7, 100]) {
        await firstPage(KEYS.slice(0, count), limit, (at) => Math.floor(at / run) % 16);
      }
    }
  }
});
