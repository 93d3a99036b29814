// Ordered and filtered groups (spec/semantics.md §8.13): whatever fails, a view equals one pass
// over the log.

import { assert, assertEquals, assertLess, assertRejects } from "@std/assert";
import fc from "fast-check";
import { recordBatchOf } from "../../stream/record_batch.ts";
import { decodeDelivery, type DeliveryChange } from "../journal/delivery_settings.ts";
import { encodeJson, PREFIX } from "../journal/job_format.ts";
import { GroupRefused } from "../shared/group_refused.ts";
import { groupTest, GroupWorld, PLAIN_POLL, resultOf } from "../testing/group_fixture.ts";
import { add, job } from "../testing/job_fixture.ts";

const utf8 = new TextEncoder();
const ORDERED = { ordered: true };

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
      ...["die", "wait", "tidy", "restart", "kill"],
    ),
    fc.array(fc.constantFrom("", "a.1", "a.2", "a.3", "b.1", "b.2"), { minLength: 1 }),
    fc.nat(99),
  ),
  { minLength: 40, maxLength: 80 },
);
type Steps = typeof STEPS extends fc.Arbitrary<infer Value> ? Value : never;

/** Runs members that fail and die, and compares what they applied with the log. */
async function compareViews(settings: DeliveryChange, steps: Steps): Promise<void> {
  const world = await GroupWorld.open();
  await join(world, settings);
  const log: string[] = [];
  const applied: number[] = [];
  let running: { offset: number; attempts: number; token: number | undefined }[] = [];
  const poll = async (maxRecords: number, isWorker: boolean): Promise<number> => {
    const token = isWorker ? world.group().nextToken() : undefined;
    const worker = token ? { id: 1, token, free: Infinity, isDurable: false } : undefined;
    const records = await world.group().poll({ ...PLAIN_POLL, maxRecords, worker });
    for (const { offset, attempts } of records) {
      assert(running.every((other) => log[other.offset] !== log[offset]), "one at a time");
      running.push({ offset, attempts, token });
    }
    return records.length;
  };
  const apply = async (at: number): Promise<void> => {
    const [claim] = running.splice(at, 1);
    applied.push(claim!.offset);
    await world.group().ack(claim!);
  };
  for (const [action, subjects, number] of steps) {
    const at = number % running.length;
    if (action === "publish") {
      log.push(...subjects);
      await publish(world, subjects);
    } else if (action === "poll") await poll(1 + number % 4, number % 3 === 0);
    else if (action === "wait") await world.time.pass(number);
    else if (action === "tidy") await world.group().passOverOthers(1000);
    else if (action === "restart") await world.restart();
    else if (action === "kill") await world.kill();
    else if (running.length === 0) continue;
    else if (action === "apply") await apply(at);
    else if (action === "fail") await world.group().nack(running.splice(at, 1)[0]!, number);
    else {
      running = [];
      await world.time.pass(31_000);
    }
    world.group().verify();
  }
  for (let round = 0; round < log.length + 3 && lagOf(world) > 0; round++) {
    await poll(100, false);
    while (running.length > 0) await apply(0);
    await world.time.pass(61_000);
  }
  const wanted = [...log.keys()].filter((at) => !settings.subjects || log[at]!.startsWith("a."));
  const viewOf = (offsets: number[]) => Object.groupBy(offsets, (at) => log[at]!);
  assertEquals(viewOf(applied), viewOf(wanted));
  assertEquals([lagOf(world), world.group().deadLetters()], [0, []]);
  await world.close();
}

Deno.test("the view of an ordered group equals one pass over the log", async () => {
  const settings = fc.constantFrom(ORDERED, { ...ORDERED, subjects: ["a.*"] });
  await fc.assert(fc.asyncProperty(settings, STEPS, compareViews), { numRuns: 60 });
});

Deno.test("that comparison fails for a group that is not ordered", async () => {
  const property = fc.asyncProperty(fc.constant({}), STEPS, compareViews);
  assert((await fc.check(property, { endOnFailure: true })).failed);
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
  const polled = world.poll(1, { needsSettings: true });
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
  const later = encodeJson({ ...entry, version: 2 });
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
