// This broker's copy of one shard: its log is open while the broker has a part in it
// (spec/replication.md §9.1, §10.4). Rules: a copy counts only in the data directory that the
// assignment names, and another one is not touched; a log that has failed is opened anew, because
// only that tells what it holds; a damaged one is given up once it counts for no majority.

import { StorageError } from "@felix/storage";
import type { SegmentLog, ShardKey } from "@felix/storage";
import type { AssignedShard } from "./assigned_shard.ts";
import type { CopyPace } from "./copy_pace.ts";
import type { AskReplica, Later } from "./environment.ts";
import { GroupLogs, unlessStorage } from "./group_logs.ts";
import { refusal } from "./messages.ts";
import type {
  GroupLogName,
  Leadership,
  LogAnswer,
  LogRequest,
  OwnLogName,
  ShardLogName,
} from "./messages.ts";
import { isNewer } from "./rules/is_newer.ts";
import { judgeSender } from "./rules/judge_sender.ts";
import { reportOf, reportOfLost } from "./shard_report.ts";
import type { ShardReport } from "./shard_report.ts";
import { ShardReplica } from "./shard_replica.ts";

/** What the copies of a broker share. */
export interface CopySetup {
  /** Id of this broker. */
  readonly self: string;
  /** Id of its data directory. */
  readonly storeId: string;
  /** The log of a shard that is led and followed; groups have theirs beside a stream's. */
  readonly log: OwnLogName;
  /** Shared by all copies of a broker. */
  readonly pace: CopyPace;
  /** Whether an append is acknowledged only when it is on the device. */
  readonly isSynced: boolean;
  /** Whether a shard has a log for its groups; absent: there are no groups. */
  readonly has?: (shard: ShardKey, log: ShardLogName) => boolean;
  /** Opens a log of a shard, or makes it. @throws {StorageError} */
  readonly open: (shard: ShardKey, log: ShardLogName) => Promise<SegmentLog>;
  /** Closes it, so that the next `open` reads it anew. @throws {StorageError} */
  readonly close: (shard: ShardKey, log: ShardLogName) => Promise<void>;
  /** Removes a log that is damaged: the leader has it whole. @throws {StorageError} */
  readonly discard: (shard: ShardKey, log: ShardLogName) => Promise<void>;
  /** Asks the replica of another broker about a log of a shard, as its leader. */
  readonly askAbout: (shard: ShardKey, leader: Leadership, log: ShardLogName) => AskReplica;
  readonly later: Later;
  /** A copy has begun to serve its shard, or has ceased to. */
  readonly onServing?: (shard: ShardKey, copy: OpenCopy) => void;
  /** Holds up whoever writes to a shard's log, until the answer is called. */
  readonly pause?: (shard: ShardKey) => () => void;
}

/** How far a broker is with a shard that it is to lead (spec/replication.md §9.1). */
export type LeadPhase = "opening" | "fencing" | "active" | "draining" | "failed";

/** A copy whose log is open. */
export interface OpenCopy {
  readonly log: SegmentLog;
  readonly replica: ShardReplica;
}

/** A copy, for an operator. */
export interface CopyStanding {
  readonly phase: LeadPhase | null;
  /** Why its log cannot be opened. */
  readonly failure: string | null;
  readonly lead: ShardReplica["lead"];
  /** `null` while its log is not open. */
  readonly ends: Readonly<Record<"tail" | "committed" | "acceptedGeneration", number>> | null;
}

interface HeldCopy extends OpenCopy {
  readonly groups: GroupLogs;
  /** The generation at which those are shipped; `null`: they are not. */
  shippedAt: number | null;
}

/** The copy of a shard, or what is left to say about one that was here. */
export class ShardCopy {
  readonly #setup: CopySetup;
  readonly #onChange: () => void;
  #assigned: AssignedShard;
  #held: HeldCopy | null = null;
  #settling: Promise<void> | null = null;
  #isEnded = false;
  #isOver = false;
  /** Why the log could not be opened. */
  #failure: StorageError | null = null;

