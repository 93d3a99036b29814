// Subscriptions with an end offset (spec/wire.md §4.5) get every record before it and then a final
// frame, whether the end is in history, inside a batch or in the future.

import { assert, assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { SharedTest } from "../support/one_broker.ts";
import { json, jsonText, publish, readEvents, readJson, textOf } from "./frames.ts";
import { FULL_OFFER, offerWithout, RawConnection } from "./raw_client.ts";
import type { FrameStream, Offer } from "./raw_client.ts";

const SUBSCRIBE_END = 0x80;
const EVENT_OFFSETS = 0x0020;
const SUBSCRIPTION_LAGGED = 0x20_0000;

interface World {
  readonly connection: RawConnection;
  /** Opens a subscription to `events` from `start` to `end`. */
  subscribe(start: number, end: number, offer?: Offer): Promise<FrameStream>;
  publish(...payloads: string[]): Promise<void>;
}

function connected(body: (world: World, namespace: string) => Promise<void>): SharedTest {
  return async (broker, namespace) => {
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream();
    const world: World = {
      connection,
      async subscribe(start, end, offer) {
        const subscription_id = 1000 + end;
        const request = { namespace, start: { offset: start }, end, subscription_id };
        return (await connection.subscribe({ ...request, queue_capacity: 1 }, offer)).events;
      },
      async publish(...payloads) {
        await stream.send(publish({ namespace, payloads, requestId: 1 }));
        await stream.frame();
      },
    };
    await body(world, namespace);
  };
}

/** `offset:text` of every event up to the clean end, then the last frame verbatim. */
async function rest(events: FrameStream): Promise<string[]> {
  const seen: string[] = [];
  for (const frame of await events.rest()) {
    if (frame.flags === 0) seen.push(jsonText(frame));
    else {
      const { base, payloads } = readEvents(frame);
      payloads.forEach((payload, at) => seen.push(`${base! + at}:${textOf(payload)}`));
    }
  }
  return seen;
}

const ended = (end: number) =>
  `{"type":"subscription_ended","subscription_id":${1000 + end},"end":${end}}`;

const history = connected(async ({ subscribe, publish }) => {
  await publish("a", "b", "c");
  await publish("d");
  const all = ["0:a", "1:b", "2:c", "3:d"];
  assertEquals(await rest(await subscribe(0, 4)), [...all, ended(4)]);
  assertEquals(await rest(await subscribe(0, 2)), ["0:a", "1:b", ended(2)], "inside a batch");
  assertEquals(await rest(await subscribe(1, 2)), ["1:b", ended(2)]);
  assertEquals(await rest(await subscribe(2, 2)), [ended(2)]);
  assertEquals(await rest(await subscribe(3, 1)), [ended(1)]);
});

const live = connected(async ({ subscribe, publish }) => {
  await publish("a");
  const [one, other] = [await subscribe(0, 4), await subscribe(1, 3)];
  await publish("b");
  await publish("c", "d", "e");
  await publish("f");
  assertEquals(await rest(one), ["0:a", "1:b", "2:c", "3:d", ended(4)]);
  assertEquals(await rest(other), ["1:b", "2:c", ended(3)]);
});

const fromDisk = connected(async ({ subscribe, publish }) => {
  const record = "x".repeat(1000);
  for (let at = 0; at < 40; at++) await publish(...Array.from({ length: 100 }, () => record));
  const seen = await rest(await subscribe(0, 3333));
  assertEquals([seen.length, seen[3332], seen[3333]], [3334, `3332:${record}`, ended(3333)]);
});

/** A slow subscriber with an end offset gets `subscription_lagged` even if it did not opt in. */
const tooSlow = connected(async ({ subscribe, publish }) => {
  const events = await subscribe(0, 1000, offerWithout(SUBSCRIPTION_LAGGED));
  const record = "x".repeat(1 << 20);
  for (let at = 0; at < 40; at++) await publish(record);
  const frames = await events.rest();
  const { type, resume_from } = readJson(frames.at(-1)!);
  assertEquals([type, resume_from], ["subscription_lagged", frames.length - 1]);
});

const refusals = connected(async ({ connection }, namespace) => {
  const { client_flags = 0, ...rest } = FULL_OFFER;
  const blind = { ...rest, client_flags: client_flags & ~EVENT_OFFSETS };
  for (const [name, offer] of [["passing", FULL_OFFER], ["events", blind]] as const) {
    const stream = await connection.stream(offer);
    const names = { tenant_id: "t1", namespace, stream: name };
    await stream.send(json({ type: "subscribe", ...names, end: 1 }));
    const { type, code, retry } = await stream.message();
    assertEquals([type, code, retry], ["error", "invalid_request", "fatal"]);
    assertEquals(await stream.next(), null);
  }
});

const offered = connected(async ({ connection }) => {
  const { answer } = await connection.authenticated();
  assert((Number(answer["server_features_hi"]) & SUBSCRIBE_END) !== 0);
});

testsOnOneBroker("bounded subscriptions", {
  durable: true,
  env: { FELIX_STREAM_RING_RECORDS: "64", FELIX_SUB_QUEUE_POLICY: "drop_new" },
}, {
  "an end offset in history": history,
  "a live subscription stops at its end offset, even in the middle of a batch": live,
  "a subscription ends at an end offset far back in the stored log": fromDisk,
  "a subscriber too slow to reach its end offset gets `subscription_lagged`": tooSlow,
  "an end offset is refused for in-memory streams and clients without event offsets": refusals,
  "bounded subscriptions are offered": offered,
});

testsOnOneBroker("bounded subscriptions, without storage", {}, {
  "are not offered": connected(async ({ connection }) => {
    const { answer } = await connection.authenticated();
    assertEquals(Number(answer["server_features_hi"]) & SUBSCRIBE_END, 0);
  }),
});
