// Settings that contradict each other, and a stored back-off that does.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "../errors/classes.ts";
import { metaText } from "./job_meta.ts";
import { backoffDelay } from "./job_outcomes.ts";
import type { QueueLink } from "./queue_link.ts";
import { limitsOf } from "./queue_settings.ts";
import { checkStepOptions } from "./steps/run_step.ts";

Deno.test("a back-off with maxMs below baseMs is refused, unless it is already stored", () => {
  const backoff = { baseMs: 5000, maxMs: 1000 };
  const setters = [
    () => limitsOf({ backoff }, 0, 1),
    () => metaText({ backoff }, undefined, "queue.add"),
    () => checkStepOptions({ backoff }, "job.step"),
  ];
  for (const set of setters) assertThrows(set, InvalidArgumentError, "at least its baseMs");
  assertEquals(limitsOf({ backoff: { baseMs: 5, maxMs: 5 } }, 0, 1).max_backoff_ms, 5);

  const link = { core: { random: () => 0.5 } } as QueueLink;
  assertEquals(backoffDelay(link, backoff, 1), backoffDelay(link, { baseMs: 1000 }, 1));
});

Deno.test("claims of the leader are refused beside a limit, but not beside its removal", () => {
  const rate = { max: 1, perMs: 1 };
  for (const limit of [{ concurrency: 1 }, { keyConcurrency: 1 }, { rate }, { keyRate: rate }]) {
    const set = () => limitsOf({ claims: "leader", ...limit }, 0, 1);
    assertThrows(set, InvalidArgumentError, "a limit needs durable claims");
  }
  assertEquals(limitsOf({ claims: "leader", concurrency: null }, 0, 1).claims, "leader");
});
