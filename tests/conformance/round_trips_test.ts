// The round trips of the client's operations, counted in virtual time (spec/client.md §13.5). Cold
// is the first call after `connect`, and warm a later one. A dial takes two round trips here, as
// over QUIC.

import { connect, type FelixClient, type QueueHandle } from "@felix/client";
import { assertEquals, assertLessOrEqual } from "@std/assert";
import { AdminClient } from "@felix/client/admin";
import { bullmqBackend } from "@felix/client/bullmq";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const ROUND_TRIP_MS = 200;

type Run = () => Promise<unknown>;
type BackendCall =
  | "addJob"
  | "isFinished"
  | "waitForJob"
  | "moveToActive"
  | "moveToCompleted"
  | "readEvents";
type Backend = Record<BackendCall, (...args: unknown[]) => Promise<unknown>>;
type Handles = ReturnType<typeof handlesOf>;
/** `run` is measured. If it resolves to a function, it only prepares, and that is measured. */
type Row = readonly [
  cold: number,
  warm: number,
  run: (far: Handles, near: Handles) => Promise<unknown>,
];

function handlesOf(client: FelixClient) {
  return {
    client,
    stream: client.stream("log"),
    group: client.group("log", "readers"),
    cache: client.cache("values"),
    counters: client.counters("values"),
    queue: client.queue("jobs"),
  };
}

/** Adds a job, and returns its id. */
async function added(queue: QueueHandle, options = {}): Promise<string> {
  return (await queue.add(1, { id: crypto.randomUUID(), ...options })).id;
}

async function dead(queue: QueueHandle): Promise<string> {
  const id = await added(queue, { attempts: 1 });
  await (await queue.claim())[0]!.fail("no");
  return id;
}

async function deadLetter({ group }: Handles) {
  const [claim] = await group.poll({ maxRecords: 1 });
  await claim!.deadLetter();
  return claim!;
}

/** Measures only `run`, which gets the result of `prepare`. */
function after<Made>(
  prepare: (far: Handles, near: Handles) => Promise<Made>,
  run: (made: Made, far: Handles) => Promise<unknown>,
): Row[2] {
  return async (far, near) => {
    const made = await prepare(far, near);
    return () => run(made, far);
  };
}

const claim = async ({ group }: Handles) => (await group.poll({ maxRecords: 1 }))[0]!;
const jobClaim = async (
  { queue }: Handles,
  near: Handles,
) => (await added(near.queue), (await queue.claim())[0]!);
const job = async ({ queue }: Handles, near: Handles) => queue.job(await added(near.queue));
const scheduled = (_: Handles, { queue }: Handles) => queue.schedule("s", { everyMs: 1e8 }, 1);

const started = new WeakMap<Handles, unknown>();
/** Calls `start` once for a client, and lets the workers that it starts become idle. */
function once<Made>(start: (far: Handles) => Made): (far: Handles) => Promise<Made> {
  return async (far) => {
    if (!started.has(far)) started.set(far, start(far));
    await sleep(8 * ROUND_TRIP_MS);
    return started.get(far) as Made;
  };
}

/** What BullMQ's `Queue`, `Worker` and `QueueEvents` call between an add and its result. */
async function bullmq({ client }: Handles): Promise<Run> {
  const factory = bullmqBackend(client);
  const [queue, events] = [
    factory<Backend>("jobs", {}),
    factory<Backend>("jobs", {}, { blocking: true }),
  ];
  const worked = queue.waitForJob(10).then(async () => {
    const [, id] = await queue.moveToActive("token") as [unknown, string];
    await queue.moveToCompleted({ id, opts: {} }, 1, false, "token", false);
  });
  const completed = (async () => {
    while (!JSON.stringify(await events.readEvents("$", 10_000)).includes("completed"));
  })();
  await sleep(8 * ROUND_TRIP_MS);
  const job = { name: "a", data: "1", opts: {}, timestamp: Date.now() };
  return () =>
    Promise.all([
      queue.addJob(job, undefined).then((id) => queue.isFinished(id, true)),
      worked,
      completed,
    ]);
}

