// Recovers a log's directory: makes a plan, then applies it (spec/storage.md §10.3 A, B, I, J). The
// steps are ordered so that, after a crash at any point, recovery reaches the same result.

import type { Disk } from "../disk/disk.ts";
import { syncedThrough } from "../format/durable_mark.ts";
import type { StorageCounters } from "../log/storage_counters.ts";
import { MARK_FILE, readMark } from "../log/metadata/mark_file.ts";
import { writeFileSynced } from "../log/segment.ts";
import { DirectoryView, indexFileName, segmentFileName } from "./directory_view.ts";
import { isSettled, planRecovery } from "./recovery_plan.ts";
import type { DirectoryPlan, RecoveryPlan, RecoverySettings } from "./recovery_plan.ts";

/** The directory's plan cached by `LogStore.verify`, or else a new one. */
export async function planOf(
  { disk, settings, plans }: {
    readonly disk: Disk;
    readonly settings: RecoverySettings;
    readonly plans?: Map<string, DirectoryPlan>;
  },
  directory: string,
  label: string,
): Promise<DirectoryPlan> {
  const known = plans?.get(directory);
  if (known === undefined) return await planDirectory(disk, directory, settings, label);
  plans!.delete(directory);
  // List the directory so that the disk caches its names; missing files then need no lookup.
  disk.list(directory);
  return known;
}

/** Plans a directory's recovery without changing anything. */
export async function planDirectory(
  disk: Disk,
  directory: string,
  settings: RecoverySettings,
  label: string,
): Promise<DirectoryPlan> {
  const view = new DirectoryView(disk, directory);
  const mark = await readMark(disk, directory);
  try {
    const plan = await planRecovery(view, mark, settings, label);
    const syncedBytes = syncedThrough(mark, plan.newest?.id ?? Infinity);
    return { ...plan, isSettled: isSettled(plan, mark), syncedBytes };
  } finally {
    view.close();
  }
}

/** Applies `plan` to a directory, fsyncing each truncated segment. */
export async function applyPlan(
  disk: Disk,
  directory: string,
  plan: RecoveryPlan,
  counters: StorageCounters,
): Promise<void> {
  for (const segment of plan.removals) {
    removeIfThere(disk, `${directory}/${indexFileName(segment)}`);
    disk.unlink(`${directory}/${segmentFileName(segment)}`);
    counters.recoveryAbandonedRolls++;
  }
  removeOrphanedKeys(disk, directory);
  if (plan.removals.length > 0) await disk.syncDirectory(directory);
  for (const segment of plan.indexes) {
    const path = `${directory}/${indexFileName(segment.id)}`;
    await writeFileSynced(disk, path, segment.index!.encode());
    counters.recoveryIndexRebuilds++;
  }
  if (plan.indexes.length > 0) await disk.syncDirectory(directory);
  for (const cut of plan.cuts) {
    const file = disk.open(`${directory}/${segmentFileName(cut.segment)}`, "write");
    try {
      file.truncate(cut.length);
      await file.sync();
    } finally {
      file.close();
    }
    counters.recoveryTruncatedBytes += cut.discardedBytes;
  }
  if (plan.newest === null) {
    // The log restarts empty; the old fsynced position must not apply to its new first segment.
    if (removeIfThere(disk, `${directory}/${MARK_FILE}`)) await disk.syncDirectory(directory);
    return;
  }
  // The newest segment is scanned on every open, so its index file could only be stale.
  removeIfThere(disk, `${directory}/${indexFileName(plan.newest.id)}`);
}

/** Removes the key and prefix indexes without a segment, which older releases leave behind. */
function removeOrphanedKeys(disk: Disk, directory: string): void {
  const names = new Set(disk.list(directory));
  for (const name of names) {
    const id = /^(\d{20})\.(?:keys|prefixes)$/.exec(name)?.[1];
    if (id !== undefined && !names.has(`${id}.log`)) disk.unlink(`${directory}/${name}`);
  }
}

function removeIfThere(disk: Disk, path: string): boolean {
  const there = disk.fileSize(path) !== null;
  if (there) disk.unlink(path);
  return there;
}
