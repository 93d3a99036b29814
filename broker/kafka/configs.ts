// Kafka's topic and broker configuration, mapped to a stream's settings (spec/kafka.md §8).

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import type { Stream } from "../core/mod.ts";
import { MAX_RECORD_BYTES } from "../server/record_forms.ts";
import { namesOf } from "../server/redirect.ts";
import { type Call, type Failure, failure } from "./call.ts";
import type { NewTopic } from "./topic_admin.ts";
import { ANY_ACTION, findTopic } from "./topics.ts";

type Configs = Readonly<Record<string, string | number | boolean>>;

const RESOURCE = { topic: 2, broker: 4 } as const;
const SOURCE = { topic: 1, default: 5 } as const;
/** The configs that a client can set per topic, which are reported with the source `topic`. */
const OWN = new Set(["cleanup.policy", "retention.ms", "retention.bytes"]);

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
  "max.message.bytes",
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

/** Kafka topic settings that are accepted only with the value that describes Felix. */
const FIXED = new Map([["message.timestamp.type", /^CreateTime$/], [
  "remote.storage.enable",
  /^false$/i,
]]);

/** Converts the configs of a new topic with this many `replicas` into stream settings. */
export function parseConfigs(
  configs: readonly { readonly name: string; readonly value: string | null }[],
  replicas: number,
): Pick<NewTopic, "maxAgeMs" | "maxBytes" | "isCompact"> | Failure {
  const limits = new Map<string, number | null>();
  let isCompact = false;
  for (const { name, value: given } of configs) {
    const value = given?.trim();
    if (value === undefined || IGNORED.has(name) || FIXED.get(name)?.test(value)) continue;
    if (name === "min.insync.replicas") {
      if (Number(value) <= majorityOf(replicas)) continue;
      const rule = `a write waits for ${majorityOf(replicas)} of ${replicas} replicas`;
      return failure(ErrorCode.INVALID_CONFIG, `min.insync.replicas cannot be higher: ${rule}`);
    }
    if (name === "cleanup.policy" && /^(compact|delete)(, *(compact|delete))?$/.test(value)) {
      isCompact = !value.includes("delete");
    } else if (name !== "cleanup.policy" && OWN.has(name) && /^-?\d{1,19}$/.test(value)) {
      limits.set(name, Number(value) < 0 ? null : Number(value));
    } else {
      return failure(ErrorCode.INVALID_CONFIG, `${name}=${value} is not supported`.slice(0, 500));
    }
  }
  if (isCompact) limits.clear();
  return {
    maxAgeMs: limits.get("retention.ms"),
    maxBytes: limits.get("retention.bytes"),
    isCompact,
  };
}

/** The configuration of topics and brokers. None of it can be changed through Kafka's protocol. */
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
      const configs = Object.entries(topic ? topicConfigs(topic, call) : brokerConfigs(call))
        .filter(([name]) => !configurationKeys?.length || configurationKeys.includes(name))
        .map(([name, value]) => ({
          name,
          value: `${value}`,
          readOnly: true,
          configSource: isTopic && OWN.has(name) ? SOURCE.topic : SOURCE.default,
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

function topicConfigs(stream: Stream, call: Call): Configs {
  const names = namesOf(stream.shards[0]!);
  const { retention, isCompact } = call.kafka.broker.catalog.shards.policyOf(names);
  const { maxAgeMicros, maxBytes = -1 } = retention;
  return {
    "cleanup.policy": isCompact ? "compact" : "delete",
    "retention.ms": maxAgeMicros === undefined ? -1 : Math.ceil(maxAgeMicros / 1000),
    "retention.bytes": maxBytes,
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
