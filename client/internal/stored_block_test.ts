// Decoding of the metadata (stamp) that the broker puts in the first header of a Kafka producer's
// record.

import { encodeRecordBlock } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { storedBlock, subjectIn } from "./stored_block.ts";

const OWN = { name: "a", value: Uint8Array.of(1) };

function stamped(flags: number, timeMs: bigint, ...bitmap: number[]) {
  const value = Uint8Array.of(flags, ...new Uint8Array(8), ...bitmap);
  new DataView(value.buffer).setBigInt64(1, timeMs);
  return storedBlock(encodeRecordBlock({ headers: [{ name: "felix.kafka", value }, OWN] }));
}

Deno.test("the header that Kafka writes add is hidden, and gives producerTime and isNull", () => {
  const { headers, producerTime, isNull } = stamped(1, 1_700_000_000_123n, 1);
  assertEquals(headers.map(({ name }) => name), ["a"]);
  assertEquals([producerTime, isNull], [new Date(1_700_000_000_123), true]);
  assertEquals([stamped(0, -1n).producerTime, stamped(0, -1n).isNull], [undefined, false]);
  assertEquals(stamped(0, 2n ** 53n - 1n).producerTime, undefined);
});

Deno.test("a record not written through Kafka keeps its headers and has no producerTime", () => {
  const { headers, producerTime, isNull } = storedBlock(encodeRecordBlock({ headers: [OWN] }));
  assertEquals([headers.length, producerTime, isNull], [1, undefined, undefined]);
  assertEquals(storedBlock(undefined), { headers: [] });
});

Deno.test("a subject is read whatever its length and alphabet", () => {
  const headers = [{ name: "a", value: Uint8Array.of(1) }];
  for (const subject of ["", "orders.1", "größe", "\ufeffa", "x".repeat(64), "x".repeat(257)]) {
    const key = new TextEncoder().encode(subject);
    assertEquals(subjectIn(encodeRecordBlock({ key, headers })), subject);
  }
  assertEquals(subjectIn(encodeRecordBlock({ headers })), undefined);
  assertEquals(subjectIn(undefined), undefined);
});
