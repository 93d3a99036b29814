// Record append times (spec/wire.md §5.6, §4.7): sent if negotiated, and identical live, from
// history, in groups, in pages and after a restart.

import { assert, assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { publish, readEvents, textOf } from "./frames.ts";
import type { Events } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";
import type { FrameStream, Offer } from "./raw_client.ts";

const EVENT_TIMES = 0x4000;
const RECORD_TIMESTAMPS = 0x0400_0000;
const NAMES = { tenant_id: "t1", namespace: "default", stream: "events", shard: 0 };
const TIMED: Offer = {
  ...FULL_OFFER,
  client_flags: FULL_OFFER.client_flags! | EVENT_TIMES,
  client_features: (FULL_OFFER.client_features! | RECORD_TIMESTAMPS) >>> 0,
};

type Timed = [text: string, time: number | undefined];

/** The next `count` events; every frame must carry times. */
async function timed(events: FrameStream, count: number): Promise<Timed[]> {
  const seen: Timed[] = [];
  while (seen.length < count) {
    const { base, payloads, times }: Events = readEvents(await events.frame());
    assertEquals([base, times?.length], [seen.length, payloads.length]);
    payloads.forEach((payload, at) => seen.push([textOf(payload), times![at]!]));
  }
  return seen;
}

interface TimedRecord {
  readonly payload: string;
  readonly timestamp_micros?: number;
}

const timesOf = (answer: Record<string, unknown>) =>
  (answer["records"] as TimedRecord[]).map((record): Timed => [
    atob(record.payload),
    record.timestamp_micros,
  ]);

Deno.test("readers that ask for timestamps all see the same append time for a record", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const before = Date.now() * 1000;
  let all: Timed[] = [];
  {
    await using connection = await RawConnection.connect(broker);
    const { answer, stream } = await connection.authenticated(TIMED);
    assert((Number(answer["server_flags"]) & EVENT_TIMES) !== 0);
    assert((Number(answer["server_features"]) & RECORD_TIMESTAMPS) !== 0);
    const live = await connection.subscribe({ start: "earliest" }, TIMED);
    const plain = await connection.subscribe({ start: "earliest" });
    for (const payloads of [["a", "b"], ["c"], ["d", "e", "f"]]) {
      await stream.send(publish({ payloads, requestId: 1 }));
      await stream.frame();
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    all = await timed(live.events, 6);
    assertEquals((await plain.events.events(6)).map(textOf), all.map(([text]) => text));
    const times = all.map(([, time]) => time!);
    assertEquals([times[0], times[3], times[3]], [times[1], times[4], times[5]], "one a batch");
    assert(before <= times[0]! && times[1]! < times[2]! && times[2]! < times[3]!);
  }
  await broker.restart();
  await using connection = await RawConnection.connect(broker);
  const history = await connection.subscribe({ start: "earliest" }, TIMED);
  assertEquals(await timed(history.events, 6), all);
  const stream = await connection.stream(TIMED);
  const page = { type: "stream_read", ...NAMES, from: 0, request_id: 1 };
  assertEquals(timesOf(await stream.ask(page)), all);
  const poll = { type: "group_poll", ...NAMES, max_records: 10, wait_ms: 0, request_id: 2 };
  assertEquals(timesOf(await stream.ask({ ...poll, group: "timed" })), all);
  const untimed = await connection.stream();
  const plain = timesOf(await untimed.ask({ ...poll, group: "plain" }));
  assertEquals(plain, all.map(([text]): Timed => [text, undefined]));
  await stream.send(publish({ payloads: ["g"], requestId: 1 }));
  await stream.frame();
  const [last] = timesOf(await stream.ask({ ...poll, group: "timed" }));
  assert(last![0] === "g" && last![1]! > all.at(-1)![1]!, "also of what is in memory");
});

Deno.test("an in-memory broker offers and sends no record timestamps", async () => {
  await using broker = await DevBroker.start();
  await using connection = await RawConnection.connect(broker);
  const { answer, stream } = await connection.authenticated(TIMED);
  assertEquals(Number(answer["server_flags"]) & EVENT_TIMES, 0);
  assertEquals(Number(answer["server_features"]) & RECORD_TIMESTAMPS, 0);
  const { events } = await connection.subscribe({}, TIMED);
  await stream.send(publish({ payloads: ["a"], requestId: 1 }));
  assertEquals((await events.frame()).flags, 0x0004);
});