const ROWS: Readonly<Record<string, Row>> = {
  "client.queues": [1, 1, ({ client }) => client.queues()],
  "client.kafkaGroups": [1, 1, ({ client }) => client.kafkaGroups()],
  "inspect.broker": [1, 1, ({ client }) => client.inspect.broker()],
  "inspect.shard": [1, 1, ({ client }) => client.inspect.shard("stream", "log", 0)],
  "inspect.subscriptions": [1, 1, ({ client }) => client.inspect.subscriptions()],
  "stream.publish": [1, 1, ({ stream }) => stream.publish("a")],
  "stream.publishBatch": [1, 1, ({ stream }) => stream.publishBatch(["a", "b"])],
  "stream.publishMany": [2, 1, ({ stream }) => stream.publishMany([{ key: "k", payload: "a" }])],
  "stream.read": [2, 1, ({ stream }) => stream.read({ from: 0n })],
  "stream.offsetAt": [2, 1, ({ stream }) => stream.offsetAt(new Date(0))],
  "stream.commit": [1, 1, ({ stream }) => stream.commit("a", { changes: { a: "b" } })],
  "stream.state": [2, 1, ({ stream }) => stream.state("a")],
  "stream.trim": [
    2,
    1,
    after(
      (_, near) => near.stream.publish("a"),
      ({ offset }, { stream }) => stream.trim(1n, { expectedOffset: offset! + 1n }),
    ),
  ],
  "stream.ackDurability": [1, 1, ({ stream }) => stream.ackDurability()],
  "stream.routing": [1, 1, ({ stream }) => stream.routing()],
  "stream.groups": [2, 1, ({ stream }) => stream.groups()],
  "stream.subscribe": [3, 2, ({ stream }) => stream.subscribe()],
  "stream.producer": [2, 2, ({ stream }) => stream.producer()],
  "producer.publish": [
    1,
    1,
    after(once(({ stream }) => stream.producer()), async (it) => (await it).publish("a")),
  ],
  "cache.put": [3, 1, ({ cache }) => cache.put("a", "b")],
  "cache.get": [3, 1, ({ cache }) => cache.get("a")],
  "cache.getMany": [3, 1, ({ cache }) => cache.getMany(["a", "b"])],
  "cache.delete": [3, 1, ({ cache }) => cache.delete("a")],
  "cache.entry": [4, 1, ({ cache }) => cache.entry("a")],
  "cache.putIf": [4, 1, ({ cache }) => cache.putIf("a", "b", "absent")],
  "cache.deleteIf": [4, 1, ({ cache }) => cache.deleteIf("a", 1n)],
  "cache.getOrSet": [9, 1, ({ cache }) => cache.getOrSet("a", () => "b")],
  "cache.withLock": [5, 2, ({ cache }) => cache.withLock("a", () => {})],
  "cache.tryLock": [4, 1, ({ cache }) => cache.tryLock(crypto.randomUUID())],
  "cache.keys": [2, 2, ({ cache }) => cache.keys()],
  "cache.shards": [1, 1, ({ cache }) => cache.shards()],
  "cache.watch": [4, 2, ({ cache }) => cache.watch({ prefix: "a" })],
  "cache.mirror": [4, 2, ({ cache }) => cache.mirror({ prefix: "a" })],
  "counters.add": [3, 1, ({ counters }) => counters.add("n", 1)],
  "counters.addWithExpiry": [3, 1, ({ counters }) => counters.addWithExpiry("n", 1)],
  "counters.get": [3, 1, ({ counters }) => counters.get("n")],
  "counters.delete": [3, 1, ({ counters }) => counters.delete("n")],
  "group.poll": [5, 1, claim],
  "group.describe": [2, 2, ({ group }) => group.describe()],
  "group.seek": [2, 2, ({ group }) => group.seek(0n)],
  "group.delete": [2, 2, ({ group }) => group.delete()],
  "group.deadLetters": [2, 2, ({ group }) => group.deadLetters()],
  "group.readDeadLetters": [2, 2, ({ group }) => Array.fromAsync(group.readDeadLetters())],
  "group.redrive": [1, 1, after((_, near) => deadLetter(near), (it, far) => far.group.redrive(it))],
  "group.discard": [2, 2, after((_, near) => deadLetter(near), (it, far) => far.group.discard(it))],
  "claim.ack": [2, 1, after(claim, (it) => it.ack())],
  "claim.nack": [2, 1, after(claim, (it) => it.nack())],
  "claim.extend": [2, 1, after(claim, (it) => it.extend(60_000))],
  "claim.deadLetter": [2, 1, after(claim, (it) => it.deadLetter())],
  "queue.add": [2, 1, ({ queue }) => queue.add(1)],
  "queue.add with create": [2, 1, ({ client }) => client.queue("jobs", { create: true }).add(1)],
  "queue.add during another": [
    2,
    1,
    after(({ queue }) => Promise.race([queue.add(1), sleep(20)]), (_, { queue }) => queue.add(2)),
  ],
  "queue.addMany": [2, 1, ({ queue }) => queue.addMany([{ data: 1 }, { data: 2 }])],
  "queue.request": [
    4,
    2,
    after(once(({ queue }) => queue.work(() => 1)), (_, { queue }) => queue.request(1)),
  ],
  "queue.claim": [7, 2, after(job, (_, { queue }) => queue.claim())],
  "queue.events": [2, 2, async ({ queue }) => (await queue.events()).close()],
  "queue.jobs": [2, 2, ({ queue }) => Array.fromAsync(queue.jobs("waiting"))],
  "queue.counts": [2, 1, ({ queue }) => queue.counts()],
  "queue.drain": [2, 2, ({ queue }) => queue.drain()],
  "queue.retryDead": [2, 2, ({ queue }) => queue.retryDead()],
  "queue.schedule": [2, 2, (far) => scheduled(far, far)],
  "queue.runSchedule": [3, 3, after(scheduled, (_, { queue }) => queue.runSchedule("s"))],
  "queue.unschedule": [2, 2, after(scheduled, (_, { queue }) => queue.unschedule("s"))],
  "queue.schedules": [2, 2, ({ queue }) => queue.schedules()],
  "queue.configure": [2, 2, ({ queue }) => queue.configure({ attempts: 3 })],
  "queue.settings": [2, 1, ({ queue }) => queue.settings()],
  "queue.pause": [2, 2, ({ queue }) => queue.pause()],
  "queue.resume": [2, 2, ({ queue }) => queue.resume()],
  "job.info": [2, 1, after(job, (it) => it.info())],
  "job.cancel": [3, 2, after(job, (it) => it.cancel())],
  "job.promote": [3, 2, after(job, (it) => it.promote())],
  "job.send": [2, 1, after(job, (it) => it.send("a", 1))],
  "job.retry": [
    3,
    2,
    after(
      async (_, { queue }) => (await queue.drain(), dead(queue)),
      (id, { queue }) => queue.job(id).retry(),
    ),
  ],
  "jobClaim.extend": [1, 1, after(jobClaim, (it) => it.extend(60_000))],
  "jobClaim.report": [3, 2, after(jobClaim, (it) => it.report({ progress: 1 }))],
  "jobClaim.complete": [1, 1, after(jobClaim, (it) => it.complete(1))],
  "jobClaim.fail": [3, 2, after(jobClaim, (it) => it.fail("no"))],
  "a job with one child, from add to result": [
    14,
    11,
    after(
      once(({ client, queue }) => {
        // A job that becomes ready between two long polls takes up to one round trip more.
        const options = { waitMs: 10_000 };
        client.queue("children").work(() => 1, options);
        queue.work((job) => job.children("all", client.queue("children"), [1]), options);
      }),
      async (_, { queue }) => assertEquals(await (await queue.add(1)).result(), [1]),
    ),
  ],
  "BullMQ, from add to result": [5, 4, bullmq],
};

