// The decompressors against real compressors' output, and at the limits of the budget (K2).

import { assertEquals, assertThrows } from "@std/assert";
import { ErrorCode, KafkaError } from "../errors.ts";
import { CODEC, decompress } from "./compression.ts";
import { COMPRESSED, PLAIN } from "../testing/samples_fixture.ts";

function refusal(codec: number, bytes: Uint8Array, budget = { remainingBytes: 1 << 20 }): number {
  return assertThrows(() => decompress(codec, bytes, budget), KafkaError).code;
}

for (const { name, codec, sizeBytes, bytes } of COMPRESSED) {
  Deno.test(`K2: ${name} decompresses only if its output fits the byte budget`, () => {
    const budget = { remainingBytes: sizeBytes };
    assertEquals(decompress(codec, bytes, budget), PLAIN.slice(0, sizeBytes));
    assertEquals(budget.remainingBytes, 0);
    for (const remainingBytes of [0, sizeBytes - 1]) {
      assertEquals(refusal(codec, bytes, { remainingBytes }), ErrorCode.MESSAGE_TOO_LARGE);
    }
  });
}

Deno.test("Snappy rejects overflowing lengths, wrong sizes and bad copy distances", () => {
  for (
    const bytes of [
      [1, 0xfc, 0xfa, 0xff, 0xff, 0xff, 0],
      [2, 0, 7],
      [1, 4, 7, 7],
      [5, 0, 7, 1, 2],
      [],
    ]
  ) {
    assertEquals(refusal(CODEC.snappy, Uint8Array.from(bytes)), ErrorCode.CORRUPT_MESSAGE);
  }
});

Deno.test("Snappy decodes a copy with a four-byte distance", () => {
  const bytes = Uint8Array.of(3, 0, 7, 0x07, 1, 0, 0, 0);
  assertEquals(decompress(CODEC.snappy, bytes, { remainingBytes: 3 }), Uint8Array.of(7, 7, 7));
});

Deno.test("K2: a failed gzip or zstd decompression uses up the whole byte budget", () => {
  for (const codec of [CODEC.gzip, CODEC.zstd]) {
    const budget = { remainingBytes: 1000 };
    assertEquals(refusal(codec, PLAIN, budget), ErrorCode.CORRUPT_MESSAGE);
    assertEquals(budget.remainingBytes, 0);
  }
});

Deno.test("an unknown compression codec is refused", () => {
  assertEquals(refusal(5, PLAIN), ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
});
