// Tests the numbered queue scenarios of spec/semantics.md §12 that need no network: claims, acks
// and nacks, visibility timeouts, attempts and restarts.

import { assertEquals } from "@std/assert";
import { groupTest, PLAIN_POLL, resultOf } from "./testing/group_fixture.ts";

groupTest("QU1 polls hand out every record once", 4, async (world) => {
  assertEquals(await world.poll(2), "0#1 1#1");
  assertEquals(await world.poll(2), "2#1 3#1");
  assertEquals(await world.poll(2), "");
});

groupTest("QU2 a claim that lapses is handed out again", 3, async (world) => {
  assertEquals(await world.poll(3), "0#1 1#1 2#1");
  await world.time.pass(29_000);
  assertEquals(await world.poll(3), "");
  await world.time.pass(2000);
  assertEquals(await world.poll(3), "0#2 1#2 2#2");
});

groupTest("QU3 the cursor is journaled each time an ack advances it", 4, async (world) => {
  await world.poll(4);
  const written = [];
  for (const offset of [1, 3, 0, 2]) {
    await world.group().ack({ offset });
    written.push(world.journal.cursor("workers"));
  }
  assertEquals(written, [null, null, 2, 4]);
});

groupTest("QU4 a record acked above the cursor is not redelivered", 3, async (world) => {
  await world.poll(3);
  await world.group().ack({ offset: 2 });
  await world.time.pass(30_000);
  assertEquals(await world.poll(3), "0#2 1#2");
});

groupTest("QU5 a restart preserves acks above an unacked record", 4, async (world) => {
  await world.poll(4);
  for (const offset of [1, 2, 3]) await world.group().ack({ offset });
  await world.restart();
  assertEquals(await world.poll(4), "0#1");
});

groupTest("QU6 a restart keeps the cursor", 4, async (world) => {
  await world.poll(4);
  for (const offset of [0, 1]) await world.group().ack({ offset });
  await world.crash();
  assertEquals(await world.poll(4), "2#1 3#1");
});

groupTest("QU7, QU8 nacked records are delivered before new ones", 2, async (world) => {
  await world.poll(2);
  await world.append(8);
  world.group().nack({ offset: 1 }, 0);
  assertEquals(await world.poll(1), "1#2");
  world.group().nack({ offset: 0 }, 0);
  world.group().nack({ offset: 1 }, 0);
  assertEquals(await world.poll(3), "0#2 1#3 2#1");
});

groupTest("QU9, QU10 only the first ack or nack of a record takes effect", 2, async (world) => {
  await world.poll(2);
  const group = world.group();
  assertEquals(await resultOf(() => group.ack({ offset: 0 })), "ok");
  assertEquals(await resultOf(() => group.nack({ offset: 0 }, 0)), "ok");
  group.nack({ offset: 1 }, 0);
  assertEquals(await resultOf(() => group.ack({ offset: 1 })), "ok");
  assertEquals(await world.poll(2), "");
  assertEquals(group.describe().committed, 2);
});

groupTest(
  "QU11, QU12, QU13 a nack of an expired claim leaves the newer claim intact",
  2,
  async (world) => {
    await world.poll(2);
    await world.time.pass(31_000);
    assertEquals(await world.poll(2), "0#2 1#2");
    const group = world.group();
    assertEquals(await resultOf(() => group.ack({ offset: 0 })), "ok", "the late ack");
    assertEquals(await resultOf(() => group.ack({ offset: 0 })), "ok", "the new holder's");
    assertEquals(group.describe().committed, 1);
    assertEquals(
      await resultOf(() => group.nack({ offset: 1, attempts: 1 }, 0)),
      "stale_claim fatal",
    );
    assertEquals(await world.poll(2), "", "the new holder keeps it");
    assertEquals(await resultOf(() => group.nack({ offset: 1 }, 0)), "ok");
    assertEquals(await world.poll(2), "1#3");
  },
);

groupTest("QU14, QU16 a nack with a delay redelivers after that delay", 1, async (world) => {
  await world.poll(1);
  const group = world.group();
  group.nack({ offset: 0, attempts: 1 }, 60_000);
  assertEquals(
    await resultOf(() => group.nack({ offset: 0, attempts: 1 }, 0)),
    "stale_claim fatal",
  );
  assertEquals(
    await resultOf(() => group.extend({ offset: 0, attempts: 1 }, 1000)),
    "stale_claim fatal",
  );
  for (const [ms, found] of [[31_000, ""], [28_000, ""], [1000, "0#2"]] as const) {
    await world.time.pass(ms);
    assertEquals(await world.poll(1), found);
  }
});

