// Ordered and filtered groups (spec/semantics.md §8.13): whatever fails, a view equals one pass
// over the log.

import { assert, assertEquals, assertLess, assertRejects } from "@std/assert";
import fc from "fast-check";
import { recordBatchOf } from "../../stream/record_batch.ts";
import {
  decodeDelivery,
  type DeliveryChange,
  encodeDelivery,
} from "../journal/delivery_settings.ts";
import { encodeJson, PREFIX } from "../journal/job_format.ts";
import type { Delivery } from "../shared/claim.ts";
import type { PollRequest } from "../shared/group_types.ts";
import { GroupRefused } from "../shared/group_refused.ts";
import { groupTest, GroupWorld, PLAIN_POLL, resultOf } from "../testing/group_fixture.ts";
import { add, job } from "../testing/job_fixture.ts";

const utf8 = new TextEncoder();
const ORDERED = { ordered: true };
const BY_SHARD = { ordered: true, wholeShard: true };

function blockOf(subject: string): Uint8Array {
  if (subject === "") return new Uint8Array(0);
  return Uint8Array.of(1, 0, 0, 0, subject.length, ...utf8.encode(subject), 0, 0, 0, 0);
}

/** Appends one record for each subject; an empty one stands for none. */
async function publish(world: GroupWorld, subjects: readonly string[]): Promise<void> {
  const first = world.log.tail;
  const batch = recordBatchOf(subjects.map((_, at) => utf8.encode(`${first + at}`)));
  const blocks = recordBatchOf(subjects.map(blockOf)).body;
  const done = Promise.withResolvers<void>();
  world.shard.stage([{ ...batch, blocks }], (error) => error ? done.reject(error) : done.resolve());
  await done.promise;
}

function join(world: GroupWorld, settings: DeliveryChange, isDryRun = false) {
  return world.groups.configs.join(world.group(), settings, isDryRun);
}

function lagOf(world: GroupWorld): number {
  const { tail, committed, finishedAhead } = world.group().describe();
  return tail - (committed ?? 0) - finishedAhead;
}

const STEPS = fc.array(
  fc.tuple(
    fc.constantFrom(
      ...["publish", "publish", "poll", "poll", "poll", "apply", "apply", "apply", "fail", "fail"],
      ...["die", "wait", "tidy", "restart", "kill", "cut", "cut"],
    ),
    fc.array(fc.constantFrom("", "a.1", "a.2", "a.3", "b.1", "b.2"), { minLength: 1 }),
    fc.nat(99),
  ),
  { minLength: 40, maxLength: 80 },
);
type Steps = typeof STEPS extends fc.Arbitrary<infer Value> ? Value : never;

/** A claim, and the offsets that were sent along with it. */
interface Running extends Delivery {
  readonly followers: number[];
}

/** Polls as a worker that takes up to `run` followers with each claim. */
async function pollRuns(
  world: GroupWorld,
  run: number,
  request: Partial<PollRequest> = {},
  batchesOrdered = true,
): Promise<Running[]> {
  const token = world.group().nextToken();
  const worker = { id: 1, token, free: Infinity, isDurable: false, batchesOrdered };
  const poll = { ...PLAIN_POLL, maxRecords: 9, worker, run, ...request };
  const records = await world.group().poll(poll);
  return records.filter(({ follows }) => follows === undefined).map(({ offset, attempts }) => ({
    offset,
    attempts,
    token: poll.worker?.token,
    followers: records.filter(({ follows }) => follows === offset).map((each) => each.offset),
  }));
}

/**
 * Runs members that fail and die, and compares what they applied with the log. Resolves to the
 * number of followers that they applied.
 */
