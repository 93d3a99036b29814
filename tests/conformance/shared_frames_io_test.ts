// The keys of a `publishMany` share frames (spec/client.md §5.7). Each record still reaches the
// shard of its key, in order, and fails only for its own key's sake.

import type { FelixClient, PublishResult, StreamHandle } from "@felix/client";
import { FelixError, PublishManyError } from "@felix/client/errors";
import { shardForKey } from "@felix/wire";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const RECORDS = Array.from({ length: 200 }, (_, at) => ({ key: `k${at % 100}`, payload: `${at}` }));

function catalogOf(...counts: number[]) {
  const streams = counts.map((shards) => ({ name: "mail", shards, durable: true }));
  return { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
}

async function framesOf(client: FelixClient, publish: () => Promise<unknown>): Promise<number> {
  const before = client.metrics().publish.requests;
  await publish();
  return Number(client.metrics().publish.requests - before);
}

/** Asserts that each record is in its key's shard, at its receipt, after the key's earlier one. */
async function assertPlaced(
  stream: StreamHandle,
  shards: number,
  outcomes: readonly PromiseSettledResult<PublishResult>[],
): Promise<void> {
  const pages = await Promise.all(
    Array.from({ length: shards }, (_, shard) => stream.read({ shard })),
  );
  assertEquals(pages.flatMap(({ records }) => records).length, RECORDS.length);
  const lastOffsets = new Map<string, number>();
  for (const [at, { key, payload }] of RECORDS.entries()) {
    const outcome = outcomes[at]!;
    if (outcome.status === "rejected") throw outcome.reason;
    const { shard, count } = outcome.value;
    const offset = Number(outcome.value.offset);
    assertEquals([shard, count], [shardForKey(new TextEncoder().encode(key), shards, "modulo"), 1]);
    assertEquals(pages[shard!]!.records[offset]!.text(), payload);
    assertEquals(offset > (lastOffsets.get(key) ?? -1), true);
    lastOffsets.set(key, offset);
  }
}

Deno.test("publishMany sends one frame to each shard", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog: catalogOf(4) });
  await using client = await connectTo(broker);
  const stream = client.stream("mail");
  await stream.routing();
  const frames = await framesOf(client, async () => {
    await assertPlaced(stream, 4, await stream.publishMany(RECORDS));
  });
  assertEquals(frames, 4);
  // No refusal would tell an unacknowledged publish that its shard count is stale.
  assertEquals(await framesOf(client, () => stream.publishMany(RECORDS, { ack: "none" })), 100);
});

Deno.test("a refused key of publishMany fails alone, and the rest keeps its order", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog: catalogOf(1) });
  await using client = await connectTo(broker, { maxFrameBytes: 4096 });
  const stream = client.stream("mail");
  await stream.routing();
  const bad = [{ payload: 5 as never }, { payload: "x".repeat(4096) }, {
    payload: "",
    headers: { "felix.reserved": "" },
  }];
  const records = bad.flatMap((record, at) => [
    { key: `a${at}`, payload: `a${at}` },
    { key: `b${at}`, payload: `b${at}` },
    { key: `bad${at}`, ...record },
  ]);
  const many = assertRejects(() => stream.publishMany(records), PublishManyError);
  await stream.publish("later", { key: "a0" });
  assertEquals(
    (await many).outcomes.map(({ status }) => status),
    bad.flatMap(() => ["fulfilled", "fulfilled", "rejected"]),
  );
  const texts = (await stream.read()).records.map((record) => record.text());
  assertEquals(texts, ["a0", "b0", "a1", "b1", "a2", "b2", "later"]);
});

