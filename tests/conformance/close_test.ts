// `close()` waits for every write in flight, also the first call of a handle with `create`
// (spec/client.md §15).

import type { FelixClient } from "@felix/client";
import { bullmqBackend } from "@felix/client/bullmq";
import { ClosedError } from "@felix/client/errors";
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { z } from "zod";
import { connectTo } from "../support/dev_client.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const HOUR = { delayMs: 3_600_000 };
const YEARLY = { cron: "0 0 1 7 *" };
const streams = ["events", "orders"].map((name) => ({ name, shards: 2, durable: true }));
const caches = [{ name: "sessions", shards: 2 }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };

function handlesOf(client: FelixClient, group: string, create: boolean) {
  const stream = client.stream("events", { create });
  const schema = z.number().refine(() => Promise.resolve(true));
  return {
    stream,
    group: stream.group(group),
    queue: client.queue("orders", { group, create }),
    typedQueue: client.queue("orders", { group, create, schema }),
    cache: client.cache("sessions", { create }),
    counters: client.counters("sessions", { create }),
  };
}

type Handles = ReturnType<typeof handlesOf>;

/** Prepares a write with the handles of another client. */
type Write = (other: Handles) => Promise<(own: Handles) => Promise<unknown>>;

const plain = (write: (own: Handles) => Promise<unknown>): Write => () => Promise.resolve(write);

function after<Value>(
  before: (other: Handles) => Promise<Value>,
  write: (own: Handles, value: Value) => Promise<unknown>,
): Write {
  return (other) => before(other).then((value) => (own) => write(own, value));
}

const next = async ({ stream }: Handles) => (await stream.publish("x", { shard: 0 })).offset! + 1n;
const delayed = ({ queue }: Handles) => queue.add(1, { id: crypto.randomUUID(), ...HOUR });
const scheduled = ({ queue }: Handles) => queue.schedule("yearly", YEARLY, 1);

async function claimed({ queue }: Handles) {
  await queue.add(1);
  return (await queue.claim())[0]!;
}

async function dead(handles: Handles) {
  const job = await claimed(handles);
  await job.fail("bad", { retry: false });
  return job;
}

async function deadLetter({ stream, group }: Handles) {
  await stream.publish("x");
  const [claim] = await group.poll({ maxRecords: 1 });
  await claim!.deadLetter();
  return { shard: claim!.shard, offset: claim!.offset };
}

const WRITES: Readonly<Record<string, Write>> = {
  publish: plain(({ stream }) => stream.publish("x")),
  expectedOffset: after(
    next,
    ({ stream }, expectedOffset) => stream.publish("x", { expectedOffset }),
  ),
  trim: after(next, ({ stream }, end) => stream.trim(1n, { shard: 0, expectedOffset: end })),
  commit: plain(({ stream }) => stream.commit("x", { key: "k" })),
  put: plain(({ cache }) => cache.put("k", "v")),
  clear: plain(({ cache }) => cache.clear({ prefix: "k" })),
  counter: plain(({ counters }) => counters.add("n", 1)),
  seek: plain(({ group }) => group.seek("latest")),
  seekTime: plain(({ group }) => group.seek(new Date(0))),
  delete: plain(({ group }) => group.delete()),
  redrive: after(deadLetter, ({ group }, record) => group.redrive(record)),
  discard: after(deadLetter, ({ group }, record) => group.discard(record)),
  add: plain(({ queue }) => queue.add(1)),
  typedAdd: plain(({ typedQueue }) => typedQueue.add(1)),
  configure: plain(({ queue }) => queue.configure({ attempts: 2 })),
  pause: plain(({ queue }) => queue.pause()),
  drain: plain(({ queue }) => queue.drain()),
  schedule: plain(scheduled),
  unschedule: after(scheduled, ({ queue }) => queue.unschedule("yearly")),
  runSchedule: after(scheduled, ({ queue }) => queue.runSchedule("yearly")),
  cancel: after(delayed, ({ queue }, { id }) => queue.job(id).cancel()),
  promote: after(delayed, ({ queue }, { id }) => queue.job(id).promote()),
  send: after(delayed, ({ queue }, { id }) => queue.job(id).send("go", 1)),
  retry: after(dead, ({ queue }, { id }) => queue.job(id).retry()),
  retryDead: after(dead, ({ queue }) => queue.retryDead()),
  report: after(
    claimed,
    ({ queue }, { receipt }) => queue.claimed(receipt).report({ progress: 1 }),
  ),
  fail: after(claimed, ({ queue }, { receipt }) => queue.claimed(receipt).fail("bad")),
  complete: after(claimed, ({ queue }, { receipt }) => queue.claimed(receipt).complete(1)),
};
const logger = { debug() {}, info() {}, warn() {}, error() {} };

