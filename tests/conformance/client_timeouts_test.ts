// In an outage, every call of the client says why it has failed, and a timeout gives the time that
// its caller has waited (spec/client.md §15).

import type { CacheHandle, CallOptions, FelixClient } from "@felix/client";
import { assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const REQUEST_MS = 4000;

const fullCache = (client: FelixClient) => client.cache("sessions") as CacheHandle;

const CALLS: Record<string, (client: FelixClient, limit: CallOptions) => Promise<unknown>> = {
  publish: (client, limit) => client.stream("events").publish("a", limit),
  "publish with a key": (client, limit) =>
    client.stream("events").publish("a", { ...limit, key: "k" }),
  "publish with create": (client, limit) =>
    client.stream("other", { create: true }).publish("a", limit),
  publishBatch: (client, limit) => client.stream("events").publishBatch(["a"], limit),
  producer: async (client, limit) =>
    await (await client.stream("events").producer(limit)).publish("a", limit),
  commit: (client, limit) => client.stream("events").commit("a", { ...limit, changes: { a: "1" } }),
  read: (client, limit) => client.stream("events").read(limit),
  "read by subject": (client, limit) => client.stream("events").read({ ...limit, subjects: ["a"] }),
  "read the last": (client, limit) => client.stream("events").read({ ...limit, last: 1 }),
  subscribe: (client, limit) => client.stream("events").subscribe(limit),
  get: (client, limit) => client.cache("sessions").get("a", limit),
  put: (client, limit) => client.cache("sessions").put("a", "1", limit),
  putIf: (client, limit) => client.cache("sessions").putIf("a", "1", "absent", limit),
  touch: (client, limit) => fullCache(client).touch("a", { ...limit, ttlMs: 1 }),
  clear: (client, limit) => fullCache(client).clear({ ...limit, prefix: "c" }),
  stats: (client, limit) => fullCache(client).stats(limit),
  keys: (client, limit) => client.cache("sessions").keys(limit),
  getOrSet: (client, limit) => client.cache("sessions").getOrSet("b", () => "1", limit),
  tryLock: (client, limit) => client.cache("sessions").tryLock("a", limit),
  watch: (client, limit) => client.cache("sessions").watch({ ...limit, key: "a" }),
  count: (client, limit) => client.counters("sessions").add("n", 1, limit),
  poll: (client, limit) => client.group("events", "g").poll({ ...limit, waitMs: 0 }),
  describe: (client, limit) => client.group("events", "g").describe(limit),
  add: (client, limit) => client.queue("events").add(1, limit),
  request: (client, limit) => client.queue("events").request(1, limit),
  claim: (client, limit) => client.queue("events").claim({ ...limit, waitMs: 0 }),
  counts: (client, limit) => client.queue("events").counts(limit),
  info: (client, limit) => client.queue("events").job("a").info(limit),
  result: (client, limit) => client.queue("events").job("a").result({ timeoutMs: 900, ...limit }),
  cancel: (client, limit) => client.queue("events").job("a").cancel(limit),
  queues: (client, limit) => client.queues(limit),
};

/**
 * What is wrong with the error of a call that cannot reach a broker. Calls that are made together
 * share their lookups, so they have one `startedMs`.
 */
async function problemsOf(name: string, startedMs: number, call: () => Promise<unknown>) {
  const message = await call().then(() => "it succeeded", (error) => error.message);
  const waitedMs = performance.now() - startedMs;
  const reportedMs = Number(/(?:longer than|within) (\d+) ms/.exec(message)?.[1] ?? waitedMs);
  const isExplained = /connect|reach|refused|answer/i.test(message);
  const isOnTime = reportedMs <= waitedMs + 2 && reportedMs >= waitedMs / 2 - 1000;
  return isExplained && isOnTime ? [] : [`${name}, after ${Math.round(waitedMs)} ms: ${message}`];
}

for (const isWarm of [false, true]) {
  Deno.test(`in an outage, ${isWarm ? "a repeated" : "a first"} call says why`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using client = await connectTo(broker, { requestTimeoutMs: REQUEST_MS });
    if (isWarm) {
      const { request: _, "publish with create": __, ...quick } = CALLS;
      await Promise.allSettled(Object.values(quick).map((call) => call(client, {})));
    }
    await broker.kill();
    await poll(() => client.status.state === "disconnected", { what: "the outage" });
    const startedMs = performance.now();
    const problems = [{}, { timeoutMs: 300 }, { timeoutMs: 2 * REQUEST_MS }].flatMap((limit) =>
      Object.entries(CALLS).map(([name, call]) =>
        problemsOf(`${name} ${JSON.stringify(limit)}`, startedMs, () => call(client, limit))
      )
    );
    assertEquals((await Promise.all(problems)).flat(), []);
  });
}
