// Interrupted subscriptions: losses, moves, lags, gaps (spec/client.md §7.2, §7.3; conformance ids
// of §22 in brackets; traps 4, 5 and 8 of §23).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { SubscriptionLaggedError } from "../errors/classes.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { refusingSubscribes } from "../testing/scripts.ts";
import { open, read, scripted } from "../testing/turns.ts";
import type { Turn } from "../testing/turns.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

test("a lost connection resumes at the next offset [reconnect.subscription]", async () => {
  await using broker = await scripted(
    (events) => events.texts(["a", "b"], 0),
    (events) => events.texts(["c"], 2),
  );
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  assertEquals(await read(subscription, 2), ["a", "b"]);
  broker.drop();
  assertEquals(await read(subscription, 1), ["c"]);
  assertEquals(broker.starts, ["earliest", { offset: 2n }]);
  assertEquals(subscription.stats.resumes, 1);
  assertEquals(client.metrics().subscribe.resumes, 1n);
});

test("a resumed subscription does not request the events already in its buffer", async () => {
  await using broker = await scripted(
    (events) => events.texts(["a", "b", "c"], 0),
    (events) => events.texts(["d"], 3),
  );
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  await until(() => subscription.stats.buffered === 3);
  broker.drop();
  await until(() => subscription.stats.resumes === 1);
  assertEquals(await read(subscription, 4), ["a", "b", "c", "d"]);
  assertEquals(broker.starts, ["earliest", { offset: 3n }]);
});

test("a subscription with no events yet resumes where it first started", async () => {
  for (const [start, again] of [["earliest", "earliest"], [0n, { offset: 0n }]] as const) {
    await using broker = await scripted(() => undefined, (events) => events.texts(["x"], 0));
    await using client = await connectTo(broker);
    await using subscription = await open(client, { start });
    broker.drop();
    await read(subscription, 1);
    assertEquals(broker.starts[1], again);
  }
  await using broker = await scripted(() => undefined, (events) => events.texts(["x"], 0));
  await using client = await connectTo(broker);
  await using subscription = await open(client, {});
  broker.drop();
  await read(subscription, 1);
  assertEquals(broker.starts, ["latest", { offset: 0n }]);
});

test("a resumed subscription discards events that it has already received", async () => {
  await using broker = await scripted(
    (events) => events.texts(["a", "b"], 0),
    (events) => events.texts(["b", "c"], 1),
  );
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  assertEquals(await read(subscription, 2), ["a", "b"]);
  broker.drop();
  assertEquals(await read(subscription, 1), ["c"]);
  assertEquals(subscription.stats.duplicatesDiscarded, 1n);
});

test(
  "a stream without offsets resumes at its tail and reports a possible gap",
  async () => {
    await using broker = await ScriptedBroker.start();
    broker.memory.durable = false;
    const possible: unknown[] = [];
    await using client = await connectTo(broker, {
      hooks: { onGapPossible: (info) => possible.push(info) },
    });
    await using subscription = await open(client, {});
    const orders = client.stream("orders");
    await orders.publish("a");
    assertEquals(await read(subscription, 1), ["a"]);
    assertEquals([subscription.liveOffset, subscription.position], [null, null]);
    broker.drop();
    await until(() => subscription.stats.resumes === 1);
    await orders.publish("b");
    assertEquals(await read(subscription, 1), ["b"]);
    assertEquals(possible, [{ resource: "default/orders/0", shard: 0 }]);
  },
);

test("a subscription follows a moved shard to its new broker and offset", async () => {
  await using other = await scripted((events) => events.texts(["c"], 5));
  await using broker = await scripted((events) => {
    events.texts(["a"], 0);
    events.send({
      type: "shard_moved",
      subscription_id: 1n,
      resume_from: 5n,
      node_id: "n2",
      addr: other.address,
      generation: 2n,
    });
    events.finish();
  });
  const moves: unknown[] = [];
  await using client = await connectTo(broker, {
    hooks: { onShardMoved: (info) => moves.push(info) },
  });
  await using subscription = await open(client);
  assertEquals(await read(subscription, 1), ["a"]);
  const next = await subscription.next();
  assertEquals([next?.text(), next?.offset, next?.skippedBefore], ["c", 5n, 4n]);
  assertEquals(other.starts, [{ offset: 5n }]);
  assertEquals(subscription.stats.moves, 1);
  const { address } = other;
  assertEquals(moves, [{ resource: "default/orders/0", shard: 0, addr: address, generation: 2n }]);
});

