// A scenario that never yields to the event loop, for the test of `spin_watch.ts`.

import type { Scenarios } from "./scenario.ts";

async function spin(): Promise<void> {
  for (;;) await Promise.resolve();
}

/** The simulation's worker looks scenarios up in this export. */
export const SCENARIOS: Scenarios = { spin: { run: spin } };