/** The round trips that `run` takes. Rounding leaves out the broker's own few milliseconds. */
async function count(run: Run): Promise<number> {
  const startMs = performance.now();
  const result = await run();
  if (typeof result === "function") return await count(result as Run);
  return Math.round(2 * (performance.now() - startMs) / ROUND_TRIP_MS) / 2;
}

testInMemory("round trips of each operation, cold and warm", async () => {
  const streams = ["log", "jobs", "children"].map((name) => ({ name, shards: 1, durable: true }));
  const caches = [{ name: "values", shards: 1 }];
  const namespaces = Object.keys(ROWS).map((_, at) => ({ name: `n${at}`, streams, caches }));
  const catalog = { tenants: [{ id: "t1", namespaces }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  const transport = broker.transportOver(new Path(ROUND_TRIP_MS));
  const operator = await broker.mintToken(["node.view:cluster:*"]);
  const measured = await Promise.all(
    Object.entries(ROWS).map(async ([name, [, , run]], at) => {
      const namespace = `n${at}`;
      await using nearClient = await connectTo(broker, { namespace });
      await nearClient.stream("log").publishBatch(["a", "b", "c", "d"]);
      const token = name.startsWith("inspect.") ? operator : broker.token;
      const connecting = connectTo(broker, { namespace, transport, token });
      assertEquals(await count(() => connecting), 2, "connect");
      await using farClient = await connecting;
      const [far, near, counts] = [handlesOf(farClient), handlesOf(nearClient), [] as number[]];
      for (let call = 0; call < 4; call++) {
        counts.push(await count(() => run(far, near)));
        if (call === 0) await sleep(4 * ROUND_TRIP_MS);
      }
      return `${name}: ${counts[0]}, ${counts[3]}`;
    }),
  );
  assertEquals(
    measured,
    Object.entries(ROWS).map(([name, [cold, warm]]) => `${name}: ${cold}, ${warm}`),
  );
});

testInMemory("a job at concurrency 8 costs one round trip", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, {
    transport: broker.transportOver(new Path(ROUND_TRIP_MS)),
  });
  const [queue, numbers] = [client.queue<number>("events"), [...Array(240).keys()]];
  await queue.addMany(numbers.map((data) => ({ data })));
  const runs: { data: number; atMs: number }[] = [];
  // Handlers take 100 ms on average, which is too long for prefetching, and end at different times.
  queue.work(
    ({ data }) => (runs.push({ data, atMs: performance.now() }), sleep(60 + data * 37 % 81)),
    { concurrency: 8 },
  );
  await poll(() => runs.length === numbers.length, { deadlineMs: 60_000 });
  assertEquals(runs.map(({ data }) => data), numbers);
  const perJobMs = 8 * (runs[239]!.atMs - runs[39]!.atMs) / 200;
  assertLessOrEqual((perJobMs - 100) / ROUND_TRIP_MS, 1.2);
});

