// The rows of streams, and of the client itself.

import type { FelixClient, PublishResult, StreamHandle } from "@felix/client";
import { after, call, first, HOUR_MS, KEYS, LATER, rowsOn, STREAMS, texts, turnOf } from "./row.ts";
import type { Row } from "./row.ts";

const stream = (client: FelixClient, name: string): StreamHandle => client.stream(name);
const isStored = async (publish: Promise<Pick<PublishResult, "offset">>) =>
  (await publish).offset !== null;
const publishOnce = (log: StreamHandle, id: string) => log.publish("x", { id, dedupeMs: HOUR_MS });
const commit = (log: StreamHandle, key: string) =>
  log.commit("x", { key, changes: { [key]: "v" } });

async function usedProducer(log: StreamHandle) {
  const producer = await log.producer();
  await producer.publish("x");
  return producer;
}

const WRITES = rowsOn("log", stream, {
  "StreamHandle.publish": call((log, key) => isStored(log.publish("x", { key }))),
  "StreamHandle.publish, to a shard": call((log) => isStored(log.publish("x", { shard: 1 }))),
  "StreamHandle.publish, with an id": call(async (log, id) =>
    (await publishOnce(log, id)).duplicate
  ),
  "StreamHandle.publish, with a known id": after(
    publishOnce,
    async (log, id) => (await publishOnce(log, id)).duplicate,
  ),
  "StreamHandle.publish, with a delay": call((log) => isStored(log.publish("x", LATER))),
  "StreamHandle.publish, with ifUnchanged": after(
    (log, subject) => log.read({ subjects: [subject], last: 9 }),
    (log, subject, { checkpoint }) => {
      const ifUnchanged = { subjects: [subject], since: checkpoint! };
      return isStored(log.publish("x", { subject, ifUnchanged }));
    },
  ),
  "StreamHandle.publish, with a stale expectedOffset": after(
    (log) => log.publish("x", { shard: 0 }),
    (log) => log.publish("x", { shard: 0, expectedOffset: 0n }).catch((error) => error.code),
  ),
  "StreamHandle.publishBatch": call((log, key) => isStored(log.publishBatch(KEYS, { key }))),
  "StreamHandle.publishMany": call(async (log) => {
    await log.publishMany(KEYS.map((key) => ({ payload: "x", key })));
  }),
  "StreamHandle.commit": call((log, key) => isStored(commit(log, key))),
  "StreamHandle.state": after(commit, async (log, key) => (await log.state(key, { key })).text()),
  "StreamHandle.producer and IdempotentProducer.close": call(async (log) => {
    await (await usedProducer(log)).close();
  }),
  "IdempotentProducer.publish": after(
    usedProducer,
    (_log, _id, producer) => isStored(producer.publish("x")),
  ),
  "IdempotentProducer.publishBatch": after(
    usedProducer,
    (_log, _id, producer) => isStored(producer.publishBatch(KEYS)),
  ),
  "IdempotentProducer.publishBatches and IdempotentProducer.resolve": after(
    usedProducer,
    async (_log, _id, producer) => {
      const results = await producer.publishBatches([["a"], ["b"]]);
      await producer.resolve();
      return results.length;
    },
  ),
  "StreamHandle.batcher, Batcher.add and Batcher.flush": call(async (log, key) => {
    await using batcher = log.batcher();
    return await Promise.all([isStored(batcher.add("x", key)), batcher.flush()]);
  }),
  "StreamHandle.writable": call((log) => ReadableStream.from(KEYS).pipeTo(log.writable())),
  "Subscription.next, of a new record": call(async (log, subject) => {
    await using live = await log.subscribe({ subjects: [subject] });
    await log.publish("x", { subject });
    return (await live.next())?.text();
  }),
  "Subscription.next, of an idle subscription": after(
    (log, subject) => log.subscribe({ subjects: [subject] }),
    async (log, subject, live) => {
      await log.publish("x", { subject });
      return (await live.next().finally(() => live.close()))?.text();
    },
  ),
});

const TRIMS = rowsOn("trimmed", stream, {
  // A trim needs a shard to itself, and an operation has at most six turns of a row.
  "StreamHandle.trim": after(
    (log, id) => log.publishBatch(["a", "b"], { shard: turnOf(id) % STREAMS.trimmed }),
    async (log, _id, { shard, offset }) => {
      const { oldest } = await log.trim(offset! + 1n, {
        shard: shard!,
        expectedOffset: offset! + 2n,
      });
      return oldest - offset!;
    },
  ),
});

const READS = rowsOn("fixed", stream, {
  "StreamHandle.read": call(async (fixed) => texts((await fixed.read({ shard: 0 })).records)),
  "StreamHandle.read, with a logId": after(
    (fixed) => fixed.read({ shard: 0 }),
    async (fixed, _id, { logId }) =>
      texts((await fixed.read({ shard: 0, from: 1n, logId })).records),
  ),
  "StreamHandle.read, of the last records": call(async (fixed) =>
    texts((await fixed.read({ subjects: ["k.*"], last: 50 })).records).sort()
  ),
  "StreamHandle.offsetAt": call((fixed) => fixed.offsetAt(new Date(0), { shard: 0 })),
  "StreamHandle.ackDurability": call((fixed) => fixed.ackDurability()),
  "StreamHandle.routing": call(async (fixed) => (await fixed.routing()).shards),
  "StreamHandle.subscribe and Subscription.close": call(async (fixed) => {
    await using events = await fixed.subscribe({ start: "earliest" });
    return texts(await first(events, KEYS.length)).sort();
  }),
  "Subscription.readBatch": call(async (fixed) => {
    await using events = await fixed.subscribe({ shard: 0, start: "earliest" });
    return texts(await events.readBatch(1));
  }),
  "Subscription.readable": call(async (fixed) => {
    await using events = await fixed.subscribe({ shard: 1, start: 0n, end: 2n });
    return texts(await Array.fromAsync(events.readable()));
  }),
  "StreamHandle.subscribe with last": call(async (fixed) => {
    await using events = await fixed.subscribe({ subjects: ["k.*"], last: 8 });
    return texts(await first(events, KEYS.length)).sort();
  }),
  "StreamHandle.subscribe with resume": call(async (fixed) => {
    await using before = await fixed.subscribe({ shard: 1, start: "earliest" });
    await before.next();
    await using resumed = await fixed.subscribe({ shard: 1, resume: before.checkpoint() });
    return (await resumed.next())?.text();
  }),
});

const CLIENT = rowsOn("log", (client) => client, {
  "FelixClient.shardOwners": call(async (client) =>
    (await client.shardOwners("stream", "log")).length
  ),
  "FelixClient.refreshTopology": call(async (client) =>
    (await client.refreshTopology()).length > 0
  ),
  "FelixClient.flush": call(async (client) => {
    const [stored] = await Promise.all([
      isStored(client.stream("log").publish("x")),
      client.flush(),
    ]);
    return stored;
  }),
  "FelixClient.stream, with create": call((client) =>
    isStored(client.stream("log", { create: true }).publish("x"))
  ),
});

export const STREAM_ROWS: readonly Row[] = [...WRITES, ...TRIMS, ...READS, ...CLIENT];
