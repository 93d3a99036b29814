// Blocks of archived ids are stored, so every process must read and write the same bytes.

import { assertEquals } from "@std/assert";
import { type ArchivedId, decodeBlock, describeBlock, encodeBlock } from "./id_block.ts";
import { idHash, mayHold } from "./id_block.ts";

const IDS: ArchivedId[] = [
  { type: "placed", offset: 10, request: 7, id: "order-26" },
  { type: "cancelled", offset: -1, request: 8, id: "größe" },
];
const STORED = Uint8Array.fromHex(
  "0000000003e800000000000b00041391653a0002" +
    "00000000000b00000007000000086f726465722d323600000000000000000008000000076772c3b6c39f65",
);

Deno.test("a stored block of archived job ids decodes, and its Bloom filter matches them", () => {
  const { filter } = describeBlock(STORED);
  const ids = ["order-26", "größe", "order-27"];
  assertEquals(ids.map((id) => mayHold(filter, idHash(id))), [true, true, false]);
  assertEquals(decodeBlock(STORED), IDS);
  assertEquals(encodeBlock(IDS, 1000), STORED);
});
