// The power goes after every single operation of a log's life, in every shape of what may be left,
// and again before every operation of the recovery that follows. Rule: what a crash leaves is
// looked at once for each promise that was made by then, however many ways lead there.

import { createHash } from "node:crypto";
import { assert } from "@std/assert";
import { CRASH_SHAPES, type CrashShape, SimulatedDisk } from "@felix/storage";
import { testVariable } from "../support/permissions.ts";

/** A log's life, and what must be true whenever it is cut short. */
export interface Life<Promised> {
  /** Lives on `disk` until its end or until the power goes; what was promised by then. */
  live(disk: SimulatedDisk): Promise<Promised>;
  /** Opens what a crash left. */
  recover(disk: SimulatedDisk, promised: Promised): Promise<unknown>;
  /** Holds what a crash left to what was promised; may write to it. */
  check(disk: SimulatedDisk, promised: Promised): Promise<void>;
}

/** How much was looked at. */
export interface Visited {
  /** Operations that changed the disk in the whole life. */
  readonly operations: number;
  /** Different states that a crash left. */
  readonly states: number;
}

/** Set by `deno task sim --crashes`: every way to crash twice; a sample of them without. */
export const everyWay: boolean = testVariable("FELIX_EVERY_CRASH") === "1";

const KEPT: CrashShape = { names: "kept", data: "kept" };

/** Cuts `life` short at every point; `JSON.stringify` tells one promise from another. */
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
    /** Checks what was left, unless that has been done. */
    const check = async (left: SimulatedDisk): Promise<boolean> => {
      const state = imageOf(left) + key;
      if (seen.has(state)) return false;
      seen.add(state);
      await life.check(left.afterCrash(KEPT), promised);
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

/** Folders, files and their bytes, in short. */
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
