// The ids of one shard's published records (spec/semantics.md §5.4). They are stamped, journaled
// and recovered by the ledger, like the ids of jobs. Rule: an id is taken from its append on, so
// that a publish needs no lock and keeps its place among the others.

import type { CommitFailure } from "../../committer.ts";
import type { IdPlan, NamedRecords, SharedAppend, TakenIds } from "../../publish/publish_checks.ts";
import type { Duplicate } from "../../publish/sequence_check.ts";
import { NO_BLOCK, type RecordBatch, recordsAt } from "../../stream/record_batch.ts";
import type { AppendDone } from "../../stream/shard_log.ts";
import { PREFIX, type PublishedEntry } from "../journal/job_format.ts";
import { StampKind } from "../journal/job_stamp.ts";
import type { GroupShard } from "../shared/group_types.ts";
import type { IdMemory } from "../shared/id_memory.ts";
import { CHARGES } from "../shared/job_memory.ts";
import type { JobAppender, StampedJob } from "./job_appender.ts";

export class PublishedIds implements TakenIds {
  readonly #on: GroupShard;
  readonly #appender: JobAppender;
  readonly #memory: IdMemory;
  /** The ids of the appends that have no outcome yet, by journal key. */
  readonly #pending = new Map<string, PublishedEntry>();

  constructor(on: GroupShard, appender: JobAppender, memory: IdMemory) {
    this.#on = on;
    this.#appender = appender;
    this.#memory = memory;
  }

  get failure(): CommitFailure | null {
    return this.#appender.failure;
  }

  interruptedAt({ names }: NamedRecords): number | undefined {
    const entry = names.length === 1 ? this.#taken(PREFIX.published + names[0]) : undefined;
    return entry?.missing ? entry.end : undefined;
  }

  plan(named: NamedRecords, batch: RecordBatch): IdPlan {
    return this.#extend([], new Map(), named, batch);
  }

  beginShared(): SharedAppend {
    const records: StampedJob[] = [];
    const entries = new Map<string, PublishedEntry>();
    return {
      add: (named, batch) => {
        const key = PREFIX.published + named.names[0];
        const isNew = named.names.length === 1 && !entries.has(key) && !this.#taken(key);
        if (!isNew || this.failure !== null) return false;
        if (this.#refusal(entries.size + 1) !== null) return false;
        this.#extend(records, entries, named, batch);
        return true;
      },
      append: (done) => this.#append(records, entries, done),
    };
  }

  /** Adds the new records and ids of a publish to those of an append. */
  #extend(
    records: StampedJob[],
    entries: Map<string, PublishedEntry>,
    { names, dedupeMs }: NamedRecords,
    batch: RecordBatch,
  ): IdPlan {
    const { log: { tail }, environment } = this.#on;
    const { count, publisher = null } = batch;
    const payloads = recordsAt(batch.body, 0, count);
    const blocks = batch.blocks ? recordsAt(batch.blocks, 0, count) : [];
    const recordsPerId = count / names.length;
    const timeMs = Math.ceil(environment.wallMs()) + dedupeMs;
    const duplicates: Duplicate[] = [];
    let originalsEnd = 0;
    for (const [index, name] of names.entries()) {
      // `join` makes a flat string; a concatenation would keep both its parts in memory.
      const key = [PREFIX.published, name].join("");
      const taken = entries.get(key) ?? this.#taken(key);
      if (taken !== undefined && (taken.missing === 0 || taken.missing >= recordsPerId)) {
        duplicates.push({ index, offset: taken.offset });
        originalsEnd = Math.max(originalsEnd, taken.end);
        continue;
      }
      const offset = taken?.offset ?? tail + records.length;
      for (let left = taken?.missing ?? recordsPerId; left > 0; left--) {
        const at = (index + 1) * recordsPerId - left;
        const block = blocks[at] ?? NO_BLOCK;
        const link = tail + records.length - offset;
        const kind = StampKind.published;
        records.push({
          key,
          body: { payload: payloads[at]!, block, publisher, priority: 0, attempts: 0 },
          stamp: { kind, name, priority: 0, attempts: 0, request: left - 1, timeMs, link },
        });
      }
      const end = tail + records.length;
      entries.set(key, { type: "published", offset, end, missing: 0, takenUntilMs: timeMs });
    }
    const [first] = entries.values();
    return {
      offset: first?.offset,
      duplicates,
      originalsEnd,
      refusal: () => this.#refusal(entries.size),
      append: (done) => this.#append(records, entries, done),
    };
  }

  #refusal(newIds: number): string | null {
    return this.#memory.refusal(this.#pending.size + newIds, CHARGES.entry);
  }

  #append(
    records: readonly StampedJob[],
    entries: ReadonlyMap<string, PublishedEntry>,
    done: AppendDone,
  ): Promise<void> | null {
    for (const [key, entry] of entries) this.#pending.set(key, entry);
    return this.#appender.stage(records, done, () => {
      for (const [key, entry] of entries) {
        if (this.#pending.get(key) === entry) this.#pending.delete(key);
      }
    });
  }

  #taken(key: string): PublishedEntry | undefined {
    const entry = this.#pending.get(key) ?? this.#on.journal.jobs.entries.get(key);
    if (entry?.type !== "published") return undefined;
    return this.#on.environment.wallMs() < entry.takenUntilMs ? entry : undefined;
  }
}
