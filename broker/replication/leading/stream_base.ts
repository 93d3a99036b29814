// The leader's side of a stream's retention (spec/replication.md §8.6). Rules (P9): only a
// confirmed leader raises the base; it deletes records only once a majority has that base; a
// follower that lacks records above it counts as a full replica only after it was copied again.

import { type RetentionLeader, type SegmentLog, StorageError } from "@felix/storage";
import type { AskReplica } from "../environment.ts";
import type { LogHead } from "../messages.ts";
import { NotLeadingError } from "../replica_setup.ts";
import type { ReplicaSetup, ReplicatedShard } from "../replica_setup.ts";
import { type ReplicaSet, votingFollowers } from "../rules/check_sender.ts";
import { majorityOf } from "../rules/high_watermark.ts";
import type { LogShipper } from "./log_shipper.ts";

/** How long a retention pass waits for a majority. */
const MAJORITY_WAIT_MS = 5000;
/** How long the passes of the other logs wait with it. */
const SLOW_MS = 100;

/** The leadership that a `StreamBase` belongs to. */
export interface BaseLeadership {
  readonly set: ReplicaSet;
  readonly isServing: boolean;
  /** The shipper of a log in the current generation; `undefined` if the shard has no such log. */
  shipperOf(name: "stream" | "group_cursors"): LogShipper | undefined;
  logOf(name: "stream" | "group_cursors"): SegmentLog;
  replicated(name: "group_cursors"): number;
  confirm(): Promise<void>;
}

interface Follower {
  /** The base that it has acknowledged in this generation; -1: even a base of 0 must be sent. */
  base: number;
  /** `connectionsTo` at that time. A follower that has restarted has forgotten the base. */
  connection: number;
  isSending: boolean;
  /** Whether retention is being asked about the records between its base and the leader's. */
  isChecking: boolean;
  /** Whether it lacks records that the leader retains. */
  lacksHead: boolean;
}

/** The base of one stream shard, for as long as this broker leads it. */
export class StreamBase implements RetentionLeader {
  onSlow: (() => void) | null = null;
  readonly #setup: ReplicaSetup;
  readonly #shard: ReplicatedShard;
  readonly #leader: BaseLeadership;
  readonly #onProgress: () => void;
  #followers = new Map<string, Follower>();
  /** Sends in the current generation; `null` before the first and after the leadership. */
  #ask: AskReplica | null = null;
  /** The end of the journal entries on which the base relies, such as the copies of moved jobs. */
  #journalEnd = 0;
  /** The highest base that this leader has decided. */
  #decided = 0;
  /** Resolves when a majority has the base, or the leadership has ended; `null` once it has. */
  #sharing: PromiseWithResolvers<void> | null = null;

  /** `onProgress`: `lacksHead` has changed. */
  constructor(
    setup: ReplicaSetup,
    shard: ReplicatedShard,
    leader: BaseLeadership,
    onProgress: () => void,
  ) {
    this.#setup = setup;
    this.#shard = shard;
    this.#leader = leader;
    this.#onProgress = onProgress;
  }

