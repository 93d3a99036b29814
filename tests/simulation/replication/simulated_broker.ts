// One broker as a simulated process: its disk survives a restart, its memory does not. While it is
// frozen, its events are queued.

import {
  type CrashShape,
  LogStore,
  type NewRecord,
  type RetentionPolicy,
  type SegmentLog,
  SimulatedCrash,
  SimulatedDisk,
  type StagedAppend,
  StorageError,
} from "@felix/storage";
import {
  assignedShard,
  DEFAULT_REPLICATION_LIMITS,
  NotLeadingError,
  refusal,
  ReplicationDriver,
  ReplicationThrottle,
} from "@felix/broker/replication";
import type {
  AssignedShard,
  Leader,
  Leadership,
  LogAnswer,
  ShardLogName,
  ShardReport,
} from "@felix/broker/replication";
import { silentLog } from "@felix/service";
import type { ShardAssignment } from "@felix/controlplane/metadata";
import { guardOf, NO_CLIENTS, writeTo } from "../../support/clusters/bare_replicas.ts";
import { floorIn } from "./records.ts";
import type { ShardRequest, Surroundings } from "./surroundings.ts";

/** The shard, as brokers name it. */
const KEY = { kind: "stream", tenant: "t1", namespace: "ns", name: "ledger", shard: 0 } as const;

/** One process of a broker, from start until crash. */
class Process {
  isOver = false;
  /** Events queued while the process is frozen; `null` if it is not frozen. */
  backlog: (() => void)[] | null = null;
  driver: ReplicationDriver | null = null;
  assigned: AssignedShard | null = null;
  store: LogStore | null = null;
  isRetaining = false;

  /** Runs `work` in this process, immediately or once the process is unfrozen. */
  run(work: () => void): void {
    if (this.isOver) return;
    if (this.backlog === null) work();
    else this.backlog.push(work);
  }

  /** Unfreezes the process, and runs the events that were queued while it was frozen. */
  wake(): void {
    const backlog = this.backlog ?? [];
    this.backlog = null;
    for (const work of backlog) this.run(work);
  }
}

export class SimulatedBroker {
  disk = new SimulatedDisk();
  /** Id of the broker's data directory. */
  store: string;
  /** Maximum duration of an fsync in milliseconds. */
  slowestSyncMs = 3;
  /** How far the wall clock is ahead. */
  clockOffsetMs = 0;
  /** The stream's retention, as the broker last received it. */
  policy: RetentionPolicy = {};
  /** Whether the process has yet to register with the control plane. */
  mustRegister = false;
  #process: Process | null = null;
  #wipes = 0;

  constructor(readonly id: string, readonly world: Surroundings) {
    this.store = `${id}/0`;
  }

  /** Whether the broker has a process, frozen or not. */
  get isRunning(): boolean {
    return this.#process !== null;
  }

  /** The broker's replication state as the shard's leader; `null` if it is not the leader. */
  get leader(): Leader | null {
    return this.#process?.driver?.replicaOf(KEY)?.leader ?? null;
  }

  /** The generation at which the broker accepts writes; `null` if it accepts none. */
  get serves(): number | null {
    return this.leader?.isServing ? this.leader.set.generation : null;
  }

  get log(): SegmentLog | null {
    return this.#process?.driver?.logOf(KEY) ?? null;
  }

  get journal(): SegmentLog | null {
    return this.#process?.driver?.logOf(KEY, "group_cursors") ?? null;
  }

  /** The wall clock, which stamps the records. */
  get nowMicros(): number {
    return Math.floor((this.world.wallMs + this.clockOffsetMs) * 1000);
  }

  /** The broker's replica report as the shard's leader; `null` if it has none. */
  get report(): ShardReport | null {
    return this.#process?.driver?.reports()[0]?.report ?? null;
  }

