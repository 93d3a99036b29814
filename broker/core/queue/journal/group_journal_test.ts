// What a group journal preserves across restarts, crashes and its conversion.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { CacheLog, StorageError } from "@felix/storage";
import fc from "fast-check";
import { groupTest, GroupWorld, journalEnvironment, settled } from "../testing/group_fixture.ts";
import { NEWEST_VERSION, VERSION_KEY } from "./journal_format.ts";

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, at) => from + at);
}

async function ack(world: GroupWorld, from: number, to: number): Promise<void> {
  await Promise.all(range(from, to).map((offset) => world.group().ack({ offset })));
}

async function pollAll(world: GroupWorld): Promise<string[]> {
  const all: string[] = [];
  for (let some; (some = await world.poll(1000)) !== "";) all.push(...some.split(" "));
  return all;
}

/** Summarizes the state of a group as a client sees it. As a side effect, claims all its jobs. */
async function observe(world: GroupWorld, group = "workers"): Promise<string> {
  const dead = await world.group(group).readDeadLetters(0);
  const causes = dead.map(({ offset, attempts, reason }) => `${offset}#${attempts}:${reason}`);
  return `${await world.poll(100, { group })} | ${causes}`;
}

/**
 * Simulates a crash after each record that `operation` appends to the journal, and restarts from
 * there.
 */
async function everyPrefix(
  prepare: () => Promise<GroupWorld>,
  operation: (world: GroupWorld) => Promise<unknown>,
  check: (world: GroupWorld) => Promise<void>,
): Promise<void> {
  for (let records = 0, isWhole = false; !isWhole; records++) {
    const world = await prepare();
    const cut = world.journalLog.tail + records;
    await operation(world);
    isWhole = cut === world.journalLog.tail;
    await world.journalLog.truncate(cut);
    await world.crash();
    await check(world);
    await world.close();
  }
}

groupTest(
  "a crash preserves a delayed retry, and redelivers no acked record",
  5001,
  async (world) => {
    await world.poll(1);
    await world.group().nack({ offset: 0, attempts: 1 }, 600_000);
    for (let from = 1; from < 5001; from += 500) await ack(world, from, from + 500);
    assertEquals(world.journal.groups.get("workers")!.pages.size, 2, "a run stores only its ends");
    world.wallOffsetMs += 100_000;
    await world.crash();
    const { finishedAhead, inFlight } = world.group().describe();
    assertEquals([finishedAhead, inFlight], [5000, 1]);
    await world.time.pass(499_999);
    assertEquals(await world.poll(10), "");
    await world.time.pass(1);
    assertEquals(await world.poll(10), "0#2");
    await world.group().ack({ offset: 0 });
    const { pages, retries, position } = world.journal.groups.get("workers")!;
    assertEquals([position?.cursor, [...pages.keys()], retries.size], [5001, [4], 0]);
  },
);

groupTest("a clock set back delays a retry by at most the maximum nack delay", 1, async (world) => {
  await world.poll(1);
  await world.group().nack({ offset: 0, attempts: 1 }, 10);
  world.wallOffsetMs = 0;
  await world.restart();
  assertEquals(await world.poll(1), "");
  await world.time.pass(60_000);
  assertEquals(await world.poll(1), "0#2");
}, { maxVisibilityMs: 60_000 });

groupTest("a restart does not dead-letter a job allowed extra attempts", 1, async (world) => {
  await world.poll(1, { maxAttempts: 3 });
  await world.group().nack({ offset: 0, attempts: 1 }, 1000);
  await world.restart();
  await world.poll(0);
  await world.time.pass(1000);
  assertEquals(await world.poll(1, { maxAttempts: 3 }), "0#2");
}, { maxAttempts: 1 });

groupTest(
  "acks above an unacked record survive the group's eviction from memory",
  3,
  async (world) => {
    await ack(world, 1, 3);
    await world.time.pass(3_600_000);
    world.group("other");
    assertEquals([world.groups.size, await world.poll(3)], [1, "0#1"]);
  },
);

