// How subscriptions end: cleanly, with an error, by timeout or by closing (spec/client.md §7.3,
// §7.4; conformance ids of §22 in brackets). A dead connection never ends one silently.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import { FEATURE_HI_SUBSCRIBE_END } from "@felix/wire";
import {
  AuthError,
  ClosedError,
  CursorError,
  NotFoundError,
  SubscriptionLostError,
  UnsupportedError,
} from "../errors/classes.ts";
import { connectTo } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on } from "../testing/scripts.ts";
import { open, read, scripted } from "../testing/turns.ts";
import type { Turn } from "../testing/turns.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

test("a clean end stops iteration [client.subscription_ends_cleanly]", async () => {
  await using broker = await scripted((events) => events.finish());
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  for await (const _event of subscription) assert(false, "there is nothing");
  assertEquals(broker.starts.length, 1);
});

test("the deletion of the stream is thrown", async () => {
  await using broker = await scripted((events) => {
    events.send({ type: "stream_deleted", subscription_id: 1n });
    events.finish();
  });
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  await assertRejects(() => Array.fromAsync(subscription), NotFoundError, "deleted");
  assertEquals(broker.starts.length, 1);
});

test("a terminal error from the broker is thrown", async () => {
  await using broker = await scripted((events) => {
    events.send({ type: "error", message: "gone", code: "forbidden", retry: "fatal" });
    events.finish();
  });
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  const error = await assertRejects(() => subscription.next(), AuthError);
  assertEquals(error.code, "forbidden");
});

test("a resume that times out throws with the resume offset", async () => {
  const broker = await scripted((events) => events.texts(["a"], 0));
  const client = await connectTo(broker);
  const subscription = await open(client, { start: "earliest", resumeDeadlineMs: 300 });
  assertEquals(await read(subscription, 1), ["a"]);
  await broker.stop();
  const error = await assertRejects(() => subscription.next(), SubscriptionLostError);
  assertEquals([error.code, error.resumeFrom, error.retryable], ["subscription_lost", 1n, true]);
  assert(error.cause !== undefined);
  await client.close();
});

test("with `follow: false`, a subscription throws when its connection is lost", async () => {
  await using broker = await scripted((events) => events.texts(["a"], 0));
  await using client = await connectTo(broker);
  await using subscription = await open(client, { start: "earliest", follow: false });
  assertEquals(await read(subscription, 1), ["a"]);
  broker.drop();
  await assertRejects(() => subscription.next(), SubscriptionLostError);
  assertEquals(broker.starts.length, 1);
});

test("`onCursorError` decides if resuming at a trimmed offset throws or skips", async () => {
  const turn: Turn = (events) => events.texts(["a"], 0);
  for (const onCursorError of ["throw", "nearest"] as const) {
    await using broker = await scripted(turn);
    broker.memory.fill("orders", ["a", "b", "c", "d"]);
    broker.memory.shard("orders").oldest = 3;
    await using client = await connectTo(broker);
    await using subscription = await open(client, { start: "earliest", onCursorError });
    assertEquals(await read(subscription, 1), ["a"]);
    broker.drop();
    if (onCursorError === "throw") {
      const error = await assertRejects(() => subscription.next(), CursorError);
      assertEquals([error.requested, error.available], [1n, 3n]);
    } else {
      assertEquals(await read(subscription, 1), ["d"]);
      assertEquals(subscription.stats.dropped, 2n);
    }
  }
});

test("closing a subscription resolves reads with null and rejects `caughtUp`", async () => {
  await using broker = await scripted(() => undefined);
  await using client = await connectTo(broker);
  const subscription = await open(client);
  const reading = subscription.next();
  await subscription.close();
  await subscription.close();
  assertEquals(await reading, null);
  assertEquals(await subscription.next(), null);
  await using other = await ScriptedBroker.start(on("subscribe", async (stream) => {
    await stream.connection.events(1n);
    stream.send({ type: "subscribed", subscription_id: 1n, start_offset: 0n, live_offset: 5n });
  }));
  await using second = await connectTo(other);
  const behind = await open(second);
  const caughtUp = assertRejects(() => behind.caughtUp, ClosedError);
  await behind.close();
  assertInstanceOf(await caughtUp, ClosedError);
});

test("a subscription cut off before its `end` offset resumes and reaches it", async () => {
  await using broker = await scripted((events) => {
    events.texts(["a"], 0);
    events.finish();
  }, (events) => {
    events.texts(["b"], 1);
    events.send({ type: "subscription_ended", subscription_id: 2n, end: 2n });
  });
  broker.advertised.featuresHigh = FEATURE_HI_SUBSCRIBE_END;
  await using client = await connectTo(broker);
  await using subscription = await open(client, { end: 2n });
  assertEquals(await read(subscription, 3), ["a", "b"]);
  assertEquals(broker.starts, ["earliest", { offset: 1n }]);
  assertEquals(broker.of("subscribe").map(({ end }) => end), [2n, 2n]);
});

test("filters are never sent to a broker that would ignore them", async () => {
  await using broker = await scripted((events) => events.texts(["unfiltered"], 0));
  await using client = await connectTo(broker);
  const subjects = ["a"];
  for (
    const call of [
      () => open(client, { subjects }),
      () => client.stream("a").read({ subjects, shard: 0 }),
      () => client.stream("a").read({ last: 1, shard: 0 }),
      () => open(client, { last: 1, shard: 0 }),
    ]
  ) {
    await assertRejects(call, UnsupportedError);
  }
  assertEquals(broker.starts, []);
});
