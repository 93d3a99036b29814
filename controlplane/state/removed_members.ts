// The ids of removed control-plane members (spec/controlplane.md §7.7). Each is stored as a row of
// the settings table, which needs only compatibility level 5. A removal cannot wait for a higher
// level, because the dead member may be the one that holds the level back.

import type { SettingCommand } from "./command.ts";
import type { Metadata } from "./metadata.ts";

const PREFIX = "removed_member.";

/** The command that records the removal of member `id`. */
export function removalOf(id: number): SettingCommand {
  return { op: "set_cluster_setting", name: `${PREFIX}${id}`, value: id };
}

/** Whether the settings row `name` records a removal. */
export function isRemoval(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** The ids that may never join again, ascending. */
export function removedMembers(state: Metadata): number[] {
  return [...state.settings.entries()].filter(([name]) => isRemoval(name))
    .map(([, id]) => id as number).sort((a, b) => a - b);
}
