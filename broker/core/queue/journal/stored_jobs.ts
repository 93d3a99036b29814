// The in-memory view of a journal's job entries. Delayed jobs' payloads and job results stay on
// disk.

import { keyHash } from "@felix/storage";
import { SortedRows } from "../../sorted_rows.ts";
import { SEPARATOR } from "./journal_format.ts";
import type { StoredRate } from "./rate_window.ts";
import { decodeDelivery, type DeliverySettings } from "./delivery_settings.ts";
import { HistoryIndex } from "./history_index.ts";
import { describeBlock, type IdBlock } from "./id_block.ts";
import {
  CHECKPOINT_KEY,
  decodeEntry,
  decodeJson,
  dueIn,
  PREFIX,
  PUBLISHED_IDS_KEY,
  PUBLISHED_IDS_VERSION,
  resultTtlMsOf,
} from "./job_format.ts";
import type { Checkpoint, Entry, QueueSettings } from "./job_format.ts";
import { StoredDependencies } from "./stored_dependencies.ts";
import { OUTPUT_HORIZON_KEY, StoredOutputs } from "./stored_outputs.ts";
import { StoredSchedules } from "./stored_schedules.ts";
import { TimerQueue } from "./timer_queue.ts";
import { CHILD_ID_PREFIX, StoredSteps } from "./stored_steps.ts";

/** The journal key prefix of child jobs' ids. */
const CHILD_KEY = PREFIX.id + CHILD_ID_PREFIX;

export class StoredJobs {
  /** The latest committed checkpoint; `null` until the shard is first used for jobs or ids. */
  checkpoint: Checkpoint | null = null;
  hasPriorities = false;
  hasPublishedIds = false;
  /** Outcomes of jobs below this offset may have expired. */
  expiredBelow = 0;
  /** Queue settings by group name. */
  readonly settings = new Map<string, QueueSettings>();
  /** The name of each group of final runs, by the name of the group that it follows. */
  readonly finals = new Map<string, string>();
  /** The settings of the groups that are or were ordered or filtered, by group name. */
  readonly delivery = new Map<string, DeliverySettings>();
  readonly rates = new Map<string, StoredRate>();
  /** Journal keys of the job outcomes that are stored in the older, version 3 format. */
  readonly outcomes = new Set<string>();
  readonly history: HistoryIndex = new HistoryIndex();
  /** Blocks of archived ids, by block number. */
  readonly idBlocks = new Map<number, IdBlock>();
  lastIdBlock = 0;
  /** The jobs that were copied from the stream into the journal. */
  readonly moved: SortedRows<readonly [offset: number, bytes: number]> = new SortedRows(2);
  movedBytes = 0;
  readonly steps: StoredSteps = new StoredSteps();
  readonly outputs: StoredOutputs = new StoredOutputs();
  readonly dependencies: StoredDependencies = new StoredDependencies();
  /** The journal entries that record recent deliveries for per-key rate limits, by journal key. */
  readonly deliveries = new Map<string, Uint8Array>();
  /** Offsets of the child jobs that still have an id entry. Their outcomes must not expire yet. */
  readonly children = new Set<number>();
  /**
   * The delayed jobs. Replay fills `timers`, `entries` and `schedules`. After that, `JobLedger`
   * updates them directly, so they can be ahead of the journal.
   */
  readonly timers: TimerQueue = new TimerQueue();
  readonly entries = new Map<string, Entry>();
  /** The keys of the `entries` of jobs that were cancelled while delayed. */
  readonly cancelled: Set<string> = new Set();
  readonly schedules: StoredSchedules = new StoredSchedules();

  /**
   * The offset from which every finished job has had its outcome stored. If a finished job at
   * or above this offset has no outcome, the outcome has expired.
   */
  get recordedFrom(): number {
    return this.checkpoint?.recorded ?? Infinity;
  }

  /** The settings that decide what a group retains. Final runs take those of their jobs' group. */
  retentionOf(group: string): QueueSettings | undefined {
    const own = this.settings.get(group);
    return own?.follows === undefined ? own : this.settings.get(own.follows);
  }

  /** Whether retention spares a group's unfinished and dead jobs. */
  keeps(group: string): boolean {
    return this.retentionOf(group)?.keep ?? false;
  }

  /** How long a group's outcomes are stored. */
  resultTtlMs(group: string): number {
    return resultTtlMsOf(this.retentionOf(group));
  }

  /** Makes finished jobs below `offset` that have no outcome report `expired`, not `completed`. */
  expireBelow(offset: number): void {
    this.expiredBelow = Math.max(this.expiredBelow, Math.min(offset, this.recordedFrom));
  }

