// The back-off doubles from its first delay and never passes its maximum.

import { assertEquals } from "@std/assert";
import { backoffMs } from "./backoff.ts";

Deno.test("the delay doubles up to the maximum, however many retries there were", () => {
  const delays = [0, 1, 2, 3, 5000].map((retry) => backoffMs(50, 300, retry));
  assertEquals(delays, [50, 100, 200, 300, 300]);
});
