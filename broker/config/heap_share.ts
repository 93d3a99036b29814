// Default memory budgets. Jobs, caches and streams together take at most seven eighths of the heap
// limit, which in a container is a little over half of its memory.

import { totalmem } from "node:os";
import process from "node:process";
import { getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
/** The most that V8 sets aside for new objects. It reports a limit that includes this. */
const YOUNG_BYTES = 96 * MIB;
const BUDGETS = {
  jobs: { share: 1 / 2, maxMib: 512 },
  caches: { share: 1 / 4, maxMib: 256 },
  streams: { share: 1 / 8, maxMib: 128 },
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

/** The memory of the machine or container; `Infinity` without the permission to measure it. */
export function machineMemoryBytes(): number {
  const { state } = Deno.permissions.querySync({ name: "sys", kind: "systemMemoryInfo" });
  if (state !== "granted") return Infinity;
  return Math.min(totalmem(), process.constrainedMemory() || Infinity);
}

/** Cache keys lie outside the heap and cannot be evicted, so they may take as much as fits. */
export function defaultKeyBudget(): number {
  return Math.min(MIB * Math.floor(0.75 * machineMemoryBytes() / MIB), Number.MAX_SAFE_INTEGER);
}
