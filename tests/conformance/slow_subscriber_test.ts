// A stalled subscriber beside a healthy one: the stalled one costs bounded memory and its dropped
// events are counted, while the other misses nothing.

import { assert, assertEquals } from "@std/assert";
import { IN_MEMORY, testVariable } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { type Ack, publish, readAck, readEvents, uint } from "./frames.ts";
import { type FrameStream, RawConnection, type RawStream } from "./raw_client.ts";

/** Seconds of load; a soak run sets more. */
const SECONDS = Number(testVariable("FELIX_TEST_SLOW_SUBSCRIBER_SECONDS") ?? "4");
const RECORD_BYTES = 4096;
const RECORDS_PER_BATCH = 64;
const MEBIBYTE = 1024 * 1024;
/**
 * Allowed memory growth: a 16 MiB queue, a 10 MiB send buffer, 8 MiB of recent records for replay,
 * and headroom for the GC.
 */
const ALLOWANCE = 160 * MEBIBYTE;
/** Minimum bytes to publish, enough to fill the flow control window and the 16 MiB queue. */
const MIN_BYTES = 64 * MEBIBYTE;

/** Reads events until a record whose length is `sentinel`; returns how many came before it. */
async function countUntil(
  events: FrameStream,
  sentinel: number,
  seen: (count: number) => void = () => {},
): Promise<number> {
  let count = 0;
  for (;;) {
    for (const payload of readEvents(await events.frame()).payloads) {
      if (payload.length === sentinel) return count;
      count++;
    }
    seen(count);
  }
}

Deno.test({
  name: "a stalled subscriber affects only itself",
  // Skip with the in-memory broker: this test measures the memory of a broker process.
  ignore: IN_MEMORY,
  fn: async () => {
    const env = { FELIX_SUB_QUEUE_POLICY: "drop_new" };
    await using broker = await DevBroker.start({ env });
    await using slow = await RawConnection.connect(broker);
    await using quick = await RawConnection.connect(broker);
    await using publishing = await RawConnection.connect(broker);
    const slowEvents = (await slow.subscribe()).events;
    const quickEvents = (await quick.subscribe()).events;
    const publisher = await publishing.stream();
    const payloads = Array.from(
      { length: RECORDS_PER_BATCH },
      () => new Uint8Array(RECORD_BYTES).fill(1),
    );
    const before = await broker.residentBytes();
    let published = 0;
    let read = 0;
    let peak = 0;
    let requestId = 0;
    const reading = countUntil(quickEvents, 1, (count) => read = count);
    reading.catch(() => {}); // Rethrown when awaited; must not mask an earlier failure.
    const publishBatch = async (batch: readonly Uint8Array[]): Promise<void> => {
      await publisher.send(publish({ payloads: batch, requestId: ++requestId }));
      assertEquals(readAck(await publisher.frame()).ok, true);
      published += batch.length;
    };
    const until = performance.now() + SECONDS * 1000;
    while (performance.now() < until || published * RECORD_BYTES < MIN_BYTES) {
      await publishBatch(payloads);
      // Wait for the healthy reader, so that its queue never overflows and any drop is the slow
      // one's.
      await poll(() => published - read < 64 * RECORDS_PER_BATCH, { everyMs: 1 });
      peak = Math.max(peak, await broker.residentBytes());
    }
    await poll(() => read === published, { what: "the quick subscriber at the end" });
    const dropped = await broker.metric("felix_subscribe_dropped_total");
    assert(dropped > 0, "the slow subscriber's queue never filled");
    assert(
      peak - before < ALLOWANCE,
      `${Math.round((peak - before) / MEBIBYTE)} MiB more with a slow subscriber`,
    );
    // The slow reader now drains its queue; the sentinel arrives once there is space.
    const slowReading = countUntil(slowEvents, 2);
    await poll(async () => await broker.metric("felix_sub_queue_len") === 0, {
      what: "empty queues",
    });
    await publishBatch([new Uint8Array(2)]);
    await publishBatch([new Uint8Array(1)]);
    const slowRead = await slowReading;
    assertEquals(await reading, published - 1, "the quick subscriber saw every record");
    const counted = await broker.metric("felix_subscribe_dropped_total");
    assertEquals(slowRead + counted, published - 2, "delivered and dropped add up");
    quickEvents.cancel();
    slowEvents.cancel();
    await publisher.finish();
    assertEquals(broker.stderr, "");
  },
});

/** Passes `run` a broker with the `block` policy, a publish stream and an unread subscription. */
async function besideSlowReader(
  env: Readonly<Record<string, string>>,
  run: (broker: DevBroker, publisher: RawStream, events: FrameStream) => Promise<void>,
): Promise<void> {
  await using broker = await DevBroker.start({ env: { FELIX_SUB_QUEUE_POLICY: "block", ...env } });
  await using slow = await RawConnection.connect(broker);
  await using publishing = await RawConnection.connect(broker);
  const { events } = await slow.subscribe();
  const publisher = await publishing.stream();
  await run(broker, publisher, events);
  events.cancel();
  await publisher.finish();
}

/** A record that carries its number. */
function numbered(number: number): Uint8Array {
  const record = new Uint8Array(64 * 1024);
  record.set(uint(number, 4));
  return record;
}

function numberOf(record: Uint8Array): number {
  return new DataView(record.buffer, record.byteOffset).getUint32(0);
}

