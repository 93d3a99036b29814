// The command line of the queue bench.

import { assertEquals, assertThrows } from "@std/assert";
import { UsageError } from "../runner.ts";
import { parseQueueOptions } from "./rows.ts";

const names = (...args: string[]): string[] => parseQueueOptions(args).rows.map(({ name }) => name);

Deno.test("queue benchmark workloads are selected by name or prefix", () => {
  const delayed = ["delay", "fire", "timers"];
  assertEquals(names(), ["add", "work-1", "work-8", "work-64", "handlers", "latency", ...delayed]);
  assertEquals(names("work-8", "add"), ["add", "work-8"]);
  assertEquals(names("work"), ["work-1", "work-8", "work-64"]);
});

Deno.test("invalid arguments are rejected", () => {
  for (const args of [["play"], ["--fast"], ["--trials", "0"], ["--trials", "x"]]) {
    assertThrows(() => parseQueueOptions(args), UsageError);
  }
});
