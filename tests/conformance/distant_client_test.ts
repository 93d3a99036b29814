// What a client guarantees on long and slow links, in virtual time (spec/client.md §13.5, §15.1).

import type { ConnectOptions, FelixClient, QueueHandle } from "@felix/client";
import { bullmqBackend } from "@felix/client/bullmq";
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

for (const workers of [1, 2]) {
  test(`a job that outlasts its claim is downloaded once (${workers})`, async ({ near, far }) => {
    const job = await near.queue("events").add("x".repeat(6_000_000));
    const path = new Path(200, 2 * MEGABIT);
    for (let count = 0; count < workers; count++) {
      (await far(path)).queue("events").work(({ attempts }) => attempts);
    }
    assertEquals(await job.result({ timeoutMs: 40_000 }), 1);
    assertLess(path.down!.carriedBytes, 8_100_000);
  });
}

test("large jobs that wait behind each other are downloaded once", async ({ near, far }) => {
  const path = new Path(200, MEGABIT);
  const jobs = await near.queue("events").addMany(Array(3).fill({ data: "x".repeat(1_500_000) }));
  const options = { concurrency: 4, visibilityMs: 8000 };
  (await far(path)).queue("events").work(({ attempts }) => attempts, options);
  for (const job of jobs) assertEquals(await job.result({ timeoutMs: 60_000 }), 1);
  assertLess(path.down!.carriedBytes, 6_100_000);
});

test("`claim` keeps its job during the download", async ({ near, far }) => {
  await near.queue("events").add("x".repeat(1_500_000));
  const claiming = (await far(new Path(200, MEGABIT))).queue("events").claim({
    visibilityMs: 5000,
  });
  await sleep(5000);
  assertEquals(await near.queue("events").claim({ waitMs: 10_000 }), []);
  assertEquals((await claiming).map(({ attempts }) => attempts), [1]);
});

test("a running job keeps its claim during another's download", async ({ near, far }) => {
  const job = await near.queue("events").add("small");
  (await far(new Path(200, MEGABIT))).queue("events").work(
    ({ data, signal }) => sleep(data === "small" ? 20_000 : 0).then(() => signal.throwIfAborted()),
    { concurrency: 2, visibilityMs: 6000 },
  );
  await sleep(3000);
  await near.queue("events").add("x".repeat(1_500_000));
  await job.result({ timeoutMs: 22_000 });
});

test("the BullMQ backend keeps its job during the download", async ({ near, far }) => {
  type Call = "addJob" | "moveToActive" | "extendLock" | "close";
  type Backend = Record<Call, (...args: unknown[]) => Promise<unknown>>;
  const [queue, worker] = [near, await far(new Path(200, MEGABIT))]
    .map((client) => bullmqBackend(client)<Backend>("events", {})) as [Backend, Backend];
  const data = JSON.stringify("x".repeat(4_000_000));
  const id = await queue.addJob({ name: "a", data, opts: {}, timestamp: Date.now() });
  await Promise.all([worker.moveToActive("a"), sleep(40_000).then(() => queue.moveToActive("b"))]);
  assertEquals(await worker.extendLock(id, "a", 1000), 1);
  await Promise.all([queue.close(), worker.close()]);
});

test("a download that stops loses its claim in time", async ({ near, far, cut }) => {
  await near.queue("events").add("x".repeat(3_000_000));
  const client = await far(new Path(200, MEGABIT), { reconnect: { attempts: 1 } });
  client.queue("events").claim({ visibilityMs: 5000 }).catch(() => {});
  await sleep(12_000);
  cut();
  const jobs = await near.queue("events").claim({ waitMs: 5200 });
  assertEquals(jobs.map(({ attempts }) => attempts), [1]);
});

for (const method of ["put", "putIf", "get", "entry"] as const) {
  test(`a large ${method} delays no lock and no small request`, async ({ near, far }) => {
    const value = new Uint8Array(4_000_000);
    await near.cache("wide").put("large", value);
    const cache = (await far(new Path(200, 2 * MEGABIT))).cache("wide");
    await cache.withLock("lock", async ({ signal }) => {
      const limit = { timeoutMs: 60_000 };
      const transfer = method === "put"
        ? cache.put("new", value, limit)
        : method === "putIf"
        ? cache.putIf("new", value, "absent", limit)
        : cache[method]("large", limit);
      await sleep(2000);
      await within(cache.put("small", "a"), "the first small request", 1500);
      await within(cache.get("small"), "a small request", 400);
      await transfer;
      signal.throwIfAborted();
    }, { leaseMs: 3000 });
  });
}

for (const topology of ["perWorkload", "shared"] as const) {
  for (const runMs of [4000, 25_000]) {
    test(`a job of ${runMs} ms runs once beside an add (${topology})`, async ({ near, far }) => {
      const client = await far(new Path(200, 2 * MEGABIT), { pools: { topology } });
      const job = await near.queue("events").add(1);
      client.queue("events").work(() => sleep(runMs).then(() => "far"), { visibilityMs: 5000 });
      await sleep(4000);
      const adding = client.queue("events").add("x".repeat(4_000_000), { delayMs: 1e8 });
      near.queue("events").work(() => "near");
      await adding;
      assertEquals(await job.result(), "far");
    });
  }
}

test("steps that outlast a claim and a timeout are uploaded once", async ({ near, far }) => {
  const path = new Path(200, MEGABIT);
  (await far(path)).queue("events").work(async (job) => {
    const run = () => "x".repeat(60_000);
    await Promise.all(Array.from({ length: 60 }, (_, at) => job.step(`step ${at}`, run)));
    return job.attempts;
  }, { visibilityMs: 5000 });
  assertEquals(await (await near.queue("events").add(1)).result({ timeoutMs: 50_000 }), 1);
  assertLess(path.up!.carriedBytes, 5_000_000);
});