for (const create of [false, true]) {
  Deno.test(`close waits for each kind of write${create ? ", and its creation" : ""}`, async () => {
    await using broker = await DevBroker.start({ durable: true, catalog });
    await using other = await connectTo(broker, { logger });
    const failures: string[] = [];
    for (const [name, prepare] of Object.entries(WRITES)) {
      const write = await prepare(handlesOf(other, name, false));
      const client = await connectTo(broker, { logger });
      const ended = write(handlesOf(client, name, create))
        .catch((error) => failures.push(`${name}: ${error}`));
      await client.close({ drainMs: 60_000 });
      await ended;
    }
    assertEquals(failures, []);
  });
}

Deno.test("close refuses a new write while it waits for another", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  const client = await connectTo(broker);
  const { queue, group } = handlesOf(client, "workers", false);
  const paused = queue.pause();
  const closed = client.close({ drainMs: 60_000 });
  const late = [() => queue.resume(), () => queue.add(1), () => group.seek("latest")];
  await Promise.all([paused, closed, ...late.map((write) => assertRejects(write, ClosedError))]);
});

Deno.test("close refuses a new worker while it waits for a handler", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  const client = await connectTo(broker);
  const queue = client.queue("orders");
  const started = Promise.withResolvers<void>();
  const finish = Promise.withResolvers<void>();
  queue.work(() => {
    started.resolve();
    return finish.promise;
  });
  await queue.add(1);
  await started.promise;
  const closed = client.close({ drainMs: 60_000 });
  try {
    assertThrows(() => queue.work(() => {}), ClosedError);
    assertThrows(() => client.group("events", "view").consume(() => {}), ClosedError);
  } finally {
    finish.resolve();
    await closed;
  }
});

testInMemory(
  "close returns a running job, although a write has taken half of its time",
  async () => {
    await using broker = await DevBroker.start({ durable: true, catalog });
    await using other = await connectTo(broker);
    const job = await other.queue("orders").add(1, { attempts: 1 });
    const client = await connectTo(broker, { logger });
    let isRunning = false;
    client.queue("orders").work(() => new Promise(() => isRunning = true));
    await poll(() => isRunning);
    const schema = z.number().refine(() => sleep(2500).then(() => true));
    await Promise.all([client.stream("events", { schema }).publish(1), client.close()]);
    const info = await job.info();
    assertEquals([info?.state, info?.attempts], ["waiting", 0]);
  },
);

testInMemory("close serves the calls of a running handler, whose job completes", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using other = await connectTo(broker);
  const job = await other.queue("orders").add(1, { attempts: 1 });
  const client = await connectTo(broker, { logger });
  let isRunning = false;
  client.queue("orders").work(async () => {
    isRunning = true;
    await sleep(500);
    await client.stream("events").publish("receipt");
  });
  await poll(() => isRunning);
  await client.close();
  assertEquals((await job.info())?.state, "completed");
  await assertRejects(() => client.stream("events").publish("late"), ClosedError);
});