for (const [maxAttempts, expected] of [[5, "0#2"], [1, ""]] as const) {
  groupTest(
    `a resent nack is refused only after the first commits: ${maxAttempts} attempts`,
    1,
    async (world) => {
      await world.poll(1);
      const nack = () => resultOf(() => world.group().nack({ offset: 0, attempts: 1 }, 1000));
      world.disk.capacityBytes = 0;
      assertEquals([await nack(), await nack()], ["storage full", "storage full"]);
      world.disk.capacityBytes = Infinity;
      assertEquals(await nack(), "stale_claim fatal");
      await world.crash();
      await world.time.pass(1000);
      assertEquals(await world.poll(1), expected);
    },
    { maxAttempts },
  );
}

groupTest("a repeated last nack also fails if the dead letter write fails", 1, async (world) => {
  await world.poll(1);
  world.disk.capacityBytes = 0;
  const nack = (attempts: number) => resultOf(() => world.group().nack({ offset: 0, attempts }, 0));
  assertEquals(await Promise.all([nack(1), nack(1), nack(0)]), Array(3).fill("storage full"));
}, { maxAttempts: 1 });

groupTest("QU15 delayed records do not count against the in-flight limit", 3, async (world) => {
  for (const offset of [0, 1]) {
    assertEquals(await world.poll(1), `${offset}#1`);
    world.group().nack({ offset, attempts: 1 }, 60_000);
  }
  assertEquals(await world.poll(3), "2#1");
  assertEquals([world.counters.capped, world.groups.inFlight], [0, 3]);
  await world.time.pass(60_000);
  assertEquals(await world.poll(3), "0#2", "one at a time still");
  assertEquals(world.counters.capped, 1);
}, { maxInFlight: 1 });

groupTest(
  "QU17, QU18, QU19 only a current claim can be extended, up to a limit",
  1,
  async (world) => {
    await world.poll(1);
    const group = world.group();
    await world.time.pass(25_000);
    assertEquals(group.extend({ offset: 0, attempts: 1 }, 120_000), 120_000);
    assertEquals(
      await resultOf(() => group.extend({ offset: 0, attempts: 1 }, 0)),
      "invalid_request fatal",
    );
    await world.time.pass(6000);
    assertEquals(await world.poll(1), "");
    await world.time.pass(114_000);
    assertEquals(
      await resultOf(() => group.extend({ offset: 0, attempts: 1 }, 1000)),
      "stale_claim fatal",
      "lapsed",
    );
    assertEquals(await world.poll(1), "0#2");
    assertEquals(
      await resultOf(() => group.extend({ offset: 0, attempts: 1 }, 1000)),
      "stale_claim fatal",
      "not his",
    );
    assertEquals(group.extend({ offset: 0, attempts: 2 }, 13 * 3_600_000), 43_200_000);
    await world.time.pass(43_199_999);
    assertEquals(await world.poll(1), "", "the refused extensions changed nothing");
    await group.ack({ offset: 0 });
    assertEquals(
      await resultOf(() => group.extend({ offset: 0, attempts: 2 }, 1000)),
      "stale_claim fatal",
      "acked",
    );
  },
);

groupTest("QU20 a poll may ask for a longer visibility timeout", 1, async (world) => {
  await world.poll(1, { visibilityMs: 300_000 });
  await world.time.pass(299_999);
  assertEquals(await world.poll(1), "");
  await world.time.pass(1);
  assertEquals(await world.poll(1), "0#2");
});

groupTest(
  "QU21, QU22 a record that runs out of attempts becomes a dead letter",
  1,
  async (world) => {
    for (let attempt = 1; attempt <= 3; attempt++) {
      assertEquals(await world.poll(1), `0#${attempt}`);
      assertEquals(world.group().deadLetters(), []);
      if (attempt === 2) world.group().nack({ offset: 0 }, 0);
      else await world.time.pass(30_000);
    }
    assertEquals(world.group().deadLetters(), [0], "no poll is needed");
    assertEquals(await world.poll(1), "");
    assertEquals(world.group().describe(), {
      committed: 1,
      tail: 1,
      inFlight: 0,
      owed: 0,
      deadLetters: 1,
      oldestClaimMs: 0,
      finishedAhead: 0,
      highestAttempts: 0,
      waiting: 0,
    });
  },
  { maxAttempts: 3 },
);

groupTest("QU24 a poison record does not hold up the others", 3, async (world) => {
  assertEquals(await world.poll(2), "0#1 1#1");
  await world.group().ack({ offset: 1 });
  await world.time.pass(30_000);
  assertEquals(await world.poll(2), "2#1");
  assertEquals([world.group().deadLetters(), world.group().describe().committed], [[0], 2]);
}, { maxAttempts: 1 });

groupTest(
  "QU22 a nack of the last delivery makes a dead letter, whatever the delay",
  2,
  async (world) => {
    await world.poll(2);
    for (const offset of [0, 1]) await world.group().nack({ offset, attempts: 1 }, offset * 60_000);
    assertEquals([world.group().deadLetters(), world.group().describe().committed], [[0, 1], 2]);
  },
  { maxAttempts: 1 },
);

