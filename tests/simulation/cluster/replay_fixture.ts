// Scenarios that meet the real event loop, on which the course of a seed must not depend.

import process from "node:process";
import { setImmediate } from "node:timers";
import { importLazyCode } from "./broker.ts";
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
      const stacks = [];
      for (const schedule of [setTimeout, process.nextTick, setImmediate]) {
        stacks.push(await stackAfter(schedule, DEPTH));
      }
      return stacks;
    },
  },
  immediates: {
    async run() {
      let turnsLeft = 10_000;
      const turn = () => --turnsLeft > 0 && setImmediate(turn);
      turn();
      await crypto.subtle.digest("SHA-256", new Uint8Array(1));
      return turnsLeft;
    },
  },
  imports: {
    run() {
      const imported = importLazyCode().then(() => "at once");
      const waited = new Promise((resolve) => process.nextTick(resolve, "later"));
      return Promise.race([imported, waited]);
    },
  },
};
