// `consume` with `orderBy` handles different entities in parallel (spec/client.md §11.2).

import { InvalidArgumentError } from "@felix/client";
import type { BatchRecord, FelixClient, GroupHandle } from "@felix/client";
import { assert, assertEquals, assertLess, assertMatch, assertThrows } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { IN_MEMORY } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const COUNT = 300;
const ENTITIES = 23;
const ALL = Array.from({ length: COUNT }, (_, at) => at);
const BY_SHARD = { ordered: "shard" } as const;
const QUICK = { retry: { baseMs: 1, maxMs: 2 }, onError() {} };
const logger = { debug() {}, info() {}, warn() {}, error() {} };
const streams = [{ name: "events", shards: 2, durable: true }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };

const numberOf = (record: BatchRecord): number => record.json<number>();
const orderBy = (record: BatchRecord): number => numberOf(record) % ENTITIES;

/** Runs a test on a stream whose shard 0 holds `ALL`. */
function test(name: string, run: (group: GroupHandle, client: FelixClient) => Promise<void>) {
  Deno.test({
    name,
    // They judge what happens within a time, which needs the virtual clock.
    ignore: !IN_MEMORY,
    async fn() {
      await using broker = await DevBroker.start({ durable: true, catalog });
      await using client = await connectTo(broker, { logger });
      await client.stream("events").publishBatch(ALL.map(String), { shard: 0 });
      await run(client.group("events", "view", BY_SHARD), client);
    },
  });
}

function drained(group: Pick<GroupHandle, "describe">): Promise<unknown> {
  const isDone = async () => (await group.describe()).shards.every(({ lag }) => lag === 0n);
  return poll(isDone, { deadlineMs: 600_000, everyMs: 200 });
}

/** A handler that records the most calls at once, and whether an entity's calls overlap. */
function watched(work: (number: number, attempts: number) => Promise<unknown>) {
  const busy = new Set<number>();
  const seen = { most: 0, overlaps: 0, done: [] as number[] };
  const handler = async (record: BatchRecord): Promise<void> => {
    const entity = orderBy(record) + ENTITIES * record.shard;
    if (busy.has(entity)) seen.overlaps++;
    seen.most = Math.max(seen.most, busy.add(entity).size);
    await work(numberOf(record), record.attempts).finally(() => busy.delete(entity));
    seen.done.push(numberOf(record));
  };
  return { seen, handler };
}

/** Each entity's numbers, in the order in which they first occur. */
const byEntity = (numbers: number[]) => Object.groupBy(new Set(numbers), (n) => n % ENTITIES);

for (const handlerMs of [3, 1000]) {
  test(`entities run in parallel and once, with handlers of ${handlerMs} ms`, async (group) => {
    const { seen, handler } = watched((number) => sleep(handlerMs + number % 3));
    await using _ = group.consume(handler, { orderBy, concurrency: 16 });
    await drained(group);
    assertEquals([seen.most, seen.overlaps, seen.done.length], [16, 0, COUNT]);
    assertEquals(byEntity(seen.done), byEntity(ALL));
  });
}

test("concurrency limits the handlers of all shards together", async (group, client) => {
  await client.stream("events").publishBatch(ALL.map(String), { shard: 1 });
  const { seen, handler } = watched(() => sleep(5));
  await using _ = group.consume(handler, { orderBy, concurrency: 6 });
  await drained(group);
  assertEquals([seen.most, seen.overlaps, seen.done.length], [6, 0, 2 * COUNT]);
});

test("a failing record stops its shard, and its entity waits for it", async (group) => {
  let isMended = false;
  const { seen, handler } = watched(async (number) => {
    await sleep(3);
    if (number === 150 && !isMended) throw new Error("bad");
  });
  await using _ = group.consume(handler, { orderBy, concurrency: 16, ...QUICK });
  await sleep(2000);
  assertEquals((await group.describe()).shards[0]!.committed, 150n);
  assert(!seen.done.includes(150 + ENTITIES));
  isMended = true;
  await drained(group);
  assertEquals([seen.overlaps, byEntity(seen.done)], [0, byEntity(ALL)]);
});

test("a verdict settles its own record, and the claim's methods refuse", async (group) => {
  const errors = new Set<string>();
  await using _ = group.consume(async (claim) => {
    await sleep(3);
    if (numberOf(claim) === 100) return "deadLetter";
    if (numberOf(claim) !== 200 || errors.size > 0) return;
    for (const call of [claim.ack(), claim.nack(), claim.extend(1000), claim.deadLetter()]) {
      await call.catch((error) => errors.add(`${error.code}: ${error.message}`));
    }
  }, { orderBy });
  await drained(group);
  assertEquals(await group.deadLetters(), [{ shard: 0, offset: 100n }]);
  assertEquals(errors.size, 1);
  assertMatch([...errors][0]!, /^invalid_argument: .*with orderBy, a handler cannot settle/);
});

