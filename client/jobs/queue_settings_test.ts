// Settings that contradict each other.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "../errors/classes.ts";
import { limitsOf } from "./queue_settings.ts";

Deno.test("a queue's back-off with maxMs below baseMs is refused", () => {
  const set = () => limitsOf({ backoff: { baseMs: 5000, maxMs: 1000 } }, 0, 1);
  assertThrows(set, InvalidArgumentError, "at least its baseMs");
  assertEquals(limitsOf({ backoff: { baseMs: 5, maxMs: 5 } }, 0, 1).max_backoff_ms, 5);
});
