// Dead jobs are retried one by one where a broker has no request for many.

import { assertEquals } from "@std/assert";
import { UnsupportedError } from "../errors/classes.ts";
import type { QueueLink } from "./queue_link.ts";
import { retryDead } from "./retry_dead.ts";

Deno.test("an older broker gets a redrive for each dead job", async () => {
  const dead = Array.from({ length: 150 }, (_, at) => BigInt(at));
  const asked: bigint[] = [];
  const refusal = new UnsupportedError({ message: "", operation: "", feature: "deno.job_retry" });
  const link = {
    ask: () => Promise.reject(refusal),
    redrive: ({ offset }: { offset: bigint }) => Promise.resolve(asked.push(offset) > 1),
  };
  assertEquals([await retryDead(link as unknown as QueueLink, 0, dead, {}), asked], [149, dead]);
});
