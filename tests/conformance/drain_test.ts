// Shutdown (spec/wire.md §1.6, spec/operations.md §13): readiness fails first, accepted requests
// are answered and delivered, then every connection is closed with code 0 and the process exits
// cleanly.

import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { IN_MEMORY, testWithPermissions } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { json, publish, readAck, readEvents, textOf } from "./frames.ts";
import { FULL_OFFER, NO_OFFER, RawConnection, type RawStream } from "./raw_client.ts";

const SCOPE = { tenant_id: "t1", namespace: "default" };
const CLOSED = { by: "peer", applicationCode: 0, reason: "broker shutting down" } as const;

Deno.test("an idle broker stops at once and closes connections with code 0", async () => {
  await using broker = await DevBroker.start();
  assertEquals((await broker.page("/ready")).status, 200);
  await using connection = await RawConnection.connect(broker);
  const { events } = await connection.subscribe();
  const reading = events.next().then(() => "ended", () => "closed with the connection");
  const exitCode = broker.stop(30_000);
  assertEquals(await connection.closed(30_000), CLOSED);
  assertEquals(await reading, "closed with the connection");
  assertEquals(await exitCode, 0);
  assertEquals(broker.stderr, "");
});

interface Load {
  sent: number;
  readonly acked: number[];
  readonly refused: number[];
}

/** Publishes with up to 64 requests in flight until the stream ends; never rejects. */
function publishUntilTheEnd(stream: RawStream): { load: Load; done: Promise<unknown> } {
  const load: Load = { sent: 0, acked: [], refused: [] };
  const answered = (): number => load.acked.length + load.refused.length;
  let ended = false;
  const sending = (async () => {
    while (!ended) {
      if (load.sent - answered() >= 64) {
        // Refusals last for seconds, and each one checks the same thing.
        await sleep(load.refused.length > 1000 ? 20 : 1);
        continue;
      }
      const requestId = load.sent + 1;
      await stream.send(publish({ payloads: [`e${requestId}`], requestId }));
      load.sent = requestId;
    }
  })();
  const reading = (async () => {
    for (;;) {
      const frame = await stream.next("an ack", 60_000);
      if (frame === null) return;
      const ack = readAck(frame);
      (ack.ok ? load.acked : load.refused).push(ack.requestId);
    }
  })().finally(() => ended = true);
  return { load, done: Promise.allSettled([sending, reading]) };
}

async function readUntilTheEnd(
  connection: RawConnection,
): Promise<{ seen: string[]; done: Promise<unknown> }> {
  const { events } = await connection.subscribe();
  const seen: string[] = [];
  const reading = (async () => {
    for (;;) {
      const frame = await events.next("events", 60_000);
      if (frame === null) throw new RangeError("the event stream was ended by itself");
      seen.push(...readEvents(frame).payloads.map(textOf));
    }
  })();
  return { seen, done: reading.catch((error: unknown) => error) };
}

/** Checks that a stream opened during the drain gets a shutdown error code. */
async function assertShuttingDown(connection: RawConnection): Promise<void> {
  const stream = await connection.open();
  await stream.send(json(connection.auth(FULL_OFFER)));
  const { type, code, retry, message } = await stream.message();
  assertEquals({ type, code, retry, message }, {
    type: "error",
    code: "draining",
    retry: "retry",
    message: "broker is shutting down; connect to another broker",
  });
  assertEquals(await stream.rest(), []);
  const silent = await connection.open();
  await silent.send(json(connection.auth(NO_OFFER)));
  const answer = silent.next("nothing", 60_000).then(() => "answered", () => "closed");
  await connection.closed(60_000);
  assertEquals(await answer, "closed");
}

Deno.test("SIGTERM under load delivers accepted records and refuses later ones", async () => {
  const budgetMs = 6000;
  await using broker = await DevBroker.start({
    env: { FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: String(budgetMs) },
  });
  await using publishing = await RawConnection.connect(broker);
  await using reading = await RawConnection.connect(broker);
  const subscriber = await readUntilTheEnd(reading);
  const { load, done } = publishUntilTheEnd(await publishing.stream());
  await poll(() => load.acked.length > 500, { what: "load" });
  const sentBefore = load.sent;
  const started = performance.now();
  broker.signal("SIGTERM");
  await poll(async () => (await broker.page("/ready")).status === 503, { what: "not ready" });
  await assertShuttingDown(reading);
  assertEquals(await publishing.closed(60_000), CLOSED);
  await Promise.all([done, subscriber.done]);
  assertEquals((await broker.ended()).code, 0);
  // Allow the drain budget plus the time that a busy machine needs to end a process.
  assert(performance.now() - started < budgetMs + 20_000, "the drain overran its budget");
  const answered = [...load.acked, ...load.refused];
  assertEquals(answered, answered.map((_, index) => index + 1), "refusals follow all acks");
  assert(answered.length >= sentBefore, `${answered.length} of ${sentBefore} answered`);
  const seen = new Set(subscriber.seen);
  assertEquals(load.acked.filter((id) => !seen.has(`e${id}`)), []);
  assertEquals(load.refused.filter((id) => seen.has(`e${id}`)), []);
  assertEquals(broker.stderr, "");
});

