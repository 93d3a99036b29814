// `queue.request`: a job with one attempt, whose caller waits for the result (spec/jobs.md §7).
// Rule: a request that fails for its caller is cancelled, so it neither runs later nor stays dead.
// The job expires at the call's deadline, because the caller may be unable to cancel it.

import { unknownOutcome } from "../call/call.ts";
import { CallGuard, guarded } from "../call/call_guard.ts";
import { JobError, OutcomeUnknownError } from "../errors/classes.ts";
import type { CallOptions } from "../types.ts";
import { AWAITED_UNTIL } from "./job_content.ts";
import { randomName } from "./job_producer.ts";
import type { QueueLink } from "./queue_link.ts";
import type { AddedJob, JobName, JobOptions, RequestOptions } from "./queue_types.ts";

/** How long a failed call waits for its cancellation, which then continues in the background. */
const CANCEL_WAIT_MS = 250;

export async function request<Result>(
  { core }: QueueLink,
  add: (fields: JobOptions<JobName>, call: CallOptions) => Promise<AddedJob<unknown, Result>>,
  options: RequestOptions,
): Promise<Result> {
  const operation = "queue.request";
  const guard = new CallGuard(operation, options, core.settings.requestTimeoutMs, core.hooks);
  const { key, priority, headers, name } = options;
  const fields = {
    key,
    priority,
    headers,
    name,
    // The id gives access to the result, so no other id of this client may hint at it.
    id: randomName(),
    attempts: 1,
    [AWAITED_UNTIL]: guard.deadlineMs,
  };
  const { signal } = guard;
  let job: AddedJob<unknown, Result> | undefined;
  try {
    job = await add(fields, { signal });
    return await job.result({ signal });
  } catch (error) {
    const failure = signal.aborted ? signal.reason : error;
    if (job === undefined && !(error instanceof OutcomeUnknownError)) throw failure;
    // An add in doubt may still arrive. Repeating it waits for that, and finds the job by its id.
    const cancel = async () => await (job ?? await add(fields, {})).cancel({ force: true });
    await guarded(operation, {}, CANCEL_WAIT_MS, (brief) => brief.wait(cancel())).catch(() => {});
    // The handler may have run; only a `JobError` says how the job ended.
    throw failure instanceof JobError ? failure : unknownOutcome(failure, { operation }, true);
  } finally {
    guard.dispose();
  }
}
