// The scenarios of spec/semantics.md §12 that an in-memory core can show, by their numbers. Those
// that need a durable stream or a client are tested with those components.

import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  batchOf,
  blankBatch,
  blockShard,
  drain,
  newPipeline,
  newShard,
  streamIn,
  subscribed,
  TestPublish,
} from "./testing/core_fixture.ts";
import { CacheRegistry } from "./cache/cache_registry.ts";
import { CacheMemory, CacheStore } from "./cache/cache_store.ts";
import { CoreError } from "./core_error.ts";
import { noDeliveries, StreamRegistry } from "./stream/stream_registry.ts";
import { DEFINITION } from "./testing/durable_fixture.ts";

Deno.test("ST1: three subscribers get a batch of 5 in order; its frame is encoded once", () => {
  const encodeStats = { encodes: 0, shares: 0 };
  const shard = streamIn(new StreamRegistry({ encodeStats })).shards[0]!;
  const { pipeline, budget } = newPipeline();
  const subscribers = [1, 2, 3].map(() => subscribed(shard));
  pipeline.submit(new TestPublish(shard, batchOf("a", "b", "c", "d", "e"), budget), 0);
  pipeline.pump();
  const frames = subscribers.map((subscriber) => {
    const [delivery] = subscriber.take(64, 65_536);
    assertEquals([delivery!.from, delivery!.count], [0, 5]);
    return delivery!.envelope.frame("plain", ({ storage }) => storage.subarray(8));
  });
  assertEquals(new Set(frames).size, 1);
  assertEquals(encodeStats, { encodes: 1, shares: 2 });
});

Deno.test("ST2: 100 pipelined publishes of one stream get offsets 0 to 99 in order", () => {
  const { pipeline, budget } = newPipeline();
  const shard = newShard();
  const answers: number[] = [];
  for (let at = 1; at <= 100; at++) {
    const job = new TestPublish(shard, batchOf(`${at}`), budget);
    job.onSettle = (outcome) => {
      if (outcome.kind === "written") answers.push(outcome.offset);
    };
    pipeline.submit(job, 0);
    if (at % 30 === 0) pipeline.pump();
  }
  pipeline.pump();
  assertEquals(answers, Array.from({ length: 100 }, (_, at) => at));
});

Deno.test("ST3: a slow drop_new subscriber loses records but delays no one else", () => {
  const counters = noDeliveries();
  const shard = streamIn(new StreamRegistry({ deliveryCounters: counters })).shards[0]!;
  const { pipeline, budget } = newPipeline();
  const slow = subscribed(shard, "latest", { capacityEnvelopes: 2 });
  const quick = subscribed(shard);
  for (let at = 0; at < 5; at++) {
    const job = new TestPublish(shard, batchOf(`${at}`), budget);
    pipeline.submit(job, 0);
    pipeline.pump();
    assertEquals(job.result, `written ${at}`);
  }
  assertEquals(drain(slow), ["0:0", "1:1"]);
  assertEquals(drain(quick), ["0:0", "1:1", "2:2", "3:3", "4:4"]);
  assertEquals([slow.dropped, slow.firstDroppedAt, counters.dropped], [3, 2, 3]);
  assertEquals([counters.enqueued, counters.dequeued, counters.queueLength], [7, 7, 0]);
});

Deno.test("ST4: dropping a batch of 10 records adds 10 to the drop count", () => {
  const counters = noDeliveries();
  const shard = streamIn(new StreamRegistry({ deliveryCounters: counters })).shards[0]!;
  const slow = subscribed(shard, "latest", { capacityEnvelopes: 1 });
  shard.append([batchOf("a")]);
  shard.append([batchOf(..."0123456789")]);
  assertEquals([slow.dropped, counters.dropped, counters.dropOldEmulated], [10, 10, 0]);
});

Deno.test("ST5: a full `block` subscriber delays publishes to its own shard only", () => {
  const registry = new StreamRegistry();
  const [held, free] = streamIn(registry, "events", { shards: 2 }).shards;
  const { pipeline, budget } = newPipeline();
  const blocker = subscribed(held!, "latest", { policy: "block", capacityEnvelopes: 2 });
  const jobs = [held, held, held, free].map((shard) =>
    new TestPublish(shard!, batchOf("x"), budget)
  );
  for (const job of jobs) {
    pipeline.submit(job, 0);
    pipeline.pump();
  }
  const outcome = (): string[] => jobs.map(({ result }) => result);
  assertEquals(outcome(), ["written 0", "written 1", "pending", "written 0"]);
  blocker.take(1, 1);
  pipeline.pump();
  assertEquals(outcome(), ["written 0", "written 1", "written 2", "written 0"]);
  assertEquals([drain(blocker), blocker.dropped], [["1:x", "2:x"], 0]);
});

