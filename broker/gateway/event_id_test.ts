// The ids of server-sent events.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { checkpointOf, EVENT_ID, eventIdOf } from "./event_id.ts";
import { Problem } from "./problem.ts";

const OFFSETS = { v: 1, stream: "s", next: { 0: "3", 1: "0", 2: "9", 3: "1" } } as const;
const NAMED = { ...OFFSETS, logIds: { 0: "123.2.40", 1: "123.1.0", 2: "123", 3: "1234.1.0" } };
const SHARDS = [0, 1, 2, 3];

Deno.test("an event id holds a checkpoint, without repeating what its log ids share", () => {
  const id = eventIdOf(NAMED, 4)!;
  assertEquals(id, "3.0.9.1-123.2.40_.1.0__1234.1.0");
  assertMatch(id, new RegExp(`^${EVENT_ID.source}$`));
  assertEquals(checkpointOf(id, "s", SHARDS), NAMED);
  assertThrows(() => checkpointOf("3.0.9.1-123", "s", SHARDS), Problem);
});

Deno.test("an event id may have only offsets", () => {
  assertEquals(eventIdOf(OFFSETS, 4), "3.0.9.1");
  assertEquals(checkpointOf("3.0.9.1", "s", SHARDS), OFFSETS);
});
