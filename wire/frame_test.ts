// Single frames: header fields, and the error code for each kind of invalid frame.

import { assertEquals } from "@std/assert";
import { ByteWriter } from "./byte_writer.ts";
import * as features from "./features.ts";
import * as flags from "./flags.ts";
import { assertKnownFlags, beginFrame, decodeFrame, endFrame, writeFrameHeader } from "./frame.ts";
import { errorCodeOf } from "./testing/error_fixture.ts";

Deno.test("a frame header is twelve bytes, and its length field can be filled in later", () => {
  const out = new ByteWriter(1);
  out.u8(0xaa);
  const start = beginFrame(out, 0x0049);
  out.ascii("hello");
  endFrame(out, start);
  writeFrameHeader(out, 0x7fff, 0xffff);
  assertEquals(
    out.written().toHex(),
    "aa464c5831000100490000000568656c6c6f464c583100017fff0000ffff",
  );
  const frame = decodeFrame(out.written().subarray(1));
  assertEquals([frame.flags, new TextDecoder().decode(frame.payload)], [0x49, "hello"]);
});

Deno.test("each invalid frame yields a specific error code", () => {
  const cases: [string, string][] = [
    ["", "incomplete"],
    ["464c583100010000000000", "incomplete"],
    ["464c58310001000000000001", "incomplete"],
    ["464c58320001000000000000", "invalid_magic"],
    ["464c58310002000000000000", "unsupported_version"],
    ["464c58310001800000000000", "unknown_flags"],
    ["464c583100017fff00000000", "read"],
    ["464c5831000100000000000000", "read"],
  ];
  for (const [hex, code] of cases) {
    assertEquals(errorCodeOf(() => decodeFrame(Uint8Array.fromHex(hex))), code, hex);
  }
  assertEquals(errorCodeOf(() => assertKnownFlags(0x8010)), "unknown_flags");
  assertEquals(errorCodeOf(() => assertKnownFlags(0x7fff)), "read");
});

Deno.test("flag bits match the specification and are distinct", () => {
  const bits = Object.entries(flags).filter(([name]) => name.startsWith("FLAG_"));
  assertEquals(bits.length, 16);
  assertEquals(
    bits.reduce((all, [, bit]) => all + bit, 0),
    flags.KNOWN_FLAGS | flags.FLAG_EXTENDED,
  );
  assertEquals(flags.ORIGINAL_FLAGS, 7);
});

Deno.test("feature bits match the specification and are distinct and unsigned", () => {
  const low = Object.entries(features).filter(([name]) => /^FEATURE_(?!HI_)/.test(name));
  const high = Object.entries(features).filter(([name]) => name.startsWith("FEATURE_HI_"));
  assertEquals([low.length, high.length], [32, 9]);
  assertEquals(low.reduce((all, [, bit]) => all + bit, 0), 0xffff_ffff);
  assertEquals(high.reduce((all, [, bit]) => all + bit, 0), 0x1ff);
  // The published Python client offers all but three features (spec/wire.md §3.6).
  const { FEATURE_ACK_ON_COMMIT, FEATURE_GROUP_PUBLISHER, FEATURE_RECORD_TIMESTAMPS } = features;
  const offered = 0xffff_ffff - FEATURE_ACK_ON_COMMIT - FEATURE_GROUP_PUBLISHER -
    FEATURE_RECORD_TIMESTAMPS;
  assertEquals(offered, 0xfb77_ffff);
});
