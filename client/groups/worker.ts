// A worker on a consumer group: carries out what `worker_plan.ts` decides. The rule: everything
// that happens ends in `#pump`, and a slow tick calls it too, so that no lost wake-up can leave the
// worker idle; it ends only when it is stopped or cannot go on, and says so by `done`.

import { Deque } from "../deque.ts";
import { ClosedError, StaleClaimError } from "../failure/classes.ts";
import { afterWrites, monotonicMs } from "../runtime/runtime.ts";
import { startTimeout } from "../timeout.ts";
import type { Claim, HeldClaim } from "./claim_types.ts";
import { WorkerJob } from "./worker_job.ts";
import type { WorkerSettings } from "./worker_options.ts";
import { WorkerPlan } from "./worker_plan.ts";
import type { PollOrder } from "./worker_plan.ts";
import type {
  GroupWorker,
  GroupWorkerOptions,
  HandlerContext,
  Verdict,
  WorkerStats,
} from "./worker_types.ts";
import { AckWith, isVerdict, settlementOf, verdictOfFailure } from "./worker_verdict.ts";
import type { Settlement } from "./worker_verdict.ts";

/** Milliseconds between two looks at what is due. */
const TICK_MS = 100;
/** Milliseconds that a stopping worker waits until what it gave back is settled. */
const SETTLE_MS = 2000;
/** From this many records on, handling them takes long enough to send the next poll first. */
const MANY_RECORDS = 128;

/** A `ClaimHandler` that may also return an `AckWith`. */
export type WorkerHandler = (claim: Claim, context: HandlerContext) => unknown;

/** Where a worker's records come from. */
export interface WorkerSource {
  readonly random: () => number;
  /** The group counts as limited until a poll says otherwise. */
  readonly startsLimited?: boolean;
  /** Shards of the group; one attempt. */
  shards(signal: AbortSignal): Promise<readonly number[]>;
  /**
   * Claims records of one shard; one attempt. `overdue` is called when the answer does not come in
   * its time: it may still come, and another poll would go over another connection.
   */
  poll(
    order: PollOrder,
    settings: WorkerSettings,
    signal: AbortSignal,
    overdue: () => void,
  ): Promise<readonly HeldClaim[]>;
  /** The worker has ended. */
  ended(worker: GroupWorker): void;
}

/** The worker behind the interface. */
export class ClaimWorker implements GroupWorker {
  readonly done: Promise<void>;
  readonly #source: WorkerSource;
  readonly #handler: WorkerHandler;
  readonly #settings: WorkerSettings;
  readonly #onError: GroupWorkerOptions["onError"];
  readonly #polling = new AbortController();
  readonly #waiting = new Deque<WorkerJob>();
  /** Records in hand by shard and offset, until they are settled. */
  readonly #jobs = new Map<string | number, WorkerJob>();
  readonly #counts = { handled: 0n, failed: 0n, nacked: 0n, deadLettered: 0n, staleClaims: 0n };
  /** Decides when to ask for the shards, as if that were a poll. */
  readonly #search = new WorkerPlan(1, 0, [0]);
  readonly #tick: ReturnType<typeof setInterval>;
  readonly #stopSignal: AbortSignal | undefined;
  readonly #onAbort = (): void => void this.stop();
  #reconnects = 0n;
  #plan: WorkerPlan | null = null;
  /** Records that are not settled. */
  #open = 0;
  #hurried = false;
  /** No handler starts until the polls that were made have been sent. */
  #isSendingPolls = false;
  #quiet: (() => void) | null = null;
  #stopping: Promise<void> | null = null;
  #resolve!: () => void;
  #reject!: (error: unknown) => void;

