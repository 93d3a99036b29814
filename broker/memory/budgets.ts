// The broker's memory, and the default budgets that derive from that one figure
// (spec/operations.md §3.15). A default is the most that one kind of entry may take. Together the
// kinds are limited by `poolBytes`.

import type { KnownSettings } from "@felix/service";
import { totalmem } from "node:os";
import process from "node:process";
import { getHeapStatistics } from "node:v8";
import { HEAP_SHARE } from "./heap_size.ts";
import { containerLimitBytes } from "./memory_limit.ts";

const MIB = 1024 * 1024;
/** The most that V8 sets aside for new objects. It reports a limit that includes this. */
const YOUNG_BYTES = 96 * MIB;
/** What a busy broker needs without any entry: code, new objects, connections and buffers. */
const PROCESS_BYTES = 160 * MIB;
/** What `felix server` and its control plane need beside the brokers. */
const CONTROL_PLANE_BYTES = 160 * MIB;
/** The rest is for tables that are being doubled, and for what the allocator has not returned. */
const POOL_SHARE = 0.7;
/** Jobs and keys may both grow before the memory is measured again. */
const SPARE_SHARE = 1 / 2;
/** The resident part of its memory from which a process is about to be killed. */
const EXHAUSTED_SHARE = 7 / 8;
/** The resident part of its memory from which a process starts no large read that it can refuse. */
const NEAR_EXHAUSTION_SHARE = 3 / 4;
/** The resident part of its memory up to which a process has room for reads beyond their budget. */
const ROOMY_SHARE = 5 / 8;
/** A read takes several times its size in copies and garbage. */
const READ_WEIGHT = 8;
/** Shares of the heap. */
const BUDGETS = {
  jobs: { share: 3 / 5, maxMib: Infinity },
  caches: { share: 1 / 4, maxMib: 256 },
  streams: { share: 1 / 8, maxMib: 128 },
};

/** The size at which the runtime ends this process with "out of memory". */
export function heapLimitBytes(): number {
  const { heap_size_limit: bytes } = getHeapStatistics();
  return Math.max(bytes - YOUNG_BYTES, Math.round(0.4 * bytes));
}

/** Whether the heap is too small for more than `memoryBytes` to make any difference to it. */
export function isHeapCapped(memoryBytes: number): boolean {
  return heapLimitBytes() + 2 * YOUNG_BYTES < HEAP_SHARE * memoryBytes;
}

/** The memory of the container or machine; `Infinity` without the permission to measure it. */
export function machineMemoryBytes(): number {
  const { state } = Deno.permissions.querySync({ name: "sys", kind: "systemMemoryInfo" });
  if (state !== "granted") return Infinity;
  // Without a launcher or all permissions, only the runtime can read a limit: its own cgroup's.
  const mayRead = (["read", "run", "ffi"] as const)
    .every((name) => Deno.permissions.querySync({ name }).state === "granted");
  const limitBytes = mayRead ? containerLimitBytes() : Infinity;
  return Math.min(totalmem(), limitBytes, process.constrainedMemory() || Infinity);
}

/** The memory of each of the `workers` brokers that `felix server` starts on a machine. */
export function memoryOfWorker(machineBytes: number, workers: number): number {
  return Math.floor(Math.max(machineBytes - CONTROL_PLANE_BYTES, machineBytes / 2) / workers);
}

/** What the entries of one of a broker's `workers` may take together. */
export function poolBytes(memoryBytes: number, workers: number): number {
  const ownBytes = memoryBytes / workers;
  return MIB * Math.ceil(POOL_SHARE * Math.max(ownBytes - PROCESS_BYTES, ownBytes / 4) / MIB);
}

/** What one of a broker's `workers` may add to its entries, going by the memory in real use. */
export function spareBytes(memoryBytes: number, workers: number): number {
  return SPARE_SHARE * (memoryBytes - Deno.memoryUsage().rss) / workers;
}

/** Whether the process really uses nearly all of `memoryBytes`. */
export function isExhausted(memoryBytes: number): boolean {
  return Deno.memoryUsage().rss > EXHAUSTED_SHARE * memoryBytes;
}

/** What the reads of one of a broker's `workers` may add, going by the memory in real use. */
export function sendRoomBytes(memoryBytes: number, workers: number, canRefuse = false): number {
  const share = canRefuse ? NEAR_EXHAUSTION_SHARE : ROOMY_SHARE;
  return (share * memoryBytes - Deno.memoryUsage().rss) / READ_WEIGHT / workers;
}

/** The default of a budget, in whole mebibytes. */
export function defaultBudget(
  name: keyof typeof BUDGETS | "keys",
  settings: KnownSettings,
): number {
  const memoryBytes = settings.number("FELIX_MEMORY_BYTES");
  if (name === "keys") return poolBytes(memoryBytes, settings.number("FELIX_BROKER_WORKERS"));
  const { share, maxMib } = BUDGETS[name];
  const heapBytes = Math.min(heapLimitBytes(), HEAP_SHARE * memoryBytes);
  return MIB * Math.min(maxMib, Math.ceil(share * heapBytes / MIB));
}
