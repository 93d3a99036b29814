// Separates the series that name a tenant or its resources from the rest of the metrics page
// (spec/operations.md §12). Rule: a page that lacks them says so, because alerts depend on them.

import { labelled, MetricsPage } from "@felix/service";
import type { FamilySnapshot } from "@felix/service";

/** The labels whose values users have chosen. A family with a new such label must add it here. */
const NAMING_LABELS = ["tenant", "stream", "shard", "queue", "group", "cache", "topic"];

const REASONS = ["no_token", "expired", "refused", "forbidden", "unavailable"] as const;

/** Why a scraper does not get the series with names. */
export type Withheld = typeof REASONS[number];

/** Renders the values of all workers, without the series with names if they are `withheld`. */
export function renderMetrics(
  workers: readonly (readonly FamilySnapshot[])[],
  withheld: Withheld | null,
): Promise<string> {
  const notice = labelled(
    "felix_metrics_withheld",
    "1 if this page lacks the series that name tenants and their resources",
    "reason",
    () => REASONS.map((reason) => [reason, Number(reason === withheld)]),
    "gauge",
  );
  const shown = withheld === null ? workers : workers.map((families) => families.map(withoutNames));
  return new MetricsPage([notice]).render(shown);
}

function withoutNames(family: FamilySnapshot): FamilySnapshot {
  const values = family.values.filter(({ labels }) =>
    !NAMING_LABELS.some((name) => name in labels)
  );
  return { ...family, values };
}