test("an ack that is not awaited fails its record, and not the process", async (group) => {
  const errors: string[] = [];
  const onError = (error: unknown) => (errors.push(`${error}`), "deadLetter" as const);
  await using _ = group.consume((claim) => {
    if (numberOf(claim) === 100) void claim.ack();
  }, { orderBy, onError });
  await drained(group);
  assertMatch(errors.join("\n"), /^.*with orderBy, a handler cannot settle.*$/);
});

test("stop() starts no further handler of a run, and skips no record", async (group) => {
  const slow = Promise.withResolvers<void>();
  const { seen, handler } = watched((number) => {
    if (number >= 120) slow.resolve();
    return sleep(number < 120 ? 1 : 1000);
  });
  const member = group.consume(handler, { orderBy, concurrency: 4 });
  await slow.promise;
  const startMs = performance.now();
  await member.stop();
  assertLess(performance.now() - startMs, 1100);
  await using _ = group.consume((record) => seen.done.push(numberOf(record)), { orderBy });
  await drained(group);
  assertEquals(byEntity(seen.done), byEntity(ALL));
});

test("a run whose handlers turn slow is acked in parts, and repeats nothing", async (group) => {
  const { seen, handler } = watched((number) => sleep(number < 120 ? 1 : 1000));
  await using _ = group.consume(handler, { orderBy, concurrency: 4 });
  await sleep(5000);
  assertLess(seen.done.length - Number((await group.describe()).shards[0]!.committed), 9);
  await drained(group);
  assertEquals(seen.done.length, COUNT);
});

test("timeoutMs fails one record, and fires only its signal", async (group) => {
  const aborted: number[] = [];
  await using _ = group.consume(async (record, { signal }) => {
    signal.addEventListener("abort", () => aborted.push(numberOf(record)));
    if (numberOf(record) === 150 && record.attempts === 1) await new Promise(() => {});
    await sleep(3);
  }, { orderBy, timeoutMs: 500, ...QUICK });
  await drained(group);
  assertEquals(aborted, [150]);
});

test("a typed stream decodes each record once, for orderBy and its handler", async (_, client) => {
  let decoded = 0;
  const validate = (value: unknown) => {
    decoded++;
    return Promise.resolve({ value: value as number });
  };
  const schema = { "~standard": { version: 1, vendor: "test", validate } } as const;
  const group = client.stream<number>("events", { schema }).group("typed", BY_SHARD);
  const done: number[] = [];
  await using _member = group.consume(async ({ data }) => {
    await sleep(3);
    done.push(data);
  }, { orderBy: ({ data }) => data % ENTITIES });
  await drained(group);
  assertEquals([byEntity(done), decoded], [byEntity(ALL), COUNT]);
});

test("a record fails if orderBy names no entity for it", async (group) => {
  const wrong = new Map<number, unknown>([[50, undefined], [100, NaN], [150, Promise.resolve(1)]]);
  const errors: string[] = [];
  await using _ = group.consume(() => sleep(1), {
    orderBy: (record) => wrong.has(numberOf(record)) ? wrong.get(numberOf(record)) as never : "a",
    onError(error, claim) {
      errors.push(`${numberOf(claim)} ${(error as Error).message}`);
      return "deadLetter";
    },
  });
  await drained(group);
  assertEquals(errors.map((error) => Number.parseInt(error)), [50, 100, 150]);
  for (const error of errors) assertMatch(error, /orderBy must return a string or a number, not/);
});

test("orderBy is refused where it would have no effect", (group, client) => {
  const options = { orderBy, concurrency: 2 };
  const refused = {
    'ordered: "shard"': () =>
      client.group("events", "g", { ordered: true }).consume(() => {}, options),
    "concurrency: 1": () => group.consume(() => {}, { orderBy, concurrency: 1 }),
    "prefetch: 0": () => group.consume(() => {}, { orderBy, prefetch: 0 }),
    "must be a function": () => group.consume(() => {}, { orderBy: "subject" as never }),
    "only consume": () => group.consumeBatch(() => {}, options),
    "consume takes": () => client.queue("events").work(() => {}, options),
  };
  for (const [text, start] of Object.entries(refused)) {
    assertThrows(start, InvalidArgumentError, text);
  }
  return Promise.resolve();
});
