// Cluster-wide settings and region bridges (spec/controlplane.md §9.10). A stored value wins over
// every member's configuration; without one, the configuration applies.

import type { Bridge, SettingCommand } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import type { Metadata } from "../metadata.ts";

/** The region bridges stored in the metadata, or the configured `initial` ones if none are. */
export function bridgesOf(state: Metadata, initial: readonly Bridge[]): readonly Bridge[] {
  return state.settings.get("region_bridges") as readonly Bridge[] | undefined ?? initial;
}

/** The stored value of a numeric setting, if it has one. */
export function storedNumber(state: Metadata, name: string): number | undefined {
  return state.settings.get(name) as number | undefined;
}

/** Applies a command. @throws {CommandRefused} `not_found`: the bridge to remove does not exist */
export function applySetting(state: Metadata, command: SettingCommand): void {
  if (command.op === "set_cluster_setting") {
    if (command.value === null) state.settings.delete(command.name);
    else state.settings.set(command.name, command.value);
  } else {
    const { source, destination } = command.bridge;
    const before = bridgesOf(state, command.initial);
    const others = before.filter((it) => it.source !== source || it.destination !== destination);
    if (!command.exists && others.length === before.length) {
      throw new CommandRefused("not_found", `there is no bridge ${source}>${destination}`);
    }
    const added = command.exists ? [{ source, destination }] : [];
    state.settings.set("region_bridges", [...others, ...added]);
  }
  state.placementNews++;
}