test(
  "after a shard moves, a subscription retries until the new leader serves it",
  async () => {
    await using other = await ScriptedBroker.start(refusingSubscribes(8));
    await using broker = await scripted(
      (events) => {
        const { address } = other;
        events.send({ type: "shard_moved", subscription_id: 1n, addr: address, generation: 2n });
        events.finish();
      },
      (_events, stream) => stream.connection.close(),
      (_events, stream) => stream.connection.close(),
    );
    await using client = await connectTo(broker, { reconnect: { attempts: 2, backoffMs: 1 } });
    await using subscription = await open(client);
    await until(() => subscription.stats.resumes >= 1);
    assert(!subscription.closed);
  },
);

test(
  "after a lag notice, a subscription resumes after its last event, not at resume_from",
  async () => {
    await using broker = await scripted((events) => {
      events.texts(["a", "b"], 0);
      events.send({ type: "subscription_lagged", subscription_id: 1n, resume_from: 7n });
      events.finish();
    }, (events) => events.texts(["c"], 2));
    await using client = await connectTo(broker);
    await using subscription = await open(client);
    assertEquals(await read(subscription, 3), ["a", "b", "c"]);
    assertEquals(broker.starts, ["earliest", { offset: 2n }]);
  },
);

test("missing records are read again before any later event is delivered", async () => {
  await using broker = await scripted(
    (events) => {
      events.texts(["a"], 0);
      events.texts(["d"], 3);
    },
    (events) => events.texts(["b", "c", "d"], 1),
  );
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  assertEquals(await read(subscription, 4), ["a", "b", "c", "d"]);
  assertEquals(broker.starts, ["earliest", { offset: 1n }]);
  assertEquals(subscription.stats.dropped, 0n);
  assertEquals(client.metrics().subscribe.gaps, 1n);
});

test("a subscription skips a gap in offsets if a second read has the same gap", async () => {
  await using broker = await scripted(
    (events) => {
      events.texts(["a"], 0);
      events.texts(["c"], 2);
    },
    (events) => events.texts(["c", "d"], 2),
  );
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  assertEquals(await read(subscription, 3), ["a", "c", "d"]);
  assertEquals(broker.starts.length, 2);
});

test("with onGap report, the next event has the number of missing records", async () => {
  await using broker = await scripted((events) => {
    events.texts(["a"], 0);
    events.texts(["d"], 3);
    events.batch({
      payloads: [new TextEncoder().encode("f")],
      baseOffset: 5n,
      skippedBefore: 1n,
    });
  });
  const drops: unknown[] = [];
  await using client = await connectTo(broker, { hooks: { onDrop: (info) => drops.push(info) } });
  await using subscription = await open(client, { start: "earliest", onGap: "report" });
  const [a, d, f] = [
    await subscription.next(),
    await subscription.next(),
    await subscription.next(),
  ];
  assertEquals([a?.droppedBefore, d?.droppedBefore, f?.droppedBefore], [0n, 2n, 0n]);
  assertEquals([d?.text(), f?.skippedBefore], ["d", 1n]);
  assertEquals(broker.starts.length, 1);
  assertEquals(drops, [
    { resource: "default/orders/0", shard: 0, dropped: 2n, from: 1n, to: 3n },
  ]);
});

test("with onGap throw, the next read rejects and the subscription ends", async () => {
  const lagged: Turn = (events) => {
    events.texts(["a"], 0);
    events.send({ type: "subscription_lagged", subscription_id: 1n, resume_from: 7n });
  };
  const gapped: Turn = (events) => {
    events.texts(["a"], 0);
    events.texts(["d"], 3);
  };
  for (const turn of [lagged, gapped]) {
    await using broker = await scripted(turn);
    await using client = await connectTo(broker);
    await using subscription = await open(client, { start: "earliest", onGap: "throw" });
    assertEquals(await read(subscription, 1), ["a"]);
    const error = await assertRejects(() => subscription.next(), SubscriptionLaggedError);
    assertEquals([error.lastOffset, error.resumeFrom], [0n, 1n]);
    assertEquals(await subscription.next(), null);
  }
});

test("an unreadable event stream is abandoned and resumed", async () => {
  await using broker = await scripted(
    (events) => {
      events.texts(["a"], 0);
      events.raw(new Uint8Array(64));
    },
    (events) => events.texts(["b"], 1),
  );
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  assertEquals(await read(subscription, 2), ["a", "b"]);
  assertEquals(broker.starts, ["earliest", { offset: 1n }]);
});
