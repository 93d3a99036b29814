// Selection by subject agrees with a regular expression for each filter, while readers come and go.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { newShard, subscribed } from "../testing/core_fixture.ts";
import { Deferred, HEADROOM_BYTES } from "./envelope.ts";
import type { Envelope } from "./envelope.ts";
import { NO_BLOCK, recordBatchOf, recordsAt } from "./record_batch.ts";
import type { RecordBatch } from "./record_batch.ts";
import { SubjectReaders } from "./subject_readers.ts";
import { SubjectTree } from "./subject_tree.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
/** Two tokens with the same hash. */
const COLLIDING = ["costarring", "liquid"];
const words = fc.constantFrom("a", "b", ...COLLIDING);
const filters = fc.tuple(
  fc.array(fc.oneof(words, fc.constant("*")), { maxLength: 2 }),
  fc.oneof(words, fc.constantFrom("*", ">")),
).map((tokens) => tokens.flat().join("."));
const keys = fc.option(
  fc.array(fc.oneof(words, words, fc.constant("")), { maxLength: 4 }).map((each) => each.join(".")),
);

function matches(filter: string, key: string | null): boolean {
  const pattern = filter.replaceAll(".", "\\.").replaceAll("*", "[^.]+")
    .replace(">", "[^.]+(\\.[^.]+)*");
  return key !== null && new RegExp(`^${pattern}$`).test(key);
}

/** Records whose payload is their key. */
function keyed(...all: (string | null)[]): RecordBatch {
  const blocks = all.map((key) =>
    key === null ? NO_BLOCK : Uint8Array.of(1, ...recordBatchOf([bytes(key)]).body, 0, 0, 0, 0)
  );
  return {
    ...recordBatchOf(all.map((key) => bytes(`${key}`))),
    blocks: recordBatchOf(blocks).body,
  };
}

function textsOf(selected: Envelope | Deferred): string[] {
  if (selected instanceof Deferred) return selected.envelopes().flatMap(textsOf);
  return (selected.offsets ? selected.runs() : [selected]).flatMap(({ storage, base, count }) =>
    recordsAt(storage, HEADROOM_BYTES, count)
      .map((payload, at) => `${base + at}:${new TextDecoder().decode(payload)}`)
  );
}

Deno.test("each reader gets its matches once, in one batch, and a removed one none", async () => {
  const readers = fc.array(
    fc.tuple(fc.array(filters, { minLength: 1, maxLength: 3 }), fc.boolean()),
  );
  await fc.assert(fc.property(readers, fc.array(keys, { minLength: 1 }), (all, published) => {
    const index = new SubjectReaders<number>();
    all.forEach(([own], reader) => index.add(reader, own));
    all.forEach(([, leaves], reader) => leaves && index.remove(reader));
    const seen = all.map((): string[] => []);
    index.offer(newShard().append([keyed(...published)]), (reader, selected) => {
      assertEquals(seen[reader], []);
      seen[reader] = textsOf(selected);
    });
    const expected = all.map(([own, leaves]) =>
      published.flatMap((key, at) =>
        !leaves && own.some((filter) => matches(filter, key)) ? `${at}:${key}` : []
      )
    );
    assertEquals(seen, expected);
  }));
});

Deno.test("a tree frees every branch once its filters are removed", async () => {
  await fc.assert(fc.property(fc.array(filters), (all) => {
    const tree = new SubjectTree<number>();
    all.forEach((filter, value) => tree.add(filter, value));
    all.forEach((filter, value) => tree.remove(filter, value));
    assert(tree.isEmpty);
  }));
});

Deno.test("only matches take up a subscriber's queue, and they retain no other record", () => {
  const shard = newShard();
  const options = { subjects: ["a"], capacityEnvelopes: 1 };
  const [one, other] = [subscribed(shard, "latest", options), subscribed(shard, "latest", options)];
  for (let at = 0; at < 10; at++) shard.append([keyed("b")]);
  shard.append([keyed("a", "b".repeat(10_000), "a")]);
  assertEquals([one.queuedEnvelopes, one.queuedRecords, one.dropped], [1, 2, 0]);
  const [selected] = one.take(64, 1000);
  assert(selected!.envelope.storage.buffer.byteLength < 100);
  assert(selected === other.take(64, 1000)[0], "equal filters share the batch");
  assertEquals(shard.subscribers, 2);
  shard.unsubscribe(one);
  assertEquals(shard.subscribers, 1);
});

Deno.test("a large append that matches whole is not copied for each filter", () => {
  const shard = newShard();
  const readers = ["a.*", "a.>"].map((filter) =>
    subscribed(shard, "latest", { subjects: [filter] })
  );
  const envelope = shard.append([keyed(`a.${"b".repeat(70_000)}`)]);
  for (const reader of readers) assert(reader.take(1, 1)[0] === envelope);
});

Deno.test("readers with different filters share the records that they all match", () => {
  const shard = newShard();
  const story = `news.${"x".repeat(1000)}`;
  const users = Array.from({ length: 40 }, (_, user) => `users.${user}`);
  const readers = users.map((own) => subscribed(shard, "latest", { subjects: ["news.>", own] }));
  shard.append([keyed(story, story, "other", ...users)]);
  const buffers = new Set<ArrayBufferLike>();
  for (const [user, reader] of readers.entries()) {
    assertEquals([reader.queuedEnvelopes, reader.queuedRecords], [1, 3]);
    const taken = reader.take(64, 1 << 20).map(({ envelope }) => envelope);
    assertEquals(taken.flatMap(textsOf), [`0:${story}`, `1:${story}`, `${3 + user}:users.${user}`]);
    assertEquals([reader.queuedEnvelopes, reader.queuedBytes], [0, 0]);
    for (const { storage } of taken) buffers.add(storage.buffer);
  }
  assert([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0) < 10_000);
});

Deno.test("recent records are copied for a reader with filters only when they are sent", () => {
  const shard = newShard();
  const envelope = shard.append([keyed("a", "b")]);
  const reader = subscribed(shard, "earliest", { subjects: ["a"] });
  envelope.storage[HEADROOM_BYTES + 4] = "z".charCodeAt(0);
  assertEquals(textsOf(reader.take(64, 1000)[0]!.envelope), ["0:z"]);
});
