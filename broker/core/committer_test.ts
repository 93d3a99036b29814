// A shard with a quorum committer: acks, readers and duplicates wait for the commit
// (spec/semantics.md §3.3, spec/replication.md §8.3, §8.5).

import { assertEquals } from "@std/assert";
import type { SegmentLog } from "@felix/storage";
import { simulatedStore } from "../../tests/support/simulated_store.ts";
import { batchOf, drain, newPipeline, subscribed } from "./testing/core_fixture.ts";
import { CommitUnknownError } from "./committer.ts";
import type { QuorumCommitter } from "./committer.ts";
import type { PublishOutcome } from "./publish/publish_job.ts";
import { StreamRegistry } from "./stream/stream_registry.ts";
import { DEFINITION } from "./testing/durable_fixture.ts";

const KEY = { tenant: "acme", namespace: "main", name: "orders", shard: 0 };

/** Commits when the test says so. */
class TestCommitter implements QuorumCommitter {
  within = <Result>(work: Promise<Result>) => work;
  readonly isQuorum = true;
  durable = 0;
  isStalled = false;
  onStalled: (() => void) | null = null;
  #waiting: { next: number; resolve(): void; reject(error: Error): void }[] = [];

  constructor(readonly log: SegmentLog) {}

  async commit({ next }: { next: number }): Promise<void> {
    await this.log.commit({ next });
    if (next <= this.durable) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#waiting.push({ next, resolve, reject });
    await promise;
  }

  whenCommitted(next: number, done: (failure: CommitUnknownError | null) => void): void {
    this.commit({ next }).then(() => done(null), done);
  }

  keep(next: number): void {
    this.durable = next;
    for (const waiter of this.#waiting) if (waiter.next <= next) waiter.resolve();
  }

  confirm(): Promise<void> {
    return Promise.resolve();
  }

  lose(): void {
    for (const { reject } of this.#waiting.splice(0)) {
      reject(new CommitUnknownError("leadership_lost"));
    }
  }

  timeOut(): void {
    for (const { next, reject } of this.#waiting.splice(0)) {
      reject(new CommitUnknownError("quorum_timeout", this.commit({ next })));
    }
  }

  /** Fails only the oldest pending write. */
  loseFirst(): void {
    this.#waiting.shift()!.reject(new CommitUnknownError("leadership_lost"));
  }

  stall(isStalled: boolean): void {
    this.isStalled = isStalled;
    this.onStalled?.();
  }
}

async function settled(): Promise<void> {
  for (let turn = 0; turn < 100; turn++) await null;
}

async function open() {
  const store = await simulatedStore();
  const log = await store.openLog("streams", KEY);
  const registry = new StreamRegistry();
  const left = registry.register(DEFINITION, [null], () => false).shards[0]!;
  const committer = new TestCommitter(log);
  const shard = registry.take(left, log, committer);
  const { pipeline, budget } = newPipeline();
  pipeline.onRunnable = () => pipeline.pump();
  const outcomes: PublishOutcome[] = [];
  const publish = (text: string, sequence?: bigint) => {
    const batch = batchOf(text);
    const settle = (outcome: PublishOutcome) => void outcomes.push(outcome);
    const condition = sequence === undefined ? null : { producerId: 7n, sequence };
    pipeline.submit({ tenant: "acme", shard, batch, budget, acked: true, condition, settle }, 0);
    pipeline.pump();
    pipeline.ownPending();
  };
  return { committer, log, shard, outcomes, publish, pipeline };
}

Deno.test("nothing is acknowledged or read before it is committed", async () => {
  const { committer, shard, outcomes, publish } = await open();
  const subscriber = subscribed(shard);
  publish("a");
  publish("b");
  await settled();
  assertEquals([outcomes, drain(subscriber), shard.tail], [[], [], 0]);
  committer.keep(1);
  await settled();
  assertEquals(outcomes, [{ kind: "written", offset: 0, durable: true }]);
  assertEquals(drain(subscriber), ["0:a"]);
  committer.keep(2);
  await settled();
  assertEquals([outcomes.length, drain(subscriber)], [2, ["1:b"]]);
});

Deno.test("a duplicate batch is acknowledged only once the original is committed", async () => {
  const { committer, outcomes, publish } = await open();
  publish("a", 0n);
  publish("a", 0n);
  await settled();
  assertEquals(outcomes, []);
  committer.keep(1);
  await settled();
  const written = { kind: "written", offset: 0, durable: true } as const;
  assertEquals(outcomes, [written, written]);
});

Deno.test("a publish pending at leadership loss is undelivered, its outcome unknown", async () => {
  const { committer, shard, outcomes, publish } = await open();
  const subscriber = subscribed(shard);
  publish("a");
  await settled();
  committer.lose();
  await settled();
  assertEquals(outcomes, [{ kind: "unknown", code: "leadership_lost" }]);
  assertEquals([drain(subscriber), shard.tail], [[], 0]);
});

Deno.test("a write that failed with lost leadership does not also report a timeout", async () => {
  const { committer, outcomes, publish } = await open();
  publish("a");
  publish("b");
  await settled();
  committer.loseFirst();
  await settled();
  committer.timeOut();
  await settled();
  assertEquals(outcomes, Array(2).fill({ kind: "unknown", code: "leadership_lost" }));
});

Deno.test("a publish that timed out still reaches subscribers if it commits later", async () => {
  const { committer, shard, outcomes, publish, pipeline } = await open();
  const subscriber = subscribed(shard);
  publish("a");
  await settled();
  pipeline.expire(1e9);
  assertEquals(outcomes, [], "the committer watches the time");
  committer.timeOut();
  await settled();
  assertEquals(outcomes, [{ kind: "unknown", code: "quorum_timeout" }]);
  assertEquals(drain(subscriber), []);
  committer.keep(1);
  await settled();
  assertEquals([outcomes.length, drain(subscriber)], [1, ["0:a"]]);
});

Deno.test("queued and new publishes are refused while followers do not respond", async () => {
  const { committer, log, shard, outcomes, publish } = await open();
  // Publish one more than the in-flight limit, so that the last one waits in the queue.
  for (let at = 0; at < 33; at++) publish(`${at}`);
  await settled();
  assertEquals([log.tail, outcomes], [32, []]);
  const refused = { kind: "refused", code: "stalled" } as const;
  committer.stall(true);
  publish("later");
  assertEquals([log.tail, outcomes], [32, [refused, refused]]);
  committer.stall(false);
  committer.keep(32);
  await settled();
  publish("again");
  committer.keep(33);
  await settled();
  assertEquals([outcomes.length, shard.tail], [35, 33]);
});

Deno.test("a shard that gains replicas keeps serving, and acks after replication", async () => {
  const { committer, log, shard, outcomes, publish } = await open();
  shard.log!.setCommitter(log);
  publish("a");
  await settled();
  assertEquals(outcomes.length, 1, "the only copy");
  shard.log!.setCommitter(committer);
  publish("b");
  await settled();
  assertEquals(outcomes.length, 1);
  committer.keep(2);
  await settled();
  assertEquals(outcomes.length, 2);
});
