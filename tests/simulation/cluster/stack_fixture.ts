// A scenario that takes the same stack trace twice, resumed by different parts of the event loop.

import process from "node:process";
import type { Scenarios } from "./scenario.ts";

/** More callers than a stack trace holds. */
const DEPTH = 30;

async function stackAfter(schedule: (task: () => void) => void, depth: number): Promise<unknown> {
  if (depth > 0) return await stackAfter(schedule, depth - 1);
  await new Promise<void>((resolve) => schedule(resolve));
  return new Error().stack;
}

export const SCENARIOS: Scenarios = {
  stacks: {
    async run() {
      return [await stackAfter(setTimeout, DEPTH), await stackAfter(process.nextTick, DEPTH)];
    },
  },
};
