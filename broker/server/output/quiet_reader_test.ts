// The probe schedule of an idle event stream, second by second.

import { assertEquals } from "@std/assert";
import { QuietReader } from "./quiet_reader.ts";

/** The seconds at which a probe is written, given events in the seconds listed in `active`. */
function writes(reader: QuietReader, seconds: number, active: readonly number[] = []): number[] {
  const all = Array.from({ length: seconds }, (_, second) => second);
  return all.filter((second) => reader.due(second * 1000, active.includes(second)));
}

Deno.test("an idle reader is probed for liveness at growing intervals, up to a maximum", () => {
  assertEquals(writes(new QuietReader(2, 30_000), 120), [
    ...[3, 4, 9, 10, 20, 21, 41, 42, 72, 73, 103, 104],
  ]);
});

Deno.test("a reader that receives events is not probed", () => {
  const always = Array.from({ length: 100 }, (_, second) => second);
  assertEquals(writes(new QuietReader(2, 30_000), 100, always), []);
  assertEquals(writes(new QuietReader(16, Infinity), 100, [50]), [3, 4, 44, 45, 80, 81]);
});