  /** Applies a journal record read at startup. Returns false if the record is not understood. */
  replay(key: string, value: Uint8Array | null, version: number): boolean {
    try {
      if (!isLedgerKey(key)) return this.apply(key, value);
      const dueMs = value !== null && key.startsWith(PREFIX.id) ? dueIn(value) : null;
      if (dueMs !== null) this.timers.push({ dueMs, version, hash: keyHash(key) });
      this.setEntry(key, value === null || dueMs !== null ? null : decodeEntry(key, value));
      return true;
    } catch (error) {
      if (error instanceof SyntaxError) return false;
      throw error;
    }
  }

  /** Applies a committed journal write. Returns false if the key is not that of a job entry. */
  apply(key: string, value: Uint8Array | null): boolean {
    if (!key.startsWith(SEPARATOR)) return false;
    if (isLedgerKey(key)) return true;
    if (key.startsWith(PREFIX.history)) this.history.apply(key, value);
    else if (key.startsWith(PREFIX.outcome)) this.#applyOutcome(key, value !== null);
    else if (key.startsWith(PREFIX.step)) this.steps.apply(key, value);
    else if (key.startsWith(PREFIX.output)) this.outputs.apply(key, value);
    else if (key.startsWith(PREFIX.dependency)) this.dependencies.apply(key, value);
    else if (key.startsWith(PREFIX.deliveries)) {
      if (value === null) this.deliveries.delete(key);
      else this.deliveries.set(key, value.slice());
    } else if (key.startsWith(PREFIX.moved)) {
      const offset = numberIn(key);
      this.movedBytes += (value?.length ?? 0) - (this.moved.delete(offset)?.[1] ?? 0);
      if (value !== null) this.moved.set([offset, value.length]);
    } else if (key.startsWith(PREFIX.ids)) {
      const number = numberIn(key);
      if (value === null) this.idBlocks.delete(number);
      else this.idBlocks.set(number, describeBlock(value));
      this.lastIdBlock = Math.max(this.lastIdBlock, number);
    } else if (key.startsWith(PREFIX.rate)) {
      setJson(this.rates, key.slice(PREFIX.rate.length), value);
    } else if (key.startsWith(PREFIX.settings)) {
      setJson(this.settings, key.slice(PREFIX.settings.length), value);
      this.finals.clear();
      for (const [name, { follows }] of this.settings) {
        if (follows !== undefined) this.finals.set(follows, name);
      }
    } else if (key.startsWith(PREFIX.delivery)) {
      const group = key.slice(PREFIX.delivery.length);
      if (value === null) this.delivery.delete(group);
      else this.delivery.set(group, decodeDelivery(value));
    } else if (key === CHECKPOINT_KEY && value !== null) {
      const { priorities, expired } = this.checkpoint = decodeJson<Checkpoint>(value);
      this.hasPriorities ||= priorities;
      this.expiredBelow = Math.max(this.expiredBelow, expired);
    } else if (key === OUTPUT_HORIZON_KEY && value !== null) {
      this.outputs.horizonMs = decodeJson<{ ended_ms: number }>(value).ended_ms;
    } else if (key === PUBLISHED_IDS_KEY && value?.[0] === PUBLISHED_IDS_VERSION) {
      this.hasPublishedIds = true;
    } else return false;
    return true;
  }

  /** Sets or deletes an entry, and updates the indexes of schedules and children. */
  setEntry(key: string, entry: Entry | null): void {
    if (key.startsWith(CHILD_KEY)) {
      const before = this.entries.get(key);
      if (before?.type === "placed") this.children.delete(before.offset);
      if (entry?.type === "placed") this.children.add(entry.offset);
    }
    if (entry?.type === "cancelled") this.cancelled.add(key);
    else if (this.cancelled.size > 0) this.cancelled.delete(key);
    if (entry !== null) this.entries.set(key, entry);
    else if (this.entries.size > 0 && this.entries.delete(key)) this.schedules.delete(key);
    if (entry?.type === "schedule") this.schedules.set(key, entry);
  }

  #applyOutcome(key: string, exists: boolean): void {
    if (exists) {
      this.outcomes.add(key);
      return;
    }
    this.outcomes.delete(key);
    this.expireBelow(numberIn(key) + 1);
  }
}

/** The number at the end of a journal key. @throws {SyntaxError} */
export function numberIn(key: string): number {
  const number = Number(key.slice(key.lastIndexOf(SEPARATOR) + 1));
  if (!Number.isSafeInteger(number)) throw new SyntaxError("the key does not end with a number");
  return number;
}

function setJson<Value>(map: Map<string, Value>, name: string, value: Uint8Array | null): void {
  if (value === null) map.delete(name);
  else map.set(name, decodeJson(value));
}

function isLedgerKey(key: string): boolean {
  return key.startsWith(PREFIX.id) || key.startsWith(PREFIX.producer) ||
    key.startsWith(PREFIX.schedule) || key.startsWith(PREFIX.published);
}
