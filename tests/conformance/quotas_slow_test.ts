// Tests every quota through this repository's client (spec/semantics.md §10).

import type { ConnectOptions, FelixClient } from "@felix/client";
import { OverloadedError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const ONCE = { reconnect: { attempts: 1 } };
const ONE_CONNECTION = { ...ONCE, pools: { topology: "shared" } } as const;
const SCOPES = ["TENANT", "PRINCIPAL"] as const;

const start = (env: Record<string, string>) => DevBroker.start({ durable: true, env });

async function connectAs(
  broker: DevBroker,
  subject: string,
  options: Partial<ConnectOptions> = ONCE,
): Promise<FelixClient> {
  const token = await broker.mintFullToken(subject);
  return await connectTo(broker, { token, ...options });
}

async function assertRefused(call: () => Promise<unknown>, setting: string): Promise<number> {
  const { reason, retryAfterMs } = await assertRejects(call, OverloadedError, `(${setting})`);
  assertEquals(reason, "tenant_quota");
  assert(retryAfterMs > 0);
  return retryAfterMs;
}

/**
 * Asserts that a tenant quota also refuses another principal's call, but a principal quota does
 * not.
 */
async function assertShared(call: () => Promise<unknown>, setting: string): Promise<void> {
  if (setting.startsWith("FELIX_TENANT")) await assertRefused(call, setting);
  else await call();
}

const eventually = (call: () => Promise<unknown>) => poll(() => call().then(() => true));
const numbers = (length: number) => Array.from({ length }, (_, at) => `${at}`);
const textsIn = async (client: FelixClient) =>
  (await client.stream("events").read()).records.map((record) => record.text());

/** Every way to write, each with `data` as its only payload. */
function writesOf(client: FelixClient, data = "x"): Record<string, () => Promise<unknown>> {
  const [events, cache] = [client.stream("events"), client.cache("sessions")];
  return {
    publish: () => events.publish(data),
    idempotent: async () => {
      await using producer = await events.producer();
      await producer.publish(data);
    },
    conditional: async () =>
      events.publish(data, { expectedOffset: BigInt((await textsIn(client)).length) }),
    commit: () => events.commit(data),
    job: () => client.queue("events").add(data),
    delayedJob: () => client.queue("events").add(data, { delayMs: 3_600_000 }),
    schedule: () => client.queue("events").schedule("s", { everyMs: 3_600_000 }, data),
    put: () => cache.put("k", data),
    putIf: () => cache.putIf("new", data, "absent"),
    counter: () => client.counters("sessions").add(data, 1n),
  };
}

for (const scope of SCOPES) {
  for (const rate of ["MSGS", "BYTES"]) {
    const setting = `FELIX_${scope}_PUBLISH_${rate}_PER_SEC`;
    Deno.test(`quotas: ${setting} admits a large batch but refuses the next write`, async () => {
      await using broker = await start({ [setting]: "1" });
      await using ada = await connectAs(broker, "user:ada");
      await using bob = await connectAs(broker, "user:bob");
      await ada.stream("events").publishBatch(numbers(100));
      const waitMs = await assertRefused(() => ada.stream("events").publish("x"), setting);
      assertEquals(waitMs <= 5000, scope === "TENANT");
      await assertShared(() => bob.stream("events").publish("y"), setting);
      assertEquals((await textsIn(ada)).includes("x"), false);

      const refused = scope === "TENANT" ? 2 : 1;
      const label = `tenant="t1",quota="${setting.slice(6).toLowerCase()}"`;
      assertEquals(await broker.metric("felix_quota_refusals_total", label), refused);
      assertEquals(await broker.metric("felix_tenant_publish_throttled_total", "refused"), refused);
      await poll(() => broker.stdout.includes("quota exceeded"));
      const lines = broker.stdout.split("\n").filter((line) => line.includes("quota exceeded"));
      assertEquals(lines.length, 1);
      for (const part of [setting, "user:ada"]) assertStringIncludes(lines[0]!, part);
    });
  }

  Deno.test(`quotas: connections are limited per ${scope.toLowerCase()}`, async () => {
    const setting = `FELIX_${scope}_MAX_CONNECTIONS`;
    await using broker = await start({ [setting]: "1" });
    const visit = (subject: string) => async () => {
      await using client = await connectAs(broker, subject, ONE_CONNECTION);
      await client.stream("events").publish("x");
    };
    await using ada = await connectAs(broker, "user:ada", ONE_CONNECTION);
    await ada.stream("events").publish("x");
    await ada.cache("sessions").put("k", "x");
    await assertRefused(visit("user:ada"), setting);
    await assertShared(visit("user:bob"), setting);
    await ada.close();
    await eventually(visit("user:ada"));
  });

  Deno.test(`quotas: subscriptions are limited per ${scope.toLowerCase()}`, async () => {
    const setting = `FELIX_${scope}_MAX_SUBSCRIPTIONS`;
    await using broker = await start({ [setting]: "2" });
    await using ada = await connectAs(broker, "user:ada");
    await using again = await connectAs(broker, "user:ada");
    await using bob = await connectAs(broker, "user:bob");
    const subscription = await ada.stream("events").subscribe();
    await ada.cache("sessions").watch({ key: "k" });
    await assertRefused(() => again.stream("events").subscribe(), setting);
    await assertRefused(() => again.cache("sessions").watch({ key: "k" }), setting);
    await assertShared(() => bob.stream("events").subscribe(), setting);
    await subscription.close();
    await ada.stream("events").subscribe();
    await ada.close();
    await eventually(() => again.stream("events").subscribe());
  });

  Deno.test(`quotas: consumer groups are limited per ${scope.toLowerCase()}`, async () => {
    const setting = `FELIX_${scope}_MAX_GROUPS`;
    await using broker = await start({ [setting]: "1" });
    await using ada = await connectAs(broker, "user:ada");
    await using bob = await connectAs(broker, "user:bob");
    const [first, second] = [ada.group("events", "first"), ada.group("events", "second")];
    await second.describe();
    assertEquals(await first.poll({ waitMs: 0 }), []);
    await assertRefused(() => second.poll({ waitMs: 0 }), setting);
    await assertRefused(() => second.seek("latest"), setting);
    await assertRefused(() => ada.queue("events").add(1), setting);
    await assertShared(() => bob.group("events", "third").poll({ waitMs: 0 }), setting);
    await ada.stream("events").publish("x");
    await (await bob.group("events", "first").poll())[0]!.ack();
    await first.delete();
    await eventually(() => second.poll({ waitMs: 0 }));
  });
}

Deno.test("quotas: a worker whose group exceeds the group limit warns once and waits", async () => {
  await using broker = await start({ FELIX_TENANT_MAX_GROUPS: "1" });
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => warnings.push(text) };
  await using client = await connectTo(broker, { logger });
  await client.group("events", "first").seek("latest");
  await client.stream("events").publish("x");
  await using worker = client.group("events", "second").consume(() => {});
  await poll(async () => await broker.metric("felix_quota_refusals_total") >= 3);
  await client.group("events", "first").delete();
  await poll(() => worker.stats().handled === 1n);
  assertEquals(warnings.map((text) => text.includes("FELIX_TENANT_MAX_GROUPS")), [true]);
});

