// Every message kind round-trips, with and without the wrapper that names an incarnation.

import { assert, assertEquals } from "@std/assert";
import { RecordKind, RecordRun } from "@felix/storage";
import type { NewRecord } from "@felix/storage";
import { ByteWriter, encodeRecordBlock } from "@felix/wire";
import fc from "fast-check";
import { decodeFrame, encodeFrame } from "./frames.ts";
import type { PeerMessage } from "./frames.ts";
import { ERROR_NAMES, LOG_NAMES } from "./kinds.ts";
import { VECTORS } from "./testing/vectors_fixture.ts";
import { payloadRunOf } from "./testing/vectors_fixture.ts";

/** Generates plain objects, like those that the decoders return. */
function object<Model extends object>(
  members: { [Name in keyof Model]: fc.Arbitrary<Model[Name]> },
): fc.Arbitrary<Model> {
  return fc.record(members, { noNullPrototype: true }) as fc.Arbitrary<Model>;
}

const text = fc.string({ unit: "binary", maxLength: 20 });
const bytes = fc.uint8Array({ maxLength: 100 });
const safe = fc.maxSafeNat();
const big = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const u32 = fc.nat({ max: 2 ** 32 - 1 });
const credential = fc.string({ unit: "grapheme", minLength: 1, maxLength: 20 });
const exactly = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const log = fc.constantFrom(...LOG_NAMES);
const code = fc.constantFrom(...ERROR_NAMES);
const shard = object({
  tenant: text,
  namespace: text,
  name: text,
  shard: u32,
  generation: safe,
});
const value = fc.option(bytes);

const timestampMicros = safe;
const record: fc.Arbitrary<NewRecord> = fc.oneof(
  object({
    payload: bytes,
    kind: fc.constantFrom(
      RecordKind.plain,
      RecordKind.batchContinuation,
      RecordKind.generationStart,
      RecordKind.commit,
    ),
    timestampMicros,
  }),
  object({
    payload: bytes,
    tag: object({ producerId: big, sequence: big, length: u32 }),
    timestampMicros,
  }),
);
const records = fc.array(record, { minLength: 1 }).map(RecordRun.of);
const extendedRecords = fc.array(
  fc.oneof(
    record,
    object({ payload: bytes, kind: fc.constant(RecordKind.trim), timestampMicros }),
    fc.tuple(record, exactly(9)).map(([each, extension]) => ({ ...each, extension })),
  ),
  { minLength: 1 },
).map(RecordRun.of);
const two = (each: fc.Arbitrary<Uint8Array>) => fc.tuple(each, each).map(payloadRunOf);
const blocks = two(bytes.map((key) => encodeRecordBlock({ key, headers: [] })))
  .map(({ parts }) => parts);
const epochs = fc.uniqueArray(safe, { maxLength: 8 }).chain((generations) =>
  fc.tuple(
    ...generations.toSorted((one, other) => one - other).map((generation) =>
      object({ generation: fc.constant(generation), start: safe })
    ),
  )
);

const cacheOp = {
  shard,
  operation: fc.constantFrom(
    "put",
    "get",
    "delete",
    "counter_add",
    "counter_get",
    "deno.counter_add_expiring",
    "deno.counter_delete",
  ),
  key: fc.string({ maxLength: 1000 }),
  ttlMs: big,
  value: bytes,
};
const publish = {
  shard,
  ack: fc.constantFrom("none", "on_accept", "on_commit"),
  payloads: fc.array(bytes, { maxLength: 5 }).map(payloadRunOf),
};
const condition = fc.oneof(fc.constantFrom("none", "absent"), object({ version: big }));

/** Field generators for each message kind. */
const MEMBERS:
  readonly (readonly [kinds: readonly number[], Record<string, fc.Arbitrary<unknown>>])[] = [
    [[1], { ...publish, credential: fc.constant(null) }],
    [[22], { ...publish, credential }],
    [[2], { first: safe, last: safe }],
    [[3, 13], { code, detail: text }],
    [[4], { node: text, address: text, generation: safe }],
    [[5, 6], { node: text }],
    [[8], { durable: safe }],
    [[9], { code, expected: safe, detail: text }],
    [[10, 15, 17, 19, 21], { shard, base: safe }],
    [[11], { ...cacheOp, credential: fc.constant(null), condition: fc.constant("none") }],
    [[23], { ...cacheOp, credential, condition: fc.constant("none") }],
    [[34], { ...cacheOp, credential: fc.option(credential), condition }],
    [[12], { value }],
    [[35], { applied: fc.boolean(), version: fc.option(big), value }],
    [[24], { shard, log, base: safe }],
    [[27, 28], { node: text, bits: big.map((bits) => bits & ~0xc00n) }],
    [[29, 1010, 1012, 1013], { shard, log }],
    [[30, 1011], { end: safe, commit: safe, lastGeneration: safe }],
    [[1014], { end: safe, commit: safe, lastGeneration: safe, base: safe, leaderBase: safe }],
    [[31, 33, 37], { shard, log, from: safe, maxBytes: u32 }],
    [[36], { shard, log, first: safe, records, commit: fc.option(safe), epochs }],
    [[38, 39, 1003], {}],
    [[1000], { node: text, ticket: exactly(16) }],
    [[1001], { ticket: exactly(16), challenge: exactly(32) }],
    [[1002], { proof: exactly(32) }],
    [[1004], { ...publish, payloads: two(bytes), credential, blocks }],
    [[1005], { shard, log, first: safe, records: extendedRecords, commit: safe, epochs }],
  ];

/** Kinds of record batch that this broker never sends; only the spec's vectors test them. */
const OTHER_RECORDS = [7, 14, 16, 18, 20, 25, 26, 32];

Deno.test("the property test's generators cover every message kind", () => {
  const tried = [...MEMBERS.flatMap(([kinds]) => kinds), ...OTHER_RECORDS, 40];
  const known = new Set(VECTORS.map(({ kind }) => kind));
  assertEquals(new Set(tried), known);
});

for (const [kinds, members] of MEMBERS) {
  Deno.test(`messages of kind ${kinds.join(", ")} survive a round trip`, async () => {
    const messages = object({ kind: fc.constantFrom(...kinds), ...members });
    await fc.assert(fc.property(safe, fc.option(safe), messages, (correlation, life, written) => {
      const message = written as unknown as PeerMessage;
      const incarnation = "shard" in message ? life : null;
      const out = new ByteWriter(1);
      encodeFrame(out, correlation, message, incarnation);
      const frame = out.take();
      const read = decodeFrame({ kind: frame[6]! << 8 | frame[7]!, body: frame.subarray(12) });
      assertEquals(read, { correlation, incarnation, message });
    }));
  });
}

Deno.test("decoded records share the frame's buffer instead of being copied", () => {
  const out = new ByteWriter();
  const shard = { tenant: "t", namespace: "n", name: "s", shard: 0, generation: 1 };
  const records = RecordRun.of([{ payload: new Uint8Array(1_048_576), timestampMicros: 1 }]);
  const batch = { first: 0, records, commit: 0, epochs: [{ generation: 1, start: 0 }] };
  encodeFrame(out, 1, { kind: 36, shard, log: "stream", ...batch }, 5);
  const frame = out.take();
  const { message } = decodeFrame({ kind: 40, body: frame.subarray(12) });
  assert(message.kind === 36 && message.records.body.buffer === frame.buffer);
});
