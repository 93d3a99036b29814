// Defers work to the end of the current turn. It uses a promise, because the fake timers of test
// runners replace `queueMicrotask`, and a request would then never be sent.

const RESOLVED = Promise.resolve();

/** Calls `task` after the code that is running now, before any timer or I/O. */
export function microtask(task: () => void): void {
  void RESOLVED.then(task);
}
