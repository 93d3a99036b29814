// The times of flags such as `--at` and `--since`.

import { assertEquals } from "@std/assert";
import { parseTime } from "./times.ts";

Deno.test("a day that its month lacks is no time", () => {
  for (const text of ["2027-02-30T09:00Z", "2027-02-29T09:00+01:00", "2027-04-31", "2027/4/31"]) {
    assertEquals(parseTime(text), NaN, text);
  }
  assertEquals(parseTime("2028-02-29T23:00-05:00"), Date.UTC(2028, 2, 1, 4));
});
