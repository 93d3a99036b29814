// Dead jobs are retried in batches.

import { assertEquals } from "@std/assert";
import { JOB_LIMITS } from "@felix/wire";
import type { QueueLink } from "./queue_link.ts";
import { retryDead } from "./retry_dead.ts";

Deno.test("every dead job is asked for once, and only those that were retried count", async () => {
  const dead = Array.from({ length: JOB_LIMITS.batch + 50 }, (_, at) => BigInt(at));
  const asked: bigint[][] = [];
  const link = {
    ask(_shard: number, _type: string, { offsets }: { offsets: bigint[] }) {
      asked.push(offsets);
      return Promise.resolve({ offsets: offsets.slice(1) });
    },
  };
  assertEquals(await retryDead(link as unknown as QueueLink, 0, dead, {}), dead.length - 2);
  assertEquals([asked.length, asked.flat()], [2, dead]);
});
