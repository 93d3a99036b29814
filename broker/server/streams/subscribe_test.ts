// An idle subscription retains its event stream, but not its request stream. A broker may have
// thousands of them.

import { assert } from "@std/assert";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { SendStream } from "@felix/transport";
import { streamIn } from "../../core/testing/core_fixture.ts";
import { StreamRegistry } from "../../core/mod.ts";
import { SendAccount, SendMemory } from "../../memory/send_memory.ts";
import { createBrokerMetrics } from "../../metrics/counters.ts";
import { AnswerBudget } from "../output/answer_budget.ts";
import { watchCache } from "../caches/cache_watch.ts";
import type { ClientConnection, Feed } from "../connection.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { Outbox, WriterPool } from "../output/outbox.ts";
import { subscribe } from "./subscribe.ts";

const scope = { tenant_id: "acme", namespace: "main" };
const client = {
  tenant: "acme",
  flags: 0,
  grants: { allows: () => true },
} as unknown as ClientInfo;
const pool = new WriterPool();

/** A minimal broker context with one stream and one cache. */
function contextOf(): BrokerContext {
  const streams = new StreamRegistry();
  streamIn(streams);
  const watch = {
    resumeOffset: 0,
    pageBytes: 0,
    take: () => undefined,
    missed: null,
    close: () => {},
  };
  const log = { watch: () => ({ kind: "watching", watch }) };
  const cache = { definition: { shards: 1 }, logs: [{ served: log }] };
  return {
    catalog: { streams, caches: { find: () => cache } },
    metrics: createBrokerMetrics({ tenantMetricsMax: 1 }),
    settings: { subQueuePolicy: "drop_new", subscriberQueueCapacity: 8, subscriberQueueBytes: 8 },
    writers: pool,
    sending: new SendMemory(),
    nextSubscriptionId: () => 1n,
    nowMs: () => 0,
    wallMs: () => 0,
  } as unknown as BrokerContext;
}

function sendStream(): SendStream {
  return { write: () => Promise.resolve(), finish: () => Promise.resolve(), reset: () => {} };
}

/** Serves one request. Returns a weak reference to its stream, and the feed that outlives it. */
async function serve(
  request: (connection: ClientConnection, outbox: Outbox) => Promise<void>,
): Promise<{ stream: WeakRef<SendStream>; subscriptions: Map<bigint, Feed> }> {
  const subscriptions = new Map<bigint, Feed>();
  const connection = {
    subscriptions,
    sendAccount: new SendAccount(),
    awaitCapacity: () => null,
    reserveSubscription: () => null,
    releaseSubscription: () => {},
    openEventStream: () => Promise.resolve(sendStream()),
  } as unknown as ClientConnection;
  const stream = sendStream();
  const outbox = new Outbox(stream, pool, new AnswerBudget());
  await request(connection, outbox);
  await outbox.finish();
  return { stream: new WeakRef(stream), subscriptions };
}

/** Collects garbage until `stream` is gone; a stack may hold it for a while by chance. */
async function isCollected(stream: WeakRef<SendStream>): Promise<boolean> {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  for (let round = 0; round < 50; round++) {
    // A `WeakRef` keeps its target alive until the end of the turn that created it.
    await new Promise((resolve) => setTimeout(resolve, round));
    collect();
    if (stream.deref() === undefined) return true;
  }
  return false;
}

Deno.test("an idle subscription does not retain its request stream", async () => {
  const context = contextOf();
  const { stream, subscriptions } = await serve((connection, outbox) => {
    const message = { type: "subscribe", ...scope, stream: "events" } as const;
    return subscribe(context, connection, client, message, outbox);
  });
  assert(await isCollected(stream));
  assert(subscriptions.has(1n));
});

Deno.test("an idle cache watch does not retain its request stream", async () => {
  const context = contextOf();
  const { stream, subscriptions } = await serve((connection, outbox) => {
    const filter = { cache: "sessions", key: "a", retained: false };
    const message = { type: "cache_watch", ...scope, ...filter } as const;
    return watchCache(context, connection, client, message, outbox);
  });
  assert(await isCollected(stream));
  assert(subscriptions.has(1n));
});