Deno.test("ST6: drop_old drops the new batch like drop_new, and counts it separately", () => {
  const counters = noDeliveries();
  const shard = streamIn(new StreamRegistry({ deliveryCounters: counters })).shards[0]!;
  const slow = subscribed(shard, "latest", { policy: "drop_old", capacityEnvelopes: 1 });
  shard.append([batchOf("old")]);
  shard.append([batchOf("new", "newer")]);
  assertEquals(drain(slow), ["0:old"]);
  assertEquals([counters.dropped, counters.dropOldEmulated], [2, 2]);
});

Deno.test("ST13: a subscription at the tail gets only new records; past it, it is refused", () => {
  const shard = newShard();
  for (let at = 0; at < 10; at++) shard.append([batchOf(`${at}`)]);
  const subscriber = subscribed(shard, { offset: 10 });
  shard.append([batchOf("live")]);
  assertEquals(drain(subscriber), ["10:live"]);
  const result = shard.subscribe({ offset: 12 }, { policy: "drop_new", capacityEnvelopes: 1 });
  assertEquals(result, { kind: "in_future", requested: 12, available: 11 });
});

Deno.test("ST14: an in-memory shard retains its newest 1024 records; older are too_old", () => {
  const shard = newShard();
  for (let at = 0; at < 2000; at += 50) {
    shard.append([batchOf(...Array.from({ length: 50 }, (_, record) => `${at + record}`))]);
  }
  const seen = drain(subscribed(shard, "earliest"));
  assertEquals(seen, Array.from({ length: 1024 }, (_, at) => `${976 + at}:${976 + at}`));
  const result = shard.subscribe({ offset: 975 }, { policy: "drop_new", capacityEnvelopes: 1 });
  assertEquals(result, { kind: "too_old", requested: 975, available: 976 });
});

Deno.test("ST19: a single event reaches its subscriber without a batching delay", () => {
  const { pipeline, budget } = newPipeline();
  const shard = newShard();
  const subscriber = subscribed(shard);
  const order: string[] = [];
  subscriber.onReady = () => order.push("ready");
  const job = new TestPublish(shard, batchOf("x"), budget);
  job.onSettle = () => order.push("settled");
  pipeline.submit(job, 0);
  pipeline.pump();
  assertEquals(order, ["ready", "settled"]);
});

Deno.test("ST20: events are delivered in batches of at most 64 events and 64 KiB", () => {
  const shard = newShard();
  const [events, bytes] = [subscribed(shard), subscribed(shard)];
  for (let at = 0; at < 200; at++) shard.append([blankBatch(2000)]);
  const sizes = (subscriber: typeof events, maxBytes: number): number[] => {
    const taken: number[] = [];
    while (subscriber.queuedEnvelopes > 0) taken.push(subscriber.take(64, maxBytes).length);
    return taken;
  };
  assertEquals(sizes(events, 1e9), [64, 64, 64, 8]);
  assertEquals(sizes(bytes, 65_536), [32, 32, 32, 32, 32, 32, 8]);
});

Deno.test("ST21: fire-and-forget publishes beyond the queue's limits are dropped, counted", () => {
  for (const settings of [{ queueDepth: 4, executors: 2 }, { connectionInflightBytes: 40 }]) {
    const { pipeline, counters, budget } = newPipeline(settings);
    const shard = newShard();
    const blocker = blockShard(shard);
    const jobs = Array.from(
      { length: 20 },
      (_, at) => new TestPublish(shard, batchOf(`${at}`.padStart(4)), budget, false),
    );
    for (const job of jobs) pipeline.submit(job, 0);
    pipeline.pump();
    const admitted = jobs.filter(({ result }) => result === "pending");
    const shed = jobs.filter(({ result }) => result === "shed");
    assert(admitted.length > 0 && shed.length > 0);
    assertEquals(admitted.length + shed.length, 20);
    assertEquals(counters.ingressDropped, shed.length);
    const witness = subscribed(shard);
    drain(blocker);
    pipeline.pump();
    assertEquals(drain(witness), admitted.map((_, at) => `${at + 1}:${`${at}`.padStart(4)}`));
  }
});

Deno.test("ST22: with no queue wait, a publish at a full queue gets overloaded at once", () => {
  const { pipeline, budget } = newPipeline({ queueDepth: 1, executors: 2, queueWaitMs: 0 });
  const shard = newShard();
  blockShard(shard);
  const jobs = [1, 2].map(() => new TestPublish(shard, batchOf("x"), budget));
  assertEquals(jobs.map((job) => pipeline.submit(job, 0)), ["queued", "settled"]);
  assertEquals(jobs[1]!.outcomes, [{
    kind: "refused",
    code: "overloaded",
    reason: "publish_queue_full",
    retryAfterMs: 10,
  }]);
  assertEquals(shard.tail, 1);
});

