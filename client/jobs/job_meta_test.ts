// The back-off that a job is added with.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "../errors/classes.ts";
import { checkBackoff } from "./job_meta.ts";

Deno.test("a back-off may have one of BullMQ's forms", () => {
  const check = (given: unknown) => checkBackoff(given as never, "queue.add");
  assertEquals(check({ type: "exponential", delay: 500 }), { baseMs: 500, maxMs: 300_000 });
  assertEquals(check({ type: "fixed", delay: 500 }), { baseMs: 500, maxMs: 500 });
  assertEquals(check(500), { baseMs: 500, maxMs: 500 });
  for (const given of [{}, null, "soon", { type: "fixed", delay: "x" }]) {
    assertThrows(() => check(given), InvalidArgumentError);
  }
});
