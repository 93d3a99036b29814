// Finds a reachable server with staggered attempts, as in RFC 8305: each starts shortly after the
// previous one, or when that fails. The first success wins; a rejected token ends the search.

import { AuthError, ClosedError } from "../errors/classes.ts";

/** Delay before the next attempt starts. */
const STAGGER_MS = 250;

/**
 * Tries `candidates` (at least one) in order and resolves with the first success. `isLate` returns
 * whether another attempt has already won. Rejects at once if a token is refused, otherwise with
 * the last failure. The options replace the delay, and the test for an error that ends the search.
 */
export function firstToAnswer<Candidate, Result>(
  candidates: readonly Candidate[],
  ask: (candidate: Candidate, isLate: () => boolean) => Promise<Result>,
  { staggerMs = STAGGER_MS, endsSearch = isRefusedOrClosed } = {},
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
        const isFinal = endsSearch(error);
        if (!isFinal && next < candidates.length) return tryNext();
        if (!isFinal && inflight > 0) return;
        end();
        reject(error);
      });
    };
    tryNext();
  });
}

function isRefusedOrClosed(error: unknown): boolean {
  return error instanceof AuthError || error instanceof ClosedError;
}
