// One log of a store on a simulated disk, which a simulation can reopen. Its clock advances by a
// microsecond on each read.

import { assert } from "@std/assert";
import { LogStore, SimulatedCrash, StorageError } from "@felix/storage";
import type { LogSettings, ReserveSettings, SegmentLog, SimulatedDisk } from "@felix/storage";

/** Key of the log in every storage simulation. */
export const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };

export interface Opening {
  /** Overrides of the default log settings. */
  readonly settings?: Partial<LogSettings>;
  /** The disk reserve; by default, there is none. */
  readonly reserve?: ReserveSettings;
  /** Receives the warnings meant for an operator. */
  readonly warn?: (what: string) => void;
}

/** Functions that open a store and its log, with segments of `segmentBytes`. */
export function logsOf(segmentBytes: number) {
  async function openStore(disk: SimulatedDisk, opening: Opening = {}): Promise<LogStore> {
    let now = 1;
    return await LogStore.open({
      ...opening,
      disk,
      root: "/data",
      settings: { segmentBytes, indexSpacingBytes: 60, ...opening.settings },
      nowMicros: () => now++,
      owner: "test",
    });
  }
  async function openLog(disk: SimulatedDisk, opening?: Opening): Promise<SegmentLog> {
    return await (await openStore(disk, opening)).openLog("streams", KEY);
  }
  return { openStore, openLog };
}

/** Every file of a disk, as its path and its bytes in hex. */
export const everyByte = (disk: SimulatedDisk) =>
  disk.paths().map((path) => `${path} ${disk.bytes(path).toHex()}`);

/** Those of `texts` that occur in a file of the disk. */
export function foundOn(disk: SimulatedDisk, texts: readonly string[]): string[] {
  const files = disk.paths().map((path) => new TextDecoder("latin1").decode(disk.bytes(path)));
  return texts.filter((text) => files.some((file) => file.includes(text)));
}

/** Runs `scenario` until its end or a power loss; any other failure fails the test. */
export async function untilPowerLoss(
  disk: SimulatedDisk,
  scenario: () => Promise<void>,
): Promise<void> {
  try {
    await scenario();
  } catch (error) {
    const isDiskError = error instanceof SimulatedCrash || error instanceof StorageError;
    assert(disk.crashed && isDiskError, String(error));
  }
}
