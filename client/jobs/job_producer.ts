// Sends the jobs of one client to one shard. Only one request is in flight, and a retry reuses its
// sequence number, so jobs arrive once and in order. Jobs added meanwhile share the next request.

import { JOB_LIMITS, type JobAddedMessage, type JobContent, type JobReceipt } from "@felix/wire";
import { Deque } from "../internal/deque.ts";
import { type Call, unknownOutcome } from "../call/call.ts";
import { isOutage } from "../call/retry_policy.ts";
import { ClosedError, ProtocolError, TimeoutError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { groupFields, groupResource, type GroupScope } from "../groups/group_scope.ts";
import type { StreamRequest } from "../groups/group_stream.ts";
import type { Groups } from "../groups/groups.ts";
import { explainStrict, isStrict } from "./job_content.ts";
import { microtask } from "../internal/microtask.ts";
import { UPLOAD_BYTES } from "../connection/channel.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { StreamRouting } from "../types.ts";

/** Maximum bytes of jobs per request; a single job may be larger. */
const REQUEST_BYTES = 512 * 1024;
/** A broker deduplicates a request for one minute, so retries must stop before that. */
const MAX_RETRY_MS = 45_000;
/** How often the deadlines of calls are checked while a request takes long. */
const SWEEP_MS = 1000;

/** Receives the outcome of the jobs of one add call. */
export interface AddCall {
  readonly operation: string;
  /** When the call times out, on the monotonic clock. */
  readonly deadlineMs: number;
  /** Whether the call has failed or was cancelled; its remaining jobs are then not sent. */
  readonly isOver: boolean;
  /** Called when a producer drops one of the call's jobs unsent. */
  dropped(): void;
  added(index: number, receipt: JobReceipt, logId: string | undefined): void;
  fail(error: unknown): void;
  /** Fails the call because its deadline has passed. */
  expire(): void;
}

/** The jobs of one request. */
interface Batch {
  items: readonly Queued[];
  /** The request's call. While no attempt of it is in doubt, `items` may still change. */
  request: Call | null;
}

interface Queued {
  readonly job: JobContent;
  readonly call: AddCall;
  readonly index: number;
}

/** The job's size for the request and pending-bytes limits, including a fixed overhead. */
export function sizeOf({ payload, block }: JobContent): number {
  return 128 + payload.length + (block?.length ?? 0);
}

/** 96 random bits as 16 characters that are safe in a URL and on a command line. */
export function randomName(): string {
  const text = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(12))));
  return text.replaceAll("+", ".").replaceAll("/", "_");
}

export class JobProducer {
  readonly #groups: Groups;
  readonly #scope: GroupScope;
  readonly #shard: number;
  readonly #routing: StreamRouting;
  readonly #queue = new Deque<Queued>();
  readonly #running: Set<JobProducer>;
  /** The batch in flight, and when `sweep` next checks deadlines. */
  #batch: Batch | null = null;
  #sweepMs = 0;
  #name = "";
  #sequence = 0;

  /**
   * Creates a producer for one shard. With an empty `scope.group`, retention does not wait for any
   * group to consume the jobs. The producer is in `running` while it has jobs.
   */
  constructor(
    groups: Groups,
    scope: GroupScope,
    shard: number,
    routing: StreamRouting,
    running: Set<JobProducer>,
  ) {
    this.#running = running;
    this.#routing = routing;
    this.#groups = groups;
    this.#scope = scope;
    this.#shard = shard;
  }

