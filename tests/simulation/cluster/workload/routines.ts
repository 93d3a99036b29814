// Client operations that the history checker does not model. Each routine is the only writer of its
// key, group or stream, so it can predict every result. A failed write ends it. Reads are retried,
// so they verify after a fault what was acknowledged before it.

import type { CacheHandle, FelixClient } from "@felix/client";
import { CursorError } from "@felix/client/errors";
import { assert, assertEquals } from "@std/assert";
import { CACHE, CALL_MS, QUEUE } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { EVICTING, EVICTING_BYTES, RETAINED_BYTES, SHARDED, SHARDS } from "../cluster.ts";
import { ignoreFailedCall } from "./liveness.ts";
import type { Scheduler } from "../scheduler.ts";

export interface Context {
  readonly scheduler: Scheduler;
}

/** Throws an `AssertionError` on a wrong result. `id` is unique to the call. */
export type Routine = (client: FelixClient, id: string, context: Context) => Promise<void>;

const CALL = { timeoutMs: CALL_MS };

/** Runs `read` after a random pause, and retries until it succeeds. */
async function readLater<Answer>(read: () => Promise<Answer>): Promise<Answer> {
  for (;;) {
    await sleep(2000 * Math.random() ** 2);
    try {
      return await read();
    } catch (error) {
      ignoreFailedCall(error);
    }
  }
}

const deleteKey: Routine = async (client, key, { scheduler: { random } }) => {
  const cache = client.cache(CACHE);
  const version = await cache.putIf(key, key, "absent", CALL);
  assert(version !== null, "a new key exists");
  assert(!await cache.deleteIf(key, version + 1n, CALL), "deleted at a wrong version");
  assertEquals((await readLater(() => cache.entry(key, CALL)))?.version, version, "the version");
  if (random.chance(0.5)) await cache.delete(key, CALL);
  else assert(await cache.deleteIf(key, version, CALL), "not deleted at its version");
  assertEquals(await readLater(() => cache.getText(key, CALL)), null, "a deleted key");
};

const expireKey: Routine = async (client, key, { scheduler }) => {
  const cache = client.cache(CACHE);
  const [ttlMs, sentMs] = [scheduler.random.pick([300, 6000]), performance.now()];
  await cache.put(key, key, { ...CALL, ttlMs });
  const expiredMs = performance.now() + ttlMs + 1;
  while (!scheduler.hasClockJumped) {
    const askedMs = performance.now();
    const value = await readLater(() => cache.getText(key, CALL));
    if (scheduler.hasClockJumped) break;
    if (value === null) return assert(performance.now() >= sentMs + ttlMs - 1, "expired early");
    assert(askedMs <= expiredMs, "an expired key was read");
  }
};

/** Removes one key's TTL, and clears a prefix beside that key. */
const clearKeys: Routine = async (client, id, { scheduler }) => {
  const cache = client.cache(CACHE) as CacheHandle;
  await cache.put(id, id, { ...CALL, ttlMs: 3_600_000 });
  const isTouched = await cache.touch(id, { ...CALL, ttlMs: null });
  if (scheduler.hasClockJumped && !isTouched) return;
  const prefix = `${id}/`;
  await Promise.all(["a", "b", "c"].map((name) => cache.put(prefix + name, id, CALL)));
  // A slice whose answer was lost is sent again, and then finds fewer keys.
  assert(await cache.clear({ ...CALL, prefix }) <= 3, "cleared other keys");
  const { keys } = await readLater(() => cache.keys({ ...CALL, prefix }));
  assertEquals(keys, [], "cleared keys");
  assertEquals((await readLater(() => cache.entry(id, CALL)))?.remainingMs, null, "a removed TTL");
  await cache.delete(id, CALL);
};

