// Defaults and checks for stream and cache settings (spec/controlplane.md §4.2). Defaults are
// decided before a command is proposed, so that the commands of every release replay with the same
// result. A setting that is accepted but cannot take effect produces a warning.

import type { Cache, Consistency, Stream } from "../model/records.ts";
import type { Metadata } from "../state/metadata.ts";
import { mayUseLevel8 } from "../state/command_level.ts";
import { hasOrWillHave } from "../state/commands/node_commands.ts";
import { storedNumber } from "../state/commands/setting_commands.ts";
import { keyOf } from "../state/table.ts";
import type { ApiContext } from "./api_context.ts";

/** Fields that only a create request sets. */
const FIXED = ["kind", "shards", "region", "routing", "durable", "cleanup_policy"] as const;

/** Fields that a repeated create request takes from the existing stream or cache. */
const OF_CREATION = ["kind", "job_retention", "as_created"];

/** The settings that a request may leave to the cluster. */
export interface Replication {
  readonly replication_factor?: number | undefined;
  readonly consistency?: Consistency | undefined;
}

/** A stream or cache as a create or restore request describes it. */
export type NewResource = (Pick<Stream, "stream"> | Pick<Cache, "cache">) & Replication & {
  readonly durable?: boolean;
};

/**
 * Fills in the replication factor and consistency that a create or restore request omits. An
 * existing stream or cache supplies both, so that its create request can be repeated after the
 * defaults have changed. Call it after a read barrier.
 */
export function withDefaults<Given extends NewResource>(
  { store: { state }, defaultReplicationFactor }: ApiContext,
  { tenant, namespace }: { readonly tenant: string; readonly namespace: string },
  given: Given,
): Given & Pick<Stream, keyof Replication> {
  const table = "stream" in given ? state.streams : state.caches;
  const existing = table.get(keyOf(tenant, namespace, nameOf(given)));
  const isDurable = given.durable !== false;
  const usual = storedNumber(state, "default_replication_factor") ?? defaultReplicationFactor;
  const factor = given.replication_factor ?? existing?.replication_factor ??
    (isDurable ? usual : 1);
  const consistency = given.consistency ?? existing?.consistency ??
    defaultConsistency(isDurable, factor);
  return { ...given, replication_factor: factor, consistency };
}

/**
 * Adds the default consistency to a patch that gives a single replica followers, unless the patch
 * names a consistency. A resource that has followers already keeps its own, which may be a choice.
 */
export function withRaisedConsistency(current: Stream | Cache, patch: Replication): Replication {
  if (current.replication_factor > 1 || patch.consistency !== undefined) return patch;
  const consistency = defaultConsistency(!isInMemory(current), patch.replication_factor ?? 1);
  return consistency === "Quorum" ? { ...patch, consistency } : patch;
}

/**
 * `Quorum` for everything durable with followers. Whether the cluster replicates yet does not
 * count: once it does, the followers are added without a request that could change the consistency.
 */
function defaultConsistency(isDurable: boolean, replicationFactor: number): Consistency {
  return isDurable && replicationFactor > 1 ? "Quorum" : "Leader";
}

/** A warning for each setting of `resource` that has no effect; `asked` is the request. */
export function settingWarnings(
  state: Metadata,
  resource: Stream | Cache,
  asked: Replication,
): string[] {
  const warnings: string[] = [];
  const { consistency, replication_factor: factor } = resource;
  // With the default factor, a single broker has one replica whether or not it could replicate.
  const expectsFollowers = factor > 1 &&
    (asked.replication_factor !== undefined || state.nodes.size > 1);
  if (isInMemory(resource)) {
    if (consistency === "Quorum" || factor > 1) {
      warnings.push(
        "an in-memory stream is not replicated, whatever its settings; create it as durable",
      );
    }
  } else if (expectsFollowers && !replicates(state, resource)) {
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

/**
 * A stream or cache to create, with the record of how it was created. An `existing` one keeps its
 * own record and its kind, so that a stream can be used as a queue without gaining a retention.
 */
export function withCreation<Kept extends Stream | Cache>(
  state: Metadata,
  wanted: Kept,
  existing: Kept | undefined,
): Kept {
  const { job_retention = {}, ...plain } = wanted as Partial<Stream>;
  if (existing !== undefined) {
    const kept = Object.entries(existing).filter(([name]) => OF_CREATION.includes(name));
    return { ...plain, ...Object.fromEntries(kept) } as Kept;
  }
  // A control plane of 0.11.0 would leave `as_created` set when it applies an update.
  if (!mayUseLevel8(state)) return plain as Kept;
  const isQueue = plain.kind === "Queue" && plain.durable === true;
  return { ...plain, ...isQueue && { job_retention }, as_created: true } as Kept;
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

/** The name of a stream or cache. */
export function nameOf(resource: Pick<Stream, "stream"> | Pick<Cache, "cache">): string {
  return "stream" in resource ? resource.stream : resource.cache;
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
