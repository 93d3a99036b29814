// The comparison of Redis and Felix must not depend on the random ids that Felix gives to jobs.

import { assertEquals } from "@std/assert";
import { withKeys } from "./side.ts";

Deno.test("a job's id is masked wherever it has dots, and the rest of the message stays", () => {
  const messages = (id: string) => [
    `Lock mismatch for job ${id}. Cmd moveToWait from active`,
    `Job ${id} is not in the failed state. reprocessJob`,
    `Job ${id} waits for job ${id}. It took 7 tries, unlike job 77.`,
  ];
  for (const id of ["7", ".dbEuqpO4ANb1UEh2", "abc.", "ab.c", "a..b", "..a..", "a.b+~0f"]) {
    const keys = new Map([[id, "job-1"]]);
    assertEquals(messages(id).map((text) => withKeys(text, keys)), messages("job-1"));
  }
});