groupTest("QU25 a record is not dead-lettered while the journal write fails", 2, async (world) => {
  await world.poll(1);
  world.disk.fail({ operation: "write", code: "io" });
  assertEquals(await resultOf(() => world.group().nack({ offset: 0 }, 0)), "storage io");
  world.disk.fail({ operation: "write", code: "io" });
  assertEquals(await resultOf(() => world.poll(2)), "storage io");
  assertEquals([world.group().deadLetters(), world.groups.inFlight], [[], 0]);
  assertEquals(await world.poll(2), "1#1", "no attempt was counted");
  assertEquals(world.group().deadLetters(), [0]);
}, { maxAttempts: 1 });

groupTest("QU36 an ack or nack past the end of the log is refused", 2, async (world) => {
  const group = world.group();
  for (const offset of [2, 102]) {
    assertEquals(await resultOf(() => group.ack({ offset })), "invalid_request fatal");
    assertEquals(await resultOf(() => group.nack({ offset }, 0)), "invalid_request fatal");
    assertEquals(await resultOf(() => group.deadLetter({ offset })), "invalid_request fatal");
  }
  assertEquals(group.describe().committed, null);
});

groupTest(
  "QU37, QU38 records delivered before a restart can be acked or nacked",
  5,
  async (world) => {
    await world.poll(5);
    await world.restart();
    const group = world.group();
    assertEquals(await resultOf(() => group.ack({ offset: 2 })), "ok");
    assertEquals(group.describe().committed, null);
    await world.append(5);
    assertEquals(await resultOf(() => group.ack({ offset: 7 })), "stale_claim retry");
    assertEquals(await world.poll(10), "0#1 1#1 3#1 4#1 5#1 6#1 7#1 8#1 9#1");
  },
);

groupTest("QU46 a poll hands out 1000 records at most", 2100, async (world) => {
  const counts = [];
  for (let poll = 0; poll < 4; poll++) {
    counts.push((await world.poll(5000)).split(" ").filter(Boolean).length);
  }
  assertEquals(counts, [1000, 1000, 100, 0]);
});

groupTest("QU50 groups are independent of each other", 2, async (world) => {
  assertEquals(await world.poll(2), "0#1 1#1");
  assertEquals(await world.poll(2, { group: "others" }), "0#1 1#1");
  await world.group().ack({ offset: 0 });
  assertEquals(world.group("others").describe().committed, null);
});

groupTest("QU62 describe reports the group's position and counts", 4, async (world) => {
  await world.poll(4);
  const group = world.group();
  await group.ack({ offset: 0 });
  group.nack({ offset: 1 }, 0);
  await world.time.pass(100);
  await world.poll(1);
  await world.time.pass(50);
  assertEquals(group.describe(), {
    committed: 1,
    tail: 4,
    inFlight: 3,
    owed: 0,
    deadLetters: 0,
    oldestClaimMs: 150,
    finishedAhead: 0,
    highestAttempts: 2,
    waiting: 0,
  });
});

groupTest("QU47, QU48 a poll's response holds about 4 MiB at most", 0, async (world) => {
  const record = (mebibytes: number) => ({ payload: new Uint8Array(mebibytes * 1024 * 1024) });
  await world.appendRaw([3, 3, 3, 8, 1].map(record));
  await world.restart();
  const sizes = [];
  for (let poll = 0; poll < 4; poll++) {
    const records = await world.group().poll({ ...PLAIN_POLL, maxRecords: 10 });
    sizes.push(
      records.map(({ offset, attempts, payload }) =>
        `${offset}#${attempts} ${payload.length >> 20}`
      ),
    );
  }
  assertEquals(sizes, [["0#1 3", "1#1 3"], ["2#1 3"], ["3#1 8"], ["4#1 1"]]);
});

groupTest("nacked records scattered among claimed ones are all redelivered", 200, async (world) => {
  await world.poll(200);
  const group = world.group();
  const returned = [0, 1, 2, 30, 31, 90, 150, 199];
  for (const offset of returned) group.nack({ offset, attempts: 1 }, 0);
  assertEquals(await world.poll(200), returned.map((offset) => `${offset}#2`).join(" "));
});

groupTest("acks sent together share one write of the cursor", 100, async (world) => {
  await world.poll(100);
  const group = world.group();
  const { moveCursor } = world.journal;
  let writes = 0;
  world.journal.moveCursor = (...cursor) => {
    writes++;
    return moveCursor.apply(world.journal, cursor);
  };
  await Promise.all(Array.from({ length: 100 }, (_, offset) => group.ack({ offset })));
  assertEquals([world.journal.cursor("workers"), writes], [100, 1]);
});

groupTest("a cursor that could not be written is written with the next ack", 3, async (world) => {
  await world.poll(3);
  world.disk.fail({ operation: "write", code: "full" });
  assertEquals(await resultOf(() => world.group().ack({ offset: 0 })), "storage full");
  assertEquals(world.journal.cursor("workers"), null);
  assertEquals(await resultOf(() => world.group().ack({ offset: 2 })), "ok", "above a gap");
  assertEquals(world.journal.cursor("workers"), 1);
});
