// The guarantees of a cache log (spec/semantics.md §6, spec/storage.md §13-§14) on a simulated
// disk: values, TTLs, deletes, conditions and compaction. Watches are in cache_watchers_test.ts.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import { StorageError } from "../../storage_error.ts";
import { string, T0, text, World } from "./testing/cache_world.ts";

Deno.test("CA1-CA3: a put is readable until it expires", async () => {
  await using world = await World.open();
  assertEquals(await world.put("k", "v"), 0);
  assertEquals(await world.get("k"), "v");
  assertEquals(await world.get("other"), null);
  await world.put("mortal", "v", 60_000);
  world.now = T0 + 59_999;
  assertEquals(await world.get("mortal"), "v");
  world.now = T0 + 60_000;
  assertEquals(await world.get("mortal"), null);
  assertEquals(await world.get("k"), "v");
  await world.put("at once", "v", 0);
  assertEquals(await world.get("at once"), null, "a life of 0 has passed");
  await world.put("", "", null);
  assertEquals(await world.get(""), "", "the empty key and the empty value are legal");
});

Deno.test("CA4, CA5: a restart does not reset a TTL", async () => {
  await using world = await World.open();
  await world.put("k", "v", 60_000);
  world.now = T0 + 30_000;
  await world.restart();
  world.now = T0 + 31_000;
  assertEquals(await world.get("k"), "v");
  world.now = T0 + 61_000;
  assertEquals(await world.get("k"), null);
  world.now = T0 + 120_000;
  await world.restart();
  assertEquals(await world.get("k"), null);
});

Deno.test("CA6, CA7: a put replaces the TTL, and expiry sweeps skip renewed keys", async () => {
  await using world = await World.open();
  await world.put("for ever", "1", 10_000);
  await world.put("renewed", "1", 10_000);
  world.now = T0 + 5_000;
  await world.put("for ever", "2");
  world.now = T0 + 9_000;
  await world.put("renewed", "2", 10_000);
  world.now = T0 + 10_000;
  assertEquals(world.cache.sweep(world.now, 1000), 0);
  world.now = T0 + 18_900;
  assertEquals(await world.get("renewed"), "2");
  world.now = T0 + 19_000;
  assertEquals(await world.get("renewed"), null);
  world.now = T0 + 3_600_000;
  assertEquals(await world.get("for ever"), "2");
});

Deno.test("CA8, CA9: a delete returns the old value and survives a restart", async () => {
  await using world = await World.open();
  await world.put("k", "v");
  await world.put("expired", "v", 10);
  world.now = T0 + 10;
  assertEquals(await world.delete("k"), "v");
  assertEquals(await world.delete("k"), null);
  assertEquals(await world.delete("never"), null);
  const { frontier } = world.cache;
  assertEquals(await world.delete("expired"), null);
  assertEquals(world.cache.frontier, frontier + 1, "an expired entry is deleted all the same");
  await world.restart();
  assertEquals(await world.get("k"), null);
  assertEquals(world.cache.size, 0);
});

Deno.test("a delete after a put in the same tick returns that put's value", async () => {
  await using world = await World.open();
  const put = world.put("k", "v");
  const removed = world.delete("k");
  const again = world.delete("k");
  const late = world.put("k", "w");
  assertEquals([await put, await removed, await again, await late], [0, "v", null, 2]);
  assertEquals(await world.get("k"), "w");
});

Deno.test("values that do not fit in memory are read from the log", async () => {
  await using world = await World.open({ valueBytes: 1000 });
  for (let at = 0; at < 50; at++) await world.put(`k${at}`, `value ${at} ${"x".repeat(100)}`);
  assert(world.values.bytes <= 1000);
  for (let at = 0; at < 50; at++) {
    assertEquals(await world.get(`k${at}`), `value ${at} ${"x".repeat(100)}`);
  }
  assertEquals(await world.delete("k0"), `value 0 ${"x".repeat(100)}`);
  assert(world.values.bytes <= 1000);
});

Deno.test("CA10: a compaction keeps newest values and versions, and removes the rest", async () => {
  await using world = await World.open({ floor: 2000 });
  const versions = new Map<string, number>();
  for (let round = 0; round < 100; round++) {
    for (let key = 0; key < 5; key++) {
      versions.set(`k${key}`, await world.put(`k${key}`, `${round}`));
    }
  }
  await world.put("mortal", "v", 1_000_000);
  await world.put("expired", "v", 1);
  await world.put("gone", "v");
  await world.delete("gone");
  world.now += 10;
  await world.cache.compacted();
  assert(world.cache.compactions > 0, "the log was compacted");
  const { logBytes, liveBytes } = world.cache.sizes;
  assert(logBytes <= Math.max(2000, 4 * liveBytes), `${logBytes} bytes, ${liveBytes} live`);
  for (let restarts = 0; restarts < 2; restarts++) {
    for (const [key, version] of versions) {
      assertEquals(await world.get(key), "99");
      assertEquals(world.cache.find(key, world.now)!.version, version);
    }
    assertEquals(await world.get("mortal"), "v");
    assertEquals(await world.get("gone"), null);
    assertEquals(world.cache.sizes, { logBytes, liveBytes });
    await world.restart();
  }
});

