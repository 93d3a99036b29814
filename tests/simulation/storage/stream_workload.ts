// The workload of the fault sweep for stream logs: appends, rolls, trims, truncations, ballots and
// removals on two logs. Every record is unique, so the model knows which must and must not exist.

import { assert, assertEquals } from "@std/assert";
import { LogStore, type SegmentLog, type SimulatedDisk } from "@felix/storage";
import { all, type Step, type Workload } from "../disk_faults.ts";
import { readAll } from "./history.ts";
import { KEY } from "./simulated_log.ts";

const SHARDS = [0, 1];
const keyOf = (shard: number) => ({ ...KEY, shard });

async function textsOf(log: SegmentLog): Promise<Map<number, string>> {
  const records = await readAll(log);
  return new Map(records.map(({ offset, payload }) => [offset, new TextDecoder().decode(payload)]));
}

class Model {
  /** The records that must exist, by offset. */
  durable = new Map<number, string>();
  /** Records whose removal has begun, and those whose removal is durable. */
  readonly going = new Set<string>();
  readonly gone = new Set<string>();
  accepted = 0;

  /** Notes that the records in `[from, until)` are about to be removed. */
  release(from: number, until: number, mayReturn = false): void {
    for (const [offset, text] of this.durable) {
      if (offset < from || offset >= until) continue;
      this.durable.delete(offset);
      if (!mayReturn) this.going.add(text);
    }
  }

  async check(log: SegmentLog): Promise<Map<number, string>> {
    const found = await textsOf(log);
    for (const [offset, text] of this.durable) assertEquals(found.get(offset), text, "lost");
    for (const text of found.values()) assert(!this.gone.has(text), `${text} has returned`);
    assert(log.generations.accepted >= this.accepted, "a ballot is lost");
    return found;
  }

  /** Takes over what an open log shows, which it reports as durable. */
  async adopt(log: SegmentLog): Promise<void> {
    this.durable = await this.check(log);
    for (const text of this.going.difference(new Set(this.durable.values()))) this.gone.add(text);
    this.going.clear();
  }
}

export class StreamWorkload implements Workload {
  readonly #models = SHARDS.map(() => new Model());
  readonly #adopted = new WeakSet<SegmentLog>();
  #store!: LogStore;
  #micros = 1;
  #records = 0;
  #generation = 1;

  readonly script: readonly Step[] = [
    () => this.write(),
    () => this.write(),
    () => this.write(),
    () => this.#accept(++this.#generation),
    () => this.#truncate(0, 2),
    () => this.write(),
    () => this.write(),
    "power loss",
    () => this.write(),
    () => this.write(),
    () => this.write(),
    () => this.#trim(0),
    () => this.#remove(1),
    () => this.write(),
    () => this.#store.checkpoint(),
    () => this.write(),
    async () => void await (await this.#log(1)).stage([this.#record()]),
    "kill",
    () => this.#shorten(0),
    () => this.write(),
    () => this.#truncate(0, 1),
    "reopen",
    () => this.write(),
  ];

  constructor(readonly sharesFsync: boolean) {}

  async open(disk: SimulatedDisk): Promise<void> {
    this.#store = await this.#openStore(disk);
    for (const shard of SHARDS) await this.#log(shard);
  }

  close(): Promise<void> {
    return this.#store.close();
  }

  async write(): Promise<void> {
    // A leader repeats its request until it is answered.
    await this.#accept(this.#generation);
    const logs = [await this.#log(0), await this.#log(1)];
    await all(logs.map(async (log, shard) => {
      const record = this.#record();
      const { first } = await log.append([record]);
      this.#models[shard]!.durable.set(first, new TextDecoder().decode(record.payload));
    }));
  }

  async check(disk: SimulatedDisk): Promise<void> {
    const store = await this.#openStore(disk);
    for (const shard of SHARDS) {
      await this.#models[shard]!.check(await store.openLog("streams", keyOf(shard)));
    }
  }

  #openStore(disk: SimulatedDisk): Promise<LogStore> {
    return LogStore.open({
      disk,
      root: "/data",
      settings: { segmentBytes: 220, indexSpacingBytes: 60 },
      sharedFsync: this.sharesFsync ? { fileBytes: 500 } : undefined,
      nowMicros: () => this.#micros++,
      owner: "test",
    });
  }

  #record() {
    return { payload: new TextEncoder().encode(`record ${this.#records++}`.padEnd(14, ".")) };
  }

  /** A shard's log; one that has failed is opened again, as a replica does. */
  async #log(shard: number): Promise<SegmentLog> {
    const key = keyOf(shard);
    if (this.#store.find("streams", key)?.failure) await this.#store.closeLog("streams", key);
    const log = await this.#store.openLog("streams", key);
    if (!this.#adopted.has(log)) await this.#models[shard]!.adopt(log);
    this.#adopted.add(log);
    return log;
  }

  async #accept(generation: number): Promise<void> {
    await (await this.#log(0)).generations.accept(generation, "leader");
    this.#models[0]!.accepted = generation;
  }

  async #truncate(shard: number, records: number): Promise<void> {
    const log = await this.#log(shard);
    const offset = log.tail - records;
    this.#models[shard]!.release(offset, Infinity);
    await log.truncate(offset);
    await this.#models[shard]!.adopt(log);
  }

  async #trim(shard: number): Promise<void> {
    const log = await this.#log(shard);
    this.#models[shard]!.release(0, log.tail - 3, true);
    await log.trimBefore(log.tail - 3);
  }

  /** Lets retention cut the start off a sealed segment. */
  async #shorten(shard: number): Promise<void> {
    const log = await this.#log(shard);
    await log.roll();
    this.#models[shard]!.release(0, log.tail - 1, true);
    await log.retain({ maxBytes: 200 }, 0);
  }

  async #remove(shard: number): Promise<void> {
    const model = this.#models[shard]!;
    model.release(0, Infinity);
    await this.#store.removeLog("streams", keyOf(shard));
    for (const text of model.going) model.gone.add(text);
  }
}