/** Publishes with up to 32 in flight until one fails; returns all acks. */
async function publishUntilRefused(publisher: RawStream): Promise<Ack[]> {
  const acks: Ack[] = [];
  let sent = 0;
  while (acks.every((ack) => ack.ok)) {
    while (sent - acks.length < 32) {
      await publisher.send(publish({ payloads: [numbered(sent + 1)], requestId: sent + 1 }));
      sent++;
    }
    acks.push(readAck(await publisher.frame()));
  }
  while (acks.length < sent) acks.push(readAck(await publisher.frame()));
  return acks;
}

Deno.test({
  name: "under `block` a stalled subscriber blocks publishers, losslessly",
  // Skip with the in-memory broker: this test measures the memory of a broker process.
  ignore: IN_MEMORY,
  fn: () =>
    besideSlowReader({}, async (broker, publisher, events) => {
      const before = await broker.residentBytes();
      const acks = await publishUntilRefused(publisher);
      const refused = acks.filter((ack) => !ack.ok);
      assert(refused.length > 0);
      // Two error codes are allowed: `overloaded` (nothing was written) and `unacknowledged` (the
      // publish may have been written).
      const codes = new Set(refused.map((ack) => ack.code));
      assert(codes.isSubsetOf(new Set([9, 10])), `codes ${[...codes]}`);
      assert(await broker.residentBytes() - before < ALLOWANCE);

      const seen: number[] = [];
      const reading = (async () => {
        for (;;) {
          for (const record of readEvents(await events.frame()).payloads) {
            if (record.length === 1) return;
            seen.push(numberOf(record));
          }
        }
      })();
      reading.catch(() => {}); // Rethrown when awaited.
      await poll(async () => {
        await publisher.send(publish({ payloads: [new Uint8Array(1)], requestId: 0 }));
        return readAck(await publisher.frame()).ok;
      }, { what: "free capacity" });
      await reading;
      const certain = acks.filter((ack) => ack.ok).map((ack) => ack.requestId);
      const unknown = new Set(refused.filter((ack) => ack.code === 9).map((ack) => ack.requestId));
      assertEquals(seen.filter((number) => !unknown.has(number)), certain);
      assertEquals(seen, seen.toSorted((left, right) => left - right));
      assertEquals(await broker.metric("felix_subscribe_dropped_total"), 0);
    }),
});

Deno.test({
  name: "under `block` a stalled subscriber causes backpressure before much is buffered",
  fn: () =>
    besideSlowReader({}, async (broker, publisher, events) => {
      const total = 640; // 40 MiB
      const sending = (async () => {
        for (let sent = 1; sent <= total; sent++) {
          await publisher.send(publish({ payloads: [numbered(sent)] }));
        }
      })();
      sending.catch(() => {}); // Rethrown when awaited.
      let before = -1;
      let unchanged = 0;
      await poll(async () => {
        const records = await broker.metric("felix_tenant_published_messages_total");
        unchanged = records > 0 && records === before ? unchanged + 1 : 0;
        before = records;
        return unchanged === 20;
      }, { everyMs: 50, what: "a blocked shard" });
      const waiting = await broker.metric("felix_broker_ingress_queue_depth");
      assert(waiting <= 18, `${waiting} records of 64 KiB wait for the shard`);
      // Allow 16 MiB: the transport buffers 10 MiB for an unread stream, and 1.25 MiB are in
      // flight.
      assert(before < 16 * 16, `${before} records of 64 KiB are stored for the subscriber`);
      for (let next = 1; next <= total;) {
        for (const record of readEvents(await events.frame()).payloads) {
          assertEquals(numberOf(record), next++);
        }
      }
      await sending;
    }),
});

const SHEDDING = { FELIX_PUB_INGRESS_WAIT: "false" };

Deno.test({
  name: "under `block` unacked publishes wait for a paused subscriber, without loss",
  fn: () =>
    besideSlowReader(SHEDDING, async (broker, publisher, events) => {
      const total = 384; // 24 MiB; records beyond the queue's capacity wait
      for (let sent = 1; sent <= total; sent++) {
        await publisher.send(publish({ payloads: [numbered(sent)] }));
      }
      await poll(async () => {
        const appended = await broker.metric("felix_tenant_published_messages_total");
        return appended + await broker.metric("felix_broker_ingress_queue_depth") === total;
      }, { what: "every record in the broker" });
      for (let next = 1; next <= total;) {
        for (const record of readEvents(await events.frame()).payloads) {
          assertEquals(numberOf(record), next++);
        }
      }
      assertEquals(await broker.metric("felix_broker_ingress_dropped_total"), 0);
    }),
});

Deno.test({
  name: "under `block` a publisher to a stalled shard gets a refusal instead of hanging",
  fn: () =>
    besideSlowReader({}, async (_broker, publisher) => {
      let answer: Ack | null = null;
      for (let sent = 1; answer?.ok ?? true; sent++) {
        await publisher.send(publish({ payloads: [numbered(sent)], requestId: sent }));
        answer = readAck(await publisher.frame());
        // The queue holds 256 records, so no publish is refused before that.
        assert(answer.ok || sent > 256, `${sent} was refused`);
      }
      assertEquals(answer?.code, 9);
    }),
});

Deno.test({
  name: "under `block`, a broker that sheds drops unacked publishes, and other streams work",
  fn: () =>
    besideSlowReader(SHEDDING, async (broker, publisher) => {
      for (let sent = 1; sent <= 640; sent++) {
        await publisher.send(publish({ payloads: [numbered(sent)] }));
      }
      await publisher.send(
        publish({ stream: "wide", payloads: [new Uint8Array(1)], requestId: 1 }),
      );
      assertEquals(readAck(await publisher.frame()).ok, true);
      assert(await broker.metric("felix_broker_ingress_dropped_total") > 0);
    }),
});
