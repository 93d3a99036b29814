// When a queue without a retention is reported in the log.

import { assertEquals, assertMatch } from "@std/assert";
import { unlimitedQueueCheck } from "./unlimited_queues.ts";

Deno.test("a queue without retention above 1 GiB is logged once, with advice", () => {
  const warnings: string[] = [];
  const check = unlimitedQueueCheck((what) => warnings.push(what));
  const mail = { tenant: "t1", namespace: "shop", stream: "mail" };
  const counts = [1, 1.5, 2, 0, 3].map((gibibytes) => {
    check(new Map([[mail, gibibytes * 1024 ** 3]]));
    return warnings.length;
  });
  assertEquals(counts, [0, 1, 1, 1, 2]);
  assertMatch(
    warnings[0]!,
    /t1\/shop\/mail holds about 1.5 GiB.*queue update mail.*--retention-ms/,
  );
});