async function compareViews(
  settings: DeliveryChange,
  steps: Steps,
  isByShard = settings.wholeShard,
): Promise<number> {
  const world = await GroupWorld.open();
  await join(world, settings);
  const log: string[] = [];
  const subqueueOf = (offset: number): string => isByShard ? "" : log[offset]!;
  const applied: number[] = [];
  let followed = 0;
  let running: Running[] = [];
  const poll = async (maxRecords: number, run: number | null): Promise<void> => {
    const request = { maxRecords, ...run === null && { worker: undefined } };
    // Both forms of claims meet in the journal of an upgraded cluster.
    for (const claim of await pollRuns(world, run ?? 0, request, maxRecords !== 2)) {
      assert(
        running.every(({ offset }) => subqueueOf(offset) !== subqueueOf(claim.offset)),
        "one at a time",
      );
      running.push(claim);
    }
  };
  /** Applies a whole run, as a batch does, or `count` followers. The next may take the claim. */
  const apply = async (at: number, count = Infinity, passesClaim = false): Promise<void> => {
    const claim = running.splice(at, 1)[0]!;
    const rest = claim.followers.slice(0, count);
    const next = passesClaim ? claim.followers[count] : undefined;
    applied.push(claim.offset, ...rest);
    followed += rest.length;
    if (claim.followers.length === 0) await world.group().ack(claim);
    else await world.group().ackRun(claim, { rest, next });
    if (next !== undefined) running.push({ ...claim, offset: next, followers: [] });
  };
  for (const [action, subjects, number] of steps) {
    const at = number % running.length;
    if (action === "publish") {
      log.push(...subjects);
      await publish(world, subjects);
    } else if (action === "poll") await poll(1 + number % 4, number % 3 === 0 ? null : number % 7);
    else if (action === "wait") await world.time.pass(number);
    else if (action === "tidy") await world.group().passOverOthers(1000);
    else if (action === "restart") await world.restart();
    else if (action === "kill") await world.kill();
    else if (running.length === 0) continue;
    else if (action === "apply") await apply(at);
    else if (action === "cut") await apply(at, number % 3, number < 70);
    else if (action === "fail") await world.group().nack(running.splice(at, 1)[0]!, number);
    else {
      running = [];
      await world.time.pass(31_000);
    }
    world.group().verify();
  }
  for (let round = 0; round < log.length + 3 && lagOf(world) > 0; round++) {
    await poll(100, null);
    while (running.length > 0) await apply(0);
    await world.time.pass(61_000);
  }
  const wanted = [...log.keys()].filter((at) => !settings.subjects || log[at]!.startsWith("a."));
  const viewOf = (offsets: number[]) => Object.groupBy(offsets, subqueueOf);
  assertEquals(viewOf(applied), viewOf(wanted));
  assertEquals([lagOf(world), world.group().deadLetters()], [0, []]);
  await world.close();
  return followed;
}

for (const [name, order] of Object.entries({ subject: ORDERED, shard: BY_SHARD })) {
  Deno.test(`the view of a group ordered by ${name} equals one pass over the log`, async () => {
    const settings = fc.constantFrom(order, { ...order, subjects: ["a.*"] });
    let followed = 0;
    const property = fc.property(settings, STEPS, async (settings, steps) => {
      followed += await compareViews(settings, steps);
    });
    await fc.assert(property, { numRuns: 60 });
    assert(followed > 0, "some records came in runs");
  });
}

Deno.test("that comparison fails for a group with a weaker order", async () => {
  for (const settings of [{}, ORDERED]) {
    const property = fc.property(STEPS, async (steps) => {
      await compareViews(settings, steps, settings === ORDERED);
    });
    const run = () => fc.assert(property, { endOnFailure: true });
    await assertRejects(run, Error, "Property failed");
  }
});

groupTest("a failing record holds back only its subject, without end", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, ["a", "a", "b", "b"]);
  assertEquals(await world.poll(9), "0#1 2#1");
  await world.group().ack({ offset: 2, attempts: 1 });
  await world.group().nack({ offset: 0, attempts: 1 }, 0);
  assertEquals(await world.poll(9), "0#2 3#1");
  for (let attempts = 2; attempts < 20; attempts++) {
    await world.group().nack({ offset: 0, attempts }, 0);
    if (attempts === 10) await world.restart();
    assertEquals(await world.poll(9), `0#${attempts + 1}`);
  }
  assertEquals(world.group().blockingRecords(), [{ offset: 0, attempts: 20 }]);
  assertEquals(world.groups.readBlocked(), [{ group: "workers", subjects: 1, attempts: 20 }]);
  await world.group().deadLetter({ offset: 0 });
  assertEquals([await world.poll(9), world.group().blockingRecords()], ["1#1", []]);
});