const SLOW = { maxDelayMs: 3_600_000 };
const slowSchema = z.string().refine(() => sleep(50).then(() => true));
/** Each leaves two records in a buffer of the client. */
const BUFFERS: Record<string, (client: FelixClient) => Promise<unknown>[]> = {
  batcher(client) {
    const batcher = client.stream("events", { create: true }).batcher(SLOW);
    return [batcher.add("1"), batcher.add("2")];
  },
  writer(client) {
    const writer = client.stream("events").writable(SLOW).getWriter();
    return [writer.write("1"), writer.write("2")];
  },
  "typed batcher"(client) {
    const batcher = client.stream("events", { schema: slowSchema }).batcher(SLOW);
    return [batcher.add("1"), batcher.add("2")];
  },
  "typed writer"(client) {
    const writer = client.stream("events", { schema: slowSchema }).writable(SLOW).getWriter();
    return [writer.write("1"), writer.write("2")];
  },
};

for (const end of ["close", "flush"] as const) {
  testInMemory(`${end} stores what batchers and writers hold`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using other = await connectTo(broker);
    let expected = 0;
    for (const [name, fill] of Object.entries(BUFFERS)) {
      await using client = await connectTo(broker, { logger });
      const accepted = Promise.all(fill(client));
      await client[end]();
      expected += 2;
      assertEquals((await other.stream("events").read()).records.length, expected, name);
      await accepted;
    }
  });
}

testInMemory("a writer that has ended delays no close, and a late write fails", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const client = await connectTo(broker);
  const open = () => client.stream("events", { schema: z.number() }).writable().getWriter();
  const [failed, aborted, closed, late] = [open(), open(), open(), open()];
  const writes = [failed.write("text" as never), failed.write(1), aborted.write(1)];
  await Promise.allSettled([...writes, aborted.abort(), closed.close(), closed.write(1)]);
  await Promise.allSettled([failed.write(1), aborted.write(1), closed.write(1)]);
  await client.flush({ timeoutMs: 5000 });
  await client.close();
  await assertRejects(() => late.write(1), ClosedError);
});

testInMemory("the first calls of a handle with create keep their arguments' values", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const queue = client.queue("orders", { create: true });
  const cache = client.cache("sessions", { create: true });
  const page = { numbers: [0] };
  const options = { id: "" };
  const bytes = new Uint8Array(1);
  const calls = [1, 2].flatMap((number) => {
    page.numbers[0] = number;
    options.id = `${number}`;
    return [queue.add(page, options), cache.put(options.id, bytes.fill(number))];
  });
  await Promise.all(calls);
  assertEquals((await queue.job("1").info())?.data, { numbers: [1] });
  assertEquals(await cache.get("1").then((value) => value![0]), 1);
});

const JOB = { name: "mail", data: "{}", opts: {}, timestamp: 1 };
// deno-lint-ignore no-explicit-any -- BullMQ's interface is not part of the client's types
const BULLMQ_ADDS: Record<string, (open: any, id: string) => Promise<unknown>> = {
  "adds": (open) => open("events").addJob(JOB),
  "adds with ids": (open, id) => open("events").addJob(JOB, id),
  "flows": (open, jobId) => open("").addFlow([{ jobData: JOB, jobId, queueName: "events" }]),
};

for (const [name, add] of Object.entries(BULLMQ_ADDS)) {
  testInMemory(`a closing client sends the BullMQ ${name} that wait for their turn`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    const client = await connectTo(broker);
    const factory = bullmqBackend(client);
    const backends = new Map(["events", ""].map((queue) => [queue, factory(queue, {})]));
    const open = (queue: string) => backends.get(queue);
    await add(open, "first");
    const adds = Promise.allSettled(Array.from({ length: 1500 }, (_, at) => add(open, `j${at}`)));
    await client.close();
    assertEquals((await adds).filter(({ status }) => status === "fulfilled").length, 1500);
  });
}
