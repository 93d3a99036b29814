// Inline (blocking) fsyncs, on a simulated disk that is fast or takes 10 ms.

import { assertEquals } from "@std/assert";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { LogStore } from "../store.ts";
import type { SegmentLog } from "./segment_log.ts";

/** Two logs with an adjustable fsync time, and a record of which fsyncs ran inline. */
class World {
  syncMicros = 300;
  #nowMicros = 1;
  #syncs: boolean[] = [];

  private constructor(readonly store: LogStore, readonly logs: readonly SegmentLog[]) {}

  static async open(fsync: "on_commit" | "periodic" = "on_commit"): Promise<World> {
    const disk = new SimulatedDisk();
    let world: World | null = null;
    const store = await LogStore.open({
      disk,
      root: "/data",
      settings: { fsync },
      nowMicros: () => world === null ? 1 : world.#nowMicros,
      owner: "test",
    });
    const open = (name: string) =>
      store.openLog("streams", { tenant: "t1", namespace: "ns", name, shard: 0 });
    world = new World(store, [await open("one"), await open("two")]);
    disk.onSync = world.onSync;
    return world;
  }

  readonly onSync = (isNow: boolean): void => {
    this.#nowMicros += this.syncMicros;
    this.#syncs.push(isNow);
  };

  /** Appends sequentially and returns how many of the fsyncs ran inline. */
  async append(times: number, log = 0): Promise<number> {
    for (let time = 0; time < times; time++) await this.logs[log]!.append([{ payload: PAYLOAD }]);
    return this.heldUp();
  }

  heldUp(): number {
    return this.#syncs.splice(0).filter((isNow) => isNow).length;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.store.close();
  }
}

const PAYLOAD = new Uint8Array(10);

Deno.test("a disk that turns slow blocks the main thread for at most one fsync", async () => {
  await using world = await World.open();
  assertEquals(await world.append(104), 100, "a quick one is known after 4");
  world.syncMicros = 10_000;
  assertEquals(await world.append(100), 1);
  world.syncMicros = 300;
  assertEquals(await world.append(116), 100, "then after 16");
  await using slow = await World.open();
  slow.syncMicros = 10_000;
  assertEquals(await slow.append(100), 0);
});

Deno.test("recurring slow fsyncs soon stop blocking the main thread", async () => {
  await using world = await World.open();
  let slow = 0;
  for (let round = 0; round < 200; round++) {
    world.syncMicros = 300;
    await world.append(19);
    world.syncMicros = 10_000;
    slow += await world.append(1);
  }
  assertEquals(slow, 2);
});

Deno.test("a fast disk with rare slow fsyncs still fsyncs on the main thread", async () => {
  await using world = await World.open();
  let quick = 0;
  for (let round = 0; round < 8; round++) {
    world.syncMicros = 10_000;
    await world.append(1);
    world.syncMicros = 300;
    quick = await world.append(628);
  }
  assertEquals(quick, 500);
});

Deno.test("after a slightly slow fsync, only the next few run off the main thread", async () => {
  await using world = await World.open();
  await world.append(4);
  for (let round = 0; round < 8; round++) {
    world.syncMicros = 3000;
    assertEquals(await world.append(2), 1);
    world.syncMicros = 300;
    assertEquals(await world.append(104), 100);
  }
});

Deno.test("an fsync runs on the main thread only if just one append waits for it", async () => {
  await using world = await World.open();
  await world.append(4);
  const together = async (other: number): Promise<number[]> =>
    await Promise.all([world.append(1), world.append(1, other)]);
  assertEquals(await together(0), [0, 0], "two appends to a log");
  assertEquals(await together(1), [0, 0], "two logs");
  assertEquals([await world.append(1), await world.append(1, 1)], [1, 1], "one after the other");
  await using periodic = await World.open("periodic");
  for (let tick = 0; tick < 20; tick++) {
    await periodic.append(1);
    await periodic.store.flush();
  }
  assertEquals(periodic.heldUp(), 0, "a timer");
});
