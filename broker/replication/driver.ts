// All replicated shards of one broker (spec/replication.md §8.1, §9.1). It is told who has what,
// keeps the logs open that this broker has a part in, and answers the others. Rule: what no
// assignment has named yet is answered by nobody: the copy may be one that does not count.

import type { NewRecord, SegmentLog, ShardKey, StagedAppend } from "@felix/storage";
import type { AssignedShard } from "./assigned_shard.ts";
import type { CopyCounters } from "./copy_counters.ts";
import { refusal } from "./messages.ts";
import type { Leadership, LogAnswer, LogRequest, ShardLogName } from "./messages.ts";
import { ShardCopy } from "./shard_copy.ts";
import type { CopySetup, CopyStanding, LeadPhase } from "./shard_copy.ts";
import { NotLeadingError } from "./replica_setup.ts";
import type { ShardReplica } from "./shard_replica.ts";
import type { ShardReport } from "./shard_report.ts";

/** Between two looks for logs that have failed, or could not be opened. */
const LOOK_MS = 1000;

/** What a driver needs. */
export interface DriverSetup extends CopySetup {
  /** Shared by all drivers of a broker. */
  readonly counters: CopyCounters;
  /** `takeReports` has something new. */
  readonly onChange?: () => void;
}

/** How followers are, over all shards that a broker leads. */
export interface FollowerStanding {
  /** Records that the slowest lacks, of those that can go on. */
  readonly lagRecords: number;
  /** Those that cannot. */
  readonly halted: number;
}

/** The copies that a broker has of shards with several. */
export class ReplicationDriver {
  readonly #setup: DriverSetup;
  readonly #copies = new Map<string, ShardCopy>();
  /** Those whose report may be another one than when it was last taken. */
  readonly #changed = new Set<ShardCopy>();
  #callOff: (() => void) | null = null;
  #isOver = false;

  /** Has no copies yet. */
  constructor(setup: DriverSetup) {
    const askAbout: DriverSetup["askAbout"] = (...about) => {
      const ask = setup.askAbout(...about);
      return async (node, request) => {
        const answer = await ask(node, request);
        setup.counters.countShipped(request, answer);
        return answer;
      };
    };
    this.#setup = { ...setup, askAbout };
  }