Deno.test("CA12: a put during compaction wins over the rewritten value", async () => {
  await using world = await World.open({ floor: 500 });
  const written: Promise<number>[] = [];
  for (let round = 0; round < 500; round++) {
    written.push(world.put(`k${round % 3}`, `${round}`));
    if (round % 7 === 0) await Promise.all(written);
  }
  await Promise.all(written);
  await world.cache.compacted();
  assert(world.cache.compactions > 3);
  for (let restarts = 0; restarts < 2; restarts++) {
    assertEquals(await Promise.all(["k0", "k1", "k2"].map((key) => world.get(key))), [
      "498",
      "499",
      "497",
    ]);
    await world.restart();
  }
});

Deno.test("CA27, CA28: write conditions are evaluated in log order", async () => {
  await using world = await World.open();
  const putIf = (value: string, condition: "absent" | { version: number }, ttl: number | null) =>
    world.cache.putIf("k", text(value), ttl, condition, world.now);
  const both = [putIf("1", "absent", null), putIf("2", "absent", null)];
  const [first, second] = await Promise.all(both);
  assertEquals([first!.applied, first!.version], [true, 0]);
  assertEquals([second!.applied, second!.version], [false, 0]);
  assertEquals((await putIf("3", { version: 7 }, null)).applied, false);
  const third = await putIf("3", { version: 0 }, 10);
  assertEquals([third.applied, third.version], [true, 1]);
  const stale = await world.cache.deleteIf("k", 0, world.now);
  assertEquals([stale.applied, stale.version], [false, 1]);
  world.now += 10;
  assertEquals((await world.cache.deleteIf("k", 1, world.now)).applied, false, "it has expired");
  assertEquals((await putIf("4", "absent", null)).applied, true);
  const last = await world.cache.deleteIf("k", 2, world.now);
  assertEquals([last.applied, last.version], [true, null]);
  assertEquals(await world.get("k"), null);
});

Deno.test("a full disk rejects writes without effect, and writes resume later", async () => {
  await using world = await World.open();
  await world.put("k", "1");
  world.disk.capacityBytes = 1;
  const refused = [
    world.put("k", "2"),
    world.delete("k"),
    world.cache.deleteIf("k", 0, world.now),
    world.cache.putIf("new", text("v"), null, "absent", world.now),
    world.cache.putIf("new", text("v"), null, "absent", world.now),
  ];
  for (const write of refused) {
    const error = await assertRejects(() => write, StorageError);
    assertEquals(error.code, "full");
  }
  assertEquals(await world.get("k"), "1");
  world.disk.capacityBytes = Infinity;
  assertEquals(await world.put("k", "3"), 1, "no offset was lost");
  assertEquals(await world.get("k"), "3");
});

Deno.test("an ordered get sees earlier writes and no later ones", async () => {
  await using world = await World.open();
  const read = async () => string((await world.cache.getInOrder("k", T0))?.value ?? null);
  const reads = [read()];
  const writes: Promise<unknown>[] = [world.put("k", "1")];
  reads.push(read());
  writes.push(world.put("k", "2"), world.delete("k"));
  reads.push(read());
  writes.push(world.put("k", "3", 0));
  reads.push(read());
  assertEquals(await Promise.all(reads), [null, "1", null, null]);
  await Promise.all(writes);
  await world.put("k", "4");
  assertEquals(await read(), "4");
});

for (const valueBytes of [1 << 20, 0]) {
  Deno.test(`a touch is in order among writes, with ${valueBytes} bytes for values`, async () => {
    await using world = await World.open({ valueBytes });
    await world.put("k", "v");
    const { cache } = world;
    const read = () =>
      cache.getInOrder("k", T0).then((found) => [string(found!.value), found!.expiresAtMs]);
    const answers = await Promise.all([
      cache.touch("k", 1000, T0),
      read(),
      cache.touch("k", 2000, T0),
      read(),
      cache.touch("k", 3000, T0),
      world.delete("k"),
      cache.touch("k", 4000, T0),
    ]);
    assertEquals(answers, [true, ["v", T0 + 1000], true, ["v", T0 + 2000], true, "v", false]);
  });
}

Deno.test("an ordered get waits for a put, but not for a copy or an expiry", async () => {
  await using world = await World.open();
  const { cache } = world;
  await world.put("copied", "old");
  await world.put("changed", "old");
  await world.put("expired", "old", 10);
  world.now += 10;
  const { promise, resolve } = Promise.withResolvers<void>();
  cache.projection.writes.begin({ commit: () => promise, secure: () => promise });
  const copying = cache.copyBelow(3, () => Promise.resolve());
  await poll(() => cache.staged.size === 3);
  const put = world.put("changed", "new");
  const answers: (string | null)[] = [];
  const reads = ["changed", "copied", "expired"].map(async (key) => {
    const found = await cache.getInOrder(key, world.now);
    answers.push(string(found?.value ?? null));
  });
  await poll(() => answers.length >= 2).finally(resolve);
  await Promise.all([copying, put, ...reads]);
  assertEquals(answers, ["old", null, "new"]);
});

Deno.test("compaction neither adds values to memory nor pushes any out", async () => {
  await using world = await World.open({ valueBytes: 2500 });
  const keys = [..."abcdef"];
  for (const key of keys) await world.put(key, key.repeat(1000));
  await world.restart();
  await world.get("a");
  await world.cache.copyBelow(keys.length, () => Promise.resolve());
  assertEquals(keys.filter((key) => world.cache.entryOf(key)?.value), ["a"]);
  for (const key of keys) assertEquals(await world.get(key), key.repeat(1000));
});