  /** `onChange`: `report` may say something else now. */
  constructor(setup: CopySetup, assigned: AssignedShard, onChange: () => void) {
    this.#setup = setup;
    this.#assigned = assigned;
    this.#onChange = onChange;
    void this.settle();
  }

  /** The shard, with the incarnation that its records are of. */
  get shard(): ShardKey {
    return this.#assigned.shard;
  }

  /** The broker that this copy follows; `null`: it leads, or does not count. */
  get leader(): string | null {
    const { leader } = this.#assigned.set;
    return this.#isWanted && leader !== this.#setup.self ? leader : null;
  }

  /** What leads or follows; `null` while its log is not open. */
  get replica(): ShardReplica | null {
    return this.#held?.replica ?? null;
  }

  /** Its log; `null` while that is not open. */
  get log(): SegmentLog | null {
    return this.#held?.log ?? null;
  }

  /** How far this broker is as the leader of the shard; `null`: it is not to lead. */
  get phase(): LeadPhase | null {
    if (this.#assigned.set.leader !== this.#setup.self || !this.#isWanted) return null;
    if (this.#held === null) return this.#failure === null ? "opening" : "failed";
    const { lead, isServing } = this.#held.replica;
    if (lead?.isDraining) return "draining";
    return isServing ? "active" : "fencing";
  }

  /** How it is now. */
  get standing(): CopyStanding {
    const { phase } = this;
    if (this.#held === null) {
      return { phase, failure: this.#failure?.message ?? null, lead: null, ends: null };
    }
    const { log: { tail, generations }, replica: { lead, kept } } = this.#held;
    const committed = lead === null ? generations.commit : kept;
    const ends = { tail, committed, acceptedGeneration: generations.accepted };
    return { phase, failure: null, lead, ends };
  }

  /** What the control plane has to know; `null`: another broker leads, or nobody yet. */
  get report(): ShardReport | null {
    const { leader } = this.#assigned.set;
    if (leader !== this.#setup.self || !this.#isWanted) return null;
    const lead = this.#held?.replica.lead ?? null;
    if (lead !== null) return reportOf(this.#assigned, lead, this.#held!.groups);
    const isLost = this.#failure !== null || this.#held?.replica.isLost === true;
    return isLost ? reportOfLost(this.#assigned) : null;
  }

  /** Goes by an assignment, unless a newer one is known. */
  assign(assigned: AssignedShard): void {
    if (!isNewer(assigned.set, this.#assigned.set)) return;
    this.#assigned = assigned;
    if (this.#isWanted) this.#held?.replica.assign(assigned.set);
    void this.settle();
  }

  /** The shard may have logs for groups that it did not have before. */
  groupsAppeared(): void {
    this.#held?.groups.appeared();
  }

  /** Answers another broker. */
  async answer(
    sender: Leadership,
    shard: ShardKey,
    log: ShardLogName,
    request: LogRequest,
  ): Promise<LogAnswer> {
    const { set } = this.#assigned;
    if (shard.incarnation !== this.shard.incarnation) {
      return refusal("stale_route", "this broker knows another stream of that name");
    }
    if (this.#held !== null) {
      const { replica, groups } = this.#held;
      if (log === this.#setup.log) return await replica.answer(sender, request);
      return replica.refusalTo(sender) ?? await groups.answer(sender, log as GroupLogName, request);
    }
    const isVote = request.kind === "fence" || request.kind === "fetch";
    const refused = this.#isOwnStore
      ? judgeSender(set, this.#setup.self, sender, request.kind === "fence")
      : null;
    // The leader then says that this copy cannot go on; as a learner it is about to begin anew.
    const counts = sender.generation === set.generation && !set.learners.includes(this.#setup.self);
    return refused ??
      (this.#isDamaged && counts && !isVote
        ? refusal("log_conflict", "this broker's copy is damaged")
        : refusal("unavailable", "this broker has no copy that counts"));
  }

  /** Opens or closes the log, as far as that is due. */
  settle(): Promise<void> {
    return this.#settling ??= this.#settle();
  }

  async #settle(): Promise<void> {
    // Whoever calls has the promise first.
    await null;
    while (!this.#isOver) {
      const held = this.#held;
      if (held !== null && (!this.#isWanted || held.log.failure !== null)) await this.#leave(held);
      else if (held !== null || !this.#isWanted || !await this.#open()) break;
    }
    this.#settling = null;
  }

  /** Asks nothing and writes nothing any more. The log stays open. */
  stop(): void {
    this.#isOver = true;
    this.#held?.replica.close();
    this.#held?.groups.stop();
  }

  /** The shard is nobody's any more: resolves when its log is closed. */
  end(): Promise<void> {
    this.#isEnded = true;
    return this.settle();
  }

  get #isOwnStore(): boolean {
    const { self, storeId } = this.#setup;
    return this.#assigned.stores[self] === storeId;
  }

  /** Whether this broker has a part in the shard. */
  get #isWanted(): boolean {
    const { leader, followers } = this.#assigned.set;
    const { self } = this.#setup;
    return !this.#isEnded && this.#isOwnStore && (leader === self || followers.includes(self));
  }

  get #isDamaged(): boolean {
    return this.#failure?.code === "corruption";
  }

  /** Opens the log, or begins it anew where it is damaged. */
  async #openLog(): Promise<SegmentLog> {
    const { open, discard, log } = this.#setup;
    if (this.#isDamaged) await discard(this.shard, log);
    return await open(this.shard, log);
  }

  /** Whether it is open now. */
  async #open(): Promise<boolean> {
    const { self, isSynced, askAbout, later, pace, onServing, pause } = this.#setup;
    const { shard } = this;
    // While it counts for a majority, a copy that lacks something is worse than none.
    if (this.#isDamaged && !this.#assigned.set.learners.includes(self)) return false;
    const before = this.#failure;
    let log: SegmentLog;
    try {
      log = await pace.opening.run(() => this.#openLog());
      this.#failure = null;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#failure = error;
      if (before === null) this.#onChange();
      return false;
    }
    const replica: ShardReplica = new ShardReplica({
      self,
      log,
      isSynced,
      isCompacted: this.#setup.log !== "stream",
      askAs: (leader) => askAbout(shard, leader, this.#setup.log),
      later,
      pace,
      onChange: () => {
        this.#leadGroups();
        this.#onChange();
      },
      onServing: () => onServing?.(shard, { log, replica }),
      pause: () => pause?.(shard) ?? (() => {}),
    });
    this.#held = { log, replica, groups: this.#groupLogs(), shippedAt: null };
    if (this.#isOver) replica.close();
    else if (this.#isWanted) replica.assign(this.#assigned.set);
    return true;
  }

  #groupLogs(): GroupLogs {
    const { isSynced, later, pace, has, open, close, discard, askAbout } = this.#setup;
    const { shard } = this;
    return new GroupLogs({
      isSynced,
      later,
      pace,
      has: (name) => has?.(shard, name) === true,
      open: (name) => open(shard, name),
      close: (name) => close(shard, name),
      discard: (name) => discard(shard, name),
      askAs: (leader, name) => askAbout(shard, leader, name),
      onChange: this.#onChange,
    });
  }

  /** Whoever leads the shard ships the logs of its groups as well. */
  #leadGroups(): void {
    const held = this.#held;
    const generation = held?.replica.leads ?? null;
    if (held === null || held.shippedAt === generation) return;
    held.shippedAt = generation;
    const followers = held.replica.lead?.followers.map(({ node }) => node) ?? [];
    const leader = generation === null ? null : { node: this.#setup.self, generation };
    held.groups.lead(leader, followers, held.replica.lead?.isDraining);
  }

  async #leave({ replica, groups }: HeldCopy): Promise<void> {
    this.#held = null;
    replica.close();
    // What it could not write any more is missing when it is opened again.
    await this.#setup.close(this.shard, this.#setup.log).catch(unlessStorage);
    await groups.close().catch(unlessStorage);
  }
}