Deno.test("a planned restart fails no publish or cache call", async () => {
  await using broker = await DevBroker.start({ durable: true, port: await freeUdpPort() });
  await using felix = await connectTo(broker);
  let isOver = false;
  let busyLoops = 0;
  const untilTheEnd = async (call: (at: number) => Promise<unknown>): Promise<number> => {
    let done = 0;
    while (!isOver) {
      await call(done++);
      if (done === 10) busyLoops++;
    }
    return done;
  };
  const calls = Promise.all([
    untilTheEnd((at) => felix.stream("events").publish(`${at}`)),
    untilTheEnd((at) => felix.cache("sessions").put("key", `${at}`)),
  ]);
  await poll(() => busyLoops === 2, { what: "load" });
  await broker.restart();
  await felix.stream("events").publish("it serves again");
  isOver = true;
  for (const done of await calls) assert(done > 10, `${done} calls`);
});

Deno.test({
  name: "a dev broker restarted on the same state keeps its CA and accepts old tokens",
  // Skip with the in-memory broker: this test needs a real process or socket.
  ignore: IN_MEMORY,
  fn: async () => {
    await using broker = await DevBroker.start({ launcher: true });
    const { ca, token } = broker;
    await broker.restart();
    assertEquals(broker.ca, ca);
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream(FULL_OFFER, token);
    await stream.finish();
  },
});

Deno.test("a second SIGTERM cuts a one-hour drain short [SD5]", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_SHUTDOWN_PREDRAIN_MS: "3600000" } });
  broker.signal("SIGTERM");
  await poll(async () => (await broker.page("/ready")).status === 503, { what: "not ready" });
  // Wait, because the broker treats two signals within one second as a single stop request.
  await sleep(1100);
  assert(broker.alive);
  assertEquals(await broker.stop(60_000), 0);
});

/** Registers a test that judges how long a shutdown takes, or what it does at a given moment. */
function onVirtualClock(name: string, fn: (broker: DevBroker) => Promise<void>): void {
  Deno.test({
    name,
    // A busy machine would shift the moments of a real process.
    ignore: !IN_MEMORY,
    async fn() {
      await using broker = await DevBroker.start({ durable: true });
      await fn(broker);
    },
  });
}

async function shutdownMs(broker: DevBroker): Promise<number> {
  const startMs = performance.now();
  assertEquals(await broker.stop(60_000), 0);
  return performance.now() - startMs;
}

for (const atMs of [300, 700, 1100]) {
  onVirtualClock(
    `a quiet stream's requests are refused ${atMs} ms into a shutdown`,
    async (broker) => {
      await using connection = await RawConnection.connect(broker);
      const stream = await connection.stream();
      const stopped = shutdownMs(broker);
      await sleep(atMs);
      for (const requestId of [1, 2, 3]) {
        await stream.send(publish({ payloads: ["x"], requestId }));
        const { ok } = readAck((await stream.next("a refusal"))!);
        assertEquals(ok, false);
        await sleep(100);
      }
      await stopped;
    },
  );
}

onVirtualClock("adds at a steady rate do not prolong a shutdown", async (broker) => {
  const felix = await connectTo(broker);
  const queue = felix.queue("events");
  await queue.add(1);
  const calls: Promise<unknown>[] = [];
  const arrivals = setInterval(() => calls.push(queue.add(1).catch((error) => error.code)), 100);
  const tookMs = await shutdownMs(broker);
  clearInterval(arrivals);
  await felix.close({ drainMs: 0 });
  assert(tookMs < 2000, `${tookMs} ms`);
  assert(!(await Promise.all(calls)).includes("outcome_unknown"));
});

// The in-memory disk is so fast that no response would ever be owed.
testWithPermissions("adds that are always in flight do not prolong a shutdown", async () => {
  const env = { FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "3600000" };
  await using broker = await DevBroker.start({ durable: true, env });
  const felix = await connectTo(broker);
  const queue = felix.queue("events");
  let added = 0;
  const producers = Promise.allSettled(Array.from({ length: 64 }, async () => {
    for (;; added++) await queue.add(1);
  }));
  try {
    await poll(() => added > 200, { what: "load" });
    assertEquals(await broker.stop(60_000), 0);
  } finally {
    await felix.close({ drainMs: 0 });
    await producers;
  }
});

/** The time of a shutdown during which `act` runs ten times a second. */
async function shutdownBeside(broker: DevBroker, act: () => Promise<unknown>): Promise<number> {
  await act();
  const arrivals = setInterval(() => act().catch(() => {}), 100);
  return await shutdownMs(broker).finally(() => clearInterval(arrivals));
}

onVirtualClock("retries on new streams do not prolong a shutdown", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  await connection.stream();
  const tookMs = await shutdownBeside(broker, async () => {
    const stream = await connection.open();
    await stream.send(json(connection.auth(FULL_OFFER)));
    await stream.finish();
  });
  assert(tookMs < 2000, `${tookMs} ms`);
});

