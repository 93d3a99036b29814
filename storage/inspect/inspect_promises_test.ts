// Checks that inspection predicts what opening and repairing a log do, for a flipped bit in every
// byte of every segment and for every truncated length.

import { assert, assertEquals } from "@std/assert";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { DEFAULT_LOG_SETTINGS } from "../log/settings.ts";
import { planDirectory } from "../recovery/recover.ts";
import { CorruptionError } from "../storage_error.ts";
import { LogDump } from "./dump_log.ts";
import { inspectLog } from "./inspect_log.ts";
import {
  contents,
  flipBit,
  lengthen,
  ROOT,
  segmentPath,
  simulatedLog,
  writeTestLog,
} from "./testing/log_fixture.ts";
import { recordJson } from "./record_text.ts";
import { repairLog } from "./repair_log.ts";

const SEGMENTS = [0, 1, 2, 3];

async function dump(disk: SimulatedDisk, directory: string) {
  const log = new LogDump(disk, directory);
  const lines: string[] = [];
  for await (const record of log) lines.push(recordJson(record));
  return { lines, damage: log.damage };
}

async function opens(disk: SimulatedDisk, directory: string): Promise<boolean> {
  try {
    await planDirectory(disk, directory, DEFAULT_LOG_SETTINGS, directory);
    return true;
  } catch (error) {
    if (!(error instanceof CorruptionError)) throw error;
    return false;
  }
}

/** Corrupts one file of an intact log, then inspects, repairs and inspects it again. */
async function hold(
  spoil: (disk: SimulatedDisk, directory: string) => void,
  what: string,
  maxLost = Infinity,
) {
  const { disk, directory } = await simulatedLog();
  const written = (await dump(disk, directory)).lines;
  spoil(disk, directory);
  const before = contents(disk);
  const found = await inspectLog(disk, directory, DEFAULT_LOG_SETTINGS);
  const dumped = await dump(disk, directory);
  assertEquals(contents(disk), before, what);
  assertEquals(dumped.lines, written.slice(0, dumped.lines.length), what);
  if (dumped.lines.length < written.length) {
    assert(dumped.damage !== null || found.missing !== null, what);
  }
  const refuses = found.damage.some(({ refusesToOpen }) => refusesToOpen);
  assertEquals(await opens(disk, directory), !refuses, what);
  const { lost, ...result } = await repairLog({
    disk,
    directory,
    settings: DEFAULT_LOG_SETTINGS,
    nowMicros: () => 1,
    owner: "test",
    isLastReplica: false,
  });
  const after = await inspectLog(disk, directory, DEFAULT_LOG_SETTINGS);
  assertEquals([after.damage, after.repairs, after.missing], [[], [], null], what);
  const left = await dump(disk, directory);
  if (found.damage.length === 0) {
    assertEquals([lost, result], [[], { repaired: found.repairs, missing: found.missing }], what);
    assertEquals(left, { lines: dumped.lines, damage: null }, what);
    return;
  }
  const isLost = (offset: number) =>
    lost.some(({ from, until }) => from <= offset && offset < (until ?? Infinity));
  const retained = (lines: string[]) => lines.filter((line) => !isLost(JSON.parse(line).offset));
  assertEquals(retained(left.lines), retained(written), what);
  assert(written.length - retained(written).length <= maxLost, `${what}: ${JSON.stringify(lost)}`);
}

for (const segment of SEGMENTS) {
  Deno.test(`inspection predicts recovery of segment ${segment} with a flipped bit`, async () => {
    const sound = new SimulatedDisk();
    const bytes = sound.fileSize(segmentPath(await writeTestLog(sound), segment))!;
    for (let position = 0; position < bytes; position++) {
      await hold(
        (disk, directory) => flipBit(disk, segmentPath(directory, segment), position),
        `byte ${position}`,
        1,
      );
    }
  });

  Deno.test(`inspection predicts recovery of segment ${segment} when truncated`, async () => {
    const sound = new SimulatedDisk();
    const bytes = sound.fileSize(segmentPath(await writeTestLog(sound), segment))!;
    assert(bytes > 32);
    for (let lost = 1; lost <= bytes; lost++) {
      await hold(
        (disk, directory) => lengthen(disk, segmentPath(directory, segment), -lost),
        `${lost} bytes lost`,
      );
    }
  });
}

Deno.test("inspection predicts what recovery does if `durable.mark` is missing", async () => {
  for (const segment of SEGMENTS) {
    for (const lost of [1, 30, 60, 100, 1000]) {
      await hold((disk, directory) => {
        disk.unlink(`${directory}/durable.mark`);
        const path = segmentPath(directory, segment);
        lengthen(disk, path, -Math.min(lost, disk.fileSize(path)!));
      }, `segment ${segment} of ${ROOT}, ${lost} bytes lost`);
    }
  }
});
