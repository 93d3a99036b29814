// The order by shard, runs and batches through the client (spec/client.md §11.2).

import { type FelixClient, InvalidArgumentError, type StreamGroupOptions } from "@felix/client";
import type { GroupHandle } from "@felix/client";
import { assert, assertEquals, assertLess, assertThrows } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const BY_SHARD = { ordered: "shard" } as const;
const QUICK = { retry: { baseMs: 1, maxMs: 2 }, onError() {} };
const SILENT = { debug() {}, info() {}, warn() {}, error() {} };
const COUNT = 200;
const ALL = Array.from({ length: COUNT }, (_, at) => at);

/** Opens the step's group on a stream that holds `ALL`, under three subjects in turn. */
type Open = (options?: StreamGroupOptions) => GroupHandle;

async function drained(group: Pick<GroupHandle, "describe">): Promise<void> {
  await poll(async () => (await group.describe()).shards[0]!.lag === 0n);
}

const STEPS: Record<string, (open: Open, client: FelixClient) => Promise<void>> = {
  async "a shard is handled in order, with few polls"(open, client) {
    const seen: number[] = [];
    const member = open().consume((claim) => seen.push(claim.json()));
    await drained(open());
    await member.stop();
    const { ordered, wholeShard } = await open().describe();
    assertEquals([seen, ordered, wholeShard], [ALL, true, true]);
    assertEquals(Number(client.metrics().groups.acks), COUNT);
    assertLess(Number(client.metrics().groups.polls), COUNT / 4);
  },

  async "subjects are handled in order, with few polls"(open, client) {
    const seen: number[] = [];
    const group = open({ ordered: true });
    const member = group.consume((claim) => seen.push(claim.json()));
    await drained(group);
    await member.stop();
    assertEquals(Object.groupBy(seen, (n) => n % 3), Object.groupBy(ALL, (n) => n % 3));
    assertLess(Number(client.metrics().groups.polls), COUNT / 8);
  },

  async "a follower that fails or hangs holds back only its subject"(open, client) {
    const seen: number[] = [];
    const repaired = Promise.withResolvers<void>();
    let isBroken = true;
    const group = open({ ordered: true });
    await using _member = group.consume(async (claim) => {
      const number = claim.json<number>();
      if (number === 30 && isBroken) throw new Error("bad");
      if (number === 31) await repaired.promise;
      seen.push(number);
    }, { ...QUICK, retry: { baseMs: 200 } });
    await poll(() => seen.length === ALL.filter((n) => n < 30 || n % 3 === 2).length);
    isBroken = false;
    repaired.resolve();
    await drained(group);
    assertEquals(Object.groupBy(seen, (n) => n % 3), Object.groupBy(ALL, (n) => n % 3));
    assertLess(Number(client.metrics().groups.polls), COUNT / 4);
  },

  async "a member that names no order or has no prefetch gets no runs"(open, client) {
    for (const [ordered, options] of [[undefined, {}], ["shard", { prefetch: 0 }]] as const) {
      await open().seek(BigInt(COUNT - 20));
      const { polls } = client.metrics().groups;
      await using _member = open({ ordered }).consume(() => {}, options);
      await drained(open());
      assert(client.metrics().groups.polls - polls >= 20);
    }
  },

  async "a follower fails, extends and settles like any record"(open) {
    const seen: string[] = [];
    await using _member = open().consume(async (claim) => {
      const number = claim.json();
      seen.push(`${number}#${claim.attempts}`);
      if (number === 10) throw new Error("bad");
      if (number === 40) await claim.extend(5000);
      if (number === 70) await claim.ack();
      if (number === 100 && claim.attempts === 1) await claim.nack();
      if (number === 130) return "deadLetter";
    }, { ...QUICK, retry: { baseMs: 1, maxAttempts: 2 } });
    await drained(open());
    const twice = [10, 100];
    assertEquals(seen, ALL.flatMap((n) => twice.includes(n) ? [`${n}#1`, `${n}#2`] : `${n}#1`));
    assertEquals((await open().deadLetters()).map(({ offset }) => offset), [10n, 130n]);
  },

  async "a slow follower takes the claim, and a stop repeats only that record"(open) {
    const seen: number[] = [];
    const first = open().consume(async (claim) => {
      if (claim.offset === 10n) await new Promise(() => {});
      seen.push(claim.json());
    }, { drainMs: 0 });
    await poll(async () => (await open().describe()).shards[0]!.committed === 10n);
    await first.stop();
    const second = open().consume((claim) => {
      if (seen.push(claim.json()) === 20) void second.stop();
    });
    await second.done;
    assertEquals(seen.length, 20);
    await using _third = open().consume((claim) => seen.push(claim.json()));
    await drained(open());
    assertEquals(seen, ALL);
  },

  async "a run that is delivered again waits for its earlier handler"(open) {
    const calls: string[] = [];
    await using _member = open().consumeBatch(async (_, { signal }) => {
      if (calls.push("start") === 1) {
        await open().seek("earliest");
        await poll(() => signal.aborted);
        await sleep(50);
      }
      calls.push("end");
    }, { concurrency: 2 });
    await drained(open());
    assertEquals(calls.slice(0, 3), ["start", "end", "start"]);
  },

  async "batches are full and in order"(open) {
    assertThrows(() => open().consumeBatch(() => {}, { size: 0 }), InvalidArgumentError);
    const batches: number[][] = [];
    await using member = open().consumeBatch((records) => {
      batches.push(records.map((record) => record.json()));
    }, { size: 50, concurrency: 4 });
    await drained(open());
    assertEquals([batches.flat(), batches.length, member.stats().handled], [ALL, 4, 200n]);
  },

  async "an ordered batch fails whole"(open) {
    const seen: number[] = [];
    let calls = 0;
    await using _member = open({ ordered: true }).consumeBatch((records) => {
      if (++calls % 4 === 1) return records.map((_, at) => at === 0 ? new Error("down") : null);
      seen.push(...records.map((record) => record.json<number>()));
    }, { ...QUICK, size: 30 });
    await drained(open());
    assertEquals(Object.groupBy(seen, (n) => n % 3), Object.groupBy(ALL, (n) => n % 3));
  },

  async "only the bad record of a run becomes a dead letter"(open) {
    const seen: number[] = [];
    await using _member = open().consumeBatch((records) => {
      const numbers = records.map((record) => record.json<number>());
      if (numbers.includes(77)) throw new Error("bad");
      seen.push(...numbers);
    }, { ...QUICK, onError: () => "deadLetter" });
    await drained(open());
    assertEquals([seen, await open().deadLetters()], [ALL.toSpliced(77, 1), [{
      shard: 0,
      offset: 77n,
    }]]);
  },

  async "a bad record takes no record of another subject with it"(open) {
    const giveUps = [
      { retry: { maxAttempts: 1 } },
      { retry: { baseMs: 1, maxAttempts: 2 } },
      { onError: () => "deadLetter" as const },
    ];
    const group = open({ ordered: true });
    for (const giveUp of giveUps) {
      await group.seek(BigInt(COUNT - 3));
      const seen: number[] = [];
      await using _member = group.consumeBatch((records) => {
        const numbers = records.map((record) => record.json<number>());
        if (numbers.includes(COUNT - 2)) throw new Error("bad");
        seen.push(...numbers);
      }, { ...QUICK, ...giveUp });
      await drained(group);
      assertEquals(seen.sort(), [COUNT - 3, COUNT - 1]);
    }
  },

  async "an ordered batch does not wait for records that cannot join it"(open) {
    await open().seek("earliest");
    // This member names no order, so only the broker knows of it.
    await using _member = open({}).consumeBatch(() => {}, { size: 1000, lingerMs: 3_600_000 });
    await drained(open());
  },

  async "without order, each record of a batch has its own outcome"(open) {
    await using _member = open({}).consumeBatch(
      (records) => records.map(({ offset }) => offset === 7n ? new Error("bad") : null),
      { ...QUICK, retry: { maxAttempts: 1 } },
    );
    await drained(open());
    assertEquals(await open().deadLetters(), [{ shard: 0, offset: 7n }]);
  },

  async "without order, the last attempt is halved down to the bad records"(open, client) {
    const bad = [0, 1, 77, COUNT - 1];
    // The worker's limit, and then the group's.
    for (const limit of [{ maxAttempts: 2 }, {}]) {
      const group = client.group("events", `${open({}).name}-${limit.maxAttempts}`);
      const seen: number[] = [];
      await using _member = group.consumeBatch((records) => {
        const numbers = records.map((record) => record.json<number>());
        if (numbers.some((number) => bad.includes(number))) throw new Error("bad");
        seen.push(...numbers);
      }, { ...QUICK, retry: { baseMs: 0, ...limit }, size: COUNT, lingerMs: 200 });
      await drained(group);
      assertEquals((await group.deadLetters()).map(({ offset }) => Number(offset)), bad);
      assertEquals(seen.sort((a, b) => a - b), ALL.filter((number) => !bad.includes(number)));
    }
  },

  async "halving gives up after 20 failures, and never repeats a single attempt"(open, client) {
    for (const [maxAttempts, expected] of [[1, 1], [2, 1 + 20]] as const) {
      const group = client.group("events", `${open({}).name}-${maxAttempts}`);
      let calls = 0;
      await using _member = group.consumeBatch(() => {
        calls++;
        throw new Error("down");
      }, { ...QUICK, retry: { baseMs: 0, maxAttempts }, size: COUNT, lingerMs: 3_600_000 });
      await drained(group);
      assertEquals([calls, (await group.deadLetters()).length], [expected, COUNT]);
    }
  },

  async "a worker that has stopped waiting starts no further half"(open) {
    let calls = 0;
    const member = open({}).consumeBatch(async () => {
      if (++calls === 3) await member.stop();
      throw new Error("down");
    }, {
      ...QUICK,
      retry: { baseMs: 0, maxAttempts: 2 },
      size: COUNT,
      lingerMs: 3_600_000,
      drainMs: 0,
    });
    await member.done;
    await sleep(20);
    assertEquals([calls, await open({}).deadLetters()], [3, []]);
  },

  async "neither a timeout nor a stop is followed by a half"(open, client) {
    for (const cause of ["timeout", "fetch", "stop"]) {
      const group = client.group("events", `${open({}).name}-${cause}`);
      let calls = 0;
      await using member = group.consumeBatch(async () => {
        calls++;
        if (cause === "timeout") await new Promise(() => {});
        if (cause === "fetch") throw new DOMException("too late", "TimeoutError");
        if (calls === 2) void member.stop();
        await sleep(1);
        throw new Error("down");
      }, {
        ...QUICK,
        retry: { baseMs: 0, maxAttempts: 2 },
        size: COUNT,
        lingerMs: 3_600_000,
        ...cause === "timeout" && { timeoutMs: 20 },
      });
      await drained(group);
      assertEquals(calls, 2);
    }
  },

  async "a typed batch has data, and times out"(open, client) {
    const codec = {
      encode: (value: unknown) => new TextEncoder().encode(`${value}`),
      decode: (bytes: Uint8Array) => Number(new TextDecoder().decode(bytes)),
    };
    const group = client.stream<number>("events", { codec }).group(open().name, BY_SHARD);
    const seen: number[] = [];
    const signals: AbortSignal[] = [];
    await using _member = group.consumeBatch(async (records, { signal }) => {
      if (signals.push(signal) === 1) await new Promise(() => {});
      seen.push(...records.map(({ data }) => data));
    }, { ...QUICK, timeoutMs: 50 });
    await drained(group);
    assertEquals([seen, signals[0]!.reason.code], [ALL, "timeout"]);
  },
};