groupTest("attempts that a poll or the group sets end a record's retries", 3, async (world) => {
  await join(world, ORDERED);
  await world.poll(1, { maxAttempts: 1 });
  await world.time.pass(31_000);
  assertEquals(await world.poll(1), "1#1");
  await world.groups.configure("workers", { attempts: 1 });
  await world.group().nack({ offset: 1, attempts: 1 }, 0);
  assertEquals([await world.poll(1), world.group().deadLetters()], ["2#1", [0, 1]]);
});

groupTest("an ordered group ignores the priorities of jobs", 0, async (world) => {
  await join(world, ORDERED);
  await add(world, job("0"), job("1", { priority: 7 }), job("2", { priority: 9000 }));
  for (const offset of [0, 1, 2]) {
    assertEquals(await world.poll(9), `${offset}#1`);
    await world.group().ack({ offset });
  }
});

groupTest("a poll finds a match behind many other records, also on disk", 0, async (world) => {
  await join(world, { subjects: ["a.>"] });
  for (let page = 0; page < 30; page++) await publish(world, Array(1000).fill("b.1"));
  await publish(world, ["a.1", "", "a"]);
  await world.restart();
  assertEquals(await world.poll(9), "30000#1");
  assertEquals([lagOf(world), world.counters.claims], [1, 1]);
  assertLess(world.journalLog.tail, 10);
});

groupTest("other records are no lag and no reason to retain, without a poll", 0, async (world) => {
  await join(world, { subjects: ["a"] });
  await publish(world, ["b", "b", "a", "b", "a", "b"]);
  await world.group().passOverOthers(1000);
  assertEquals(await world.group().seek("earliest", true), { offset: 0, moved: true });
  await world.groups.configure("workers", { keep: true });
  world.groups.tidy();
  await world.time.pass(1);
  await world.kill();
  assertEquals([lagOf(world), world.groups.oldestRetained], [2, 2]);
});

groupTest("appends that do not match cost a waiting poll no journal write", 0, async (world) => {
  await join(world, { subjects: ["a"] });
  const waiting = world.poll(1, { waitMs: 10_000 });
  const written = world.journalLog.tail;
  for (let round = 0; round < 20; round++) {
    await publish(world, ["b"]);
    await world.time.pass(1);
  }
  assertEquals(world.journalLog.tail, written);
  await publish(world, ["a"]);
  assertEquals(await waiting, "20#1");
});

groupTest("a narrower filter also applies to queued and failed records", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, ["b", "c", "a", "b", "a"]);
  assertEquals(await world.poll(2), "0#1 1#1");
  await world.group().nack({ offset: 0, attempts: 1 }, 0);
  await world.groups.configs.update(world.group(), { subjects: ["a"] });
  assertEquals(await world.poll(9), "2#1");
  await world.group().passOverOthers(1000);
  await world.group().ack({ offset: 1, attempts: 1 });
  world.group().verify();
  assertEquals(lagOf(world), 2);
});

groupTest("only a new group takes a member's settings", 1, async (world) => {
  assertEquals(await join(world, { subjects: ["x"] }, true), null);
  assertEquals(await join(world, { ...ORDERED, subjects: ["b", "a", "b"] }), null);
  await world.crash();
  const stored = { ordered: true, subjects: ["a", "b"] };
  assertEquals(await join(world, { subjects: ["b", "a"] }), null);
  assertEquals(await join(world, { subjects: ["a"] }), stored);
  assertEquals(await join(world, { ordered: false }), stored);
  assertEquals([[...world.groups.names()], world.groups.queueNames()], [["workers"], []]);

  assertEquals(await world.groups.delete("workers"), true);
  const polled = world.poll(1, { hasLostSettings: () => !world.group().policy.hasDelivery });
  assertEquals((await assertRejects(() => polled, GroupRefused)).reason, "group_settings_gone");
  await world.append(1);
  await world.poll(1);
  assertEquals(await join(world, ORDERED), { ordered: false, subjects: [] });
});

