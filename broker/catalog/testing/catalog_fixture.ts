// An empty catalog for tests, with small limits and a frozen clock.

import { type LogStore, Throttle, ValueMemory } from "@felix/storage";
import { groupCounters } from "../../core/mod.ts";
import { type CatalogShard, ListedCatalog } from "../catalog.ts";

/** Creates a catalog that stores its durable streams and caches in `store`. */
export function freshCatalog(
  store: LogStore | null = null,
  retention = {},
  serves?: (shard: CatalogShard) => boolean,
): ListedCatalog {
  return new ListedCatalog({
    ...(serves === undefined ? {} : { serves }),
    streams: {},
    cacheMemoryBytes: 1024 * 1024,
    store,
    retention,
    groupEnvironment: {
      settings: {
        visibilityMs: 1000,
        maxVisibilityMs: 1000,
        maxWaitMs: 0,
        maxAttempts: 5,
        maxInFlight: 10,
      },
      counters: groupCounters(),
      nowMs: () => 0,
      after: () => () => {},
      warn: () => {},
    },
    cacheEnvironment: {
      values: new ValueMemory(0),
      pace: new Throttle(0, () => 0, () => Promise.resolve()),
      nowMs: () => 0,
      onCompactionFailed: () => {},
    },
  });
}
