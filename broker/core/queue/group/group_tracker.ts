// Tracks one consumer group on one shard (spec/semantics.md §8.1): the cursor, the records that are
// held (claimed, delayed or otherwise not deliverable) and those that are owed (awaiting
// redelivery). Pure: time is an argument. Rules: a record has one holder until its claim lapses;
// the cursor never passes an unfinished record; a record that is never acked or nacked is
// redelivered.

import type { Claim, Claimed, ClaimRequest, Holder } from "../shared/claim.ts";
import { Lanes } from "./priority_lanes.ts";
import { LostJobs } from "./lost_jobs.ts";
import { OffsetSet } from "../journal/offset_set.ts";
import type { KeyRate } from "./key_rate.ts";

/** A record that cannot be delivered at present. */
interface Held {
  /** Deliveries so far. */
  readonly attempts: number;
  /**
   * `claimed`: a holder works on it; `delayed`: returned for later; `parked`: waits for wake-ups or
   * the end of a sleep; `lost`: waits in `LostJobs`; `buried`: its dead letter is being written.
   */
  readonly state: "claimed" | "delayed" | "parked" | "lost" | "buried";
  readonly sinceMs: number;
  /** When the record becomes due for redelivery. */
  untilMs: number;
  readonly holder: Holder | null;
  /** The named member's new connection that gets this record next; -1: none. */
  reservedFor: number;
  /** Identifies a worker's claim, even after it expires; 0 if the consumer is not a worker. */
  readonly token: number;
  /** Whether the claim counts as an attempt. A worker's does once its handler has started. */
  started: boolean;
  /** Whether the worker had no free handler at delivery and has not yet reported a start. */
  isPrefetched: boolean;
  /** Whether the worker of the previous delivery stopped responding. */
  readonly wasLost: boolean;
  /**
   * Wake-ups from finished children: received so far if claimed, still awaited if parked. A parked
   * job with 0 ignores them.
   */
  wakes: number;
}

/** How a job waits after its worker has ended the claim without using an attempt. */
export interface Parking {
  readonly delayMs: number;
  /**
   * Wake-ups needed to end the delay early; 0 ignores wake-ups. Absent for an ordinary back-off.
   */
  readonly wakes?: number | undefined;
  /** No other job of its key is delivered meanwhile. */
  readonly blocksKey?: boolean | undefined;
}

/** A read-only view of a `Held`. */
export type HeldView = Readonly<Omit<Held, "holder" | "reservedFor">>;

/** Stands in for the token of a claim that was journaled without one. It matches every token. */
export const ANY_TOKEN = -1;

const ALL_WAKES = 2 ** 30;

/** Maximum number of named members for which the last reclaiming connection is remembered. */
const MAX_RECLAIMS = 1024;
/** The interval between scans for expired claims grows by 1 ms per this many records in flight. */
const HELD_PER_MS = 1000;

/** With this many delayed records in memory, no new records are delivered. */
export const MAX_DELAYED = 100_000;

/** Receives the tracker's state changes that must be persisted. */
export interface TrackerObserver {
  /** A record is finished; `isAhead`: the cursor has not passed it. */
  finished(offset: number, isAhead: boolean): void;
  /** A delivery failed, and the record is due again after `delayMs`. */
  returned(offset: number, attempts: number, delayMs: number): void;
  /** A claim that counted as an attempt has lapsed. */
  lapsed(offset: number, claim: HeldView): void;
  /** The records below `base` were removed, except those that are still open. */
  trimmed(base: number): void;
}

/** The group settings that its tracker applies. */
export interface TrackerRules {
  /** Replaces the broker's delivery limit. */
  readonly attempts: number | undefined;
  readonly concurrency: number;
  /**
   * Maximum jobs of one key in flight; `null`: no priority queues, so delivery is in offset order.
   */
  readonly perKey: number | null;
  readonly keyRate?: KeyRate | null;
}

