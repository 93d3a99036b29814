// Timers for any time. The runtime's own take at most 2^31 - 1 milliseconds, and fire at once when
// they are given more: a limit of thirty days would be none. The rule: whatever waits for a time
// that somebody sets waits by this.

/** Most milliseconds that a timer of the runtime waits. */
export const LONGEST_TIMER_MS: number = 2 ** 31 - 1;

/**
 * Calls `run` once after `delayMs`; returns how to stop it. `started` is told each timer of the
 * runtime that it takes; `stepMs`: the longest of them.
 */
export function startTimeout(
  run: () => void,
  delayMs: number,
  started?: (timer: ReturnType<typeof setTimeout>) => void,
  stepMs: number = LONGEST_TIMER_MS,
): () => void {
  let timer: ReturnType<typeof setTimeout>;
  const wait = (leftMs: number): void => {
    timer = leftMs <= stepMs
      ? setTimeout(run, leftMs)
      : setTimeout(() => wait(leftMs - stepMs), stepMs);
    started?.(timer);
  };
  wait(delayMs);
  return () => clearTimeout(timer);
}
