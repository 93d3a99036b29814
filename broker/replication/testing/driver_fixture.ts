// In-memory brokers whose replication drivers exchange requests about one shard. Time advances only
// when the test says so. Used by tests only.

import { LogStore, SimulatedDisk } from "@felix/storage";
import type { NewRecord, StagedAppend } from "@felix/storage";
import { guardOf, NO_CLIENTS, writeTo } from "../../../tests/support/clusters/bare_replicas.ts";
import { assignedShard } from "../assigned_shard.ts";
import type { AssignedShard, ShardAssignment } from "../assigned_shard.ts";
import { DEFAULT_REPLICATION_LIMITS, ReplicationThrottle } from "../replication_throttle.ts";
import { ReplicationDriver } from "../driver.ts";
import type { Clocks } from "../environment.ts";
import { askingWith } from "../environment.ts";
import type { Leader } from "../leading/leader.ts";
import type { LogAnswer, LogRequest, ShardLogName } from "../messages.ts";
import type { ReplicatedShard } from "../replica_setup.ts";
import type { ShardReport } from "../shard_report.ts";

export const SHARD: ReplicatedShard = {
  kind: "stream",
  tenant: "t",
  namespace: "n",
  name: "s",
  shard: 0,
  incarnation: 5,
};

export interface TestDriver {
  readonly driver: ReplicationDriver;
  readonly disk: SimulatedDisk;
  readonly store: LogStore;
  readonly throttle: ReplicationThrottle;
  /** The operations performed on the broker's logs so far, each `open`, `close` or `set aside`. */
  readonly done: string[];
  /** Codes of the warnings and errors that the broker logged. */
  readonly logged: unknown[];
  /** The broker's leadership of the shard, if it has one. */
  readonly leader: Leader | null;
  readonly report: ShardReport | null;
  /** Gives only this broker an assignment; `null` removes the shard's assignment. */
  assign(assigned: AssignedShard | null): Promise<void>;
  /** Appends to a log as its leader; resolves when that may be acknowledged. */
  write(records: readonly NewRecord[], log?: ShardLogName): Promise<StagedAppend>;
}

/** In-memory test brokers by id. Broker `x` has the data directory id `disk of x`. */
export class TestDrivers {
  /** Whether later assignments use `Quorum` consistency. */
  isQuorum = true;
  /** Brokers that are partitioned from all others, in both directions. */
  cutOff: readonly string[] = [];
  /** Overrides the response of `node`: `null` loses the request, `undefined` lets it through. */
  intercept?: (node: string, log: string, request: LogRequest) => LogAnswer | null | undefined;
  /** If set, brokers that start from now on grant and use read leases. */
  clocks?: Clocks;
  /** Whether the fleet lets replicas store their leader's base. */
  storesBases = true;
  readonly #drivers = new Map<string, TestDriver>();
  #later: (() => void)[] = [];

  /** Starts a broker, on the disk that it had or on an empty one. */
  async start(self: string, disk = new SimulatedDisk()): Promise<TestDriver> {
    const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
    store.guardOf = (_, log) => guardOf(log);
    await store.replicas.detectRestore(store.directories());
    const logged: unknown[] = [];
    const note = (_: string, { code }: Record<string, unknown>) => void logged.push(code);
    let assigned: AssignedShard | null = null;
    const done: string[] = [];
    const calls = [["openLog", "open"], ["closeLog", "close"], ["setAside", "set aside"]] as const;
    for (const [method, what] of calls) {
      const call = store[method].bind(store);
      store[method] = (kind, key) => {
        const isIdle = what === "close" && store.logs.length === 0;
        if (kind === "streams" && !isIdle) done.push(what);
        return call(kind, key) as never;
      };
    }
    const throttle = new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS);
    const driver = new ReplicationDriver({
      self,
      storeId: `disk of ${self}`,
      store,
      pace: throttle,
      server: NO_CLIENTS,
      ...this.clocks && { clocks: this.clocks, usesReadLeases: true },
      log: { info: () => {}, warn: note, error: note },
      retentionOf: () => ({}),
      assignmentOf: () => assigned,
      storesBases: () => this.storesBases,
      askAbout: (shard, leader, log) =>
        askingWith((node, request, done) => {
          const deliver = (answer: LogAnswer | null) => queueMicrotask(() => done(answer));
          const played = this.intercept?.(node, log, request);
          const driver = this.#reach(self, node);
          if (played !== undefined || driver === undefined) deliver(played ?? null);
          else driver.respond(leader, shard, log, request, deliver, reportError);
        }),
      later: (_, run) => {
        this.#later.push(run);
        return () => this.#later = this.#later.filter((other) => other !== run);
      },
    });
    const started: TestDriver = {
      ...{ driver, disk, store, throttle, done, logged },
      get leader() {
        return driver.replicaOf(SHARD)?.leader ?? null;
      },
      get report() {
        return driver.replicaOf(SHARD)?.report ?? null;
      },
      assign(next) {
        assigned = next;
        return driver.follow({ ...SHARD, ...next?.shard });
      },
      write: (records, log) => writeTo(started.leader, records, log),
    };
    this.#drivers.set(self, started);
    return started;
  }

  of(self: string): TestDriver {
    return this.#drivers.get(self)!;
  }

  #reach(from: string, to: string): ReplicationDriver | undefined {
    const isCut = this.cutOff.includes(from) || this.cutOff.includes(to);
    return isCut ? undefined : this.#drivers.get(to)?.driver;
  }

  /** Stops a broker's driver, and removes the broker from the test cluster. */
  stop(self: string): void {
    this.#drivers.get(self)!.driver.stop();
    this.#drivers.delete(self);
  }

  /** Gives every broker the assignment, and waits until it is applied. */
  async assign(assignment: Partial<ShardAssignment>, shard = SHARD): Promise<void> {
    const assigned = assignedShard(shard, assignmentOf(assignment), this.isQuorum);
    for (const broker of this.#drivers.values()) void broker.assign(assigned);
    await settled();
  }

  /** Fires every pending timer. */
  async elapse(): Promise<void> {
    for (const run of this.#later.splice(0)) run();
    await settled();
  }
}

/** Starts three replicas with leader `a`. `pass` advances time while brokers are partitioned. */
export async function threeReplicas(isQuorum = true, ticks = 3) {
  const brokers = Object.assign(new TestDrivers(), { isQuorum });
  const [a, b, c] = [await brokers.start("a"), await brokers.start("b"), await brokers.start("c")];
  await brokers.assign({});
  const pass = async (...cutOff: string[]) => {
    brokers.cutOff = cutOff;
    for (let tick = 0; tick < ticks; tick++) await brokers.elapse();
  };
  return { brokers, pass, a, b, c };
}

/** An assignment with leader `a` and followers `b` and `c`, overridden by `changes`. */
export function assignmentOf(changes: Partial<ShardAssignment>): ShardAssignment {
  const stores = { a: "disk of a", b: "disk of b", c: "disk of c" };
  const set = { generation: 1, leader: "a", replicas: ["b", "c"], state: "active" };
  return { ...set, stores, ...changes };
}

/** Runs pending microtasks, without advancing simulated time. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 2000; turn++) await null;
}
