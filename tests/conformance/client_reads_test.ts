// This repository's client on durable streams and caches: pages, times, versions and conditional
// writes.

import { assert, assertEquals, assertRejects } from "@std/assert";
import {
  CursorError,
  FelixError,
  InvalidArgumentError,
  OffsetMismatchError,
} from "@felix/client/errors";
import { connectTo, withClient } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";

testsOnOneBroker("a durable stream", { durable: true }, {
  "can be read in pages": withClient(async (client) => {
    const events = client.stream("events");
    assertEquals(await events.read(), { records: [], next: 0n, logId: "0" });
    await events.publishBatch(["a", "b", "c"]);
    const first = await events.read({ maxRecords: 2 });
    assertEquals(first.records.map((record) => record.text()), ["a", "b"]);
    const second = await events.read({ from: first.next });
    assertEquals(second.records.map(({ offset }) => offset), [2n]);
    const part = await events.read({ from: 1n, end: 2n });
    assertEquals(part.records.map((record) => record.text()), ["b"]);
    const error = await assertRejects(() => events.read({ from: 9n }), CursorError);
    assertEquals([error.code, error.available], ["cursor_in_future", 3n]);
    await assertRejects(() => events.read({ maxRecords: -1 }), InvalidArgumentError);
    await assertRejects(() => events.read({ shard: 0.5 }), InvalidArgumentError);
    await assertRejects(() => client.stream("passing").read(), FelixError);
  }),

  "ends a subscription at the requested end offset": withClient(async (client) => {
    const events = client.stream("events");
    await events.publishBatch(["a", "b", "c"]);
    const all = await Promise.all([1n, 2n, 4n].map((end) => events.subscribe({ start: 1n, end })));
    await events.publishBatch(["d", "e"]);
    const texts = all.map((one) => Array.fromAsync(one, (event) => event.text()));
    assertEquals(await Promise.all(texts), [[], ["b"], ["b", "c", "d"]]);
    await Promise.all(all.map(({ caughtUp }) => caughtUp));
    await assertRejects(() => client.stream("passing").subscribe({ end: 1n }), FelixError);
  }),

  "reports its acknowledgement guarantee": withClient(async (client) => {
    const { copies, fsync } = await client.stream("events").ackDurability();
    assertEquals([copies, fsync], ["leader", "onCommit"]);
    assertEquals((await client.stream("passing").ackDurability()).fsync, null);
  }),

  "gives each record a timestamp, and finds an offset by time": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace, times: true });
    const events = client.stream("events");
    const before = new Date();
    await using subscription = await events.subscribe();
    await events.publish("a");
    const { time } = (await subscription.next())!;
    assert(time !== undefined && time >= before && time <= new Date(), `${time}`);
    assertEquals((await events.read()).records[0]!.time, time);
    const [claim] = await client.group("events", "workers").poll({ maxRecords: 1 });
    assertEquals(claim?.time, time);
    assertEquals(await events.offsetAt(before), 0n);
    assertEquals(await events.offsetAt(new Date(Date.now() + 60_000)), null);
  },

  "accepts a publish only if expectedOffset is the next offset": withClient(async (client) => {
    const events = client.stream("events");
    const { offset } = await events.publish("a", { expectedOffset: 0n });
    assertEquals(offset, 0n);
    const late = events.publishBatch(["b", "c"], { expectedOffset: 0n, key: "k" });
    const error = await assertRejects(() => late, OffsetMismatchError);
    assertEquals([error.tail, error.retryable], [1n, false]);
    assertEquals((await events.publishBatch(["b", "c"], { expectedOffset: 1n })).offset, 1n);
    assertEquals((await events.read()).records.length, 3);
  }),
});

testsOnOneBroker("a position in another log", { durable: true }, {
  "is refused by reads, writes and resumed subscriptions": withClient(async (client) => {
    const events = client.stream("events");
    const { next, logId } = await events.read();
    await events.publish("a", { expectedOffset: next, logId });
    await using first = await events.subscribe();
    const checkpoint = first.checkpoint();
    assertEquals(checkpoint.logIds, { 0: logId! });
    await (await events.subscribe({ resume: checkpoint })).close();
    const other = { expectedOffset: 1n, logId: "7" };
    for (
      const call of [
        () => events.read({ from: 1n, logId: "7" }),
        () => events.publish("b", other),
        () => events.commit("b", other),
        () => events.trim(1n, other),
        () => events.subscribe({ resume: { ...checkpoint, logIds: { 0: "7" } } }),
      ]
    ) assertEquals((await assertRejects(call, FelixError)).detail?.reason, "recreated");
    await assertRejects(() => events.publish("b", { logId }), InvalidArgumentError);
    assertEquals((await events.read({ logId })).records.length, 1);
  }),
  "fails the condition of a cache write": withClient(async (client) => {
    const cache = client.cache("sessions");
    await cache.put("k", "a");
    const { version, logId } = (await cache.entry("k"))!;
    assertEquals(await cache.putIf("k", "b", version, { logId: "7" }), null);
    assertEquals(await cache.deleteIf("k", version, { logId: "7" }), false);
    assertEquals(await cache.deleteIf("k", version, { logId }), true);
  }),
});

testsOnOneBroker("versioned cache values", { durable: true }, {
  "putIf and deleteIf apply only if the key's version matches": withClient(async (client) => {
    const cache = client.cache("sessions");
    assertEquals(await cache.entry("k"), null);
    const first = await cache.putIf("k", "a", "absent");
    assert(first !== null);
    assertEquals(await cache.putIf("k", "b", "absent"), null);
    const { version, text } = (await cache.entry("k"))!;
    assertEquals([version, text()], [first, "a"]);
    await cache.put("k", "c");
    assertEquals(await cache.putIf("k", "d", first), null);
    assertEquals(await cache.deleteIf("k", first), false);
    const second = (await cache.entry("k"))!.version;
    const third = await cache.putIf("k", "d", second, { ttlMs: 60_000 });
    assertEquals(await cache.getText("k"), "d");
    assertEquals(await cache.deleteIf("k", third!), true);
    assertEquals(await cache.get("k"), null);
    await assertRejects(() => cache.putIf("k", "a", "absent", { ttlMs: 0 }), InvalidArgumentError);
  }),
});
