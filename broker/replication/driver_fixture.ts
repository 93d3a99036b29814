// Brokers in memory whose drivers ask each other about one shard. Time passes when a test says so.
// Used by tests only.

import { LogStore, SimulatedDisk } from "@felix/storage";
import type { ShardKey } from "@felix/storage";
import { assignedShard } from "./assigned_shard.ts";
import type { AssignedCopies } from "./assigned_shard.ts";
import { CopyCounters } from "./copy_counters.ts";
import { CopyPace, DEFAULT_COPY_LIMITS } from "./copy_pace.ts";
import { ReplicationDriver } from "./driver.ts";

/** The shard. */
export const SHARD: ShardKey = { tenant: "t", namespace: "n", name: "s", shard: 0, incarnation: 5 };

/** A broker with its disk. */
export interface TestDriver {
  readonly driver: ReplicationDriver;
  readonly disk: SimulatedDisk;
  readonly store: LogStore;
  readonly pace: CopyPace;
  /** What was done to the log: `open`, `close`. */
  readonly done: string[];
}

/** Brokers by their id, each with the data directory `disk of ID`. */
export class TestDrivers {
  /** Whether a majority acknowledges, from the next assignment on. */
  isQuorum = true;
  /** Brokers that hear no other broker, and that none hears. */
  cutOff: readonly string[] = [];
  readonly #drivers = new Map<string, TestDriver>();
  #later: (() => void)[] = [];

  /** Starts a broker, on the disk that it had or on an empty one. */
  async start(self: string, disk = new SimulatedDisk()): Promise<TestDriver> {
    const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
    const done: string[] = [];
    const pace = new CopyPace(DEFAULT_COPY_LIMITS);
    const driver = new ReplicationDriver({
      self,
      storeId: `disk of ${self}`,
      log: "stream",
      counters: new CopyCounters(),
      pace,
      isSynced: true,
      open: (shard) => {
        done.push("open");
        return store.openLog("streams", shard);
      },
      close: (shard) => {
        done.push("close");
        return store.closeLog("streams", shard);
      },
      discard: (shard) => {
        done.push("discard");
        return store.removeLog("streams", shard);
      },
      askAbout: (shard, leader) => (node, request) =>
        this.#reach(self, node)?.answer(leader, shard, request) ?? Promise.resolve(null),
      later: (_, run) => {
        this.#later.push(run);
        return () => this.#later = this.#later.filter((other) => other !== run);
      },
    });
    const started = { driver, disk, store, pace, done };
    this.#drivers.set(self, started);
    return started;
  }

  #reach(from: string, to: string): ReplicationDriver | undefined {
    const isCut = this.cutOff.includes(from) || this.cutOff.includes(to);
    return isCut ? undefined : this.#drivers.get(to)?.driver;
  }

  /** Takes a broker away from the others. */
  stop(self: string): void {
    this.#drivers.get(self)!.driver.stop();
    this.#drivers.delete(self);
  }

  /** Tells every broker who has the shard, and waits for what comes of it. */
  async assign(assignment: Partial<AssignedCopies>, shard = SHARD): Promise<void> {
    const assigned = assignedShard(shard, assignmentOf(assignment), this.isQuorum);
    for (const { driver } of this.#drivers.values()) driver.assign(assigned);
    await settled();
  }

  /** Everything that waits for a time has its turn. */
  async elapse(): Promise<void> {
    for (const run of this.#later.splice(0)) run();
    await settled();
  }
}

/** An assignment of `a`, followed by `b` and `c`, but for what is given. */
export function assignmentOf(changes: Partial<AssignedCopies>): AssignedCopies {
  const stores = { a: "disk of a", b: "disk of b", c: "disk of c" };
  const set = { generation: 1, leader: "a", replicas: ["b", "c"], state: "active" };
  return { ...set, stores, ...changes };
}

/** Lets everything happen that needs no time. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 2000; turn++) await null;
}
