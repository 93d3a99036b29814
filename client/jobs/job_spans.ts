// The spans of queues, by OpenTelemetry's conventions for messaging (spec/jobs.md §7).

import { type Attributes, hasTracer, type Span, startSpan } from "../runtime/tracing.ts";
import type { QueueLink } from "./queue_link.ts";
import type { Job } from "./queue_types.ts";

/** Whether a queue's operations get spans. */
export function isTraced({ core }: QueueLink): boolean {
  return core.settings.tracing && hasTracer();
}

/** Starts the span of an `add`, or of an `addMany` of `count` jobs. */
export function startAddSpan(link: QueueLink, count: number | undefined): Span {
  return startSpan(`add ${link.scope.route.name}`, "producer", {
    ...attributesOf(link, "add", "send"),
    "messaging.batch.message_count": count,
  });
}

/** Starts the span of one run of a handler, below the span that added its job. */
export function startRunSpan(link: QueueLink, job: Job, shard: number): Span {
  return startSpan(`process ${link.scope.route.name}`, "consumer", {
    ...attributesOf(link, "process", "process"),
    "messaging.consumer.group.name": link.scope.group,
    "messaging.destination.partition.id": `${shard}`,
    "messaging.message.id": job.id,
    "felix.job.name": job.name,
    "felix.job.attempt": job.attempts,
  }, (name) => job.header(name));
}

/** Starts the span of one run of a step's function. */
export function startStepSpan(name: string, attempt: number): Span {
  return startSpan(`step ${name}`, "internal", { "felix.step.attempt": attempt });
}

function attributesOf({ scope: { route } }: QueueLink, name: string, type: string): Attributes {
  return {
    "messaging.system": "felix",
    "messaging.operation.name": name,
    "messaging.operation.type": type,
    "messaging.destination.name": route.name,
    "felix.namespace": route.namespace,
  };
}
