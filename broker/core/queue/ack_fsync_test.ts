// Tests which acks a power loss can undo when acks are fsynced periodically. An ack must survive if
// an operator's command or a dead letter depends on it.

import { assertEquals } from "@std/assert";
import { groupTest, type GroupWorld, resultOf } from "./testing/group_fixture.ts";

function test(name: string, records: number, body: (world: GroupWorld) => Promise<void>): void {
  groupTest(name, records, body, { ackFsync: "periodic", maxAttempts: 1 });
}

async function work(world: GroupWorld, jobs: number): Promise<void> {
  await world.poll(jobs);
  const first = world.group().describe().committed ?? 0;
  for (let done = 0; done < jobs; done++) await world.group().ack({ offset: first + done });
}

test("with periodic fsync, a consumer's ack is answered before it is fsynced", 4, async (world) => {
  world.disk.beforeSync = () => new Promise(() => {});
  await work(world, 4);
  assertEquals(world.journal.cursor("workers"), 4);
  world.disk.beforeSync = null;
});

test(
  "killing the broker loses no ack; a power loss undoes only unflushed acks",
  6,
  async (world) => {
    await work(world, 2);
    await world.flush();
    await work(world, 2);
    await world.kill();
    assertEquals(world.group().describe().committed, 4);
    await world.crash();
    assertEquals(world.group().describe().committed, 4, "what was found is synced at the start");
    await work(world, 1);
    await world.crash();
    assertEquals(await world.poll(6), "4#1 5#1");
  },
);

test("dead-lettering a record also fsyncs the earlier acks", 4, async (world) => {
  await work(world, 2);
  await world.poll(1);
  await world.group().deadLetter({ offset: 2 });
  await world.crash();
  assertEquals(world.group().deadLetters(), [2]);
  assertEquals(await world.poll(4), "3#1");
  await world.group().nack({ offset: 3, attempts: 1 }, 0);
  await world.crash();
  assertEquals([world.group().deadLetters(), await world.poll(4)], [[2, 3], ""]);
});

test("an operator's command is fsynced before it is answered", 4, async (world) => {
  await work(world, 4);
  await world.group().seek({ offset: 1 }, false);
  await world.crash();
  assertEquals(world.group().describe().committed, 1);
  await work(world, 1);
  await world.flush();
  assertEquals(await world.group().delete(), true);
  await world.crash();
  assertEquals(world.group().describe().committed, null);
  await world.poll(1);
  await world.group().deadLetter({ offset: 0 });
  await world.groups.actions.redrive(world.group(), 0);
  await world.crash();
  assertEquals(await world.poll(1), "0#1");
  assertEquals(
    await resultOf(() => world.groups.actions.discard(world.group(), 0)),
    "invalid_request fatal",
  );
});

test(
  "a cursor rewound to a truncated log's end stays there after another power loss",
  0,
  async (world) => {
    await world.append(2);
    await work(world, 2);
    await world.flush();
    await world.log.truncate(1);
    await world.crash();
    assertEquals(world.warnings.length, 1);
    await world.append(1);
    await world.crash();
    assertEquals(await world.poll(2), "1#1");
  },
);
