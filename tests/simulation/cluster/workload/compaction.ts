// Makes a simulation's short logs trigger compaction. No broker setting lowers the minimum size for
// compacting a cache, counter log or group journal, so this patches the functions that open them.

import { CacheLog, CounterLog } from "@felix/storage";

let floor: { readonly compactionFloorBytes?: number } = {};

for (const type of [CacheLog, CounterLog]) {
  for (const name of ["open", "follow"] as const) {
    const real = type[name];
    const lowered = (log: unknown, environment: object, ...rest: unknown[]) =>
      Reflect.apply(real, type, [log, { ...environment, ...floor }, ...rest]);
    Object.assign(type, { [name]: lowered });
  }
}

/** Sets the size below which newly opened logs are not compacted; 0 restores the default. */
export function setCompactionFloor(bytes: number): void {
  floor = bytes === 0 ? {} : { compactionFloorBytes: bytes };
}
