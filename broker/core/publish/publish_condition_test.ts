// Tests conditional publishes, which are written at the expected offset or not at all
// (spec/semantics.md §5.2).

import { assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { drain, subscribed } from "../testing/core_fixture.ts";
import { durableWorld } from "../testing/durable_fixture.ts";
import type { PublishOutcome } from "./publish_job.ts";

const written = (offset: number): PublishOutcome => ({ kind: "written", offset, durable: true });
const refused = (tail: number): PublishOutcome => ({ kind: "offset_refused", tail });

Deno.test("a batch is written at its expected offset, or not at all", async () => {
  const { shard, publish, publishAt } = await durableWorld();
  const subscriber = subscribed(shard);
  assertEquals(await publishAt(1, "early"), refused(0));
  assertEquals(await publishAt(0, "a", "b"), written(0));
  assertEquals(await publishAt(0, "again"), refused(2));
  assertEquals(await publish("c"), written(2));
  assertEquals(await publishAt(3, "d"), written(3));
  assertEquals(drain(subscriber), ["0:a", "1:b", "2:c", "3:d"]);
});

Deno.test("of concurrent publishes that expect the same offset, only one is written", async () => {
  const { publish, publishAt, shard } = await durableWorld(new SimulatedDisk(), 300);
  for (let round = 0; round < 20; round++) {
    const expected = shard.log!.tail;
    const outcomes = await Promise.all([
      ...["a", "b", "c"].map((text) => publishAt(expected, text, text)),
      publish("plain"),
    ]);
    assertEquals(outcomes, [
      written(expected),
      refused(expected + 2),
      refused(expected + 2),
      written(expected + 2),
    ]);
  }
});

Deno.test("an offset mismatch is reported only once the conflicting record commits", async () => {
  const { disk, publish, publishAt } = await durableWorld();
  let release = () => {};
  disk.beforeSync = () => new Promise((resolve) => release = resolve);
  const first = publish("a");
  let isRefused = false;
  const second = publishAt(0, "b").finally(() => isRefused = true);
  for (let turn = 0; turn < 10; turn++) await null;
  assertEquals(isRefused, false);
  disk.beforeSync = null;
  release();
  assertEquals([await first, await second], [written(0), refused(1)]);
});

Deno.test("a publish's expected offset must count a new leader's internal record", async () => {
  const { log, shard, publish, publishAt } = await durableWorld();
  await publish("a");
  shard.log!.pause();
  await log.beginGeneration(1);
  shard.log!.proceed();
  assertEquals(await publishAt(1, "b"), refused(2));
  assertEquals(await publishAt(2, "b"), written(2));
});
