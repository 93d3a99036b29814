// Interrupted watches (spec/client.md §7.3, §9; conformance ids of §22 in brackets, scenarios of
// spec/semantics.md §12 by number). Nothing is lost or duplicated; an unrecoverable break is
// reported as an item.

import { assert, assertEquals, assertRejects } from "@std/assert";
import type { Message } from "@felix/wire";
import {
  AuthError,
  ClosedError,
  CursorError,
  NotFoundError,
  SubscriptionLostError,
} from "../../errors/classes.ts";
import type { EventSender } from "../../../tests/scripted/broker_stream.ts";
import { connectTo, until } from "../../testing/fixture.ts";
import { ScriptedBroker } from "../../../tests/scripted/scripted_broker.ts";
import { on } from "../../testing/scripts.ts";
import { inTurn, items, watch, watchBroker, type WatchTurn } from "../../testing/watches.ts";
import { test } from "../../../tests/scripted/virtual_time.ts";

/** The start position of each request. */
function starts(asked: readonly { from_offset?: bigint; retained: boolean }[]): unknown[] {
  return asked.map(({ from_offset, retained }) => retained ? "retained" : from_offset ?? "live");
}

function moved(events: EventSender, addr: string, resumeFrom?: bigint): void {
  events.send({
    type: "shard_moved",
    subscription_id: 1n,
    ...(resumeFrom === undefined ? {} : { resume_from: resumeFrom }),
    node_id: "n2",
    addr,
    generation: 2n,
  });
  events.finish();
}

test("a disconnected watch resumes at the next offset, without duplicates", async () => {
  await using broker = await watchBroker(inTurn(
    { at: 5, play: (events) => events.change("a", "1", 6) },
    {
      at: 9,
      play: (events) => {
        events.change("a", "1", 6);
        events.change("a", "2", 8);
      },
    },
    {},
  ));
  await using client = await connectTo(broker);
  await using watched = await watch(client);
  assertEquals(await items(watched, 1), ["a=1@6"]);
  broker.drop();
  assertEquals(await items(watched, 1), ["a=2@8"]);
  broker.drop();
  await until(() => broker.asked.length === 3);
  assertEquals(starts(broker.asked), ["live", 7n, 9n]);
  await until(() => client.metrics().subscribe.resumes === 2n);
  assertEquals(client.metrics().subscribe.active, 1);
  await watched.close();
  assertEquals(client.metrics().subscribe.active, 0);
});

test("a watch with no events yet resumes at the offset where it started", async () => {
  await using broker = await watchBroker(inTurn({ at: 5 }, { at: 8 }));
  await using client = await connectTo(broker);
  await using _watched = await watch(client);
  broker.drop();
  await until(() => broker.asked.length === 2);
  assertEquals(starts(broker.asked), ["live", 5n]);
});

test("a watch disconnected mid-snapshot yields `resnapshot` and restarts", async () => {
  await using broker = await watchBroker(inTurn(
    { at: 5, retained: 2, play: (sender) => sender.change("a", "1", 1) },
    {
      at: 7,
      retained: 2,
      play: (sender) => {
        sender.change("b", "1", 3);
        sender.change("c", "1", 6);
      },
    },
    { at: 9 },
  ));
  await using client = await connectTo(broker);
  await using watched = await watch(client, { prefix: "", retained: true });
  assertEquals(await items(watched, 1), ["*a=1@1"]);
  broker.drop();
  assertEquals(await items(watched, 4), ["resnapshot 0", "*b=1@3", "*c=1@6", "complete"]);
  assertEquals(watched.resumeOffset, 7n);
  broker.drop();
  await until(() => broker.events.length === 3);
  broker.events[2]!.change("b", null, 9);
  assertEquals(await items(watched, 1), ["b-@9"]);
  assertEquals(starts(broker.asked), ["retained", "retained", 7n]);
});

