// What placement remembers about machines across their restarts: which are drained or being
// removed (spec/controlplane.md §7.4). Each mark is a row of the settings table.

import { machineOf } from "@felix/service";
import type { SettingCommand } from "./command.ts";
import type { Metadata } from "./metadata.ts";

const DRAINED = "drained_node.";
/** The value of a drain's row once the broker is being removed. */
const REMOVAL = 2;

/** A row that clusters and backups of earlier releases may hold; nothing reads its value. */
const MACHINE_ADDED = "machine_added";

/** The command that records the drain of broker `id`, or its end. */
export function drainMark(id: string, isDrained: boolean): SettingCommand {
  return { op: "set_cluster_setting", name: `${DRAINED}${id}`, value: isDrained ? 1 : null };
}

/** Whether an operator has drained broker `id` or its machine, and not activated it since. */
export function isDrained({ settings }: Metadata, id: string): boolean {
  return settings.has(`${DRAINED}${id}`) || settings.has(`${DRAINED}${machineOf(id)}`);
}

/** The command that records that the drained broker `id` is being removed. */
export function removalMark(id: string): SettingCommand {
  return { op: "set_cluster_setting", name: `${DRAINED}${id}`, value: REMOVAL };
}

/** Whether broker `id` or its machine is being removed, so that it must get no shard again. */
export function isBeingRemoved({ settings }: Metadata, id: string): boolean {
  return [id, machineOf(id)].some((each) => settings.get(`${DRAINED}${each}`) === REMOVAL);
}

/** Whether the settings row `name` is one of these, which mean nothing in another cluster. */
export function isMachineMark(name: string): boolean {
  return name === MACHINE_ADDED || name.startsWith(DRAINED);
}