groupTest("the filters of a shard's groups are bounded", 0, async (world) => {
  const subjects = Array.from({ length: 256 }, (_, at) => `${at}`.padEnd(256, "x"));
  const results: string[] = [];
  for (let at = 0; at < 9; at++) {
    results.push(
      await resultOf(() => world.groups.configs.join(world.group(`${at}`), { subjects }, false)),
    );
  }
  assertEquals(results, [...Array(8).fill("ok"), "limit_exceeded fatal"]);
});

groupTest("settings of a later version are not understood", 0, (world) => {
  const entry = { version: 1, ordered: true, subjects: [] };
  assertEquals(decodeDelivery(encodeJson(entry)), { ordered: true, subjects: [] });
  const later = encodeJson({ ...entry, version: 3 });
  assertEquals(world.journal.jobs.replay(`${PREFIX.delivery}workers`, later, 0), false);
  return Promise.resolve();
});

groupTest("the broker warns when retention overtakes an ordered group", 4, async (world) => {
  await join(world, ORDERED);
  await world.poll(1);
  await world.log.roll();
  await world.append(1);
  await world.log.trimBefore(4);
  assertEquals(await world.poll(1), "4#1+4");
  assert(world.warnings[0]!.includes("removed 4 records below offset 4 before the ordered group"));
});

const STRICT = { refusesGaps: true };

groupTest(
  "removed unread records stop an ordered group, also after a restart",
  4,
  async (world) => {
    await join(world, ORDERED);
    await world.poll(1);
    await world.log.roll();
    await world.append(1);
    await world.log.trimBefore(4);
    await assertRejects(() => world.poll(1, STRICT), Error, "may still finish");
    await world.group().ack({ offset: 0 });
    await assertRejects(() => world.poll(1, STRICT), Error, "needs offset 1, but the oldest is 4");
    await world.restart();
    await assertRejects(() => world.poll(1, STRICT), Error, "needs offset 1, but the oldest is 4");
  },
);

groupTest("the removal of a claimed record does not stop an ordered group", 1, async (world) => {
  await join(world, ORDERED);
  await world.poll(1);
  await world.log.roll();
  await world.append(1);
  await world.log.trimBefore(1);
  assertEquals(await world.poll(1, STRICT), "1#1+1");
});

groupTest("an ack shares its fsync with the claim of the record behind it", 3, async (world) => {
  await join(world, ORDERED);
  await world.poll(1);
  await world.group().ack({ offset: 0 });
  await world.poll(1);
  const next = world.poll(1, { waitMs: 1000 });
  await world.time.pass(1);
  let fsyncs = 0;
  world.disk.beforeSync = () => Promise.resolve(void fsyncs++);
  await world.group().ack({ offset: 1 });
  assertEquals([await next, fsyncs], ["2#1", 1]);
});

groupTest("a record that waits for its predecessor cannot be settled", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, ["a", "a", "b"]);
  assertEquals(await world.poll(3), "0#1 2#1");
  const fromBeforeSeek = { offset: 1, attempts: 1 };
  assertEquals(await resultOf(() => world.group().ack(fromBeforeSeek)), "stale_claim retry");
  await world.restart();
  assertEquals(await resultOf(() => world.group().ack(fromBeforeSeek)), "stale_claim retry");
  await world.group().ack({ offset: 0, attempts: 1 });
  assertEquals(await world.poll(3), "1#1");
});

groupTest("a scan under replaced filters skips no record", 0, async (world) => {
  await join(world, { subjects: ["a"] });
  await publish(world, ["b", "b", "a"]);
  // After a restart the scan has to read the log, and that read is held up.
  await world.restart();
  const read = world.log.read.bind(world.log);
  const reading = Promise.withResolvers<void>();
  const replaced = Promise.withResolvers<void>();
  world.log.read = async (...args) => {
    reading.resolve();
    await replaced.promise;
    return read(...args);
  };
  const polled = world.poll(3);
  await reading.promise;
  await world.groups.configs.update(world.group(), { subjects: ["b"] });
  replaced.resolve();
  assertEquals(await polled, "0#1 1#1");
});

