// Job adds in the publish pipeline (spec/semantics.md §3): they share its budgets and its order.

import { StorageError } from "@felix/storage";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { CommitUnknownError, NotReadyError } from "../../committer.ts";
import { batchOf, TestPublish } from "../../testing/core_fixture.ts";
import { GroupWorld, settled } from "../testing/group_fixture.ts";
import { add, job } from "../testing/job_fixture.ts";

/** A shard with one job, whose appends are paused. */
async function pausedWorld(): Promise<GroupWorld> {
  const world = await GroupWorld.open();
  await add(world, job("first"));
  world.shard.log!.pause();
  return world;
}

Deno.test("an add counts in the byte budgets, and keeps its place among publishes", async () => {
  const world = await pausedWorld();
  const { pipeline, source, shard } = world;
  const publish = new TestPublish(shard, batchOf("x"), pipeline.createBudget());
  source.submit(Object.assign(publish, { deadlineMs: Infinity }));
  const adding = add(world, job("x".repeat(1000)));
  await settled();
  assert(source.budget.used > 1000 && pipeline.queuedBytes > source.budget.used);
  pipeline.expire(3_600_000);
  shard.log!.proceed();
  assertEquals([(await adding)[0]!.offset, publish.result], [2, "written 1"]);
  assertEquals(pipeline.queuedBytes, 0);
  await world.close();
});

Deno.test("a queued add that fails because the shard's jobs close is never appended", async () => {
  const world = await pausedWorld();
  const adding = add(world, job("late"));
  await settled();
  world.groups.jobs.close();
  await assertRejects(() => adding, StorageError);
  world.shard.log!.proceed();
  await settled();
  assertEquals([world.log.tail, world.pipeline.queuedBytes], [1, 0]);
  await world.close();
});

for (const hasDelayed of [false, true]) {
  const answer = hasDelayed ? "unknown if it has stored a delayed job" : "a refusal";
  Deno.test(`the outcome of an add that the pipeline refuses is ${answer}`, async () => {
    const world = await pausedWorld();
    world.pipeline.closeBudget(world.source.budget);
    const delayed = hasDelayed ? [job("later", { id: "a", dueMs: world.wallMs + 1000 })] : [];
    const adding = () => add(world, job("now"), ...delayed);
    await assertRejects<Error>(adding, hasDelayed ? CommitUnknownError : NotReadyError);
    await world.close();
  });
}
