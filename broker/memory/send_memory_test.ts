// Who waits and who gives way when the send memory is used up (spec/operations.md §3.15).

import { assertEquals } from "@std/assert";
import { VirtualClock } from "../../tests/support/virtual_clock.ts";
import { emptyHold, SendMemory } from "./send_memory.ts";

const MIB = 2 ** 20;
const pass = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

function memoryOf(budgetMib: number, isExhausted = true): SendMemory {
  const memory = new SendMemory(() => isExhausted);
  memory.budgetBytes = budgetMib * MIB;
  return memory;
}

Deno.test("reads of any size take turns in order of arrival", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(4);
  const started: number[] = [];
  for (const mib of [50, 4, 1, 2]) {
    void memory.run(mib * MIB, () => {
      started.push(mib);
      return new Promise((resolve) => setTimeout(resolve, 10));
    });
  }
  for (const expected of [[50], [50, 4], [50, 4, 1, 2]]) {
    assertEquals(started, expected);
    await pass(11);
  }
  assertEquals(memory.usedBytes, 0);
  memory.close();
});

Deno.test("reads wait for readers that read, but not for queues or stalled readers", async () => {
  using _clock = new VirtualClock();
  const memory = memoryOf(4);
  memory.chargeQueued(9 * MIB);
  assertEquals(memory.mustWait, false);
  const hold = emptyHold();
  memory.resize(hold, MIB);
  assertEquals(memory.mustWait, true);
  await pass(1100);
  assertEquals(memory.mustWait, false);
  memory.moved(hold);
  await pass(9000);
  assertEquals(memory.mustWait, true);
  memory.close();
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
    const hold = emptyHold(() => memory.resize(hold, 0));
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
  for (let count = 0; count < 5; count++) memory.resize(emptyHold(lose), 4 * MIB);
  await pass(60_000);
  assertEquals(losses, 0);
  memory.close();
});
