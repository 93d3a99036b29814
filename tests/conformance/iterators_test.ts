// The contract of every async iterator that the client returns (spec/client.md §15): `return` ends
// a waiting `next`, and frees what the server holds. A new iterator needs a row here.

import type { FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { keyvStore } from "@felix/client/keyv";
import { assertEquals } from "@std/assert";
import { z } from "zod";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep, within } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { IN_MEMORY } from "../support/permissions.ts";

type Open = (client: FelixClient) => AsyncIterable<unknown> | Promise<AsyncIterable<unknown>>;

const DONE = { done: true, value: undefined } as const;
const TYPED = { schema: z.number() };
const IDLE_KEYS = { prefix: "idle" };

/** Iterators that wait, because nothing is written while they are open. */
const FEEDS: Record<string, Open> = {
  "subscribe": (client) => client.stream("wide").subscribe(),
  "typed subscribe": (client) => client.stream("wide", TYPED).subscribe(),
  "watch": (client) => client.cache("sessions").watch(IDLE_KEYS),
  "typed watch": (client) => client.cache("sessions", TYPED).watch(IDLE_KEYS),
  "queue events": (client) => client.queue("events").events(),
  "follow": (client) => afterFirst(client.queue("events").job("idle").follow()),
  "follow with create": (client) =>
    afterFirst(client.queue("events", { create: true }).job("idle").follow()),
};

/** Iterators that wait only for their pages. Each has an item. */
const LISTINGS: Record<string, Open> = {
  "jobs": (client) => client.queue("events").jobs("waiting"),
  "jobs with create": (client) => client.queue("events", { create: true }).jobs("waiting"),
  "entries": (client) => client.cache("sessions").entries(),
  "typed entries": (client) => client.cache("sessions", TYPED).entries(),
  "readDeadLetters": (client) => client.stream("events").group("g").readDeadLetters(),
  "typed readDeadLetters": (client) => client.stream("events", TYPED).group("g").readDeadLetters(),
  "Keyv's iterator": (client) => keyvStore(client.cache("sessions")).iterator!(),
};

const ADMIN: Record<string, (admin: AdminClient) => AsyncIterable<unknown>> = {
  "tenants.list": (admin) => admin.tenants.list(),
  "namespaces.list": (admin) => admin.namespaces.list(),
  "streams.list": (admin) => admin.streams.list(),
  "caches.list": (admin) => admin.caches.list(),
  "nodes.list": (admin) => admin.nodes.list(),
  "credentials.list": (admin) => admin.credentials.list(),
  "rbac.policies": (admin) => admin.rbac.policies(),
  "rbac.groupings": (admin) => admin.rbac.groupings(),
  "shards.list": (admin) => admin.shards.list(),
  "shards.watch": (admin) => admin.shards.watch(0n),
};

async function afterFirst<Items extends AsyncGenerator>(items: Items): Promise<Items> {
  await items.next();
  return items;
}

/** Calls `next` twice, and `return` after `meanwhile`. */
async function assertEnds(
  source: AsyncIterable<unknown>,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  const items = source[Symbol.asyncIterator]();
  const waiting = [items.next(), items.next()];
  if (meanwhile !== undefined) await meanwhile();
  const results = await within(Promise.all([...waiting, items.return!()]), "return");
  assertEquals([...results, await items.next()], [DONE, DONE, DONE, DONE]);
}

Deno.test("return ends the iterators of a client", async (test) => {
  await using broker = await DevBroker.start({ durable: true });
  await using writer = await connectTo(broker);
  await writer.queue("events").add(1, { id: "idle" });
  await keyvStore(writer.cache("sessions")).set("k", "1");
  const group = writer.stream("events").group("g");
  await using _member = group.consume(() => "deadLetter");
  await poll(async () => (await group.deadLetters()).length === 1);
  await using client = await connectTo(broker);
  const isIdle = () => client.connections().every(({ streams }) => streams === 0);

  for (const [name, open] of Object.entries(FEEDS)) {
    await test.step(name, async () => {
      await assertEnds(await open(client), () => sleep(200));
      // Only simulated time can show that a long poll has ended before its wait is over.
      const isLongPoll = name.startsWith("follow") || name === "queue events";
      await poll(isIdle, IN_MEMORY && isLongPoll ? { deadlineMs: 500 } : {});
      await (await open(client))[Symbol.asyncIterator]().return!();
      await poll(isIdle);
    });
  }
  for (const [name, open] of Object.entries(LISTINGS)) {
    await test.step(name, async () => await assertEnds(await open(client)));
  }
  await test.step("a mirror's changes, which leave the mirror open", async () => {
    for (const cache of [client.cache("sessions"), client.cache("sessions", TYPED)]) {
      await using mirror = await cache.mirror(IDLE_KEYS);
      await assertEnds(mirror.changes(), () => sleep(200));
      await writer.cache("sessions").put("idle", "1");
      await poll(() => mirror.has("idle"));
      await writer.cache("sessions").delete("idle");
    }
  });
  await test.step("readable, whose reader cancels", async () => {
    for (const stream of [client.stream("wide"), client.stream("wide", TYPED)]) {
      const reader = (await stream.subscribe()).readable().getReader();
      const waiting = reader.read();
      await sleep(200);
      await reader.cancel();
      assertEquals((await waiting).done, true);
    }
  });
  await test.step("the broker holds only what is still open", async () => {
    await using _subscription = await client.stream("events").subscribe();
    await using _watch = await client.cache("sessions").watch({ key: "idle" });
    for (const name of ["felix_sub_connection_subscribers", "felix_cache_watches"]) {
      await poll(async () => await broker.metric(name) === 1, { what: `${name} of 1` });
    }
  });
});

for (const [name, open] of Object.entries(ADMIN)) {
  Deno.test(`return ends the admin client's ${name}, and aborts its request`, async () => {
    const signals: AbortSignal[] = [];
    const silent = (_: unknown, init?: RequestInit) =>
      new Promise<Response>((_, reject) => {
        const signal = init!.signal!;
        signals.push(signal);
        signal.addEventListener("abort", () => reject(signal.reason));
      });
    const admin = new AdminClient({
      url: "http://127.0.0.1",
      tenant: "t1",
      token: "token",
      fetch: silent,
      timeoutMs: 3_600_000,
    });
    await assertEnds(open(admin), () => poll(() => signals.length > 0));
    await poll(() => signals.every(({ aborted }) => aborted));
    assertEquals(signals.length, 1);
  });
}
