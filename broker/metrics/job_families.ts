// The metric families of jobs (spec/operations.md §9.3).

import { counter, type Family, gauge, labelled } from "@felix/service";
import type { DurableGroups } from "../catalog/durable_groups.ts";
import type { JobEnvironment, ShardGroups } from "../core/mod.ts";

/** Maximum shards in each per-shard job metric; those with the highest values are reported. */
const MAX_SHARDS = 100;

export function jobFamilies(groups: DurableGroups | null): Family[] {
  const total = (name: keyof JobEnvironment["counters"]) => () => groups?.jobs.counters[name] ?? 0;
  const byShard = (name: string, help: string, read: (shard: ShardGroups) => number): Family =>
    labelled(name, help, "shard", () => highest(groups, read), "gauge");
  return [
    counter("felix_jobs_added_total", "Jobs added, delayed ones included", total("added")),
    counter(
      "felix_jobs_duplicates_total",
      "Jobs not added because of a duplicate id",
      total("duplicates"),
    ),
    counter("felix_jobs_fired_total", "Delayed jobs and ticks that came due", total("fired")),
    counter("felix_jobs_refused_total", "Requests refused for lack of memory", total("refused")),
    gauge(
      "felix_jobs_memory_bytes",
      "Memory used for delayed, retrying and dead jobs, job ids, schedules and steps",
      () => groups?.jobs.usedBytes ?? 0,
    ),
    gauge(
      "felix_jobs_memory_limit_bytes",
      "The budget for the memory of jobs",
      () => groups?.jobs.budgetBytes ?? 0,
    ),
    gauge(
      "felix_publish_ids_memory_bytes",
      "Memory used for the ids of published records, their reserve included",
      () => groups?.jobs.ids.bytes ?? 0,
    ),
    byShard(
      "felix_jobs_delayed",
      "Jobs that are not due yet",
      ({ jobs }) => jobs.ledger.timerCount,
    ),
    byShard(
      "felix_jobs_oldest_waiting_seconds",
      "Age of the oldest waiting job, paused queues excluded",
      ({ oldestWaitingMs }) => oldestWaitingMs / 1000,
    ),
    byShard(
      "felix_jobs_timer_lateness_seconds",
      "How long ago the earliest unfired timer or tick was due",
      ({ jobs }) => jobs.lateMs / 1000,
    ),
  ];
}

function highest(
  groups: DurableGroups | null,
  read: (shard: ShardGroups) => number,
): [string, number][] {
  const samples: [string, number][] = [];
  for (const [{ stream: { definition }, index }, shard] of groups?.open() ?? []) {
    const { tenant, namespace, stream } = definition;
    if (shard.jobs.isEnabled) {
      samples.push([`${tenant}/${namespace}/${stream}/${index}`, read(shard)]);
    }
  }
  return samples.sort((one, other) => other[1] - one[1]).slice(0, MAX_SHARDS);
}