/** The state of one group on one shard. */
export class GroupTracker {
  /** The cursor: every offset below it is finished. */
  committed: number;
  #maxAttempts: number;
  readonly #maxInFlight: number;
  readonly #observer: TrackerObserver | undefined;
  #rules: TrackerRules = { attempts: undefined, concurrency: Infinity, perKey: null };
  #lanes: Lanes | null = null;
  /** Delivery limits of unfinished jobs that have their own. */
  readonly #limits = new Map<number, number>();
  /** Next offset that was never handed out by this tracker. */
  #highWater: number;
  /** A previous tracker may have delivered the records below this offset. */
  readonly #inheritedBelow: number;
  readonly #held = new Map<number, Held>();
  /** Offsets awaiting redelivery, lowest first. */
  readonly #owed = new OffsetSet();
  /** Delivery counts of the records in `#owed`; absent if zero. */
  readonly #attempts = new Map<number, number>();
  /** Finished offsets at or above the cursor. */
  readonly #finished = new OffsetSet();
  /** By offset: how many offsets directly below it were skipped because they hold no event. */
  readonly #skippedBefore = new Map<number, number>();
  /** By named member, the newest connection that has taken over the member's claims. */
  readonly #reclaims = new Map<string, number>();
  /** Number of records in `#held` that are reserved for a reclaiming connection. */
  #reserved = 0;
  /** Delayed records in `#held`, which do not count against the in-flight limit. */
  #delayed = 0;
  /** Parked records in `#held`, which count against no limit. */
  #parked = 0;
  /** Every offset from the cursor up to this one is finished or parked. */
  #parkedBelow = 0;
  /** Delayed records that block their key. */
  readonly #blocking = new Set<number>();
  /** Whether a delayed job has ever blocked its key, so that jobs must be queued by key. */
  needsKeys = false;
  readonly #lost = new LostJobs((offset) => this.attemptsOf(offset) + 1 >= this.#limitOf(offset));
  /**
   * Retention has removed the records below this offset, except unfinished ones that `trim` spared.
   */
  #trimmedTo = 0;
  /** Redeliveries below this offset are already in the priority queues; log scans skip them. */
  #placedBelow = 0;
  /** Records in `#held` whose last delivery lapsed, and which await their dead letter. */
  #spent: number[] = [];
  /** No record in `#held` becomes due for redelivery before this time. */
  #nextLapseMs = Infinity;
  /** No record's final attempt expires before this time. */
  #nextSpentMs = Infinity;

  /**
   * `inheritedBelow`: acks and nacks of lower offsets are accepted, since a previous leader may
   * have delivered them. `owed`: finished records that an operator redrove.
   */
  constructor(options: {
    readonly committed: number;
    readonly inheritedBelow: number;
    readonly finished?: OffsetSet;
    readonly owed: readonly number[];
    readonly maxAttempts: number;
    readonly maxInFlight: number;
  }, observer?: TrackerObserver) {
    this.#observer = observer;
    this.committed = options.committed;
    this.#highWater = options.committed;
    this.#inheritedBelow = options.inheritedBelow;
    this.#maxAttempts = options.maxAttempts;
    this.#maxInFlight = options.maxInFlight;
    for (const [from, to] of options.finished?.runs() ?? []) this.#finished.add(from, to);
    this.#finished.deleteBelow(this.committed);
    for (const offset of options.owed) this.redrive(offset);
    this.#advance();
  }

  /** Finished records above the cursor. */
  get finishedAhead(): number {
    return this.#finished.size;
  }

  /** Records that are claimed, delayed or being dead-lettered. */
  get inFlight(): number {
    return this.#held.size - this.#lost.size;
  }

  /** Number of records that await redelivery. */
  get owed(): number {
    return this.#owed.size + this.#lost.size;
  }

