// Simulates a power loss after every operation, in every crash shape, while a cache and its
// counters are written and compacted. Acknowledged values survive with their versions, nothing is
// invented, and deleted or expired keys do not return (storage/README.md S15, spec/storage.md §14
// and §20 I17, I18).

import { assert, assertEquals } from "@std/assert";
import {
  CacheLog,
  CounterLog,
  LogStore,
  SimulatedDisk,
  Throttle,
  ValueMemory,
} from "@felix/storage";

import { AssertionError } from "node:assert";
import { everyCrash } from "../crash_points.ts";

const KEY = { tenant: "t", namespace: "n", name: "c", shard: 0 };
const text = (value: string): Uint8Array => new TextEncoder().encode(value);

/** Every value sent for one key, in order, and the index of the last acknowledged one. */
class KeyHistory {
  readonly sent: (string | null)[] = [null];
  acked = 0;
  version: number | null = null;
}

class World {
  now = 1_000_000;
  compactions = 0;
  readonly keys = new Map<string, KeyHistory>();
  readonly sums = new Map<string, { sent: bigint[]; acked: number }>();
  cache!: CacheLog;
  counters!: CounterLog;
  store!: LogStore;

  async open(disk: SimulatedDisk): Promise<void> {
    this.store = await LogStore.open({
      disk,
      root: "/data",
      settings: { segmentBytes: 400, indexSpacingBytes: 60 },
      nowMicros: () => this.now * 1000,
      owner: "test",
    });
    const environment = {
      values: new ValueMemory(0),
      pace: new Throttle(0, () => 0, () => Promise.resolve()),
      nowMs: () => this.now,
      onCompactionFailed: () => {},
      compactionFloorBytes: 100,
      snapshotFloorRecords: 6,
    };
    this.cache = await CacheLog.open(await this.store.openLog("caches", KEY), environment);
    this.counters = await CounterLog.open(await this.store.openLog("counters", KEY), environment);
  }

  async put(key: string, value: string, ttlMs: number | null = null): Promise<void> {
    const history = this.#history(key);
    const at = history.sent.push(value) - 1;
    const version = await this.cache.put(key, text(value), ttlMs, this.now);
    history.acked = at;
    history.version = version;
  }

  async delete(key: string): Promise<void> {
    const history = this.#history(key);
    const at = history.sent.push(null) - 1;
    await this.cache.delete(key, this.now);
    history.acked = at;
    history.version = null;
  }

  async add(key: string, delta: bigint): Promise<void> {
    let sum = this.sums.get(key);
    if (sum === undefined) this.sums.set(key, sum = { sent: [0n], acked: 0 });
    const at = sum.sent.push(sum.sent.at(-1)! + delta) - 1;
    await this.counters.add(key, delta);
    sum.acked = at;
  }

  /** Notes in the model that the key has expired, whether or not its delete reached the log. */
  expire(key: string): void {
    const history = this.#history(key);
    history.acked = history.sent.push(null) - 1;
    history.version = null;
  }

  async quiet(): Promise<void> {
    await this.cache.compacted();
    await this.counters.compacted();
    this.compactions = this.cache.compactions + this.counters.compactions;
  }

  async close(): Promise<void> {
    await this.cache.close();
    await this.counters.close();
    await this.store.close();
  }

  /**
   * The state that `checkRecovered` depends on, so that equal crash cases are checked only once.
   */
  toJSON(): unknown {
    const open = <Sent>({ sent, acked }: { sent: Sent[]; acked: number }) =>
      sent.slice(acked).map(String);
    return [
      this.now,
      [...this.keys].map(([key, history]) => [key, history.version, open(history)]),
      [...this.sums].map(([key, sum]) => [key, open(sum)]),
    ];
  }

  #history(key: string): KeyHistory {
    let history = this.keys.get(key);
    if (history === undefined) this.keys.set(key, history = new KeyHistory());
    return history;
  }
}

/** The scenario to interrupt: writes that trigger several compactions and overlap with them. */
async function live(world: World): Promise<void> {
  for (let round = 0; round < 12; round++) {
    await Promise.all([
      world.put("a", `a${round}`),
      world.put("b", `b${round}`),
      world.add("n", BigInt(round + 1)),
    ]);
    if (round === 3) await world.put("mortal", "m", 50);
    if (round === 4) await world.put("long", "l", 1_000_000);
    if (round === 6) await world.delete("b");
    await Promise.all([world.add("n", -1n), world.add("other", 2n)]);
    if (round === 8) {
      world.now += 60;
      world.expire("mortal");
      world.cache.sweep(world.now, 10);
    }
    await world.put("c", `${round}`.repeat(20));
  }
  await world.quiet();
}

/** Runs the scenario until its end or a power loss. */
async function run(disk: SimulatedDisk): Promise<World> {
  const world = new World();
  try {
    await world.open(disk);
    await live(world);
    await world.close();
  } catch (error) {
    if (!disk.crashed || error instanceof AssertionError) throw error;
  }
  return world;
}

/** Number of recoveries that started from an index snapshot. */
let restores = 0;

/** Recovers, checks the contents against what was sent and acknowledged, and writes again. */
async function checkRecovered(disk: SimulatedDisk, lived: World): Promise<void> {
  const world = new World();
  world.now = lived.now;
  await world.open(disk);
  if (world.cache.snapshots!.restoredKeys > 0) restores++;
  for (let round = 0; round < 2; round++) {
    for (const [key, history] of lived.keys) await checkKey(world, key, history);
    for (const [key, { sent, acked }] of lived.sums) {
      const sum = world.counters.get(key) ?? 0n;
      assert(sent.indexOf(sum, acked) >= 0, `${key} is ${sum}, sent ${sent}, acked ${acked}`);
    }
    // Opening may start a compaction: wait for it to finish, then check again.
    await world.quiet();
  }
  await world.put("after", "v");
  assertEquals((await world.cache.get("after", world.now))?.value, text("v"));
  await world.close();
}

async function checkKey(world: World, key: string, history: KeyHistory): Promise<void> {
  const found = await world.cache.get(key, world.now);
  const value = found === null ? null : new TextDecoder().decode(found.value);
  const { sent, acked, version } = history;
  const at = sent.indexOf(value, acked);
  assert(at >= 0, `${key} is ${value}, sent ${sent}, acked ${acked}`);
  if (at === acked && version !== null) assertEquals(found!.version, version, key);
}

Deno.test("CA11: a cache and its counters survive a crash anywhere in compaction", async () => {
  const { compactions } = await run(new SimulatedDisk());
  assert(compactions >= 4, `${compactions} compactions`);
  const { operations, states } = await everyCrash({
    live: run,
    // Recovery also runs the compaction that starts on opening, so that is crashed at every step
    // too.
    recover: checkRecovered,
    check: checkRecovered,
  });
  assert(restores > 0, "no recovery used a snapshot");
  Deno.stdout.writeSync(text(`  ${states} states of ${operations} operations\n`));
});
