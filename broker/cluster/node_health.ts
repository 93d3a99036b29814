// The machine health that a broker reports with each heartbeat (spec/controlplane.md §7.8). A
// change that affects placement is sent at once.

import type { FsyncMode, ReserveStatus, StorageCounters } from "@felix/storage";
import type { CompactStream } from "../catalog/compact_streams.ts";
import type { ClusterClock } from "./cluster_clock.ts";
import type { DiskUse, SlowDisk, SlowLink, Syncs } from "./slowness.ts";

/** Interval between checks of the clock and the disk. */
export const WATCH_MS = 500;
const MAX_JOURNAL_SHARDS = 1000;

interface Budget {
  readonly usedBytes: number;
  readonly budgetBytes: number;
}

export interface HealthSources {
  readonly version: string;
  readonly clock: ClusterClock;
  /** `null`: there is no data directory, or its free space is unknown. */
  readonly disk: () => ReserveStatus | null;
  /** When the broker's earliest certificate expires, in milliseconds since the Unix epoch. */
  readonly certificateEndMs: () => number | undefined;
  /** When the CA of the broker's peer certificate expires, in milliseconds since the Unix epoch. */
  readonly caEndMs?: () => number;
  readonly compactStreams?: () => readonly CompactStream[];
  readonly jobMemory?: Budget | undefined;
  readonly keyMemory?: Budget;
  readonly fsyncMode?: FsyncMode;
  /** The shards with a group journal, whose checkpoints wait for fsyncs in every `fsyncMode`. */
  readonly journalShards?: () => readonly string[];
  readonly syncs?: Syncs | undefined;
  readonly slowDisk?: SlowDisk;
  readonly storageCounters?: Pick<StorageCounters, "diskWaits"> | undefined;
  readonly diskUse?: DiskUse;
  readonly slowLinks?: () => readonly SlowLink[];
}

/** The `health` of a heartbeat that is sent when the wall clock reads `wallMs`. */
export function healthReport(sources: HealthSources, wallMs: number): object {
  const disk = sources.disk();
  const endMs = sources.certificateEndMs();
  const caEndMs = sources.caEndMs?.();
  const compact_streams = sources.compactStreams?.() ?? [];
  const slow_links = sources.slowLinks?.() ?? [];
  const [job_memory, key_memory] = [sources.jobMemory, sources.keyMemory].map(useOf);
  return {
    version: sources.version,
    clock: { wall_millis: wallMs, is_wrong: sources.clock.state === "wrong" },
    ...(disk === null ? {} : {
      disk: {
        bytes: disk.bytes,
        free_bytes: disk.freeBytes,
        reserve_bytes: disk.reserveBytes,
        is_low: disk.isLow,
      },
    }),
    ...(Number.isFinite(endMs) ? { certificate_expires_at_millis: endMs } : {}),
    ...(Number.isFinite(caEndMs) ? { ca_expires_at_millis: caEndMs } : {}),
    ...(compact_streams.length > 0 ? { compact_streams } : {}),
    ...job_memory && { job_memory },
    ...key_memory && { key_memory },
    ...fsyncReport(sources),
    ...(slow_links.length > 0 ? { slow_links } : {}),
  };
}

/** What waits for a slow disk. Without a mode, the control plane assumes that everything does. */
function fsyncReport({ fsyncMode, slowDisk, diskUse, journalShards }: HealthSources): object {
  const slow_fsync_ms = slowDisk?.fsyncMs;
  const slowness = slow_fsync_ms === undefined ? {} : { slow_fsync_ms };
  if (fsyncMode === undefined || (fsyncMode !== "on_commit" && diskUse?.isRecent)) return slowness;
  const journal_shards = fsyncMode === "on_commit" ? [] : journalShards?.() ?? [];
  if (journal_shards.length === 0) return { fsync_mode: fsyncMode, ...slowness };
  // Every broker fetches every report, so the list is sent only while it is needed.
  const lists = slow_fsync_ms !== undefined && journal_shards.length <= MAX_JOURNAL_SHARDS;
  return lists ? { fsync_mode: fsyncMode, ...slowness, journal_shards } : slowness;
}

function useOf(budget: Budget | undefined): object | undefined {
  if (budget === undefined || budget.usedBytes <= 0 || budget.budgetBytes === Infinity) return;
  return { bytes: budget.usedBytes, limit_bytes: budget.budgetBytes };
}

/**
 * Watches the clock and the disk until `signal` is aborted, and calls `sendHeartbeat` whenever a
 * heartbeat should be sent immediately.
 */
export async function watchHealth(
  { clock, disk, syncs, slowDisk, storageCounters, diskUse }: HealthSources,
  sendHeartbeat: () => void,
  sleep: (ms: number, signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  clock.start();
  for (let reported = ""; !signal.aborted; await sleep(WATCH_MS, signal)) {
    clock.check();
    if (syncs !== undefined) slowDisk?.sample(syncs);
    diskUse?.sample(storageCounters?.diskWaits ?? 0);
    const current = `${clock.state} ${disk()?.isLow}`;
    if (current !== reported || clock.needsComparison) sendHeartbeat();
    reported = current;
  }
}
