// What placement remembers about machines across their restarts: which are drained, and whether one
// was added (spec/controlplane.md §7.4, §9.12). Both are rows of the settings table, which members
// of earlier releases store too, so that a cluster can still return to such a release.

import { machineOf } from "@felix/service";
import type { SettingCommand } from "./command.ts";
import type { Metadata } from "./metadata.ts";

const DRAINED = "drained_node.";

/** The row that records that a machine has joined a cluster that had shards. */
export const MACHINE_ADDED = "machine_added";

/** The command that records the drain of broker `id`, or its end. */
export function drainMark(id: string, isDrained: boolean): SettingCommand {
  return { op: "set_cluster_setting", name: `${DRAINED}${id}`, value: isDrained ? 1 : null };
}

/** Whether an operator has drained broker `id` or its machine, and not activated it since. */
export function isDrained({ settings }: Metadata, id: string): boolean {
  return settings.has(`${DRAINED}${id}`) || settings.has(`${DRAINED}${machineOf(id)}`);
}

/** Whether the settings row `name` is one of these, which mean nothing in another cluster. */
export function isMachineMark(name: string): boolean {
  return name === MACHINE_ADDED || name.startsWith(DRAINED);
}
