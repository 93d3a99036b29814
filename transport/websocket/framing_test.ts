// WebSocket framing: the examples of RFC 6455 §5.7, every violation, and arbitrary input.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { MAX_RECORD_BYTES } from "../qmux/frames.ts";
import { bytesOf, pattern } from "../testing/pair.ts";
import { WebSocketFraming } from "./framing.ts";

const HELLO = [...bytesOf("Hello")];
const MASKED_HELLO = [0x85, 0x37, 0xfa, 0x21, 0x3d, 0x7f, 0x9f, 0x4d, 0x51, 0x58];

function decode(role: "client" | "server", bytes: ArrayLike<number>, chunkBytes = 1) {
  const framing = new WebSocketFraming(role);
  const input = Uint8Array.from(bytes);
  const records: number[][] = [];
  const losses: string[] = [];
  for (let at = 0; at < input.length; at += chunkBytes) {
    framing.decode(input.subarray(at, at + chunkBytes), {
      receive: (record) => records.push([...record]),
      lose: (reason) => losses.push(reason),
    });
  }
  return { framing, records, losses };
}

Deno.test("websocket framing: masked, fragmented and empty messages are decoded", () => {
  assertEquals(decode("server", [0x82, ...MASKED_HELLO]).records, [[0x40, 5, ...HELLO]]);
  const [start, ping, end] = [[2, 3, 72, 101, 108], [0x89, 1, 7], [0x80, 2, 108, 111]];
  const { records } = decode("client", [0x82, 0, ...start, ...ping, ...end]);
  assertEquals(records, [[0x40, 5, ...HELLO]]);
});

Deno.test("websocket framing: only the latest ping is answered", () => {
  const { framing } = decode("server", [0x89, 0x80, 0, 0, 0, 0, 0x89, ...MASKED_HELLO]);
  assertEquals([...framing.encode(new Uint8Array(0), false)], [0x8a, 5, ...HELLO]);
  assertEquals(framing.owesPong, false);
});

Deno.test("websocket framing: an invalid frame header closes with the matching status", () => {
  const mask = [0, 0, 0, 0];
  const cases: [what: string, bytes: number[], status: number][] = [
    ["close", [0x88, 0x80, ...mask], 1000],
    ["unmasked", [0x82, 1], 1002],
    ["reserved bit", [0xc2, 0x81, ...mask], 1002],
    ["unknown opcode", [0x8b, 0x81, ...mask], 1002],
    ["stray continuation", [0x80, 0x81, ...mask], 1002],
    ["message in a message", [2, 0x80, ...mask, 0x82, 0x81, ...mask], 1002],
    ["fragmented ping", [9, 0x81, ...mask], 1002],
    ["long ping", [0x89, 0xfe, 0, 126, ...mask], 1002],
    ["text", [0x81, 0x81, ...mask], 1003],
    ["one byte too long", [0x82, 0xfe, 0x3f, 0xff, ...mask], 1009],
    ["2^64 - 1 bytes", [0x82, ...Array(9).fill(0xff), ...mask], 1009],
    ["too long in fragments", [2, 0x81, ...mask, 0, 0x80, 0xfe, 0x3f, 0xfe, ...mask], 1009],
  ];
  for (const [what, bytes, status] of cases) {
    const { framing, losses } = decode("server", bytes);
    const close = [...framing.encode(new Uint8Array(0), true)];
    assertEquals([losses.length, close], [1, [0x88, 2, status >> 8, status & 0xff]], what);
  }
  assertEquals(decode("client", [0x82, ...MASKED_HELLO]).losses.length, 1);
});

Deno.test("websocket framing: records survive any split, in both directions", async () => {
  const size = fc.oneof(fc.integer({ min: 1, max: 300 }), fc.constant(MAX_RECORD_BYTES));
  const chunk = fc.integer({ min: 1, max: 20_000 });
  await fc.assert(fc.property(fc.array(size, { maxLength: 4 }), chunk, (sizes, chunkBytes) => {
    const records = sizes.map((size) => [0x40 | size >> 8, size & 0xff, ...pattern(size)]);
    for (const [from, to] of [["client", "server"], ["server", "client"]] as const) {
      const frames = new WebSocketFraming(from).encode(Uint8Array.from(records.flat()), false);
      assertEquals(decode(to, frames, chunkBytes).records, records);
    }
  }));
});

Deno.test("websocket framing: arbitrary input never throws, and closes at most once", async () => {
  const byte = fc.oneof(fc.constantFrom(0, 1, 2, 0x7e, 0x80, 0x82, 0x89), fc.nat(255));
  const role = fc.constantFrom("client" as const, "server" as const);
  await fc.assert(
    fc.property(role, fc.array(byte, { maxLength: 200, size: "max" }), (role, bytes) => {
      const { records, losses } = decode(role, bytes);
      assert(losses.length <= 1);
      assertEquals(decode(role, bytes, 200).records, records);
    }),
    { numRuns: 2000 },
  );
});
