// A backlog of expired entries is removed in slices, without waiting for further ticks.

import { assert, assertEquals } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import type { CacheRegistry } from "../../core/mod.ts";
import { CacheExpiry } from "./cache_expiry.ts";

/** A shard with a backlog, in memory or on logs. */
function backlog(isDurable: boolean) {
  const state = { left: 50_000 };
  const remove = (_nowMs: number, max: number) => {
    const count = Math.min(max, state.left);
    state.left -= count;
    return count;
  };
  const expire = (nowMs: number, max: number) =>
    remove(nowMs, max) === max && Promise.resolve(true);
  const cache = isDurable ? { shards: [], logs: [{ expire }] } : { shards: [{ sweep: remove }] };
  const caches = { list: () => [cache] } as unknown as CacheRegistry;
  return { state, expiry: new CacheExpiry(caches, () => 0) };
}

for (const isDurable of [true, false]) {
  const kind = isDurable ? "durable" : "in-memory";

  Deno.test(`one tick ends the backlog of ${kind} shards, and yields between slices`, async () => {
    const { state, expiry } = backlog(isDurable);
    expiry.tick();
    await new Promise((resolve) => setImmediate(resolve));
    assert(state.left >= 48_000, `${state.left} left after one turn`);
    await poll(() => state.left === 0, { what: "the end of the backlog" });
    await new Promise((resolve) => setTimeout(resolve, 5));
  });

  Deno.test(`a stopped expiry leaves ${kind} shards alone`, async () => {
    const { state, expiry } = backlog(isDurable);
    expiry.tick();
    expiry.stop();
    await new Promise((resolve) => setTimeout(resolve, 5));
    assertEquals(state.left, 49_000);
  });
}
