// Finds code that loops without yielding to the event loop, which stops virtual time. The worker
// publishes the number of its current event. Promise hooks are too slow to leave on, so a stalled
// seed is replayed with a hook from that event on.

import v8 from "node:v8";

/** An event that creates this many promises is reported as an endless loop. */
const MAX_PROMISES = 200_000;

export interface SpinWatch {
  /** Shared with the calling thread; its only element is the current simulated event's number. */
  readonly progress: Int32Array;
  /** In a replay, the number of the event that is suspected of looping forever. */
  readonly suspect?: number;
}

let observe = (_event: number): void => {};

/** Called by the scheduler before it runs an event. */
export function beginEvent(event: number): void {
  observe(event);
}

/** Watches the next task of this thread. `report` gets the stack of the loop. */
export function watchEvents(
  { progress, suspect }: SpinWatch,
  report: (stack: string) => void,
): void {
  let promises = 0;
  observe = (event) => {
    Atomics.store(progress, 0, event);
    promises = 0;
    if (event !== suspect) return;
    v8.promiseHooks.onInit(() => {
      if (++promises !== MAX_PROMISES) return;
      const frames = new Error().stack!.split("\n").slice(2);
      report(frames.filter((frame) => !/\b(?:ext|node):|<anonymous>/.test(frame)).join("\n"));
    });
  };
}
