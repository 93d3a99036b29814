// Simulates a power loss after every disk operation of a scenario, in every crash shape, and again
// before every operation of the recovery. Each distinct pair of disk state and acknowledged state
// is checked once.

import { createHash } from "node:crypto";
import { assert } from "@std/assert";
import { CRASH_SHAPES, type CrashShape, SimulatedDisk } from "@felix/storage";
import { testVariable } from "../support/permissions.ts";

/** A scenario on a log, and the checks that must pass wherever it is interrupted. */
export interface Life<Promised> {
  /** Runs on `disk` until the end or a power loss; returns the state acknowledged by then. */
  live(disk: SimulatedDisk): Promise<Promised>;
  /** Opens the disk after a crash. */
  recover(disk: SimulatedDisk, promised: Promised): Promise<unknown>;
  /** Checks the disk after a crash against the acknowledged state; may write to it. */
  check(disk: SimulatedDisk, promised: Promised): Promise<void>;
}

/** How many crash points and disk states a crash test has tried. */
export interface Visited {
  /** Disk-changing operations in the whole scenario. */
  readonly operations: number;
  /** Distinct disk states after a crash. */
  readonly states: number;
}

/** Set by `deno task sim --crashes`: try all crashes during recovery, not just a sample. */
export const everyWay: boolean = testVariable("FELIX_EVERY_CRASH") === "1";

const NO_LOSS: CrashShape = { names: "kept", data: "kept" };

/**
 * Runs the scenario `life` with a crash after each disk operation in turn, and checks every
 * recovery. Acknowledged states are compared by `JSON.stringify`.
 */
export async function everyCrash<Promised>(life: Life<Promised>): Promise<Visited> {
  const whole = new SimulatedDisk();
  await life.live(whole);
  assert(!whole.crashed);
  const seen = new Set<string>();
  let turn = 0;
  for (let operations = 0; operations <= whole.operations; operations++) {
    const disk = new SimulatedDisk();
    disk.crashAfter(operations);
    const promised = await life.live(disk);
    const key = JSON.stringify(promised);
    /** Checks a disk state, unless it has been checked before. */
    const check = async (left: SimulatedDisk): Promise<boolean> => {
      const state = imageOf(left) + key;
      if (seen.has(state)) return false;
      seen.add(state);
      await life.check(left.afterCrash(NO_LOSS), promised);
      return true;
    };
    for (const [at, shape] of CRASH_SHAPES.entries()) {
      const left = disk.afterCrash(shape);
      if (!await check(left) || !everyWay && at !== operations % CRASH_SHAPES.length) continue;
      const again: SimulatedDisk[] = [];
      left.beforeOperation = () => {
        again.push(left.afterCrash(CRASH_SHAPES[turn++ % CRASH_SHAPES.length]!));
      };
      await life.recover(left, promised);
      for (const left of again) await check(left);
    }
  }
  return { operations: whole.operations, states: seen.size };
}

/** A hash of the disk's directories and files. */
function imageOf(disk: SimulatedDisk): string {
  const hash = createHash("md5");
  const visit = (folder: string) => {
    for (const name of disk.list(folder || "/")!) {
      const path = `${folder}/${name}`;
      const size = disk.fileSize(path);
      hash.update(`${path}\n${size}\n`);
      if (size === null) visit(path);
      else hash.update(disk.bytes(path));
    }
  };
  visit("");
  return hash.digest("base64");
}
