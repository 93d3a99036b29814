// Polling for tests, with a generous deadline and the last observation in the failure message.
// Deadlines do not measure speed; they only turn a hang into a failure.

export class PollTimeout extends Error {
  override readonly name = "PollTimeout";
  readonly code = "poll_timeout";
}

export interface PollOptions {
  /** Milliseconds until `poll` fails; default 30 000. */
  readonly deadlineMs?: number;
  /** Milliseconds between attempts; default 20. */
  readonly everyMs?: number;
  /** Describes the condition, for the failure message. */
  readonly what?: string;
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * Calls `ask` until it returns anything but `undefined`, `null` or `false`, and returns that. An
 * error from `ask` counts as "not yet" and is reported on timeout.
 *
 * @throws {PollTimeout} when the deadline passed
 */
export async function poll<T>(
  ask: () => T | Promise<T>,
  options: PollOptions = {},
): Promise<Exclude<T, undefined | null | false>> {
  const { deadlineMs = 30_000, everyMs = 20, what = "the condition" } = options;
  const deadline = performance.now() + deadlineMs;
  let last: unknown;
  for (;;) {
    try {
      last = await ask();
      if (last !== undefined && last !== null && last !== false) {
        return last as Exclude<T, undefined | null | false>;
      }
    } catch (error) {
      last = error;
    }
    if (performance.now() >= deadline) {
      throw new PollTimeout(`${what} did not hold within ${deadlineMs} ms; last: ${String(last)}`);
    }
    await sleep(everyMs);
  }
}

/** Settles like `promise`, or fails after `deadlineMs` (default 30 000) naming `what`. */
export async function within<T>(
  promise: Promise<T>,
  what: string,
  deadlineMs = 30_000,
): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new PollTimeout(`${what} took more than ${deadlineMs} ms`)),
      deadlineMs,
    );
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