groupTest("a member that asks for order may join a group ordered by shard", 0, async (world) => {
  await join(world, BY_SHARD);
  await publish(world, ["a", "b", "c"]);
  await world.restart();
  assertEquals([await join(world, ORDERED), await world.poll(9)], [null, "0#1"]);
  await world.groups.configs.update(world.group(), { wholeShard: false });
  assertEquals(await world.poll(9), "1#1 2#1");
  assertEquals(await join(world, BY_SHARD), { ordered: true, subjects: [] });
});

Deno.test("only the order by shard needs version 2 of the settings", () => {
  const settings = { ordered: true, subjects: [] };
  assertEquals(encodeDelivery(settings), encodeJson({ version: 1, ...settings }));
  assertEquals(
    encodeDelivery({ ...settings, wholeShard: true }),
    encodeJson({ version: 2, ...settings, whole_shard: true }),
  );
});

groupTest("an ack finishes only the next records of its own subqueue", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, ["a", "b", "a", "b", "a", "a"]);
  const [a, b] = await pollRuns(world, 9);
  assertEquals([a!.followers, b!.followers, world.counters.claims], [[2, 4, 5], [3], 6]);
  const far = { rest: [1024] };
  assertEquals(await resultOf(() => world.group().ackRun(a!, far)), "invalid_request fatal");
  assertEquals(await world.group().ackRun(a!, { rest: [2, 5], next: 4 }), 1);
  assertEquals(await world.group().ackRun(b!, { rest: [], next: 4 }), 0);
  assertEquals(await world.poll(9), "3#1 4#1");
});

groupTest("a run does not count once another member has had its subqueue", 3, async (world) => {
  await join(world, BY_SHARD);
  const [first] = await pollRuns(world, 9);
  await world.time.pass(31_000);
  const [second] = await pollRuns(world, 9);
  const ack = () => world.group().ackRun(first!, { rest: [1, 2] });
  assertEquals(await resultOf(ack), "stale_claim fatal");
  await world.group().nack(second!, 100);
  assertEquals([await ack(), await world.poll(9)], [0, "1#1"]);
});

groupTest("after a lost claim, a subqueue goes singly for 1,024 offsets", 1030, async (world) => {
  await join(world, BY_SHARD);
  assertEquals((await pollRuns(world, 5000))[0]!.followers.length, 1000);
  await world.time.pass(31_000);
  for (let offset = 0; offset < 1024; offset++) {
    const [claim] = await pollRuns(world, 9);
    assertEquals([claim!.offset, claim!.followers], [offset, []]);
    await world.group().ack(claim!);
  }
  assertEquals((await pollRuns(world, 2))[0]!.followers, [1025, 1026]);
});

groupTest("retries, last attempts, limits and full responses have no run", 9, async (world) => {
  await join(world, BY_SHARD);
  const alone = async (request: Partial<PollRequest> = {}): Promise<void> => {
    const [claim] = await pollRuns(world, 9, request);
    assertEquals(claim!.followers, []);
    await world.group().ack(claim!);
  };
  await world.group().nack((await pollRuns(world, 9))[0]!, 0);
  await alone();
  await alone({ maxAttempts: 1 });
  await alone({ maxBytes: 1 });
  await world.groups.configure("workers", { rate_max: 100, rate_per_ms: 1000 });
  await alone();
});

groupTest("a run ends before a job with attempts of its own", 0, async (world) => {
  await join(world, BY_SHARD);
  await add(world, job("0"), job("1"), job("2", { attempts: 3 }), job("3"));
  assertEquals((await pollRuns(world, 9))[0]!.followers, [1]);
});

groupTest("a record that is redriven during a run follows that run", 4, async (world) => {
  await join(world, BY_SHARD);
  await world.group().deadLetter((await pollRuns(world, 0))[0]!);
  const [claim] = await pollRuns(world, 1);
  await world.groups.actions.redrive(world.group(), 0);
  assertEquals(await world.group().ackRun(claim!, { rest: [2] }), 1);
  assertEquals(await world.poll(9), "0#1");
});