const LARGE = new Uint8Array(3_000_000);
const TRANSFERS: Record<string, (cache: ReturnType<FelixClient["cache"]>) => Promise<unknown>> = {
  "a get that has timed out": (cache) =>
    assertRejects(() => cache.get("large", { timeoutMs: 300 })),
  "a put that has timed out": (cache) =>
    assertRejects(() => cache.put("large", LARGE, { timeoutMs: 300 })),
  "many gets": (cache) => Promise.all(Array.from({ length: 40 }, () => cache.get("medium"))),
  "many puts": (cache) =>
    Promise.all(Array.from({ length: 1000 }, (_, at) => cache.put(`${at}`, "x".repeat(2000)))),
};

for (const [name, transfer] of Object.entries(TRANSFERS)) {
  test(`later requests do not wait for ${name}`, async ({ near, far }) => {
    await near.cache("wide").put("large", LARGE);
    await near.cache("wide").put("medium", new Uint8Array(100_000));
    const cache = (await far(new Path(200, 2 * MEGABIT))).cache("wide");
    await cache.get("small");
    const moving = transfer(cache);
    await sleep(1000);
    for (let count = 0; count < 20; count++) await within(cache.get("small"), "a get", 1000);
    await moving;
  });
}

test("no put overtakes one of its key that has timed out", async ({ near, far }) => {
  const cache = (await far(new Path(200, 2 * MEGABIT))).cache("wide");
  await cache.get("key");
  await assertRejects(() => cache.put("key", LARGE, { timeoutMs: 2000 }), OutcomeUnknownError);
  await cache.put("key", "later");
  await sleep(20_000);
  assertEquals((await near.cache("wide").get("key"))?.length, 5);
});

test("nor if a put of that key in another cache has timed out since", async ({ near, far }) => {
  const client = await far(new Path(200, 2 * MEGABIT));
  const [cache, other] = [client.cache("wide"), client.cache("sessions")];
  await Promise.all([cache.get("key"), other.get("key")]);
  const large = assertRejects(() => cache.put("key", LARGE, { timeoutMs: 2000 }));
  // This get opens the detour, which the small put takes just before the large one times out.
  await Promise.all([other.get("key"), sleep(1950)]);
  await assertRejects(() => other.put("key", "v", { timeoutMs: 100 }), OutcomeUnknownError);
  await large;
  await cache.put("key", "later");
  await sleep(20_000);
  assertEquals((await near.cache("wide").get("key"))?.length, 5);
});

test("a lock leaves a connection that a download has clogged", async ({ broker, near, far }) => {
  await near.cache("wide").put("large", LARGE);
  const path = new Path(200, MEGABIT);
  const inner = broker.transportOver(path);
  let download: Promise<unknown> | undefined;
  // As in TCP's one queue, what the other streams receive arrives only after the download.
  const connect: Transport["connect"] = async (to) => {
    const connection = await inner.connect(to);
    const open = connection.openBidirectional.bind(connection);
    let bulk: unknown;
    connection.openBidirectional = async () => {
      const stream = await open();
      const read = stream.read.bind(stream);
      stream.read = async (into) => {
        const view = await read(into);
        if (view !== null && view.length > 2000) bulk = stream;
        if (bulk !== undefined && bulk !== stream) await download;
        return view;
      };
      return stream;
    };
    return connection;
  };
  const cache = (await far(path, { transport: { ...inner, connect } })).cache("wide");
  await cache.withLock("lock", async ({ signal }) => {
    download = cache.get("large", { timeoutMs: 60_000 });
    await download;
    signal.throwIfAborted();
  });
});

for (const bytes of [100, 500_000]) {
  test(`a claim leaves a connection clogged by events of ${bytes} B`, async (scene) => {
    const { broker, near, far } = scene;
    const path = new Path(40, MEGABIT);
    const inner = broker.transportOver(path);
    let flood: Promise<unknown> | undefined;
    // As in TCP's one queue, the responses on a connection arrive only after its events.
    const connect: Transport["connect"] = async (to) => {
      const connection = await inner.connect(to);
      if (flood !== undefined) return connection;
      const open = connection.openBidirectional.bind(connection);
      connection.openBidirectional = async () => {
        const stream = await open();
        const read = stream.read.bind(stream);
        stream.read = (into) => read(into).finally(() => flood);
        return stream;
      };
      return connection;
    };
    const client = await far(path, { transport: { ...inner, connect } });
    await using _events = await client.stream("wide").subscribe({ shard: 0 });
    const publish = async () => {
      for (let n = 0; n < 30; n++) {
        await near.stream("wide").publish(new Uint8Array(n < 4 ? bytes : 100), { shard: 0 });
        await sleep(500);
      }
    };
    client.queue("events").work(async ({ attempts, signal }) => {
      await (flood ??= publish());
      return [attempts, signal.aborted];
    }, { visibilityMs: 6000, concurrency: 1, prefetch: 0 });
    assertEquals(await (await near.queue("events").add(1)).result(), [1, false]);
    await poll(() => Number(client.metrics().connections.open) === 2, { what: "two connections" });
  });
}

test("a load keeps its lock during large reads", async ({ near, far }) => {
  await near.cache("wide").put("large", new Uint8Array(2_000_000));
  const cache = (await far(new Path(200, 2 * MEGABIT))).cache("wide");
  const read = () => cache.get("large", { timeoutMs: 60_000 });
  const load = () => Promise.all([read(), sleep(1000).then(read)]).then(() => "a");
  await cache.getOrSet("key", load, { lockMs: 6000 });
  assertEquals((await near.cache("wide").entry("key"))?.text(), "a");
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
