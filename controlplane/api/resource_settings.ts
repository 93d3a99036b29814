// Defaults and checks for stream and cache settings (spec/controlplane.md §4.2). A setting that is
// accepted but cannot take effect produces a warning.

import type { Cache, Stream } from "../model/records.ts";
import type { Metadata } from "../state/metadata.ts";
import { hasOrWillHave } from "../state/commands/node_commands.ts";

/** Fields that only a create request sets. */
const FIXED = ["kind", "shards", "region", "routing", "durable", "cleanup_policy"] as const;

/**
 * The default consistency: `Quorum` if the resource is durable, has three or more replicas and the
 * cluster has replication enabled; otherwise `Leader`.
 */
export function defaultConsistency(
  state: Metadata,
  resource: Stream | Cache,
): Stream["consistency"] {
  const isReplicated = !isInMemory(resource) && replicates(state, resource);
  return isReplicated && resource.replication_factor >= 3 ? "Quorum" : "Leader";
}

/** Warns if `patch` gave a resource the replicas for `Quorum`, but left its consistency weaker. */
export function patchWarnings(state: Metadata, resource: Stream | Cache, patch: object): string[] {
  const isLeftWeaker = "replication_factor" in patch && !("consistency" in patch) &&
    resource.consistency === "Leader" && defaultConsistency(state, resource) === "Quorum";
  if (!isLeftWeaker) return [];
  return [
    "its consistency is still leader, so a failover can lose acknowledged writes; " +
    "to prevent that, update it with --consistency quorum",
  ];
}

/** Returns a warning for each setting of `resource` that has no effect. */
export function settingWarnings(state: Metadata, resource: Stream | Cache): string[] {
  const warnings: string[] = [];
  const { consistency, replication_factor: factor } = resource;
  if (isInMemory(resource)) {
    if (consistency === "Quorum" || factor > 1) {
      warnings.push(
        "an in-memory stream is not replicated, whatever its settings; create it as durable",
      );
    }
  } else if (factor > 1 && !replicates(state, resource)) {
    warnings.push(
      `shards have one replica until the fleet feature ${featureOf(resource)} is enabled ` +
        `(felix feature finalize); consistency is ${consistency}`,
    );
  }
  if (!("stream" in resource)) return warnings;
  if (resource.delivery === "AtMostOnce") {
    warnings.push("delivery is only a label: consumer groups still deliver at least once");
  }
  if (resource.kind === "Cache") warnings.push("kind is only a label; create a cache instead");
  if (resource.durable) return warnings;
  if (resource.kind === "Queue") {
    warnings.push("an in-memory stream has no consumer groups; create a queue as durable");
  }
  if (Object.values(resource.retention).some((bound) => bound !== null)) {
    warnings.push("retention applies only to durable streams");
  }
  return warnings;
}

/**
 * A stream to create, with the Kafka settings of the `existing` one unless it has its own. So an
 * application can repeat its create request after a Kafka tool has configured the topic.
 */
export function withKafkaSettings(wanted: Stream, existing: Stream | undefined): Stream {
  const kept = Object.entries(existing ?? {}).filter(([name]) => name.startsWith("kafka_"));
  return { ...Object.fromEntries(kept), ...wanted };
}

/** The immutable fields that a PATCH body tries to change. */
export function fixedFieldsIn(
  resource: Stream | Cache,
  body: Readonly<Record<string, unknown>>,
): string[] {
  const current: Record<string, unknown> = { routing: "modulo", ...resource };
  const fixed = "stream" in resource ? FIXED : ["shards"];
  return fixed.filter((name) => (body[name] ?? current[name]) !== current[name]);
}

function isInMemory(resource: Stream | Cache): boolean {
  return "stream" in resource && !resource.durable;
}

function featureOf(resource: Stream | Cache): string {
  return "stream" in resource ? "replicated_streams" : "replicated_caches";
}

function replicates(state: Metadata, resource: Stream | Cache): boolean {
  return hasOrWillHave(state, featureOf(resource));
}
