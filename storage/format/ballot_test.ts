// The bytes of a replica's ballot (spec/storage.md §5.6).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { crc32 } from "./crc32.ts";
import { decodeBallot, encodeBallot } from "./ballot.ts";

const GOOD = { generation: 3, leader: "broker-1", holds: true };

Deno.test("an encoded ballot matches the reference bytes", () => {
  assertEquals(
    encodeBallot(GOOD).toHex(),
    "464c424c" + "0001" + "0001" + "0000000000000003" + "0008" + "62726f6b65722d31" + "7cb93038",
  );
});

Deno.test("a ballot round-trips", async () => {
  const name = fc.option(fc.string({ minLength: 1, unit: "grapheme" }), { nil: null });
  await fc.assert(fc.property(fc.maxSafeNat(), name, fc.boolean(), (generation, leader, holds) => {
    const ballot = { generation, leader, holds };
    assertEquals(decodeBallot(encodeBallot(ballot)), ballot);
  }));
});

Deno.test("any changed, missing or added byte of a ballot is refused", () => {
  const good = encodeBallot(GOOD);
  for (let length = 0; length < good.length; length++) {
    assertEquals(decodeBallot(good.subarray(0, length)), null);
  }
  assertEquals(decodeBallot(new Uint8Array([...good, 0])), null);
  for (let bit = 0; bit < good.length * 8; bit++) {
    const bytes = good.slice();
    bytes[bit >> 3]! ^= 1 << (bit & 7);
    assertEquals(decodeBallot(bytes), null, `bit ${bit}`);
  }
});

Deno.test("a ballot with an unknown flag or an oversized generation is rejected", () => {
  const bytes = encodeBallot(GOOD);
  for (const [at, value] of [[7, 3], [8, 1]] as const) {
    const other = bytes.with(at, value);
    new DataView(other.buffer).setUint32(other.length - 4, crc32(other, 0, other.length - 4));
    assertEquals(decodeBallot(other), null);
  }
});
