// Who waits and who gives way when the send memory is used up (spec/operations.md §3.15).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { VirtualClock } from "../../tests/support/virtual_clock.ts";
import { emptyHold, type Hold, SendAccount, SendMemory, SMALL_BYTES } from "./send_memory.ts";

const MIB = 2 ** 20;
const pass = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

function memoryOf(budgetMib: number, isExhausted = true, roomBytes = () => 0): SendMemory {
  const memory = new SendMemory({ isExhausted: () => isExhausted, roomBytes });
  memory.budgetBytes = budgetMib * MIB;
  return memory;
}

/** The hold of a new connection that has `mib` unsent. */
function holding(memory: SendMemory, mib: number): Hold {
  const hold = emptyHold(new SendAccount());
  memory.resize(hold, mib * MIB);
  return hold;
}

/** Starts reads that take 10 ms, and notes their names as they start. */
function readsOf(memory: SendMemory) {
  const started: string[] = [];
  const start = (name: string, bytes: number, account = new SendAccount(), keptBytes = 0) => {
    const hold = emptyHold(account);
    const read = async (): Promise<void> => {
      started.push(name);
      await pass(10);
      memory.resize(hold, keptBytes);
    };
    return memory.run(hold, { bytes, read });
  };
  return { started, start };
}

Deno.test("among equal connections, the oldest and the newest read start in turn", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(4);
  const { started, start } = readsOf(memory);
  await Promise.all([..."abcdef"].map((name) => start(name, 50 * MIB)));
  assertEquals(started.join(""), "abfced");
  assertEquals(memory.usedBytes, 0);
  memory.close();
});

Deno.test("the connection that holds the most waits longest, but gets its turn", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(4);
  const [most, less] = [holding(memory, 9), holding(memory, 2)];
  await pass(1100);
  const { started, start } = readsOf(memory);
  const reads = [start("-", MIB), start("M", MIB, most.account), start("l", MIB, less.account)];
  await Promise.all([...reads, start("-", MIB)]);
  assertEquals(started.splice(0).join(""), "--lM");

  const others = () => Array.from({ length: 10 }, () => start("-", MIB));
  await Promise.all([start("-", MIB), start("M", MIB, most.account), ...others()]);
  assertEquals(started.join(""), "---------M--");
  memory.close();
});

Deno.test("reads wait for readers that read, but not for queues or stalled readers", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(4);
  const { start } = readsOf(memory);
  const seconds = async (): Promise<number> => {
    const startMs = performance.now();
    await start("large", MIB);
    return Math.round((performance.now() - startMs) / 1000);
  };
  memory.chargeQueued(9 * MIB);
  assertEquals(await seconds(), 0);
  const hold = holding(memory, 1);
  assertEquals(await seconds(), 1);
  memory.moved(hold);
  assertEquals(await seconds(), 10);
  memory.close();
});

Deno.test("reads take the measured room without waiting, and only once", async () => {
  using _clock = new VirtualClock();
  let roomMib = 8;
  const memory = memoryOf(4, false, () => roomMib * MIB);
  holding(memory, 4);
  const { started, start } = readsOf(memory);
  for (const name of "abcd") void start(name, 4 * MIB);
  assertEquals(started.length, 2);
  await pass(50);
  assertEquals(started.length, 2);
  roomMib = 4;
  await pass(100);
  assertEquals(started.length, 3);
  memory.close();
  await pass(20);
});

Deno.test("small reads wait neither for large reads nor for stalled small ones", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(8);
  holding(memory, 8);
  const { started, start } = readsOf(memory);
  const large = start("large", MIB);
  const stall = () => start("stalled", SMALL_BYTES, new SendAccount(), SMALL_BYTES);
  const stalled = Array.from({ length: 40 }, stall);
  await pass(1);
  assertEquals(started.length, 4, "the share limits the reads in flight");
  await Promise.all([...stalled, start("small", SMALL_BYTES)]);
  assert(!started.includes("large"));
  memory.close();
  await large;
});

Deno.test("a connection that leaves small answers unread gets no more of the share", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(8);
  holding(memory, 8);
  const { started, start } = readsOf(memory);
  const account = new SendAccount();
  const reads = [..."abcd"].map((name) => start(name, SMALL_BYTES / 2, account, SMALL_BYTES / 2));
  await pass(500);
  assertEquals(started, ["a", "b"]);
  memory.close();
  await Promise.all(reads);
});

