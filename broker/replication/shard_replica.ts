// A replicated shard on one broker: it leads or follows as the newest assignment says
// (spec/replication.md §9.1). Rules: nothing is written but under a leadership that a majority has
// promised to obey; whoever waits for a write when the leadership ends is told so.

import { StorageError } from "@felix/storage";
import type { NewRecord, StagedAppend } from "@felix/storage";
import { CopiedLog } from "./copied_log.ts";
import { fenceMajority } from "./fence_majority.ts";
import { LeadLog } from "./lead_log.ts";
import { LeadershipRounds } from "./leadership_rounds.ts";
import { MarkWaiters } from "./mark_waiters.ts";
import { refusal } from "./messages.ts";
import type { Leadership, LogAnswer, LogRequest, Refusal } from "./messages.ts";
import { isNewer } from "./rules/is_newer.ts";
import { judgeSender } from "./rules/judge_sender.ts";
import type { ReplicaSet } from "./rules/judge_sender.ts";
import { majorityOf } from "./rules/quorum_mark.ts";
import { shipsEarly } from "./rules/ships_early.ts";
import { NotLeadingError } from "./replica_setup.ts";
import type { LeadState, ReplicaSetup } from "./replica_setup.ts";
import { takeLead } from "./take_lead.ts";
import type { TakenLead } from "./take_lead.ts";

/** Wait before a majority is asked again, from the first time on. */
const RETRY_MS = 200;
const MOST_RETRY_MS = 2000;
/** The same before a majority is asked again whether it still obeys. */
const CONFIRM_MS = 50;

interface Lead {
  readonly generation: number;
  readonly log: LeadLog;
  readonly waiters: MarkWaiters;
  readonly isDraining: boolean;
  /** Whether a write is kept only when a majority holds it. */
  isQuorum: boolean;
  /** One past what was there when it began to lead, which readers see once it is kept. */
  readonly inherited: number;
}

/** One shard's copy, leading or following. */
export class ShardReplica {
  readonly #setup: ReplicaSetup;
  readonly #copy: CopiedLog;
  /** The generation that it was to lead at when the log was last open; `null`: it followed. */
  readonly #ledBefore: number | null;
  #set: ReplicaSet | null = null;
  /** The assignment that has been gone by. */
  #settled: ReplicaSet | null = null;
  #isSettling = false;
  #failures = 0;
  #callOff: (() => void) | null = null;
  #lead: Lead | null = null;
  /** Writes that are not kept yet. */
  #writing = 0;
  #isServing = false;
  #isSuspended = false;
  #isLost = false;
  #closed = false;
  #endPause: (() => void) | null = null;
  readonly #rounds = new LeadershipRounds(() => this.#askMajority());

  /** Follows nobody before its first assignment. */
  constructor(setup: ReplicaSetup) {
    this.#setup = setup;
    this.#copy = new CopiedLog(setup.log, setup.isCompacted);
    const { leader, accepted } = setup.log.generations;
    this.#ledBefore = leader === setup.self ? accepted : null;
  }

  /** The generation at which it leads, also while it takes no writes; `null`: it follows. */
  get leads(): number | null {
    return this.#lead?.generation ?? null;
  }

  /** The generation at which it takes writes; `null`: it takes none. */
  get serves(): number | null {
    return this.#lead === null || this.#lead.isDraining ? null : this.#lead.generation;
  }

  /** Whether it takes writes, and readers may see all that its log held when it began to. */
  get isServing(): boolean {
    return this.#isServing;
  }

  /** Whether a majority acknowledges what it writes. */
  get isQuorum(): boolean {
    return this.#lead?.isQuorum === true;
  }

  /** One past the last record that a majority holds; 0 while it does not lead. */
  get mark(): number {
    return this.#lead?.log.mark ?? 0;
  }