  /** Starts at once. */
  constructor(
    source: WorkerSource,
    handler: WorkerHandler,
    settings: WorkerSettings,
    options: GroupWorkerOptions,
  ) {
    this.#source = source;
    this.#handler = handler;
    this.#settings = settings;
    this.#onError = options.onError;
    this.done = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#tick = setInterval(() => this.#onTick(), TICK_MS);
    this.#stopSignal = options.signal;
    this.#stopSignal?.addEventListener("abort", this.#onAbort, { once: true });
    if (this.#stopSignal?.aborted) void this.stop();
    else this.#pump();
  }

  stats(): WorkerStats {
    return {
      ...this.#counts,
      running: this.#plan?.running ?? 0,
      held: this.#plan?.held ?? 0,
      reconnects: this.#reconnects,
    };
  }

  stop(): Promise<void> {
    return this.#stopping ??= this.#drain().then(this.#resolve);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Does not wait for handlers any longer. */
  hurry(): void {
    this.#hurried = true;
    this.#quiet?.();
  }

  #giveUp(error: unknown): void {
    this.#stopping ??= this.#drain().then(() => this.#reject(error));
  }

  #onTick(): void {
    const nowMs = monotonicMs();
    const plan = this.#plan;
    for (const job of [...this.#waiting]) {
      // A claim that lapses would count as an attempt.
      if (job.isStale(nowMs + TICK_MS) && this.#waiting.remove(job)) this.#release(plan!, job);
    }
    if (plan !== null && this.#settings.heartbeat) {
      for (const job of this.#jobs.values()) {
        if (job.state !== "waiting" && job.state !== "running") continue;
        void job.keepAlive(nowMs).then((kept) => kept || this.#lose(plan, job));
      }
    }
    this.#pump();
  }

  /** Starts whatever may start. */
  #pump(nowMs = monotonicMs()): void {
    if (this.#open === 0) this.#quiet?.();
    if (this.#stopping !== null) return;
    const plan = this.#plan;
    if (plan === null) {
      if (this.#search.polls(nowMs).length > 0) void this.#findShards();
      return;
    }
    while (plan.mayStart && this.#waiting.size > 0 && !this.#isSendingPolls) {
      void this.#run(plan, this.#waiting.shift()!);
    }
    for (const order of plan.polls(nowMs)) void this.#poll(plan, order);
  }

  async #findShards(): Promise<void> {
    const { concurrency, prefetch } = this.#settings;
    try {
      const shards = await this.#source.shards(this.#polling.signal);
      this.#plan = new WorkerPlan(concurrency, prefetch, shards);
      this.#plan.isLimited = this.#source.startsLimited ?? false;
      this.#pump();
    } catch (error) {
      this.#failed(this.#search, 0, error);
    }
  }

  #failed(plan: WorkerPlan, shard: number, error: unknown): void {
    const goesOn = plan.failed(shard, error, monotonicMs(), this.#source.random());
    if (!goesOn && this.#stopping === null) this.#giveUp(error);
  }

  async #poll(plan: WorkerPlan, order: PollOrder): Promise<void> {
    const { shard } = order;
    const { signal } = this.#polling;
    let late = false;
    const overdue = (): void => {
      late = true;
      plan.overdue(shard);
      this.#pump();
    };
    try {
      const claims = await this.#source.poll(order, this.#settings, signal, overdue);
      plan.isLimited = claims[0]?.isLimited ?? plan.isLimited;
      const nowMs = monotonicMs();
      const fresh = claims.filter((claim) => this.#receive(claim, nowMs)).length;
      if (late) plan.arrivedLate(shard, fresh);
      else if (plan.answered(shard, fresh)) this.#reconnects++;
      if (this.#stopping !== null) this.#returnWaiting(plan);
      else if (fresh >= MANY_RECORDS) this.#sendPollsFirst();
    } catch (error) {
      // Another poll took the place of a late one: what that one meets counts.
      if (!late) this.#failed(plan, shard, error);
    }
    this.#pump();
  }

  /** Handlers that never wait would hold back the next poll, and leave the broker idle. */
  #sendPollsFirst(): void {
    if (this.#isSendingPolls) return;
    this.#isSendingPolls = true;
    afterWrites(() => {
      this.#isSendingPolls = false;
      this.#pump();
    });
  }

  /** Takes a record in; false when it is in hand already and goes on under the new claim. */
  #receive(claim: HeldClaim, nowMs: number): boolean {
    const key = keyOf(claim);
    const known = this.#jobs.get(key);
    // After a lossy failover or in a recreated stream, the offset may hold another record.
    if (known !== undefined && !hasSamePayload(known.claim, claim)) this.#lose(this.#plan!, known);
    if (known !== undefined && known.state !== "returning" && !known.isAborted) {
      known.adopt(claim, nowMs);
      return false;
    }
    const job = new WorkerJob(claim, nowMs);
    this.#jobs.set(key, job);
    this.#open++;
    this.#waiting.push(job);
    return true;
  }

  async #run(plan: WorkerPlan, job: WorkerJob): Promise<void> {
    const { shard } = job.claim;
    if (job.isStale(monotonicMs())) return this.#release(plan, job);
    job.state = "running";
    plan.running++;
    const settlement = await this.#handle(job);
    const nowMs = monotonicMs();
    plan.ended(nowMs);
    plan.released(shard);
    if (settlement === null) return this.#over(job);
    void this.#settle(plan, job, settlement);
    // The next handler does not wait for the answer.
    this.#pump(nowMs);
  }

  /** Runs the handler; `null` = there is nothing left to settle. */
  async #handle(job: WorkerJob): Promise<Settlement | null> {
    const { claim } = job;
    const { retry } = this.#settings;
    let verdict: Verdict;
    try {
      const result = await this.#handler(claim, job);
      if (result instanceof AckWith) job.result = result.result;
      verdict = isVerdict(result) ? result : "ack";
      this.#counts.handled++;
    } catch (error) {
      this.#counts.failed++;
      if (error instanceof Error || typeof error === "string") job.failure = String(error);
      verdict = await this.#judge(error, claim);
    }
    if (job.isAborted || claim.settled) return null;
    return settlementOf(verdict, retry, claim.attempts, this.#source.random());
  }

  async #judge(error: unknown, claim: Claim): Promise<Verdict> {
    const otherwise = verdictOfFailure(this.#settings.retry, claim.attempts);
    try {
      const result = await this.#onError?.(error, claim);
      return isVerdict(result) ? result : otherwise;
    } catch {
      return otherwise;
    }
  }

  async #settle(plan: WorkerPlan, job: WorkerJob, settlement: Settlement): Promise<void> {
    job.state = settlement.kind === "ack" ? "acking" : "returning";
    plan.settling++;
    const isAcked = settlement.kind === "ack" && await job.claim.ackInBatch?.(job.result);
    const done = isAcked ? "ack" : await job.settle(settlement);
    plan.settling--;
    if (done === "nack" || done === "release") this.#counts.nacked++;
    else if (done === "deadLetter") this.#counts.deadLettered++;
    else if (done === "stale") this.#counts.staleClaims++;
    this.#over(job);
  }

  /** A claim has a new holder. */
  #lose(plan: WorkerPlan, job: WorkerJob): void {
    if (job.isAborted) return;
    this.#counts.staleClaims++;
    job.abort(
      new StaleClaimError({ message: "the claim was lost", operation: "group.consume" }),
    );
    if (job.state !== "waiting" || !this.#waiting.remove(job)) return;
    plan.released(job.claim.shard);
    this.#over(job);
  }

  #over(job: WorkerJob): void {
    if (job.state === "over") return;
    job.state = "over";
    this.#open--;
    const key = keyOf(job.claim);
    if (this.#jobs.get(key) === job) this.#jobs.delete(key);
    this.#pump();
  }

  #returnWaiting(plan: WorkerPlan): void {
    for (const job of this.#waiting.takeAll()) this.#release(plan, job);
  }

  /** Returns a job whose handler never started. */
  #release(plan: WorkerPlan, job: WorkerJob): void {
    plan.released(job.claim.shard);
    void this.#settle(plan, job, { kind: "release" });
  }

  async #drain(): Promise<void> {
    // What is told of the end may look at the worker, which has to know by then that it stops.
    await Promise.resolve();
    const reason = new ClosedError({
      message: "the worker is stopping",
      operation: "group.consume",
    });
    this.#polling.abort(reason);
    const plan = this.#plan;
    if (plan !== null) {
      this.#returnWaiting(plan);
      await this.#settledWithin(this.#settings.drainMs);
      for (const job of this.#jobs.values()) {
        if (job.state !== "running") continue;
        job.abort(reason);
        void this.#settle(plan, job, { kind: "nack", delayMs: 0 });
      }
      await this.#settledWithin(SETTLE_MS);
    }
    clearInterval(this.#tick);
    this.#stopSignal?.removeEventListener("abort", this.#onAbort);
    this.#source.ended(this);
  }

  async #settledWithin(limitMs: number): Promise<void> {
    if (this.#open === 0 || this.#hurried) return;
    let stopTimer: (() => void) | undefined;
    await new Promise<void>((resolve) => {
      this.#quiet = resolve;
      stopTimer = startTimeout(resolve, limitMs);
    });
    stopTimer?.();
    this.#quiet = null;
  }
}

/** A number where that is unambiguous: it is much cheaper as a key. */
function keyOf({ shard, offset }: Claim): string | number {
  return shard === 0 ? Number(offset) : `${shard}/${offset}`;
}

function hasSamePayload({ payload: one }: Claim, { payload: other }: Claim): boolean {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}
