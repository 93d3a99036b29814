// The publish pipeline (spec/semantics.md §3): a publish is admitted, waits in its shard's FIFO
// queue (lane), is appended and gets an outcome. `submit` queues, and `pump` synchronously runs
// whatever can run; other publishes wait, within bounds, for capacity or for their shard. Every job
// gets exactly one outcome (B10), and every charged byte is released (B9).

import { Admission } from "./admission.ts";
import type { AdmissionResult } from "./admission.ts";
import { invariant } from "../core_error.ts";
import { Deadlines } from "./deadlines.ts";
import { FairQueue } from "./fair_queue.ts";
import type { Lane } from "./fair_queue.ts";
import { ConnectionBudget } from "./publish_job.ts";
import { type CommitFailure, CommitUnknownError } from "../committer.ts";
import { SubscriberBackpressure } from "./subscriber_backpressure.ts";
import type { SharedAppend } from "./publish_checks.ts";
import { mayCheck, onlyIdsOf, publishUnder } from "./publish_condition.ts";
import type { PipelineSettings, PublishJob, PublishOutcome } from "./publish_job.ts";
import { APPEND_FAILED, MOVING, OVERLOADED, refusalBy } from "./publish_outcomes.ts";
import { refused, SHED, STALLED, UNKNOWN } from "./publish_outcomes.ts";
import { MAX_APPEND_JOBS } from "./publish_counters.ts";
import type { PublishCounters } from "./publish_counters.ts";
import { DONE, QUEUED, QueuedPublish, WAITING } from "./queued_publish.ts";
import { ShardLanes } from "./shard_lanes.ts";
import type { StreamShard } from "../stream/stream_shard.ts";
import { StorageError } from "@felix/storage";

/** When publishes are combined into one append, the maximum bytes added after the first publish. */
const MAX_EXTRA_APPEND_BYTES: number = 1024 * 1024;

/** Result of `submit`. On `waiting`, pause the client's stream until `onAdmitted` or `settle`. */
export type Submitted = "queued" | "waiting" | "settled";

/** The publishes of one broker process, from submission to outcome. */
export class PublishPipeline {
  /** Called, never from within `pump`, when queued work becomes runnable and needs a `pump`. */
  onRunnable: (() => void) | null = null;
  /** Called once per append that a log refused or may have lost. */
  onStorageFailure: ((shard: StreamShard, failure: StorageError) => void) | null = null;
  /** Receives what an append or a callback threw; without it `pump` throws the first such error. */
  onFault: ((error: unknown) => void) | null = null;

  readonly #settings: PipelineSettings;
  readonly #counters: PublishCounters;
  readonly #queue: FairQueue<QueuedPublish>;
  /** The byte budgets, which forwarded publishes are charged to as well. */
  readonly admission: Admission;
  readonly #deadlines = new Deadlines();
  readonly #lanes: ShardLanes<QueuedPublish>;
  readonly #backpressure: SubscriberBackpressure;
  /** Publishes submitted since the last `ownPending`; their bodies may be in a read buffer. */
  #recent: QueuedPublish[] = [];
  /** The publishes of the next append. */
  readonly #taken: QueuedPublish[] = [];
  /** Number of publishes that were passed to a durable log and are waiting for their commit. */
  #staged = 0;
  #pumping = false;
  #fault: { readonly error: unknown } | null = null;

