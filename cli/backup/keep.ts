// How many backups a directory keeps (spec/backup.md §2). Rule: a command without `--keep` deletes
// no backup that an earlier `--keep` retains.

import { offeredCommand } from "@felix/wire/internal";
import { usageError } from "../flags.ts";
import type { BackupFolder } from "./folder.ts";

export const DEFAULT_KEEP = 7;

/**
 * The number of backups to keep in a locked folder; `Infinity` if that is not known. A number that
 * is raised is stored at once, so that it also holds if the command fails.
 */
export async function resolveKeep(folder: BackupFolder, given?: number): Promise<number> {
  const stored = await folder.storedKeep();
  if (given !== undefined) {
    if (typeof stored === "number" && given > stored) await folder.storeKeep(given);
    return given;
  }
  if (stored !== "none") return stored === "damaged" ? Infinity : stored;
  const numbers = await folder.numbers();
  if (numbers.length === 0) return DEFAULT_KEEP;
  // Until its first backup is pruned, a directory does not show how many it is meant to keep.
  const wasPruned = numbers[0] !== 1 && !await folder.wasFollowed();
  return wasPruned && numbers.length <= DEFAULT_KEEP ? DEFAULT_KEEP : Infinity;
}

/**
 * Stores `keep` in a locked folder that has been pruned to it. If it is not known, asks for it once
 * the default would delete a backup.
 */
export async function rememberKeep(folder: BackupFolder, keep: number): Promise<void> {
  if (keep !== Infinity) {
    if (await folder.storedKeep() !== keep) await folder.storeKeep(keep);
    return;
  }
  const count = (await folder.usable()).filter(({ quick }) => !quick).length;
  if (count <= DEFAULT_KEEP) return;
  usageError(
    `${folder.path} has ${count} backups and does not say how many to keep, so all of them ` +
      `stay: run ${offeredCommand(["backup", "prune", folder.path, { keep: "N" }])} once`,
  );
}