Deno.test("ST23: a publish waits up to 2 s for queue capacity, then fails as overloaded", () => {
  const { pipeline, budget } = newPipeline({ queueDepth: 1, executors: 2 });
  const shard = newShard();
  const blocker = blockShard(shard);
  const jobs = [1, 2, 3].map(() => new TestPublish(shard, batchOf("x"), budget));
  assertEquals(pipeline.submit(jobs[0]!, 0), "queued");
  assertEquals(pipeline.submit(jobs[1]!, 0), "waiting");
  assertEquals(pipeline.submit(jobs[2]!, 500), "waiting");
  pipeline.pump();
  pipeline.ownPending();
  pipeline.expire(1000);
  drain(blocker);
  pipeline.pump();
  assertEquals(jobs.map(({ result }) => result), ["written 1", "pending", "pending"]);
  assertEquals(jobs.map(({ admissions }) => admissions), [0, 1, 0]);
  pipeline.expire(2499);
  assertEquals(jobs[2]!.result, "pending");
  pipeline.expire(2500);
  assertEquals(jobs.map(({ result }) => result), ["written 1", "pending", "overloaded"]);
  drain(blocker);
  pipeline.pump();
  assertEquals(jobs[1]!.result, "written 2");
});

Deno.test("ST24: a tenant that floods the publish queue delays another by one turn at most", () => {
  const { pipeline, budget } = newPipeline({ queueDepth: 8, executors: 4 });
  const registry = new StreamRegistry();
  const flood = streamIn(registry, "events", { tenant: "a", shards: 4 });
  const quiet = streamIn(registry, "events", { tenant: "b" }).shards[0]!;
  const blockers = flood.shards.map(blockShard);
  let admitted = 0;
  for (let at = 0; at < 100; at++) {
    const job = new TestPublish(flood.shards[at % 4]!, blankBatch(60_000), budget, false);
    admitted += pipeline.submit(job, 0) === "queued" ? 1 : 0;
  }
  assertEquals(admitted, 24);
  for (const blocker of blockers) blocker.shard.unsubscribe(blocker);
  const before = flood.shards.map(({ tail }) => tail);
  const job = new TestPublish(quiet, batchOf("x"), budget, false);
  let servedBefore = -1;
  job.onSettle = () => {
    const tails = flood.shards.map(({ tail }) => tail);
    servedBefore = tails.reduce((sum, tail, at) => sum + tail - before[at]!, 0);
  };
  assertEquals(pipeline.submit(job, 0), "queued");
  pipeline.pump();
  assertEquals(job.result, "written 0");
  // At most one append of the flooding tenant may come first.
  assert(servedBefore <= 6, `${servedBefore} publishes were served first`);
});

Deno.test("ST25: tenants with 1 MB and 1 KB publishes are served nearly equal bytes", () => {
  const { pipeline, budget } = newPipeline({
    queueDepth: 4096,
    inflightBytes: 1e9,
    connectionInflightBytes: 1e9,
  });
  const registry = new StreamRegistry();
  const shards = ["a", "b"].map((tenant) => streamIn(registry, "events", { tenant }).shards[0]!);
  const blockers = shards.map(blockShard);
  const [total, largest] = [8_000_000, 1_000_000];
  let [lead, lowest, highest] = [0, 0, 0];
  const left = [total, total];
  shards.forEach((shard, at) => {
    const bytes = at === 0 ? largest : 1000;
    for (let sent = 0; sent < total; sent += bytes) {
      const job = new TestPublish(shard, blankBatch(bytes), budget);
      job.onSettle = () => {
        // Measure fairness only while both tenants still have a backlog.
        if (left[0]! > 0 && left[1]! > 0) {
          lead += at === 0 ? bytes : -bytes;
          lowest = Math.min(lowest, lead);
          highest = Math.max(highest, lead);
        }
        left[at]! -= bytes;
      };
      assertEquals(pipeline.submit(job, 0), "queued");
    }
  });
  for (const blocker of blockers) blocker.shard.unsubscribe(blocker);
  pipeline.pump();
  assertEquals(left, [0, 0]);
  assert(highest - lowest <= 65_536 + 2 * largest, `apart by ${highest - lowest}`);
});

