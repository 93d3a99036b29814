// The gauges per job queue (spec/operations.md §9.3). Rule: a broker reports only the shards it
// leads, and queues beyond the bound share one series, so a sum over brokers counts each job once.

import { type Family, type Sample, samples } from "@felix/service";
import type { DurableGroups } from "../catalog/durable_groups.ts";
import type { StreamDefinition } from "../core/mod.ts";

/** Maximum queues with their own series: the first in name order, so that the choice is stable. */
const MAX_QUEUES = 500;
/** The `queue` label of all other queues. It cannot collide: real labels contain slashes. */
const OTHER = "other";

/** A metric value of one queue on one shard. */
interface Part {
  readonly queue: string;
  readonly group?: string;
  readonly state?: string;
  readonly value: number;
}

export function queueFamilies(groups: DurableGroups | null): Family[] {
  const readings = () =>
    [...groups?.open() ?? []].filter(([shard]) => shard.active).flatMap(([{ stream }, shard]) =>
      shard.readQueues().map((reading) => ({ queue: labelOf(stream.definition), ...reading }))
    );
  const blocked = () =>
    [...groups?.open() ?? []].filter(([shard]) => shard.active).flatMap(([{ stream }, shard]) =>
      shard.readBlocked().map((reading) => ({ queue: labelOf(stream.definition), ...reading }))
    );
  const gauge = (name: string, help: string, read: () => Part[], combine = add): Family =>
    samples(name, help, () => combineParts(read(), combine), "gauge");
  return [
    gauge(
      "felix_queue_jobs",
      "Unfinished and dead jobs of a queue, on the shards that this broker leads",
      () =>
        readings().flatMap(({ queue, group, counts }) =>
          Object.entries(counts).map(([state, value]) => ({ queue, group, state, value }))
        ),
    ),
    gauge(
      "felix_queue_oldest_waiting_seconds",
      "Age of a queue's oldest waiting job; 0 while it is paused",
      () =>
        readings().map(({ queue, group, oldestWaitingMs }) => (
          { queue, group, value: oldestWaitingMs / 1000 }
        )),
      Math.max,
    ),
    gauge(
      "felix_group_blocked_subjects",
      "Subjects of an ordered group that a failed or slow record holds back",
      () => blocked().map(({ queue, group, subjects }) => ({ queue, group, value: subjects })),
    ),
    gauge(
      "felix_group_blocked_attempts",
      "The most deliveries of a record that holds back a subject of an ordered group",
      () => blocked().map(({ queue, group, attempts }) => ({ queue, group, value: attempts })),
      Math.max,
    ),
    gauge(
      "felix_queue_unlimited_bytes",
      "Estimated bytes of a queue's finished jobs that no retention will remove",
      () =>
        [...groups?.unlimitedBytes() ?? []].map(([stream, value]) => (
          { queue: labelOf(stream), value }
        )),
    ),
    gauge(
      "felix_queue_held_back_bytes",
      "Estimated bytes past their retention that stay because of a queue's unfinished or dead jobs",
      () =>
        [...groups?.open() ?? []].filter(([shard, { jobs }]) => shard.active && jobs.isEnabled)
          .map(([{ stream }, { jobs }]) => (
            { queue: labelOf(stream.definition), value: jobs.heldBackBytes }
          )),
    ),
  ];
}

/** Merges per-shard values with equal labels. Queues beyond `maxQueues` share one series. */
export function combineParts(
  parts: readonly Part[],
  combine: (one: number, other: number) => number,
  maxQueues: number = MAX_QUEUES,
): Sample[] {
  const nameOf = ({ queue, group }: Part): string => `${queue}\0${group}`;
  const named = new Set([...new Set(parts.map(nameOf))].sort().slice(0, maxQueues));
  const series = new Map<string, Sample>();
  for (const part of parts) {
    const { value, ...own } = part;
    const labels = named.has(nameOf(part))
      ? own
      : { ...own, queue: OTHER, ..."group" in own && { group: OTHER } };
    const key = JSON.stringify(labels);
    series.set(key, { labels, value: combine(series.get(key)?.value ?? 0, value) });
  }
  return [...series.values()];
}

function add(one: number, other: number): number {
  return one + other;
}

function labelOf({ tenant, namespace, stream }: StreamDefinition): string {
  return `${tenant}/${namespace}/${stream}`;
}
