// The metric families of consumer groups (spec/operations.md §9.3).

import type { GroupMetrics } from "./counters.ts";
import { counter, gauge, labelled } from "@felix/service";
import type { Family } from "@felix/service";

/** The metric families of consumer groups; `inFlight` is called on each scrape. */
export function groupFamilies(
  { polls, settled, records }: GroupMetrics,
  inFlight: () => number = () => 0,
): Family[] {
  return [
    labelled(
      "felix_group_polls_total",
      "Consumer group polls, by outcome",
      "result",
      () => Object.entries(polls),
    ),
    labelled(
      "felix_group_settled_total",
      "Records that consumers settled",
      "how",
      () => Object.entries(settled),
    ),
    gauge("felix_group_in_flight", "Records claimed, delayed or being dead-lettered", inFlight),
    counter("felix_group_claims_total", "Records delivered to consumers", () => records.claims),
    counter(
      "felix_group_redeliveries_total",
      "Records redelivered to consumers",
      () => records.redeliveries,
    ),
    counter(
      "felix_group_dead_letters_total",
      "Records that became dead letters",
      () => records.deadLetters,
    ),
    counter(
      "felix_group_polls_capped_total",
      "Polls limited by the in-flight maximum",
      () => records.capped,
    ),
    counter(
      "felix_group_trimmed_records_total",
      "Records that retention deleted before a group had finished them",
      () => records.trimmed,
    ),
  ];
}
