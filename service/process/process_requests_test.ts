// When a signal counts as a new stop request, and when as a duplicate.

import { assertEquals } from "@std/assert";
import { oncePerRequest } from "./process_requests.ts";

Deno.test("repeats of a signal within one second count as a single request", () => {
  let nowMs = 0;
  const counted: number[] = [];
  const request = oncePerRequest(() => counted.push(nowMs), () => nowMs);
  for (nowMs of [5, 6, 900, 1004, 1005, 1500, 9000]) request("SIGINT");
  assertEquals(counted, [5, 1005, 9000]);
});
