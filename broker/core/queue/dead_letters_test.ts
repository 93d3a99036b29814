// Tests the queue scenarios of spec/semantics.md §12 that involve an operator or removed records:
// dead letters, retention, seeks and named members.

import { assert, assertEquals } from "@std/assert";
import { RecordKind } from "@felix/storage";
import { drain, subscribed } from "../testing/core_fixture.ts";
import { groupTest, type GroupWorld, resultOf } from "./testing/group_fixture.ts";

/** Claims the next records, which must be at `offsets`, and dead-letters them. */
async function setAside(world: GroupWorld, ...offsets: number[]): Promise<void> {
  await world.poll(offsets.length);
  for (const offset of offsets) await world.group().deadLetter({ offset });
}

groupTest("QU26, QU28 redriving a dead letter resets its attempts", 3, async (world) => {
  await setAside(world, 0, 1, 2);
  const group = world.group();
  assertEquals([group.describe().committed, group.deadLetters()], [3, [0, 1, 2]]);
  await world.groups.actions.redrive(group, 0);
  assertEquals(group.deadLetters(), [1, 2]);
  assertEquals(await world.poll(3), "0#1");
  await group.ack({ offset: 0 });
  assertEquals([group.describe().committed, world.journal.deadLetters("workers").size], [3, 2]);
  await world.restart();
  assertEquals(await world.poll(3), "");
});

groupTest(
  "QU27, QU32 an unfinished redriven record is redelivered after a restart",
  1,
  async (world) => {
    await setAside(world, 0);
    await world.groups.actions.redrive(world.group(), 0);
    await world.crash();
    assertEquals(world.group().deadLetters(), []);
    assertEquals(await world.poll(1), "0#1");
    await world.group().nack({ offset: 0, attempts: 1 }, 0);
    assertEquals(await world.poll(1), "");
    assertEquals(world.group().deadLetters(), [0], "out of attempts again");
  },
  { maxAttempts: 1 },
);

groupTest("QU29, QU33, QU35 invalid redrives, discards and dead letters fail", 4, async (world) => {
  const group = world.group();
  await setAside(world, 0);
  await world.poll(2);
  await group.ack({ offset: 1 });
  const refused = "invalid_request fatal";
  assertEquals(await resultOf(() => world.groups.actions.redrive(group, 2)), refused, "in play");
  assertEquals(
    await resultOf(() => world.groups.actions.redrive(group, 3)),
    refused,
    "never handed out",
  );
  assertEquals(await resultOf(() => world.groups.actions.redrive(group, 1)), refused, "acked");
  assertEquals(await resultOf(() => group.deadLetter({ offset: 1 })), refused, "acked");
  await world.append(1);
  assertEquals(
    await resultOf(() => group.deadLetter({ offset: 4 })),
    "stale_claim retry",
    "not handed out",
  );
  assertEquals(await resultOf(() => world.groups.actions.discard(group, 0)), "ok");
  assertEquals(await resultOf(() => world.groups.actions.discard(group, 0)), refused);
  await group.deadLetter({ offset: 2 });
  await world.groups.actions.redrive(group, 2);
  assertEquals(await resultOf(() => world.groups.actions.discard(group, 2)), refused, "redriven");
});

groupTest("QU30, QU34 a group's cursor does not pass a redriven record", 2, async (world) => {
  const group = world.group();
  await world.poll(2);
  await group.deadLetter({ offset: 1 });
  await world.groups.actions.redrive(group, 1);
  await group.ack({ offset: 0 });
  assertEquals(group.describe().committed, 1);
  assertEquals(await world.poll(2), "1#1");
  await group.deadLetter({ offset: 1 });
  assertEquals([group.deadLetters(), group.describe().committed], [[1], 2]);
});

const SMALL = { log: { segmentBytes: 256 } };

groupTest(
  "QU31, QU49 records removed by retention are finished and counted",
  60,
  async (world) => {
    await setAside(world, 0, 1, 2);
    await world.log.roll();
    await world.append(1);
    await world.log.trimBefore(60);
    assertEquals(world.log.base, 60);
    const group = world.group();
    await world.groups.actions.redrive(group, 0);
    assertEquals(await world.poll(5), "60#1+57");
    assertEquals(world.counters.trimmed, 57 + 3, "the unread, the redriven and the dead");
    assertEquals([group.describe().committed, world.journal.deadLetters("workers").size], [60, 0]);
    assertEquals(await world.poll(5), "");
    await world.time.pass(30_000);
    assertEquals(await world.poll(5), "60#2+57", "also when it is handed out again");
  },
  SMALL,
);

