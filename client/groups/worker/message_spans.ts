// The spans of handlers, by OpenTelemetry's conventions for messaging (spec/client.md §5.6).

import { type Attributes, hasTracer, type Span, startSpan } from "../../runtime/tracing.ts";
import type { Claim } from "../claim_types.ts";
import type { GroupScope } from "../group_scope.ts";

/** Whether the operations of a client with these settings get spans. */
export function isTraced(settings: { readonly tracing: boolean }): boolean {
  return settings.tracing && hasTracer();
}

/** Starts the span of one run of a handler, below the span that published its record. */
export function startProcessSpan(scope: GroupScope, claim: Claim, more: Attributes): Span {
  return startSpan(`process ${scope.route.name}`, "consumer", {
    ...messagingAttributes(scope, "process", "process"),
    "messaging.consumer.group.name": scope.group,
    "messaging.destination.partition.id": `${claim.shard}`,
    ...more,
  }, (name) => claim.header(name));
}

/** Starts the span of a handler of `count` records, which has no single publisher. */
export function startBatchSpan(scope: GroupScope, count: number): Span {
  return startSpan(`process ${scope.route.name}`, "consumer", {
    ...messagingAttributes(scope, "process", "process"),
    "messaging.consumer.group.name": scope.group,
    "messaging.batch.message_count": count,
  }, () => undefined);
}

/** The attributes of every operation on the stream of `scope`. */
export function messagingAttributes({ route }: GroupScope, name: string, type: string): Attributes {
  return {
    "messaging.system": "felix",
    "messaging.operation.name": name,
    "messaging.operation.type": type,
    "messaging.destination.name": route.name,
    "felix.namespace": route.namespace,
  };
}
