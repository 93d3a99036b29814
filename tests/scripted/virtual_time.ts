// Registers tests that run on a virtual clock, for the scripted broker and its network.

import { assert } from "@std/assert";
import { VirtualClock } from "../support/virtual_clock.ts";

export { sleep } from "../support/poll.ts";

let running: VirtualClock | null = null;

/** Starts a timer of the simulated network, which may outlive the test. */
export function networkTimeout(delayMs: number, task: () => void): void {
  assert(running !== null, "the in-memory network needs the `test` of virtual_time.ts");
  running.after(delayMs, task);
}

/** Registers a test that runs on virtual time, and so must do no real I/O. */
export function test(name: string, body: () => void | Promise<void>): void {
  Deno.test(name, async () => {
    using clock = running = new VirtualClock();
    using _ = { [Symbol.dispose]: () => void (running = null) };
    await body();
    await clock.settled();
    clock.assertNoTimers();
  });
}
