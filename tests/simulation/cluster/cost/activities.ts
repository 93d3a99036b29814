// Everything that a user can create and finish. Each activity does its work `count` times, and
// leaves nothing that should outlive `EXPIRY_MS`.

import type { FelixClient } from "@felix/client";
import { poll } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";

/** The retention of streams, finished jobs and cache entries. */
export const RETENTION_MS = 20_000;
/** Longer than every expiry: ids stay for seven minutes, and idle groups for eleven. */
export const EXPIRY_MS = 800_000;
export const PADDING = "x".repeat(500);

/** The handles of an application, which it opens once and keeps through every pause. */
export async function openHandles(cluster: SimulatedCluster, client: FelixClient, name: string) {
  const queue = client.queue<{ kind: string }>(name);
  await poll(() => queue.configure({ retentionMs: RETENTION_MS }));
  const worker = queue.work(async (job) => {
    const { kind } = job.data;
    if (kind === "dies" || (kind === "flaky" && job.attempts === 1)) throw new Error(PADDING);
    if (kind === "parks") await job.waitFor("never");
    if (kind === "waits") await job.waitFor("go");
    if (kind === "parent") await job.children("parts", queue, [{ kind: "plain" }]);
    if (kind === "steps") {
      await job.step("first", () => PADDING);
      await job.progress(50);
      await job.sleep("rest", 2000);
    }
    return PADDING;
  }, { concurrency: 100, onError() {} });
  const events = await queue.events();
  void (async () => {
    for await (const _ of events);
  })().catch(() => {});
  const stream = client.stream("events");
  const producer = await stream.producer();
  return { cluster, client, queue, worker, stream, producer, cache: client.cache("values") };
}

export type Handles = Awaited<ReturnType<typeof openHandles>>;
type Activity = (handles: Handles, count: number) => Promise<unknown>;

let serial = 0;
const names = (length: number) => Array.from({ length }, () => `name-${1e6 + serial++}`);
const each = <Item>(items: readonly Item[], work: (item: Item) => Promise<unknown>) =>
  Promise.all(items.map(work));

export function add({ queue }: Handles, count: number, kind: string, of = (_: string) => ({})) {
  return queue.addMany(names(count).map((name) => ({ data: { kind, PADDING }, ...of(name) })));
}

export function worked({ queue }: Handles): Promise<unknown> {
  return poll(async () => {
    const { waiting, active, retrying } = await queue.counts();
    return waiting + active + retrying === 0;
  }, { everyMs: 500, deadlineMs: 120_000 });
}

async function inTurn(count: number, work: (name: string) => Promise<unknown>): Promise<void> {
  for (const name of names(count)) await work(name);
}

export const JOBS: Readonly<Record<string, Activity>> = {
  "jobs": (on, count) => add(on, count, "plain"),
  "awaited results": async (on, count) =>
    await each(await add(on, count, "plain"), (job) => job.result()),
  "ids and keys": (on, count) => add(on, count, "plain", (id) => ({ id, key: id, priority: 1 })),
  "delays": (on, count) => add(on, count, "plain", () => ({ delayMs: 1000 })),
  "cancelled delays": async (on, count) =>
    await each(await add(on, count, "plain", () => ({ delayMs: 1e10 })), (job) => job.cancel()),
  "retries": (on, count) => add(on, count, "flaky"),
  "discarded jobs": async (on, count) => {
    const jobs = await add(on, count, "dies", () => ({ attempts: 1 }));
    await worked(on);
    await each(jobs, (job) => job.cancel());
  },
  "drained jobs": async (on, count) => {
    await worked(on);
    await on.queue.pause();
    await add(on, count, "plain");
    await on.queue.drain();
    await on.queue.resume();
  },
  "steps": (on, count) => add(on, count, "steps"),
  "children": (on, count) => add(on, count, "parent"),
  "sent values": async (on, count) =>
    await each(await add(on, count, "waits"), (job) => job.send("go", PADDING)),
  "schedules": ({ queue }, count) =>
    inTurn(count, async (name) => {
      await queue.schedule(name, { everyMs: 3_600_000 }, { kind: "plain" });
      await queue.unschedule(name);
    }),
};

export const OTHERS: Readonly<Record<string, Activity>> = {
  "records": ({ producer }, count) =>
    each(names(count), (recordKey) => producer.publish(PADDING, { recordKey })),
  "producers": ({ stream }, count) =>
    inTurn(count, async () => {
      await using producer = await stream.producer();
      await producer.publish(PADDING);
    }),
  "subscriptions": ({ stream }, count) =>
    inTurn(count, async () => await (await stream.subscribe()).close()),
  "groups": ({ stream }, count) =>
    inTurn(count, async (name) => {
      const group = stream.group(name);
      await stream.publish(PADDING);
      await each(await group.poll({ maxRecords: 2 }), (claim) => claim.deadLetter());
      await group.delete();
    }),
  "workers": ({ client }, count) =>
    inTurn(count, async () => {
      const queue = client.queue("spare");
      const worker = queue.work(() => {});
      await queue.counts();
      await worker.stop();
    }),
  "expiring entries": ({ cache }, count) =>
    each(names(count), (key) => cache.put(key, PADDING, { ttlMs: RETENTION_MS })),
  "deleted entries": ({ cache }, count) =>
    each(names(count), (key) => cache.put(key, PADDING).then(() => cache.delete(key))),
  "counters": ({ client }, count) =>
    each(names(count), (key) => client.counters("values").add(key, 1, { ttlMs: RETENTION_MS })),
  "watches": ({ cache }, count) =>
    inTurn(count, async (key) => await (await cache.watch({ key })).close()),
  "locks": ({ cache }, count) =>
    inTurn(count, async (key) => await (await cache.tryLock(key))!.release()),
  "clients": ({ cluster, queue: { name } }, count) =>
    inTurn(count, async () => {
      await using client = await cluster.connect();
      await client.queue(name).add({ kind: "plain" });
      await client.cache("values").get("key");
    }),
  "queues": ({ cluster, client }, count) =>
    inTurn(count / 4, async (name) => {
      await cluster.createStream(name);
      await poll(() => client.queue(name).add(PADDING), { everyMs: 200 });
      await cluster.deleteStream(name);
    }),
};
