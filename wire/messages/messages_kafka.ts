// Kafka consumer groups for native clients (spec/wire.md §4.11), an extension of this
// implementation. Coordinators report committed offsets and leaders report end offsets; the client
// combines the two to compute lag.

import type { AboutNamespace, WithRequestId } from "./message_fields.ts";

/** Maximum topics in one `deno.kafka_ends`. */
export const MAX_KAFKA_END_TOPICS = 16;

/** An offset in one partition. */
export interface KafkaOffset {
  /** Partition, which is the stream's shard. */
  readonly partition: number;
  /** Offset. */
  readonly offset: bigint;
}

/** Asks for the Kafka groups of a namespace that a broker coordinates. */
export interface KafkaGroupsMessage extends AboutNamespace, WithRequestId {
  /** Message type. */
  readonly type: "deno.kafka_groups";
  /** Only the offsets in this topic. */
  readonly topic?: string;
  /** The `next` of the previous page. */
  readonly after?: string;
}

/** A group's committed offsets in one topic. */
export interface KafkaGroupEntry {
  /** Group id. */
  readonly group: string;
  /** Kafka's name for the group's state, such as `Stable`. */
  readonly state: string;
  /** Number of members. */
  readonly members: number;
  /** Topic; empty if the group has committed nothing. */
  readonly topic: string;
  /** The next offset to read in each partition that has a commit. */
  readonly offsets: readonly KafkaOffset[];
}

/** The response to `deno.kafka_groups`. */
export interface KafkaGroupPageMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.kafka_group_page";
  /** The groups and topics that the client's token may read. */
  readonly groups: readonly KafkaGroupEntry[];
  /** Addresses of the other brokers that coordinate the tenant's Kafka groups. */
  readonly leaders: readonly string[];
  /** False while some of the tenant's groups have no coordinator. */
  readonly complete: boolean;
  /** The `after` value for the next request; absent on the last page. */
  readonly next?: string;
}

/** A topic and one of its groups. */
export interface KafkaTopicGroup {
  /** Topic. */
  readonly topic: string;
  /** Group id. */
  readonly group: string;
}

/** The end offsets of a topic. */
export interface KafkaTopicEnds {
  /** Topic. */
  readonly topic: string;
  /** The end offset of each partition that the broker leads. */
  readonly offsets: readonly KafkaOffset[];
}

/** Asks for the end offsets of the partitions that a broker leads. */
export interface KafkaEndsMessage extends AboutNamespace, WithRequestId {
  /** Message type. */
  readonly type: "deno.kafka_ends";
  /** The topics, each with a group that the client's token is allowed to read on that topic. */
  readonly topics: readonly KafkaTopicGroup[];
}

/** The response to `deno.kafka_ends`. */
export interface KafkaEndsInfoMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.kafka_ends_info";
  /** For each topic, the offset after the newest event of each partition. */
  readonly topics: readonly KafkaTopicEnds[];
  /** Addresses of the other leaders of these topics. */
  readonly leaders: readonly string[];
}