test("a retained watch whose resume offset was compacted gets a new snapshot", async () => {
  await using broker = await watchBroker(inTurn(
    { at: 5, retained: 1, play: (events) => events.change("a", "1", 1) },
    { at: 50, resnapshot: true, play: (events) => events.change("b", "1", 40) },
    { at: 51, retained: 1, play: (events) => events.change("b", "1", 40) },
  ));
  await using client = await connectTo(broker);
  await using watched = await watch(client, { prefix: "", retained: true });
  assertEquals(await items(watched, 2), ["*a=1@1", "complete"]);
  broker.drop();
  assertEquals(await items(watched, 2), ["resnapshot 0", "*b=1@40"]);
  assertEquals([starts(broker.asked), watched.resumeOffset], [["retained", 5n, "retained"], 51n]);
});

test("a watch resuming past the log's end closes; a `retained` one starts over", async () => {
  await using broker = await watchBroker((message) =>
    message.from_offset === undefined ? { at: 5, retained: 1, play: one } : undefined
  );
  const one = (events: EventSender): void => events.change("a", "1", 1);
  const refuse = broker.script.message!;
  broker.script.message = (stream, message: Message) => {
    const resumes = message.type === "cache_watch" && message.from_offset !== undefined;
    if (!resumes) return refuse(stream, message);
    const offsets = { requested: message.from_offset!, available: 2n };
    stream.send({ type: "subscribe_cursor_error", reason: "in_future", ...offsets });
    stream.finish();
    return true;
  };
  await using client = await connectTo(broker);
  await using retained = await watch(client, { prefix: "", retained: true });
  await using live = await watch(client, { key: "k" });
  assertEquals(await items(retained, 2), ["*a=1@1", "complete"]);
  broker.drop();
  assertEquals(await items(retained, 2), ["resnapshot 0", "*a=1@1"]);
  await assertRejects(() => live.next(), CursorError);
  assertEquals([await live.next(), broker.asked.length], [null, 3]);
});

test("a lagging watch says so and misses nothing [watch.lag_is_reported, CA23]", async () => {
  await using broker = await watchBroker(inTurn(
    {
      at: 5,
      play: (events) => {
        events.change("a", "1", 5);
        events.send({ type: "cache_watch_lagged", resume_from: 9n });
        events.finish();
      },
    },
    { at: 12, play: (events) => events.change("a", "2", 9) },
  ));
  await using client = await connectTo(broker);
  await using watched = await watch(client);
  assertEquals(await items(watched, 2), ["a=1@5", "lagged 0@9"]);
  assertEquals(watched.resumeOffset, 9n);
  assertEquals(await items(watched, 1), ["a=2@9"]);
  assertEquals(starts(broker.asked), ["live", 9n]);
});

test("with onLag set to `end`, a watch that falls behind ends", async () => {
  await using broker = await watchBroker(inTurn({
    play: (events) => {
      events.send({ type: "cache_watch_lagged", resume_from: 9n });
      events.finish();
    },
  }));
  await using client = await connectTo(broker);
  await using watched = await watch(client, { prefix: "", onLag: "end" });
  assertEquals(await items(watched, 2), ["lagged 0@9", "end"]);
  assertEquals([broker.asked.length, watched.resumeOffsets()], [1, new Map([[0, 9n]])]);
});

test("a watch follows a moved shard to its new address", async () => {
  await using other = await watchBroker(inTurn({
    at: 12,
    play: (events) => events.change("a", "2", 12),
  }));
  await using broker = await watchBroker(inTurn({
    at: 5,
    play: (events) => {
      events.change("a", "1", 6);
      moved(events, other.address, 11n);
    },
  }));
  const reported: unknown[] = [];
  await using client = await connectTo(broker, {
    hooks: { onShardMoved: (info) => reported.push(info) },
  });
  await using watched = await watch(client);
  assertEquals(await items(watched, 3), ["a=1@6", "shardMoved 0", "a=2@12"]);
  assertEquals([broker.asked.length, starts(other.asked)], [1, [11n]]);
  const { address: addr } = other;
  assertEquals(reported, [{ resource: "default/sessions/0", shard: 0, addr, generation: 2n }]);
});

test("if a shard move names no offset, a watch resumes after its last change", async () => {
  await using broker = await watchBroker((_message, index) => ({
    at: 5,
    play: (events) => {
      if (index > 0) return events.change("a", "2", 7);
      events.change("a", "1", 6);
      moved(events, broker.address);
    },
  }));
  await using client = await connectTo(broker);
  await using watched = await watch(client);
  assertEquals(await items(watched, 3), ["a=1@6", "shardMoved 0", "a=2@7"]);
  assertEquals(starts(broker.asked), ["live", 7n]);
});

