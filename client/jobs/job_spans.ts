// The spans of queues, by OpenTelemetry's conventions for messaging (spec/jobs.md §7).

import type { Claim } from "../groups/claim_types.ts";
import { messagingAttributes, startProcessSpan } from "../groups/worker/message_spans.ts";
import { type Span, startSpan } from "../runtime/tracing.ts";
import type { QueueLink } from "./queue_link.ts";
import type { Job } from "./queue_types.ts";

/** Starts the span of an `add`, or of an `addMany` of `count` jobs. */
export function startAddSpan(link: QueueLink, count: number | undefined): Span {
  return startSpan(`add ${link.scope.route.name}`, "producer", {
    ...messagingAttributes(link.scope, "add", "send"),
    "messaging.batch.message_count": count,
  });
}

/** Starts the span of one run of a handler, below the span that added its job. */
export function startRunSpan(link: QueueLink, job: Job, claim: Claim): Span {
  return startProcessSpan(link.scope, claim, {
    "messaging.message.id": job.id,
    "felix.job.name": job.name,
    "felix.job.attempt": job.attempts,
  });
}

/** Starts the span of one run of a step's function. */
export function startStepSpan(name: string, attempt: number): Span {
  return startSpan(`step ${name}`, "internal", { "felix.step.attempt": attempt });
}