Deno.test("quotas: a tenant's groups still count toward its limit after a restart", async () => {
  await using broker = await start({ FELIX_TENANT_MAX_GROUPS: "1" });
  {
    await using client = await connectTo(broker);
    await client.group("events", "first").seek("latest");
  }
  await broker.restart();
  await using client = await connectTo(broker, ONCE);
  const pollGroup = (name: string) => client.group("events", name).poll({ waitMs: 0 });
  await assertRefused(() => pollGroup("second"), "FELIX_TENANT_MAX_GROUPS");
  await pollGroup("first");
});

Deno.test("quotas: every kind of write is limited, unless an override exempts it", async (test) => {
  const setting = "FELIX_PRINCIPAL_PUBLISH_BYTES_PER_SEC";
  const FELIX_QUOTA_OVERRIDES = "t1/p:dev:principal_publish_bytes_per_sec=0";
  await using broker = await start({ [setting]: "1", FELIX_QUOTA_OVERRIDES });
  await using backend = await connectTo(broker, ONCE);
  for (const [name, exempt] of Object.entries(writesOf(backend, "y".repeat(100)))) {
    await test.step(name, async () => {
      await using user = await connectAs(broker, `user:${name}`);
      const write = writesOf(user, "x".repeat(100))[name]!;
      await write();
      await assertRefused(write, setting);
      await exempt();
    });
  }
});

Deno.test("quotas: clients wait and retry, and producers and queues keep order", async () => {
  await using broker = await start({
    FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "100",
    FELIX_TENANT_PUBLISH_BURST_MS: "100",
  });
  await using client = await connectTo(broker, { reconnect: { backoffMs: 1 } });
  const events = client.stream("events");
  await events.publishBatch(numbers(40));
  await events.publish("plain");
  await using producer = await events.producer();
  const batches = numbers(20).map((batch) => numbers(5).map((at) => `${batch}.${at}`));
  await Promise.all(batches.map((batch) => producer.publishBatch(batch)));
  for (const job of numbers(5)) await client.queue("events").add(Number(job));
  assertEquals(await textsIn(client), [...numbers(40), "plain", ...batches.flat(), ...numbers(5)]);
  assert(await broker.metric("felix_quota_refusals_total") > 0);
});

Deno.test("quotas: a wait longer than the call's timeout is reported at once", async () => {
  const setting = "FELIX_PRINCIPAL_PUBLISH_MSGS_PER_SEC";
  await using broker = await start({ [setting]: "1" });
  await using client = await connectTo(broker);
  await client.stream("events").publishBatch(numbers(1000));
  // Leave out the idempotent producer: its calls have no timeout by default, so they would wait.
  const { idempotent: _, ...writes } = writesOf(client);
  for (const write of Object.values(writes)) await assertRefused(write, setting);
});

