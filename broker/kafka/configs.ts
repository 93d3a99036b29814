// Kafka's topic and broker configuration, mapped to a stream's settings (spec/kafka.md §8).

import { MAX_RECORD_BYTES } from "@felix/wire";
import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import type { RetentionPolicy } from "@felix/storage";
import type { Stream } from "../core/mod.ts";
import { namesOf } from "../server/redirect.ts";
import { type Call, type Failure, failure } from "./call.ts";
import type { TopicSettings } from "./topic_admin.ts";
import { policyOf } from "./topic_streams.ts";
import { ANY_ACTION, findTopic } from "./topics.ts";

type Configs = Readonly<Record<string, string | number | boolean>>;

/** The types of resource that have a configuration. */
export const RESOURCE = { topic: 2, broker: 4 } as const;
const SOURCE = { topic: 1, default: 5 } as const;
const LIMIT = /^-?\d{1,19}$/;

/** Sets a member of `TopicSettings`; returns whether the value is valid. `null`: the default. */
type Setter = (settings: TopicSettings & { isCompact?: boolean }, value: string | null) => boolean;

const limit = (member: "maxAgeMs" | "maxBytes"): Setter => (settings, value) => {
  settings[member] = value === null ? undefined : Number(value) < 0 ? null : Number(value);
  return value === null || LIMIT.test(value);
};

/** The configs that a topic stores. */
export const STORED: ReadonlyMap<string, Setter> = new Map<string, Setter>([
  ["cleanup.policy", (settings, value) => {
    settings.isCompact = value !== null && !value.includes("delete");
    return value === null || /^(compact|delete)( *, *(compact|delete))?$/.test(value);
  }],
  ["retention.ms", limit("maxAgeMs")],
  ["retention.bytes", limit("maxBytes")],
  ["max.message.bytes", (settings, value) => {
    settings.maxMessageBytes = value === null ? undefined : Number(value);
    return value === null || (/^\d+$/.test(value) && Number(value) < 2 ** 31);
  }],
  ["message.timestamp.type", (settings, value) => {
    const isKnown = value === "CreateTime" || value === "LogAppendTime";
    settings.timestampType = isKnown ? value : undefined;
    return value === null || isKnown;
  }],
]);

/** Kafka topic settings that are accepted but ignored, because Felix has no direct equivalent. */
const IGNORED = new Set([
  "compression.gzip.level",
  "compression.lz4.level",
  "compression.type",
  "compression.zstd.level",
  "delete.retention.ms",
  "file.delete.delay.ms",
  "flush.messages",
  "flush.ms",
  "follower.replication.throttled.replicas",
  "index.interval.bytes",
  "leader.replication.throttled.replicas",
  "local.retention.bytes",
  "local.retention.ms",
  "max.compaction.lag.ms",
  "message.timestamp.after.max.ms",
  "message.timestamp.before.max.ms",
  "min.cleanable.dirty.ratio",
  "min.compaction.lag.ms",
  "preallocate",
  "remote.log.copy.disable",
  "remote.log.delete.on.disable",
  "segment.bytes",
  "segment.index.bytes",
  "segment.jitter.ms",
  "segment.ms",
  "unclean.leader.election.enable",
]);

/**
 * Converts configs of a topic with this many `replicas` into its settings. A null value stands for
 * the default. A compact topic takes no retention.
 */
export function parseConfigs(
  configs: readonly { readonly name: string; readonly value: string | null }[],
  replicas: number,
  isCompact = false,
): TopicSettings & { isCompact: boolean } | Failure {
  const settings: TopicSettings & { isCompact: boolean } = { isCompact };
  for (const { name, value: given } of configs) {
    const value = given?.trim() ?? null;
    if (STORED.get(name)?.(settings, value) || value === null || IGNORED.has(name)) continue;
    if (name === "remote.storage.enable" && /^false$/i.test(value)) continue;
    if (name !== "min.insync.replicas") {
      return failure(ErrorCode.INVALID_CONFIG, `${name}=${value} is not supported`.slice(0, 500));
    }
    if (Number(value) <= majorityOf(replicas)) continue;
    const rule = `a write waits for ${majorityOf(replicas)} of ${replicas} replicas`;
    return failure(ErrorCode.INVALID_CONFIG, `min.insync.replicas cannot be higher: ${rule}`);
  }
  const { maxAgeMs: _, maxBytes: __, ...withoutRetention } = settings;
  return settings.isCompact ? withoutRetention : settings;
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
      const topic = isTopic ? findTopic(call, ANY_ACTION, resourceName) : null;
      if (topic !== null && "errorCode" in topic) return { ...resource, ...topic };
      // The empty name stands for the defaults of all brokers.
      const isBroker = resourceType === RESOURCE.broker && ["", ...ids].includes(resourceName);
      if (!isTopic && !isBroker) {
        const message = "only topics and live brokers have a configuration";
        return { ...resource, ...failure(ErrorCode.INVALID_REQUEST, message) };
      }
      const own = topic ? ownConfigs(topic, call) : {};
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
  const shown = (limit: number) => limit === Infinity ? -1 : Math.ceil(limit);
  return {
    ...maxAgeMicros !== undefined && { "retention.ms": shown(maxAgeMicros / 1000) },
    ...maxBytes !== undefined && { "retention.bytes": shown(maxBytes) },
  };
}

/** The configs that a topic sets itself. */
function ownConfigs(stream: Stream, call: Call): Configs {
  const { ownRetention = {}, isCompact, kafka } = policyOf(call.kafka.broker, stream);
  const { kafka_max_message_bytes: maxBytes, kafka_timestamp_type: type } = kafka ?? {};
  return {
    ...isCompact ? { "cleanup.policy": "compact" } : retentionConfigs(ownRetention),
    ...typeof maxBytes === "number" && { "max.message.bytes": maxBytes },
    ...type && { "message.timestamp.type": type },
  };
}

/** The configs that apply to a topic unless it sets them. */
function defaultConfigs(stream: Stream, call: Call): Configs {
  const { retention } = policyOf(call.kafka.broker, stream);
  return {
    "cleanup.policy": "delete",
    ...retentionConfigs({ maxAgeMicros: Infinity, maxBytes: Infinity, ...retention }),
    "compression.type": "uncompressed",
    "max.message.bytes": MAX_RECORD_BYTES,
    "message.timestamp.type": "CreateTime",
    "min.insync.replicas": majorityOf(replicationFactorOf(stream, call)),
  };
}

function brokerConfigs({ kafka: { broker, brokers }, link }: Call): Configs {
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