  /** The pipeline increments the given `counters` object in place. */
  constructor(settings: PipelineSettings, counters: PublishCounters) {
    const { inflightBytes, connectionInflightBytes } = settings;
    invariant(
      inflightBytes >= 1 && connectionInflightBytes >= 1,
      "B9: a budget has a byte or more",
    );
    this.#settings = settings;
    this.#counters = counters;
    this.#queue = new FairQueue({ share: settings.queueDepth, executors: settings.executors });
    this.admission = new Admission(this.#queue, inflightBytes);
    this.#backpressure = new SubscriberBackpressure(this.#queue, settings);
    this.#lanes = new ShardLanes(this.#queue, () => this.#askForPump());
  }

  get queuedJobs(): number {
    return this.#queue.queued;
  }

  /** Bytes charged to the budget of the process. */
  get queuedBytes(): number {
    return this.admission.usedBytes;
  }

  createBudget(): ConnectionBudget {
    return new ConnectionBudget(this.#settings.connectionInflightBytes);
  }

  /**
   * Drops and counts a closed connection's publishes that wait for capacity. Those already queued
   * are still appended (spec/semantics.md §3.5).
   */
  closeBudget(budget: ConnectionBudget): void {
    if (budget.closed) return;
    budget.closed = true;
    const waiters = this.admission.waitersOf(budget);
    for (const publish of waiters) {
      this.#counters.backpressureCancelled++;
      this.#giveUp(publish, publish.job.acked ? OVERLOADED : SHED);
    }
    if (waiters.length > 0) this.#askForPump();
    this.#raiseFault();
  }

  /** Queues a publish, which the next `pump` call appends if possible. `nowMs` is monotonic. */
  submit(job: PublishJob, nowMs: number): Submitted {
    const { shard, budget } = job;
    this.#backpressure.nowMs = nowMs;
    const refusal = refusalBy(shard);
    if (refusal !== null || budget.closed) {
      job.settle(job.acked ? refusal ?? OVERLOADED : SHED);
      return "settled";
    }
    const waitMs = shard.log?.moveHoldMs ?? this.#settings.ackWaitMs;
    const deadlineMs = job.acked ? nowMs + waitMs : Infinity;
    const publish = new QueuedPublish(job, this.#lanes.of(shard, job.tenant), deadlineMs);
    let admission = this.admission.enter(publish);
    if (admission !== "room" && !this.#pumping) {
      // Before refusing, run the queued publishes and try again: a burst from one socket read can
      // fill the queue although the shards keep up.
      this.#run();
      admission = this.admission.enter(publish);
    }
    let submitted: Submitted = "queued";
    if (admission === "room") {
      this.#enqueue(publish);
      this.#recent.push(publish);
    } else submitted = this.#waitOrRefuse(publish, admission, nowMs);
    this.#raiseFault();
    return submitted;
  }

  /** Refuses a connection's `chosen` publishes to `shard` that have not reached its log yet. */
  withdraw(
    shard: StreamShard,
    budget: ConnectionBudget,
    isChosen: (job: PublishJob) => boolean,
  ): void {
    const lane = this.#lanes.find(shard);
    if (lane === undefined) return;
    const queued = Array.from({ length: lane.jobs.length }, (_, at) => lane.jobs.at(at)!);
    const outcome = refusalBy(shard) ?? MOVING;
    for (const publish of [...queued, ...this.admission.waitersOf(budget)]) {
      if (publish.settled || publish.lane !== lane || !isChosen(publish.job)) continue;
      if (publish.state === WAITING) this.#giveUp(publish, outcome);
      else {
        publish.withdraw();
        this.#settle(publish, outcome);
      }
      this.#queue.unpark(lane);
      this.#askForPump();
    }
  }

  /** Runs every publish that can run now: round robin by tenant, in order and batched by shard. */
  pump(): void {
    if (this.#pumping) return;
    this.#run();
    this.#raiseFault();
  }

  /**
   * Copies the body of every pending publish out of the socket's read buffer, and starts its
   * timeout. Call it after each socket read, once `pump` has run the queued publishes.
   */
  ownPending(): void {
    const recent = this.#recent;
    if (recent.length === 0) return;
    if (this.#queue.queued + this.admission.waiting + this.#staged > 0) {
      const isFirst = this.#deadlines.nextMs() === null;
      for (const publish of recent) {
        if (publish.state === DONE) continue;
        if (!publish.owned) publish.own();
        // A publish that waited for admission has a deadline already.
        if (publish.job.acked && !publish.waited) this.#deadlines.add(publish);
      }
      // Request a pipeline run so that the caller sets its deadline timer even if no other publish
      // arrives.
      if (isFirst && this.#deadlines.nextMs() !== null) this.#askForPump();
    }
    this.#recent = [];
  }

  /** Earliest time at which `expire` may have work, on the clock of `submit`; `null` if none. */
  nextDeadline(): number | null {
    return this.#deadlines.nextMs();
  }

  /** Times out the publishes that expect an ack and are unfinished at their deadline. */
  expire(nowMs: number): void {
    this.#deadlines.expire(nowMs, this.#expired);
    if (this.#backpressure.release(nowMs) || this.admission.freed) this.pump();
    this.#raiseFault();
  }

  #run(): void {
    this.#pumping = true;
    try {
      do {
        for (let lane = this.#queue.next(); lane !== null; lane = this.#queue.next()) {
          this.#runLane(lane);
        }
      } while (this.admission.admitWaiting(this.#admit) > 0);
    } finally {
      this.#pumping = false;
    }
  }

  #enqueue(publish: QueuedPublish): void {
    publish.state = QUEUED;
    this.#queue.push(publish.lane, publish);
  }

  #waitOrRefuse(publish: QueuedPublish, missing: AdmissionResult, nowMs: number): Submitted {
    const { job } = publish;
    const { queueWaitMs, ingressWait } = this.#settings;
    if (missing === "queue") this.#counters.queueFull++;
    else if (missing === "process_bytes") this.#counters.bytesFull++;
    else this.#counters.connBytesFull++;
    if (job.acked ? queueWaitMs > 0 || job.deadlineMs !== undefined : ingressWait) {
      this.#counters.ingressWaited++;
      publish.waited = true;
      this.admission.wait(publish, missing);
      this.#recent.push(publish);
      if (job.acked) {
        publish.timeOutAt(nowMs + queueWaitMs);
        this.#deadlines.add(publish);
      }
      return "waiting";
    }
    this.#counters.full(job.tenant, job.acked);
    publish.finish();
    publish.settle(job.acked ? OVERLOADED : SHED);
    return "settled";
  }

  readonly #admit = (publish: QueuedPublish): void => {
    this.#enqueue(publish);
    publish.timeOutAt(publish.deadlineMs + this.#settings.ackWaitMs);
    try {
      publish.job.onAdmitted?.();
    } catch (error) {
      this.#failed(error);
    }
  };

  readonly #expired = (publish: QueuedPublish): void => {
    const { deadlineMs, shard } = publish.job;
    if (deadlineMs !== undefined && deadlineMs > publish.deadlineMs) {
      publish.isOverdue = true;
      publish.deadlineMs = deadlineMs;
    } else if (publish.state === WAITING) {
      this.#counters.full(publish.job.tenant, true);
      this.#giveUp(publish, OVERLOADED);
    } else if (publish.isHeldByMove || (deadlineMs !== undefined && !publish.isStaged)) {
      publish.withdraw();
      this.#settle(publish, publish.isHeldByMove ? MOVING : refusalBy(shard) ?? OVERLOADED);
      if (this.#queue.unpark(publish.lane)) this.#askForPump();
    } else if (deadlineMs === undefined && shard.log?.isBusy) {
      // Waiting for earlier appends is no reason to leave its outcome unknown.
      publish.deadlineMs += this.#settings.ackWaitMs;
    } else this.#settle(publish, UNKNOWN);
  };

  #giveUp(publish: QueuedPublish, outcome: PublishOutcome): void {
    this.admission.giveUp(publish);
    publish.finish();
    this.#settle(publish, outcome);
  }

  #runLane(lane: Lane<QueuedPublish>): void {
    const { job: { shard, deadlineMs = Infinity }, isWithdrawn, condition } = lane.jobs.front!;
    const refusal = isWithdrawn ? MOVING : refusalBy(shard);
    // A publish waits for stalled replicas only if its caller's deadline ends the wait.
    const isHeld = refusal === null
      ? !shard.mayAppend() || this.#backpressure.holds(lane) ||
        (condition !== null && !mayCheck(shard, condition))
      : refusal === STALLED && deadlineMs !== Infinity;
    if (isHeld) {
      this.#queue.park(lane);
      return;
    }
    const taken = this.#taken;
    if (refusal === null) this.#gather(lane);
    else taken.push(this.#queue.take(lane));
    if (refusal === null && taken[0]!.condition !== null) {
      const shared = this.#gatherIds(lane);
      if (shared === null) this.#runUnder(lane, shard, taken.pop()!);
      else this.#stage(lane, shard, taken.splice(0), shared);
      return;
    }
    if (refusal === null && shard.log !== null && taken[0]!.count > 0) {
      this.#stage(lane, shard, taken.splice(0));
      return;
    }
    const first = shard.tail;
    const failure = refusal ?? this.#append(shard, first);
    this.#queue.complete(lane);
    let offset = first;
    for (const publish of taken) {
      this.#finish(publish, failure ?? { kind: "written", offset, durable: false });
      offset += publish.count;
    }
    taken.length = 0;
  }

  /**
   * Appends to a durable shard. The shard's next append waits until these records have their
   * offsets, but not for their fsync.
   */
  #stage(
    lane: Lane<QueuedPublish>,
    shard: StreamShard,
    taken: QueuedPublish[],
    shared?: SharedAppend,
  ): void {
    this.#counters.claimJobs[taken.length]!++;
    const first = shard.log!.tail;
    this.#staged += taken.length;
    for (const { job } of taken) job.onAppend?.(first);
    const done = (failure: CommitFailure | null): void => {
      this.#staged -= taken.length;
      this.#report(shard, failure);
      let offset = first;
      for (const publish of taken) {
        this.#finish(publish, { kind: "written", offset, durable: true }, failure);
        offset += publish.count;
      }
      if (this.admission.freed) this.#askForPump();
    };
    const held = shared ? shared.append(done) : shard.stage(taken, done);
    // The log and the subscribers have their own copies, so release the client's buffers.
    for (const publish of taken) publish.releaseBody();
    this.#release(lane, held);
  }

  /** Runs a conditional publish. The shard's next publish waits until it is appended or refused. */
  #runUnder(lane: Lane<QueuedPublish>, shard: StreamShard, publish: QueuedPublish): void {
    const { tail } = shard;
    let held: Promise<void> | null = null;
    this.#counters.claimJobs[1]!++;
    this.#staged++;
    const done = (outcome: PublishOutcome, failure: CommitFailure | null): void => {
      this.#staged--;
      this.#report(shard, failure);
      this.#finish(publish, outcome, failure);
      if (this.admission.freed) this.#askForPump();
    };
    try {
      held = publishUnder(shard, publish, publish.condition!, done);
    } catch (error) {
      done(this.#threw(shard, tail, error), null);
    }
    if (publish.state !== DONE) publish.releaseBody();
    this.#release(lane, held);
  }

  /** Lets the shard's next publish run, immediately or when `held` resolves. */
  #release(lane: Lane<QueuedPublish>, held: Promise<void> | null): void {
    if (held === null) return this.#queue.complete(lane);
    held.then(() => {
      this.#queue.complete(lane);
      this.#askForPump();
    });
  }

  #report(shard: StreamShard, failure: CommitFailure | null): void {
    if (failure instanceof StorageError) this.onStorageFailure?.(shard, failure);
  }

  /** Releases a publish's bytes, and reports `outcome`, or else the `failure` of its commit. */
  #finish(
    publish: QueuedPublish,
    outcome: PublishOutcome,
    failure: CommitFailure | null = null,
  ): void {
    this.admission.leave(publish);
    const verdict = failure instanceof CommitUnknownError ? failure.verdict : null;
    // The quorum timeout does not end the wait of a caller that has its own deadline.
    if (verdict !== null && publish.job.deadlineMs !== undefined && outcome.kind === "written") {
      verdict.then(
        () => this.#end(publish, outcome, null),
        (error) => this.#end(publish, outcome, error),
      );
    } else this.#end(publish, outcome, failure);
  }

