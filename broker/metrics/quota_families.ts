// The metric families of quotas (spec/operations.md §9.3). Rule: metrics are labelled by tenant,
// never by principal, so the limit on tenant labels also bounds the number of series.

import { samples } from "@felix/service";
import type { Family } from "@felix/service";
import type { TenantCounters, TenantRow } from "./tenant_counters.ts";

/** Refusals, throttled writes and stored bytes, by tenant. */
export function quotaFamilies(tenants: TenantCounters): Family[] {
  const by = (label: string, countsOf: (row: TenantRow) => Iterable<[string, number]>) => () =>
    [...tenants.entries()].flatMap(([tenant, row]) =>
      [...countsOf(row)].filter(([, value]) => value > 0)
        .map(([name, value]) => ({ value, labels: { tenant, [label]: name } }))
    );
  return [
    samples(
      "felix_quota_refusals_total",
      "Requests that were refused or dropped for a quota",
      by("quota", (row) => row.quotaRefusals),
    ),
    samples(
      "felix_tenant_publish_throttled_total",
      "Writes over a quota, by what was done with them",
      by("action", (row) => Object.entries(row.throttled)),
    ),
    samples(
      "felix_tenant_stored_bytes",
      "Bytes that count towards the quota of stored bytes",
      () =>
        [...tenants.entries()].flatMap(([tenant, { storedBytes: value }]) =>
          value === null ? [] : [{ value, labels: { tenant } }]
        ),
      "gauge",
    ),
  ];
}