Deno.test("runs and batches", async (test) => {
  await using broker = await DevBroker.start({ durable: true });
  await using publisher = await connectTo(broker);
  const records = ALL.map((number) => ({ payload: `${number}`, subject: `s${number % 3}` }));
  await publisher.stream("events").publishBatch(records);
  for (const [at, [name, run]] of Object.entries(STEPS).entries()) {
    await using client = await connectTo(broker, { logger: SILENT });
    const open: Open = (options = BY_SHARD) => client.group("events", `view-${at}`, options);
    await test.step(name, () => run(open, client));
  }
});

testInMemory("halving gives up once the calls have failed for 30 seconds", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  await client.stream("events").publishBatch(ALL.map(String));
  const group = client.group("events", "view");
  let calls = 0;
  await using _member = group.consumeBatch(async () => {
    calls++;
    await sleep(12_000);
    throw new Error("down");
  }, { ...QUICK, retry: { baseMs: 0, maxAttempts: 2 }, size: COUNT, lingerMs: 3_600_000 });
  await sleep(60_000);
  assertEquals([calls, (await group.deadLetters()).length], [1 + 3, COUNT]);
});

Deno.test("a rejected outcome of a batch fails its record or job", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue<string, unknown>("events");
  const group = client.group("events", "view");
  const runs: string[] = [];
  const handle = (by: string, values: unknown[]) =>
    Promise.allSettled(values.map((value) => {
      const isFirst = !runs.includes(`${by} ${value}`);
      runs.push(`${by} ${value}`);
      if (!isFirst || value === "good") return value;
      return Promise.reject(value === "text" ? "503" : new Error("down"));
    }));
  const options = { retry: { baseMs: 1 }, onError() {} };
  await using _worker = queue.workBatch(
    (jobs) => handle("job", jobs.map(({ data }) => data)),
    options,
  );
  await using _member = group.consumeBatch(
    (records) => handle("record", records.map((one) => one.json())),
    options,
  );
  for (const data of ["good", "text", "error"]) await (await queue.add(data)).result();
  await drained(group);
  const expected = ["error", "error", "good", "text", "text"];
  assertEquals(
    runs.sort(),
    ["job", "record"].flatMap((by) => expected.map((each) => `${by} ${each}`)),
  );
  assertEquals(await group.deadLetters(), []);
});
