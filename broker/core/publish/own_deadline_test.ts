// The caller's deadline (spec/semantics.md §3.1): no timeout of the broker answers a publish that
// carries one or that waits for the disk, and a refusal means that nothing is appended later (B10).

import { SimulatedDisk } from "@felix/storage";
import { assertEquals } from "@std/assert";
import { CommitUnknownError } from "../committer.ts";
import { settled } from "../queue/testing/group_fixture.ts";
import type { StreamShard } from "../stream/stream_shard.ts";
import { batchOf, newPipeline, results, TestPublish } from "../testing/core_fixture.ts";
import { durableWorld } from "../testing/durable_fixture.ts";
import type { PublishCondition } from "./publish_condition.ts";
import type { PipelineSettings } from "./publish_job.ts";

const DEADLINE_MS = 30_000;

async function start(settings: Partial<PipelineSettings> = {}) {
  const { shard, log } = await durableWorld(new SimulatedDisk());
  const { pipeline, budget } = newPipeline(settings);
  pipeline.onRunnable = () => pipeline.pump();
  const publish = (
    condition: PublishCondition | null = null,
    limit: object = { deadlineMs: DEADLINE_MS },
  ): TestPublish => {
    const job = new TestPublish(shard, batchOf("record"), budget);
    pipeline.submit(Object.assign(job, limit, { condition }), 0);
    pipeline.pump();
    pipeline.ownPending();
    return job;
  };
  return { shard, log, pipeline, publish };
}

/** Makes every commit of `shard` end with a quorum timeout, whose late result is `verdict`. */
function timeOutCommits({ log }: StreamShard, verdict: Promise<void>): void {
  const failure = new CommitUnknownError("quorum_timeout", verdict);
  log!.setCommitter({
    durable: 0,
    whenCommitted: (_, done) => queueMicrotask(() => done(failure)),
  });
}

Deno.test("withdrawn publishes are refused at once, and never appended", async () => {
  const { shard, pipeline, publish } = await start({ inflightBytes: 30 });
  shard.log!.pause();
  shard.log!.moveHoldMs = 100;
  // The last one waits for admission.
  const jobs = [publish(), publish(), publish(), publish()];
  pipeline.withdraw(shard, jobs[0]!.budget, (job) => job !== jobs[1]);
  assertEquals(results(jobs), ["moving", "pending", "moving", "moving"]);
  shard.log!.moveHoldMs = null;
  shard.log!.proceed();
  await settled();
  assertEquals([results(jobs)[1], shard.tail, pipeline.queuedBytes], ["written 0", 1, 0]);
});

Deno.test("a publish waits for admission and its shard until its own deadline", async () => {
  const { shard, pipeline, publish } = await start({ inflightBytes: 10 });
  shard.log!.pause();
  const jobs = [publish(), publish()];
  for (const nowMs of [2000, 4000, DEADLINE_MS - 1]) pipeline.expire(nowMs);
  assertEquals(results(jobs), ["pending", "pending"]);
  shard.log!.proceed();
  await settled();
  assertEquals(results(jobs), ["written 0", "written 1"]);
});

Deno.test("a publish that is refused at its caller's deadline is never appended", async () => {
  const { shard, log, pipeline, publish } = await start({ inflightBytes: 10 });
  shard.log!.pause();
  const jobs = [publish(), publish()];
  for (const nowMs of [2000, DEADLINE_MS]) pipeline.expire(nowMs);
  assertEquals(results(jobs), ["overloaded", "overloaded"]);
  shard.log!.proceed();
  await settled();
  assertEquals([log.tail, pipeline.queuedBytes], [0, 0]);
});

for (const condition of [null, { producerId: 1n, sequence: 0n }]) {
  const kind = condition === null ? "a plain" : "an idempotent";
  Deno.test(`${kind} publish with its caller's deadline outlasts the quorum timeout`, async () => {
    const { shard, pipeline, publish } = await start();
    const verdict = Promise.withResolvers<void>();
    timeOutCommits(shard, verdict.promise);
    const job = publish(condition);
    await settled();
    pipeline.expire(DEADLINE_MS - 1);
    assertEquals([job.result, pipeline.queuedBytes], ["pending", 0]);
    verdict.resolve();
    await settled();
    assertEquals(results([job]), ["written 0"]);
  });
}

Deno.test("an appended publish has an unknown outcome at its caller's deadline", async () => {
  const { shard, pipeline, publish } = await start();
  const verdict = Promise.withResolvers<void>();
  timeOutCommits(shard, verdict.promise);
  const job = publish();
  await settled();
  pipeline.expire(DEADLINE_MS);
  verdict.resolve();
  await settled();
  assertEquals(job.outcomes, [{ kind: "unknown", code: "unacknowledged" }]);
});

Deno.test("publishes without a deadline wait for a slow disk, in order", async () => {
  const { pipeline, publish } = await start();
  const jobs: TestPublish[] = [];
  while (pipeline.queuedJobs < 2) jobs.push(publish(null, {}));
  for (const nowMs of [3000, DEADLINE_MS]) pipeline.expire(nowMs);
  await settled();
  assertEquals(results(jobs), jobs.map((_, offset) => `written ${offset}`));
});
