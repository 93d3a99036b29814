// A worker with fast handlers sends its next poll first, so that the broker prepares the next
// records while the worker handles the current ones.

import { assertEquals } from "@std/assert";
import { until } from "../../testing/fixture.ts";
import type { HeldClaim } from "../claim_types.ts";
import { ClaimWorker, type WorkerSource } from "./worker.ts";
import { resolveWorker } from "./worker_options.ts";

function claimAt(offset: number): HeldClaim {
  const ackInBatch = () => Promise.resolve(true);
  return { shard: 0, offset: BigInt(offset), lapsesMs: 1e15, ackInBatch } as unknown as HeldClaim;
}

Deno.test("after a large poll, the next one is sent before the first handler starts", async () => {
  const events: string[] = [];
  let polls = 0;
  const source: WorkerSource = {
    random: Math.random,
    shards: () => Promise.resolve([0]),
    poll({ maxRecords }) {
      if (++polls === 1) {
        return Promise.resolve(Array.from({ length: maxRecords }, (_, at) => claimAt(at)));
      }
      // Mimics the timing of the TCP transport's writes.
      queueMicrotask(() => setImmediate(() => events.push("sent")));
      return new Promise(() => {});
    },
    ended() {},
  };
  const options = { concurrency: 1, prefetch: 512, heartbeat: false };
  const handler = () => void events.push("handled");
  await using _worker = new ClaimWorker(source, handler, resolveWorker(options), options);
  await until(() => events.length === 257);
  assertEquals(events.indexOf("sent"), 0);
});