test("a redirected watch asks the new broker for the same start offset [RO9]", async () => {
  const turn: WatchTurn = { at: 8, play: (events) => events.change("a", "1", 3) };
  await using owner = await watchBroker(inTurn(turn));
  await using broker = await ScriptedBroker.start(on("cache_watch", (stream) => {
    stream.send({ type: "not_leader", node_id: "n2", addr: owner.address, generation: 1n });
    stream.finish();
  }));
  await using client = await connectTo(broker);
  await using watched = await watch(client, { prefix: "", from: 3n });
  assertEquals(await items(watched, 1), ["a=1@3"]);
  assertEquals([starts(broker.of("cache_watch")), starts(owner.asked)], [[3n], [3n]]);
  assertEquals(client.metrics().redirects, 1n);
});

test("a permanent failure of one shard ends the whole watch with its error", async () => {
  const forbidden = { type: "error", message: "gone", code: "forbidden", retry: "fatal" } as const;
  const deleted = { type: "stream_deleted", subscription_id: 1n } as const;
  const ends = [[forbidden, AuthError], [deleted, NotFoundError], [null, ClosedError]] as const;
  for (const [last, errorClass] of ends) {
    await using broker = await watchBroker(({ shard }) => ({
      play: (events) => {
        if (shard !== 1) return;
        events.change("a", "1", 0);
        if (last !== null) events.send(last);
        events.finish();
      },
    }));
    broker.memory.cacheShardCount = 3;
    await using client = await connectTo(broker);
    await using watched = await watch(client);
    assertEquals(await items(watched, 1), ["a=1@0"]);
    assert(await assertRejects(() => Array.fromAsync(watched)) instanceof errorClass);
    assertEquals([client.metrics().subscribe.active, watched.resumeOffsets().get(1)], [0, 1n]);
  }
});

test("an invalid frame counts as a lost stream, and the watch reopens", async () => {
  await using broker = await watchBroker(inTurn(
    { at: 1, play: (events) => events.raw(new TextEncoder().encode("garbage garbage")) },
    { at: 1, play: (events) => events.texts(["no watch"], 0) },
    { at: 1, play: (events) => events.send({ type: "cache_ok", request_id: 1n }) },
    { at: 1, play: (events) => events.change("a", "1", 1) },
  ));
  await using client = await connectTo(broker);
  await using watched = await watch(client);
  assertEquals(await items(watched, 1), ["a=1@1"]);
  assertEquals(starts(broker.asked), ["live", 1n, 1n, 1n]);
});

test("a watch whose resume times out throws an error with a resume offset", async () => {
  await using broker = await watchBroker(inTurn({
    at: 5,
    play: (events) => events.change("a", "1", 6),
  }));
  await using client = await connectTo(broker, { reconnect: { backoffMs: 1, deadlineMs: 50 } });
  await using watched = await watch(client);
  assertEquals(await items(watched, 1), ["a=1@6"]);
  broker.drop();
  const error = await assertRejects(() => watched.next(), SubscriptionLostError);
  assertEquals([error.resumeFrom, error.retryable, error.operation], [7n, true, "cache.watch"]);
  assertEquals([await watched.next(), starts(broker.asked.slice(0, 2))], [null, ["live", 7n]]);
});

test("closing a reconnecting watch resolves its pending read with null", async () => {
  await using broker = await watchBroker(inTurn({}));
  await using client = await connectTo(broker);
  const watched = await watch(client);
  broker.drop();
  await until(() => broker.asked.length >= 2);
  const reading = watched.next();
  await watched.close();
  assertEquals(await reading, null);
});

test("a quiet watch resumes at the position that the broker has reported", async () => {
  await using broker = await watchBroker(inTurn(
    { at: 5, play: (events) => events.send({ type: "deno.watch_progress", offset: 900n }) },
    { at: 950 },
  ));
  await using client = await connectTo(broker);
  await using watched = await watch(client);
  await until(() => watched.resumeOffset === 900n);
  broker.drop();
  await until(() => broker.asked.length === 2);
  assertEquals(starts(broker.asked), ["live", 900n]);
});