groupTest(
  "acks and nacks sent together share an fsync; a repeated ack waits for it",
  9,
  async (world) => {
    await world.poll(9);
    await ack(world, 0, 1);
    const sync = Promise.withResolvers<void>();
    let syncs = 0;
    world.disk.beforeSync = () => (syncs++, sync.promise);
    const settles = [
      ack(world, 1, 3),
      world.group().nack({ offset: 3, attempts: 1 }, 5),
      ack(world, 4, 9),
    ];
    await settled();
    settles.push(ack(world, 5, 6));
    assertEquals(await Promise.race([...settles, settled().then(() => "waiting")]), "waiting");
    sync.resolve();
    await Promise.all(settles);
    assertEquals(syncs, 1);
  },
);

groupTest("a seek to the start undoes an ack that was sent just before it", 3, async (world) => {
  await Promise.all([ack(world, 1, 3), world.group().seek("earliest", false)]);
  await world.crash();
  assertEquals(await world.poll(3), "0#1 1#1 2#1");
});

for (const tail of [0, 2, 1024, 1500]) {
  groupTest(`all state past a stream that was cut at ${tail} is removed`, 4000, async (world) => {
    await pollAll(world);
    await ack(world, 1, 3000);
    await world.group().nack({ offset: 3000, attempts: 1 }, 60_000);
    await world.group().deadLetter({ offset: 3001 });
    await world.log.truncate(tail);
    await world.crash();
    await world.append(4000 - tail);
    await world.crash();
    const open = new Set([0, ...range(tail, 4000)]);
    assertEquals(await pollAll(world), [...open].map((offset) => `${offset}#1`));
    assertEquals(world.group().deadLetters(), []);
  }, { ackFsync: "periodic" });
}

Deno.test("acks spanning several bitmap pages survive compaction, seeks and crashes", async () => {
  const offset = fc.oneof(fc.nat(4100), fc.constantFrom(0, 1023, 1024, 1025, 2048, 3072));
  const kind = fc.constantFrom("ack", "ack", "ack", "ack", "crash", "seek", "delete");
  await fc.assert(
    fc.property(fc.array(fc.tuple(kind, offset, offset)), async (steps) => {
      const world = await GroupWorld.open(4100, { compactionFloorBytes: 1 });
      let open = range(0, 4100);
      for (const [kind, from, to] of steps) {
        if (kind === "ack") {
          const end = Math.min(from + (to >> 1), 4100);
          await ack(world, from, end);
          open = open.filter((offset) => offset < from || offset >= end);
          continue;
        }
        if (kind === "seek") await world.group().seek({ offset: from }, false);
        if (kind === "delete") await world.group().delete();
        if (kind !== "crash") open = range(kind === "seek" ? from : 0, 4100);
        await world.crash();
      }
      await world.crash();
      assertEquals((await pollAll(world)).map((job) => parseInt(job)), open);
      await world.close();
    }),
    { numRuns: 30 },
  );
});

/** Builds a group in which offsets 0 and 1 await a retry, 2 is acked, 3 dead and 4 redriven. */
async function busyWorld(): Promise<GroupWorld> {
  const world = await GroupWorld.open(5);
  const group = world.group();
  await world.poll(5);
  await Promise.all([
    group.nack({ offset: 0, attempts: 1 }, 0),
    group.nack({ offset: 1, attempts: 1 }, 0),
    group.ack({ offset: 2 }),
  ]);
  for (const offset of [3, 4]) await group.deadLetter({ offset }, "bad");
  await world.groups.actions.redrive(group, 4);
  return world;
}

