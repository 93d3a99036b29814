// The broker detects that the reader of an idle event stream has left, without waiting for an event
// to send. Live readers are unaffected (spec/wire.md §1.5).

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { publish, readEvents, textOf } from "./frames.ts";
import type { RawFrame } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";
import type { FrameStream } from "./raw_client.ts";

const WATCH = {
  type: "cache_watch",
  ...{ tenant_id: "t1", namespace: "default", cache: "sessions", key: "k" },
};

async function watch(connection: RawConnection): Promise<FrameStream> {
  const stream = await connection.stream(FULL_OFFER);
  assertEquals((await stream.ask(WATCH))["type"], "cache_watch_started");
  await stream.finish();
  const events = await connection.acceptEvents();
  assertEquals((await events.message())["type"], "event_stream_hello");
  return events;
}

/** Cancels an event stream while a read is pending, as a client does when it unsubscribes. */
function stop(events: FrameStream): void {
  events.next().catch(() => {});
  events.cancel();
}

/** Returns the next frame that holds an event, and the number of empty frames before it. */
async function nextEvent(events: FrameStream): Promise<[frame: RawFrame, empty: number]> {
  for (let empty = 0;; empty++) {
    const frame = await events.frame();
    if (frame.flags === 0 || readEvents(frame).payloads.length > 0) return [frame, empty];
  }
}

Deno.test({
  name: "the broker frees cancelled readers of an idle stream, and keeps live ones",
  fn: async () => {
    await using dev = await DevBroker.start({ durable: true });
    await using connection = await RawConnection.connect(dev);
    const waiting = {
      events: (await connection.subscribe()).events,
      watch: await watch(connection),
    };
    for (let n = 0; n < 3; n++) {
      stop((await connection.subscribe()).events);
      stop(await watch(connection));
    }
    const left = async () => [
      await dev.metric("felix_sub_connection_subscribers"),
      await dev.metric("felix_cache_watches"),
    ];
    await poll(async () => (await left()).every((count) => count === 1), {
      what: "one reader left",
    });
    const stream = await connection.stream();
    await stream.send(publish({ payloads: ["news"], requestId: 1 }));
    await stream.frame();
    const { type: _, ...names } = WATCH;
    await stream.ask({ type: "cache_put", ...names, value: "", request_id: 1, ttl_ms: null });
    await stream.finish();
    const [frame, empty] = await nextEvent(waiting.events);
    assertEquals(readEvents(frame).payloads.map(textOf), ["news"]);
    assertEquals(empty > 0, true, "the waiting reader was checked too");
    assertEquals((await waiting.watch.message())["type"], "cache_event");
    assertEquals(await left(), [1, 1]);
  },
});

Deno.test("cancelled subscriptions do not count toward a connection's limit", async () => {
  const env = { FELIX_MAX_SUBSCRIPTIONS_PER_CONN: "2" };
  await using dev = await DevBroker.start({ durable: true, env });
  await using connection = await RawConnection.connect(dev);
  for (let n = 0; n < 5; n++) {
    stop((await connection.subscribe()).events);
    stop(await watch(connection));
  }
  await connection.subscribe();
  await watch(connection);
  const stream = await connection.stream(FULL_OFFER);
  assertEquals((await stream.ask(WATCH))["code"], "limit_exceeded");
  await stream.finish();
});

Deno.test("a cancellation that takes 150 ms to arrive still frees its place in time", async () => {
  const env = { FELIX_MAX_SUBSCRIPTIONS_PER_CONN: "1" };
  await using dev = await DevBroker.start({ durable: true, env });
  await poll(async () => {
    await using connection = await RawConnection.connect(dev);
    const [events, stream] = [await watch(connection), await connection.stream(FULL_OFFER)];
    const [answer] = await Promise.all([stream.ask(WATCH), sleep(150).then(() => stop(events))]);
    return answer["type"] === "cache_watch_started";
  }, { what: "a watch in the place of the cancelled one" });
});
