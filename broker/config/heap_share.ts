// Default memory budgets. Jobs, caches and streams together take at most seven eighths of the heap
// limit, which in a container is a little over half of its memory. Keys can be neither evicted nor
// read from disk, so their budget is the most that fits: the heap for counters, and the container's
// other half for cache keys, which are outside the heap.

import { getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
/** The most that V8 sets aside for new objects. It reports a limit that includes this. */
const YOUNG_BYTES = 96 * MIB;
const BUDGETS = {
  jobs: { share: 1 / 2, maxMib: 512 },
  caches: { share: 1 / 4, maxMib: 256 },
  streams: { share: 1 / 8, maxMib: 128 },
  keys: { share: 1, maxMib: Infinity },
};

/** The size at which the runtime ends this process with "out of memory". */
export function heapLimitBytes(): number {
  const { heap_size_limit: bytes } = getHeapStatistics();
  return Math.max(bytes - YOUNG_BYTES, Math.round(0.4 * bytes));
}

/** A budget's share of the heap limit, in whole mebibytes. */
export function defaultBudget(name: keyof typeof BUDGETS): number {
  const { share, maxMib } = BUDGETS[name];
  return MIB * Math.min(maxMib, Math.ceil(share * heapLimitBytes() / MIB));
}