groupTest("a claim is dropped when retention removes its record", 10, async (world) => {
  await world.poll(5);
  await world.group().ack({ offset: 3 });
  await world.log.roll();
  await world.append(2);
  await world.log.trimBefore(10);
  assertEquals(await world.poll(1), "10#1+6");
  assertEquals([world.counters.trimmed, world.groups.inFlight], [9, 1]);
  assertEquals(
    await resultOf(() => world.group().nack({ offset: 0, attempts: 1 }, 0)),
    "ok",
    "it is finished",
  );
}, SMALL);

groupTest("QU54 a group skips a new leader's internal start record", 3, async (world) => {
  await world.log.beginGeneration(7);
  await world.appendRaw([{ payload: new TextEncoder().encode("4") }]);
  await world.restart();
  assertEquals(await world.poll(3), "0#1 1#1 2#1");
  for (const offset of [0, 1, 2]) await world.group().ack({ offset });
  assertEquals(await world.poll(3), "4#1+1");
  assertEquals(world.group().describe().committed, 4);
});

groupTest("a poll for one record skips new leaders' internal records", 1, async (world) => {
  for (const generation of [7, 8]) await world.log.beginGeneration(generation);
  await world.restart();
  await world.append(1);
  assertEquals([await world.poll(1), await world.poll(1)], ["0#1", "3#1+2"]);
});

groupTest("readers skip a new leader's internal record on a live shard", 2, async (world) => {
  const subscriber = subscribed(world.shard, "earliest");
  world.shard.log!.pause();
  await world.log.beginGeneration(7);
  assertEquals(world.shard.mayAppend(), false);
  world.shard.log!.proceed();
  await world.append(1);
  assertEquals(drain(subscriber), ["0:0", "1:1", "3:3"]);
  assertEquals(await world.poll(5), "0#1 1#1 3#1+1");
  const late = subscribed(world.shard, { offset: 2 });
  assertEquals(drain(late), ["3:3"]);
});

groupTest("QU68 a group receives the event of an atomic commit", 0, async (world) => {
  const event = new TextEncoder().encode("0");
  const { encodeCommitBody } = await import("@felix/storage");
  const payload = encodeCommitBody({ event, operations: [{ op: "delete", key: "k" }] });
  await world.appendRaw([{ payload, kind: RecordKind.commit }]);
  await world.restart();
  assertEquals(await world.poll(1), "0#1");
});

groupTest("QU55, QU57 a backward seek redelivers records and voids claims", 4, async (world) => {
  const group = world.group();
  await world.poll(4);
  for (const offset of [0, 1, 2]) await group.ack({ offset });
  assertEquals(await group.seek({ offset: 1 }, false), { offset: 1, moved: true });
  assertEquals(await resultOf(() => group.ack({ offset: 3 })), "stale_claim retry", "void");
  assertEquals(await resultOf(() => group.ack({ offset: 0 })), "ok", "below the new position");
  assertEquals(await world.poll(2), "1#1 2#1");
  assertEquals([group.describe().committed, world.journal.cursor("workers")], [1, 1]);
});

groupTest("QU56, QU59 a seek accepts only offsets within the log", 3, async (world) => {
  const group = world.group();
  assertEquals(await group.seek({ offset: 2 }, true), { offset: 2, moved: true });
  assertEquals(await group.seek("earliest", true), { offset: 2, moved: false });
  await world.poll(1, { group: "used" });
  assertEquals(await world.group("used").seek("latest", true), { offset: 0, moved: false });
  assertEquals(await group.seek("latest", false), { offset: 3, moved: true });
  assertEquals(await group.seek("earliest", false), { offset: 0, moved: true });
  assertEquals(await resultOf(() => group.seek({ offset: 4 }, false)), "invalid_request fatal");
});

groupTest("QU58 an ack in flight does not undo a seek", 4, async (world) => {
  await world.poll(4);
  const acked = world.group().ack({ offset: 0 });
  const moved = world.group().seek({ offset: 2 }, false);
  await Promise.all([acked, moved]);
  assertEquals(world.journal.cursor("workers"), 2);
  await world.restart();
  assertEquals(await world.poll(4), "2#1 3#1");
});

groupTest("a seek whose write fails does not move the group", 4, async (world) => {
  await world.poll(2);
  await world.group().ack({ offset: 0 });
  world.disk.fail({ operation: "write", code: "full" });
  assertEquals(await resultOf(() => world.group().seek({ offset: 3 }, false)), "storage full");
  assertEquals(await world.poll(4), "1#1 2#1 3#1");
});

