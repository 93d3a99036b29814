// Tests per-key rate limits, and delays that hold back all jobs of a key (spec/jobs.md §4).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, claim, keyed } from "../testing/job_fixture.ts";
import { KeyRate } from "./key_rate.ts";

Deno.test("a key is throttled exactly when its window is full, also after a restore", async () => {
  const step = fc.tuple(fc.nat(60_000), fc.constantFrom(1, 2, 2 ** 52 - 1), fc.boolean());
  await fc.assert(fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
    const [max, perMs] = [2, 100_000];
    const spent: [key: number, atMs: number][] = [];
    const entries: Uint8Array[] = [];
    let [rate, nowMs] = [new KeyRate(max, perMs), 0];
    for (const [pauseMs, key, restarts] of steps) {
      nowMs += pauseMs;
      const time = { nowMs, wallMs: nowMs, isTrusted: true };
      if (restarts) (rate = new KeyRate(max, perMs)).restore(entries.toReversed(), time);
      rate.advance(nowMs, () => {});
      const recent = spent.filter(([other, atMs]) => other === key && atMs + perMs > nowMs);
      assertEquals(rate.isSpent(key), recent.length >= max);
      if (rate.isSpent(key)) {
        assert(rate.opensMs <= recent[0]![1] + perMs);
        continue;
      }
      rate.spend(key);
      spent.push([key, nowMs]);
      entries.push(rate.takeEntry(nowMs)!);
    }
  }));
});

Deno.test("a per-key rate limit survives a power loss; polls resume after its window", async () => {
  const world = await GroupWorld.open();
  await add(world, ...[..."aaab"].map((key, at) => keyed(`${at}`, key)));
  await world.groups.configure("workers", { key_rate_max: 2, key_rate_per_ms: 10_000 });
  assertEquals((await claim(world, 4)).got, "0#1 1#1 3#1");
  await world.crash();
  assertEquals((await claim(world, 4)).got, "");
  const waiting = claim(world, 4, { waitMs: 20_000 });
  await world.time.pass(10_000);
  assertEquals((await waiting).got, "2#1");
});

Deno.test("a job's delay that also blocks its key's later jobs survives a power loss", async () => {
  const world = await GroupWorld.open();
  await add(world, ...[..."aab"].map((key, at) => keyed(`${at}`, key)));
  const { token } = await claim(world, 1);
  await world.group().park({ offset: 0, attempts: 1, token }, { delayMs: 20_000, blocksKey: true });
  assertEquals((await claim(world, 3)).got, "2#1");
  await world.crash();
  assertEquals((await claim(world, 3)).got, "");
  await world.time.pass(20_000);
  assertEquals((await claim(world, 3)).got, "0#1 1#1");
});