Deno.test("quotas: a client sends no publish until the retry-after time has passed", async () => {
  const setting = "FELIX_TENANT_PUBLISH_MSGS_PER_SEC";
  await using broker = await start({ [setting]: "1" });
  await using client = await connectTo(broker, ONCE);
  const events = client.stream("events");
  await events.publishBatch(numbers(100));
  for (const text of numbers(50)) await assertRefused(() => events.publish(text), setting);
  assert(await broker.metric("felix_quota_refusals_total") < 10);
});

testWithPermissions("quotas: the development command accepts quota settings", async () => {
  const setting = "FELIX_TENANT_MAX_SUBSCRIPTIONS";
  const env = { FELIX_QUOTA_OVERRIDES: "t1:tenant_max_subscriptions=1" };
  await using broker = await DevBroker.start({ launcher: true, env });
  await using client = await connectTo(broker, ONCE);
  await client.stream("events").subscribe();
  await assertRefused(() => client.stream("events").subscribe(), setting);
});

for (const limit of ["1", "3"]) {
  Deno.test(`quotas: every kind of call works within a limit of ${limit} connections`, async () => {
    await using broker = await start({ FELIX_PRINCIPAL_MAX_CONNECTIONS: limit });
    await using client = await connectTo(broker, ONCE);
    const cache = client.cache("sessions");
    await cache.put("config", "1");
    await cache.withLock("migration", () => {});
    await client.queue("events").add(1);
    assertEquals((await client.queue("events").claim()).length, 1);
    await using subscription = await client.stream("events").subscribe();
    await client.stream("events").publish("live");
    assertEquals((await subscription.next())?.text(), "live");
  });
}

Deno.test("quotas: a client at its connection limit shares its open connections", async () => {
  await using broker = await start({ FELIX_PRINCIPAL_MAX_CONNECTIONS: "2" });
  await using client = await connectTo(broker);
  const [events, cache] = [client.stream("events"), client.cache("sessions")];
  await Promise.all([events.publish("x"), cache.put("k", "x"), events.subscribe()]);
  await Promise.all(numbers(2000).map((key) => cache.put(key, "x")));
  for (const key of numbers(20)) await client.stream("wide").publish("x", { key });
  assert(await broker.metric("felix_quota_refusals_total") > 0);
});

for (const action of ["dropped", "delayed"]) {
  Deno.test(`quotas: publishes without an ack are ${action} and counted`, async () => {
    await using broker = await start({
      FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "50",
      FELIX_TENANT_PUBLISH_BURST_MS: "20",
      FELIX_PUB_INGRESS_WAIT: `${action === "delayed"}`,
    });
    await using client = await connectTo(broker);
    const events = client.stream("events");
    await Promise.all(numbers(40).map((text) => events.publish(text, { ack: "none" })));
    const counted = (label: string) => broker.metric("felix_tenant_publish_throttled_total", label);
    await poll(async () => (await textsIn(client)).length + await counted("dropped") === 40);
    assert(await counted(action) > 0);
    if (action === "delayed") assertEquals(await textsIn(client), numbers(40));
  });
}

Deno.test("quotas: a tenant over its storage quota can still read, ack and delete", async () => {
  const setting = "FELIX_TENANT_MAX_STORED_BYTES";
  await using broker = await start({ [setting]: "100000" });
  await using client = await connectTo(broker, ONCE);
  const [events, cache] = [client.stream("events"), client.cache("sessions")];
  const large = "x".repeat(110_000);
  const measured = (isOver: boolean) =>
    poll(async () => await broker.metric("felix_tenant_stored_bytes") > 100_000 === isOver);

  await events.publish(large);
  await measured(true);
  for (const write of Object.values(writesOf(client))) await assertRefused(write, setting);
  assertEquals(await textsIn(client), [large]);
  await (await client.group("events", "g").poll())[0]!.ack();
  await events.trim(1n, { expectedOffset: 1n });
  await measured(false);

  await cache.put("k", large);
  await measured(true);
  await assertRefused(() => events.publish("x"), setting);
  await cache.delete("k");
  await measured(false);

  const job = await client.queue("events").add(large, { delayMs: 3_600_000 });
  await measured(true);
  await job.cancel();
  await eventually(() => events.publish("x"));
});

Deno.test("quotas: the storage limit also counts writes made between disk scans", async () => {
  await using broker = await start({ FELIX_TENANT_MAX_STORED_BYTES: "100000" });
  await using client = await connectTo(broker, ONCE);
  const events = client.stream("events");
  await Promise.allSettled(numbers(100).map(() => events.publish("x".repeat(10_000))));
  assert(await broker.metric("felix_tenant_published_messages_total") <= 20);
});
