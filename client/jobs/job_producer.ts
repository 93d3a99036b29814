// Sends the jobs of one client to one shard. Only one request is in flight, and a retry reuses its
// sequence number, so jobs arrive once and in order. Jobs added meanwhile share the next request.

import { JOB_LIMITS, type JobAddedMessage, type JobContent, type JobReceipt } from "@felix/wire";
import { Deque } from "../internal/deque.ts";
import { NotFoundError, OutcomeUnknownError, ProtocolError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { groupFields, groupResource, type GroupScope } from "../groups/group_scope.ts";
import type { Groups } from "../groups/groups.ts";
import { microtask } from "../internal/microtask.ts";
import type { StreamRouting } from "../types.ts";

/** Maximum bytes of jobs per request; a single job may be larger. */
const REQUEST_BYTES = 512 * 1024;
/** A broker deduplicates a request for one minute, so retries must stop before that. */
const MAX_RETRY_MS = 45_000;

/** Receives the outcome of the jobs of one add call. */
export interface AddCall {
  readonly operation: string;
  /** Whether the call has failed or was cancelled; its remaining jobs are then not sent. */
  readonly isOver: boolean;
  /** Whether any of the call's jobs was included in a request. */
  isSent: boolean;
  added(index: number, receipt: JobReceipt, logId: string | undefined): void;
  fail(error: unknown): void;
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
  #name = "";
  #sequence = 0;
  #isRunning = false;

  /**
   * Creates a producer for one shard. With an empty `scope.group`, retention does not wait for any
   * group to consume the jobs.
   */
  constructor(groups: Groups, scope: GroupScope, shard: number, routing: StreamRouting) {
    this.#routing = routing;
    this.#groups = groups;
    this.#scope = scope;
    this.#shard = shard;
  }

  /** Queues job number `index` of a call. */
  push(job: JobContent, call: AddCall, index: number): void {
    this.#queue.push({ job, call, index });
    if (this.#isRunning) return;
    this.#isRunning = true;
    microtask(() => void this.#run());
  }

  async #run(): Promise<void> {
    for (let batch = this.#take(); batch.length > 0; batch = this.#take()) await this.#add(batch);
    this.#isRunning = false;
  }

  /**
   * Sends a batch. A rejected batch is bisected until only the calls that caused the rejection
   * fail.
   */
  async #add(batch: readonly Queued[]): Promise<void> {
    const sent = { count: 0 };
    try {
      const jobs = batch.map(({ job }) => job);
      const { jobs: receipts, log_id } = await this.#send(jobs, batch[0]!.call.operation, sent);
      batch.forEach(({ call, index }, at) => call.added(index, receipts[at]!, log_id));
    } catch (error) {
      const calls = [...new Set(batch.map(({ call }) => call))];
      // Do not split a request that was sent more than once: an earlier attempt may have added its
      // jobs, and a new sequence number would add them again.
      if (calls.length === 1 || sent.count !== 1 || !mayConcernOneCall(error)) {
        return calls.forEach((call) => call.fail(error));
      }
      const middle = batch.findIndex(({ call }) => call === calls[calls.length >> 1]);
      for (const half of [batch.slice(0, middle), batch.slice(middle)]) {
        const left = half.filter(({ call }) => !call.isOver);
        if (left.length > 0) await this.#add(left);
      }
    }
  }

  #take(): Queued[] {
    const batch: Queued[] = [];
    for (let bytes = 0; this.#queue.size > 0 && batch.length < JOB_LIMITS.batch;) {
      const next = this.#queue.peek()!;
      bytes += sizeOf(next.job);
      if (bytes > REQUEST_BYTES && batch.length > 0) break;
      this.#queue.shift();
      if (next.call.isOver) continue;
      next.call.isSent = true;
      batch.push(next);
    }
    return batch;
  }

  /** Sends one request. `sent.count` counts the attempts that a broker may have applied. */
  async #send(
    jobs: readonly JobContent[],
    operation: string,
    sent: { count: number },
  ): Promise<JobAddedMessage> {
    const [scope, shard, sequence] = [this.#scope, this.#shard, this.#sequence++ % 2 ** 32];
    const producer = this.#name = sequence === 0 ? randomName() : this.#name;
    const { group, ...fields } = groupFields(scope, shard);
    const { settles, context: { core: { settings } } } = this.#groups;
    const { shards, mapping } = this.#routing;
    const routing = mapping === "jumpHash" && { routing: "jump_hash" as const };
    const about = { operation, resource: groupResource(scope, shard) };
    try {
      const answer = await settles.settle({
        operation,
        scope,
        shard,
        feature: "consumerGroup",
        answer: "deno.job_added",
        notApplied: () => sent.count--,
        refusedAsFull: () => {
          // Count the attempt as not applied only for a single job or a batch without delayed jobs:
          // the broker writes delayed jobs separately, so on a full disk it may have added part of
          // the batch.
          const isPlain = jobs.every((job) =>
            job.delay_ms === undefined && job.at_ms === undefined
          );
          if (isPlain || jobs.length === 1) sent.count--;
        },
        message: (request_id) => {
          sent.count++;
          const body = { request_id, producer, sequence, jobs, shards, ...routing };
          return { type: "deno.job_add", ...fields, ...group !== "" && { group }, ...body };
        },
      }, settings.requestTimeoutMs > MAX_RETRY_MS ? { timeoutMs: MAX_RETRY_MS } : {});
      const added = answer as JobAddedMessage;
      if (added.jobs.length === jobs.length) return added;
      throw new ProtocolError({ message: "the response does not match the jobs sent", ...about });
    } catch (cause) {
      if (cause instanceof FelixError && cause.code === "stale_width") scope.route.reset();
      const isRefusal = !(cause instanceof FelixError) || cause instanceof NotFoundError ||
        !cause.retryable;
      if (sent.count === 0 || isRefusal) throw cause;
      const message = `the jobs may have been added: ${cause.message}`;
      throw new OutcomeUnknownError({ message, ...about, cause });
    }
  }
}

/**
 * Whether the broker rejected the request, writing nothing, for a reason that may apply to only
 * some of its jobs.
 */
function mayConcernOneCall(error: unknown): boolean {
  if (!(error instanceof FelixError) || error.detail?.reason === "queue_full") return false;
  return error.code === "limit_exceeded" || error.code === "invalid_request";
}
