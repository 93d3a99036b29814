// The list of streams and caches that a catalog applies, from a file or the control plane.

import type { RetentionPolicy } from "@felix/storage";
import type { CacheDefinition, StreamDefinition } from "../core/mod.ts";

/** A stream's settings for Kafka producers (spec/kafka.md §8); `null` or absent: the default. */
export interface KafkaSettings {
  readonly kafka_max_message_bytes?: number | null | undefined;
  readonly kafka_timestamp_type?: "CreateTime" | "LogAppendTime" | null | undefined;
  /** The other topic configs that Kafka clients have set, by name. */
  readonly kafka_configs?: Readonly<Record<string, string>> | null | undefined;
}

/** The retention that the creator of a queue named; `null` asks for no limit. */
export interface JobRetention {
  readonly retention_ms?: number | null | undefined;
  readonly dead_retention_ms?: number | null | undefined;
}

export interface ListedStream extends StreamDefinition {
  /** Retention per shard of a durable stream; the broker's default fills in absent limits. */
  readonly retention?: RetentionPolicy;
  /** Whether the cleanup policy is `compact`. Such a stream is exempt from retention. */
  readonly isCompact?: boolean;
  readonly kafka?: KafkaSettings;
  /** Set only for a stream that was created as a queue. */
  readonly jobRetention?: JobRetention;
  /** Whether the stream is known to have the settings with which it was created. */
  readonly isAsCreated?: boolean;
}

/** The value of `max_age_seconds` or `max_size_bytes` that lifts the broker's default limit. */
export const UNLIMITED: number = Number.MAX_SAFE_INTEGER;

export interface CatalogFile {
  readonly tenants: readonly string[];
  readonly streams: readonly ListedStream[];
  readonly caches: readonly CacheDefinition[];
  /** For a partial update, the previous entries that this one replaces; absent: all of them. */
  readonly replaces?: Pick<CatalogFile, "streams" | "caches">;
  /** The streams and caches deleted since the previous catalog. Their files are removed too. */
  readonly deleted?: readonly (StreamDefinition | CacheDefinition)[];
  /** Gives each tenant, in this and all later lists, the hidden cache that stores Kafka groups. */
  readonly enablesKafka?: true;
  /** Set if the catalog file is blank, as opposed to containing an explicit empty list. */
  readonly isBlank?: true;
}

/** A catalog file is invalid. The message is one line and gives the location of the error. */
export class CatalogError extends Error {
  override readonly name = "CatalogError";
  readonly code = "bad_catalog";
}

/**
 * Converts from the field names of catalog files and the control plane (spec/controlplane.md §3).
 * `UNLIMITED` becomes `Infinity`.
 */
export function retentionPolicy(
  { max_age_seconds, max_size_bytes }: Record<"max_age_seconds" | "max_size_bytes", number | null>,
): RetentionPolicy {
  return {
    ...(max_size_bytes === null ? {} : { maxBytes: limitOf(max_size_bytes) }),
    ...(max_age_seconds === null ? {} : { maxAgeMicros: limitOf(max_age_seconds) * 1_000_000 }),
  };
}

/** The Kafka settings that a stream's record sets; `undefined` if it sets none. */
export function kafkaSettingsOf(stream: KafkaSettings): KafkaSettings | undefined {
  const { kafka_max_message_bytes, kafka_timestamp_type, kafka_configs } = stream;
  const set = Object.entries({ kafka_max_message_bytes, kafka_timestamp_type, kafka_configs })
    .filter(([, value]) => value !== null && value !== undefined);
  return set.length === 0 ? undefined : Object.fromEntries(set);
}

function limitOf(bound: number): number {
  return bound === UNLIMITED ? Infinity : bound;
}

/** The limits that apply to a stream's logs, given the broker's `defaults`. All are finite. */
export function effectiveRetention(
  { retention, isCompact }: Pick<ListedStream, "retention" | "isCompact">,
  defaults: RetentionPolicy,
): RetentionPolicy {
  const limits = isCompact ? [] : Object.entries({ ...defaults, ...retention });
  return Object.fromEntries(limits.filter(([, limit]) => limit !== Infinity));
}
