// Tests long polls: what wakes them, which one gets a record, and that they cost nothing while idle
// (spec/semantics.md §8.2, §12).

import { assertEquals } from "@std/assert";
import { GroupWorld, settled } from "../testing/group_fixture.ts";
import type { GroupWorldOptions } from "../testing/group_fixture.ts";
import type { PollRequest } from "../shared/group_types.ts";

class Poll {
  result: string | null = null;
  readonly #gone = new AbortController();

  constructor(world: GroupWorld, max = 10, options: Partial<PollRequest> = {}) {
    const request = {
      waitMs: 30_000,
      ...options,
      stopWaiting: this.#gone.signal,
      gone: this.#gone.signal,
    };
    world.poll(max, request).then((result) => this.result = result);
  }

  /** Simulates a disconnect of the polling client. */
  cancel(): void {
    this.#gone.abort();
  }
}

function test(
  name: string,
  records: number,
  body: (world: GroupWorld) => Promise<void>,
  options: GroupWorldOptions = {},
): void {
  Deno.test(name, async () => {
    const world = await GroupWorld.open(records, options);
    await body(world);
    await world.close();
    await settled();
    assertEquals(world.time.armed, 0, "timers are left");
  });
}

test("QU39 an append wakes a waiting poll", 1, async (world) => {
  await world.poll(1);
  const poll = new Poll(world);
  await world.time.pass(1000);
  assertEquals(poll.result, null);
  await world.append(1);
  await settled();
  assertEquals(poll.result, "1#1");
});

test("QU40, QU41 a nack and an expired claim each wake a waiting poll", 2, async (world) => {
  await world.poll(2, { visibilityMs: 2000 });
  const [first, second] = [new Poll(world, 1), new Poll(world, 1)];
  await settled();
  world.group().nack({ offset: 1, attempts: 1 }, 0);
  await settled();
  assertEquals([first.result, second.result], ["1#2", null]);
  await world.time.pass(1999);
  assertEquals(second.result, null);
  await world.time.pass(1);
  assertEquals(second.result, "0#2");
});

test("a nack with a delay wakes a waiting poll when the delay ends", 1, async (world) => {
  await world.poll(1);
  const poll = new Poll(world);
  await settled();
  world.group().nack({ offset: 0, attempts: 1 }, 5000);
  await world.time.pass(4999);
  assertEquals(poll.result, null);
  await world.time.pass(1);
  assertEquals(poll.result, "0#2");
});

test("QU42 no record is delivered to a client that has disconnected", 0, async (world) => {
  const poll = new Poll(world);
  await world.time.pass(1000);
  poll.cancel();
  await world.append(1);
  await settled();
  assertEquals([poll.result, await world.poll(1)], ["", "0#1"]);
});

test("QU43 a poll waits 30 seconds at most", 0, async (world) => {
  const poll = new Poll(world, 1, { waitMs: 60_000 });
  await world.time.pass(29_999);
  assertEquals(poll.result, null);
  await world.time.pass(1);
  assertEquals(poll.result, "");
});

test("QU45 a poll at the in-flight limit is woken by an ack", 3, async (world) => {
  assertEquals(await world.poll(3), "0#1 1#1");
  const poll = new Poll(world, 3);
  await settled();
  assertEquals([poll.result, world.counters.capped], [null, 2]);
  await world.group().ack({ offset: 0 });
  await settled();
  assertEquals(poll.result, "2#1");
}, { maxInFlight: 2 });

test("a new record wakes only the poll that has waited longest", 0, async (world) => {
  const polls = Array.from({ length: 5 }, () => new Poll(world, 2));
  await settled();
  await world.append(1);
  await settled();
  assertEquals(polls.map(({ result }) => result), ["0#1", null, null, null, null]);
  await world.append(5);
  await settled();
  assertEquals(polls.map(({ result }) => result), ["0#1", "1#1 2#1", "3#1 4#1", "5#1", null]);
  polls[4]!.cancel();
});

test("a seek, a redrive and a delete wake waiting polls", 2, async (world) => {
  await world.poll(2);
  for (const offset of [0, 1]) await world.group().deadLetter({ offset });
  const polls = Array.from({ length: 3 }, () => new Poll(world, 1));
  await settled();
  await world.groups.actions.redrive(world.group(), 1);
  await settled();
  assertEquals(polls[0]!.result, "1#1");
  await world.group().seek({ offset: 1 }, false);
  await settled();
  assertEquals(polls[1]!.result, "1#1");
  await world.group().delete();
  await settled();
  assertEquals(polls[2]!.result, "0#1");
});

test("closing the groups answers their waiting polls with no records", 0, async (world) => {
  const poll = new Poll(world);
  await settled();
  await world.restart();
  await settled();
  assertEquals(poll.result, "");
});