testInMemory("a credential's token is fetched during the dial", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using stack = new AsyncDisposableStack();
  stack.adopt(fetch, (real) => void (globalThis.fetch = real));
  // TCP, TLS and the request take a round trip each.
  globalThis.fetch = () =>
    sleep(3 * ROUND_TRIP_MS).then(() => Response.json({ felix_token: broker.token }));
  const places = { controlPlanes: ["http://plane.invalid"], brokers: [broker.broker] };
  const credentials = { name: "a", tenant: broker.tenant, secret: "b", ...places };
  const transport = broker.transportOver(new Path(ROUND_TRIP_MS));
  const connectAndAdd = async () =>
    stack.use(await connect({ credentials, transport })).queue("events", { create: true }).add(1);
  assertEquals(await count(connectAndAdd), 6);
});

const SHARD = { name: "a", shard: 0 };
const POLICY = { subject: "role:a", object: "tenant:t1", action: "tenant.manage" };
const GROUPING = { user: "a", role: "role:a" };
const BRIDGE = { source: "a", destination: "b" };

/** The arguments of the admin calls that need something other than a name. */
const ADMIN_ARGUMENTS: Readonly<Record<string, unknown[]>> = {
  "tenants.create": [{ tenant: "a" }],
  "namespaces.create": [{ namespace: "a" }],
  "streams.create": [{ name: "a" }],
  "streams.ensure": [{ name: "a" }],
  "streams.update": ["a", {}],
  "caches.create": [{ name: "a" }],
  "caches.ensure": [{ name: "a" }],
  "caches.update": ["a", {}],
  "shards.watch": [0n],
  "shards.move": [SHARD, "a"],
  "shards.cancelMove": [SHARD],
  "shards.abandon": [SHARD],
  "shards.keep": [SHARD, "a"],
  "rbac.policies": [],
  "rbac.groupings": [],
  "rbac.addPolicy": [POLICY],
  "rbac.removePolicy": [POLICY],
  "rbac.addGrouping": [GROUPING],
  "rbac.removeGrouping": [GROUPING],
  "credentials.create": [{ name: "a", permissions: [] }],
  "bridges.add": [BRIDGE],
  "bridges.remove": [BRIDGE],
};