  /** Starts a process from the state on the disk. */
  async start(): Promise<void> {
    const process = new Process();
    this.#process = process;
    this.mustRegister = true;
    const { disk, world } = this;
    disk.beforeSync = () =>
      new Promise((resolve) =>
        world.after(
          world.random.between(0.05, this.slowestSyncMs),
          () => process.run(resolve),
        )
      );
    const store = await LogStore.open({
      disk,
      root: "/data",
      settings: { segmentBytes: 600, indexSpacingBytes: 200 },
      nowMicros: () => this.nowMicros,
      owner: null,
    });
    if (process.isOver) return;
    process.store = store;
    store.guardOf = (_, log, policy) =>
      guardOf(log, (end) => policy === this.policy ? floorIn(this.journal, end) : 0);
    process.driver = new ReplicationDriver({
      self: this.id,
      storeId: this.store,
      store,
      pace: new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS),
      server: NO_CLIENTS,
      log: silentLog,
      retentionOf: () => this.policy,
      assignmentOf: () => process.assigned,
      storesBases: () => true,
      askAbout: (_, leader, log) => (node, request) =>
        this.#ask(process, leader, node, { ...request, log }),
      later: (delayMs, run) => {
        let isOff = false;
        world.after(delayMs, () => process.run(() => isOff || run()));
        return () => isOff = true;
      },
    });
  }

  /** Kills the process; `shape` decides which unsynced data survives. */
  crash(shape: CrashShape): void {
    const process = this.#process;
    if (process === null) return;
    this.#process = null;
    process.isOver = true;
    process.driver?.stop();
    this.disk.crashAfter(0);
    this.disk = this.disk.afterCrash(shape);
  }

  /** Kills the process and replaces the disk with an empty one. */
  wipe(): void {
    this.crash({ names: "kept", data: "kept" });
    this.disk = new SimulatedDisk();
    this.store = `${this.id}/${++this.#wipes}`;
  }

  freeze(forMs: number): void {
    const process = this.#process;
    if (process === null || process.backlog !== null) return;
    process.backlog = [];
    this.world.after(forMs, () => process.wake());
  }

  wake(): void {
    this.#process?.wake();
  }

  run(work: () => void): void {
    this.#process?.run(work);
  }

  assign(assignment: ShardAssignment, policy: RetentionPolicy): void {
    if (this.#process === null) return;
    this.policy = policy;
    this.#process.store?.setRetention("streams", KEY, policy);
    this.#process.assigned = assignedShard(KEY, assignment, true);
    void this.#process.driver?.follow(KEY);
  }

  /** Appends a client's records. */
  async write(records: readonly NewRecord[], log?: ShardLogName): Promise<StagedAppend> {
    return await writeTo(this.leader, records, log);
  }

  /** Runs a retention pass, unless one is running. */
  async retain(): Promise<void> {
    const process = this.#process;
    if (process === null || process.isRetaining) return;
    process.isRetaining = true;
    await process.store?.retain();
    process.isRetaining = false;
  }

  /** Confirms the broker's leadership with the other replicas. */
  async confirm(): Promise<void> {
    if (this.leader === null) throw new NotLeadingError(false);
    await this.leader.confirm();
  }

  /** Handles a request from another broker. */
  async answer(sender: Leadership, request: ShardRequest): Promise<LogAnswer> {
    const driver = this.#process?.driver ?? null;
    if (driver === null) return refusal("unavailable", "this broker is still starting");
    return await driver.answer(sender, KEY, request, request.log);
  }

  #ask(
    process: Process,
    leader: Leadership,
    node: string,
    request: ShardRequest,
  ): Promise<LogAnswer | null> {
    const { promise, resolve } = Promise.withResolvers<LogAnswer | null>();
    const settle = (answer: LogAnswer | null) => process.run(() => resolve(answer));
    this.world.after(REQUEST_TIMEOUT_MS, () => settle(null));
    this.world.carry(this.id, node, leader, request, settle);
    return promise;
  }
}

/** Timeout of a request between brokers. */
const REQUEST_TIMEOUT_MS = 400;

/** Whether an error was caused only by a simulated crash. */
export function isCrash(error: unknown): boolean {
  return error instanceof SimulatedCrash ||
    error instanceof StorageError && error.cause instanceof SimulatedCrash;
}
