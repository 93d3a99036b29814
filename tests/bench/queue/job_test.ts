// The job tally: when a backlog is complete, and which jobs it rejects.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { BULK, bulks, JOB_BYTES, JobsLost, makeJob, Tally } from "./job.ts";

Deno.test("every benchmark job has the same JSON size, whatever its sequence number", () => {
  for (const number of [0, 9, 10, 123_456]) {
    assertEquals(JSON.stringify(makeJob(number)).length, JOB_BYTES);
  }
});

Deno.test("the benchmark's batches of jobs contain every job once, in order", () => {
  const made = [...bulks(7, BULK + 1)];
  assertEquals(made.map(({ length }) => length), [BULK, 1]);
  assertEquals(made.flat().map(({ number }) => number - 7), [...Array(BULK + 1).keys()]);
});

Deno.test("a backlog is complete once every job is acked, ignoring duplicates", async () => {
  const tally = new Tally(10, 2);
  tally.begin();
  tally.acknowledged(11);
  tally.acknowledged(11);
  assertEquals([tally.complete, tally.left, tally.repeated], [false, 1, 1]);
  tally.acknowledged(10);
  await tally.done;
  assert(tally.complete && tally.elapsedMs >= 0);
});

Deno.test("the benchmark's tally throws on an ack for a job outside its range", () => {
  assertThrows(() => new Tally(10, 2).acknowledged(12), JobsLost);
});