  /** Queues job number `index` of a call. */
  push(job: JobContent, call: AddCall, index: number): void {
    this.#queue.push({ job, call, index });
    if (this.#running.has(this)) return;
    this.#running.add(this);
    microtask(() => void this.#run());
  }

  /** Fails the calls whose deadline has passed, if a request is taking long. */
  sweep(nowMs: number): void {
    if (this.#batch === null || nowMs < this.#sweepMs) return;
    this.#sweepMs += SWEEP_MS;
    for (const { call } of [...this.#batch.items, ...this.#queue]) {
      if (!call.isOver && nowMs >= call.deadlineMs) call.expire();
    }
  }

  /** Whether the request in flight has jobs of `add`, and a broker may have applied it. */
  isInDoubt(add: AddCall): boolean {
    const { request, items } = this.#batch ?? {};
    return Boolean(request?.inDoubt) && items!.some(({ call }) => call === add);
  }

  async #run(): Promise<void> {
    for (let batch = this.#take(); batch.length > 0; batch = this.#take()) await this.#add(batch);
    this.#batch = null;
    this.#running.delete(this);
  }

  /**
   * Sends a batch. A rejected batch is bisected until only the calls that caused the rejection
   * fail.
   */
  async #add(items: readonly Queued[]): Promise<void> {
    const batch: Batch = { items: items.filter(isWanted), request: null };
    if (batch.items.length === 0) return;
    this.#batch = batch;
    this.#sweepMs = this.#groups.context.core.clock.now() + SWEEP_MS;
    try {
      const { jobs: receipts, log_id } = await this.#send(batch);
      batch.items.forEach(({ call, index }, at) => call.added(index, receipts[at]!, log_id));
    } catch (error) {
      const calls = [...new Set(batch.items.map(({ call }) => call))];
      // Do not send jobs that may have been added: a new sequence number would add them again.
      const isRefused = !batch.request?.inDoubt;
      if (isRefused && this.#hasRunOutOfTime(error)) {
        // A request has the client's default timeout, but some calls may have longer.
        const soonMs = monotonicMs() + SWEEP_MS;
        for (const call of calls) if (call.deadlineMs < soonMs) call.fail(error);
        return await this.#add(batch.items);
      }
      if (calls.length === 1 || !isRefused || !mayConcernOneCall(error)) {
        return calls.forEach((call) => call.fail(error));
      }
      const middle = batch.items.findIndex(({ call }) => call === calls[calls.length >> 1]);
      await this.#add(batch.items.slice(0, middle));
      await this.#add(batch.items.slice(middle));
    }
  }

  /** Whether a request has failed only because an outage lasted longer than its timeout. */
  #hasRunOutOfTime(error: unknown): boolean {
    const { closed, settings: { policy } } = this.#groups.context.core;
    if (closed || !policy.awaitsFailover || policy.deadlineMs !== Infinity) return false;
    return error instanceof TimeoutError || error instanceof FelixError && isOutage(error);
  }

  #take(): Queued[] {
    const batch: Queued[] = [];
    for (let bytes = 0; this.#queue.size > 0 && batch.length < JOB_LIMITS.batch;) {
      const next = this.#queue.peek()!;
      bytes += sizeOf(next.job);
      if (bytes > REQUEST_BYTES && batch.length > 0) break;
      this.#queue.shift();
      if (isWanted(next)) batch.push(next);
    }
    return batch;
  }

  /** Sends one request. */
  async #send(batch: Batch): Promise<JobAddedMessage> {
    const { operation } = batch.items[0]!.call;
    const [scope, shard, sequence] = [this.#scope, this.#shard, this.#sequence++ % 2 ** 32];
    const producer = this.#name = sequence === 0 ? randomName() : this.#name;
    const { group, ...fields } = groupFields(scope, shard);
    const { settles } = this.#groups;
    const { shards, mapping } = this.#routing;
    const routing = mapping === "jumpHash" && { routing: "jump_hash" as const };
    const about = { operation, resource: groupResource(scope, shard) };
    const request: StreamRequest = {
      operation,
      scope,
      shard,
      feature: "consumerGroup",
      answer: "deno.job_added",
      wrapsCause: true,
      // The broker writes delayed jobs separately.
      isOneWrite: () =>
        batch.items.length === 1 ||
        batch.items.every(({ job }) => job.delay_ms === undefined && job.at_ms === undefined),
      message: (request_id, _named, brokerMs) => {
        // A call that has ended with a refusal must not have its jobs added by a retry.
        if (call.inDoubt === 0) batch.items = batch.items.filter(isWanted);
        if (batch.items.length === 0) throw new ClosedError({ message: "cancelled", ...about });
        const jobs = batch.items.map(({ job }) => job);
        const isTimed = brokerMs < Infinity && jobs.some((job) => job.expires_in_ms !== undefined);
        const sent = isTimed && { sent_ms: BigInt(Math.ceil(brokerMs)) };
        const body = { request_id, producer, sequence, jobs, shards, ...routing, ...sent };
        const type = jobs.some(isStrict) ? "deno.job_add_strict" : "deno.job_add";
        return { type, ...fields, ...group !== "" && { group }, ...body };
      },
    };
    if (!scope.route.ownersLoaded && batch.items.some(({ job }) => sizeOf(job) >= UPLOAD_BYTES)) {
      // Find the leader first, because a redirect would repeat the upload.
      await this.#groups.context.routes.prepare(scope.route, false);
    }
    const call = batch.request = settles.begin(request, {}, MAX_RETRY_MS);
    settles.send(call);
    try {
      const added = await call.promise as JobAddedMessage;
      if (added.jobs.length === batch.items.length) return added;
      const message = "the response does not match the jobs sent";
      throw unknownOutcome(new ProtocolError({ message, ...about }), about, false);
    } catch (cause) {
      if (cause instanceof FelixError && cause.code === "stale_width") scope.route.reset();
      explainStrict(cause);
    }
  }
}

function isWanted({ call }: Queued): boolean {
  if (call.isOver) call.dropped();
  return !call.isOver;
}

/**
 * Whether the broker rejected the request, writing nothing, for a reason that may apply to only
 * some of its jobs.
 */
function mayConcernOneCall(error: unknown): boolean {
  if (!(error instanceof FelixError) || error.detail?.reason === "queue_full") return false;
  if (error.code === "unsupported" || error.detail?.reason === "deno_job_terms") return true;
  return ["limit_exceeded", "invalid_request", "invalid_argument"].includes(error.code);
}
