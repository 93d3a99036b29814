// What a worker does next: which shards it polls, for how many records, and when again after a
// failure. Pure: time and chance are arguments. The rule: every shard may always hold one record,
// the rest of the room goes to whoever has a backlog, and no failure silences a shard for more than
// a second.

import { NotFoundError } from "../failure/classes.ts";
import { FelixError } from "../failure/felix_error.ts";
import { backoffDelayMs, NOT_FOUND_RETRY_MS } from "../retry_policy.ts";
import type { ResolvedPolicy } from "../retry_policy.ts";

/** Most records that one poll asks for. */
const MAX_POLL_RECORDS = 256;
/** Two polls' worth: the broker prepares one while the handlers work through the other. */
const MAX_PREFETCH = 2 * MAX_POLL_RECORDS;
/** Records whose settling is under way, from which on no more are claimed. */
const MAX_SETTLING = 1024;
/** A worker holds what it finishes in this time, where it is not told how much. */
const AHEAD_MS = 100;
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
  readonly #shards: ReadonlyMap<number, ShardPlan>;
  /** Handlers that ended in the present and in the last span of `AHEAD_MS`. */
  #ended = 0;
  #endedBefore = 0;
  #spanEndMs = -Infinity;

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

  /** A handler has ended. */
  ended(nowMs: number): void {
    this.running--;
    if (nowMs >= this.#spanEndMs) {
      this.#endedBefore = nowMs < this.#spanEndMs + AHEAD_MS ? this.#ended : 0;
      this.#ended = 0;
      this.#spanEndMs = nowMs + AHEAD_MS;
    }
    this.#ended++;
  }

  /** Polls to send now; each is under way until `answered` or `failed`. */
  polls(nowMs: number): PollOrder[] {
    if (this.settling >= MAX_SETTLING) return [];
    const orders: PollOrder[] = [];
    for (const [shard, plan] of this.#shards) {
      if (plan.asked > 0 || nowMs < plan.dueMs) continue;
      const maxRecords = this.#room(plan);
      if (maxRecords === 0) continue;
      plan.asked = maxRecords;
      orders.push({ shard, maxRecords });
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
    if (this.isLimited) return 0;
    const pace = Math.max(this.#ended, this.#endedBefore);
    return Math.max(this.#concurrency, Math.min(pace, MAX_PREFETCH));
  }

  #room(wanting: ShardPlan): number {
    const prefetch = this.#prefetch;
    let free = Math.max(this.#concurrency + prefetch, this.#shards.size);
    let held = 0;
    for (const { asked, held: own } of this.#shards.values()) {
      free -= Math.max(1, asked + own);
      held += own;
    }
    const reserved = wanting.held === 0 ? 1 : 0;
    const share = wanting.busy ? free : Math.floor(free / this.#shards.size);
    const room = Math.min(MAX_POLL_RECORDS, reserved + Math.max(0, share));
    // A poll for each record that was finished would cost a round trip a record: let some gather,
    // as long as there is something to do meanwhile.
    const idle = held - this.running <= prefetch / 2;
    return idle || wanting.held === 0 ? room : 0;
  }
}

/** Whether a failed poll is worth repeating: anything but a refusal that will come again. */
export function isPassing(error: unknown): boolean {
  if (!(error instanceof FelixError)) return true;
  return error.retryable || error.outcomeUnknown || error.code === "timeout";
}
