// A shard with groups on a simulated disk and in simulated time, that can be restarted and lose
// power. Used by tests only.

import {
  LogStore,
  RealDisk,
  SimulatedDisk,
  StorageError,
  Throttle,
  ValueMemory,
} from "@felix/storage";
import type { CacheEnvironment, LogSettings, NewRecord, SegmentLog } from "@felix/storage";
import { StreamRegistry } from "../../stream/stream_registry.ts";
import type { StreamShard } from "../../stream/stream_shard.ts";
import type { WriteSource } from "../../publish/publish_job.ts";
import type { PublishPipeline } from "../../publish/publish_pipeline.ts";
import { batchOf, newPipeline } from "../../testing/core_fixture.ts";
import type { Group } from "../group/group.ts";
import type { GroupRecord, PollRequest } from "../shared/group_types.ts";
import { groupCounters } from "../shared/group_environment.ts";
import type { GroupCounters, GroupSettings } from "../shared/group_environment.ts";
import { GroupJournal } from "../journal/group_journal.ts";
import { GroupRefused } from "../shared/group_refused.ts";
import { ShardGroups } from "../shard_groups.ts";
import { type JobEnvironment, jobEnvironment } from "../shared/job_environment.ts";

const KEY = { tenant: "acme", namespace: "main", name: "jobs", shard: 0 };
const decoder = new TextDecoder();

interface Timer {
  readonly atMs: number;
  readonly run: () => void;
}

/** A simulated clock that advances only when the test calls `pass` or `jump`. */
export class SimulatedTime {
  nowMs = 0;
  readonly #timers = new Set<Timer>();

  get armed(): number {
    return this.#timers.size;
  }

  readonly after = (delayMs: number, run: () => void): () => void => {
    const timer = { atMs: this.nowMs + delayMs, run };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  };

  /** Advances the clock by `ms` at once, and starts the timers that are due by then. */
  jump(ms: number): void {
    this.nowMs += ms;
    for (const timer of [...this.#timers]) {
      if (timer.atMs <= this.nowMs && this.#timers.delete(timer)) timer.run();
    }
  }

  /** Advances the clock by `ms`, running each timer at its due time. */
  async pass(ms: number): Promise<void> {
    const end = this.nowMs + ms;
    for (;;) {
      await settled();
      const due = [...this.#timers].filter(({ atMs }) => atMs <= end);
      const next = due.reduce<Timer | null>(
        (first, timer) => first === null || timer.atMs < first.atMs ? timer : first,
        null,
      );
      if (next === null) break;
      this.#timers.delete(next);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.run();
    }
    this.nowMs = end;
  }
}

/** Lets pending promise callbacks run, without advancing the clock. */
export async function settled(): Promise<void> {
  for (let turn = 0; turn < 200; turn++) await null;
}

export interface GroupWorldOptions extends Partial<GroupSettings> {
  readonly log?: Partial<LogSettings>;
  /** The fsync mode for acks, if it differs from the log's. */
  readonly ackFsync?: "periodic";
  /** Keeps everything in this directory instead of on the simulated disk. */
  readonly directory?: string;
  readonly compactionFloorBytes?: number;
}

export class GroupWorld {
  disk = new SimulatedDisk();
  readonly time = new SimulatedTime();
  readonly warnings: string[] = [];
  counters: GroupCounters = groupCounters();
  jobEnvironment: JobEnvironment = jobEnvironment(({ every_ms }, afterMs) =>
    (Math.floor(afterMs / every_ms!) + 1) * every_ms!
  );
  pipeline!: PublishPipeline;
  /** The connection through which jobs are added. */
  source!: WriteSource;
  shard!: StreamShard;
  log!: SegmentLog;
  groups!: ShardGroups;
  journal!: GroupJournal;
  journalLog!: SegmentLog;
  /** The logs that the journal has opened since the last start. */
  openedLogs: string[] = [];
  /** How far the wall clock is ahead of the monotonic clock. */
  wallOffsetMs = 1_700_000_000_000;
  isClockTrusted = true;
  readonly #options: GroupWorldOptions;
  #store!: LogStore;

  private constructor(options: GroupWorldOptions) {
    this.#options = options;
  }

  get wallMs(): number {
    return this.wallOffsetMs + this.time.nowMs;
  }

  get hasDeadLetterLog(): boolean {
    return this.#store.has("dead-letters", KEY);
  }

  /** Opens or creates the dead-letter log of the legacy format. */
  openDeadLetterLog(): Promise<SegmentLog> {
    return this.#store.openLog("dead-letters", KEY);
  }

  /** Opens a shard with `records` records. Each payload is the record's offset as text. */
  static async open(records = 0, options: GroupWorldOptions = {}): Promise<GroupWorld> {
    const world = new GroupWorld(options);
    await world.#open();
    if (records > 0) await world.append(records);
    return world;
  }

  /** Opens the shard stored on `disk`, with the monotonic clock set to `nowMs`. */
  static async openOn(
    disk: SimulatedDisk,
    nowMs: number,
    options: GroupWorldOptions,
    wallOffsetMs?: number,
  ): Promise<GroupWorld> {
    const world = new GroupWorld(options);
    world.wallOffsetMs = wallOffsetMs ?? world.wallOffsetMs;
    world.disk = disk;
    world.time.nowMs = nowMs;
    await world.#open();
    return world;
  }

  group(name = "workers"): Group {
    return this.groups.group(name);
  }

  /** Appends records and lets readers see them. */
  async append(records: number): Promise<void> {
    const first = this.log.tail;
    const texts = Array.from({ length: records }, (_, at) => `${first + at}`);
    const done = Promise.withResolvers<void>();
    this.shard.stage([batchOf(...texts)], (error) => error ? done.reject(error) : done.resolve());
    await done.promise;
  }

  /** Writes records directly to the log; readers see them after the next restart. */
  async appendRaw(records: readonly NewRecord[]): Promise<void> {
    await this.log.append(records);
  }

  /** Polls, and formats each record as `offset#attempts`, plus `+n` if n offsets were skipped. */
  async poll(
    max: number,
    options: Partial<PollRequest> & { readonly group?: string } = {},
  ): Promise<string> {
    const { group, ...request } = options;
    return textOf(await this.group(group).poll({ ...POLL, maxRecords: max, ...request }));
  }

  /** Runs the fsync that a broker performs every 250 ms. */
  async flush(): Promise<void> {
    await this.#store.flush();
  }

  /** Shuts down cleanly and reopens the shard. */
  async restart(): Promise<void> {
    await this.groups.close();
    await this.#store.close();
    await this.#open();
  }

  /** Loses power: what was not synced is gone. */
  async crash(): Promise<void> {
    this.groups.close();
    this.disk = this.disk.afterCrash({ names: "lost", data: "lost" });
    await this.#open();
  }

  /** Simulates a killed process: written data survives, but nothing is closed cleanly. */
  async kill(): Promise<void> {
    this.groups.close();
    this.disk = this.disk.afterCrash({ names: "kept", data: "kept" });
    await this.#open();
  }

  async close(): Promise<void> {
    await this.groups.close();
    await this.#store.close();
  }

  async #open(): Promise<void> {
    const { log: logSettings = {}, ackFsync, directory, compactionFloorBytes, ...settings } =
      this.#options;
    this.#store = await LogStore.open({
      disk: directory === undefined ? this.disk : new RealDisk(),
      root: directory ?? "/data",
      settings: logSettings,
      ...(ackFsync === undefined ? {} : { fsyncOf: { groups: ackFsync } }),
      nowMicros: () => 1000 * Math.floor(this.wallMs),
      owner: "test",
    });
    this.log = await this.#store.openLog("streams", KEY);
    const definition = { tenant: "acme", namespace: "main", stream: "jobs", shards: 1 };
    const registry = new StreamRegistry();
    const stream = registry.register({ ...definition, routing: "modulo", durable: true }, [
      this.log,
    ]);
    this.shard = stream.shards[0]!;
    const { pipeline, budget } = newPipeline();
    pipeline.onRunnable = () => pipeline.pump();
    this.pipeline = pipeline;
    this.source = {
      budget,
      submit: (job) => {
        pipeline.submit(job, this.time.nowMs);
        pipeline.pump();
        pipeline.ownPending();
      },
    };
    this.journalLog = await this.#store.openLog("groups", KEY);
    this.openedLogs = [];
    this.journal = await GroupJournal.open({
      environment: { ...journalEnvironment(compactionFloorBytes), nowMs: () => this.wallMs },
      hasDeadLetterLog: this.hasDeadLetterLog,
      open: async (name) => {
        this.openedLogs.push(name);
        if (name === "group_cursors") return { log: this.journalLog };
        return { log: await this.openDeadLetterLog() };
      },
    });
    this.groups = await ShardGroups.open(this.shard, this.log, this.journal, {
      settings: { ...SETTINGS, ...settings },
      counters: this.counters,
      jobs: this.jobEnvironment,
      nowMs: () => this.time.nowMs,
      wallMs: () => this.wallMs,
      isClockTrusted: () => this.isClockTrusted,
      after: this.time.after,
      warn: (what) => this.warnings.push(what),
    });
  }
}