  /** The highest delivery count of an unfinished record. */
  get highestAttempts(): number {
    let highest = 0;
    for (const { attempts } of this.#held.values()) highest = Math.max(highest, attempts);
    for (const attempts of this.#attempts.values()) highest = Math.max(highest, attempts);
    return highest;
  }

  /** When the oldest current claim was made; `null`: there is none. */
  get oldestClaimMs(): number | null {
    let oldest: number | null = null;
    for (const { state, sinceMs } of this.#held.values()) {
      if (state === "claimed" && sinceMs < (oldest ?? Infinity)) oldest = sinceMs;
    }
    return oldest;
  }

  /** Whether the group has delivered a record or moved beyond offset 0. */
  get used(): boolean {
    return this.#highWater > 0;
  }

  /** Lower bound on when a record in flight is next due for redelivery; `Infinity` if none. */
  get nextLapseMs(): number {
    return this.#held.size === 0 ? Infinity : Math.min(this.#nextLapseMs, this.#lost.dueMs);
  }

  /** Lower bound on when a record's final attempt next expires; `Infinity` if none. */
  get nextSpentMs(): number {
    return this.#held.size === 0 ? Infinity : this.#nextSpentMs;
  }

  /** Whether a poll might get something. */
  hasWork(tail: number): boolean {
    if (this.#freeSlots <= 0) return false;
    if (this.#lost.next !== undefined) return true;
    if (this.#lanes === null) {
      return !this.#owed.empty || (this.#highWater < tail && this.#takesNew);
    }
    return this.#takesNew && (this.#lanes.hasReady || this.#lanes.needsScan(tail));
  }

  /** Records that wait for the end of their back-off. */
  get delayed(): number {
    return this.#delayed;
  }

  /** The queues by key and priority, which the caller fills before `claim`; `null` if unused. */
  get lanes(): Lanes | null {
    return this.#lanes;
  }

  /** Applies to later deliveries. */
  setRules(rules: TrackerRules): void {
    const before = this.#rules;
    this.#rules = rules;
    if (rules.attempts !== before.attempts) this.#nextSpentMs = this.#nextLapseMs;
    if (rules.perKey === before.perKey && rules.keyRate === before.keyRate) return;
    this.#highWater = this.committed;
    const lanes = this.#lanes = rules.perKey === null ? null : new Lanes(rules.perKey);
    if (lanes !== null) [lanes.blocking, lanes.keyRate] = [this.#blocking, rules.keyRate ?? null];
    for (const offset of this.#held.keys()) lanes?.held(offset);
    // The log scan queues redeliveries from this offset on, so queue the earlier ones here.
    this.#placedBelow = Math.max(this.committed, this.#trimmedTo);
    for (const [from, to] of this.#owed.runs(0, this.#placedBelow)) {
      for (let offset = from; offset < to; offset++) lanes?.owed(offset);
    }
  }

  /** Gives an unfinished job its own delivery limit. */
  setLimit(offset: number, attempts: number): void {
    if (this.stateOf(offset) === "finished") return;
    this.#limits.set(offset, attempts);
    const held = this.#held.get(offset);
    if (held !== undefined) this.#lapsesAt(offset, held);
  }

  /** A job's own delivery limit; 0: it has none. */
  ownLimit(offset: number): number {
    return this.#limits.get(offset) ?? 0;
  }

  /** A record's state. `retrying` is delayed or parked; `active` is claimed, lost or buried. */
  stateOf(offset: number): "waiting" | "active" | "retrying" | "finished" {
    const held = this.#held.get(offset);
    if (held !== undefined) {
      return held.state === "delayed" || held.state === "parked" ? "retrying" : "active";
    }
    const isPassed = offset < this.committed || this.#finished.has(offset);
    return isPassed && !this.#owed.has(offset) ? "finished" : "waiting";
  }

  /** The records that cannot be delivered at present, by offset; see `Held.state`. */
  get held(): ReadonlyMap<number, HeldView> {
    return this.#held;
  }

  /** The lowest offset from `from` and the cursor on that is not finished. */
  unfinishedFrom(from: number): number {
    return this.#finished.gapFrom(Math.max(from, this.committed));
  }

  /** The lowest offset from the cursor on that is neither finished nor parked. */
  get firstUnparked(): number {
    let offset = this.unfinishedFrom(this.#parkedBelow);
    while (this.#held.get(offset)?.state === "parked") offset = this.unfinishedFrom(offset + 1);
    return this.#parkedBelow = offset;
  }

  /** Whether a delayed record blocks its key. */
  blocksKey(offset: number): boolean {
    return this.#blocking.has(offset);
  }

  /** Runs of offsets between `from` and `to` that have been finished, redriven ones included. */
  finishedRuns(from: number, to: number): [from: number, to: number][] {
    const runs = [[0, this.committed] as const, ...this.#finished.runs(from, to)];
    return runs.map(([start, end]) => [Math.max(start, from), Math.min(end, to)]);
  }

  /** Restores a claim that a previous leader journaled. */
  restoreClaim(offset: number, claim: Omit<HeldView, "state" | "isPrefetched" | "wakes">): void {
    this.#drop(offset);
    const holder = { connection: -1, member: null };
    // Wake-ups from children are not journaled, so assume that all have arrived.
    this.#hold(offset, { ...unheld("claimed", 0), ...claim, holder, wakes: ALL_WAKES });
  }

  /** Queues a record for redelivery after its worker stopped responding; it has used `attempts`. */
  lose(offset: number, attempts: number, token: number): void {
    this.#drop(offset);
    this.#hold(offset, { ...unheld("lost", attempts), token, wasLost: true });
    this.#lost.add(offset);
  }

  get #freeSlots(): number {
    const busy = this.inFlight - this.#delayed - this.#parked;
    return Math.min(this.#maxInFlight, this.#rules.concurrency) - busy;
  }

  #limitOf(offset: number): number {
    return this.#limits.get(offset) ?? this.#rules.attempts ?? this.#maxAttempts;
  }

  get #takesNew(): boolean {
    return this.#delayed < MAX_DELAYED;
  }

  /** Raises the delivery limit to at least `maxAttempts`. */
  allowAttempts(maxAttempts: number): void {
    this.#maxAttempts = Math.max(this.#maxAttempts, maxAttempts);
  }

  /** Expires lapsed claims and back-offs. */
  expire(nowMs: number): void {
    this.#lost.advance(nowMs);
    if (nowMs < this.#nextLapseMs) return;
    let next = Infinity;
    let nextSpent = Infinity;
    for (const [offset, held] of this.#held) {
      const { attempts, untilMs, state, started, token } = held;
      // Only a claim counts as a last attempt. After a restart, a delayed record may exceed the
      // attempt limit until a poll raises that limit again.
      const isLast = state === "claimed" && attempts >= this.#limitOf(offset);
      if (untilMs > nowMs) {
        next = Math.min(next, untilMs);
        if (isLast) nextSpent = Math.min(nextSpent, untilMs);
        continue;
      }
      if (state === "claimed" && started) this.#observer?.lapsed(offset, held);
      if (isLast && started) {
        this.bury(offset, token > 0);
        this.#spent.push(offset);
        continue;
      }
      const used = state === "claimed" && !started ? attempts - 1 : attempts;
      if (token > 0) this.lose(offset, used, token);
      else this.#owe(offset, used);
      if (state === "claimed") this.#observer?.returned(offset, used, 0);
    }
    // Space out scans when many records are in flight, so that each handles several lapses.
    this.#nextLapseMs = Math.max(next, nowMs + Math.floor(this.#held.size / HELD_PER_MS));
    this.#nextSpentMs = Math.max(nextSpent, this.#nextLapseMs);
  }

  /**
   * The records that ran out of attempts since the last call. Dead-letter them, then finish them.
   */
  takeSpent(): number[] {
    if (this.#spent.length === 0) return [];
    const spent = this.#spent;
    this.#spent = [];
    return spent;
  }

  /**
   * Claims records in this order: those reserved for a reconnected member, one whose worker was
   * lost, redeliveries, new ones.
   */
  claim(request: ClaimRequest): Claimed {
    const { nowMs, tail, max, holder, token = 0, free = Infinity } = request;
    this.expire(nowMs);
    if (request.reclaim && holder.member !== null) this.#reserve(holder.member, holder.connection);
    const claims: Claim[] = [];
    const exhausted = this.takeSpent();
    const give = (offset: number, attempts: number, wasLost = false): void => {
      this.#drop(offset);
      if (attempts >= this.#limitOf(offset)) {
        this.#hold(offset, unheld("buried", attempts));
        exhausted.push(offset);
        return;
      }
      this.#hold(offset, {
        attempts: attempts + 1,
        state: "claimed",
        sinceMs: nowMs,
        untilMs: nowMs + request.visibilityMs,
        holder,
        reservedFor: -1,
        token,
        started: token === 0,
        isPrefetched: claims.length >= free,
        wasLost,
        wakes: 0,
      });
      if (wasLost) this.#lost.delivered(offset, attempts, attempts + 1 >= this.#limitOf(offset));
      claims.push({ offset, attempts: attempts + 1 });
    };
    for (const offset of this.#reservedFor(holder.connection)) {
      if (claims.length >= max) break;
      const { attempts } = this.#held.get(offset)!;
      this.#observer?.returned(offset, attempts, 0);
      give(offset, attempts);
    }
    // Records that are being dead-lettered do not count against the limit.
    const hasCapacity = (): boolean =>
      claims.length < max && this.#freeSlots + exhausted.length > 0;
    while (hasCapacity()) {
      const lost = this.#lost.next;
      const offset = lost ?? this.#next(tail);
      if (offset === undefined) break;
      give(offset, this.attemptsOf(offset), lost !== undefined);
    }
    const left = this.#lanes?.hasReady ?? (!this.#owed.empty || this.#highWater < tail);
    claims.sort((one, other) => one.offset - other.offset);
    return { claims, exhausted, capped: claims.length < max && left };
  }

  /** The next record to hand out. */
  #next(tail: number): number | undefined {
    if (this.#lanes !== null) {
      const offset = this.#takesNew ? this.#lanes.take(this.#isWaiting) : undefined;
      this.#highWater = Math.max(this.#highWater, (offset ?? -1) + 1);
      return offset;
    }
    if (!this.#owed.empty) return this.#owed.first;
    while (this.#highWater < tail && this.#takesNew) {
      const offset = this.#finished.gapFrom(this.#highWater);
      this.#highWater = Math.min(offset + 1, tail);
      if (offset < tail && !this.#held.has(offset)) return offset;
    }
    return undefined;
  }

  readonly #isWaiting = (offset: number): boolean => this.stateOf(offset) === "waiting";

  /** Takes back claims that never reached their holder: no attempt is counted. */
  takeBack(claims: readonly Claim[]): void {
    for (const { offset, attempts } of claims) {
      if (this.#held.get(offset)?.attempts === attempts) this.#undo(offset, attempts);
    }
  }

  /**
   * Undoes a record's latest delivery unless its worker was lost. `false` if it is not the latest.
   */
  refund(offset: number, attempts: number, token = 0): boolean {
    const held = this.#held.get(offset);
    const isLatest = held === undefined
      ? this.attemptsOf(offset) === attempts
      : isClaim(held, attempts, token);
    if (attempts === 0 || !isLatest) return false;
    this.#undo(offset, attempts);
    // The lapse was journaled as a used attempt, so journal the corrected count.
    if (held === undefined) this.#observer?.returned(offset, attempts - 1, 0);
    return true;
  }

  /** Whether the record is claimed by a delivery other than (`attempts`, `token`). */
  isClaimedByOther(offset: number, attempts: number, token: number): boolean {
    const held = this.#held.get(offset);
    return held?.state === "claimed" && !isClaim(held, attempts, token);
  }

  /** The handler of a claim has started, so the claim counts as an attempt. */
  start(offset: number, nowMs: number): void {
    const held = this.#held.get(offset);
    if (held?.state !== "claimed" || held.started) return;
    [held.started, held.isPrefetched] = [true, false];
    this.#lost.started(offset, nowMs);
  }

  /** Whether a worker's claim is current, or has lapsed and the record was not delivered since. */
  isHeldBy(offset: number, attempts: number, token: number): boolean {
    const held = this.#held.get(offset);
    return token !== 0 && (isCurrentClaim(held, attempts, token, 0) || wasLostBy(held, token));
  }

  /** Suspends a job: ends a claim for which `isHeldBy` is true, without using an attempt. */
  park(offset: number, attempts: number, parking: Parking, nowMs: number): void {
    const { state, wakes: received } = this.#held.get(offset)!;
    const { wakes } = parking;
    // Wake-ups were discarded when the job's claim lapsed, so resume such a job at once.
    const isWoken = !!wakes && (state === "lost" || received >= wakes);
    const delayMs = isWoken ? 0 : parking.delayMs;
    this.schedule(offset, attempts - 1, delayMs, nowMs, {
      ...parking,
      wakes: wakes && wakes - received,
    });
    this.#observer?.returned(offset, attempts - 1, delayMs);
  }

  /** Adds wake-ups from a job's finished children; returns whether they end its wait. */
  wake(offset: number, count: number): boolean {
    const held = this.#held.get(offset);
    if (held?.state === "claimed") held.wakes = Math.min(held.wakes + count, ALL_WAKES);
    if (held?.state !== "parked" || held.wakes === 0 || (held.wakes -= count) > 0) return false;
    this.#owe(offset, held.attempts);
    this.#observer?.returned(offset, held.attempts, 0);
    return true;
  }

  /** Ends a back-off now; returns whether there was one. */
  promote(offset: number): boolean {
    const held = this.#held.get(offset);
    if (held?.state !== "delayed") return false;
    this.#owe(offset, held.attempts);
    this.#observer?.returned(offset, held.attempts, 0);
    return true;
  }

  /** Classifies an offset from a client's request; `tail`: the end of the log. */
  whereIs(offset: number, tail: number): "finished" | "open" | "not_handed_out" | "outside" {
    if (offset >= tail) return "outside";
    if (this.#held.has(offset) || this.#owed.has(offset)) return "open";
    if (offset < this.committed || this.#finished.has(offset)) return "finished";
    const known = offset < this.#highWater || offset < this.#inheritedBelow;
    return known ? "open" : "not_handed_out";
  }

  /** How many offsets directly below `offset` were skipped because they hold no event. */
  skippedBefore(offset: number): number {
    return this.#skippedBefore.get(offset) ?? 0;
  }

  /** Whether `trim(base)` would have any record to finish. */
  reachesBelow(base: number): boolean {
    return this.#trimmedTo < base && Math.min(this.committed, this.#owed.first ?? base) < base;
  }

  /** Finishes a record, regardless of its holder. */
  finish(offset: number): void {
    this.#drop(offset);
    this.#lanes?.finished(offset);
    this.#limits.delete(offset);
    this.#skippedBefore.delete(offset);
    if (offset >= this.committed) {
      this.#finished.add(offset);
      this.#advance();
    }
    this.#observer?.finished(offset, offset >= this.committed);
  }

  /** Finishes an offset that holds no event, and counts it in the next one's `skippedBefore`. */
  skip(offset: number): void {
    const before = this.#skippedBefore.get(offset) ?? 0;
    this.finish(offset);
    this.#skippedBefore.set(offset + 1, before + 1);
  }

  /**
   * Finishes everything below `base`, except `spared`, which can still be read. Returns how many of
   * the removed records were unfinished.
   */
  trim(base: number, spared: Iterable<number> = []): number {
    const removed = new OffsetSet();
    if (base > 0) removed.add(0, base);
    for (const offset of spared) {
      const state = offset < base ? this.stateOf(offset) : "finished";
      if (state !== "finished") removed.delete(offset);
      // Log scans start at `base`, so explicitly queue a waiting record that survives below it.
      const isPlaced = this.#owed.has(offset) && offset < this.#placedBelow;
      if (state === "waiting" && !isPlaced) this.#owe(offset, this.attemptsOf(offset));
    }
    this.#placedBelow = this.#trimmedTo = base;
    const { committed } = this;
    let trimmed = 0;
    for (const offset of this.#held.keys()) {
      if (!removed.has(offset)) continue;
      if (offset < committed) trimmed++;
      this.#lanes?.finished(offset);
      this.#drop(offset);
    }
    for (const known of [this.#attempts, this.#limits]) {
      for (const offset of known.keys()) if (removed.has(offset)) known.delete(offset);
    }
    const skippedFrom = Math.max(committed, this.#finished.lastEnd(base));
    if (skippedFrom < base && removed.gapFrom(skippedFrom) === base) {
      this.#skippedBefore.set(base, base - skippedFrom);
    }
    trimmed += this.#owed.sizeBelow(committed) - this.#finished.size;
    for (const [from, to] of removed.runs()) {
      this.#owed.delete(from, to);
      if (to > committed) this.#finished.add(Math.max(from, committed), to);
    }
    trimmed += this.#finished.size - this.#owed.sizeBelow(committed);
    this.#advance();
    this.#observer?.trimmed(base);
    return trimmed;
  }

  /**
   * Releases a record, at once or after `delayMs`. With `attempts`, only if that delivery is
   * current; otherwise `stale`. `spent`: it was the last delivery, and the record needs a dead
   * letter.
   */
  release(
    offset: number,
    attempts: number,
    delayMs: number,
    nowMs: number,
    token = 0,
  ): "owed" | "stale" | "spent" {
    const held = this.#held.get(offset);
    const isCurrent = isCurrentClaim(held, attempts, token, nowMs) || wasLostBy(held, token) ||
      this.#isInherited(offset, attempts);
    if (attempts !== 0 && !isCurrent) return "stale";
    if (held?.state === "buried") return "owed";
    const deliveries = attempts || this.attemptsOf(offset);
    if (deliveries >= this.#limitOf(offset)) {
      this.#drop(offset);
      this.#hold(offset, unheld("buried", deliveries));
      return "spent";
    }
    this.schedule(offset, deliveries, delayMs, nowMs);
    this.#observer?.returned(offset, deliveries, delayMs);
    return "owed";
  }

  /** Makes an open record that has had `attempts` deliveries due after `delayMs`. */
  schedule(
    offset: number,
    attempts: number,
    delayMs: number,
    nowMs: number,
    { wakes, blocksKey }: Omit<Parking, "delayMs"> = {},
  ): void {
    if (delayMs === 0) return this.#owe(offset, attempts);
    this.#drop(offset);
    if (blocksKey) {
      this.#blocking.add(offset);
      this.needsKeys = true;
    }
    const untilMs = nowMs + delayMs;
    if (wakes !== undefined) this.#hold(offset, new Parked(attempts, untilMs, wakes));
    else this.#hold(offset, { ...unheld("delayed", attempts), sinceMs: nowMs, untilMs });
  }

  /** Extends a current claim to `extendMs` from now; `false` if it is not current. */
  extend(offset: number, attempts: number, extendMs: number, nowMs: number, token = 0): boolean {
    const held = this.#held.get(offset);
    if (!isCurrentClaim(held, attempts, token, nowMs)) return false;
    held!.untilMs = nowMs + extendMs;
    this.#lapsesAt(offset, held!);
    return true;
  }

  attemptsOf(offset: number): number {
    return this.#held.get(offset)?.attempts ?? this.#attempts.get(offset) ?? 0;
  }

  /** Withholds an open record while its dead letter is written. */
  bury(offset: number, wasLost = false): void {
    const attempts = this.attemptsOf(offset);
    this.#drop(offset);
    this.#hold(offset, { ...unheld("buried", attempts), wasLost });
  }

  /** Queues records for redelivery after their dead letters could not be written. */
  unbury(offsets: readonly number[]): void {
    for (const offset of offsets) {
      const held = this.#held.get(offset);
      if (held?.state === "buried") this.#owe(offset, held.attempts);
    }
  }

  /** Requeues a finished record with its attempts reset. The cursor does not move back. */
  redrive(offset: number): void {
    this.#finished.delete(offset);
    this.#parkedBelow = Math.min(this.#parkedBelow, offset);
    this.#owe(offset, 0);
    if (offset < this.#trimmedTo) this.#trimmedTo = 0;
  }

  /** Whether a previous leader may have made this delivery, and none has followed it. */
  #isInherited(offset: number, attempts: number): boolean {
    const state = this.#held.get(offset)?.state;
    return offset < this.#inheritedBelow && state !== "claimed" && state !== "parked" &&
      attempts === this.attemptsOf(offset) + 1;
  }

  #owe(offset: number, attempts: number): void {
    this.#drop(offset);
    this.#owed.add(offset);
    this.#lanes?.owed(offset);
    if (attempts > 0) this.#attempts.set(offset, attempts);
  }

  /** Makes a record wait as it did before delivery number `attempts`. */
  #undo(offset: number, attempts: number): void {
    if (this.#held.get(offset)?.wasLost) this.lose(offset, attempts - 1, 0);
    else this.#owe(offset, attempts - 1);
  }

  #hold(offset: number, held: Held): void {
    this.#held.set(offset, held);
    if (held.state === "delayed") this.#delayed++;
    else if (held.state === "parked") this.#parked++;
    this.#lanes?.held(offset);
    this.#lapsesAt(offset, held);
  }

  #lapsesAt(offset: number, { attempts, untilMs }: Pick<Held, "attempts" | "untilMs">): void {
    this.#nextLapseMs = Math.min(this.#nextLapseMs, untilMs);
    if (attempts >= this.#limitOf(offset)) this.#nextSpentMs = Math.min(this.#nextSpentMs, untilMs);
  }

  /** Clears a record's claim and any pending redelivery. */
  #drop(offset: number): void {
    const held = this.#held.get(offset);
    if (held !== undefined) {
      this.#held.delete(offset);
      if (held.reservedFor >= 0) this.#reserved--;
      if (held.state === "delayed") {
        this.#delayed--;
        this.#blocking.delete(offset);
      } else if (held.state === "parked") {
        this.#parked--;
        this.#parkedBelow = Math.min(this.#parkedBelow, offset);
      }
      if (held.wasLost) this.#lost.delete(offset);
      return;
    }
    if (!this.#owed.empty) this.#owed.delete(offset);
    this.#attempts.delete(offset);
  }

  #advance(): void {
    const end = this.#finished.gapFrom(this.committed);
    if (end === this.committed) return;
    this.#finished.delete(this.committed, end);
    this.committed = end;
    this.#highWater = Math.max(this.#highWater, end);
  }

  /** Reserves a named member's claims on older connections for its newest connection, once. */
  #reserve(member: string, connection: number): void {
    const last = this.#reclaims.get(member) ?? -1;
    if (connection <= last) return;
    this.#reclaims.delete(member);
    this.#reclaims.set(member, connection);
    if (this.#reclaims.size > MAX_RECLAIMS) {
      this.#reclaims.delete(this.#reclaims.keys().next().value!);
    }
    for (const held of this.#held.values()) {
      const { state, holder } = held;
      if (state !== "claimed" || holder!.member !== member) continue;
      if (holder!.connection >= connection) continue;
      if (held.reservedFor < 0) this.#reserved++;
      held.reservedFor = connection;
    }
  }

  #reservedFor(connection: number): number[] {
    if (this.#reserved === 0) return [];
    const offsets: number[] = [];
    for (const [offset, { reservedFor }] of this.#held) {
      if (reservedFor === connection) offsets.push(offset);
    }
    return offsets.sort((one, other) => one - other);
  }
}

/**
 * The state of a job that sleeps or awaits children. There may be very many, so constant members
 * are on the prototype.
 */
class Parked {
  constructor(readonly attempts: number, public untilMs: number, public wakes: number) {}
}
interface Parked extends Held {}
Object.setPrototypeOf(Parked.prototype, unheld("parked", 0));

/** Creates the state of a record that no consumer has claimed and that has no deadline. */
function unheld(state: Held["state"], attempts: number): Held {
  return {
    attempts,
    state,
    sinceMs: 0,
    untilMs: Infinity,
    holder: null,
    reservedFor: -1,
    token: 0,
    started: true,
    isPrefetched: false,
    wasLost: false,
    wakes: 0,
  };
}

/** Whether `held` is the claim with these `attempts` and `token`. Token 0 matches any token. */
function isClaim(held: Held, attempts: number, token: number): boolean {
  return held.state === "claimed" && held.attempts === attempts &&
    (token === 0 || held.token === token || held.token === ANY_TOKEN);
}

/**
 * Whether this delivery's claim is still valid. A worker's stays valid until `expire` removes it.
 */
function isCurrentClaim(
  held: Held | undefined,
  attempts: number,
  token: number,
  nowMs: number,
): boolean {
  if (held === undefined || !isClaim(held, attempts, token)) return false;
  return token !== 0 || held.untilMs > nowMs;
}

/** Whether the claim of `token` has lapsed, and the record was not delivered since. */
function wasLostBy(held: Held | undefined, token: number): boolean {
  return held?.state === "lost" && token !== 0 && held.token === token;
}
