// The stored encodings are stable byte for byte, and an unknown format version is rejected.

import { assertEquals, assertThrows } from "@std/assert";
import {
  decodeCommittedOffset,
  decodeGroupSnapshot,
  encodeCommittedOffset,
  encodeGroupSnapshot,
  KafkaError,
} from "../mod.ts";

const hex = (text: string) => Uint8Array.fromHex(text.replaceAll(" ", ""));

Deno.test("a committed offset has a fixed encoding", () => {
  const committed = {
    offset: 2 ** 40,
    leaderEpoch: -1,
    metadata: "m",
    incarnation: "i",
    committedAtMs: 9,
  };
  const bytes = hex("0001 0000010000000000 ffffffff 026d 0269 0000000000000009 00");
  assertEquals(encodeCommittedOffset(committed), bytes);
  assertEquals(decodeCommittedOffset(bytes), committed);
  assertThrows(() => decodeCommittedOffset(bytes.with(1, 2)), KafkaError, "format 2");
});

Deno.test("a group snapshot has a fixed encoding", () => {
  const member = {
    memberId: "m",
    groupInstanceId: null,
    clientId: "c",
    clientHost: "h",
    sessionTimeoutMs: 1,
    rebalanceTimeoutMs: 2,
    protocols: [{ name: "p", metadata: Uint8Array.of(7) }],
    assignment: Uint8Array.of(8),
  };
  const snapshot = {
    generationId: 3,
    protocolType: "t",
    protocolName: "p",
    leaderId: "m",
    members: [member],
  };
  const bytes = hex(
    "0001 00000003 0274 0270 026d 02 " +
      "026d 00 0263 0268 00000001 00000002 02 0270 0207 00 0208 00 00",
  );
  assertEquals(encodeGroupSnapshot(snapshot), bytes);
  assertEquals(decodeGroupSnapshot(bytes), snapshot);
});