groupTest("QU60, QU61 a deleted group starts from the beginning", 2, async (world) => {
  await setAside(world, 0, 1);
  await world.groups.actions.redrive(world.group(), 1);
  assertEquals(await world.group().delete(), true);
  assertEquals([world.group().describe().committed, world.group().deadLetters()], [null, []]);
  assertEquals(await world.group().delete(), false);
  await world.restart();
  assertEquals(await world.poll(2), "0#1 1#1");
  assertEquals(await world.group().delete(), true, "it was handed something");
});

groupTest("QU64, QU65 a named member reclaims the records that it held", 4, async (world) => {
  const member = (connection: number, name = "w") => ({
    holder: { connection, member: name },
    reclaim: true,
  });
  assertEquals(await world.poll(2, member(1)), "0#1 1#1");
  assertEquals(await world.poll(1, member(1, "other")), "2#1");
  assertEquals(await world.poll(1, member(3)), "0#2", "lowest first, as many as asked for");
  assertEquals(await world.poll(2, member(2)), "3#1", "an older connection takes nothing back");
  assertEquals(await world.poll(2, member(3)), "1#2", "over as many polls as it takes");
  assertEquals(await world.poll(4, member(3)), "", "once per connection");
});

groupTest("a group's state past the end of a truncated log is removed", 8, async (world) => {
  await world.poll(8);
  for (let offset = 0; offset < 7; offset++) await world.group().ack({ offset });
  await world.group().deadLetter({ offset: 7 });
  await world.log.truncate(5);
  await world.restart();
  assertEquals(world.warnings.length, 2, world.warnings.join("\n"));
  await world.append(3);
  assertEquals(await world.poll(8), "5#1 6#1 7#1");
  assertEquals(world.group().deadLetters(), []);
});

groupTest("QU63 unused groups are evicted from memory", 2, async (world) => {
  await world.poll(1);
  await world.poll(1, { group: "long", visibilityMs: 3 * 3_600_000 });
  await world.time.pass(30_000);
  world.group().describe();
  await world.time.pass(11 * 60_000);
  assertEquals(await world.poll(1, { group: "third" }), "0#1");
  assertEquals(world.groups.size, 2);
  assertEquals(await world.poll(2), "0#2 1#1", "attempts are restored");
  assertEquals(await world.poll(2, { group: "long" }), "1#1", "its claim stands");
});

groupTest("at most 4096 groups with nothing in flight stay in memory", 1, async (world) => {
  const groups = Array.from({ length: 20_000 }, (_, at) => `group ${at}`);
  await Promise.all(groups.map(async (group) => {
    await world.poll(1, { group });
    await world.group(group).ack({ offset: 0 });
  }));
  assertEquals(await world.poll(1), "0#1");
  await world.group().ack({ offset: 0 });
  for (let at = 0; at < 20_000; at++) await world.poll(1, { group: groups[at]! });
  assert(world.groups.size <= 4096, `${world.groups.size} groups in memory`);
  assertEquals(world.groups.inFlight, 0);
});

groupTest("a late dead letter does not bury a record that another holds", 1, async (world) => {
  await world.poll(1);
  await world.time.pass(30_000);
  assertEquals(await world.poll(1), "0#2");
  const bury = (attempts: number) => () => world.group().deadLetter({ offset: 0, attempts });
  assertEquals([await resultOf(bury(1)), world.group().deadLetters()], ["stale_claim fatal", []]);
  assertEquals([await resultOf(bury(2)), world.group().deadLetters()], ["ok", [0]]);
});

groupTest("internal records at the tail do not lower the lag", 1, async (world) => {
  await world.log.beginGeneration(7);
  await world.restart();
  assertEquals(await world.poll(9), "0#1");
  const { tail, finishedAhead } = world.group().describe();
  assertEquals(tail - finishedAhead, 1);
});

groupTest("a nack that precedes a new leader's first poll obeys its limit", 2, async (world) => {
  for (const [offset, maxAttempts] of [[0, 3], [1, 1]] as const) {
    const worker = { id: 1, token: 7, free: 1, isDurable: false };
    assertEquals(await world.poll(1, { maxAttempts, worker }), `${offset}#1`);
    await world.restart();
    await world.group().nack({ offset, attempts: 1, token: 7 }, 0);
    assertEquals(await world.poll(1, { maxAttempts }), offset === 0 ? "0#2" : "");
    await world.group().ack({ offset: 0 });
  }
  assertEquals(world.group().deadLetters(), [1]);
}, { maxAttempts: 1 });