onVirtualClock("publishes that a slow link still delivers are all answered", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const stopped = shutdownMs(broker);
  for (let requestId = 1; requestId <= 50; requestId++) {
    await sleep(100);
    await stream.send(publish({ payloads: ["x"], requestId }));
    assertEquals(readAck((await stream.next("a refusal"))!).requestId, requestId);
  }
  assert(await stopped < 7000);
});

onVirtualClock("the requests after one that arrives slowly are answered", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const stopped = shutdownMs(broker);
  for (const requestId of [1, 2]) {
    for (const byte of publish({ payloads: ["x"], requestId })) {
      await stream.send(Uint8Array.of(byte));
      await sleep(50);
    }
    assertEquals(readAck((await stream.next("a refusal"))!).requestId, requestId);
  }
  await stopped;
});

onVirtualClock("retries on an open stream get half of a shutdown's time", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  let requestId = 1;
  const retry = () => stream.send(publish({ payloads: ["x"], requestId: requestId++ }));
  const tookMs = await shutdownBeside(broker, retry);
  assert(tookMs > 12_500 && tookMs < 15_000, `${tookMs} ms`);
});

for (const [name, offer] of [["ask for no ack", FULL_OFFER], ["read no code", NO_OFFER]] as const) {
  onVirtualClock(`publishers that ${name} get half of a shutdown's time`, async (broker) => {
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream(offer);
    const acked = json({
      type: "publish",
      ...SCOPE,
      stream: "events",
      payload: "",
      request_id: 1,
      ack: "per_message",
    });
    const frame = offer === NO_OFFER ? acked : publish({ payloads: ["x"] });
    const tookMs = await shutdownBeside(broker, () => stream.send(frame));
    assert(tookMs > 12_500 && tookMs < 15_000, `${tookMs} ms`);
  });
}

onVirtualClock("a stream without responses gets half of a shutdown's time", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.oneWay();
  await stream.write(json(connection.auth(FULL_OFFER)));
  await sleep(100);
  const tookMs = await shutdownBeside(broker, () => stream.write(publish({ payloads: ["x"] })));
  assert(tookMs > 12_500 && tookMs < 15_000, `${tookMs} ms`);
});

onVirtualClock("a worker settles its jobs while its broker shuts down", async (broker) => {
  await using felix = await connectTo(broker);
  const queue = felix.queue("events");
  await queue.addMany(Array.from({ length: 10 }, () => ({ data: 1 })));
  const [first, ...jobs] = await queue.claim({ max: 10 });
  await first!.complete();
  const stopped = shutdownMs(broker);
  for (const job of jobs) {
    await sleep(300);
    await job.complete(undefined, { timeoutMs: 1000 });
  }
  await stopped;
});

onVirtualClock("other requests are served while a worker keeps the broker up", async (broker) => {
  await using worker = await connectTo(broker);
  await using producer = await connectTo(broker);
  await using connection = await RawConnection.connect(broker);
  const reader = await connection.stream();
  const queue = producer.queue("events");
  await queue.addMany(Array.from({ length: 30 }, () => ({ data: 1 })));
  const [first, ...jobs] = await worker.queue("events").claim({ max: 30 });
  await first!.complete();
  const read = { type: "stream_read", ...SCOPE, stream: "events", shard: 0, from: 0 };
  const stopped = shutdownMs(broker);
  for (const [index, job] of jobs.entries()) {
    await sleep(300);
    await job.complete(undefined, { timeoutMs: 1000 });
    await queue.add(2, { timeoutMs: 1000 });
    assertEquals((await reader.ask({ ...read, request_id: index })).type, "stream_records");
  }
  await stopped;
});

onVirtualClock("a shard's backup that has begun keeps the broker up", async (broker) => {
  await using felix = await connectTo(broker);
  await felix.stream("events").publishBatch(Array(200).fill(new Uint8Array(50_000)));
  await using connection = await RawConnection.connect(broker);
  const token = await broker.mintToken(["rbac.policy.manage:cluster:*"]);
  const { stream } = await connection.authenticated(undefined, token);
  const shard = { kind: "stream", ...SCOPE, name: "events", shard: 0 };
  await stream.ask({ type: "deno.backup_open", shard, held: [] });
  const stopped = shutdownMs(broker);
  for (let page = 0; page < 5; page++) {
    await sleep(400);
    await stream.send(json({ type: "deno.backup_read" }));
    assert((await stream.frame()).payload.length > 50_000);
  }
  await stopped;
});

onVirtualClock("adds are served while a subscriber keeps the broker up", async (broker) => {
  await using felix = await connectTo(broker);
  await using connection = await RawConnection.connect(broker);
  await connection.subscribe();
  const queue = felix.queue("events");
  for (let job = 0; job < 200; job++) await queue.add("x".repeat(100_000));
  const stopped = shutdownMs(broker);
  for (let job = 0; job < 10; job++) {
    await sleep(500);
    await queue.add(1, { timeoutMs: 1000 });
  }
  await stopped;
});
