// A cache and its counters on a simulated disk, with a model of what was sent and acknowledged.

import { assert, assertEquals } from "@std/assert";
import { CacheLog, CounterLog, LogStore, Throttle, ValueMemory } from "@felix/storage";
import type { SimulatedDisk } from "@felix/storage";

const KEY = { tenant: "t", namespace: "n", name: "c", shard: 0 };
export const text = (value: string): Uint8Array => new TextEncoder().encode(value);

/** Every value sent for one key, in order, and the index of the last acknowledged one. */
class KeyHistory {
  readonly sent: (string | null)[] = [null];
  acked = 0;
  version: number | null = null;
}

export class World {
  now = 1_000_000;
  isClockTrusted = true;
  compactions = 0;
  readonly keys = new Map<string, KeyHistory>();
  readonly sums = new Map<string, { sent: bigint[]; acked: number }>();
  cache!: CacheLog;
  counters!: CounterLog;
  store!: LogStore;

  /** With `erases`, only an erasure deadline of a second causes compaction. */
  constructor(readonly erases = false) {}

  async open(disk: SimulatedDisk, sharesFsync = false): Promise<void> {
    this.store = await LogStore.open({
      disk,
      sharedFsync: sharesFsync ? { fileBytes: 1000 } : undefined,
      root: "/data",
      settings: {
        segmentBytes: 400,
        indexSpacingBytes: 60,
        ...this.erases && { eraseWithinMicros: 1_000_000 },
      },
      nowMicros: () => this.now * 1000,
      owner: "test",
    });
    const environment = {
      values: new ValueMemory(0),
      pace: new Throttle(0, () => 0, () => Promise.resolve()),
      nowMs: () => this.now,
      isClockTrusted: () => this.isClockTrusted,
      onCompactionFailed: () => {},
      compactionFloorBytes: this.erases ? Infinity : 100,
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
    const at = sum.sent.push((this.counters.get(key) ?? 0n) + delta) - 1;
    await this.counters.add(key, delta);
    sum.acked = at;
  }

  /** Notes in the model that the key has expired, whether or not its delete reached the log. */
  expire(key: string): void {
    const history = this.#history(key);
    history.acked = history.sent.push(null) - 1;
    history.version = null;
  }

  /** Checks this world's contents against what `lived` has sent and had acknowledged. */
  async check(lived: World): Promise<void> {
    for (const [key, history] of lived.keys) await checkKey(this, key, history);
    for (const [key, { sent, acked }] of lived.sums) {
      const sum = this.counters.get(key) ?? 0n;
      assert(sent.indexOf(sum, acked) >= 0, `${key} is ${sum}, sent ${sent}, acked ${acked}`);
    }
  }

  async quiet(): Promise<void> {
    await this.cache.compacted();
    await this.counters.compacted();
    this.compactions = this.cache.compactions + this.counters.compactions;
  }

  /** Lets the erasure deadline pass, with the calls of a broker's timers. */
  async erase(): Promise<void> {
    await this.quiet();
    this.now += 1000;
    this.store.retryCompactions();
    await this.quiet();
    await this.store.retain();
  }

  async close(): Promise<void> {
    await this.cache.close();
    await this.counters.close();
    await this.store.close();
  }

  /**
   * The state that `check` depends on, so that equal crash cases are checked only once.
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

async function checkKey(world: World, key: string, history: KeyHistory): Promise<void> {
  const found = await world.cache.get(key, world.now);
  const value = found === null ? null : new TextDecoder().decode(found.value);
  const { sent, acked, version } = history;
  const at = sent.indexOf(value, acked);
  assert(at >= 0, `${key} is ${value}, sent ${sent}, acked ${acked}`);
  if (at === acked && version !== null) assertEquals(found!.version, version, key);
}