Deno.test("a read of unknown size that needs more gives its share back, and waits", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(8);
  const download = holding(memory, 8);
  const hold = emptyHold(new SendAccount());
  const reserved: number[] = [];
  const note = () => Promise.resolve(void reserved.push(hold.account.bytes));
  const readIfSmall = () => note().then(() => false);
  const done = memory.run(hold, { bytes: 4 * MIB, read: note, readIfSmall });
  await pass(500);
  assertEquals([reserved, hold.account.bytes], [[SMALL_BYTES], 0]);
  memory.resize(download, 0);
  await done;
  assertEquals(reserved, [SMALL_BYTES, 4 * MIB]);
  memory.close();
});

Deno.test("every read gets one turn, and all memory comes back", async () => {
  const sizes = fc.integer({ min: 64 * 1024, max: 2 * MIB });
  const plan = fc.record({ at: fc.nat(2), bytes: sizes, fits: fc.option(fc.boolean()) });
  await fc.assert(
    fc.property(fc.array(plan, { maxLength: 20 }), async (plans) => {
      using _clock = new VirtualClock();
      const memory = memoryOf(2);
      const accounts = [new SendAccount(), new SendAccount(), new SendAccount()];
      let answers = 0;
      const holds = await Promise.all(plans.map(async ({ at, bytes, fits }) => {
        const hold = emptyHold(accounts[at]!);
        const read = async (): Promise<void> => {
          await pass(5);
          answers++;
          memory.resize(hold, bytes);
        };
        const readIfSmall = async (): Promise<boolean> => {
          if (fits) await read();
          return fits === true;
        };
        await memory.run(hold, { bytes, read, ...fits !== null && { readIfSmall } });
        return hold;
      }));
      for (const hold of holds) memory.resize(hold, 0);
      assertEquals([answers, memory.usedBytes], [plans.length, 0]);
      assertEquals(accounts, [new SendAccount(), new SendAccount(), new SendAccount()]);
      memory.close();
    }),
    { numRuns: 50 },
  );
});

Deno.test("stalled queues give way first, and lose events only far beyond the budget", async () => {
  for (const [mib, count] of [[3, 0], [4, 1], [6, 2], [17, 2], [18, 3]] as const) {
    using _clock = new VirtualClock();
    const memory = memoryOf(4);
    const taken: string[] = [];
    for (const name of ["healthy", "lagging", "stalled"]) {
      memory.queues.add({
        isStalled: () => name === "stalled",
        isLagging: name === "lagging",
        rewind() {
          taken.push(`rewind ${name}`);
          memory.chargeQueued(-MIB);
        },
        freeze: () => taken.push(`freeze ${name}`),
      });
    }
    memory.chargeQueued(mib * MIB);
    await pass(150);
    assertEquals(taken, ["rewind stalled", "rewind lagging", "freeze stalled"].slice(0, count));
    memory.close();
  }
});

Deno.test("unread answers cost their connections only far beyond the budget", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(2);
  for (let count = 0; count < 5; count++) {
    const hold = emptyHold(new SendAccount(), () => memory.resize(hold, 0));
    memory.resize(hold, 4 * MIB);
  }
  await pass(9900);
  assertEquals(memory.usedBytes, 20 * MIB);
  await pass(60_000);
  assertEquals(memory.usedBytes, 8 * MIB);
  memory.close();
});

Deno.test("no reader loses anything while the process has memory left", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(1, false);
  let losses = 0;
  const lose = () => losses++;
  memory.queues.add({ isStalled: () => true, isLagging: true, rewind() {}, freeze: lose });
  memory.chargeQueued(20 * MIB);
  for (let count = 0; count < 5; count++) {
    memory.resize(emptyHold(new SendAccount(), lose), 4 * MIB);
  }
  await pass(60_000);
  assertEquals(losses, 0);
  memory.close();
});

Deno.test("all backups together start no small page once they hold 32 MiB", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(4);
  holding(memory, 9);
  const started: number[] = [];
  const pages = Array.from({ length: 70 }, (_, number) => {
    const hold = emptyHold(new SendAccount());
    memory.joinBackups(hold);
    const read = (): Promise<void> => {
      started.push(number);
      return Promise.resolve(memory.resize(hold, SMALL_BYTES));
    };
    return memory.run(hold, { bytes: MIB, read, readIfSmall: () => read().then(() => true) });
  });
  await pass(500);
  assertEquals(started.length, 64);
  memory.close();
  await Promise.all(pages);
});