  #end(publish: QueuedPublish, outcome: PublishOutcome, failure: CommitFailure | null): void {
    publish.finish();
    if (publish.settled) return;
    this.#settle(publish, failure === null ? outcome : refused(failure), failure);
  }

  /** Takes the first publish of a shard's queue, and the next ones that fit the same append. */
  #gather(lane: Lane<QueuedPublish>): void {
    const taken = this.#taken;
    const queue = this.#queue;
    const first = queue.take(lane);
    taken.push(first);
    if (first.count === 0 || first.condition !== null) return;
    let extraBytes = 0;
    while (taken.length < MAX_APPEND_JOBS) {
      const next = queue.peek(lane);
      if (next === undefined || !next.canJoin(first)) return;
      extraBytes += next.bytes;
      if (extraBytes > MAX_EXTRA_APPEND_BYTES) return;
      taken.push(queue.takeMore(lane));
    }
  }

  /**
   * Continues `#gather` for publishes whose only condition is that their id is new. Returns `null`
   * if the first must run alone.
   */
  #gatherIds(lane: Lane<QueuedPublish>): SharedAppend | null {
    const taken = this.#taken;
    const queue = this.#queue;
    const first = taken[0]!;
    const ids = onlyIdsOf(first.condition);
    if (ids === null || queue.peek(lane) === undefined) return null;
    const shared = ids.taken.beginShared();
    if (!shared.add(ids.records, first)) return null;
    let extraBytes = 0;
    while (taken.length < MAX_APPEND_JOBS) {
      const next = queue.peek(lane);
      if (next === undefined || next.isWithdrawn || next.publisher !== first.publisher) break;
      const own = onlyIdsOf(next.condition);
      extraBytes += next.bytes;
      if (own?.taken !== ids.taken || extraBytes > MAX_EXTRA_APPEND_BYTES) break;
      if (!shared.add(own.records, next)) break;
      taken.push(queue.takeMore(lane));
    }
    return shared;
  }

  /** Appends the gathered publishes (`#taken`); returns `null`, or their outcome if it failed. */
  #append(shard: StreamShard, first: number): PublishOutcome | null {
    const taken = this.#taken;
    if (taken[0]!.count === 0) return null;
    this.#counters.claimJobs[taken.length]!++;
    try {
      shard.append(taken);
      return null;
    } catch (error) {
      return this.#threw(shard, first, error);
    }
  }

  /** The outcome of an append that threw; `tail` is the shard's tail before the append. */
  #threw(shard: StreamShard, tail: number, error: unknown): PublishOutcome {
    this.#failed(error);
    // If the tail advanced, the records exist although the append threw, so the outcome is unknown.
    return shard.tail !== tail ? UNKNOWN : APPEND_FAILED;
  }

  #settle(
    publish: QueuedPublish,
    outcome: PublishOutcome,
    failure: CommitFailure | null = null,
  ): void {
    try {
      publish.settle(outcome, failure);
    } catch (error) {
      this.#failed(error);
    }
  }

  #failed(error: unknown): void {
    this.#counters.workerRestarts++;
    if (this.onFault !== null) this.onFault(error);
    else this.#fault ??= { error };
  }

  #raiseFault(): void {
    if (this.#fault === null || this.#pumping) return;
    const { error } = this.#fault;
    this.#fault = null;
    throw error;
  }

  #askForPump(): void {
    if (!this.#pumping && this.onRunnable !== null) this.onRunnable();
  }
}
