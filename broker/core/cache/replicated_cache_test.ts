// A read lease counts only if it is still valid after the value was read.

import { assertEquals } from "@std/assert";
import type { CacheLog } from "@felix/storage";
import { ReplicatedCache } from "./replicated_cache.ts";

const FOUND = { value: new Uint8Array(1), version: 1 };

/** A cache with one value, in memory or on disk, that records its calls to the quorum. */
function newCache(isInMemory: boolean) {
  const state = { isLeased: true, calls: [] as string[] };
  const log = {
    find: () => ({ value: isInMemory ? FOUND.value : null }),
    get: () => Promise.resolve(FOUND),
  } as unknown as CacheLog;
  const cache = new ReplicatedCache(log, {
    isStalled: false,
    within: (work) => (state.calls.push("timer"), work),
    confirm: () => (state.calls.push("round"), Promise.resolve()),
    tryConfirm: () => state.isLeased,
  });
  return { cache, state };
}

Deno.test("a leader with a read lease reads from memory without asking followers", async () => {
  const { cache, state } = newCache(true);
  assertEquals([await cache.get("key", 0), state.calls], [FOUND, []]);
});

Deno.test("if the read lease expires during a disk read, leadership is checked again", async () => {
  const { cache, state } = newCache(false);
  await cache.get("key", 0);
  assertEquals(state.calls.splice(0), ["timer"]);
  const reading = cache.get("key", 0);
  state.isLeased = false;
  await reading;
  assertEquals(state.calls, ["timer", "round"]);
});
