// Repairs one log offline: salvages its intact records, then runs normal recovery. It takes the
// root's lock, so it never runs alongside a broker.

import type { Disk } from "../disk/disk.ts";
import { EncodeBuffer } from "../log/encode_buffer.ts";
import { REPLICA_FILE } from "../log/metadata/generations.ts";
import { readMark } from "../log/metadata/mark_file.ts";
import { OpenSegments } from "../log/open_segments.ts";
import { SegmentLog } from "../log/segment_log.ts";
import type { LogEnvironment, LogSettings } from "../log/settings.ts";
import { StorageCounters } from "../log/storage_counters.ts";
import { DirectoryView } from "../recovery/directory_view.ts";
import { applyPlan, planDirectory } from "../recovery/recover.ts";
import { recoverSharedFiles } from "../shared_fsync/replay.ts";
import { StorageError } from "../storage_error.ts";
import { inspectLog, missingBytes, repairsOf } from "./inspect_log.ts";
import type { LogInspection, MissingBytes, Repair } from "./inspect_log.ts";
import { rootOf } from "./log_directories.ts";
import { salvageLog } from "./salvage_log.ts";
import { planSalvage } from "./salvage_plan.ts";
import type { LostRecords, SalvagePlan } from "./salvage_plan.ts";

const WAIT_FOR_REPLICA =
  "other brokers have replicas of this log: start the broker, which rebuilds it from them; use " +
  "--last-copy if no other replica is left";

export interface RepairRequest {
  readonly disk: Disk;
  /** Absolute path. */
  readonly directory: string;
  readonly settings: LogSettings;
  /** Wall clock, microseconds since 1970. */
  readonly nowMicros: () => number;
  /** Identifies this process in the lock file. */
  readonly owner: string;
  /** No other broker has a replica of the log. */
  readonly isLastReplica: boolean;
  /** Receives warnings about damage to other files than the log's. */
  readonly warn?: (what: string) => void;
}

export interface RepairedLog {
  /** Damaged records that were dropped. */
  readonly lost: readonly LostRecords[];
  readonly repaired: readonly Repair[];
  /** Bytes that were recorded as fsynced but already lost; the repair corrects that record. */
  readonly missing: MissingBytes | null;
}

/** The salvage plan for an inspected log; `null` if nothing is damaged. */
export async function salvageOf(
  disk: Disk,
  { directory, damage }: LogInspection,
): Promise<SalvagePlan | null> {
  if (damage.length === 0) return null;
  const view = new DirectoryView(disk, directory);
  try {
    return await planSalvage(view, new Set(damage.map(({ segment }) => segment)));
  } finally {
    view.close();
  }
}

/**
 * Replays the root's shared fsync files, repairs a log and returns what was done. Drops no record
 * if it fails with `locked`, because another process holds the root, or with `corruption`, because
 * the log should be rebuilt from a replica.
 */
export async function repairLog(request: RepairRequest): Promise<RepairedLog> {
  const { disk, directory, settings, owner } = request;
  const root = rootOf(directory);
  const path = `${root}/LOCK`;
  const lock = disk.lock(path, owner);
  if (lock === null) {
    const holder = disk.holder(path).split("\n")[0];
    const held = `${path} is held by another process (${holder}); stop it first`;
    throw new StorageError("locked", held);
  }
  try {
    await recoverSharedFiles({ disk, root, warn: request.warn });
    const salvage = await salvageOf(disk, await inspectLog(disk, directory, settings));
    if (salvage !== null) {
      if (!request.isLastReplica && disk.fileSize(`${directory}/${REPLICA_FILE}`) !== null) {
        throw new StorageError("corruption", WAIT_FOR_REPLICA);
      }
      await salvageLog(disk, directory, salvage, request.nowMicros());
    }
    const view = new DirectoryView(disk, directory);
    const plan = await planDirectory(disk, directory, settings, directory);
    const repaired = repairsOf(plan, view);
    const missing = missingBytes(await readMark(disk, directory), plan);
    const environment: LogEnvironment = {
      ...request,
      encodeBuffer: new EncodeBuffer(),
      openSegments: new OpenSegments(disk),
      counters: new StorageCounters(),
    };
    if (plan.newest === null) {
      // No segment is left. Do not create one: the log's owner chooses the new base offset.
      await applyPlan(disk, directory, plan, environment.counters);
    } else {
      const log = await SegmentLog.open(environment, directory, directory);
      await log.close();
    }
    return { lost: salvage?.lost ?? [], repaired, missing };
  } finally {
    lock.release();
  }
}
