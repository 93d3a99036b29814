// What a worker does next: which shards it polls, for how many records, and when again after a
// failure. Pure: time and chance are arguments. Rules: a worker without room polls nothing;
// shards with a backlog take turns at the room, and the others are watched beside them; no failure
// silences a shard for more than a second.

import { NotFoundError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { backoffDelayMs, NOT_FOUND_RETRY_MS } from "../../call/retry_policy.ts";
import type { ResolvedPolicy } from "../../call/retry_policy.ts";

/** Most records that one poll asks for. */
const MAX_POLL_RECORDS = 256;
/** Two polls' worth: the broker prepares one while the handlers work through the other. */
const MAX_PREFETCH = 2 * MAX_POLL_RECORDS;
/** Records whose settling is under way, from which on no more are claimed. */
const MAX_SETTLING = 1024;
/** By default a worker prefetches what its handlers finish in this time. */
const AHEAD_MS = 50;
/** The weight of the latest handler in the mean of their durations. */
const MEAN_WEIGHT = 1 / 16;
const NO_POLLS: readonly PollOrder[] = [];
/** How long a shard is left alone after a failed poll. */
const BACKOFF: ResolvedPolicy = {
  attempts: 1,
  backoffMs: 50,
  maxBackoffMs: 1000,
  deadlineMs: Infinity,
};

/** A poll to send. */
export interface PollOrder {
  readonly shard: number;
  readonly maxRecords: number;
  /** Of those, how many could start at once. */
  readonly free: number;
  /** False if other shards may have use for the room. */
  readonly mayWait: boolean;
}

interface ShardPlan {
  /** Records that a poll under way may bring; 0 = none is. */
  asked: number;
  /** Records received and not handed to settling. */
  held: number;
  /** Whether the last poll brought records. */
  busy: boolean;
  /** Failed polls in a row. */
  failures: number;
  /** When it may be polled again. */
  dueMs: number;
  /** Since when the stream is not found; 0 = it is not missing. */
  missingSinceMs: number;
}

/** Room and turns of one worker. */
export class WorkerPlan {
  /** Handlers that run. */
  running = 0;
  /** Records whose settling is under way. */
  settling = 0;
  /** A prefetched record would occupy a limited slot, or overtake a higher priority. */
  isLimited = false;
  readonly #concurrency: number;
  readonly #fixedPrefetch: number | null;
  /** The one that was polled longest ago comes first. */
  readonly #shards: Map<number, ShardPlan>;
  /** How long handlers have taken lately. */
  #meanMs: number | null = null;
  /** Handlers that have ended since a prefetched record last waited in vain. */
  #streak = 0;

  /** Nothing polled yet. `prefetch`: `null` = as the pace of the handlers suggests. */
  constructor(concurrency: number, prefetch: number | null, shards: readonly number[]) {
    this.#concurrency = concurrency;
    this.#fixedPrefetch = prefetch;
    this.#shards = new Map(shards.map((shard) => [shard, {
      asked: 0,
      held: 0,
      busy: false,
      failures: 0,
      dueMs: -Infinity,
      missingSinceMs: 0,
    }]));
  }

  /** Records held, those being handled included. */
  get held(): number {
    let held = 0;
    for (const shard of this.#shards.values()) held += shard.held;
    return held;
  }

  /** Whether a handler may start. */
  get mayStart(): boolean {
    return this.running < this.#concurrency;
  }

  /** A handler has ended after `tookMs`. */
  ended(tookMs: number): void {
    this.running--;
    this.#streak++;
    this.#meanMs ??= tookMs;
    this.#meanMs += MEAN_WEIGHT * (tookMs - this.#meanMs);
  }

  /** A record is given back because no handler became free for it. */
  overestimated(): void {
    this.#streak = 0;
  }

  /** Polls to send now; each is under way until `answered` or `failed`. */
  polls(nowMs: number): readonly PollOrder[] {
    if (this.settling >= MAX_SETTLING) return NO_POLLS;
    const { size } = this.#shards;
    const prefetch = this.#prefetch;
    let [held, promised, due, busy] = [0, 0, 0, 0];
    for (const plan of this.#shards.values()) {
      held += plan.held;
      if (plan.busy) promised += plan.asked;
      if (plan.asked > 0 || nowMs < plan.dueMs) continue;
      due++;
      if (plan.busy) busy++;
    }
    const room = this.#concurrency + prefetch - held;
    // A poll for each record that was finished would cost a round trip a record: let some gather,
    // as long as there is something to do meanwhile.
    const mayGather = held - Math.max(this.running, this.#concurrency) > prefetch / 2;
    if (due === 0 || room <= 0 || mayGather) return NO_POLLS;
    const orders: PollOrder[] = [];
    for (const [shard, plan] of this.#shards) {
      if (plan.asked > 0 || nowMs < plan.dueMs) continue;
      // An idle shard's poll mostly brings nothing, so it takes no room from the others.
      const share = plan.busy ? (room - promised) / busy-- : room / size;
      if (share <= 0) continue;
      const maxRecords = plan.asked = Math.min(MAX_POLL_RECORDS, Math.ceil(share));
      const free = Math.max(0, this.#concurrency - held - (plan.busy ? promised : 0));
      if (plan.busy) promised += maxRecords;
      orders.push({ shard, maxRecords, free, mayWait: size === 1 || !plan.busy });
    }
    for (const { shard } of size === 1 ? NO_POLLS : orders) {
      const plan = this.#shards.get(shard)!;
      this.#shards.delete(shard);
      this.#shards.set(shard, plan);
    }
    return orders;
  }

  /** A poll was answered; `records` of what it brought are new. True after a failure. */
  answered(shard: number, records: number): boolean {
    const plan = this.#shards.get(shard)!;
    const recovered = plan.failures > 0;
    plan.asked = 0;
    plan.held += records;
    plan.busy = records > 0;
    plan.failures = 0;
    plan.missingSinceMs = 0;
    return recovered;
  }

  /** A poll was not answered in its time: another may take its place at once. */
  overdue(shard: number): void {
    const plan = this.#shards.get(shard)!;
    plan.asked = 0;
    plan.busy = false;
    plan.failures++;
  }

  /** An overdue poll was answered after all; the records are held beyond the room there is. */
  arrivedLate(shard: number, records: number): void {
    this.#shards.get(shard)!.held += records;
  }

  /** A poll failed; false = for good. */
  failed(shard: number, error: unknown, nowMs: number, random: number): boolean {
    const plan = this.#shards.get(shard)!;
    plan.asked = 0;
    plan.busy = false;
    plan.dueMs = nowMs + backoffDelayMs(BACKOFF, plan.failures, random);
    plan.failures++;
    if (!(error instanceof NotFoundError)) {
      plan.missingSinceMs = 0;
      return isPassing(error);
    }
    if (plan.missingSinceMs === 0) plan.missingSinceMs = nowMs;
    return nowMs - plan.missingSinceMs < NOT_FOUND_RETRY_MS;
  }

  /** A record is no longer held. */
  released(shard: number): void {
    this.#shards.get(shard)!.held--;
  }

  /**
   * Records to hold beyond those being handled. Fast handlers would wait for a round trip with few;
   * slow ones would keep many from other workers.
   */
  get #prefetch(): number {
    if (this.#fixedPrefetch !== null) return this.#fixedPrefetch;
    if (this.isLimited || this.#meanMs === null || this.#meanMs >= AHEAD_MS) return 0;
    // A few fast handlers prove little, so it grows with their number.
    const fitting = Math.floor(this.#concurrency * AHEAD_MS / this.#meanMs);
    return Math.min(fitting, this.#streak, MAX_PREFETCH);
  }
}

/** Whether a failed poll is worth repeating: anything but a refusal that will come again. */
export function isPassing(error: unknown): boolean {
  if (!(error instanceof FelixError)) return true;
  // After `revoked` the next stream asks for another token, and is refused if there is none.
  return error.retryable || error.outcomeUnknown || ["timeout", "revoked"].includes(error.code);
}
