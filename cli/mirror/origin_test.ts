// Properties of the origin header, of the copies that carry it, and of the search that reads it
// (spec/mirror.md §2, §5).

import { decodeRecordBlock, encodeRecordBlock, JOB_STAMP_HEADER, shardForKey } from "@felix/wire";
import type { RecordBlock, StreamRecord } from "@felix/wire";
import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import fc from "fast-check";
import { copiesOf } from "./copies.ts";
import { ORIGIN_HEADER, originOf } from "./origin.ts";
import { translate } from "./search.ts";
import type { Definition } from "./state.ts";
import { MemoryCluster } from "./testing/memory_cluster.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
const SAME: Definition = {
  source: "orders",
  sourceShards: 1,
  shards: 1,
  subjects: [],
  without: [],
  keyToken: 0,
};

function recordOf(offset: number, block: RecordBlock = { headers: [] }, micros = 5): StreamRecord {
  const bytes = encodeRecordBlock(block);
  const record = { offset: BigInt(offset), payload: utf8("x"), timestamp_micros: BigInt(micros) };
  return bytes.length === 0 ? record : { ...record, block: bytes };
}

function copy(records: StreamRecord[], offset = 0, own: Partial<Definition> = {}, shard = 0) {
  const to = { definition: { ...SAME, ...own }, shard, offset, hasAppendTime: false };
  return copiesOf({ records, next: 99, logId: "7.1.0" }, to);
}

const number = fc.integer({ min: 0, max: 2 ** 52 });
const bytes = fc.uint8Array({ maxLength: 200 });
const name = fc.oneof(fc.constant(ORIGIN_HEADER), fc.string({ unit: "grapheme", minLength: 1 }));
const headers = fc.array(fc.tuple(name, bytes).map(([name, value]) => ({ name, value })));
const blocks = fc.tuple(fc.option(bytes, { nil: undefined }), headers);

Deno.test("rule 3: a copy names its original, but only at its own offset", async () => {
  const originals = fc.array(fc.tuple(number, number, blocks), { minLength: 1 });
  await fc.assert(fc.property(originals, number, (originals, start) => {
    const records = originals.map(([offset, micros, [key, headers]]) => {
      return recordOf(offset, { key, headers }, micros);
    });
    const copies = copy(records, start);
    for (const [index, [offset, micros, [key, headers]]] of originals.entries()) {
      const block = copies.blocks[index]!;
      const stored = { ...recordOf(start + index), block };
      assertStrictEquals(copies.payloads[index], records[index]?.payload);
      assertEquals(originOf(stored), { offset, micros, logId: "7.1.0" });
      assertEquals(originOf({ ...stored, offset: stored.offset + 1n }), null);
      assertEquals(decodeRecordBlock(block).key, key);
      assertEquals(decodeRecordBlock(block).headers.slice(0, -1), headers);
      const [secondHop] = copy([stored], 3).blocks;
      assertEquals(decodeRecordBlock(secondHop!).headers.slice(0, -1), headers);
    }
  }));
});

Deno.test("no header that an application sends makes `originOf` fail", async () => {
  await fc.assert(
    fc.property(blocks, ([key, headers]) => !originOf(recordOf(1, { key, headers }))),
  );
});

Deno.test("a page is copied up to its first job, and a published id is no job", () => {
  const stamped = (offset: number, kind: number) =>
    recordOf(offset, { headers: [{ name: JOB_STAMP_HEADER, value: Uint8Array.of(kind) }] });
  for (const kind of [0, 1, 2, 0x81]) {
    const { blocks, next, stop } = copy([stamped(0, 3), stamped(1, kind), recordOf(2)]);
    assertEquals([blocks.length, next, stop?.stop.reason], [1, 1, "job"]);
    assertEquals(decodeRecordBlock(blocks[0]!).headers.map(({ name }) => name), [ORIGIN_HEADER]);
  }
});

Deno.test("`without` leaves out the subjects that match", () => {
  const subjects = ["a", "a.b", "a.b.c", "b.x", "b.x.y", "c"];
  const records = subjects.map((subject, at) => recordOf(at, { key: utf8(subject), headers: [] }));
  const { blocks } = copy(records, 0, { without: ["a.>", "*.x"] });
  const kept = blocks.map((block) => new TextDecoder().decode(decodeRecordBlock(block).key));
  assertEquals(kept, ["a", "b.x.y", "c"]);
});

Deno.test("in more shards, a record goes to its key's shard, or stops the wrong one", async () => {
  const token = bytes.map((token) => token.filter((byte) => byte !== 0x2e));
  await fc.assert(fc.property(token, fc.constantFrom(0, 2), (token, keyToken) => {
    const key = Uint8Array.of(...utf8("accounts."), ...token, ...utf8(".paid"));
    const home = shardForKey(keyToken === 0 ? key : token, 6);
    for (let shard = 0; shard < 6; shard++) {
      const wider = { sourceShards: 2, shards: 6, keyToken };
      const { blocks, stop } = copy([recordOf(0, { key, headers: [] })], 0, wider, shard);
      assertEquals(blocks.length, shard === home ? 1 : 0);
      assertEquals(stop?.stop.reason, shard % 2 === home % 2 ? undefined : "other_key");
    }
  }));
});

Deno.test("a translated position neither skips nor repeats a record", async () => {
  // A step is the distance to the next original, or 0 for an offset that holds no record.
  const steps = fc.array(fc.nat(3), { maxLength: 60, size: "max" });
  const cases = fc.tuple(steps, fc.nat(3), fc.nat(60), fc.nat(60), fc.nat(130));
  await fc.assert(fc.property(cases, async ([steps, foreign, oldest, later, wanted]) => {
    const cluster = new MemoryCluster();
    const log = cluster.create("orders");
    let original = -1;
    for (const step of steps) {
      original += step;
      if (step === 0) log.slots.push(null);
      else log.add(utf8(`${original}`), copy([recordOf(original)], log.slots.length).blocks[0]);
    }
    log.publish(...Array(foreign).fill("Infinity"));
    log.oldest = Math.min(oldest, log.slots.length);
    // Retention advances during the search.
    cluster.before = (request) => {
      if (request === "read") log.oldest = Math.min(Math.max(oldest, later), log.slots.length);
    };
    const next = await translate(cluster.stream("orders").shard(0), wanted);
    const rest = log.records.filter(({ offset }) => offset >= next).length;
    assertEquals(rest, log.texts.filter((text) => Number(text) >= wanted).length);
    assert(next <= log.slots.length);
  }));
});