  /** Goes by an assignment, unless a newer one of the shard is known. */
  assign(assigned: AssignedShard): void {
    if (this.#isOver) return;
    const name = nameOf(assigned.shard);
    const known = this.#copies.get(name);
    if (known?.shard.incarnation === assigned.shard.incarnation && known !== undefined) {
      return known.assign(assigned);
    }
    if (known !== undefined) void this.unassign(assigned.shard);
    const { self } = this.#setup;
    const { leader, followers } = assigned.set;
    // A shard that never had several copies is served by itself; those of others are not kept in
    // mind.
    if (followers.length === 0 || leader !== self && !followers.includes(self)) return;
    const copy: ShardCopy = new ShardCopy(this.#setup, assigned, () => this.#note(copy));
    this.#copies.set(name, copy);
    this.#callOff ??= this.#look();
  }

  /** A shard is nobody's any more: resolves when its log is closed. */
  async unassign(shard: ShardKey): Promise<void> {
    const copy = this.#copies.get(nameOf(shard));
    if (copy === undefined) return;
    this.#copies.delete(nameOf(shard));
    this.#changed.delete(copy);
    await copy.end();
  }

  /** Whether it has a copy of a shard, or had one. */
  has(shard: ShardKey): boolean {
    return this.#copies.has(nameOf(shard));
  }

  /** The shards of which it has a copy, or had one. */
  shards(): ShardKey[] {
    return Array.from(this.#copies.values(), ({ shard }) => shard);
  }

  /** Answers another broker that leads a shard, or is to lead it. */
  async answer(
    sender: Leadership,
    shard: ShardKey,
    request: LogRequest,
    log: ShardLogName = this.#setup.log,
  ): Promise<LogAnswer> {
    const copy = this.#copies.get(nameOf(shard));
    const answer = copy === undefined || this.#isOver
      ? refusal("unavailable", "this broker knows of no copy")
      : await copy.answer(sender, shard, log, request);
    this.#setup.counters.countReplicated(request, answer);
    return answer;
  }

  /** A shard may have logs for groups that it did not have before. */
  groupsAppeared(shard: ShardKey): void {
    this.#copies.get(nameOf(shard))?.groupsAppeared();
  }

  /** Writes to a shard; resolves when a majority holds it. @throws {NotLeadingError} */
  async write(shard: ShardKey, records: readonly NewRecord[]): Promise<StagedAppend> {
    const replica = this.replicaOf(shard);
    if (replica === null) throw new NotLeadingError(false);
    return await replica.write(records);
  }

  /** What leads or follows a shard here; `null` when nothing does. */
  replicaOf(shard: ShardKey): ShardReplica | null {
    return this.#copies.get(nameOf(shard))?.replica ?? null;
  }

  /** All of them. */
  *replicas(): Generator<ShardReplica> {
    for (const { replica } of this.#copies.values()) if (replica !== null) yield replica;
  }

  /** How a copy is; `null`: there is none. */
  inspect(shard: ShardKey): CopyStanding | null {
    return this.#copies.get(nameOf(shard))?.standing ?? null;
  }

  /** The log of a copy; `null` while it is not open. */
  logOf(shard: ShardKey): SegmentLog | null {
    return this.#copies.get(nameOf(shard))?.log ?? null;
  }

  /** The brokers that lead the shards of which this one keeps copies. */
  leaders(): Set<string> {
    return new Set([...this.#copies.values()].flatMap(({ leader }) => leader ?? []));
  }

  /** What is to be said of a shard; `null`: this broker does not lead it. */
  reportOf(shard: ShardKey): ShardReport | null {
    return this.#copies.get(nameOf(shard))?.report ?? null;
  }

  /** The same of every shard that this broker leads. */
  reports(): ShardReport[] {
    return [...this.#copies.values()].flatMap(({ report }) => report ?? []);
  }

  /** The same of those that may have changed since this was last asked. */
  takeReports(): ShardReport[] {
    const reports = [...this.#changed].flatMap(({ report }) => report ?? []);
    this.#changed.clear();
    return reports;
  }

  /** How many shards are in each phase, of those that this broker is to lead. */
  phases(): Record<LeadPhase, number> {
    const phases = { opening: 0, fencing: 0, active: 0, draining: 0, failed: 0 };
    for (const { phase } of this.#copies.values()) if (phase !== null) phases[phase]++;
    return phases;
  }

  /** How the followers of all shards that this broker leads are. */
  standing(): FollowerStanding {
    let lagRecords = 0;
    let halted = 0;
    for (const { replica } of this.#copies.values()) {
      const { kept, followers } = replica?.lead ?? { kept: 0, followers: [] };
      for (const { cursor } of followers) {
        if (cursor.halted === null) lagRecords = Math.max(lagRecords, kept - cursor.confirmed);
        else halted++;
      }
    }
    return { lagRecords, halted };
  }

  /** Asks and answers nothing any more. The logs stay open. */
  stop(): void {
    this.#isOver = true;
    this.#callOff?.();
    for (const copy of this.#copies.values()) copy.stop();
  }

  /** What is to be said of a shard may be something else now. */
  touch(shard: ShardKey): void {
    const copy = this.#copies.get(nameOf(shard));
    if (copy !== undefined) this.#note(copy);
  }

  #note(copy: ShardCopy): void {
    const isFirst = this.#changed.size === 0;
    this.#changed.add(copy);
    if (isFirst) this.#setup.onChange?.();
  }

  #look(): () => void {
    return this.#setup.later(LOOK_MS, () => {
      for (const copy of this.#copies.values()) void copy.settle();
      this.#callOff = this.#copies.size === 0 ? null : this.#look();
    });
  }
}

function nameOf({ tenant, namespace, name, shard }: ShardKey): string {
  return `${tenant}/${namespace}/${name}/${shard}`;
}
