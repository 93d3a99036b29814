// Default memory budgets. Together they take at most seven eighths of the heap limit, which in a
// container is a little over half of its memory.

import { getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
/** The most that V8 sets aside for new objects. It reports a limit that includes this. */
const YOUNG_BYTES = 96 * MIB;

/** The size at which the runtime ends this process with "out of memory". */
export function heapLimitBytes(): number {
  const { heap_size_limit: bytes } = getHeapStatistics();
  return Math.max(bytes - YOUNG_BYTES, Math.round(0.4 * bytes));
}

/** Derives a default of `share` of the heap limit, in whole mebibytes and at most `maxMib`. */
export function heapShare(share: number, maxMib: number): () => number {
  return () => MIB * Math.min(maxMib, Math.ceil(share * heapLimitBytes() / MIB));
}
