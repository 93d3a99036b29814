// How many idle shards a broker probes in a second.

import { assertEquals } from "@std/assert";
import { SHARD, TestDrivers } from "./testing/driver_fixture.ts";

Deno.test("idle shards are probed slowly, and quickly once a follower is silent", async () => {
  const brokers = new TestDrivers();
  for (const id of ["a", "b", "c"]) await brokers.start(id);
  for (let shard = 0; shard < 80; shard++) await brokers.assign({}, { ...SHARD, shard });
  let probes = 0;
  brokers.intercept = (node, _, { kind }) => {
    if (node === "b" && kind === "fence") probes++;
    return undefined;
  };
  const mostInOneOf = async (ticks: number) => {
    let most = 0;
    for (let tick = 0; tick < ticks; tick++) {
      probes = 0;
      await brokers.elapse();
      most = Math.max(most, probes);
    }
    return most;
  };
  await mostInOneOf(10);
  assertEquals(await mostInOneOf(10), 8);
  brokers.cutOff = ["c"];
  assertEquals(await mostInOneOf(4), 64);
  brokers.cutOff = [];
  await mostInOneOf(10);
  assertEquals(await mostInOneOf(10), 8);
});