/** Runs `check` with a client that knows `before` shards of a stream that now has `after`. */
async function withStaleCount(
  before: number,
  after: number,
  check: (stale: StreamHandle, current: StreamHandle) => Promise<void>,
): Promise<void> {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/catalog.json`;
  await Deno.writeTextFile(file, JSON.stringify(catalogOf(before)));
  await using broker = await DevBroker.start({ durable: true, catalog: file });
  await using client = await connectTo(broker);
  await using observer = await connectTo(broker, { reconnect: { attempts: 1 } });
  await client.stream("mail").routing();
  for (const counts of [[], [after]]) {
    await Deno.writeTextFile(file, JSON.stringify(catalogOf(...counts)));
    await broker.reloadCatalog();
    const count = () => observer.stream("mail").routing().then(({ shards }) => shards, () => 0);
    await poll(async () => await count() === (counts[0] ?? 0));
  }
  await check(client.stream("mail"), observer.stream("mail"));
}

for (const [before, after] of [[1, 4], [4, 3]] as const) {
  Deno.test(`publishMany routes each key after ${before} shards became ${after}`, async () => {
    await withStaleCount(before, after, async (stale, current) => {
      await assertPlaced(current, after, await stale.publishMany(RECORDS));
    });
  });
}

Deno.test("a batch or batcher with a stale shard count puts no key in a wrong shard", async () => {
  const publishers = [
    (stream: StreamHandle) => stream.publishBatch(RECORDS),
    async (stream: StreamHandle) => {
      await using batcher = stream.batcher();
      await Promise.all(RECORDS.map(({ key, payload }) => batcher.add(payload, key)));
    },
  ];
  for (const publish of publishers) {
    await withStaleCount(1, 4, async (stale, current) => {
      await assertRejects(() => publish(stale), FelixError, "shard count has changed");
      assertEquals((await current.read({ last: 1 })).records, []);
    });
  }
});

Deno.test("after a recreation, no record of a key is stored behind a later one", async () => {
  const record = (payload: string) => ({ key: "a", payload });
  const firstCalls = {
    many: (stream: StreamHandle) => stream.publishMany([record("1"), ...RECORDS]),
    batch: (stream: StreamHandle) => stream.publishBatch([record("0"), record("1")]),
    async batcher(stream: StreamHandle) {
      const batcher = stream.batcher();
      await Promise.all([batcher.add("0", "a"), batcher.add("1", "a"), batcher.flush()]);
    },
  };
  const expected = { many: ["2"], batch: ["0", "1", "2"], batcher: ["0", "1", "2"] };
  for (const [name, first] of Object.entries(firstCalls)) {
    await withStaleCount(2, 4, async (stale, current) => {
      const [outcome] = await Promise.allSettled([first(stale), stale.publish("2", { key: "a" })]);
      assertEquals(outcome.status, name === "many" ? "rejected" : "fulfilled");
      const shard = shardForKey(new TextEncoder().encode("a"), 4, "modulo");
      const texts = (await current.read({ shard })).records.map((each) => each.text());
      assertEquals(texts, expected[name as keyof typeof expected]);
    });
  }
});

Deno.test("a publishMany without retries routes each key after a recreation", async () => {
  await withStaleCount(1, 4, async (stale, current) => {
    await assertPlaced(current, 4, await stale.publishMany(RECORDS, { retrySafe: false }));
  });
});

const shardOf = (key: string, shards: number) =>
  shardForKey(new TextEncoder().encode(key), shards, "modulo");

/** The payloads of each key in stored order. Asserts that each is in the shard of its key. */
async function storedByKey(stream: StreamHandle, shards: number): Promise<Map<string, string[]>> {
  const stored = [];
  for (let shard = 0; shard < shards; shard++) {
    for (const record of (await stream.read({ shard })).records) {
      assertEquals(shard, shardOf(record.text().split(":")[0]!, shards), record.text());
      stored.push(record.text());
    }
  }
  return Map.groupBy(stored, (text) => text.split(":")[0]!);
}

for (const [before, after] of [[1, 4], [4, 3]] as const) {
  Deno.test(`receipts and order hold after ${before} shards became ${after}`, async () => {
    await withStaleCount(before, after, async (stale, current) => {
      const texts = Array.from({ length: 400 }, (_, at) => `k${at % 8}:${at}`);
      const keyOf = (text: string) => text.split(":")[0]!;
      const calls = [];
      for (const [at, text] of texts.entries()) {
        calls.push(stale.publish(text, { key: keyOf(text), retrySafe: false }));
        if (at % 10 === 9) await sleep(0);
      }
      const shards = (await Promise.all(calls)).map(({ shard }) => shard);
      assertEquals(shards, texts.map((text) => shardOf(keyOf(text), after)));
      assertEquals(await storedByKey(current, after), Map.groupBy(texts, keyOf));
    });
  });
}

Deno.test("a batcher without acks finds the new shard count, and misplaces no key", async () => {
  await withStaleCount(1, 4, async (stale, current) => {
    await using batcher = stale.batcher({ ack: "none" });
    await poll(async () => {
      await Promise.all([..."abcdefgh"].map((key) => batcher.add(`${key}:`, key)));
      return (await storedByKey(current, 4)).size === 8;
    });
  });
});

Deno.test("a publish of one key without an ack is stored despite a stale count", async () => {
  await withStaleCount(1, 4, async (stale, current) => {
    for (const key of "abcdefgh") await stale.publish(`${key}:`, { key, ack: "none" });
    await poll(async () => (await storedByKey(current, 4)).size === 8);
  });
});