Deno.test("a torn write finishes a prefix of a run", async () => {
  const prefixes = new Set<number>();
  for (let kept = 0; kept < 6; kept++) {
    const world = await GroupWorld.open();
    await join(world, { ...ORDERED, subjects: ["a", "b"] });
    // The subqueue of `a` is stored in the cursor and in two pages.
    await publish(world, [...Array(1020).fill("other"), ..."ababababa"]);
    const [claim] = await pollRuns(world, 9);
    const write = world.journal.write.bind(world.journal);
    let left = kept;
    world.journal.write = (...entry) => left-- > 0 ? write(...entry) : Promise.resolve(0 as never);
    await world.group().ackRun(claim!, { rest: [1022, 1024, 1026], next: 1028 });
    await world.kill();
    const again: number[] = [];
    while (lagOf(world) > 0) {
      await world.time.pass(61_000);
      for (const each of await pollRuns(world, 0)) {
        if (each.offset % 2 === 0) again.push(each.offset);
        await world.group().ack(each);
      }
    }
    assertEquals(again, [1020, 1022, 1024, 1026, 1028].slice(-again.length));
    prefixes.add(5 - again.length);
    await world.close();
  }
  assertEquals([...prefixes], [0, 1, 2, 4]);
});

groupTest("a record that is held for long blocks, although it never failed", 2, async (world) => {
  await join(world, ORDERED);
  await world.poll(1, { visibilityMs: 60_000 });
  await world.time.pass(29_000);
  assertEquals(world.group().blockingRecords(), []);
  await world.time.pass(1000);
  assertEquals(world.group().blockingRecords(), [{ offset: 0, attempts: 1, heldMs: 30_000 }]);
  assertEquals(world.groups.readBlocked(), [{ group: "workers", subjects: 1, attempts: 1 }]);
});

groupTest("a lost poll gives back its claims, and takes no others", 1, async (world) => {
  await join(world, ORDERED);
  const poll = (poll: bigint) =>
    pollRuns(world, 0, { waitMs: 1000, holder: { connection: 1, member: null, worker: 1, poll } });
  await poll(1n);
  const waiting = [poll(2n), poll(3n)];
  await world.time.pass(1);
  world.group().dropPolls(2, [1n]);
  world.group().dropPolls(1, [7n]);
  assertEquals(world.group().inFlight, 1);
  world.group().dropPolls(1, [1n, 2n]);
  const answers = await Promise.all(waiting);
  assertEquals(answers.map((claims) => claims.map(({ attempts }) => attempts)), [[], [1]]);
});

/** Applies a backlog of `subjects` after a restart; resolves to how often the log was read. */
async function rebuild(
  world: GroupWorld,
  settings: DeliveryChange,
  subjects: readonly string[],
  maxRecords = 50,
) {
  await publish(world, subjects);
  await join(world, settings);
  await world.restart();
  let bytes = 0;
  world.disk.beforeRead = (_, __, length) => bytes += length;
  const applied: number[] = [];
  while (applied.length < subjects.length) {
    for (const claim of await pollRuns(world, 500, { maxRecords })) {
      applied.push(claim.offset, ...claim.followers);
      await world.group().ackRun(claim, { rest: claim.followers });
    }
  }
  assertEquals(applied.sort((one, other) => one - other), [...subjects.keys()]);
  return bytes / world.log.bytes;
}

const LONG = "x".repeat(240);

groupTest(
  "a group ordered by shard reads its log once, and ahead in a budget",
  0,
  async (world) => {
    assertLess(await rebuild(world, BY_SHARD, Array(10_000).fill(LONG)), 1.4);
    assert(world.jobEnvironment.aheadBytes > 0);
    world.groups.tidy();
    assertEquals(world.jobEnvironment.aheadBytes, 0);
  },
);

groupTest("a group reads nothing ahead once that budget is used up", 0, async (world) => {
  const used = world.jobEnvironment.budgetBytes / 8;
  world.jobEnvironment.aheadBytes = used;
  await rebuild(world, BY_SHARD, Array(2000).fill(LONG));
  assertEquals(world.jobEnvironment.aheadBytes, used);
});

groupTest("subjects in random order are not read with their pages", 0, async (world) => {
  const users = await fc.sample(fc.noBias(fc.nat(499)), { numRuns: 8000, seed: 1 });
  assertLess(await rebuild(world, ORDERED, users.map((user) => `${LONG}.${user}`)), 4);
});