Deno.test("a crash after any journal record leaves an operation complete or undone", async () => {
  const operations: [(world: GroupWorld) => Promise<unknown>, after: string][] = [
    [(world) => world.group().ack({ offset: 0 }), "1#2 4#1 | 3#1:bad"],
    [(world) => world.group().ack({ offset: 1 }), "0#2 4#1 | 3#1:bad"],
    [(world) => world.group().ack({ offset: 4 }), "0#2 1#2 | 3#1:bad"],
    [(world) => world.group().nack({ offset: 1 }, 50), "0#2 4#1 | 3#1:bad"],
    [(world) => world.group().deadLetter({ offset: 1 }, "odd"), "0#2 4#1 | 1#1:odd,3#1:bad"],
    [(world) => world.groups.actions.discard(world.group(), 3), "0#2 1#2 4#1 | "],
    [(world) => world.groups.actions.redrive(world.group(), 3), "0#2 1#2 3#1 4#1 | "],
    [(world) => world.group().seek({ offset: 1 }, false), "1#1 2#1 3#1 4#1 | 3#1:bad"],
    [(world) => world.group().delete(), "0#1 1#1 2#1 3#1 4#1 | "],
  ];
  for (const [operation, after] of operations) {
    const seen = new Set<string>();
    await everyPrefix(busyWorld, operation, async (world) => {
      seen.add(await observe(world));
      assert(!world.hasDeadLetterLog);
    });
    assertEquals([...seen], ["0#2 1#2 4#1 | 3#1:bad", after]);
  }
});

/** Stores a legacy journal in which 3 is dead and 4 redriven, and `idle` has the cursor 2. */
async function legacyWorld(): Promise<GroupWorld> {
  const world = await GroupWorld.open(5);
  await world.journal.close();
  const cursors = await CacheLog.open(world.journalLog, journalEnvironment());
  await cursors.put("idle", Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 2), null, 0);
  const letters = await CacheLog.open(await world.openDeadLetterLog(), journalEnvironment());
  await letters.put("workers\x1f3", new Uint8Array(), null, 0);
  await letters.put("workers\x1f1:bad\x1f3", new Uint8Array(), null, 0);
  await letters.put("workers\x1f4", new TextEncoder().encode("redriven"), null, 0);
  await Promise.all([cursors.close(), letters.close()]);
  await world.restart();
  return world;
}

Deno.test("a journal conversion survives a crash after any record", () =>
  everyPrefix(legacyWorld, (world) => world.group("other").seek("latest", false), async (world) => {
    assertEquals(await observe(world), "0#1 1#1 2#1 3#1 4#1 | 3#1:bad");
    await world.groups.actions.discard(world.group(), 3);
    await world.group().seek("latest", false);
    await world.crash();
    assertEquals([await observe(world), world.openedLogs], ["4#1 | ", ["group_cursors"]]);
    assertEquals(await observe(world, "idle"), "2#1 3#1 4#1 | ");
  }));

Deno.test("a journal format conversion loses no group state and no pending write", async () => {
  const world = await legacyWorld();
  assertEquals(world.journalLog.tail, 1, "opening converts nothing");
  await world.poll(3);
  const group = world.group();
  await Promise.all([group.deadLetter({ offset: 1 }, "late"), group.ack({ offset: 2 })]);
  await world.crash();
  assertEquals(await observe(world), "0#1 3#1 4#1 | 1#1:late,3#1:bad");
  await world.close();
});

Deno.test("a journal of a later version is refused", async () => {
  const world = await GroupWorld.open(1);
  const newer = await CacheLog.open(world.journalLog, journalEnvironment());
  await newer.put(VERSION_KEY, Uint8Array.of(NEWEST_VERSION + 1), null, 0);
  const error = await assertRejects(() => world.restart(), StorageError, "newer release");
  assertEquals(error.code, "newer_release");
});

Deno.test("a later version is recognized after an entry that is not understood", async () => {
  const world = await GroupWorld.open(1);
  const newer = await CacheLog.open(world.journalLog, journalEnvironment());
  await newer.put(`${VERSION_KEY}-unknown`, Uint8Array.of(1), null, 0);
  await newer.put(VERSION_KEY, Uint8Array.of(NEWEST_VERSION + 1), null, 0);
  const error = await assertRejects(() => world.restart(), StorageError);
  assertEquals(error.code, "newer_release");
});