const SETTINGS: GroupSettings = {
  visibilityMs: 30_000,
  maxVisibilityMs: 43_200_000,
  maxWaitMs: 30_000,
  maxAttempts: 5,
  maxInFlight: 10_000,
};

const POLL: PollRequest = {
  maxRecords: 1,
  waitMs: 0,
  visibilityMs: 0,
  holder: { connection: 1, member: null },
  reclaim: false,
  stopWaiting: new AbortController().signal,
  gone: new AbortController().signal,
};

/** A poll for one record with default options. */
export const PLAIN_POLL: PollRequest = POLL;

/** Formats records as `GroupWorld.poll` does. */
export function textOf(records: readonly GroupRecord[]): string {
  return records.map(({ offset, attempts, skippedBefore, payload }) => {
    const text = decoder.decode(payload);
    const is = text === `${offset}` ? text : `${offset}=${text}`;
    return `${is}#${attempts}${skippedBefore === 0 ? "" : `+${skippedBefore}`}`;
  }).join(" ");
}

/** Runs a request. Returns `ok`, or the error's code and retry class. */
export async function resultOf(request: () => unknown): Promise<string> {
  try {
    await request();
    return "ok";
  } catch (error) {
    if (error instanceof GroupRefused) return `${error.code} ${error.retry}`;
    if (error instanceof StorageError) return `storage ${error.code}`;
    throw error;
  }
}

/** A cache environment in which the journal compacts without pauses. */
export function journalEnvironment(compactionFloorBytes?: number): CacheEnvironment {
  return {
    ...compactionFloorBytes === undefined ? {} : { compactionFloorBytes },
    values: new ValueMemory(0),
    pace: new Throttle(0, () => 0, () => Promise.resolve()),
    nowMs: () => 0,
    onCompactionFailed: (label, error) => {
      throw new StorageError("io", `${label}: ${error}`);
    },
  };
}

/** Registers a test on a new shard with `records` records. */
export function groupTest(
  name: string,
  records: number,
  body: (world: GroupWorld) => Promise<void>,
  options: GroupWorldOptions = {},
): void {
  Deno.test(name, async () => {
    const world = await GroupWorld.open(records, options);
    await body(world);
    await world.close();
  });
}
