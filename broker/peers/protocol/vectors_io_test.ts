// Each test vector of spec/replication.md §21 decodes to its described message and re-encodes to
// the same bytes.

import { assertEquals } from "@std/assert";
import { RecordKind, RecordRun } from "@felix/storage";
import { ByteWriter } from "@felix/wire";
import { decodeFrame, encodeFrame } from "./frames.ts";
import type { PeerFrame, PeerMessage } from "./frames.ts";
import { Kind } from "./kinds.ts";
import { payloadRunOf, VECTORS } from "./testing/vectors_fixture.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const orders = { tenant: "t1", namespace: "ns", name: "orders", shard: 3, generation: 7 };
const kv = { ...orders, name: "kv", shard: 0 };
const payloads = [bytes("a"), bytes("bb")];
const plain = payloads.map((payload) => ({ payload, kind: RecordKind.plain }));
const epochs = [{ generation: 6, start: 90 }, { generation: 7, start: 101 }];
const batch = { first: 100, records: RecordRun.of(plain), commit: null, epochs: [] };
const unmarked = batch;
const cacheOp = { shard: kv, key: "k", ttlMs: 0n, condition: "none", credential: null } as const;
const publish = { shard: orders, ack: "on_commit", payloads: payloadRunOf(payloads) } as const;

const [alice, micros] = [bytes("alice"), 1_700_000_000_000_000];
const timed = plain.map((record, at) => ({ ...record, timestampMicros: micros + at }));
const header = Uint8Array.fromHex("00000000010001610000000131");
const generation = { payload: Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 7) };

