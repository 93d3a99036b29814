// A log store for unit tests, on a simulated disk and with a clock that stands still.

import { LogStore, SimulatedDisk } from "@felix/storage";

/** Opens a store with default settings, by default on a new disk. */
export function simulatedStore(disk: SimulatedDisk = new SimulatedDisk()): Promise<LogStore> {
  return LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
}
