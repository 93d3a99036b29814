// Message encoding: every kind round-trips, the layout stays compatible with running members, and
// any other input fails quickly with a `RaftError`.

import { assert, assertEquals, assertLess, assertThrows } from "@std/assert";
import fc from "fast-check";
import type { Content, Message } from "../core/messages.ts";
import { RaftError } from "../raft_error.ts";
import { ByteWriter } from "./byte_writer.ts";
import { decodeMessage, encodeMessage } from "./message_codec.ts";

const number = fc.maxSafeNat();
const id = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const yes = fc.boolean();
const text = fc.string();
const data = fc.uint8Array({ maxLength: 40 });

/** One generator per kind; a missing kind is a type error. */
const CONTENTS: { [Kind in Content["kind"]]: fc.Arbitrary<Extract<Content, { kind: Kind }>> } = {
  vote_request: fc.record({
    kind: fc.constant("vote_request"),
    pre: yes,
    lastIndex: number,
    lastTerm: number,
    transfer: yes,
  }),
  vote_response: fc.record({ kind: fc.constant("vote_response"), pre: yes, granted: yes }),
  append_request: fc.record({
    kind: fc.constant("append_request"),
    prevIndex: fc.maxSafeNat().map((index) => Math.max(0, index - 10)),
    prevTerm: number,
    commit: number,
    round: number,
    entries: fc.array(
      fc.record({ index: fc.constant(0), term: number, kind: fc.constantFrom(0, 1, 2), data }),
      { maxLength: 5 },
    ),
  }).map((request) => ({
    ...request,
    entries: request.entries.map((entry, at) => ({ ...entry, index: request.prevIndex + at + 1 })),
  })),
  append_response: fc.record({
    kind: fc.constant("append_response"),
    ok: yes,
    matchIndex: number,
    rejectedPrev: number,
    conflictTerm: number,
    conflictIndex: number,
    round: number,
    journalId: text,
    level: fc.integer({ min: 0, max: 65_535 }),
  }),
  snapshot_request: fc.record({
    kind: fc.constant("snapshot_request"),
    index: number,
    indexTerm: number,
    totalBytes: number,
    offset: number,
    data,
  }),
  snapshot_response: fc.record({
    kind: fc.constant("snapshot_response"),
    index: number,
    nextOffset: number,
    done: yes,
    journalId: text,
  }),
  timeout_now: fc.record({ kind: fc.constant("timeout_now") }),
  read_request: fc.record({
    kind: fc.constant("read_request"),
    context: number,
    catchUp: yes,
    journalId: text,
  }),
  read_response: fc.record({
    kind: fc.constant("read_response"),
    context: number,
    index: fc.option(number),
  }),
};

const head = fc.record({ from: id, to: id, term: number });
const messageOf = (content: fc.Arbitrary<Content>): fc.Arbitrary<Message> =>
  fc.tuple(head, content).map(([ends, fields]) => ({ ...ends, ...fields }));
const anyMessage = messageOf(fc.oneof(...Object.values(CONTENTS)));

function encode(message: Message): Uint8Array {
  const writer = new ByteWriter();
  encodeMessage(writer, message);
  return writer.take();
}

/** Decodes arbitrary bytes; only a message or a `RaftError` is acceptable. */
function tryDecode(bytes: Uint8Array): void {
  try {
    decodeMessage(bytes);
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
  }
}

for (const [kind, content] of Object.entries(CONTENTS)) {
  Deno.test(`a ${kind} round-trips`, async () => {
    await fc.assert(fc.property(messageOf(content), (message) => {
      assertEquals(decodeMessage(encode(message)), message);
    }));
  });
}

const u64 = (value: number) => value.toString(16).padStart(16, "0");
const APPEND: Message = {
  kind: "append_request",
  from: 1,
  to: 2,
  term: 5,
  prevIndex: 258,
  prevTerm: 4,
  commit: 257,
  round: 9,
  entries: [
    { index: 259, term: 5, kind: 0, data: new TextEncoder().encode("hi") },
    { index: 260, term: 5, kind: 2, data: new Uint8Array(0) },
  ],
};

Deno.test("an append request encodes to its reference bytes", () => {
  const entries = `${u64(5)}00000000026869${u64(5)}0200000000`;
  assertEquals(
    encode(APPEND).toHex(),
    `020000000100000002${u64(5)}${u64(258)}${u64(4)}${u64(257)}${u64(9)}00000002${entries}`,
  );
});

Deno.test("a vote request encodes to its reference bytes", () => {
  const vote: Message = {
    kind: "vote_request",
    from: 3,
    to: 1,
    term: 2 ** 53 - 1,
    pre: true,
    lastIndex: 7,
    lastTerm: 6,
    transfer: false,
  };
  assertEquals(encode(vote).toHex(), `000000000300000001001fffffffffffff01${u64(7)}${u64(6)}00`);
});

Deno.test("a truncated message or trailing bytes are rejected", async () => {
  await fc.assert(fc.property(anyMessage, (message) => {
    const bytes = encode(message);
    for (let end = 0; end < bytes.length; end++) {
      assertThrows(() => decodeMessage(bytes.subarray(0, end)), RaftError);
    }
    assertThrows(() => decodeMessage(new Uint8Array([...bytes, 0])), RaftError, "trailing");
  }));
});

Deno.test("corrupted and random bytes either decode or throw RaftError", async () => {
  await fc.assert(fc.property(anyMessage, fc.integer({ min: 1, max: 255 }), (message, flip) => {
    const bytes = encode(message);
    for (let at = 0; at < bytes.length; at++) {
      bytes[at]! ^= flip;
      tryDecode(bytes);
      bytes[at]! ^= flip;
    }
  }));
  await fc.assert(fc.property(fc.integer({ min: 0, max: 9 }), fc.uint8Array(), (kind, bytes) => {
    tryDecode(new Uint8Array([kind, ...bytes]));
  }));
});

Deno.test("a huge count or length is rejected without allocating", () => {
  const bytes = encode(APPEND);
  const countAt = 17 + 4 * 8;
  const startMs = performance.now();
  const before = Deno.memoryUsage();
  // Corrupt the entry count, then the first entry's length, with 0xFFFFFFFF.
  for (const at of [countAt, countAt + 4 + 9]) {
    const hostile = bytes.slice();
    hostile.fill(0xFF, at, at + 4);
    const error = assertThrows(() => decodeMessage(hostile), RaftError);
    assertEquals(error.code, "corrupt");
  }
  const { heapTotal, external } = Deno.memoryUsage();
  assertLess(heapTotal + external - before.heapTotal - before.external, 64 * 1024 * 1024);
  assertLess(performance.now() - startMs, 5000);
});

Deno.test("numbers beyond 2^53 are rejected, including entry indexes", () => {
  const bytes = encode({ kind: "timeout_now", from: 1, to: 2, term: 0 });
  for (const term of ["0020000000000000", "8000000000000000", "ffffffffffffffff"]) {
    bytes.set(Uint8Array.fromHex(term), 9);
    assertEquals(assertThrows(() => decodeMessage(bytes), RaftError).code, "out_of_range");
  }
  const last = { ...APPEND, prevIndex: Number.MAX_SAFE_INTEGER - 2 };
  assert(decodeMessage(encode(last)).kind === "append_request");
  const beyond = { ...APPEND, prevIndex: Number.MAX_SAFE_INTEGER - 1 };
  const error = assertThrows(() => decodeMessage(encode(beyond)), RaftError);
  assertEquals(error.code, "out_of_range");
});