groupTest("a backlog of 1,000 subjects is read at most four times", 0, async (world) => {
  const users = await fc.sample(fc.noBias(fc.nat(999)), { numRuns: 20_000, seed: 1 });
  assertLess(await rebuild(world, ORDERED, users.map((user) => `${LONG}.${user}`)), 4);
});

groupTest("subjects that are all claimed at once do not drift apart", 0, async (world) => {
  const users = await fc.sample(fc.noBias(fc.nat(149)), { numRuns: 30_000, seed: 1 });
  assertLess(await rebuild(world, ORDERED, users.map((user) => `${LONG}.${user}`), 256), 4);
});

async function ackAll(world: GroupWorld, claims: readonly Running[]): Promise<number[]> {
  for (const claim of claims) await world.group().ackRun(claim, { rest: claim.followers });
  return claims.map(({ offset }) => offset);
}

groupTest("after its first claim, a poll gets the oldest records", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, [..."ababcdef"]);
  const next = async (maxRecords: number) =>
    ackAll(world, await pollRuns(world, 0, { maxRecords }));
  assertEquals([await next(2), await next(3), await next(3)], [[0, 1], [2, 3, 4], [5, 6, 7]]);
});

groupTest("subjects with an older backlog hold back no other", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, [..."ab".repeat(100), "c", "d"]);
  const served: number[] = [];
  for (let poll = 0; poll < 3; poll++) {
    served.push(...await ackAll(world, await pollRuns(world, 3, { maxRecords: 2 })));
  }
  assertEquals(served.filter((offset) => offset >= 200), [200, 201]);
});

groupTest("subjects that fail without a delay take no turn of another", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, [..."abcd", ..."wxyz".repeat(2)]);
  const served: number[] = [];
  for (let poll = 0; poll < 4; poll++) {
    for (const claim of await pollRuns(world, 0, { maxRecords: 4 })) {
      if (claim.offset < 4) await world.group().nack(claim, 0);
      else served.push(...await ackAll(world, [claim]));
    }
  }
  assertEquals(served, [4, 5, 6, 7, 8, 9, 10, 11]);
  assertEquals(world.group().blockingRecords().map(({ attempts }) => attempts), [2, 2, 2, 2]);
});

groupTest("among many claims, only a busy subject gets a run", 0, async (world) => {
  await join(world, ORDERED);
  const quiet = Array.from({ length: 200 }, (_, at) => `quiet.${at}`);
  await publish(world, [...quiet, ...quiet, ...Array(101).fill("busy")]);
  const runs = (await pollRuns(world, 500, { maxRecords: 256 }))
    .filter(({ followers }) => followers.length > 0);
  assertEquals(runs.map(({ offset, followers }) => [offset, followers.length]), [[400, 100]]);
});

groupTest("a poll journals one entry, if the fleet allows that", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, [..."abcdef"]);
  const entries = (): number[] => {
    const { claims, retries } = world.journal.groups.get("workers")!;
    return [claims.size, retries.size];
  };
  const single = await pollRuns(world, 0, { maxRecords: 3 }, false);
  assertEquals(entries(), [0, 3]);
  await ackAll(world, single);
  const batched = await pollRuns(world, 0);
  assertEquals(entries(), [1, 0]);
  await ackAll(world, batched);
  assertEquals([entries(), world.journal.hasRecords], [[0, 0], false]);
});

groupTest("a new leader keeps each subject of a poll behind its claim", 0, async (world) => {
  await join(world, ORDERED);
  await publish(world, [..."abc".repeat(3)]);
  const [a, b] = await pollRuns(world, 9);
  await world.group().ackRun(a!, { rest: [3] });
  await world.crash();
  assertEquals(await world.poll(9, { visibilityMs: 60_000 }), "6#1");
  const foreign = { ...b!, token: b!.token! + 1 };
  assertEquals(await resultOf(() => world.group().ack(foreign)), "stale_claim fatal");
  assertEquals(await world.group().ackRun(b!, { rest: [4, 7] }), 2);
  await world.time.pass(31_000);
  const again = await pollRuns(world, 9);
  assertEquals(again.map(({ offset, followers }) => [offset, followers]), [[2, []]]);
});