/** The expected message of each test vector, in the order of the specification's table. */
const MESSAGES: readonly PeerMessage[] = [
  { kind: 5, node: "broker-a" },
  { kind: 27, node: "broker-a", bits: 0xffn },
  { kind: 28, node: "broker-b", bits: 0xffn },
  { kind: 1, ...publish, credential: null },
  { kind: 22, ...publish, credential: "tok" },
  { kind: 2, first: 10, last: 11 },
  { kind: 2, first: 1, last: 0 },
  { kind: 3, code: "unauthorized", detail: "no" },
  { kind: 4, node: "b", address: "h:1", generation: 2 },
  { kind: 7, shard: orders, log: "stream", ...unmarked },
  {
    kind: 25,
    shard: orders,
    log: "stream",
    ...batch,
    records: RecordRun.of([
      { payload: payloads[0]!, tag: { producerId: 5n, sequence: 1n, length: 2 } },
      { payload: payloads[1]!, kind: RecordKind.batchContinuation },
    ]),
  },
  { kind: 26, shard: orders, log: "stream", ...batch, commit: 101 },
  { kind: 32, shard: orders, log: "stream", ...batch, commit: 101, epochs },
  { kind: 8, durable: 102 },
  { kind: 9, code: "log_gap", expected: 95, detail: "gap" },
  { kind: 10, shard: orders, base: 64 },
  { kind: 24, shard: orders, log: "stream", base: 64 },
  { kind: 29, shard: orders, log: "stream" },
  { kind: 30, end: 102, commit: 101, lastGeneration: 7 },
  { kind: 33, shard: orders, log: "stream", from: 100, maxBytes: 1_048_576 },
  { kind: 23, ...cacheOp, operation: "put", value: bytes("v"), ttlMs: 1000n, credential: "tok" },
  { kind: 12, value: bytes("v") },
  { kind: 12, value: null },
  { kind: 34, ...cacheOp, operation: "put", value: bytes("v"), condition: { version: 4n } },
  { kind: 35, applied: true, version: 5n, value: null },
  { kind: 38 },
  { kind: 39 },
  { kind: 6, node: "broker-b" },
  {
    kind: 28,
    node: "broker-b",
    bits: 0x3dffn,
    storageIdentity: new Uint8Array(16).fill(7),
    nodeIncarnation: 9n,
  },
  { kind: 28, node: "broker-b", bits: 0x800n, nodeIncarnation: null },
  { kind: 11, ...cacheOp, operation: "get", value: bytes("") },
  {
    kind: 23,
    ...cacheOp,
    operation: "counter_add",
    value: new Uint8Array(8).fill(255),
    credential: "tok",
  },
  { kind: 13, code: "unavailable", detail: "no" },
  {
    kind: 34,
    ...cacheOp,
    operation: "put",
    value: bytes("v"),
    credential: "tok",
    condition: "absent",
  },
  { kind: 35, applied: false, version: null, value: bytes("v") },
  { kind: 14, shard: kv, log: "cache", ...unmarked },
  { kind: 15, shard: kv, base: 64 },
  { kind: 16, shard: orders, log: "group_cursors", ...unmarked },
  { kind: 17, shard: orders, base: 64 },
  { kind: 18, shard: orders, log: "group_dead_letters", ...unmarked },
  { kind: 19, shard: orders, base: 64 },
  { kind: 20, shard: kv, log: "counters", ...unmarked },
  { kind: 21, shard: kv, base: 64 },
  {
    kind: 25,
    shard: orders,
    log: "stream",
    ...batch,
    publishers: new Map([[0, alice]]),
  },
  {
    kind: 25,
    shard: orders,
    log: "stream",
    ...batch,
    records: RecordRun.of([{ ...generation, kind: RecordKind.generationStart }]),
  },
  {
    kind: 25,
    shard: orders,
    log: "stream",
    ...batch,
    records: RecordRun.of([{ payload: payloads[0]!, kind: RecordKind.commit }]),
    publishers: new Map([[0, alice]]),
  },
  { kind: 26, shard: kv, log: "cache", ...batch, commit: 101 },
  { kind: 32, shard: orders, log: "stream", ...batch, epochs },
  {
    kind: 36,
    shard: orders,
    log: "stream",
    ...batch,
    records: RecordRun.of(timed),
    commit: 101,
    epochs,
  },
  { kind: 31, shard: orders, log: "stream", from: 100, maxBytes: 1_048_576 },
  { kind: 37, shard: orders, log: "stream", from: 100, maxBytes: 1_048_576 },
  { kind: 29, shard: orders, log: "group_dead_letters" },
  { kind: 29, shard: orders, log: "stream" },
  { kind: 7, shard: orders, log: "stream", ...unmarked },
  { kind: 22, ...publish, payloads: payloadRunOf([payloads[0]!]), credential: "tok" },
  { kind: 1000, node: "broker-a", ticket: new Uint8Array(16).fill(1) },
  { kind: 1001, ticket: new Uint8Array(16).fill(1), challenge: new Uint8Array(32).fill(2) },
  { kind: 1002, proof: new Uint8Array(32).fill(3) },
  { kind: 1003 },
  { kind: 1004, ...publish, credential: "tok", blocks: payloadRunOf([header, bytes("")]).parts },
  {
    kind: 1005,
    shard: orders,
    log: "stream",
    ...batch,
    commit: 101,
    epochs,
    records: RecordRun.of([
      { ...timed[0]!, extension: Uint8Array.of(3, ...bytes("bob"), ...header) },
      timed[1]!,
    ]),
  },
  { kind: 1010, shard: orders, log: "cache" },
  { kind: 1011, end: 102, commit: 101, lastGeneration: 7 },
  { kind: 1012, shard: orders, log: "cache" },
  { kind: 1013, shard: orders, log: "stream" },
  { kind: 1014, end: 102, commit: 101, lastGeneration: 7, base: 60, leaderBase: 64 },
];

Deno.test("every test vector in the specification has an expected message", () => {
  assertEquals(VECTORS.length, MESSAGES.length);
});

VECTORS.forEach(({ kind, what, frame }, at) => {
  Deno.test(`the spec's frame of kind ${kind} round-trips: ${what}`, () => {
    const read: PeerFrame = decodeFrame({ kind, body: frame.subarray(12) });
    assertEquals(read.message, MESSAGES[at]!);
    assertEquals(read.incarnation, kind === Kind.incarnated ? 5 : null);
    const out = new ByteWriter();
    encodeFrame(out, read.correlation, read.message, read.incarnation);
    assertEquals(out.take(), frame);
  });
});
