// What a client guarantees on long and slow links, in virtual time (spec/client.md §13.5, §15.1).

import type { ConnectOptions, FelixClient, QueueHandle } from "@felix/client";
import { AuthError, OutcomeUnknownError } from "@felix/client/errors";
import type { QueueLink } from "@felix/client/internal";
import type { Connection, Transport } from "@felix/transport";
import type { JobContent } from "@felix/wire";
import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep, within } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const MEGABIT = 1_000_000;

interface Scene {
  readonly broker: DevBroker;
  readonly near: FelixClient;
  far(path: Path, options?: Partial<ConnectOptions>): Promise<FelixClient>;
  /** Closes the connections of the distant clients. */
  cut(): void;
}

function test(name: string, run: (scene: Scene) => Promise<void>): void {
  testInMemory(`at a distance, ${name}`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using near = await connectTo(broker);
    await using clients = new AsyncDisposableStack();
    const connections: Connection[] = [];
    const far: Scene["far"] = async (path, options) => {
      const inner = broker.transportOver(path);
      const connect: Transport["connect"] = (to) =>
        inner.connect(to).then((made) => (connections.push(made), made));
      return clients.use(await connectTo(broker, { transport: { ...inner, connect }, ...options }));
    };
    await run({ broker, near, far, cut: () => connections.forEach((each) => each.close()) });
  });
}

/** Adds a job to shard 0 without the client's checks. */
async function addUnchecked(queue: QueueHandle, job: JobContent): Promise<void> {
  const { jobs, scope } = await (queue as unknown as { link(): Promise<QueueLink> }).link();
  await jobs.add(scope, [{ job, to: 0 }], "queue.add", {});
}

async function stored(client: FelixClient): Promise<unknown[]> {
  return (await client.queue("events").claim({ max: 1000 })).map(({ data }) => data);
}

test("adds are stored once and in order through faults", async ({ broker, near, far, cut }) => {
  const client = await far(new Path(200));
  const [numbers, adds] = [[...Array(600).keys()], [] as Promise<unknown>[]];
  for (const number of numbers) {
    adds.push(client.queue("events").add(number, number % 7 === 0 ? { id: `job-${number}` } : {}));
    await sleep(20);
    if (number === 100 || number === 200) cut();
    if (number === 300) adds.push(broker.kill().then(() => broker.restart()));
  }
  await Promise.all(adds);
  assertEquals(await stored(near), numbers);
});

test("no add overtakes one that was refused with an invalid job", async ({ near, far }) => {
  const queue = (await far(new Path(200), { reconnect: { attempts: 1 } })).queue("events");
  await queue.add(0);
  await sleep(1000);
  await queue.add(1);
  const payload = new TextEncoder().encode("2");
  const adds: Promise<unknown>[] = [
    assertRejects(() => addUnchecked(queue, { payload, replace: true })),
    addUnchecked(queue, { payload }),
  ];
  for (let number = 3; number < 50; number++) {
    await sleep(20);
    adds.push(queue.add(number));
  }
  await Promise.all(adds);
  assertEquals(await stored(near), [...Array(50).keys()]);
});

test("a reused stream does not outlive its token", async ({ broker, far }) => {
  let token = await broker.mintToken(["stream.subscribe:stream:t1/default/events"], "p:a", 10);
  const client = await far(new Path(200), { token: { token: () => Promise.resolve(token) } });
  const read = () => client.stream("events").read({ from: 0n });
  await read();
  await sleep(1000);
  await read();
  await within(read(), "a read on a reused stream", 300);
  await sleep(9000);
  // The broker allows for clock skew, so it is the time for `auth` that shows a new stream.
  const startMs = performance.now();
  await read().catch(() => sleep(400));
  assertLess(399, performance.now() - startMs);
  token = broker.token;
  await read();
  token = await broker.mintToken(["stream.publish:stream:t1/default/other"]);
  await assertRejects(read, AuthError);
});

test("a stalled subscription delays no request", async ({ near, far }) => {
  const client = await far(new Path(200));
  const [stream, queue] = [client.stream("events"), client.queue("events")];
  await Promise.all([stream.subscribe(), queue.add(1)]);
  for (let count = 0; count < 80; count++) {
    await near.stream("events").publishBatch(Array(1000).fill(new Uint8Array(400)));
  }
  await sleep(3000);
  const streams = client.connections().map(({ role, streams }) => [role, streams]);
  assertEquals(streams, [["event", 1], ["publish", 0]]);
  for (const ask of [() => queue.add(1), () => stream.state("a"), () => stream.publish("a")]) {
    await ask();
    await within<unknown>(ask(), "a request", 300);
  }
});

test("a dead broker is noticed quickly after an upload", async ({ broker, far }) => {
  const retried = Promise.withResolvers<void>();
  const client = await far(new Path(2), {
    hooks: { onRetry: ({ operation }) => void (operation === "queue.add" && retried.resolve()) },
  });
  await client.queue("events").add(1);
  const worker = client.queue("events").work(() => {}, { waitMs: 100 });
  await sleep(1000);
  broker.signal("SIGKILL");
  const adding = client.queue("events").add("x".repeat(100_000));
  await within(retried.promise, "the retry", 1800);
  await broker.restart();
  await adding;
  await worker.stop();
});

test("an add that is moving has all of its timeout, and is sent once", async ({ far }) => {
  const path = new Path(300, MEGABIT);
  await (await far(path)).queue("events").add("x".repeat(7_000_000), { timeoutMs: 120_000 });
  assertLess(path.up!.carriedBytes, 7_100_000);
});

test("an add is not repeated once the broker may have forgotten it", async ({ far, cut }) => {
  const client = await far(new Path(300, MEGABIT));
  const adding = client.queue("events").add("x".repeat(7_000_000), { timeoutMs: 200_000 });
  await sleep(50_000);
  cut();
  await within(assertRejects(() => adding, OutcomeUnknownError), "the failure", 2000);
});

test("a worker's first poll is downloaded within its claim", async ({ near, far }) => {
  await near.queue("events").addMany(Array(20).fill({ data: "x".repeat(100_000) }));
  const path = new Path(300, MEGABIT);
  const worker = (await far(path)).queue("events").work(() => {}, {
    concurrency: 32,
    visibilityMs: 10_000,
  });
  await poll(() => worker.stats().handled === 20n, { deadlineMs: 120_000, everyMs: 500 });
  assertLess(path.down!.carriedBytes, 2_000_000 * 4 / 3 + 50_000);
});

test("results that take long to download are sent once", async ({ near, far }) => {
  const path = new Path(300, MEGABIT);
  const jobs = await (await far(path)).queue("events").addMany(Array(30).fill({ data: 1 }));
  near.queue("events").work(() => "x".repeat(60_000));
  await Promise.all(jobs.map((job) => job.result()));
  await sleep(5000);
  assertLess(path.down!.carriedBytes, 1_800_000 * 4 / 3 + 50_000);
});

test("the first dial after a loss allows for the round trip", async ({ broker, far }) => {
  const client = await far(new Path(900));
  await broker.restart();
  await sleep(5000);
  await client.stream("events").routing();
  assertEquals(Number(client.metrics().connections.failed), 0);
});
