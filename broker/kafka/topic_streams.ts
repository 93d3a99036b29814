// The stream behind a topic's name. A committed offset is tied to that stream's incarnation, so
// that a group starts afresh on a topic that was deleted and created again (spec/kafka.md §7).

import type { CommittedOffset } from "@felix/kafka";
import type { StreamPolicy } from "../catalog/served_shards.ts";
import type { Stream } from "../core/mod.ts";
import type { BrokerContext } from "../server/context.ts";

/** The stream of a topic. In-memory streams are not topics. */
export function streamOf(
  { catalog }: BrokerContext,
  { tenant, namespace }: { readonly tenant: string; readonly namespace: string },
  name: string,
): Stream | undefined {
  const stream = catalog.streams.find(tenant, namespace, name);
  return stream?.definition.durable ? stream : undefined;
}

/** The retention and the other settings of a topic. */
export function policyOf(
  { catalog }: BrokerContext,
  { definition }: Pick<Stream, "definition">,
): StreamPolicy {
  const { tenant, namespace, stream: name } = definition;
  return catalog.shards.policyOf({ tenant, namespace, name });
}

/** The stream incarnation stored with a committed offset, or `0`. A restore preserves it. */
export function incarnationOf({ cluster }: BrokerContext, { definition }: Stream): string {
  const { tenant, namespace, stream: name, incarnation = 0 } = definition;
  return `${cluster?.offsetIncarnationOf?.({ tenant, namespace, name }) ?? incarnation}`;
}

/**
 * Whether an offset was committed for this stream rather than a deleted one of the same name. True
 * if the stream has no incarnation to compare.
 */
export function belongsTo(
  broker: BrokerContext,
  committed: CommittedOffset,
  stream: Stream,
): boolean {
  const incarnation = incarnationOf(broker, stream);
  return incarnation === "0" || committed.incarnation === incarnation;
}