Deno.test("ST26: 8 publishes queued for a shard share one append but get own offsets", () => {
  const { pipeline, counters, budget } = newPipeline();
  const shard = newShard();
  const subscriber = subscribed(shard);
  const jobs = Array.from({ length: 8 }, (_, at) => {
    const texts = at === 2 ? ["c1", "c2", "c3"] : [`${at}`];
    return new TestPublish(shard, batchOf(...texts), budget);
  });
  for (const job of jobs) pipeline.submit(job, 0);
  pipeline.pump();
  const offsets = jobs.map(({ result }) => Number(result.replace("written ", "")));
  assertEquals(offsets, [0, 1, 2, 5, 6, 7, 8, 9]);
  assertEquals([subscriber.queuedEnvelopes, subscriber.queuedRecords], [1, 10]);
  assertEquals(counters.claimJobs[8], 1);
});

Deno.test("ST31: publishes queued by a disconnected client are still delivered", () => {
  const { pipeline, budget } = newPipeline();
  const shard = newShard();
  const blocker = blockShard(shard);
  const job = new TestPublish(shard, batchOf("x"), budget);
  pipeline.submit(job, 0);
  pipeline.pump();
  pipeline.closeBudget(budget);
  drain(blocker);
  pipeline.pump();
  assertEquals([drain(blocker), job.result, budget.used], [["1:x"], "written 1", 0]);
});

Deno.test("ST33: a durable stream is refused without durable storage", () => {
  const registry = new StreamRegistry();
  const error = assertThrows(() => registry.register(DEFINITION), CoreError);
  assertEquals(error.code, "durable_not_available");
  assertEquals(registry.list(), []);
});

Deno.test("ST34: durability never changes; a removed stream can be created again", () => {
  const registry = new StreamRegistry();
  const stream = registry.register({ ...DEFINITION, durable: false });
  stream.shards[0]!.append([batchOf("x")]);
  const error = assertThrows(() => registry.register(DEFINITION), CoreError);
  assertEquals(error.code, "definition_changed");
  registry.remove("acme", "main", "orders");
  const again = registry.register({ ...DEFINITION, durable: false });
  assert(again !== stream && again.active && again.shards[0]!.tail === 0);
});

const T0 = 1_700_000_000_000;
const SECOND = 1000;

function cache(): CacheStore {
  return new CacheStore(new CacheMemory(1024 * 1024));
}

Deno.test("CA1, CA2: a get returns the stored value, or null for a missing key", () => {
  const store = cache();
  store.put("k", Uint8Array.of(1, 2), null, T0);
  assertEquals([store.get("k", T0), store.get("other", T0)], [Uint8Array.of(1, 2), null]);
});

Deno.test("CA3: a ttl of 60 s ends at 60 s, not at 59.999 s", () => {
  const store = cache();
  store.put("k", Uint8Array.of(1), 60 * SECOND, T0);
  assertEquals(store.get("k", T0 + 59_999), Uint8Array.of(1));
  assertEquals(store.get("k", T0 + 60_000), null);
});

Deno.test("CA6: a put without ttl removes the expiry", () => {
  const store = cache();
  store.put("k", Uint8Array.of(1), 10 * SECOND, T0);
  store.put("k", Uint8Array.of(2), null, T0 + 5 * SECOND);
  assertEquals(store.get("k", T0 + 3600 * SECOND), Uint8Array.of(2));
});

Deno.test("CA7: a put with a TTL restarts the expiry; a sweep in between removes nothing", () => {
  const store = cache();
  store.put("k", Uint8Array.of(1), 10 * SECOND, T0);
  store.put("k", Uint8Array.of(2), 10 * SECOND, T0 + 9 * SECOND);
  assertEquals(store.sweep(T0 + 10 * SECOND, 100), 0);
  assertEquals(store.get("k", T0 + 18_900), Uint8Array.of(2));
  assertEquals(store.get("k", T0 + 19_000), null);
});

Deno.test("CA8: a delete returns the old value, or null if the key is missing or expired", () => {
  const store = cache();
  store.put("k", Uint8Array.of(1), null, T0);
  store.put("old", Uint8Array.of(2), 10, T0);
  assertEquals(store.delete("k", T0), Uint8Array.of(1));
  assertEquals(store.get("k", T0), null);
  assertEquals([store.delete("k", T0), store.delete("old", T0 + 10)], [null, null]);
  assertEquals([store.size, store.bytes], [0, 0]);
});

Deno.test("CA15: a stream and a cache of one name are independent", () => {
  const streams = new StreamRegistry();
  const caches = new CacheRegistry({ budgetBytes: 1024 * 1024 });
  const shard = streamIn(streams, "same").shards[0]!;
  const definition = { tenant: "acme", namespace: "main", cache: "same", shards: 3 };
  const [store] = caches.register(definition).shards;
  shard.append([batchOf("k")]);
  assertEquals(store!.get("k", T0), null);
  store!.put("k", Uint8Array.of(1), null, T0);
  assertEquals(shard.tail, 1);
  streams.remove("acme", "main", "same");
  assertEquals(store!.get("k", T0), Uint8Array.of(1));
});
