// The metric families of the Kafka listener (spec/operations.md §9.3). A group's coordinator
// reports its committed offsets and a partition's leader its end; `deploy/alerts.yml` joins them
// into lag. Rule: offsets cannot be summed, so series beyond the bound are left out and counted.

import { type Family, gauge, labelled, type Sample, samples } from "@felix/service";
import type { CompactStream } from "../catalog/compact_streams.ts";
import type { Stream, StreamShard } from "../core/mod.ts";
import type { KafkaMetrics } from "./counters.ts";

/**
 * Maximum series in one metric family. The first in label order are reported, so that the choice is
 * stable.
 */
const MAX_SERIES = 5000;

/** The offset that a Kafka consumer commits once it has read everything. */
export function endOffsetOf({ base, eventsStart, eventsEnd }: StreamShard): number {
  return eventsEnd > base ? eventsEnd : eventsStart;
}

/** The sizes of compact streams, which a broker without the listener can lead too. */
export function compactFamily(streams: () => readonly CompactStream[]): Family {
  return samples(
    "felix_compact_stream_bytes",
    "Bytes in the shards of a compact stream that this broker leads; nothing removes them",
    () => streams().map(({ stream, bytes }) => ({ labels: { stream }, value: bytes })),
    "gauge",
  );
}

export function kafkaFamilies(
  kafka: KafkaMetrics,
  streams: () => readonly Stream[],
  maxSeries: number = MAX_SERIES,
): Family[] {
  const omitted = new Map<string, number>();
  const bounded = (name: string, help: string, read: () => Sample[]): Family =>
    samples(name, help, () => {
      const all = read();
      omitted.set(name, Math.max(0, all.length - maxSeries));
      if (all.length <= maxSeries) return all;
      const byLabels = new Map(all.map((sample) => [JSON.stringify(sample.labels), sample]));
      return [...byLabels.keys()].sort().slice(0, maxSeries).map((key) => byLabels.get(key)!);
    }, "gauge");
  return [
    gauge("felix_kafka_connections", "Open Kafka connections", () => kafka.connections()),
    labelled(
      "felix_kafka_requests_total",
      "Kafka requests, by type",
      "api",
      () => [...kafka.requests],
    ),
    bounded(
      "felix_kafka_group_members",
      "Members of a Kafka group that this broker coordinates",
      () =>
        [...kafka.groups()].map(({ tenant, namespace, name, members }) => (
          { labels: { group: `${tenant}/${namespace}/${name}` }, value: members }
        )),
    ),
    bounded(
      "felix_kafka_group_committed_offset",
      "Next offset that a Kafka group reads in a partition",
      () => committedSamples(kafka),
    ),
    bounded(
      "felix_kafka_partition_end_offset",
      "One past the newest event of a partition that this broker leads",
      () => streams().flatMap(endSamples),
    ),
    gauge(
      "felix_kafka_omitted_series",
      "Series of Kafka groups and partitions that exceed the bound",
      () => [...omitted.values()].reduce((sum, count) => sum + count, 0),
    ),
  ];
}

function committedSamples(kafka: KafkaMetrics): Sample[] {
  return [...kafka.groups()].flatMap(({ tenant, namespace, name, positions }) => {
    const scope = `${tenant}/${namespace}`;
    return positions.filter(({ offset }) => offset >= 0).map(({ topic, partition, offset }) => ({
      labels: { group: `${scope}/${name}`, topic: `${scope}/${topic}`, partition },
      value: offset,
    }));
  });
}

function endSamples({ definition: { tenant, namespace, stream, durable }, shards }: Stream) {
  return shards.filter(({ active }) => durable && active).map((shard): Sample => ({
    labels: { topic: `${tenant}/${namespace}/${stream}`, partition: shard.index },
    value: endOffsetOf(shard),
  }));
}