  /** Starts a generation, whose followers have yet to be sent the base. */
  begin(ask: AskReplica): void {
    this.#ask = ask;
    this.#log.leader = this;
    this.#noteJournalEnd();
    if (this.#log.leaderBase > 0) this.#setLeaderBase(this.#log.leaderBase);
    const before = this.#followers;
    this.#followers = new Map(this.#leader.set.followers.map((node) => {
      const lacksHead = before.get(node)?.lacksHead ?? false;
      const base = lacksHead ? -1 : 0;
      return [node, { base, connection: 0, isSending: false, isChecking: false, lacksHead }];
    }));
  }

  end(): void {
    if (this.#ask !== null) this.#log.leader = null;
    this.#ask = null;
    this.#sharing?.resolve();
  }

  get base(): number {
    return Math.max(this.#log.base, this.#certainBase);
  }

  /** Whether a follower lacks records that this leader retains. */
  lacksHead(node: string): boolean {
    return this.#followers.get(node)?.lacksHead ?? false;
  }

  async confirm(): Promise<number | null> {
    const leader = this.#leader;
    if (!leader.isServing) return null;
    if (!leader.set.isQuorum) return Infinity;
    // A follower with a full disk stores no records, but it responds, and needs the next base.
    const responsive = (leader.shipperOf("stream")?.followers ?? [])
      .filter(({ isReached, isFailing }) => isReached || isFailing);
    if (!this.#isMajority((node) => responsive.some((each) => each.node === node))) return null;
    const confirming = leader.confirm().then(() => true, (error) => {
      if (error instanceof NotLeadingError) return false;
      throw error;
    });
    const isConfirmed = await this.#inTime(confirming);
    return isConfirmed && leader.isServing ? leader.replicated("group_cursors") : null;
  }

  async raiseBase(base: number): Promise<void> {
    const raised = Math.min(base, this.#log.generations.floor);
    if (!this.#leader.isServing || raised <= this.base) return;
    this.#decided = raised;
    this.#noteJournalEnd();
    const { promise } = this.#sharing ??= Promise.withResolvers();
    this.send();
    await this.#inTime(promise);
  }

  /** Sends the base to each follower that lacks it, and holds the records up to there. */
  send(): void {
    const ask = this.#ask;
    if (ask === null) return;
    this.#releaseIfShared();
    for (const [node, follower] of this.#followers) {
      // A learner compares the base with its own, so it must get where the leader's log begins.
      const base = this.#leader.set.learners.includes(node) ? this.base : this.#certainBase;
      const connection = this.#setup.connectionsTo?.(node) ?? 0;
      if (connection !== follower.connection) follower.base = Math.min(follower.base, 0);
      if (follower.isSending || follower.base >= base || !this.#mayRemove(node, base)) continue;
      follower.isSending = true;
      void ask(node, { kind: "bootstrap", base }).then((answer) => {
        follower.isSending = false;
        // A follower of 0.11.0 refuses a base below its own, and would do so again.
        const isConflict = answer?.kind === "refused" && answer.code === "log_conflict";
        if (answer?.kind !== "stored" && !isConflict) return;
        follower.base = base;
        follower.connection = connection;
        this.send();
      });
    }
  }

  /** Takes a probe's finding of where a follower's log begins. */
  noteHead(node: string, head: LogHead): void {
    const follower = this.#followers.get(node);
    if (follower === undefined) return;
    // A follower that has reopened its log has forgotten the base.
    follower.base = Math.min(follower.base, head.leaderBase);
    const trimmedBelow = this.#log.landmarks.trim?.before ?? 0;
    if (head.base <= Math.max(this.base, trimmedBelow)) {
      follower.lacksHead = false;
      const isInDoubt = Math.max(head.base, this.#certainBase, trimmedBelow) < this.#log.base;
      if (isInDoubt) void this.#check(follower, () => this.#checkOwnBase(node));
    } else if (this.#leader.set.learners.includes(node)) {
      // The base makes a learner start over.
      follower.lacksHead = true;
      follower.base = -1;
    } else void this.#check(follower, () => this.#checkHead(follower, head.base));
    this.send();
  }

  /**
   * A voter begins after the base if it ran 0.11.0 or followed a leader whose base was forgotten.
   * If the records in between have expired, the leader removes them too.
   */
  async #checkHead(follower: Follower, base: number): Promise<void> {
    const verdict = await this.#setup.store.expireBelow(this.#shard, base);
    if (verdict === "undecided" || follower.lacksHead === (verdict === "needed")) return;
    follower.lacksHead = verdict === "needed";
    this.#onProgress();
  }

  /**
   * This log begins after a follower's, and no leader is known to have decided that. The follower
   * keeps its records unless they have expired, since 0.11.0 may have removed too much here.
   */
  async #checkOwnBase(node: string): Promise<void> {
    const log = this.#log;
    const { base } = log;
    const last = await this.#ask?.(node, { kind: "fetch", from: base - 1, maxBytes: 1 });
    if (last?.kind !== "fetched") return;
    const micros = last.batch.records.times?.[0] ?? 0;
    if (!await this.#setup.store.accountsForBase(this.#shard, micros)) return;
    if (!this.#leader.isServing) return;
    this.#setLeaderBase(Math.max(log.leaderBase, base));
    this.send();
  }

  /** Runs one check at a time for a follower. After a storage error, the next probe asks again. */
  async #check(follower: Follower, check: () => Promise<void>): Promise<void> {
    if (follower.isChecking) return;
    follower.isChecking = true;
    try {
      await check();
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    } finally {
      follower.isChecking = false;
    }
  }

  /** The highest base that this leader or an earlier one is known to have decided. */
  get #certainBase(): number {
    return Math.max(this.#log.leaderBase, this.#decided);
  }

  get #log(): SegmentLog {
    return this.#leader.logOf("stream");
  }

  /**
   * Lets retention delete the records below the decided base once a majority has it. The votes of
   * the next election then carry it, and a leader that was deposed meanwhile deletes nothing.
   */
  #releaseIfShared(): void {
    if (this.#sharing === null) return;
    const hasBase = (node: string): boolean =>
      (this.#followers.get(node)?.base ?? 0) >= this.#decided;
    if (this.#leader.set.isQuorum && !this.#isMajority(hasBase)) return;
    this.#setLeaderBase(this.#certainBase);
    this.#sharing.resolve();
    this.#sharing = null;
  }

  #setLeaderBase(base: number): void {
    this.#log.leaderBase = base;
    if (!this.#setup.storesBases?.()) return;
    // Without the marker, this broker's vote lacks the base after a restart; the followers have it.
    this.#log.saveLeaderBase(this.#leader.set.generation).catch((error) => {
      if (!(error instanceof StorageError)) throw error;
    });
  }

  #noteJournalEnd(): void {
    const hasJournal = this.#leader.shipperOf("group_cursors") !== undefined;
    this.#journalEnd = hasJournal ? this.#leader.logOf("group_cursors").tail : 0;
  }

  /**
   * Whether a follower may remove the records below `base`. Without `Quorum`, it could become the
   * leader with its own journal, which must not need them.
   */
  #mayRemove(node: string, base: number): boolean {
    const leader = this.#leader;
    if (!leader.shipperOf("stream")?.holds(node, base)) return false;
    return leader.set.isQuorum ||
      leader.shipperOf("group_cursors")?.holds(node, this.#journalEnd) !== false;
  }

  /** Whether the leader and the voters that pass `test` are a majority. */
  #isMajority(test: (node: string) => boolean): boolean {
    const voters = votingFollowers(this.#leader.set);
    return 1 + voters.filter(test).length >= majorityOf(voters.length + 1);
  }

  /** The result of `work`, or `null` if it takes too long. */
  async #inTime<Result>(work: Promise<Result>): Promise<Result | null> {
    const { promise, resolve } = Promise.withResolvers<null>();
    const cancel = this.#setup.later(MAJORITY_WAIT_MS, () => resolve(null));
    const cancelSlow = this.#setup.later(SLOW_MS, () => this.onSlow?.());
    return await Promise.race([work, promise]).finally(cancel).finally(cancelSlow);
  }
}
