// Workers against a scripted broker (spec/client.md §11.2). Tests wait for conditions, so a stalled
// worker shows as a timeout.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import { FEATURE_ERROR_CODES } from "@felix/wire";
import { AuthError, ClosedError, StaleClaimError, UnsupportedError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import type { BrokerConnection } from "../../../tests/scripted/broker_stream.ts";
import { brokerWith, connectTo, until } from "../../testing/fixture.ts";
import { MemoryBroker } from "../../../tests/scripted/memory_broker.ts";
import { type Advertised, ScriptedBroker } from "../../../tests/scripted/scripted_broker.ts";
import { on } from "../../testing/scripts.ts";
import { sleep, test } from "../../../tests/scripted/virtual_time.ts";

const numbers = (count: number): string[] => Array.from({ length: count }, (_, n) => `${n}`);

/** Starts a broker whose stream `orders` holds these texts; `group` is the state of group `g`. */
async function start(texts: readonly string[], options: Partial<Advertised> = {}) {
  const broker = await brokerWith(texts, options);
  return Object.assign(broker, { group: broker.memory.groups.group("orders", "g") });
}

test("a worker drains the backlog, then waits for more records", async () => {
  await using broker = await start(numbers(200));
  await using client = await connectTo(broker);
  const seen: string[] = [];
  let running = 0;
  let maxActive = 0;
  const worker = client.group("orders", "g").consume(async (claim) => {
    maxActive = Math.max(maxActive, ++running);
    await Promise.resolve();
    seen.push(claim.text());
    running--;
  }, { concurrency: 3 });
  await until(() => broker.group.committed === 200);
  assertEquals(seen, numbers(200));
  assert(maxActive <= 3);
  await client.stream("orders").publish("late");
  await until(() => seen.includes("late"));
  await worker.stop();
  await worker.done;
  const stats = worker.stats();
  assertEquals([stats.handled, stats.failed, stats.running, stats.held], [201n, 0n, 0, 0]);
});

test("all shards are consumed, even with more shards than handlers", async () => {
  const memory = new MemoryBroker({ orders: 5 });
  for (let shard = 0; shard < 5; shard++) memory.fill("orders", numbers(20), shard);
  await using broker = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo(broker);
  await using _worker = client.group("orders", "g").consume(() => undefined, {
    concurrency: 1,
    prefetch: 0,
  });
  const done = (shard: number): boolean =>
    memory.groups.group("orders", "g", shard).committed === 20;
  await until(() => [0, 1, 2, 3, 4].every(done));
});

test("a failing record is retried after a delay, then dead-lettered", async () => {
  await using broker = await start(["bad", "good", "odd"]);
  await using client = await connectTo(broker);
  const attempts: number[] = [];
  const reported: unknown[] = [];
  const failure = new Error("cannot");
  await using worker = client.group("orders", "g").consume((claim) => {
    if (claim.text() === "good") return;
    if (claim.text() === "odd") {
      return claim.attempts === 1 ? { nack: { delayMs: 1 } } : "deadLetter";
    }
    attempts.push(claim.attempts);
    throw failure;
  }, {
    retry: { baseMs: 5, maxMs: 10, maxAttempts: 3 },
    onError: (error) => void reported.push(error),
  });
  await until(() => broker.group.committed === 3);
  assertEquals([attempts, reported], [[1, 2, 3], [failure, failure, failure]]);
  assertEquals([...broker.group.dead].sort(), [0, 2]);
  await until(() => worker.stats().deadLettered === 2n);
  const { failed, nacked, handled } = worker.stats();
  assertEquals([failed, nacked, handled], [3n, 3n, 3n]);
});

test("claims are kept alive while their handlers run", async () => {
  await using broker = await start(["slow"]);
  await using client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  let runs = 0;
  await using _worker = client.group("orders", "g").consume(async () => {
    runs++;
    await released;
  }, { visibilityMs: 600 });
  await until(() => broker.of("group_extend").length >= 4);
  release();
  await until(() => broker.group.committed === 1);
  assertEquals(runs, 1);
});

test("claims are extended in time if the broker's default duration is short", async () => {
  await using broker = await start(["slow", "next"]);
  broker.memory.groups.visibilityMs = 2000;
  await using client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const options = { concurrency: 1, prefetch: 1 };
  await using _worker = client.group("orders", "g").consume(() => released, options);
  // Wait until the claims of both the running record and the prefetched one were extended.
  const isHeld = (offset: number): boolean =>
    (broker.group.states.get(offset)?.untilMs ?? 0) > performance.now() + 10_000;
  await until(() => isHeld(0) && isHeld(1));
  assertEquals([...broker.group.attempts.values()], [1, 1]);
  release();
  await until(() => broker.group.committed === 2);
});

test("claims are extended in time if granted for less time than requested", async () => {
  await using broker = await start(["slow"]);
  broker.memory.groups.maxVisibilityMs = 1500;
  await using client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  await using _worker = client.group("orders", "g").consume(() => released, {
    visibilityMs: 3_600_000,
  });
  await until(() => broker.of("group_extend").length >= 5);
  assertEquals(broker.group.attempts.get(0), 1);
  release();
  await until(() => broker.group.committed === 1);
});

test("claims are still extended after the wall clock is set back", async () => {
  await using broker = await start(["slow"]);
  await using client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const { now } = Date;
  try {
    await using worker = client.group("orders", "g").consume(() => released, {
      visibilityMs: 1500,
    });
    await until(() => worker.stats().running === 1);
    Date.now = () => now() - 3_600_000;
    await until(() => broker.of("group_extend").length >= 4);
    assertEquals(broker.group.attempts.get(0), 1);
    release();
    await until(() => broker.group.committed === 1);
  } finally {
    Date.now = now;
  }
});

test("losing a claim aborts the handler's signal, and that attempt is not acked", async () => {
  await using broker = await start(["a"]);
  await using client = await connectTo(broker);
  const reasons: unknown[] = [];
  await using worker = client.group("orders", "g").consume(async (claim, { signal }) => {
    if (claim.attempts > 1) return;
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    reasons.push(signal.reason);
  }, { visibilityMs: 600, concurrency: 2 });
  await until(() => worker.stats().running === 1);
  // Another consumer claims the record and abandons it.
  broker.group.attempts.set(0, 2);
  await until(() => broker.group.committed === 1);
  assertInstanceOf(reasons[0], StaleClaimError);
  assertEquals([worker.stats().staleClaims, broker.of("group_ack").length], [1n, 1]);
});

for (const who of ["the worker", "the handler"]) {
  test(`no signal fires if an ack by ${who} overtakes an extension`, async () => {
    const extending = Promise.withResolvers<void>();
    const memory = new MemoryBroker({ orders: 1 });
    memory.fill("orders", ["a"]);
    const script = on("group_extend", async (stream) => {
      extending.resolve();
      await sleep(100);
      stream.refuse("stale_claim", "fatal");
      // Delay the response to the ack, which follows on the same stream.
      await sleep(100);
    });
    await using broker = await ScriptedBroker.start(script, { memory });
    await using client = await connectTo(broker);
    const signals: AbortSignal[] = [];
    await using worker = client.group("orders", "g").consume(async (claim, { signal }) => {
      signals.push(signal);
      await extending.promise;
      if (who === "the handler") await claim.ack();
    });
    await until(() => memory.groups.group("orders", "g").committed === 1);
    await worker.stop();
    assertEquals([signals.map(({ aborted }) => aborted), worker.stats().staleClaims], [
      [false],
      0n,
    ]);
  });
}

test("stop waits for handlers and releases unstarted records", async () => {
  await using broker = await start(numbers(10));
  await using client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const abort = new AbortController();
  const worker = client.group("orders", "g").consume(() => released, {
    concurrency: 2,
    prefetch: 3,
    signal: abort.signal,
  });
  await until(() => worker.stats().held === 5 && worker.stats().running === 2);
  abort.abort();
  await until(() => broker.of("group_nack").length === 3);
  release();
  await worker.done;
  assertEquals([broker.group.committed, worker.stats().nacked], [2, 3n]);
  const polled = await client.group("orders", "g").poll();
  assertEquals(polled.map((claim) => claim.text()), numbers(10).slice(2));
});

test("a handler that does not end is abandoned after drainMs", async () => {
  await using broker = await start(["a"]);
  await using client = await connectTo(broker);
  let stopped: unknown;
  const worker = client.group("orders", "g").consume((_claim, { signal }) => {
    signal.addEventListener("abort", () => stopped = signal.reason);
    return new Promise<void>(() => undefined);
  }, { drainMs: 20, concurrency: 1 });
  await until(() => worker.stats().running === 1);
  await worker.stop();
  assertInstanceOf(stopped, ClosedError);
  assertEquals(broker.of("group_nack").length, 1);
});

for (const ending of ["stop", "close"]) {
  test(`${ending} waits for an abandoned poll, and releases its records`, async () => {
    const slow = on("group_poll", async (stream, { request_id }) => {
      await sleep(300);
      const records = [{ offset: 0n, payload: new Uint8Array(1), attempts: 1, skipped_before: 0n }];
      stream.send({ type: "group_records", records, request_id });
    });
    await using broker = await ScriptedBroker.start(slow);
    await using client = await connectTo(broker);
    const group = client.group("orders", "g");
    const abort = new AbortController();
    const worker = ending === "stop" ? group.consume(() => {}) : undefined;
    if (!worker) group.poll({ signal: abort.signal, waitMs: 5000 }).catch(() => {});
    await until(() => slow.seen === 1);
    abort.abort();
    await (worker?.stop() ?? client.close());
    assertEquals(broker.of("group_nack").length, 1);
  });
}

test("stop waits only briefly for a broker that does not end its poll", async () => {
  const answer = Promise.withResolvers<void>();
  const silent = on("group_poll", () => answer.promise);
  await using broker = await ScriptedBroker.start(silent);
  await using client = await connectTo(broker);
  const worker = client.group("orders", "g").consume(() => {});
  await until(() => silent.seen === 1);
  const startedMs = performance.now();
  await worker.stop();
  assert(performance.now() - startedMs < 1100);
  answer.resolve();
});

test("closing the client stops its workers and settles their work", async () => {
  await using broker = await start(["a"]);
  const client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const worker = client.group("orders", "g").consume(() => released);
  await until(() => worker.stats().running === 1);
  const closing = client.close();
  release();
  await closing;
  await worker.done;
  assertEquals(broker.group.committed, 1);
});

test("closing releases records whose handlers do not finish in time", async () => {
  await using broker = await start(["a"]);
  const client = await connectTo(broker);
  const worker = client.group("orders", "g").consume(() => new Promise<void>(() => undefined));
  await until(() => worker.stats().running === 1);
  await client.close({ drainMs: 3000 });
  await worker.done;
  assertEquals(broker.of("group_nack").length, 1);
});

test("a permanent failure rejects a worker's `done` promise", async () => {
  await using broker = await start([]);
  await using client = await connectTo(broker);
  Object.assign(broker.script, on("group_poll", (stream) => stream.refuse("forbidden", "fatal")));
  const worker = client.group("orders", "g").consume(() => undefined);
  await assertRejects(() => worker.done, AuthError);
  await worker.stop();
  await using old = await start([], { features: FEATURE_ERROR_CODES });
  await using other = await connectTo(old);
  const refused = other.group("orders", "g", { shards: 0 }).consume(() => undefined);
  await assertRejects(() => refused.done, UnsupportedError);
});

test("a worker whose group is deleted fails instead of reprocessing the stream", async () => {
  await using broker = await start(numbers(20));
  await using client = await connectTo(broker);
  const orders = client.group("orders", "g");
  broker.group.committed = 5;
  let runs = 0;
  const worker = orders.consume(() => void runs++);
  await until(() => broker.group.committed === 20 && broker.of("group_describe").length === 1);
  await client.stream("orders").publish("more");
  await until(() => broker.group.committed === 21);
  // Seeking back must not look like a deleted group to the worker: it just reprocesses records.
  await orders.seek(18n);
  await until(() => broker.group.committed === 21 && runs === 19);
  const ended = assertRejects(() => worker.done, FelixError, "was deleted");
  assertEquals(await orders.delete(), true);
  assertEquals([(await ended).code, runs], ["group_removed", 19]);
});

test("a record redelivered while it is still held is not run twice", async () => {
  await using broker = await start(["a"]);
  await using client = await connectTo(broker);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  let runs = 0;
  const named = client.group("orders", "g", { consumer: "me" });
  await using worker = named.consume(async () => {
    runs++;
    await released;
  });
  await until(() => worker.stats().running === 1);
  broker.drop();
  // The new connection reclaims the records that the old connection held.
  await until(() => broker.group.attempts.get(0) === 2);
  release();
  await until(() => broker.group.committed === 1);
  assertEquals(runs, 1);
});

test("a worker replaces an unresponsive connection, and resends its acks", async () => {
  await using broker = await start(numbers(40));
  await using client = await connectTo(broker);
  let silent: BrokerConnection | null = null;
  broker.script.message = (stream, message) => {
    // From the 10th ack on, the broker ignores that connection's requests, while QUIC keeps it
    // alive.
    if (message.type === "group_ack" && message.offset === 10n) silent ??= stream.connection;
    return stream.connection === silent;
  };
  const seen: string[] = [];
  await using worker = client.group("orders", "g").consume((claim) => {
    seen.push(claim.text());
  }, { concurrency: 2 });
  await until(() => broker.group.committed === 40);
  assertEquals(new Set(seen).size, 40);
  assert(worker.stats().reconnects > 0n);
});
