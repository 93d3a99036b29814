// Decides what a publish with ids or `unchanged` subjects writes (spec/semantics.md §5.4, §5.5).
// Rules: the decision and the append share one event-loop turn; duplicates are recognized before
// the condition is checked, and are answered only when their originals are committed (B13).

import { StorageError } from "@felix/storage";
import type { CommitFailure } from "../committer.ts";
import { invariant } from "../core_error.ts";
import type { RecordBatch } from "../stream/record_batch.ts";
import type { AppendDone } from "../stream/shard_log.ts";
import type { StreamShard } from "../stream/stream_shard.ts";
import type { ChangeSearch } from "./change_search.ts";
import {
  answerWhenCommitted,
  type BatchDone,
  type CheckRefusal,
  type Duplicate,
} from "./sequence_check.ts";

/** The ids of a publish. */
export interface NamedRecords {
  /** A digest of subject and id: one for the whole batch, or one for each record. */
  readonly names: readonly string[];
  readonly dedupeMs: number;
}

/** The ids that a shard has taken. */
export interface TakenIds {
  /** Set once this broker can no longer tell which ids are taken. */
  readonly failure: CommitFailure | null;
  /** Where the stored part ends, if a crash or failover has kept only a part of this batch. */
  interruptedAt(records: NamedRecords): number | undefined;
  plan(records: NamedRecords, batch: RecordBatch): IdPlan;
  /** Begins an append that several publishes share. It must be made in this event-loop turn. */
  beginShared(): SharedAppend;
}

/** One append of the records of several publishes, each with one new id. */
export interface SharedAppend {
  /** Adds a publish if it has one id, which is new and fits in memory; returns whether it did. */
  add(records: NamedRecords, batch: RecordBatch): boolean;
  /** See `StreamShard.stage`. */
  append(done: AppendDone): Promise<void> | null;
}

/** What a publish with ids writes if it is appended in this event-loop turn. */
export interface IdPlan {
  /** The offset of the first id that is no duplicate; `undefined` if all are duplicates. */
  readonly offset: number | undefined;
  readonly duplicates: readonly Duplicate[];
  /** The offset after the newest record that has made one of its ids a duplicate. */
  readonly originalsEnd: number;
  /** Why the memory has no space for its new ids; `null` if it has. */
  refusal(): string | null;
  /** Appends its new records; see `StreamShard.stage`. */
  append(done: AppendDone): Promise<void> | null;
}

/** The checks of one publish to a durable shard. */
export class PublishChecks {
  /** The ids of the records, and those that the shard has taken. */
  once: { readonly records: NamedRecords; readonly taken: TakenIds } | null = null;
  search: ChangeSearch | null = null;
  #isReading = false;
  #readFailure: StorageError | null = null;

  /**
   * Whether `publish` may be called now. If not, records have left the memory since the search read
   * the disk: it reads those too, and then calls the shard's `onCapacity`.
   */
  catchUp(shard: StreamShard): boolean {
    const { once, search } = this;
    if (search === null || this.#readFailure !== null) return true;
    if (this.#isReading) return false;
    // The stored part of an interrupted batch has met the condition, and is no change itself.
    search.skipTo(once?.taken.interruptedAt(once.records) ?? 0);
    if (!search.needsDisk) return true;
    void this.#read(shard, search);
    return false;
  }

  /** Appends what the checks allow; see `publishUnder`. */
  publish(shard: StreamShard, batch: RecordBatch, done: BatchDone): Promise<void> | null {
    const { log } = shard;
    invariant(log !== null, "B12: a durable stream has a log");
    const { once, search } = this;
    const { tail } = log;
    const plan = once?.taken.plan(once.records, batch);
    const offset = plan?.offset ?? tail;
    const written = {
      kind: "written",
      offset,
      durable: true,
      duplicates: plan?.duplicates,
    } as const;
    const failure = this.#readFailure ?? once?.taken.failure;
    if (failure) {
      done(written, failure);
      return null;
    }
    if (plan !== undefined && plan.offset === undefined) {
      answerWhenCommitted(log, plan.originalsEnd, written, done);
      return null;
    }
    const refuse = (reason: CheckRefusal["reason"], message = ""): null => {
      answerWhenCommitted(log, tail, { kind: "check_refused", reason, tail, message }, done);
      return null;
    };
    const change = search?.finish();
    if (change) return refuse(once?.taken.interruptedAt(once.records) ? "interrupted" : change);
    if (plan === undefined) {
      return shard.stage([batch], (failure) => done(written, failure));
    }
    const refusal = plan.refusal();
    if (refusal !== null) return refuse("id_memory", refusal);
    return plan.append((failure) => done(written, failure));
  }

  async #read(shard: StreamShard, search: ChangeSearch): Promise<void> {
    this.#isReading = true;
    try {
      await search.readPage();
    } catch (cause) {
      this.#readFailure = new StorageError("io", `a condition was not checked: ${cause}`, {
        cause,
      });
    }
    this.#isReading = false;
    shard.onCapacity?.();
  }
}
