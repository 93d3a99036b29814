// The metrics of each cache (spec/operations.md §9.3). Rule: a broker reports only the shards that
// it serves, and caches beyond the bound share one series, so a sum over brokers is the cache's.

import { type Family, isHiddenNamespace, type Sample, samples } from "@felix/service";
import type { Cache, CacheUsage } from "../core/mod.ts";

/** Maximum caches with their own series: the first in name order, so that the choice is stable. */
const MAX_CACHES = 500;
/** The `cache` label of all other caches. It cannot collide: real labels contain slashes. */
const OTHER = "other";

export function usageFamilies(list: () => readonly Cache[]): Family[] {
  const read = (member: keyof CacheUsage) => (): Sample[] => {
    const caches = list().filter(({ definition }) => !isHiddenNamespace(definition.namespace));
    const named = new Set(caches.map(labelOf).sort().slice(0, MAX_CACHES));
    const values = new Map<string, number>();
    for (const cache of caches) {
      const label = named.has(labelOf(cache)) ? labelOf(cache) : OTHER;
      for (let shard = 0; shard < cache.definition.shards; shard++) {
        const value = cache.usageOf(shard)?.[member];
        if (value !== undefined) values.set(label, (values.get(label) ?? 0) + value);
      }
    }
    return [...values].map(([cache, value]) => ({ labels: { cache }, value }));
  };
  return [
    samples("felix_cache_entries", "Entries of a cache", read("entries"), "gauge"),
    samples(
      "felix_cache_size_bytes",
      "Size of a cache, which maxBytes limits",
      read("bytes"),
      "gauge",
    ),
    samples("felix_cache_hits_total", "Reads of a cache that found a value", read("hits")),
    samples("felix_cache_misses_total", "Reads of a cache that found no value", read("misses")),
    samples("felix_cache_evictions_total", "Entries evicted from a cache", read("evictions")),
  ];
}

function labelOf({ definition: { tenant, namespace, cache } }: Cache): string {
  return `${tenant}/${namespace}/${cache}`;
}