  /** One past the last record that is kept as the stream promises; 0 while it does not lead. */
  get kept(): number {
    if (this.#lead === null) return 0;
    return this.#lead.isQuorum ? this.#lead.log.mark : this.#kept();
  }

  /** How it leads, also while it takes no writes any more; `null` while it does not. */
  get lead(): LeadState | null {
    if (this.#lead === null) return null;
    const { generation, isDraining, log: { mark, followers } } = this.#lead;
    const isQuiesced = isDraining && this.#writing === 0;
    return { generation, isDraining, isQuiesced, kept: this.#kept(), mark, followers };
  }

  /**
   * Whether it is to lead and cannot: records that it shipped at this generation may be on others
   * alone, or nobody knows who wrote its newest records and too few others are there to tell.
   */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Goes by an assignment, unless a newer one is known. */
  assign(set: ReplicaSet): void {
    if (this.#set !== null && !isNewer(set, this.#set)) return;
    this.#set = set;
    this.#failures = 0;
    this.#isLost = false;
    if (set.leader !== this.#setup.self) this.#stopLeading();
    void this.#settle();
  }

  /** Why a leader may not write to what belongs to the shard; `null`: it may. */
  refusalTo(sender: Leadership): Refusal | null {
    const { generations } = this.#setup.log;
    const refused = judgeSender(this.#set, this.#setup.self, sender, false);
    if (refused !== null || generations.accepts(sender.generation, sender.node)) return refused;
    return refusal("fenced_epoch", "another leader is obeyed");
  }

  /** Answers another replica. */
  async answer(sender: Leadership, request: LogRequest): Promise<LogAnswer> {
    const refused = judgeSender(this.#set, this.#setup.self, sender, request.kind === "fence");
    if (refused !== null) return refused;
    // Whoever writes here must not do so any more when the log is the other leader's.
    if (sender.generation > (this.#lead?.generation ?? Infinity)) this.#stopLeading();
    return await this.#copy.answer(sender, request);
  }

  /** Writes records; resolves when they are kept. @throws {NotLeadingError} */
  async write(records: readonly NewRecord[]): Promise<StagedAppend> {
    if (this.serves === null) throw new NotLeadingError(false);
    const staged = await this.#setup.log.stage(records);
    await this.keep(staged);
    return staged;
  }

  /**
   * Resolves when everything below `next`, which is in the log, is kept as the stream promises.
   * @throws {NotLeadingError} nobody can say any more whether it will be
   */
  async keep({ next }: Pick<StagedAppend, "next">): Promise<void> {
    const lead = this.#lead;
    if (lead === null) throw new NotLeadingError(true);
    this.#writing++;
    // The others may sync it while this broker does.
    lead.log.wake();
    try {
      await this.#setup.log.commit({ next }, false);
    } finally {
      this.#writing--;
    }
    this.#lead?.log.wake();
    if (lead.isQuorum) await lead.waiters.wait(next);
  }

  /**
   * Resolves when everything below `next` is on a majority, however writes are acknowledged.
   * @throws {NotLeadingError}
   */
  async secure(next: number): Promise<void> {
    if (this.#lead === null) throw new NotLeadingError(true);
    await this.#lead.waiters.wait(next);
  }

  /**
   * Resolves when a majority, asked after this call, obeys no other leader: what was read here
   * before was the newest then. @throws {NotLeadingError} another one leads
   */
  async confirm(): Promise<void> {
    const waiters = this.#lead?.waiters;
    const isObeyed = await this.#rounds.confirm();
    // A later leadership does not speak for what was read under an earlier one.
    if (!isObeyed || this.#lead?.waiters !== waiters) throw new NotLeadingError(false);
  }

  /** Nobody can say whether this broker leads: what it would acknowledge alone is not served. */
  suspend(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    this.#judgeServing();
  }

  /** Asks nothing and writes nothing any more. The log stays open. */
  close(): void {
    this.#closed = true;
    this.#callOff?.();
    this.#stopLeading();
  }

  /** Asks until enough answer; whether this broker leads. */
  async #askMajority(): Promise<boolean> {
    const { self, log, askAs } = this.#setup;
    for (;;) {
      const lead = this.#lead;
      if (lead === null) return false;
      const { generation } = lead;
      const voters = lead.log.followers.filter(({ isVoter }) => isVoter).map(({ node }) => node);
      const needed = { promises: majorityOf(voters.length + 1), logs: 0 };
      const own = { node: self, ...this.#copy.end };
      const answer = await fenceMajority(own, voters, needed, askAs({ node: self, generation }));
      if (typeof answer !== "string" && log.generations.accepts(generation, self)) return true;
      if (this.#lead !== lead) continue;
      if (answer === "superseded") this.#stopLeading();
      else await this.#pause(CONFIRM_MS);
    }
  }

  /** Resolves after `delayMs`, or at once when the leadership ends. */
  #pause(delayMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const callOff = this.#setup.later(delayMs, resolve);
    this.#endPause = () => {
      callOff();
      resolve();
    };
    return promise;
  }

  #stopLeading(): void {
    const lead = this.#lead;
    if (lead === null) return;
    this.#lead = null;
    this.#endPause?.();
    lead.log.end();
    this.#judgeServing();
    lead.waiters.fail(new NotLeadingError(true));
    this.#setup.onChange?.();
  }

  /** Says so when it has begun or ceased to serve. */
  #judgeServing(): void {
    const lead = this.#lead;
    const isServing = lead !== null && !lead.isDraining && this.kept >= lead.inherited &&
      (lead.isQuorum || !this.#isSuspended);
    if (isServing === this.#isServing) return;
    this.#isServing = isServing;
    this.#setup.onServing?.();
  }

  async #settle(): Promise<void> {
    if (this.#isSettling) return;
    this.#callOff?.();
    this.#callOff = null;
    this.#isSettling = true;
    while (!this.#closed && this.#settled !== this.#set) {
      const set = this.#set!;
      const { self, pace } = this.#setup;
      const isSettled = await pace.settling.run(async () =>
        await this.#hold(set) && (set.leader !== self || await this.#takeLead(set))
      );
      if (isSettled) this.#settled = set;
      else if (this.#set === set) {
        this.#retry();
        break;
      }
    }
    this.#isSettling = false;
  }

  /** Keeps retention from what no majority holds; false: that could not be written down. */
  async #hold({ isQuorum, leader, followers }: ReplicaSet): Promise<boolean> {
    const { self, log } = this.#setup;
    const isRaised = isQuorum && leader === self && log.generations.floor === Infinity;
    try {
      // No majority can come to hold what retention took before it had to wait for one.
      if (isRaised) await log.generations.advance(log.base);
      await log.generations.hold(isQuorum && followers.length > 0);
      return true;
    } catch (error) {
      if (error instanceof StorageError) return false;
      throw error;
    }
  }

  #retry(): void {
    const delayMs = Math.min(MOST_RETRY_MS, RETRY_MS * 2 ** Math.min(10, this.#failures++));
    this.#callOff = this.#setup.later(delayMs, () => {
      this.#callOff = null;
      void this.#settle();
    });
  }

  /** Leads as assigned, or finds that it must not; false: to be tried again. */
  async #takeLead(set: ReplicaSet): Promise<boolean> {
    const { self, askAs } = this.#setup;
    const { generation, isDraining } = set;
    const leadership = { node: self, generation };
    if (this.#mustBeginAnew(set)) {
      this.#isLost = true;
      this.#setup.onChange?.();
      return false;
    }
    const before = this.#lead;
    if (before?.generation === generation) {
      before.isQuorum = set.isQuorum;
      this.#judgeServing();
      return true;
    }
    // Only the set has changed: nobody can have led in between.
    const goesOn = before !== null && generation === before.generation + 1 &&
      (isDraining || !before.isDraining);
    if (!goesOn) this.#stopLeading();
    const voters = goesOn ? [] : set.followers.filter((id) => !set.learners.includes(id));
    const proceed = this.#setup.pause?.();
    const taken = await takeLead(this.#copy, leadership, voters, askAs(leadership));
    const isLed = this.#goBy(taken, set, goesOn ? before : null);
    proceed?.();
    return isLed;
  }

  /**
   * Whether only another generation may follow. A log that was opened again may lack what it sent:
   * what it writes now would stand where others hold another record of the same generation.
   */
  #mustBeginAnew(set: ReplicaSet): boolean {
    return shipsEarly(set) && this.#lead === null && set.generation === this.#ledBefore;
  }

  /** After an attempt to lead; false: to be tried again. */
  #goBy(taken: TakenLead, set: ReplicaSet, before: Lead | null): boolean {
    const { self, log } = this.#setup;
    this.#isLost = taken.kind === "failed" && log.generations.isLost && this.#set === set;
    if (this.#isLost) this.#setup.onChange?.();
    if (taken.kind === "failed") return false;
    const isLed = taken.kind === "leads" && log.generations.accepts(set.generation, self) &&
      this.#set!.leader === self && !this.#closed;
    if (isLed) this.#open(set, taken.start, before);
    else this.#stopLeading();
    return true;
  }

  #kept(): number {
    const { log, isSynced } = this.#setup;
    return isSynced ? log.durable : log.tail;
  }

  #open(set: ReplicaSet, start: number, before: Lead | null): void {
    const { self, log, askAs, later, onChange, isCompacted, pace } = this.#setup;
    const { generation, followers, learners, isDraining, isQuorum } = set;
    const isEarly = shipsEarly(set);
    const waiters = before?.waiters ?? new MarkWaiters();
    before?.log.end();
    log.isFollowing = false;
    const lead = new LeadLog({
      copy: this.#copy,
      start,
      followers: followers.map((node) => ({ node, isVoter: !learners.includes(node) })),
      ask: askAs({ node: self, generation }),
      later,
      kept: () => this.#kept(),
      sendable: () => isEarly ? log.tail : this.#kept(),
      onMark: (mark) => {
        waiters.raise(mark);
        this.#judgeServing();
      },
      isCompacted: isCompacted === true,
      pace,
      isUrgent: isDraining,
      onAnswer: () => onChange?.(),
      onFenced: () => {
        if (this.#lead?.log === lead) this.#stopLeading();
      },
    });
    const inherited = before !== null && this.#isServing ? 0 : log.tail;
    this.#lead = { generation, log: lead, waiters, isDraining, isQuorum, inherited };
    lead.wake();
    this.#judgeServing();
    onChange?.();
  }
}
