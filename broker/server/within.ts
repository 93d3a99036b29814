// Waits for a promise with a timeout.

/** Whether `work` completes within `ms`. It is not cancelled on timeout. */
export async function within(work: Promise<unknown>, ms: number): Promise<boolean> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), ms);
  });
  try {
    return await Promise.race([work.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Whether `work` completes before `ms` have passed without progress. `silentMs` returns the time
 * since the latest progress.
 */
export async function unlessSilent(
  work: Promise<unknown>,
  ms: number,
  silentMs: () => number,
): Promise<boolean> {
  for (let leftMs = ms; leftMs > 0; leftMs = ms - silentMs()) {
    if (await within(work, Math.ceil(leftMs))) return true;
  }
  return false;
}
