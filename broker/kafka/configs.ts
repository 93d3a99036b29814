// Kafka's topic and broker configuration, mapped to a stream's settings (spec/kafka.md §8).

import { MAX_RECORD_BYTES } from "@felix/wire";
import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import type { RetentionPolicy } from "@felix/storage";
import { retentionPolicy } from "../catalog/catalog_file.ts";
import type { Stream } from "../core/mod.ts";
import { namesOf } from "../server/redirect.ts";
import { type Call, type Failure, failure } from "./call.ts";
import { boundOf, type TopicSettings } from "./topic_admin.ts";
import { canonical, type Configs, DEFAULTS } from "./topic_configs.ts";
import { policyOf } from "./topic_streams.ts";
import { ANY_BUT_CREATE, findTopic } from "./topics.ts";

/** The types of resource that have a configuration. */
export const RESOURCE = { topic: 2, broker: 4 } as const;
const SOURCE = { topic: 1, default: 5 } as const;

/**
 * Converts changes to the `own` configs of a topic with this many `replicas` into its settings. A
 * null value stands for the default. A topic whose policy lacks `delete` is compact, and has no
 * retention.
 */
export function parseConfigs(
  changes: readonly { readonly name: string; readonly value: string | null }[],
  replicas: number,
  own: Configs = {},
): TopicSettings & { isCompact: boolean } | Failure {
  const invalid = (message: string) => failure(ErrorCode.INVALID_CONFIG, message.slice(0, 500));
  const changed = new Map<string, string | null>();
  for (const { name, value: given } of changes) {
    const value = given === null ? null : canonical(name, given);
    if (value === null && given !== null) return invalid(`${name}=${given} is not supported`);
    changed.set(name, value);
  }
  if (Number(changed.get("min.insync.replicas")) > majorityOf(replicas)) {
    const rule = `a write waits for ${majorityOf(replicas)} of ${replicas} replicas`;
    return invalid(`min.insync.replicas cannot be higher: ${rule}`);
  }
  const after = (name: string) =>
    (changed.has(name) ? changed.get(name) : own[name]) ?? DEFAULTS[name]!;
  if (Number(after("min.compaction.lag.ms")) > Number(after("max.compaction.lag.ms"))) {
    return invalid("min.compaction.lag.ms cannot be above max.compaction.lag.ms");
  }
  const isCompact = !after("cleanup.policy").includes("delete");
  const { "max.message.bytes": maxBytes, "message.timestamp.type": type, ...configs } = Object
    .fromEntries(changed);
  const { "retention.ms": ageMs, "retention.bytes": bytes } = isCompact ? {} as Configs : configs;
  return {
    isCompact,
    configs,
    ...ageMs !== undefined && { maxAgeMs: limitOf(ageMs) },
    ...bytes !== undefined && { maxBytes: limitOf(bytes) },
    ...maxBytes !== undefined && { maxMessageBytes: maxBytes === null ? undefined : +maxBytes },
    ...type !== undefined && { timestampType: type as TopicSettings["timestampType"] ?? undefined },
  };
}

function limitOf(value: string | null | undefined): number | null | undefined {
  return value === null || value === undefined ? undefined : +value < 0 ? null : +value;
}

