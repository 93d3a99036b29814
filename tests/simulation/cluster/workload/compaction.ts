// Makes the short logs of a simulation compact. No broker setting lowers the size below which a
// cache, counter log or group journal is left alone, so the floor is added where they are opened.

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

/** Applies to the logs that this thread opens from now on; 0 restores the production floors. */
export function setCompactionFloor(bytes: number): void {
  floor = bytes === 0 ? {} : { compactionFloorBytes: bytes };
}
