// Only a refusal ends readers and workers. The client retries every other error and reports it in
// its status (spec/client.md §7, §14, §16).

import { AuthError, SubscriptionLostError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

/** A token that expired 56 s ago stays valid for 4 s, given the broker's 60 s leeway. */
const ALMOST_OVER_SECONDS = -56;
const PERMISSIONS = ["stream.subscribe:stream:t1/*/*", "cache.read:cache:t1/*/*"];

/** A client whose token is about to expire; `source.next` is the token it gets afterwards. */
async function expiring(broker: DevBroker, options = {}) {
  const first = await broker.mintToken(PERMISSIONS, "p", ALMOST_OVER_SECONDS);
  const source = { next: () => Promise.resolve(first) };
  const states: string[] = [];
  const client = await connectTo(broker, {
    ...options,
    token: () => source.next(),
    hooks: { onStatus: ({ state }) => states.push(state) },
  });
  return { client, source, states };
}

for (const failure of ["fails", "has only an expired token"]) {
  Deno.test(`readers and workers survive a token source that ${failure}`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using writer = await connectTo(broker);
    const { client, source, states } = await expiring(broker);
    await using _ = client;
    await using events = await client.stream("events").subscribe();
    await using watch = await client.cache("sessions").watch({ key: "a" });
    const jobs: string[] = [];
    await using _worker = client.stream("events").group("g").consume((job) => {
      jobs.push(job.text());
    });
    if (failure === "fails") source.next = () => Promise.reject(new Error("502"));
    // Wait until the broker has ended the subscription, the watch and the worker's poll because the
    // token expired.
    await sleep(5000);
    await poll(() => client.status.state === "disconnected", { what: "the outage" });
    const { code, retryable, detail } = client.status.error!;
    assertEquals([code, retryable, detail?.reason], ["unauthenticated", true, "token_unavailable"]);
    await writer.stream("events").publish("meanwhile");
    await writer.cache("sessions").put("a", "meanwhile");
    source.next = () => broker.mintToken(PERMISSIONS);
    assertEquals((await events.readBatch(1))[0]!.text(), "meanwhile");
    for await (const item of watch) {
      if (item.type === "change") break;
    }
    await poll(() => jobs.includes("meanwhile"), { what: "the job" });
    await client.close();
    assertEquals(states, ["connected", "disconnected", "connected", "closed"]);
  });
}

Deno.test("an AuthError from the token source ends readers and workers", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const signedOut = new AuthError("unauthenticated", { message: "signed out", operation: "token" });
  const { client, source } = await expiring(broker);
  await using _ = client;
  const events = await client.stream("events").subscribe({ resumeDeadlineMs: Infinity });
  source.next = () => Promise.reject(signedOut);
  await assertRejects(() => events.readBatch(1), SubscriptionLostError);
  assertEquals(client.status, { state: "disconnected", error: signedOut });
});

Deno.test("`resumeDeadlineMs` given to connect limits how long subscriptions retry", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const { client, source } = await expiring(broker, { subscribe: { resumeDeadlineMs: 50 } });
  await using _ = client;
  const events = await client.stream("events").subscribe();
  await sleep(5000);
  source.next = () => broker.mintToken(PERMISSIONS);
  await assertRejects(() => events.readBatch(1), SubscriptionLostError);
});

Deno.test("the client avoids queueMicrotask, which test runners' fake timers replace", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const real = globalThis.queueMicrotask;
  const held: string[] = [];
  globalThis.queueMicrotask = (task) => {
    const caller = new Error().stack!.split("\n")[2]!;
    if (caller.includes("/client/")) held.push(caller);
    real(task);
  };
  try {
    await client.stream("events").publish("a");
    await client.cache("sessions").put("a", "1");
    await client.queue("events").add(1);
  } finally {
    globalThis.queueMicrotask = real;
  }
  assertEquals(held, []);
});

Deno.test("a connection limit is named in the client's error and in the log", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_MAX_CONNECTIONS_PER_IP: "1" } });
  const shared = { pools: { topology: "shared" } } as const;
  await using _ = await connectTo(broker, shared);
  await assertRejects(() => connectTo(broker, shared), Error, "too many connections");
  await poll(() => (broker.stdout + broker.stderr).includes("FELIX_MAX_CONNECTIONS_PER_IP"));
});
