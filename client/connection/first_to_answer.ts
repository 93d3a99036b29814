// Finds a broker that lets this client in, without waiting long for one that is silent: each is
// tried a moment after the one before, or when that has failed (in the manner of RFC 8305). The
// rule: the first answer counts, and a refused token is an answer.

import { AuthError, ClosedError } from "../errors/classes.ts";

/** Milliseconds that one is tried alone. */
const STAGGER_MS = 250;

/**
 * Asks `candidates`, one or more, in their order; resolves as the first that succeeds. `isLate`
 * tells an attempt that another was faster. Rejects at once when a token is refused, else as the
 * last one that failed.
 */
export function firstToAnswer<Candidate, Result>(
  candidates: readonly Candidate[],
  ask: (candidate: Candidate, isLate: () => boolean) => Promise<Result>,
  staggerMs: number = STAGGER_MS,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    let next = 0;
    let inflight = 0;
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const end = (): void => {
      isOver = true;
      clearTimeout(timer);
    };
    const tryNext = (): void => {
      clearTimeout(timer);
      if (isOver || next === candidates.length) return;
      const candidate = candidates[next++]!;
      inflight++;
      if (next < candidates.length) timer = setTimeout(tryNext, staggerMs);
      ask(candidate, () => isOver).then((result) => {
        if (isOver) return;
        end();
        resolve(result);
      }, (error) => {
        inflight--;
        if (isOver) return;
        const isFinal = error instanceof AuthError || error instanceof ClosedError;
        if (!isFinal && next < candidates.length) return tryNext();
        if (!isFinal && inflight > 0) return;
        end();
        reject(error);
      });
    };
    tryNext();
  });
}