/** Overfills a cache: it returns to its limit, keeps its lock, and no evicted entry comes back. */
const evictKeys: Routine = async (client, id) => {
  const cache = client.cache(EVICTING) as CacheHandle;
  const [lock, value] = ["held\u001fmutex", id.padEnd(EVICTING_BYTES / 4)];
  const keys = Array.from({ length: 6 }, (_, at) => `${id}/${at}`);
  await cache.put(lock, id, CALL);
  await Promise.all(keys.map((key) => cache.put(key, value, CALL)));
  const readAll = () => Promise.all(keys.map((key) => readLater(() => cache.getText(key, CALL))));
  while ((await readLater(() => cache.stats(CALL))).bytes > EVICTING_BYTES);
  const [earlier, later] = [await readAll(), await readAll()];
  for (const [at, found] of later.entries()) {
    assert(found === null || found === value, "a wrong value");
    assert(found === null || earlier[at] !== null, "an evicted entry came back");
  }
  assert(await readLater(() => cache.get(lock, CALL)) !== null, "an evicted lock");
};

/** Tests a new group: delays or dead-letters its first record, then seeks and deletes the group. */
const manageGroup: Routine = async (client, name, { scheduler }) => {
  const { random } = scheduler;
  const group = client.stream(QUEUE).group(name);
  const poll = () => group.poll({ ...CALL, maxRecords: 1, waitMs: 0, visibilityMs: 2000 });
  const state = async () => (await readLater(() => group.describe(CALL))).shards[0]!;
  const [job] = await poll();
  if (job === undefined) return;
  const redelivery = async () => {
    for (let polls = 0; polls < 100; polls++) {
      const [claim] = await readLater(poll);
      if (claim?.offset === job.offset) return claim;
      await claim?.ack(CALL).catch(ignoreFailedCall);
      if (scheduler.hasClockJumped) return null;
    }
    assert(false, `job ${job.offset} is not delivered again`);
  };
  await job.extend(3000, CALL);
  if (random.chance(0.5)) {
    const [delayMs, sentMs] = [random.pick([500, 7000]), performance.now()];
    await job.nack({ ...CALL, delayMs });
    const again = await redelivery();
    if (again === null || scheduler.hasClockJumped) return;
    assert(performance.now() >= sentMs + delayMs - 2, "a delayed job came early");
    assert(again.attempts > job.attempts, "an attempt was forgotten");
  } else {
    await job.deadLetter(CALL);
    assertEquals((await state()).deadLetters, 1, "dead letters");
    const how = random.pick(["redrive", "discard"] as const);
    await group[how](job, CALL);
    assertEquals((await state()).deadLetters, 0, `dead letters after a ${how}`);
    if (how === "redrive") await redelivery();
  }
  const [position] = await group.seek(random.pick(["earliest", "latest"] as const), CALL);
  assertEquals((await state()).committed, position!.offset, "the cursor after a seek");
  await group.delete(CALL);
  assertEquals((await state()).committed, null, "the cursor of a deleted group");
};

/** Checks that retention keeps a shard's newest records, and a trim removes exactly its range. */
const trimShard: Routine = async (client, id, { scheduler: { random } }) => {
  const stream = client.stream(SHARDED);
  const call = { ...CALL, shard: random.below(SHARDS) };
  const values = ["a", "b"].map((suffix) => (id + suffix).padEnd(RETAINED_BYTES / 16));
  const first = (await stream.publishBatch(values, call)).offset!;
  const read = (from: bigint) =>
    stream.read({ ...call, from, end: first + 2n }).then(
      ({ records }) => records.map((record) => record.text()),
      (error) => error instanceof CursorError ? "trimmed" : Promise.reject(error),
    );
  assertEquals(await readLater(() => read(first)), values, "the newest records");
  if (call.shard === 0) return;
  await stream.trim(first + 1n, { ...call, expectedOffset: first + 2n });
  assertEquals(await readLater(() => read(first)), "trimmed", "a trimmed record");
  assertEquals(await readLater(() => read(first + 1n)), values.slice(1), "the record after a trim");
};

export const ROUTINES: readonly Routine[] = [
  deleteKey,
  expireKey,
  clearKeys,
  evictKeys,
  manageGroup,
  trimShard,
];