/** These take one round trip. A change takes two, because it first looks for a ready member. */
const ADMIN_READS = [
  ...["get", "list", "health", "consensus", "findings", "group", "snapshot", "watch", "plan"],
  ...["moves", "replication", "isPaused", "policies", "groupings", "jwks"],
];

/**
 * A control plane whose one response has the members that any call reads. A request takes one round
 * trip; a new HTTPS connection, which the runtime manages, would add two.
 */
async function controlPlane(): Promise<Response> {
  await sleep(ROUND_TRIP_MS);
  const lists = { items: [{ seq: 0 }], keys: [], supported: [], enabled: [], skipped: [] };
  return Response.json({ ...lists, current: "a", verifying: [], next_seq: 1, felix_token: "a" });
}

/** The methods of an admin client, by name. A listing is read up to its first item. */
function adminMethods(): Map<string, (...parameters: unknown[]) => Promise<unknown>> {
  const options = { url: "http://plane.invalid", token: "a", tenant: "t1", fetch: controlPlane };
  const admin = new AdminClient(options);
  const methods = new Map();
  const add = (prefix: string, owner: object, name: string) =>
    methods.set(prefix + name, (...parameters: unknown[]) => {
      const result = Reflect.get(owner, name).apply(owner, parameters);
      return result[Symbol.asyncIterator]?.().next() ?? result;
    });
  for (const name of Object.getOwnPropertyNames(AdminClient.prototype)) {
    if (name !== "constructor") add("", admin, name);
  }
  for (const [topic, owner] of Object.entries(admin)) {
    for (const name of Object.keys(owner)) add(`${topic}.`, owner, name);
  }
  return methods;
}

testInMemory("round trips of each admin call, cold and warm", async () => {
  for (const name of new Set([...adminMethods().keys(), ...Object.keys(ADMIN_ARGUMENTS)])) {
    const expected = ADMIN_READS.includes(name.split(".").at(-1)!) ? 1 : 2;
    const run = adminMethods().get(name)!.bind(null, ...ADMIN_ARGUMENTS[name] ?? ["a"]);
    assertEquals([name, await count(run), await count(run)], [name, expected, expected]);
  }
});

testInMemory("round trips of createToken, cold and warm", async () => {
  await using broker = await DevBroker.start();
  await using stack = new AsyncDisposableStack();
  stack.adopt(fetch, (real) => void (globalThis.fetch = real));
  globalThis.fetch = () =>
    sleep(ROUND_TRIP_MS).then(() => Response.json({ felix_token: broker.token }));
  const places = { controlPlanes: ["http://plane.invalid"], brokers: [broker.broker] };
  const credentials = { name: "a", tenant: broker.tenant, secret: "b", ...places };
  const transport = broker.transportOver(new Path(ROUND_TRIP_MS));
  const client = stack.use(await connect({ credentials, transport }));
  const run = () => client.createToken({ subject: "a", allow: [] });
  // The first call also fetches the client's own token for the control plane.
  assertEquals([await count(run), await count(run)], [2, 1]);
});

testInMemory("a client has up to 16 MiB of publishes in flight", async () => {
  await using broker = await DevBroker.start();
  const transport = broker.transportOver(new Path(ROUND_TRIP_MS));
  await using client = await connectTo(broker, { transport });
  const payload = new Uint8Array(1_000_000);
  const publishes = Array.from({ length: 20 }, () => client.stream("events").publish(payload));
  await sleep(ROUND_TRIP_MS / 2);
  const { inflightBytes } = client.metrics().publish;
  await Promise.all(publishes);
  assertEquals(Math.floor(inflightBytes / payload.length), 16);
});