/** Handles DescribeConfigs, for topics and brokers. */
export function describeConfigs(
  { resources }: Request<"DescribeConfigs">,
  call: Call,
): Response<"DescribeConfigs"> {
  // Deduplicate the resources, which bounds the size of the response.
  const wanted = new Map(
    resources.map((each) => [`${each.resourceType} ${each.resourceName}`, each]),
  );
  const ids = call.kafka.brokers.list(call.link.localHost).live.map(({ id }) => `${id}`);
  const results = Array.from(
    wanted.values(),
    ({ resourceType, resourceName, configurationKeys }) => {
      const resource = { resourceType, resourceName };
      const isTopic = resourceType === RESOURCE.topic;
      const topic = isTopic ? findTopic(call, ANY_BUT_CREATE, resourceName) : null;
      if (topic !== null && "errorCode" in topic) return { ...resource, ...topic };
      // The empty name stands for the defaults of all brokers.
      const isBroker = resourceType === RESOURCE.broker && ["", ...ids].includes(resourceName);
      if (!isTopic && !isBroker) {
        const message = "only topics and live brokers have a configuration";
        return { ...resource, ...failure(ErrorCode.INVALID_REQUEST, message) };
      }
      const own = topic ? ownConfigs(policyOf(call.kafka.broker, topic)) : {};
      const all = topic ? { ...defaultConfigs(topic, call), ...own } : brokerConfigs(call);
      const configs = Object.entries(all)
        .filter(([name]) => !configurationKeys?.length || configurationKeys.includes(name))
        .map(([name, value]) => ({
          name,
          value: `${value}`,
          readOnly: !isTopic,
          configSource: name in own ? SOURCE.topic : SOURCE.default,
        }));
      return { ...resource, errorMessage: null, configs };
    },
  );
  return { results };
}

export function replicationFactorOf(stream: Stream, { kafka }: Call): number {
  return kafka.broker.cluster?.replicaNodesOf?.(namesOf(stream.shards[0]!)).length || 1;
}

function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

function retentionConfigs({ maxAgeMicros, maxBytes }: RetentionPolicy): Configs {
  const shown = (limit: number) => `${limit === Infinity ? -1 : Math.ceil(limit)}`;
  return {
    ...maxAgeMicros !== undefined && { "retention.ms": shown(maxAgeMicros / 1000) },
    ...maxBytes !== undefined && { "retention.bytes": shown(maxBytes) },
  };
}

/** The configs that a topic sets itself. */
export function ownConfigs(
  { ownRetention = {}, isCompact, kafka }: Omit<ReturnType<typeof policyOf>, "retention">,
): Configs {
  const { kafka_max_message_bytes: maxBytes, kafka_timestamp_type: type } = kafka ?? {};
  const own: Record<string, string> = {
    ...isCompact && { "cleanup.policy": "compact" },
    ...kafka?.kafka_configs,
    ...typeof maxBytes === "number" && { "max.message.bytes": `${maxBytes}` },
    ...type && { "message.timestamp.type": type },
  };
  if (isCompact) return own;
  // A limit reads back unrounded, unless a catalog file or an earlier release has changed it.
  const actual = retentionConfigs(ownRetention);
  const rounded = retentionConfigs(retentionPolicy({
    max_age_seconds: boundOf(limitOf(own["retention.ms"]), 1000),
    max_size_bytes: boundOf(limitOf(own["retention.bytes"]), 1),
  }));
  for (const name of ["retention.ms", "retention.bytes"]) {
    if (actual[name] === undefined) delete own[name];
    else if (actual[name] !== rounded[name]) own[name] = actual[name];
  }
  return own;
}

/** The configs that apply to a topic unless it sets them. */
function defaultConfigs(stream: Stream, call: Call): Configs {
  return {
    ...DEFAULTS,
    ...retentionConfigs(policyOf(call.kafka.broker, stream).retention),
    "min.insync.replicas": `${majorityOf(replicationFactorOf(stream, call))}`,
  };
}

function brokerConfigs({ kafka: { broker, brokers }, link }: Call): Record<string, unknown> {
  const { kafka, maxFrameBytes } = broker.settings;
  return {
    "auto.create.topics.enable": kafka.autoCreateTopics,
    "default.replication.factor": Math.min(3, brokers.list(link.localHost).live.length),
    "delete.topic.enable": true,
    "group.initial.rebalance.delay.ms": kafka.groupInitialRebalanceDelayMs,
    "log.cleanup.policy": "delete",
    "log.message.timestamp.type": "CreateTime",
    "message.max.bytes": MAX_RECORD_BYTES,
    "num.partitions": kafka.defaultPartitions,
    "socket.request.max.bytes": maxFrameBytes,
  };
}
