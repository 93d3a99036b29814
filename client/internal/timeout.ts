// Timers of any length. The runtime's timers fire immediately for delays above 2^31 - 1
// milliseconds, so every user-configured delay must use this module.

/** Maximum delay of a runtime timer. */
export const LONGEST_TIMER_MS: number = 2 ** 31 - 1;

/**
 * Calls `run` once after `delayMs` and returns a cancel function. `started` receives each
 * underlying timer; `stepMs` is the maximum delay of one.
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
