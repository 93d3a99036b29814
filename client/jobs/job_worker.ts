// Runs a job handler on a group's worker. Rules: a job whose data is unusable becomes a dead letter
// at once, because another attempt would end the same way; work that succeeded is never failed.

import { JOB_LIMITS } from "@felix/wire";
import { fromUtf8 } from "../internal/bytes.ts";
import type { FelixClaim } from "../groups/claim.ts";
import type { Claim } from "../groups/claim_types.ts";
import { describeError } from "../groups/worker/describe_error.ts";
import type { GroupWorker, HandlerContext, Verdict } from "../groups/worker/worker_types.ts";
import { AckWith, isVerdict } from "../groups/worker/worker_verdict.ts";
import { encode, outputOf, refuse } from "./job_content.ts";
import { positionId } from "./job_handle.ts";
import type { QueueLink } from "./queue_link.ts";
import type { Job, JobSchema, WorkOptions } from "./queue_types.ts";

const OPERATION = "queue.work";

class RunningJob<Data> implements Job<Data> {
  readonly id: string;
  data!: Data;
  readonly key: string | undefined;
  readonly attempts: number;
  readonly schedule: Job["schedule"];
  readonly #claim: FelixClaim;
  readonly #context: HandlerContext;

  constructor(claim: FelixClaim, context: HandlerContext) {
    const { recordKey, record: { job_id, schedule: name, tick_ms } } = claim;
    this.id = job_id ?? positionId(claim.shard, claim.offset);
    this.key = recordKey && fromUtf8(recordKey);
    this.attempts = claim.attempts;
    this.schedule = name === undefined ? undefined : { name, at: new Date(Number(tick_ms)) };
    this.#claim = claim;
    this.#context = context;
  }

  get signal(): AbortSignal {
    return this.#context.signal;
  }

  header(name: string): string | undefined {
    return this.#claim.header(name);
  }
}

/** Starts a worker. */
export function work<Data>(
  { group, codec, jobs }: QueueLink,
  schema: JobSchema<Data> | undefined,
  handler: (job: Job<Data>) => unknown,
  options: WorkOptions<Data>,
): GroupWorker {
  if (typeof handler !== "function") refuse("the handler must be a function", OPERATION);
  const { settings: { tracing }, hooks } = jobs.groups.context.core;
  const failures = new WeakMap<Claim, { job: Job<Data>; isPermanent: boolean }>();

  const ackWith = ({ id }: Job<Data>, value: unknown): AckWith => {
    let reason = "it is larger than 64 KiB";
    try {
      const result = encode(codec, value, OPERATION);
      if (result.length <= JOB_LIMITS.resultBytes) return new AckWith(result);
    } catch (error) {
      reason = describeError((error as Error).cause).reason.slice(0, 256).toWellFormed();
    }
    hooks.log("warn", "job completed without its result", { queue: group.stream, id, reason });
    return new AckWith(undefined, reason);
  };

  const run = async (claim: Claim, context: HandlerContext): Promise<AckWith | undefined> => {
    const job = new RunningJob<Data>(claim as FelixClaim, context);
    let isPermanent = true;
    try {
      const data = codec.decode(claim.payload) as Data;
      // A validator that throws has not judged the data, so the job is retried.
      isPermanent = false;
      const checked = schema && await schema["~standard"].validate(data);
      isPermanent = true;
      job.data = schema === undefined ? data : outputOf(checked!, OPERATION);
      isPermanent = false;
      const value = await (tracing ? claim.traced(() => handler(job)) : handler(job));
      return value === undefined ? undefined : ackWith(job, value);
    } catch (error) {
      failures.set(claim, { job, isPermanent });
      throw error;
    }
  };

  const onError = (error: unknown, claim: Claim): Verdict | undefined => {
    const { job, job: { id, attempts }, isPermanent } = failures.get(claim)!;
    const { reason } = describeError(error);
    hooks.log("warn", "job failed", { queue: group.stream, id, attempts, reason });
    const verdict = options.onError?.(error, job);
    return isPermanent && !isVerdict(verdict) ? "deadLetter" : verdict as Verdict | undefined;
  };

  return group.startWorker(OPERATION, run, { ...options, onError }, true);
}
