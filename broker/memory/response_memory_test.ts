// When the reads of HTTP and Kafka connections wait, and are given up (spec/operations.md §3.15).

import { assertEquals } from "@std/assert";
import { VirtualClock } from "../../tests/support/virtual_clock.ts";
import { ResponseMemory } from "./response_memory.ts";
import { emptyHold, SendAccount, SendMemory, SMALL_BYTES } from "./send_memory.ts";

const MIB = 2 ** 20;
const WAIT_MS = 10_000;
const pass = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** A budget of 4 MiB without room for native reads, of which a connection holds `unsentMib`. */
function sceneOf(unsentMib: number, isNearExhaustion: boolean) {
  const sending = new SendMemory({
    roomBytes: (canRefuse) => canRefuse && !isNearExhaustion ? 100 * MIB : 0,
    isExhausted: () => false,
  });
  sending.budgetBytes = 4 * MIB;
  const open = () => new ResponseMemory(sending, WAIT_MS);
  const holder = emptyHold(new SendAccount());
  const hold = (mib: number) => sending.resize(holder, mib * MIB);
  hold(unsentMib);
  const moving = setInterval(() => sending.moved(holder), 100);
  const limits: number[] = [];
  const read = (expected: number | null, bytes: number, memory = open()) =>
    memory.admit(expected, (limitBytes) => {
      limits.push(limitBytes);
      return Promise.resolve(bytes <= limitBytes);
    });
  const stall = () => clearInterval(moving);
  const end = (): void => {
    stall();
    sending.close();
  };
  return { sending, open, hold, limits, read, stall, [Symbol.dispose]: end };
}

Deno.test("a read that can be refused has room until near exhaustion", async () => {
  using _clock = new VirtualClock();
  using scene = sceneOf(20, false);
  assertEquals(await scene.read(6 * MIB, 6 * MIB), true);
});

for (const isStalled of [false, true]) {
  const holder = isStalled ? "a stalled" : "a slow";
  Deno.test(`near exhaustion by ${holder} reader, only large reads are given up`, async () => {
    using _clock = new VirtualClock();
    using scene = sceneOf(20, true);
    if (isStalled) scene.stall();
    await pass(2000);
    const startMs = performance.now();
    const large = [scene.read(6 * MIB, 6 * MIB), scene.read(null, 6 * MIB)];
    const small = [scene.read(null, 100_000), scene.read(100_000, 100_000)];
    assertEquals(await Promise.all(small), [true, true]);
    assertEquals(performance.now(), startMs);
    assertEquals(await Promise.all(large), [false, false]);
    assertEquals(Math.floor((performance.now() - startMs) / 1000), WAIT_MS / 1000);
    assertEquals(scene.sending.usedBytes, 20 * MIB);

    scene.hold(0);
    await pass(1000);
    assertEquals(scene.limits, [SMALL_BYTES, SMALL_BYTES, SMALL_BYTES]);
    assertEquals(scene.sending.usedBytes, 0);
  });
}

Deno.test("no read is refused for memory that readers do not hold", async () => {
  using _clock = new VirtualClock();
  using scene = sceneOf(6, true);
  scene.stall();
  assertEquals(await scene.read(6 * MIB, 6 * MIB), true);
});

Deno.test("a waiting read starts when memory is freed, unless its connection ended", async () => {
  using _clock = new VirtualClock();
  using scene = sceneOf(20, true);
  const ended = scene.open();
  const reads = [scene.read(MIB, MIB, ended), scene.read(MIB, MIB)];
  await pass(3000);
  ended.close();
  ended.charge(MIB);
  scene.hold(0);
  assertEquals(await Promise.all(reads), [false, true]);
  assertEquals([scene.limits, scene.sending.usedBytes], [[Infinity], 0]);
});

Deno.test("a read is given up only near exhaustion, or after its longest wait", async () => {
  using _clock = new VirtualClock();
  using scene = sceneOf(6, true);
  const patient = scene.read(MIB, MIB);
  const startMs = performance.now();
  const limited = new ResponseMemory(scene.sending, WAIT_MS, 2 * WAIT_MS);
  assertEquals(await scene.read(MIB, MIB, limited), false);
  assertEquals(Math.floor((performance.now() - startMs) / WAIT_MS), 2);
  scene.hold(0);
  assertEquals(await patient, true);

  scene.hold(6);
  const refused = scene.read(MIB, MIB);
  await pass(2 * WAIT_MS);
  scene.hold(20);
  assertEquals(await refused, false);
});

Deno.test("an unsent response delays a native read for a second at most", async () => {
  using _clock = new VirtualClock();
  using scene = sceneOf(0, false);
  scene.open().charge(6 * MIB);
  const startMs = performance.now();
  await scene.sending.run(emptyHold(new SendAccount()), { bytes: MIB, read: async () => {} });
  assertEquals(Math.round((performance.now() - startMs) / 1000), 1);
});
