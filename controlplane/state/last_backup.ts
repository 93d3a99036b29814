// When the last complete backup began (spec/backup.md §1). It is stored as a row of the settings
// table, which members of earlier releases store too.

import type { SettingCommand } from "./command.ts";
import { storedNumber } from "./commands/setting_commands.ts";
import type { Metadata } from "./metadata.ts";

/** The row's name. */
export const LAST_BACKUP = "last_backup_at_millis";

/** The command that records a complete backup. */
export function backupAt(startedAtMillis: number): SettingCommand {
  return { op: "set_cluster_setting", name: LAST_BACKUP, value: startedAtMillis };
}

/** The age of the last complete backup; `undefined` if there has been none. */
export function backupAgeMs(state: Metadata, nowMillis: number): number | undefined {
  const startedAtMillis = storedNumber(state, LAST_BACKUP);
  return startedAtMillis === undefined ? undefined : Math.max(0, nowMillis - startedAtMillis);
}
