// When the version of a miss holds, and the bound on their memory.

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { OpenMisses } from "./open_misses.ts";

Deno.test("loaders of one key share a version, which a write ends", () => {
  const misses = new OpenMisses();
  const version = misses.open("k", 0)!;
  assertEquals(misses.open("k", 1), version);
  assert(misses.isOpen("k", version) && !misses.isOpen("other", version));
  misses.close("k");
  assertNotEquals(misses.open("k", 2), version);
  assertNotEquals(new OpenMisses().open("k", 0), version);
});

Deno.test("open misses are bounded, and only abandoned ones make room", () => {
  const misses = new OpenMisses();
  assertEquals(misses.open("x".repeat(2 ** 20), 0), null);
  const first = misses.open("first", 0)!;
  let count = 0;
  while (misses.open(`${count}`.padEnd(1000), 1) !== null) assert(++count < 1000);
  assert(misses.isOpen("first", first));
  assertNotEquals(misses.open("late", 61_000), null);
  assert(!misses.isOpen("first", first));
});
