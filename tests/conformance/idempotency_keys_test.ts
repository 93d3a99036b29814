// A job's idempotency key is the same whether its time comes with the claim or from a lookup, and
// only a worker's first keys cost a lookup (spec/jobs.md §8).

import type { QueueHandle } from "@felix/client";
import type { QueueLink } from "@felix/client/internal";
import { assert, assertEquals } from "@std/assert";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";

const QUICK_RETRY = { retry: { baseMs: 1, maxMs: 1 }, onError() {} };

/** Counts the lookups of jobs that a queue's handle and its workers send. */
async function countLookups(queue: QueueHandle): Promise<{ count: number }> {
  const link = await (queue as unknown as { link(): Promise<QueueLink> }).link();
  const original = link.ask;
  const counter = { count: 0 };
  Reflect.set(link, "ask", (...args: unknown[]) => {
    if (args[1] === "deno.job_get") counter.count++;
    return Reflect.apply(original, link, args);
  });
  return counter;
}

/** Runs a job in six attempts; a worker looks up the time of its key only for the first ones. */
function keepsItsKey(options: { delayMs?: number }, restarts: boolean) {
  return onQueue(async (queue, client) => {
    const lookups = await countLookups(queue);
    const keys: string[] = [];
    const job = await queue.add(restarts, { id: "a", attempts: 6, ...options });
    await using _ = queue.work(async (job) => {
      if (job.data) await job.restart(false);
      keys.push(await job.idempotencyKey("charge"));
      if (keys.length < 6) throw new Error("again");
    }, { ...QUICK_RETRY, concurrency: 1 });
    await poll(() => keys.length === 6);
    // A poll may have been in flight before the first lookup.
    assert(lookups.count === 1 || lookups.count === 2, `${lookups.count} lookups`);
    const addedMs = (await job.info())!.addedAt!.getTime();
    const { namespace } = client.stream("events");
    const parts = ["t1", namespace, "events", "workers", "0@0", "a", "charge", `${addedMs}`];
    const digest = await crypto.subtle.digest(
      "SHA-256",
      new TextEncoder().encode(JSON.stringify(parts)),
    );
    assertEquals(new Set(keys), new Set([new Uint8Array(digest, 0, 16).toHex()]));
  });
}

testsOnOneBroker("idempotency keys", { durable: true }, {
  "a claim brings the time of a job's key": keepsItsKey({}, false),
  "a claim brings the time of a delayed job's key": keepsItsKey({ delayMs: 50 }, false),
  "a claim brings the time of a restarted job's key": keepsItsKey({}, true),
});
