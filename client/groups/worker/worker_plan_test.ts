// A worker's decisions, without a clock: each shard's share of the capacity, retries, permanent
// failures and verdicts.

import { assert, assertEquals } from "@std/assert";
import { AuthError, ConnectionError, NotFoundError, TimeoutError } from "../../errors/classes.ts";
import { type PollOrder, WorkerPlan } from "./worker_plan.ts";
import { settlementOf, verdictOfFailure } from "./worker_verdict.ts";

const about = { message: "test", operation: "group.poll" };
const lost = new ConnectionError("request", about);

Deno.test("a single shard is polled for all free capacity, one poll at a time", () => {
  const plan = new WorkerPlan(4, 4, [0]);
  assertEquals(plan.polls(0), [{ shard: 0, maxRecords: 8, free: 4, mayWait: true }]);
  assertEquals(plan.polls(0), []);
  plan.answered(0, 8);
  assertEquals(plan.polls(0), [], "no room");
  assertEquals(plan.held, 8);
});

Deno.test("a worker delays its next poll until half of its prefetched records are used", () => {
  const plan = new WorkerPlan(4, 4, [0]);
  plan.polls(0);
  plan.answered(0, 8);
  plan.running = 4;
  plan.released(0);
  assertEquals(plan.polls(0), [], "3 wait");
  plan.released(0);
  assertEquals(plan.polls(0), [{ shard: 0, maxRecords: 2, free: 0, mayWait: true }]);
});

Deno.test("a worker prefetches records for fast handlers, but not for slow ones", () => {
  const askedAfter = (handlerMs: number): number => {
    const plan = new WorkerPlan(2, null, [0]);
    let nowMs = 0;
    assertEquals(plan.polls(nowMs), [{ shard: 0, maxRecords: 2, free: 2, mayWait: true }]);
    plan.answered(0, 2);
    for (let done = 0; done < 60; done++) {
      plan.running++;
      nowMs += handlerMs;
      plan.ended(handlerMs);
      plan.released(0);
      for (const { maxRecords } of plan.polls(nowMs)) plan.answered(0, maxRecords);
    }
    return plan.held;
  };
  assert(askedAfter(1) > 20, `${askedAfter(1)} records ahead of handlers of a millisecond`);
  assert(askedAfter(200) <= 2, `${askedAfter(200)} records ahead of slow handlers`);
});

Deno.test("prefetch doubles with each poll, and restarts after a record waited too long", () => {
  const plan = new WorkerPlan(1, null, [0]);
  const round = (nowMs: number): number => {
    const [{ maxRecords }] = plan.polls(nowMs) as [PollOrder];
    plan.answered(0, 0);
    for (plan.running = maxRecords; plan.running > 0;) plan.ended(1);
    return maxRecords;
  };
  assertEquals([0, 1, 2, 3, 4, 5, 6].map((at) => round(1000 * at)), [1, 2, 4, 8, 16, 32, 51]);
  plan.overestimated();
  assertEquals(round(7000), 1);
});

Deno.test("a shard with a backlog is polled for all free capacity, without waiting", () => {
  const plan = new WorkerPlan(6, 6, [0, 1, 2]);
  assertEquals(plan.polls(0).map(({ maxRecords }) => maxRecords), [4, 4, 4]);
  plan.answered(0, 4);
  for (let taken = 4; taken > 0; taken--) plan.released(0);
  assertEquals(plan.polls(0), [{ shard: 0, maxRecords: 12, free: 6, mayWait: false }]);
});

Deno.test("a worker at capacity sends no polls; shards with a backlog are polled in turn", () => {
  const plan = new WorkerPlan(1, null, [0, 1, 2]);
  for (const { shard } of plan.polls(0)) plan.answered(shard, 1);
  plan.released(1);
  plan.released(2);
  assertEquals(plan.polls(0), []);
  plan.released(0);
  const turns = Array.from({ length: 6 }, () => {
    const shards = plan.polls(0).map(({ shard }) => shard);
    for (const shard of shards) plan.answered(shard, 1);
    for (const shard of shards) plan.released(shard);
    return shards;
  });
  assertEquals(turns, [[0], [1], [2], [0], [1], [2]]);
});

Deno.test("every shard is polled, even with more shards than capacity", () => {
  const shards = Array.from({ length: 20 }, (_, shard) => shard);
  const plan = new WorkerPlan(1, 0, shards);
  assertEquals(plan.polls(0).length, 20);
});

Deno.test("a failed poll is repeated within a second, however often it failed", () => {
  const plan = new WorkerPlan(1, 1, [0]);
  let nowMs = 0;
  for (let failures = 0; failures < 50; failures++) {
    assertEquals(plan.polls(nowMs).length, 1);
    assert(plan.failed(0, lost, nowMs, 0.999));
    assertEquals(plan.polls(nowMs), []);
    nowMs += 1000;
  }
  plan.polls(nowMs);
  assert(plan.answered(0, 0), "recovered");
  plan.polls(nowMs);
  assert(!plan.answered(0, 0));
});

Deno.test("transient poll failures are retried, permanent ones are not", () => {
  const failed = (error: unknown): boolean => {
    const plan = new WorkerPlan(1, 1, [0]);
    plan.polls(0);
    return plan.failed(0, error, 0, 0);
  };
  assert(failed(lost) && failed(new TimeoutError(5, about)) && failed(new Error("odd")));
  assert(!failed(new AuthError("forbidden", about)));
  const plan = new WorkerPlan(1, 1, [0]);
  const missing = new NotFoundError({ ...about, retry: "retry_after" });
  const answers = [1, 3000, 5000, 5002].map((nowMs) => plan.failed(0, missing, nowMs, 0));
  assertEquals(answers, [true, true, true, false]);
});

Deno.test("a handler's outcome becomes an ack, a nack with backoff, or a dead letter", () => {
  const retry = { baseMs: 100, maxMs: 1000, maxAttempts: 3 };
  const settle = (attempts: number): unknown => settlementOf("nack", retry, attempts, 0.5);
  assertEquals(settle(1), { kind: "nack", delayMs: 50 });
  assertEquals(settle(3), { kind: "nack", delayMs: 200 });
  assertEquals(settle(60), { kind: "nack", delayMs: 500 });
  assertEquals(settlementOf({ nack: { delayMs: 7 } }, retry, 1, 0.5), { kind: "nack", delayMs: 7 });
  assertEquals(settlementOf("ack", retry, 1, 0.5), { kind: "ack" });
  assertEquals([1, 2, 3].map((attempts) => verdictOfFailure(retry, attempts)), [
    "nack",
    "nack",
    "deadLetter",
  ]);
});

Deno.test("an overdue poll is replaced by a new one, and may still deliver records", () => {
  const plan = new WorkerPlan(2, 0, [0]);
  plan.polls(0);
  plan.overdue(0);
  assertEquals(plan.polls(0), [{ shard: 0, maxRecords: 2, free: 2, mayWait: true }]);
  assert(plan.answered(0, 2), "recovered");
  plan.arrivedLate(0, 2);
  assertEquals([plan.held, plan.polls(0)], [4, []]);
});
